import { useEffect } from 'react';
import { hasHalfTypedLine, resumeAtPrompt } from './focus-prompt.ts';
import { isVisibleCharacter } from './viewport.ts';

/** A presentation clicker blanks and restores the screen with one of these keys. With Caps Lock on, it sends `B`. */
const BLANK_KEYS: readonly string[] = ['b', 'B', '.'];
const TEXT_FIELDS = 'textarea, select, input:not([type=checkbox], [type=range])';

const isMenuOpen = (): boolean => document.querySelector('[role=menu]') !== null;

function isShortcut(event: KeyboardEvent): boolean {
  // On Windows, the AltGr key that types `@` also counts as Ctrl. On a Mac, Alt types such symbols.
  const hasControl = event.ctrlKey && !event.getModifierState('AltGraph');
  const isAltShortcut = event.altKey && /^[a-z\d]$/i.test(event.key);
  return event.metaKey || hasControl || isAltShortcut;
}

const isInFieldOrDialog = (): boolean =>
  document.querySelector('dialog[open]') !== null || document.activeElement?.matches(TEXT_FIELDS) === true;

/**
 * While `isActive`, a command that is typed elsewhere on the page goes to the prompt. For example, the reader clicks a
 * hint in a task and goes on typing. A key is forwarded by focusing the prompt before the browser enters it.
 */
export function useTypingAtPrompt(isActive: boolean): void {
  useEffect(() => {
    if (!isActive) return undefined;
    /** The last key if it was a `b` or `B`, or else empty. Only the next one tells `begin` from a clicker's `bb`. */
    let heldKey = '';
    /** True if the reader has pressed Tab since the last click, and so means Space and Enter for the focused control. */
    let hasTabbed = false;
    /** True from a letter in a node's menu to the end of its line. A space closes the menu, but the rest is no command. */
    let isLineInMenu = false;

    const handleClick = (): void => {
      heldKey = '';
      hasTabbed = false;
      isLineInMenu = false;
    };

    /** Sees every key, before `forwardKey` does. */
    const trackKey = ({ key }: KeyboardEvent): void => {
      if (key === 'Tab') hasTabbed = true;
      if (key === 'Enter' || key === 'Escape') isLineInMenu = false;
      if (isVisibleCharacter(key) && isMenuOpen()) isLineInMenu = true;
    };

    const forwardKey = (event: KeyboardEvent): void => {
      const { key } = event;
      // Shift is only the start of a capital or symbol, so a held `b` keeps waiting.
      if (key === 'Shift') return;
      const heldBefore = heldKey;
      heldKey = '';
      if (isShortcut(event) || isInFieldOrDialog() || isMenuOpen() || isLineInMenu) return;

      const isEditingKey = isVisibleCharacter(key) || [' ', 'Backspace', 'Enter'].includes(key);
      if (isEditingKey && !hasTabbed && hasHalfTypedLine()) {
        // Enter only returns to the line, which may be incomplete.
        if (key === 'Enter') event.preventDefault();
        resumeAtPrompt('');
      } else if (BLANK_KEYS.includes(key)) {
        // A first `b` is held back until the next key. A second one, or a full stop, is taken for the clicker's.
        if (key !== '.' && heldBefore === '') heldKey = key;
      } else if (isVisibleCharacter(key)) {
        resumeAtPrompt(heldBefore);
      }
    };

    const stop = new AbortController();
    const { signal } = stop;
    document.addEventListener('pointerdown', handleClick, { signal });
    // The menu and the prompt keep their keys from bubbling.
    document.addEventListener('keydown', trackKey, { signal, capture: true });
    // This runs after a dialog has closed for the key, and before the document's listeners act on it.
    document.documentElement.addEventListener('keydown', forwardKey, { signal });
    return () => stop.abort();
  }, [isActive]);
}
