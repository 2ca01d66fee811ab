import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { splitIntoCells, textWidth } from '../../core/text-width.ts';
import { expandBackground } from '../background.ts';
import { visibleCommandsOf } from '../command-lines.ts';
import { isCommandFence, isTranscriptFence, MarkdownDocument, type Segment } from '../markdown/document.ts';
import { descendantsOf } from '../markdown/model.ts';
import { HINT_LINE } from '../parse/fence.ts';
import { estimateReadingMinutes } from '../parse/reading-time.ts';
import { findNumberMarkers } from '../transcripts/measured-numbers.ts';
import type { Chapter } from '../types.ts';

/**
 * Longer commands are clipped in the two-column layout, where the page gets just over half the
 * terminal.
 */
const MAX_COMMAND_WIDTH = 60;
/** Output is recorded at 80 columns. */
const MAX_OUTPUT_WIDTH = 80;
/** Prose is rewrapped when rendered; this limit only keeps the source and its diffs readable. */
const MAX_PROSE_WIDTH = 120;
/** The accepted range of the estimated reading time, as a multiple of the author's `minutes:`. */
const MIN_ESTIMATE_RATIO = 0.6;
const MAX_ESTIMATE_RATIO = 1.6;

/** Static checks of a chapter: line widths, glyphs and number markers. */
export function lintChapter(chapter: Chapter, text: string): readonly Problem[] {
  const lines = text.split('\n').map((line) => line.replace(/\r$/, ''));
  const { file } = chapter;
  const document = new MarkdownDocument(lines);
  return [
    ...lintPictures(document, file),
    ...lintLineWidths(document.segments, lines, file),
    ...lintMeasuredNumbers(chapter, lines),
  ];
}

/**
 * Prose, headings and tables are laid out by measured width. A hand-drawn picture is not, and
 * terminals disagree on the width of emoji.
 */
function lintPictures(document: MarkdownDocument, file: string): readonly Problem[] {
  return document.segments.flatMap((segment) => {
    if (segment.kind !== 'prose') return [];
    const nodes = document.convert(segment);
    const rows = descendantsOf(isProblem(nodes) ? [] : nodes).flatMap((node) =>
      node.kind === 'code-block' ? node.text.split('\n') : [],
    );
    return rows.flatMap((row) =>
      lintWideEmoji(row, () => ({ ...document.locate(row, segment.line, segment.lastLine), file })),
    );
  });
}

function lintWideEmoji(line: string, locate: () => SourceSpan): readonly Problem[] {
  const wide = splitIntoCells(line).find(
    ({ text, columns }) => columns !== 1 && /\p{Extended_Pictographic}/u.test(text),
  );
  return wide === undefined
    ? []
    : [
        new Problem(
          `"${wide.text}" is not one column wide and may misalign this picture`,
          'choose another glyph, or a word',
          locate(),
        ),
      ];
}

/**
 * Checks that each number marker refers to an existing command of a named block. `81 ms <!-- =wan 3 took -->` needs a
 * third command in `cap name=wan`.
 */
export function lintMeasuredNumbers({ sections, file }: Chapter, lines: readonly string[]): readonly Problem[] {
  const runs = sections.flatMap(({ blocks }) =>
    expandBackground(blocks).flatMap((block) => (block.kind === 'run' ? [block] : [])),
  );
  const known = new Set(runs.flatMap((run) => visibleCommandsOf(run.lines).map((_, i) => `${run.name} ${i + 1}`)));
  return lines.flatMap((line, i) => {
    const at = { from: 0, to: Math.max(1, line.length), line: i + 1, file };
    const { references, hasStrayMarker } = findNumberMarkers(line);
    const unresolved = references
      .filter((reference) => !known.has(reference))
      .map(
        (reference) =>
          new Problem(
            `there is no command ${reference} to take a number from`,
            'count from 1, without expects: =wan 3 took',
            at,
          ),
      );
    return hasStrayMarker
      ? [...unresolved, new Problem('this mark must follow a number', 'for example 81 ms <!-- =wan 3 took -->', at)]
      : unresolved;
  });
}

function lintLineWidths(segments: readonly Segment[], lines: readonly string[], file: string): readonly Problem[] {
  return segments.flatMap((segment) => {
    if (segment.kind === 'heading') return [];
    const body = segment.kind === 'fence' ? segment.body : lines.slice(segment.line - 1, segment.lastLine);
    const first = segment.kind === 'fence' ? segment.line + 1 : segment.line;
    return body.flatMap((line, i) => {
      const maxWidth = maxWidthFor(segment, line);
      const width = textWidth(line.trimEnd());
      if (width <= maxWidth) return [];
      const at = { from: maxWidth, to: line.length, line: first + i, file };
      return [new Problem(`this line is ${width} columns wide; the limit is ${maxWidth}`, 'split the line', at)];
    });
  });
}

function maxWidthFor(segment: { readonly kind: string; readonly info?: string }, line: string): number {
  const { info = '' } = segment;
  // A hint cannot be split, and is wrapped when shown.
  if (isCommandFence(info) && HINT_LINE.test(line.trim())) return Number.POSITIVE_INFINITY;
  // `expect` lines are hidden from the reader, so the command limit does not apply to them.
  if (isCommandFence(info) && !/^\s*expect\b/.test(line)) return MAX_COMMAND_WIDTH;
  if (isTranscriptFence(info)) return line.startsWith('>') ? '> '.length + MAX_COMMAND_WIDTH : MAX_OUTPUT_WIDTH;
  // Markdown table rows cannot be split, and the renderer fits them to the screen.
  return line.startsWith('|') ? Number.POSITIVE_INFINITY : MAX_PROSE_WIDTH;
}

/**
 * Checks that `minutes:` is close to the estimated reading time. A lesson with speaker notes, or a standalone
 * (`technical`) one, may be a talk, whose pace the speaker sets.
 */
export function lintReadingTime(chapter: Chapter): readonly Problem[] {
  const minutes = estimateReadingMinutes(chapter);
  const mayBeTalk = chapter.notes.length > 0 || chapter.technical === true;
  if (chapter.hasEstimatedMinutes === true || mayBeTalk) return [];
  if (minutes >= chapter.minutes * MIN_ESTIMATE_RATIO && minutes <= chapter.minutes * MAX_ESTIMATE_RATIO) return [];
  const at = { from: 0, to: 1, line: 1, file: chapter.file };
  return [
    new Problem(
      `minutes: is ${chapter.minutes}, but the estimated reading time is ${Math.round(minutes)}`,
      'update minutes:, or change the length of the chapter',
      at,
    ),
  ];
}
