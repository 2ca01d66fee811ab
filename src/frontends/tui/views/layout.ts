import { sanitizeForTerminal } from '../../../core/text.ts';
import { LEVELS } from '../../../reader/controller/levels.ts';
import { currentScene, type PresentationState } from '../../../reader/presentation/state.ts';
import { textBlock } from '../../../view/block.ts';
import { render } from '../../../view/render.ts';
import type { TuiState } from '../state/tui-state.ts';

/**
 * Screen geometry. Wide screens put the page beside a sidebar; others stack the header, page and
 * sandbox panel.
 */
export interface ScreenLayout {
  readonly wide: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Rows above the page, for the title, cluster, write status and divider. */
  readonly headerHeight: number;
  /** The rows of the header that hold the large picture. Zero if it has the one-line picture or none. */
  readonly stageHeight: number;
  /** Width of the page text. */
  readonly width: number;
  /** Rows between the header and the divider above the prompt, without those of a save warning. */
  readonly bodyHeight: number;
  /** Zero if there is no sidebar. */
  readonly sidebarWidth: number;
}

/** Lines longer than about 75 characters are hard to read. */
const MAX_TEXT_WIDTH = 74;
/** The sidebar needs 46 columns to show three nodes and a partition on one row. */
const MIN_TWO_COLUMN_WIDTH = MAX_TEXT_WIDTH + 46;

type LayoutState = Pick<TuiState, 'size'> & Partial<TuiState>;

/** Wraps the warning that saving fails, on at most a sixth of the screen. */
export function wrapSaveWarning({ saveWarning, size }: LayoutState): readonly string[] {
  if (saveWarning === undefined || size.rows < 3) return [];
  const options = { width: Math.max(8, size.columns - 2), colour: false, ascii: false };
  return render([textBlock([sanitizeForTerminal(saveWarning)])], options).slice(0, Math.max(1, Math.floor(size.rows / 6)));
}

export function computeLayout(state: LayoutState): ScreenLayout {
  const { size, presentation, overlay, panel } = state;
  const { columns, rows } = size;
  const { wide, headerHeight, stageHeight, width } =
    presentation === undefined
      ? (state.chapter === LEVELS ? levelLayout : bookLayout)(size)
      : presentationLayout(size, overlay === undefined && (panel?.open === true || hasCluster(presentation)));
  const bodyHeight = Math.max(1, rows - headerHeight - (rows >= 5 ? 2 : 1)) - wrapSaveWarning(state).length;
  return { wide, columns, rows, headerHeight, stageHeight, width, bodyHeight, sidebarWidth: wide ? columns - MAX_TEXT_WIDTH - 5 : 0 };
}

type PageShape = Pick<ScreenLayout, 'wide' | 'headerHeight' | 'stageHeight' | 'width'>;

/** Room for two rows of boxes, as Kubernetes needs, and a caption. */
const STAGE_HEIGHT = 7;
const MIN_STAGE_WIDTH = 50;
/** With the large picture, the text then has as many rows as on a screen of 24 without it. */
const MIN_ROWS_FOR_BOOK_STAGE = 30;
const MIN_ROWS_FOR_LEVEL_STAGE = 22;

function bookLayout({ columns, rows }: TuiState['size']): PageShape {
  const wide = columns >= MIN_TWO_COLUMN_WIDTH && rows >= 12;
  const width = Math.max(8, Math.min(MAX_TEXT_WIDTH, columns - 3));
  if (!wide && rows >= MIN_ROWS_FOR_BOOK_STAGE && columns >= MIN_STAGE_WIDTH)
    return { wide, headerHeight: STAGE_HEIGHT + 3, stageHeight: STAGE_HEIGHT, width };
  return { wide, headerHeight: wide ? 2 : rows >= 14 ? 4 : rows >= 9 ? 2 : 0, stageHeight: 0, width };
}

/** A level has little text, so the picture is above it even on a wide screen. */
function levelLayout(size: TuiState['size']): PageShape {
  const { columns, rows } = size;
  if (rows < MIN_ROWS_FOR_LEVEL_STAGE || columns < MIN_STAGE_WIDTH) return bookLayout(size);
  return { wide: false, headerHeight: STAGE_HEIGHT + 2, stageHeight: STAGE_HEIGHT, width: Math.min(MAX_PRESENTATION_WIDTH, columns - 2) };
}

/** Wider than the book's text, so that most results fit beside their commands. */
const MAX_PRESENTATION_WIDTH = 100;
const MAX_STAGE_HEIGHT = 14;

const hasCluster = (presentation: PresentationState): boolean => currentScene(presentation).parts.some(({ kind }) => kind === 'run');

/** The diagram is above the page, at a height that depends only on the screen's. */
function presentationLayout({ columns, rows }: TuiState['size'], hasStage: boolean): PageShape {
  const stageHeight = !hasStage ? 0 : rows < 14 ? 1 : rows < 20 ? 3 : Math.min(MAX_STAGE_HEIGHT, Math.floor(rows * 0.3));
  const headerHeight = rows < 9 ? 0 : stageHeight + 2;
  return { wide: false, headerHeight, stageHeight, width: Math.max(8, Math.min(MAX_PRESENTATION_WIDTH, columns - 2)) };
}
