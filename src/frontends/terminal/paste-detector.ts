import { type InputEvent, keyId } from './keys.ts';

/** Terminals deliver a long paste in chunks of about this many characters or more. */
const FULL_CHUNK = 1000;

const isKey = (event: InputEvent | undefined, id: string): boolean => event?.type === 'key' && keyId(event) === id;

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
    const first = events.findIndex(hasWords);
    const last = events.findLastIndex(hasWords);
    const length = events.reduce((sum, event) => sum + (event.type === 'text' ? event.text.length : 1), 0);
    const isText = events.every((event) => event.type === 'text' || isKey(event, 'return') || isKey(event, 'tab'));
    const isIndented = events[0]?.type === 'text' && /^ +\S+ \S/.test(events[0].text);
    const isPaste =
      isText && (this.unfinished || (first >= 0 && (isIndented || events.some((event) => isKey(event, 'return')))));
    this.unfinished = isPaste && length >= FULL_CHUNK && !isKey(events.at(-1), 'return');
    if (!isPaste) return first < last ? markInnerLineEnds(events, last) : events;
    const isMultiline = events.slice(first, last).some((event) => isKey(event, 'return'));
    return events.map((event, i): InputEvent => {
      // A digit before the first word is an answer that was typed ahead.
      if (event.type !== 'key')
        return i <= first && /^\d/.test(event.text) ? event : { type: 'paste', text: event.text };
      if (event.name === 'return') return { ...event, pasted: i < last ? 'inner' : 'final' };
      // A single line may have been typed ahead, so a Tab inside it still completes.
      return !isMultiline && first >= 0 && i > first && events[i - 1]?.type === 'text'
        ? event
        : { type: 'paste', text: '\t' };
    });
  }
}

/**
 * A chunk with control keys may have been typed ahead, so they stay keys. Its lines of words are
 * still marked, so that the second line of a written answer cannot run as a command.
 */
function markInnerLineEnds(events: readonly InputEvent[], lastWords: number): readonly InputEvent[] {
  let lineHasWords = false;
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
