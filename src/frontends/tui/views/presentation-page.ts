import type { CommandLine } from '../../../book/types.ts';
import { maxOf } from '../../../core/arrays.ts';
import { currentChapter } from '../../../reader/controller/book-state.ts';
import { currentScene, currentStep, isTitleScene, type Presenting } from '../../../reader/presentation/state.ts';
import { questionLineOf } from '../../../reader/presentation/step-reader-state.ts';
import type { PageLocation } from '../../../reader/presentation/steps.ts';
import type { PagePart, RunPart } from '../../../reader/state/page-parts.ts';
import { hidesCommands, runStateOf } from '../../../reader/state/reader-state.ts';
import { commandRowAt, questionViewOf, shownLines } from '../../../reader/state/selectors.ts';
import { describeTask } from '../../../reader/wording/labels.ts';
import { type Line, styled } from '../../../view/block.ts';
import { styledWidth } from '../markdown/ansi-width.ts';
import { joinPieces, type RenderedMarkdown } from '../markdown/render.ts';
import type { TuiState } from '../state/tui-state.ts';
import { renderCommand, renderQuestion, resultColumn } from './example-run.ts';
import { computeLayout, type ScreenLayout } from './layout.ts';
import { renderPart } from './page.ts';
import { findPageBreaks } from './page-breaks.ts';
import { createRowRenderer, type RowRenderer } from './renderer.ts';

// Renders the page of a presentation. A step (`reader/presentation/steps.ts`) is a point at which it waits for a key. The
// step's `from` is where the content that it adds begins, and its `pending` is the line or exercise that the next key acts
// on. Both are a `PageLocation`: the index of a part and, in an example, of a line. After the step that runs `set x 1`:
//
//   ▌ set x 1      ok      `from`
//   ▶ read x@c             `pending`
//
// A step that adds more than fits is split into several screens. A task (`isTry`) is a `cap try` block, whose commands are
// hidden until they all run in one step.

type State = Presenting<TuiState>;
type Screens = readonly (readonly string[])[];

export interface PresentationPage {
  readonly rows: readonly string[];
  /** The index of this screen among those of the step. */
  readonly screen: number;
  readonly hasMore: boolean;
}

/** Caches the rendered screens, which are requested several times per frame. */
let cache: { readonly state: State; readonly screens: Screens } | undefined;

/** Renders the visible screen of the current step. */
export function renderPresentationPage(state: State): PresentationPage {
  if (cache?.state.reading !== state.reading || cache.state.size !== state.size || cache.state.look !== state.look)
    cache = { state, screens: renderScreens(state) };
  const { screens } = cache;
  const screen = Math.min(state.presentation.screen, screens.length - 1);
  return { rows: screens[screen] ?? [], screen, hasMore: screen < screens.length - 1 };
}

/**
 * Page parts are revealed in pieces: an example has one per line and a last one for its question.
 * Any other part is a single piece.
 */
const lastPieceOf = (part: PagePart | undefined): number => (part?.kind === 'run' ? part.lines.length : 0);

/** The layout without any overlay or command panel, so that opening one moves no page break. */
const pageLayoutOf = (state: State): ScreenLayout =>
  computeLayout({ ...state, overlay: undefined, panel: { ...state.panel, open: false } });

/** Renders what the step adds, after at most one screen of earlier content. */
function renderScreens(state: State): Screens {
  const { presentation, reading } = state;
  const { parts } = currentScene(presentation);
  const { from } = currentStep(presentation);
  const { width, bodyHeight } = pageLayoutOf(state);
  const draw = createRowRenderer(width, state.look);
  const titleSlide = isTitleScene(presentation) ? renderTitleSlide(state, draw, bodyHeight) : undefined;
  if (titleSlide !== undefined) return [titleSlide];

  // Walk backwards from the step's start until a screen is full.
  const earlier: RenderedMarkdown[] = [];
  let earlierHeight = 0;
  for (
    let at = locationBefore(from, parts);
    at !== undefined && earlierHeight < bodyHeight;
    at = locationBefore(at, parts)
  ) {
    const piece = renderPiece(state, at, draw, bodyHeight);
    earlier.unshift(piece);
    earlierHeight += piece.rows.length;
  }

  const added: RenderedMarkdown[] = [];
  for (let part = from.part; part < (reading.revealedCounts[reading.scene] ?? 0); part++) {
    const firstLine = part === from.part ? from.line : 0;
    for (let line = firstLine; line <= lastPieceOf(parts[part]); line++) {
      added.push(renderPiece(state, { part, line }, draw, bodyHeight));
    }
  }
  return paginate(joinPieces([...earlier, ...added]), earlierHeight, bodyHeight);
}

