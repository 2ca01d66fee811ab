import { pushAll } from '../../core/arrays.ts';

/**
 * A line being edited. `pos` is a UTF-16 offset that is always on a grapheme boundary, so edits
 * never split a character. The text is one string, not an array, to keep large pastes cheap.
 */
export interface InputLine {
  readonly text: string;
  readonly pos: number;
}

let segmenter: Intl.Segmenter | undefined;

/** Creates the segmenter on first use, because loading its rules would delay the first frame. */
function segment(text: string): Intl.Segments {
  segmenter ??= new Intl.Segmenter('en', { granularity: 'grapheme' });
  return segmenter.segment(text);
}

/**
 * Intl.Segmenter takes quadratic time on Node 20, so text is segmented in chunks of this length.
 */
const SEGMENT_CHUNK = 512;

/** Splits text into user-perceived characters. */
export function splitGraphemes(text: string): string[] {
  const out: string[] = [];
  let length = SEGMENT_CHUNK;
  for (let from = 0; from < text.length; ) {
    let to = Math.min(text.length, from + length);
    // Do not end a chunk inside a surrogate pair: the half would become the last segment and hide
    // an incomplete grapheme before it.
    if (isHighSurrogate(text.charCodeAt(to - 1)) && to < text.length) to++;
    const parts = Array.from(segment(text.slice(from, to)), (s) => s.segment);
    // The last grapheme may continue past the chunk, so segment it again with the next chunk.
    if (to < text.length) parts.pop();
    for (const part of parts) from += part.length;
    pushAll(out, parts);
    length = parts.length === 0 ? length * 2 : SEGMENT_CHUNK;
  }
  return out;
}

const isHighSurrogate = (code: number): boolean => code >= 0xd800 && code <= 0xdbff;

/** Creates a line with the cursor at its end. */
export function createInputLine(text: string): InputLine {
  return { text, pos: text.length };
}

/**
 * Joins two strings with the cursor between them. If that merges two graphemes, the cursor goes
 * after the result.
 */
export function joinAtCursor(before: string, after: string): InputLine {
  const text = before + after;
  return { text, pos: snapToGrapheme(text, before.length) };
}

function snapToGrapheme(text: string, pos: number): number {
  if (pos <= 0 || pos >= text.length) return Math.max(0, Math.min(text.length, pos));
  const grapheme = segment(text).containing(pos);
  return grapheme === undefined || grapheme.index === pos ? pos : grapheme.index + grapheme.segment.length;
}

/** Moves the cursor to the first grapheme boundary at or after `pos`. */
export function moveCursor(line: InputLine, pos: number): InputLine {
  return { text: line.text, pos: snapToGrapheme(line.text, pos) };
}

export function previousGraphemeBoundary(text: string, pos: number): number {
  return pos <= 0 ? 0 : (segment(text).containing(pos - 1)?.index ?? pos - 1);
}

export function nextGraphemeBoundary(text: string, pos: number): number {
  const grapheme = segment(text).containing(pos);
  return grapheme === undefined ? text.length : grapheme.index + grapheme.segment.length;
}

const WORD = /[\p{L}\p{N}\p{M}_]/u;

/** The beginning of the word at or left of the cursor. */
export function previousWordStart(text: string, pos: number): number {
  return skip(text, skip(text, pos, previousGraphemeBoundary, false), previousGraphemeBoundary, true);
}

/** The end of the word at or right of the cursor. */
export function nextWordEnd(text: string, pos: number): number {
  return skip(text, skip(text, pos, nextGraphemeBoundary, false), nextGraphemeBoundary, true);
}

/** Moves by `step` over the graphemes that are, or are not, part of a word. */
function skip(text: string, pos: number, step: (text: string, pos: number) => number, word: boolean): number {
  let at = pos;
  for (let next = step(text, at); next !== at && WORD.test(text.substring(at, next)) === word; next = step(text, at))
    at = next;
  return at;
}

/** The start of the whitespace-delimited token before the cursor, which Ctrl-W deletes. */
export function previousTokenStart(text: string, pos: number): number {
  const head = text.slice(0, pos).trimEnd();
  // A space can carry a combining mark, so the offset after it may be inside a grapheme.
  return snapToGrapheme(text, head.length - (/\S*$/.exec(head)?.[0].length ?? 0));
}

export function deleteRange(line: InputLine, from: number, to: number): InputLine {
  return joinAtCursor(line.text.slice(0, from), line.text.slice(to));
}

/**
 * Swaps the graphemes around the cursor, or the last two if it is at the end, like readline's
 * Ctrl-T.
 */
export function transposeGraphemes(line: InputLine): InputLine {
  const { text } = line;
  const middle = line.pos === text.length ? previousGraphemeBoundary(text, line.pos) : line.pos;
  const from = previousGraphemeBoundary(text, middle);
  if (from === middle) return line;
  const to = nextGraphemeBoundary(text, middle);
  return joinAtCursor(text.slice(0, from) + text.slice(middle, to) + text.slice(from, middle), text.slice(to));
}
