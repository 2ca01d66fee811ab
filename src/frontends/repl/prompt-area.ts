import { sum } from '../../core/arrays.ts';
import { textWidth } from '../../core/text-width.ts';
import type { Line } from '../../view/block.ts';
import { renderLine } from '../../view/render.ts';
import { renderOptionsFor } from '../io/output.ts';
import { ERASE_DOWN, type PromptRow } from './render-prompt.ts';

const { TERM = '', XTERM_VERSION } = process.env;
/** Most terminals rewrap their rows when the window narrows. The Linux console and xterm truncate them. */
const TRUNCATES_ROWS = TERM === 'linux' || (TERM.startsWith('xterm') && XTERM_VERSION !== undefined);
const IS_MULTIPLEXER = /^(tmux|screen)/.test(TERM);
/** The terminal's reply to `ESC [ 6 n`, which asks where the cursor is. It captures the row, counted from 1. */
const CURSOR_REPORT = /\[(\d+);\d+R/;

/** The rows that a line of `width` cells takes after the window has been resized to `columns`. */
const heightOf = (width: number, columns: number): number =>
  TRUNCATES_ROWS ? 1 : Math.max(1, Math.ceil(width / columns));
const moveUp = (rows: number): string => (rows === 0 ? '' : `\u001b[${rows}A`);

/**
 * The picture of the cluster and the input row below it. They are on the normal screen, after the output, so the picture
 * is erased by moving the cursor up from the input row. Its rows are remembered by their widths, which tell how far up
 * that is after a resize: a row of 74 cells takes two rows in a window of 60 columns.
 */
export class PromptArea {
  private readonly ascii: boolean;
  private picture: readonly number[] = [];
  /** Rows that a resize pushed into the scrollback, out of reach. A later resize may bring them back. */
  private stranded: readonly number[] = [];
  /** The input row as last drawn. Undefined once other output may have followed it. */
  private row: PromptRow | undefined;
  private onCursorReport: ((rowsAbove: number) => void) | undefined;

  constructor(ascii: boolean) {
    this.ascii = ascii;
  }

  /** Draws the input row. `drawPicture` is called only if there is no picture on the screen. */
  draw(row: PromptRow, drawPicture: () => readonly Line[]): void {
    const lines = this.picture.length === 0 ? drawPicture() : [];
    this.row = row;
    const options = renderOptionsFor(process.stdout, this.ascii);
    let picture = '';
    if (lines.length > 0) {
      this.picture = lines.map((line) => textWidth(renderLine(line, { ...options, colour: false })));
      picture = ERASE_DOWN + lines.map((line) => `${renderLine(line, options)}\n`).join('');
    }
    // In one write, or the input row would flicker.
    process.stdout.write(picture + (this.row?.text ?? ''));
  }

  /** Call it before printing. The input row moves up in place of the picture, and is left to the caller. */
  removePicture(): void {
    if (this.row !== undefined && this.picture.length > 0)
      process.stdout.write(moveUp(this.picture.length) + ERASE_DOWN + this.row.text);
    this.forget();
  }

  /** Erases the area, whose rows may have wrapped at the window's new width. */
  eraseAfterResize(): void {
    if (this.row === undefined) return;
    const columns = process.stdout.columns || 80;
    const { cursorColumn } = this.row;
    // A cursor beyond the new width has either wrapped with its row or stayed in the last column.
    // After two spaces it is on a later row in both cases. The count assumes that only multiplexers
    // wrap it. VTE and Windows Terminal do too, so there a row of the old picture can remain.
    const isCursorInside = cursorColumn < columns;
    const spaces = isCursorInside ? '' : '  ';
    const wrappedRows = IS_MULTIPLEXER ? Math.floor((cursorColumn + 1) / columns) : 1;
    const inputRows = isCursorInside ? 0 : wrappedRows;
    const widths = [...this.stranded, ...this.picture];
    const up = inputRows + sum(widths.map((width) => heightOf(width, columns)));
    this.forget();
    process.stdout.write(spaces);
    // The cursor stops at the top of the screen. If it has fewer than `up` rows above it, the rest are stranded.
    if (widths.length > 0)
      this.askForCursor((rowsAbove) => {
        this.stranded = firstRows(widths, up - rowsAbove, columns);
      });
    process.stdout.write(moveUp(up) + ERASE_DOWN);
  }

  private askForCursor(onReport: (rowsAbove: number) => void): void {
    this.onCursorReport = onReport;
    process.stdout.write('\u001b[6n');
  }

  /** Looks for the terminal's answer to `askForCursor`. */
  readInput(text: string): void {
    const report = this.onCursorReport && CURSOR_REPORT.exec(text);
    if (!report) return;
    this.onCursorReport?.(Number(report[1]) - 1);
    this.onCursorReport = undefined;
  }

  /** For when other output may follow the area, which then must not be erased. */
  forget(): void {
    this.picture = [];
    this.stranded = [];
    this.row = undefined;
    this.onCursorReport = undefined;
  }
}

/** The part of the lines that fills the first `count` rows when they wrap at `columns`. */
function firstRows([width, ...rest]: readonly number[], count: number, columns: number): readonly number[] {
  if (width === undefined || count <= 0) return [];
  return [Math.min(width, count * columns), ...firstRows(rest, count - heightOf(width, columns), columns)];
}