function locationBefore({ part, line }: PageLocation, parts: readonly PagePart[]): PageLocation | undefined {
  if (line > 0) return { part, line: line - 1 };
  return part > 0 ? { part: part - 1, line: lastPieceOf(parts[part - 1]) } : undefined;
}

/** The widest line of a title slide. */
const TITLE_SLIDE_WIDTH = 70;

/** Centres the title and the opening text. Returns undefined if they do not fit on one screen. */
function renderTitleSlide(state: State, draw: RowRenderer, height: number): readonly string[] | undefined {
  const { parts } = currentScene(state.presentation);
  const narrow = createRowRenderer(Math.min(TITLE_SLIDE_WIDTH, draw.width), state.look);
  const title = narrow.wrap([styled(currentChapter(state).title, 'accent')]);
  const rule = narrow.line([styled('─'.repeat(maxOf(title.map(styledWidth))), 'dim')]);
  const pieces = parts.map((_, part) => renderPiece(state, { part, line: 0 }, narrow, height));
  const text = joinPieces(pieces).rows;
  // The rule and a blank row take two. All the text is measured, so that the title stays put as more is revealed.
  const spare = height - title.length - 2 - text.length;
  if (spare < 0) return undefined;
  const centre = (row: string, width: number = styledWidth(row)): string =>
    ' '.repeat(Math.floor((draw.width - width) / 2)) + row;
  // Lists and code keep their left edge.
  const isPlain = parts.every((part) => part.kind === 'text' && part.nodes.every(({ kind }) => kind === 'paragraph'));
  const textWidth = isPlain ? undefined : maxOf(text.map(styledWidth));
  const shown = joinPieces(pieces.slice(0, state.reading.revealedCounts[state.reading.scene])).rows;
  return [
    ...Array<string>(Math.floor(spare / 2)).fill(''),
    ...[...title, rule, ''].map((row) => centre(row)),
    ...shown.map((row) => centre(row, textWidth)),
  ];
}

/** Splits the new rows into screens. The last screen is filled with the blocks before it. */
function paginate(page: RenderedMarkdown, firstNewRow: number, height: number): Screens {
  const { rows } = page;
  const breaks = findPageBreaks(page, height);
  const screens: (readonly string[])[] = [];
  let top = firstNewRow;
  while (top + height < rows.length) {
    // The blank row after a block may lie just below the screen, because it is not shown.
    const limit = top + height + (rows[top + height] === '' ? 1 : 0);
    const end = breaks.findLast((row) => row > top && row <= limit) ?? limit;
    screens.push(rows.slice(top, rows[end - 1] === '' ? end - 1 : end));
    top = end;
  }

  const earliestLastTop = breaks.find((row) => row >= rows.length - height) ?? rows.length;
  return [...screens, rows.slice(Math.min(top, earliestLastTop))];
}

const EMPTY_PIECE: RenderedMarkdown = { rows: [], blocks: [] };

/** Makes rows into one block, which starts at the first that is not blank. */
function asPiece(rows: readonly string[]): RenderedMarkdown {
  const row = rows.findIndex((text) => text !== '');
  return { rows, blocks: row < 0 ? [] : [{ row, kind: 'paragraph' }] };
}

function renderPiece(state: State, at: PageLocation, draw: RowRenderer, pageHeight: number): RenderedMarkdown {
  const part = currentScene(state.presentation).parts[at.part];
  if (part === undefined) return EMPTY_PIECE;
  if (part.kind === 'run') {
    if (at.line >= part.lines.length) return renderRunEnding(state, part, at, draw);
    return renderRunLine(state, part, at, draw, pageHeight);
  }

  const { rows, blocks } = part.kind === 'text' ? draw.prose(part.nodes) : asPiece(renderPart(state, part, draw));
  // No blank row goes between the halves of a list that the author has split with a pause.
  const next = currentScene(state.presentation).parts[at.part + 1];
  return { rows: next?.kind === 'text' && next.continuesList === true ? rows : [...rows, ''], blocks };
}

