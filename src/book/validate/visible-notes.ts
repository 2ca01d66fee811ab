import { isProblem, Problem } from '../../core/problem.ts';
import { parseFragment } from '../markdown/fragment.ts';
import { descendantsOf, type ProseNode, textWithLineEnds } from '../markdown/model.ts';
import { findCommandComment } from '../parse/fields.ts';
import { isMarkdownLesson } from '../parse/lesson.ts';
import { documentOf } from '../parse/private-text.ts';
import { listProseOfScript } from '../parse/script.ts';
import type { Chapter } from '../types.ts';
import { isTextField, yamlFieldsOf } from './surprises.ts';

// A note that is not hidden leaves a mark in the text that readers see: `<!-- note: a --> b -->` shows `b -->`.
// Parsed text has no positions, so each mark is labelled in the source, as in `b ‹0›-->`. The source is then parsed, and
// the labels that are shown outside code are reported.

/** U+FDD1 is reserved for internal use, so no text has it. */
const LABEL = /\ufdd1\d+\ufdd1/;
/** Includes `<!—`, as autocorrection writes it. */
const HTML_MARK =
  /<!--(?!-?>)(?: *notes?:)?|<!-?[–—]|(?<!<!|-)-{2,}>|<(?:aside|div)(?=\s[^<]*class=["']?(?:[\w -]* )?notes["'\s>])/;
/** A link definition that serves as a comment, and the notes of reveal.js and Pandoc. */
const LINE_MARK = /\[(?:\/\/|comment)\]: *(?:#|<>)|notes?:(?=\s*?$)|:{3,} *(?:\{[^{}\n]*\.)?notes(?![\w-])/;
const QUOTES_AND_LISTS = /(?:[ \t>]|[-+*] |\d+[.)] )*/;
/**
 * The start of a note or comment, unless it is quoted in backticks or has a meaning. A backslash excuses only a
 * comment.
 */
const OPENING =
  /(?=<)(?<![\s(]`+)(?:<!--[\s>#]*notes?:|(?<!\\)<!--(?!\s*(?:word|fit\b|claim:|=|(?:S|source )\d+ *-->)))/.source;
/**
 * If text follows a note on its line, its `-->` may be an arrow, and the intended end may be anywhere before the next
 * note.
 */
const NOTE = new RegExp(String.raw`${OPENING}.*?(?:--\\?>|$)(?:[ \t]*(?=\S).*?(?=${OPENING}|$))?`, 'gis');
/** A comment that is no `note:`, and text that goes on to another paragraph, list item, heading or row of a table. */
const PAST_COMMENT = /^<!--(?![\s>#]*notes?:)(?:(?!-->).)*-->.*?\n[ \t>#]*(?:\n|[-+*|] |\d+[.)] |(?<=##) )/is;
const FENCE = /^[ \t>#*+\d.)-]*(`{3,}|~{3,}(?!~))[^`\n]*$.*?^[ \t>#]*\1/gms;

/** Matches a line end or any mark, including remark's `???`. `margin` precedes the Markdown of each line. */
function markPattern(margin: string): RegExp {
  const lineMark = `(?=[[n:])(?<=^${margin}${QUOTES_AND_LISTS.source})(?:${LINE_MARK.source})`;
  return new RegExp(String.raw`\n|(?<!\\)(?:${HTML_MARK.source})|${lineMark}|\?{3}(?<=^${margin}...)(?=\s*?$)`, 'gim');
}

/** A backtick that is shown as text may have shifted the code spans, so a note in those counts as text too. */
const listTextOutsideCode = (nodes: readonly ProseNode[]): readonly string[] =>
  descendantsOf(nodes).flatMap((node) => {
    if (node.kind !== 'paragraph' && node.kind !== 'heading') return [];
    const leaves = descendantsOf(node.content).filter((inline) => inline.kind !== 'code' && !('content' in inline));
    const text = leaves.map(textWithLineEnds).join('');
    return text.includes('`') ? [text, ...(textWithLineEnds(node).match(/<!--\S*\s*notes?:\S*/gi) ?? [])] : text;
  });

/** The comments of commands are shown as they are written, but backticks can quote a mark there too. */
const listCommandComments = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => LABEL.test(line))
    .map((line) => findCommandComment(line.replace(/^> /, ''))?.replace(/`[^`]+`/g, '') ?? '');

function listShownInLesson(source: string): readonly string[] {
  const document = documentOf(source);
  const inSegments = document.segments.flatMap((segment) => {
    if (segment.kind === 'fence') return segment.info.startsWith('cap') ? listCommandComments(segment.body) : [];
    const nodes = document.convert(segment);
    return isProblem(nodes) ? segment.tokens.map(({ raw }) => raw) : listTextOutsideCode(nodes);
  });
  const inFields = yamlFieldsOf(document, LABEL).flatMap(({ value: { text }, path }) =>
    isTextField(path) ? listTextOutsideCode(parseFragment(text)) : listCommandComments(text.split('\n')),
  );
  return [...inSegments, ...inFields];
}

const listShownInScript = (source: string): readonly string[] => [
  ...listProseOfScript(source).flatMap((markdown) => listTextOutsideCode(parseFragment(markdown, true))),
  ...listCommandComments(source.split('\n').filter((line) => !/^\s*#/.test(line))),
];

/** For each offset in `source`, the start of the match that covers it, or -1. */
function mapToMatches(source: string, pattern: RegExp): Int32Array {
  const starts = new Int32Array(source.length).fill(-1);
  for (const { index, 0: text } of source.matchAll(pattern)) starts.fill(index, index, index + text.length);
  return starts;
}

/** The marks of notes that readers would see. `stripped` is `text` without its private text. */
export function findVisibleNotes({ file }: Chapter, text: string, stripped: string): readonly Problem[] {
  const source = text.replace(/^\ufeff/, '').replaceAll('\r\n', '\n');
  const isScript = !isMarkdownLesson(text, file);
  const toHide = isScript ? '# <!-- note: … --> on one line' : '<!-- note: … --> as a paragraph';
  const keptLines = stripped.replace(/<!-- *(?:word )?-->/g, '').split('\n');
  const [noteStarts, fenceStarts] = [mapToMatches(source, NOTE), mapToMatches(source, FENCE)];

  const problems = new Map<string, Problem>();
  const lateEnds: string[] = [];
  let [line, lineOffset] = [1, 0];
  const labelled = source.replace(markPattern(isScript ? '[ \\t]*#+ ?' : ''), (mark, offset: number) => {
    if (mark === '\n') [line, lineOffset] = [line + 1, offset + 1];
    if (keptLines[line - 1]?.includes(mark) !== true) return mark;

    const noteStart = noteStarts[offset] ?? -1;
    const mayEndNote = mark.endsWith('->') && noteStart >= 0 && fenceStarts[noteStart] === fenceStarts[offset];
    const isArrowInSentence = /^-+>[ \t]*\S/.test(source.slice(offset));
    if (isArrowInSentence && (!mayEndNote || PAST_COMMENT.test(source.slice(noteStart, offset)))) return mark;

    // After a hidden note, and up to the next `<!--`, the mark counts in code too, which the note's rest may look like.
    const note = mayEndNote ? /^<!--(?!.*<!--).*?-->/s.exec(source.slice(noteStart, offset))?.[0] : undefined;
    const isLateEnd = note !== undefined && !stripped.includes(note);
    const toShow = isLateEnd
      ? `move the comment on line ${source.slice(0, noteStart).split('\n').length} to a line of its own`
      : `write ${mark.replace(/[^a-z]/i, '\\$&')} or put it in backticks`;
    const what = `this ${mark} may belong to a note that readers would see, so \`export\` refuses the lesson`;
    const remedy = `to hide a note, write ${toHide} of its own, with no other --> in it; to show the mark, ${toShow}`;
    const [label, from] = [`\ufdd1${problems.size}\ufdd1`, offset - lineOffset];
    problems.set(label, new Problem(what, remedy, { file, line, from, to: from + mark.length }));
    if (isLateEnd) lateEnds.push(label);
    // The label of a comment or a link definition goes inside it, so that it is hidden if they are.
    return mark.replace(/^(?:<!--.*|\[)?/, `$&${label}`);
  });
  if (problems.size === 0) return [];

  const shownText = (isScript ? listShownInScript : listShownInLesson)(labelled).join('');
  const shown = new Set([...(shownText.match(new RegExp(LABEL, 'g')) ?? []), ...lateEnds]);
  return [...problems].flatMap(([label, problem]) => (shown.has(label) ? problem : []));
}
