import { sanitizeForTerminal } from '../../../core/text.ts';
import { chapterAt } from '../../../reader/controller/levels.ts';
import { currentScene, type PresentationState } from '../../../reader/presentation/state.ts';
import { isInteractivePart } from '../../../reader/state/page-parts.ts';
import { textBlock } from '../../../view/block.ts';
import { MAX_PLAYER_WIDTH } from '../../../view/play/player-screen.ts';
import { render } from '../../../view/render.ts';
import type { TuiState } from '../state/tui-state.ts';

/** Screen geometry. The header, the page, the sandbox panel and the prompt share one centred column. */
export interface ScreenLayout {
  /** The width of the column, which includes one blank cell on each side. */
  readonly columns: number;
  /** The blank cells to the left of the column. */
  readonly margin: number;
  readonly rows: number;
  /** Rows above the page, for the title, cluster, write status and divider. */
  readonly headerHeight: number;
  /** The rows of the header that hold the large picture. Zero if it has the one-line picture or none. */
  readonly stageHeight: number;
  /** True if the window is tall enough for a blank row between the parts of the screen. */
  readonly isRoomy: boolean;
  /** Width of the page text. */
  readonly width: number;
  /** Rows between the header and the divider above the prompt, without those of a save warning. */
  readonly bodyHeight: number;
}

/** Lines longer than about 75 characters are hard to read. */
const MAX_TEXT_WIDTH = 74;
const BOOK_COLUMNS = 80;
/** Levels, presentations and the player have little prose, and most results then fit beside their commands. */
const WIDE_COLUMNS = MAX_PLAYER_WIDTH;

/** A shorter window has no divider above the prompt. */
export const MIN_ROWS_FOR_DIVIDER = 5;
/** A shorter window has no header. */
const MIN_ROWS_FOR_HEADER = 9;
/** A shorter window has only the title and one row of the cluster. */
const MIN_ROWS_FOR_FULL_HEADER = 14;
/** Text keeps this width even in a narrower window, where its rows are clipped. */
const MIN_TEXT_WIDTH = 8;

type LayoutState = Pick<TuiState, 'size'> & Partial<TuiState>;

/** Wraps the warning that saving fails, on at most a sixth of the screen. */
export function wrapSaveWarning({ saveWarning, size }: LayoutState): readonly string[] {
  if (saveWarning === undefined || size.rows < 3) return [];
  const width = Math.max(MIN_TEXT_WIDTH, Math.min(BOOK_COLUMNS, size.columns) - 2);
  const rows = render([textBlock([sanitizeForTerminal(saveWarning)])], { width, colour: false, ascii: false });
  return rows.slice(0, Math.max(1, Math.floor(size.rows / 6)));
}

export function computeLayout(state: LayoutState): ScreenLayout {
  const { size, presentation, overlay, panel, player } = state;
  const { rows } = size;
  const isRoomy = rows >= MIN_ROOMY_ROWS;
  const isLevel =
    state.activity?.kind === 'chapter' && chapterAt(state.chapters ?? [], state.chapter ?? 0)?.layout === 'levels';
  const isBook = presentation === undefined && !isLevel;
  const showsPlayer = player !== undefined && overlay === undefined;
  const columns = Math.min(size.columns, isBook && !showsPlayer ? BOOK_COLUMNS : WIDE_COLUMNS);
  const width = Math.max(MIN_TEXT_WIDTH, isBook ? Math.min(MAX_TEXT_WIDTH, columns - 3) : columns - 2);

  // The stage is the large picture of the cluster. An open panel of typed commands has a cluster to show in it.
  const isPanelOpen = panel?.open === true;
  const { headerHeight, stageHeight } =
    presentation === undefined
      ? readerHeader(size, isLevel, !isLevel || isPanelOpen || isLevelScene(state))
      : presentationHeader(rows, overlay === undefined && (isPanelOpen || hasCluster(presentation)));
  const dividerAndPromptRows = rows >= MIN_ROWS_FOR_DIVIDER ? 2 : 1;
  const bodyHeight = Math.max(1, rows - headerHeight - dividerAndPromptRows) - wrapSaveWarning(state).length;
  return {
    columns,
    margin: Math.floor((size.columns - columns) / 2),
    rows,
    headerHeight,
    stageHeight,
    isRoomy,
    width,
    bodyHeight,
  };
}

type HeaderShape = Pick<ScreenLayout, 'headerHeight' | 'stageHeight'>;

/** Room for two rows of boxes, as Kubernetes needs, and a caption. */
const STAGE_HEIGHT = 7;
const ROOMY_STAGE_HEIGHT = 9;
const MIN_STAGE_WIDTH = 50;
/** With the large picture, the text then has as many rows as on a screen of 24 without it. */
const MIN_ROWS_FOR_BOOK_STAGE = 30;
const MIN_ROWS_FOR_LEVEL_STAGE = 22;
const MIN_ROOMY_ROWS = 36;

function readerHeader({ columns, rows }: TuiState['size'], isLevel: boolean, hasStage: boolean): HeaderShape {
  const minRows = isLevel ? MIN_ROWS_FOR_LEVEL_STAGE : MIN_ROWS_FOR_BOOK_STAGE;
  if (!hasStage || columns < MIN_STAGE_WIDTH || rows < minRows)
    return { headerHeight: compactHeaderHeight(rows), stageHeight: 0 };

  const [stageHeight, blankRows] = rows >= MIN_ROOMY_ROWS ? [ROOMY_STAGE_HEIGHT, 1] : [STAGE_HEIGHT, 0];
  // Besides the title and the divider, the book has a row for the writes that it tracks.
  return { headerHeight: stageHeight + (isLevel ? 2 : 3) + blankRows, stageHeight };
}

/** The rows of a header without the large picture: the title, one row of the cluster, the tracked writes and a divider. */
function compactHeaderHeight(rows: number): number {
  if (rows >= MIN_ROWS_FOR_FULL_HEADER) return 4;
  return rows >= MIN_ROWS_FOR_HEADER ? 2 : 0;
}

/** An opening or a finish that is only text needs its rows more than a picture. */
const isLevelScene = ({ reading }: LayoutState): boolean =>
  reading?.scenes[reading.scene]?.parts.some(isInteractivePart) === true;

const MAX_STAGE_HEIGHT = 14;

const hasCluster = (presentation: PresentationState): boolean =>
  currentScene(presentation).parts.some(({ kind }) => kind === 'run');

/** The diagram's height depends only on the screen's. */
function presentationStageHeight(rows: number): number {
  if (rows < MIN_ROWS_FOR_FULL_HEADER) return 1;
  if (rows < 20) return 3;
  return Math.min(MAX_STAGE_HEIGHT, Math.floor(rows * 0.3));
}

/** The stage, between the title and a divider. */
function presentationHeader(rows: number, hasStage: boolean): HeaderShape {
  const stageHeight = hasStage ? presentationStageHeight(rows) : 0;
  return { headerHeight: rows < MIN_ROWS_FOR_HEADER ? 0 : stageHeight + 2, stageHeight };
}