/** How far an example has been presented. */
interface RunProgress {
  /** The line that runs next, or Infinity if no line is held back. */
  readonly nextLine: number;
  /** True once the presentation has reached the example's question, or has passed the example. */
  readonly isAsked: boolean;
}

function progressOf({ presentation, reading }: State, run: RunPart, part: number): RunProgress {
  const { state, recording } = runStateOf(reading, run);
  const step = currentStep(presentation);
  // While a line plays, the lines after it are held back. Otherwise it is those after the pending one.
  const cursor = state === 'playing' ? step.from : step.pending;
  if (cursor?.part !== part || run.isTry === true) return { nextLine: Infinity, isAsked: true };

  const questionLine = questionLineOf(run, recording);
  return { nextLine: cursor.line, isAsked: questionLine !== undefined && cursor.line >= questionLine };
}

/** The piece after an example's lines: its task, or its question and lesson. */
function renderRunEnding(state: State, run: RunPart, { part }: PageLocation, draw: RowRenderer): RenderedMarkdown {
  const { reading } = state;
  const runState = runStateOf(reading, run);
  if (hidesCommands(reading, run))
    return asPiece([...draw.wrap([styled('▌ ', 'accent'), ...describeTask(runState)], 2), '']);

  const question = progressOf(state, run, part).isAsked ? questionViewOf(reading, run) : undefined;
  return joinSections([
    question === undefined ? [] : renderQuestion(question, draw, true),
    runState.state === 'done' && run.lesson !== undefined ? draw.markdown(run.lesson) : [],
  ]);
}

/** Lines after the next command are hidden, unless an open question is about them. */
function renderRunLine(
  state: State,
  run: RunPart,
  { part, line }: PageLocation,
  draw: RowRenderer,
  pageHeight: number,
): RenderedMarkdown {
  const { reading, presentation } = state;
  const source = run.lines[line];
  if (source === undefined || line >= shownLines(reading, run).length) return EMPTY_PIECE;

  const { state: playback, recording } = runStateOf(reading, run);
  const { nextLine, isAsked } = progressOf(state, run, part);
  const isAhead = line > nextLine;
  // A question is about the lines up to the one whose result answers it.
  const answerLine = recording?.steps[recording.answerStep]?.line ?? Infinity;
  const isAskedAbout = isAsked && line <= answerLine;
  if (isAhead && !isAskedAbout) return EMPTY_PIECE;

  // One step runs all the lines of a task, but only one line of another example.
  const { from, runsLine } = currentStep(presentation);
  const isInStep = run.isTry === true ? line >= from.line : line === from.line;
  const isLatest = runsLine && from.part === part && isInStep;
  const bar: Line = [styled(isAhead ? '  ' : '▌ ', isLatest ? 'accent' : 'dim')];
  const marker: Line = line === nextLine && playback !== 'playing' ? [styled('▶ ', 'accent')] : bar;

  const row = commandRowAt(reading, run, line, true);
  const title = line === 0 && run.title !== undefined ? [draw.line([styled(run.title, 'strong')])] : [];
  const command =
    row === undefined ? [] : renderCommand(row, bar, resultColumn(reading, draw.width), draw, pageHeight, marker);
  const comment = isAhead ? '' : commentOf(source, row?.seen === true);
  const commentRows = comment === '' ? [] : draw.wrap([...bar, styled(comment, 'dim')], 4);
  return asPiece([...title, ...command, ...commentRows]);
}

/** A trailing comment may reveal the result, so it is hidden until its command has run. */
function commentOf({ statements, source, remark }: CommandLine, hasRun: boolean): string {
  if (statements.length === 0) return source.trim();
  return hasRun && remark ? `  # ${remark}` : '';
}

/** Puts a blank row before, between and after the sections that are not empty. */
const joinSections = (sections: Screens): RenderedMarkdown =>
  asPiece(['', ...sections.flatMap((rows) => (rows.length === 0 ? [] : [...rows, '']))]);
