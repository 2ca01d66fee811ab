import { CARRIAGE_RETURN, NEWLINE, SPACE } from './bytes.ts';
import { isComment } from './clean-pasted-text.ts';
import { decodeUtf8 } from './cursor.ts';

/**
 * A line number and its separator, as in `cat -n`, `nl`, `grep -n`, `bat` or an editor's gutter: `7 |`, `7.`, `7)`, `7:`
 * or a bare `7`. The lookaheads exclude the process number in a row of `history.txt`, such as `7 :invoke`.
 */
const LINE_NUMBER =
  /^\s*(\d{1,9})(?!\s+:(?:invoke|ok|fail|info)\s)(?:\s*[|│→]|[.)](?=\s|$)|:(?!invoke|ok|fail|info)|(?=[\s{]|$))/;
/** The start of an event or of a list of events, in the formats that have no prefix. */
const RECORD = /^\s*([[({]|#[\w.]+\s*\{|[:\w-]+\s+:(invoke|ok|fail|info)\s)/;
/** Only this much of a line is searched for its number. */
const MAX_PREFIX_BYTES = 96;
const encoder = new TextEncoder();

/** Overwrites a column of line numbers with spaces, so that positions in errors stay right. */
export class LineNumberFilter {
  /** True if each number is on a line of its own, as when a web page's gutter is copied. */
  private readonly ownLines: boolean;
  /** The last line number that was blanked, or -1. */
  private previous = -1;
  /** The start of a line, held back until there is enough of it to recognize a number. */
  private held = new Uint8Array(0);
  /** False if the last chunk ended within a line whose start has been filtered. */
  private atLineStart = true;

  private constructor(ownLines: boolean) {
    this.ownLines = ownLines;
  }

  /**
   * Returns a filter if a number precedes the first record. No format allows that, since the
   * process in `history.txt` is followed by an event type and not by a record.
   */
  static detect(start: string): LineNumberFilter | undefined {
    let numbered = false;
    for (const line of start.split(/[\r\n]+/, 1000)) {
      const prefix = LINE_NUMBER.exec(line)?.[0] ?? '';
      const rest = line.slice(prefix.length).trim();
      numbered ||= prefix !== '';
      if (rest === '' || rest.startsWith(';') || isComment(rest)) continue;
      return numbered && RECORD.test(rest) ? new LineNumberFilter(prefix === '') : undefined;
    }
    return undefined;
  }

  /** Returns a filtered copy of the next chunk. */
  filter(chunk: Uint8Array, isLastChunk: boolean): Uint8Array {
    const bytes = new Uint8Array(this.held.length + chunk.length);
    bytes.set(this.held);
    bytes.set(chunk, this.held.length);
    let from = 0;
    while (from < bytes.length) {
      let to = from;
      while (to < bytes.length && bytes[to] !== NEWLINE && bytes[to] !== CARRIAGE_RETURN) to++;
      const needsMoreOfLine = to === bytes.length && to - from < MAX_PREFIX_BYTES && !isLastChunk;
      if (needsMoreOfLine) break;
      if (this.atLineStart) this.blankNumber(bytes.subarray(from, Math.min(to, from + MAX_PREFIX_BYTES)));
      this.atLineStart = to < bytes.length;
      from = to + 1;
    }
    this.held = bytes.slice(from);
    return bytes.subarray(0, from);
  }

  /** A number that neither continues the count nor precedes a record may be part of a value. */
  private blankNumber(line: Uint8Array): void {
    const text = decodeUtf8(line);
    const [prefix, digits] = LINE_NUMBER.exec(text) ?? [];
    if (prefix === undefined) return;
    const [number, rest] = [Number(digits), text.slice(prefix.length)];
    const isNext = this.previous < 0 || number === this.previous + 1;
    const isLineNumber = this.ownLines ? isNext && rest.trim() === '' : isNext || RECORD.test(rest);
    if (!isLineNumber) return;

    this.previous = number;
    line.fill(SPACE, 0, encoder.encode(prefix).length);
  }
}
