import type { Problem } from '../core/problem.ts';
import { sanitizeForTerminal } from '../core/text.ts';
import { textWidth } from '../core/text-width.ts';
import { type Block, styled } from './block.ts';

/** The number of characters of a long line that are shown around an error. */
const EXCERPT_LENGTH = 72;

/**
 * Returns a source line and a row of carets under the given range, both indented by two. A long
 * line is cut to an excerpt.
 */
export function underlineWithCarets(source: string, from: number, to: number): readonly [line: string, carets: string] {
  let start = source.length <= EXCERPT_LENGTH ? 0 : Math.max(0, Math.min(from - 24, source.length - EXCERPT_LENGTH));
  if (start > 0 && isLowSurrogate(source, start)) start--;
  let end = Math.min(source.length, start + EXCERPT_LENGTH);
  if (isLowSurrogate(source, end)) end++;
  const head = start > 0 ? '…' : '';
  const shown = `${head}${source.slice(start, end)}${end < source.length ? '…' : ''}`;
  const before = textWidth(sanitizeForTerminal(`${head}${source.slice(start, from)}`));
  const caretCount = Math.max(1, textWidth(sanitizeForTerminal(source.slice(from, Math.min(to, end)))));
  return [`  ${sanitizeForTerminal(shown)}`.trimEnd(), `  ${' '.repeat(before)}${'^'.repeat(caretCount)}`];
}

/** Returns a problem's range, clamped to the line and never empty. Defaults to the first word. */
export function errorRangeOf(problem: Problem, source: string): { readonly from: number; readonly to: number } {
  const indent = source.length - source.trimStart().length;
  const from = Math.max(0, Math.min(problem.at?.from ?? indent, source.length));
  const to = problem.at?.to ?? indent + (/^\S*/.exec(source.trimStart())?.[0].length ?? 1);
  return { from, to: Math.max(from + 1, Math.min(to, source.length)) };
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
