import { useEffect } from 'react';
import { useBook } from '../book-context.ts';
import { isKeyboardTaken } from './viewport.ts';

/**
 * Two different letters in a row, or a letter and a sign, as in `x=1` or `R = 2`. A stray key is no word, nor is the
 * `bb` or `..` with which a clicker blanks and restores a screen.
 */
const WORD = /(\p{L})(?:(?!\1)\p{L}|\s*[^\p{L}\d\s.])/iu;
const NOTICE = 'That line is ignored, up to Enter or Esc. To type words, click the prompt first.';

/**
 * While a question offers choices, refuses a line of words that is typed outside the prompt. A reader who types
 * `write x=1` and Enter without clicking the prompt would otherwise answer with option 1. After a line without a
 * digit, Enter would pass the question.
 */
export function useStrayLineGuard(isChoosing: boolean): void {
  const { dispatch } = useBook();
  useEffect(() => {
    if (!isChoosing) return undefined;
    // What has been typed outside any field since the last line ended. It is shown nowhere.
    let line = '';
    const endLine = (): void => {
      line = '';
    };
    const handleKey = (event: KeyboardEvent): void => {
      const { key, target } = event;
      if (isKeyboardTaken() || event.ctrlKey || event.metaKey || event.altKey) return;

      // Backspace corrects the line, and must not undo a choice.
      if (key === 'Backspace' && line !== '') {
        line = line.slice(0, -1);
        event.preventDefault();
      }
      const isCharacter = key.length === 1;
      if (isCharacter) line = (line + key).trimStart();
      // The space in "a timeout" comes before any word, and would press a focused choice.
      const pressesButton = key === ' ' && line !== '' && target instanceof HTMLButtonElement;
      if (pressesButton || (WORD.test(line) && (isCharacter || key === 'Enter'))) {
        event.preventDefault();
        dispatch({ type: 'notice', text: NOTICE });
      }

      // After a word, Tab may be an attempt to complete it. It focuses a choice, so the line stays refused.
      if (key === 'Enter' || key === 'Escape' || (key === 'Tab' && !WORD.test(line))) endLine();
    };
    const stop = new AbortController();
    document.addEventListener('keydown', handleKey, { signal: stop.signal });
    for (const type of ['click', 'input']) document.addEventListener(type, endLine, { signal: stop.signal });
    return () => stop.abort();
  }, [dispatch, isChoosing]);
}
