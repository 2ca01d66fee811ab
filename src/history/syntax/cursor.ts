import { Problem } from '../../core/problem.ts';
import { NEWLINE } from './bytes.ts';

// To avoid allocation, a parsing function returns a number. It is negative on failure, and callers pass it on. On
// success it is `PARSED`, or the function's result, such as a byte or a value code.

export const PARSED = 0;
/** The input is malformed, and `ByteCursor.problem` says how. */
export const PARSE_ERROR = -1;
/** The buffered input has run out, perhaps in the middle of a value. */
export const NEED_INPUT = -2;

/** The number of bytes of a line retained for error messages. */
const MAX_EXCERPT_BYTES = 4096;
/** The most spaces that replace the discarded start of a line in an error message. */
const MAX_EXCERPT_PADDING = 1 << 20;
/** The buffer doubles when it is full, but grows at most this far beyond what is needed. */
const MAX_SPARE_BYTES = 1 << 20;
/** ASCII text up to this length is decoded in a loop, which avoids the cost of calling `TextDecoder`. */
const MAX_SHORT_TEXT_BYTES = 24;

/**
 * A read position in a chunked byte stream. `push` discards consumed bytes. An incomplete record is
 * parsed again from its start, but only after the buffered input has doubled, which keeps the total
 * work linear.
 */
export class ByteCursor {
  data: Uint8Array = new Uint8Array(0);
  /** The offset in `data` of the next byte to read. */
  at = 0;
  /** The number of valid bytes in `data`. */
  end = 0;
  /** The 1-based line number. */
  line = 1;
  /** The offset of the current line; negative if its start has been discarded. */
  lineStart = 0;
  isLastChunk = false;
  problem: Problem | undefined;
  readonly file: string;
  /** The bytes that `overwrite` replaced, so that errors can show the line as it was written. */
  private overwritten: { readonly at: number; readonly bytes: Uint8Array }[] = [];

  constructor(file: string) {
    this.file = file;
  }

  /** Appends a copy of the chunk, so the caller may reuse its buffer. */
  push(chunk: Uint8Array): void {
    // Keep the start of the line for error messages, unless it is too far back.
    const keepsLine = this.lineStart >= 0 && this.at - this.lineStart <= MAX_EXCERPT_BYTES;
    const from = keepsLine ? this.lineStart : this.at;
    const retained = this.end - from;
    const size = retained + chunk.length;
    if (size > this.data.length) {
      const grown = new Uint8Array(Math.max(size, Math.min(2 * this.data.length, size + MAX_SPARE_BYTES)));
      grown.set(this.data.subarray(from, this.end));
      this.data = grown;
    } else this.data.copyWithin(0, from, this.end);
    this.data.set(chunk, retained);

    // The byte that was at `from` is at offset 0.
    this.at -= from;
    this.lineStart -= from;
    this.end = size;
    this.overwritten = this.overwritten
      .filter(({ at }) => at >= from)
      .map(({ at, bytes }) => ({ at: at - from, bytes }));
    // A parser that peeks one byte past the end must not see stale data.
    if (size < this.data.length) this.data[size] = 0;
  }

  /** Repairs the input in place, as when a typographic quote becomes a straight one. */
  overwrite(at: number, bytes: readonly number[]): void {
    this.overwritten.push({ at, bytes: this.data.slice(at, at + bytes.length) });
    this.data.set(bytes, at);
  }

  /** Counts a line. Call it with the cursor just after the line feed. */
  newline(): void {
    this.line++;
    this.lineStart = this.at;
  }

  /** Records an error for a byte range, unless there already is one, and returns `PARSE_ERROR`. */
  fail(what: string, remedy: string, from = this.at, to = from + 1): typeof PARSE_ERROR {
    this.moveToLineOf(from);
    this.problem ??= new HistoryProblem(what, remedy, this.locate(from, to), this.excerpt(from));
    return PARSE_ERROR;
  }

  /** Updates `line` and `lineStart`. Forms and strings can span lines, so `offset` may be on a later or earlier one. */
  private moveToLineOf(offset: number): void {
    for (;;) {
      const lineEnd = this.data.indexOf(NEWLINE, Math.max(0, this.lineStart));
      if (lineEnd < 0 || lineEnd >= offset) break;
      this.line++;
      this.lineStart = lineEnd + 1;
    }
    while (offset < this.lineStart && this.lineStart > 0) {
      this.line--;
      const previousLineEnd = this.lineStart - 1;
      this.lineStart = previousLineEnd === 0 ? 0 : this.data.lastIndexOf(NEWLINE, previousLineEnd - 1) + 1;
    }
  }

  /**
   * Handles running out of bytes inside a value that began on `line`. This is an error only in the
   * last chunk.
   */
  unexpectedEnd(what: string, line = this.line): typeof PARSE_ERROR | typeof NEED_INPUT {
    if (!this.isLastChunk) return NEED_INPUT;
    const to = Math.max(this.end, this.lineStart + 1);
    return this.fail(
      `the input ends ${what}${line < this.line ? ` that begins on line ${line}` : ''}`,
      'is the file truncated?',
      Math.max(this.lineStart, to - 1),
      to,
    );
  }

  /** Converts a byte range to columns. They count UTF-16 code units, so the start of the line has to be decoded. */
  private locate(from: number, to: number): { from: number; to: number; line: number; file: string } {
    const start = Math.max(0, this.lineStart);
    const discarded = this.lineStart < 0 ? -this.lineStart : 0;
    const column = discarded + this.originalText(start, Math.min(from, this.end)).length;
    const found = this.data.subarray(0, this.end).indexOf(NEWLINE, from);
    const lineEnd = found < 0 ? this.end : found;
    const width = Math.max(1, this.originalText(Math.min(from, this.end), Math.min(to, lineEnd)).length);
    return { from: column, to: column + width, line: this.line, file: this.file };
  }

  /** The buffered part of the current line, with spaces in place of discarded bytes. */
  private excerpt(at: number): string {
    const start = Math.max(0, this.lineStart);
    const found = this.data.subarray(0, this.end).indexOf(NEWLINE, start);
    const to = Math.min(found < 0 ? this.end : found, Math.max(at, start) + MAX_EXCERPT_BYTES);
    const padding = this.lineStart < 0 ? ' '.repeat(Math.min(-this.lineStart, MAX_EXCERPT_PADDING)) : '';
    return padding + this.originalText(start, to).replace(/\r$/, '');
  }

  /** Decodes a range as it was before `overwrite`, without a character that `to` cuts in two. */
  private originalText(from: number, to: number): string {
    const copy = this.data.slice(from, to);
    let length = copy.length;
    for (const { at, bytes } of this.overwritten) {
      if (at < from || at >= to) continue;
      if (at + bytes.length <= to) copy.set(bytes, at - from);
      else length = at - from;
    }
    return decodeUtf8(copy.subarray(0, length));
  }
}

/** A parse error in a history, with the offending source line. */
export class HistoryProblem extends Problem {
  readonly source: string;

  constructor(
    what: string,
    remedy: string,
    at: { from: number; to: number; line: number; file: string },
    source: string,
  ) {
    super(what, remedy, at);
    this.source = source;
  }
}

const decoder = new TextDecoder('utf-8');

export function decodeUtf8(bytes: Uint8Array): string {
  if (bytes.length > MAX_SHORT_TEXT_BYTES) return decoder.decode(bytes);
  let text = '';
  for (const byte of bytes) {
    if (byte >= 0x80) return decoder.decode(bytes);
    text += String.fromCharCode(byte);
  }
  return text;
}
