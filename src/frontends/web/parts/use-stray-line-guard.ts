import { useEffect } from 'react';
import { useBook } from '../book-context.ts';
import { isKeyboardTaken } from './viewport.ts';

/** Two different letters in a row. A stray key, or a clicker's `bb`, is no word. */
const WORD = /(\p{L})(?!\1)\p{L}/iu;
const NOTICE = 'That line is ignored, up to Enter or Esc. To type words, click the prompt first.';

/** Refuses a line of words outside the prompt, whose digits would answer a question, and whose Enter would pass it. */
export function useStrayLineGuard(isChoosing: boolean): void {
  const { dispatch } = useBook();
  useEffect(() => {
    if (!isChoosing) return undefined;
    let line = '';
    const endLine = (): void => {
      line = '';
    };
    const handleKey = (event: KeyboardEvent): void => {
      const { key, target } = event;
      if (isKeyboardTaken() || event.ctrlKey || event.metaKey || event.altKey) return;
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
      // After a word, Tab may be an attempt to complete it, but it focuses a choice.
      if (key === 'Enter' || key === 'Escape' || (key === 'Tab' && !WORD.test(line))) endLine();
    };
    const stop = new AbortController();
    document.addEventListener('keydown', handleKey, { signal: stop.signal });
    for (const type of ['click', 'input']) document.addEventListener(type, endLine, { signal: stop.signal });
    return () => stop.abort();
  }, [dispatch, isChoosing]);
}
