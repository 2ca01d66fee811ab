import { innermostTokens, LessonLexer } from './lexer.ts';

// Comments are set aside before marked lexes a lesson, so the search for them has to skip code spans itself.

/** Matches the start of a comment, or else an escape or code span, which may hide one. */
const COMMENT_START = /\\.|(?<!`)(`{1,3})(?!`).*?(?<!`)\1(?!`)|<!--/g;
/** How far above a line the start of its paragraph is looked for. */
const MAX_LINES_ABOVE = 50;

/** The column of the next `<!--` that is not escaped or in code. `from` is a column outside code, or 0. */
export function findCommentStart(lines: readonly string[], index: number, from: number): number | undefined {
  const line = lines[index] ?? '';
  COMMENT_START.lastIndex = from === 0 ? findEndOfWrappedCode(lines, index) : from;
  for (let match = COMMENT_START.exec(line); match !== null; match = COMMENT_START.exec(line))
    if (match[0] === '<!--') return match.index;
  return undefined;
}

/** The column after a code span that began on an earlier line and ends before the line's first comment, or 0. */
function findEndOfWrappedCode(lines: readonly string[], index: number): number {
  const line = lines[index] ?? '';
  const tick = line.indexOf('`');
  if (tick < 0 || tick > line.indexOf('<!--')) return 0;
  const above = lines.slice(Math.max(0, index - MAX_LINES_ABOVE), index).map((text) => text.trim());
  const paragraph = above.slice(above.lastIndexOf('') + 1).join('\n');
  if ((paragraph.match(/`+/g)?.length ?? 0) % 2 === 0) return 0;

  // A lesson has no NUL, so one can mark the line's first backtick.
  const tokens = new LessonLexer().blockTokens(`${paragraph}\n${line.trimStart().replace('`', '\0`')}`);
  const span = innermostTokens(tokens).find(({ type, raw }) => type === 'codespan' && raw.includes('\0'));
  const end = tick + (span?.raw.split('\0')[1]?.length ?? 0);
  return span !== undefined && end <= line.indexOf('<!--') ? end : 0;
}
