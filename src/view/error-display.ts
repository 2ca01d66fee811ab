import type { Problem } from '../core/problem.ts';
import { sanitizeForTerminal } from '../core/text.ts';
import { textWidth } from '../core/text-width.ts';
import { type Block, styled } from './block.ts';

// Shows where a command is wrong, with carets under the range of its text that a `Problem` names:
//
//     read x@z
//            ^
//
// A range is a pair of string indexes, and excludes its end.

interface Range {
  readonly from: number;
  readonly to: number;
}

/** The number of characters of a long line that are shown around an error, and how many usually precede it. */
const EXCERPT_LENGTH = 72;
const CONTEXT_LENGTH = 24;

/**
 * Returns a source line and a row of carets under the given range, both indented by two. A long
 * line is cut to an excerpt.
 */
export function underlineWithCarets(source: string, from: number, to: number): readonly [line: string, carets: string] {
  const excerpt = findExcerpt(source, from);
  const head = excerpt.from > 0 ? '…' : '';
  const tail = excerpt.to < source.length ? '…' : '';
  const shown = sanitizeForTerminal(`${head}${source.slice(excerpt.from, excerpt.to)}${tail}`);

  const widthOf = (text: string): number => textWidth(sanitizeForTerminal(text));
  const caretColumn = widthOf(`${head}${source.slice(excerpt.from, from)}`);
  const caretCount = Math.max(1, widthOf(source.slice(from, Math.min(to, excerpt.to))));
  return [`  ${shown}`.trimEnd(), `  ${' '.repeat(caretColumn)}${'^'.repeat(caretCount)}`];
}

/** The part of a line that is shown for an error at `errorIndex`. It is widened rather than split a surrogate pair. */
function findExcerpt(source: string, errorIndex: number): Range {
  const latestStart = source.length - EXCERPT_LENGTH;
  let from = Math.max(0, Math.min(errorIndex - CONTEXT_LENGTH, latestStart));
  if (from > 0 && isLowSurrogate(source, from)) from--;
  let to = Math.min(source.length, from + EXCERPT_LENGTH);
  if (isLowSurrogate(source, to)) to++;
  return { from, to };
}

/** Returns a problem's range, clamped to the line and never empty. Defaults to the first word. */
export function errorRangeOf(problem: Problem, source: string): Range {
  const indent = source.length - source.trimStart().length;
  const [firstWord = ''] = source.trimStart().split(/\s/, 1);
  const from = Math.max(0, Math.min(problem.at?.from ?? indent, source.length));
  const to = Math.min(problem.at?.to ?? indent + firstWord.length, source.length);
  return { from, to: Math.max(from + 1, to) };
}

/**
 * Formats a rejected command for the REPL and transcripts: the message, the location and the
 * remedy.
 */
export function problemBlocks(problem: Problem, source: string): readonly Block[] {
  const { from, to } = errorRangeOf(problem, source);
  const [line, carets] = underlineWithCarets(source, from, to);
  const blocks: Block[] = [
    {
      kind: 'text',
      lines: [[styled('✗ invalid', 'fail'), `  ${sanitizeForTerminal(problem.what)}`]],
      hangingIndent: 2,
    },
    { kind: 'picture', lines: [[styled(line, 'dim')], [styled(carets, 'error')]] },
  ];
  if (problem.remedy !== undefined)
    blocks.push({ kind: 'text', lines: [[`  ${sanitizeForTerminal(problem.remedy)}`]], hangingIndent: 0 });
  return blocks;
}

function isLowSurrogate(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 0xdc00 && code <= 0xdfff;
}
