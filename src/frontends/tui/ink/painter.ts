import { Writable } from 'node:stream';

/** A 0-based position, counted from the top left of the screen. */
export interface CursorPosition {
  readonly row: number;
  readonly column: number;
}

/** The part of a terminal's output stream that painting needs. */
export interface TerminalOutput {
  readonly columns: number;
  readonly rows: number;
  readonly writableNeedDrain: boolean;
  write(data: string): boolean;
  on(event: 'resize', listener: () => void): unknown;
  off(event: 'resize', listener: () => void): unknown;
  once(event: 'drain', listener: () => void): unknown;
}

const HIDE_CURSOR = '\u001b[?25l';
const SHOW_CURSOR = '\u001b[?25h';
// Starts a synchronized update (mode 2026), which terminals without support ignore. Also disables
// auto-wrap, so an unexpectedly wide row, such as one with a new emoji, cannot shift the rows
// below.
const BEGIN_FRAME = '\u001b[?2026h\u001b[?7l';
const END_FRAME = '\u001b[?7h\u001b[?2026l';

/**
 * A `stdout` for Ink that writes only changed rows; Ink's own full-screen output clears the screen
 * on every key. It accepts whole frames or, after `setRows`, partial ones. Frames written in one
 * event loop turn are coalesced.
 */
export class Painter extends Writable {
  readonly isTTY = true;
  private readonly out: TerminalOutput;
  private readonly onResize = (): void => {
    this.invalidate();
    this.emit('resize');
  };
  /** The rows currently on the screen, or undefined if unknown. */
  private shown: readonly string[] | undefined;
  /** The rows that the next paint should show. */
  private frame: readonly string[] = [];
  /** The screen row for each line that Ink writes; undefined for whole frames. */
  private rowIndexes: readonly number[] | undefined;
  private cursor: CursorPosition | undefined;
  private shownCursor: CursorPosition | undefined;
  private scheduled: NodeJS.Immediate | undefined;
  private waitingForDrain = false;
  private isClosed = false;

  constructor(out: TerminalOutput) {
    super({ decodeStrings: false });
    this.out = out;
    out.on('resize', this.onResize);
  }

  // Falls back to 80x24 if the terminal reports a size of 0, as in some containers.
  get columns(): number {
    return this.out.columns || 80;
  }

  get rows(): number {
    return this.out.rows || 24;
  }

  /** Moves the cursor on the next paint. Undefined hides it. */
  setCursor(position: CursorPosition | undefined): void {
    this.cursor = position;
    this.schedule();
  }

  /**
   * Declares that subsequent frames contain only these rows, leaving the others unchanged. The last one ends the frame.
   * After `setRows([3, 23])`, a write of two lines replaces rows 3 and 23 of a frame of 24 rows.
   */
  setRows(rowIndexes: readonly number[]): void {
    this.rowIndexes = rowIndexes;
  }

  /** Forces a full repaint, for example after a resize or after resuming from suspension. */
  invalidate(): void {
    this.shown = undefined;
    this.schedule();
  }

  /**
   * Stops all output before the terminal is restored, because Ink still renders while unmounting.
   */
  close(): void {
    this.isClosed = true;
    if (this.scheduled) clearImmediate(this.scheduled);
    this.out.off('resize', this.onResize);
  }

  override _write(chunk: string | Buffer, _encoding: string, done: () => void): void {
    const text = chunk.toString();
    // Ignore Ink's cursor commands and the empty frame that it writes on exit.
    if (text !== '' && text !== HIDE_CURSOR && text !== SHOW_CURSOR) {
      const lines = text.split('\n');
      const rowIndexes = this.rowIndexes;
      const length = (rowIndexes?.at(-1) ?? 0) + 1;
      this.frame =
        rowIndexes === undefined
          ? lines
          : Array.from({ length }, (_, i) => lines[rowIndexes.indexOf(i)] ?? this.frame[i] ?? '');
      this.schedule();
    }
    done();
  }

  private schedule(): void {
    if (this.isClosed) return;
    this.scheduled ??= setImmediate(() => {
      this.scheduled = undefined;
      this.paint();
    });
  }

  /**
   * Writes pending changes. Under backpressure, such as slow SSH, it waits for `drain` and writes
   * only the latest frame.
   */
  paint(): void {
    if (this.isClosed || this.waitingForDrain) return;
    if (this.out.writableNeedDrain) {
      this.waitingForDrain = true;
      this.out.once('drain', () => {
        this.waitingForDrain = false;
        this.paint();
      });
      return;
    }
    const next = this.frame.slice(0, this.rows);
    const changes = this.diff(next);
    const cursor = this.cursor && clampPosition(this.cursor, this.rows, this.columns);
    if (changes === '' && isSamePosition(cursor, this.shownCursor)) return;
    this.shown = next;
    this.shownCursor = cursor;
    const position = cursor ? `\u001b[${cursor.row + 1};${cursor.column + 1}H${SHOW_CURSOR}` : '';
    this.out.write(`${BEGIN_FRAME}${HIDE_CURSOR}${changes}${END_FRAME}${position}`);
  }

  /**
   * Builds the output for changed rows. Each is erased first, because erasing after a full-width
   * row would remove its last cell.
   */
  private diff(next: readonly string[]): string {
    const shown = this.shown ?? [];
    // If the screen's content is unknown, reset the styles and clear it.
    let out = this.shown ? '' : '\u001b[0m\u001b[2J';
    for (let i = 0; i < Math.max(next.length, shown.length); i++) {
      const row = next[i] ?? '';
      // Move to the row, reset the styles, erase the row, write it, and reset again.
      if (row !== (shown[i] ?? '')) out += `\u001b[${i + 1};1H\u001b[0m\u001b[K${row}\u001b[0m`;
    }
    return out;
  }
}

function clampPosition(position: CursorPosition, rows: number, columns: number): CursorPosition {
  const clamp = (n: number, size: number): number => Math.max(0, Math.min(size - 1, n));
  return { row: clamp(position.row, rows), column: clamp(position.column, columns) };
}

function isSamePosition(a: CursorPosition | undefined, b: CursorPosition | undefined): boolean {
  return a?.row === b?.row && a?.column === b?.column;
}
