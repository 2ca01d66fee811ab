import { type InputEvent, keyId } from './keys.ts';

/** Terminals deliver a long paste in chunks of about this many characters or more. */
const FULL_CHUNK = 1000;

const isKey = (event: InputEvent | undefined, id: string): boolean => event?.type === 'key' && keyId(event) === id;
const isReturn = (event: InputEvent | undefined): boolean => isKey(event, 'return');

/** Spaces and then at least two words, as in an indented command. That is taken for a paste even without a line end. */
const INDENTED_WORDS = /^ +\S+ \S/;

/**
 * Digits, Space and `?` are the book's own keys, which a fast reader can send in one chunk with
 * Enter.
 */
const hasWords = (event: InputEvent): boolean => event.type === 'text' && /[^\d ?]/.test(event.text);

/**
 * Recognises a paste on a terminal without bracketed paste: words and line ends that arrive in one
 * chunk. Its lines still run one by one, but its blank lines, indentation and tabs must not act as
 * keys.
 */
export class PasteDetector {
  /** True if the last chunk was a long paste that stopped in the middle of a line. */
  private unfinished = false;

  /** Takes the events of one input chunk and marks those that belong to a paste. */
  mark(events: readonly InputEvent[]): readonly InputEvent[] {
    const firstWords = events.findIndex(hasWords);
    const lastWords = events.findLastIndex(hasWords);
    const length = events.reduce((sum, event) => sum + (event.type === 'text' ? event.text.length : 1), 0);
    const isText = events.every((event) => event.type === 'text' || isReturn(event) || isKey(event, 'tab'));
    const isIndented = events[0]?.type === 'text' && INDENTED_WORDS.test(events[0].text);
    const startsPaste = firstWords >= 0 && (isIndented || events.some(isReturn));
    const isPaste = isText && (this.unfinished || startsPaste);
    this.unfinished = isPaste && length >= FULL_CHUNK && !isReturn(events.at(-1));

    if (isPaste) return markPaste(events, firstWords, lastWords);
    return firstWords < lastWords ? markInnerLineEnds(events, lastWords) : events;
  }
}

/**
 * Turns a chunk's text and tabs into paste events, and marks its line ends. `firstWords` and `lastWords` are the indexes
 * of the first and last events with words, or -1 if a chunk that continues a paste has none.
 */
function markPaste(events: readonly InputEvent[], firstWords: number, lastWords: number): readonly InputEvent[] {
  const isMultiline = events.slice(firstWords, lastWords).some(isReturn);
  return events.map((event, i): InputEvent => {
    if (event.type !== 'key') {
      // A digit before the first word is an answer that was typed ahead.
      const isAnswer = i <= firstWords && /^\d/.test(event.text);
      return isAnswer ? event : { type: 'paste', text: event.text };
    }
    if (event.name === 'return') return { ...event, pasted: i < lastWords ? 'inner' : 'final' };

    // The key is Tab. A single line may have been typed ahead, so a Tab inside it still completes.
    const completes = !isMultiline && firstWords >= 0 && i > firstWords && events[i - 1]?.type === 'text';
    return completes ? event : { type: 'paste', text: '\t' };
  });
}

/**
 * A chunk with control keys may have been typed ahead, so they stay keys. Its lines of words are
 * still marked, so that a pasted blank line cannot submit a draft or turn the page.
 */
function markInnerLineEnds(events: readonly InputEvent[], lastWords: number): readonly InputEvent[] {
  let lineHasWords = false;
  // True after a marked line end, so that the blank lines which follow it are marked too.
  let followsLineEnd = false;
  return events.map((event, i): InputEvent => {
    if (event.type !== 'key' || !isKey(event, 'return')) {
      lineHasWords ||= hasWords(event);
      followsLineEnd = false;
      return event;
    }
    followsLineEnd = i < lastWords && (lineHasWords || followsLineEnd);
    lineHasWords = false;
    return followsLineEnd ? { ...event, pasted: 'inner' } : event;
  });
}
