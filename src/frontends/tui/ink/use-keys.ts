import { useEffect, useLayoutEffect, useRef } from 'react';
import { keyboardDecoder } from '../../io/locale.ts';
import { suspend } from '../../io/suspend.ts';
import { InputDecoder } from '../../terminal/input-decoder.ts';
import { type InputEvent, keyId } from '../../terminal/keys.ts';
import { PasteDetector } from '../../terminal/paste-detector.ts';
import { useInkInput } from './ink-input.ts';

/**
 * Calls `handler` for every key, text and paste event except Ctrl-Z, which suspends the program. Use
 * it instead of Ink's `useInput`, which drops fast input, reports Delete as Backspace and throws on
 * some function keys.
 *
 * The latest `handler` is always used. All keys of one chunk are handled before the next render, so
 * keep state in a reducer rather than in a closure.
 */
export function useKeys(handler: (event: InputEvent) => void): void {
  const { keyboard } = useInkInput();
  const latestHandler = useRef(handler);
  useLayoutEffect(() => {
    latestHandler.current = handler;
  });
  useEffect(() => {
    const decoder = new InputDecoder();
    const toText = keyboardDecoder();
    const pastes = new PasteDetector();
    let timer: NodeJS.Timeout | undefined;
    const emit = (events: readonly InputEvent[]): void => {
      for (const event of events) {
        if (event.type === 'key' && keyId(event) === 'C-z') suspend();
        else latestHandler.current(event);
      }
    };
    const onData = (chunk: Uint8Array): void => {
      clearTimeout(timer);
      emit(pastes.mark(decoder.push(toText(chunk))));
      const wait = decoder.waitMs;
      if (wait !== undefined) timer = setTimeout(() => emit(decoder.flush()), wait);
    };
    keyboard.on('data', onData);
    return () => {
      clearTimeout(timer);
      keyboard.off('data', onData);
    };
  }, [keyboard]);
}
