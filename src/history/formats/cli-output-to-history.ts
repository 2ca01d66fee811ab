import { CAS_MISMATCH, FAIL, OK, TXN, UNKNOWN } from '../columns.ts';
import { NONE } from '../parse/event-value-parser.ts';
import type { HistoryBuilder } from '../storage/builder.ts';
import type { OperationRow, RowProblem } from './cli-output-types.ts';
import { groupTransactions } from './group-transactions.ts';

interface FaultCommand {
  readonly n: number;
  readonly words: readonly string[];
  /** The number of operation rows that precede the command. */
  readonly rowIndex: number;
}

/** An `undo`, `redo` or `rewind` command. */
interface Rewind {
  readonly n: number;
  readonly rowIndex: number;
  /**
   * The lowest event rank assigned after the rewind. Earlier events at or above this rank were
   * undone.
   */
  cutoff: number;
}

// `check` reads rows without loading the commands, so a test holds these two lists to the command table.
export const FAULT_COMMANDS: readonly string[] = [
  'partition',
  'cut',
  'heal',
  'crash',
  'restart',
  'powerloss',
  'wipe',
  'pause',
  'resume',
  'delay',
  'loss',
  'slow',
  'skew',
  'drift',
];
/** `undo` skips these commands. */
export const READ_ONLY_COMMANDS: readonly string[] = [
  'expect',
  'show',
  'state',
  'log',
  'diagram',
  'play',
  'history',
  'stats',
  'why',
  'check',
  'help',
  'legend',
  'glossary',
  'pacelc',
  'systems',
  'options',
  'fork',
  'branches',
  'compare',
  'hunt',
  'save',
  'quit',
];

/**
 * The rows of one cluster, from one `use` or `reset` to the next. It follows three counters:
 *
 * - The command number `n` only grows.
 * - The position counts the state-changing commands in effect. `undo` lowers it, which drops the faults above it.
 * - Ranks order the calls and returns of operations. After an `undo`, the session uses the undone ranks again.
 *
 *     n  command  position  ranks
 *     1  set x 1  1         1, 2
 *     2  crash b  2
 *     3  set x 2  3         3, 4
 *     4  undo 2   1
 *     5  read x   2         3, 4
 *
 * The read reuses rank 3, so that is the cutoff of the `undo`. The history has `set x 1`, the read, and no crash.
 */
class Segment {
  readonly rows: OperationRow[] = [];
  readonly rewinds: Rewind[] = [];
  /** The number of state-changing commands in effect. Those up to `redoLimit` can be redone. */
  private undoPosition = 0;
  private redoLimit = 0;
  /** The fault commands, each with the number of state-changing commands before it. */
  private readonly faults: { readonly position: number; readonly fault: FaultCommand }[] = [];
  /** The `rewind` commands, each with its position and the number of rows before it. */
  private readonly rewindCommands: { readonly position: number; readonly rowIndex: number }[] = [];
  /** The highest command number so far, at first that of the command that created this cluster. */
  private lastCommand: number;

  constructor(firstCommand: number) {
    this.lastCommand = firstCommand;
  }

  /** Notes the row of command `n`. Skipped numbers belong to operations that are still running. */
  advanceTo(n: number): void {
    if (n > this.lastCommand + 1) this.pushCommands(n - this.lastCommand - 1);
    this.lastCommand = Math.max(this.lastCommand, n);
  }

  /** Records a state-changing command. A late row's command was recorded when its number was skipped. */
  recordCommand(n: number, fault?: FaultCommand): void {
    const isLate = n > 0 && n < this.lastCommand;
    if (isLate && fault === undefined) return;
    this.pushCommands(1);
    if (fault !== undefined) this.faults.push({ position: this.undoPosition - 1, fault });
  }

  /** A new command discards those that could be redone. */
  private pushCommands(count: number): void {
    for (const list of [this.faults, this.rewindCommands])
      while ((list.at(-1)?.position ?? -1) >= this.undoPosition) list.pop();
    this.undoPosition += count;
    this.redoLimit = this.undoPosition;
  }

  /** Undoes `count` commands. Returns an error message if the rows cannot show the result. */
  undo(count: number, n: number): string | undefined {
    if (count > this.undoPosition)
      return 'this undoes more commands than were run on the cluster, so these rows do not describe the resulting state';
    const target = this.undoPosition - count;
    // Operations after the rewind reused the ranks of those that come back.
    const undoneRewinds = this.rewindCommands.filter(
      ({ position }) => position >= target && position < this.undoPosition,
    );
    if (undoneRewinds.some(({ rowIndex }) => rowIndex < this.rows.length))
      return 'this undoes a rewind after other operations have run, so these rows do not form a single history';
    this.undoPosition = target;
    this.recordRewind(n);
    return undefined;
  }

  redo(count: number, n: number): void {
    this.undoPosition = Math.min(this.redoLimit, this.undoPosition + count);
    this.recordRewind(n);
  }

  /** A `rewind` is itself a command that `undo` can take back. */
  rewind(n: number): void {
    this.pushCommands(1);
    this.rewindCommands.push({ position: this.undoPosition - 1, rowIndex: this.rows.length });
    this.recordRewind(n);
  }

  /** The fault commands that have not been undone, in order. */
  get faultCommands(): readonly FaultCommand[] {
    return this.faults.filter(({ position }) => position < this.undoPosition).map(({ fault }) => fault);
  }

  private recordRewind(n: number): void {
    this.rewinds.push({ n, rowIndex: this.rows.length, cutoff: Number.POSITIVE_INFINITY });
  }

  /**
   * The rows that have not been undone. Rewinding also rewinds the rank counter, so earlier events
   * at or above the lowest reused rank are discarded. An operation that was open at that rank
   * becomes open again.
   */
  survivingRows(): readonly OperationRow[] {
    if (this.rewinds.length > 0) this.computeCutoffs();
    const { rows, rewinds } = this;
    const survivors = new Map<number, OperationRow>();
    let next = 0;
    rows.forEach((row, rowIndex) => {
      while (next < rewinds.length && rewinds[next].rowIndex <= rowIndex) next++;
      const cutoff = rewinds[next]?.cutoff ?? Number.POSITIVE_INFINITY;
      if (row.call >= cutoff) return;
      if (row.ret >= cutoff) {
        row.status = UNKNOWN;
        row.ret = Number.POSITIVE_INFINITY;
      }
      // An operation reopened by a rewind completes a second time, and the later row wins.
      survivors.set(row.n, row);
    });
    return [...survivors.values()].sort((a, b) => a.call - b.call);
  }

  private computeCutoffs(): void {
    const { rows, rewinds } = this;
    const byNumber = rows.slice().sort((a, b) => b.n - a.n);
    let called = 0;
    let rowIndex = rows.length;
    let minRank = Number.POSITIVE_INFINITY;
    for (const rewind of rewinds.slice().reverse()) {
      for (; rowIndex > rewind.rowIndex; rowIndex--) minRank = Math.min(minRank, rows[rowIndex - 1].endRank);
      for (; called < byNumber.length && byNumber[called].n > rewind.n; called++)
        minRank = Math.min(minRank, byNumber[called].call);
      rewind.cutoff = minRank;
    }
  }
}

/**
 * Builds a history from `cap-tutor run --json` rows, which may cover several scripts and clusters.
 */
export class SessionRowCollector {
  private readonly builder: HistoryBuilder;
  private readonly segments: Segment[] = [new Segment(0)];
  private file = '';

  constructor(builder: HistoryBuilder) {
    this.builder = builder;
  }

  /** The 1-based number of the current cluster. */
  get cluster(): number {
    return this.segments.length;
  }

  private get segment(): Segment {
    return this.segments[this.segments.length - 1];
  }

  /** Sets the script that the next row belongs to. Each script has its own session. */
  setFile(file: string): void {
    if (file !== this.file) this.startSegment(0);
    this.file = file;
  }

  /** Counts a row that does not affect the history. */
  skipRow(n: number): void {
    this.segment.advanceTo(n);
  }

  add(row: OperationRow): void {
    this.segment.rows.push(row);
    this.segment.advanceTo(row.n);
    this.segment.recordCommand(row.n);
  }

  /**
   * Records a command other than an operation. Returns an error message if the history cannot
   * continue past it.
   */
  addCommand(kind: string, n: number, words: readonly string[]): string | undefined {
    const { segment } = this;
    if (kind === 'use' || kind === 'reset') {
      this.startSegment(n);
      return undefined;
    }
    segment.advanceTo(n);
    if (kind === 'undo') return segment.undo(parseCount(words), n);
    if (kind === 'redo') segment.redo(parseCount(words), n);
    else if (kind === 'rewind') segment.rewind(n);
    else if (kind === 'switch' || kind === 'load')
      return `the session moved to another timeline (${kind}), so its rows do not form a single history`;
    else if (!READ_ONLY_COMMANDS.includes(kind)) {
      const fault = FAULT_COMMANDS.includes(kind)
        ? { n, words: [kind, ...words], rowIndex: segment.rows.length }
        : undefined;
      segment.recordCommand(n, fault);
    }
    return undefined;
  }

  private startSegment(firstCommand: number): void {
    if (this.segment.rows.length > 0) this.segments.push(new Segment(firstCommand));
    else this.segments[this.segments.length - 1] = new Segment(firstCommand);
  }

  /** Adds the surviving rows to the builder. Returns the first problem, if any. */
  finish(): RowProblem | undefined {
    let rankOffset = 0;
    const surviving = this.segments.map((segment) => segment.survivingRows());
    const transactional = surviving.some((rows) =>
      rows.some(
        (row) =>
          row.ops !== undefined ||
          (row.txn !== undefined && row.control === undefined && (row.status === OK || row.status === CAS_MISMATCH)),
      ),
    );
    if (transactional) this.builder.words.clear();
    for (const [i, segment] of this.segments.entries()) {
      const rows = transactional
        ? groupTransactions(surviving[i])
        : surviving[i].filter((row) => row.control === undefined && row.txn === undefined);
      if ('what' in rows) return rows;
      const last = new Map<string, OperationRow>();
      const processes = new Map<string, number>();
      let maxRank = 0;
      for (const row of rows) {
        const process = processOf(row, last, processes);
        const before = last.get(process);
        if (before !== undefined && before.ret > row.call && before.status !== UNKNOWN)
          return {
            line: row.line,
            what: `process ${process} invokes an operation while the one on line ${before.line} is still open`,
          };
        last.set(process, row);
        this.emitRow(row, process, rankOffset);
        maxRank = Math.max(maxRank, row.call, Number.isFinite(row.ret) ? row.ret : 0);
      }
      this.emitFaults(segment, surviving[i], rankOffset);
      rankOffset += maxRank;
    }
    return undefined;
  }

  private emitRow(row: OperationRow, process: string, rankOffset: number): void {
    this.builder.hasClientSessions = true;
    const { builder } = this;
    const { dictionary } = builder;
    const { effect, value, expected, line, status, n } = row;
    builder.atUs = row.callUs;
    const at = builder.operations;
    const key = row.ops === undefined ? dictionary.ofPrinted(row.key) : NONE;
    const micro = builder.micro.count;
    if (row.ops !== undefined) builder.recordName('txn', TXN, line);
    for (const op of row.ops ?? []) builder.micro.push(op.f, builder.internKey(dictionary.ofPrinted(op.key)), op.value);
    builder.addInterval(
      { process: dictionary.ofPrinted(process), effect, key, value, expected, line, micro },
      status,
      rankOffset + row.call,
      rankOffset + row.ret,
      n,
    );
    if (status !== UNKNOWN) builder.setReturnTime(at, row.returnUs);
  }

  /**
   * A fault is ordered after the calls of all earlier commands and after the returns printed before
   * it.
   */
  private emitFaults(segment: Segment, rows: readonly OperationRow[], rankOffset: number): void {
    const { faultCommands } = segment;
    if (faultCommands.length === 0) return;
    const printed = new Set(rows);
    const byNumber = rows.slice().sort((a, b) => a.n - b.n);
    let called = 0;
    let rowIndex = 0;
    let rank = 0;
    for (const fault of faultCommands) {
      for (; rowIndex < fault.rowIndex; rowIndex++) {
        const row = segment.rows[rowIndex];
        if (printed.has(row) && Number.isFinite(row.ret)) rank = Math.max(rank, row.ret);
      }
      for (; called < byNumber.length && byNumber[called].n < fault.n; called++)
        rank = Math.max(rank, byNumber[called].call);
      this.builder.faults.addCommand(fault.words, rankOffset + rank);
    }
  }
}

/** Parses the optional count in `undo 3`. */
function parseCount(words: readonly string[]): number {
  return /^\d{1,9}$/.test(words[0] ?? '') ? Number(words[0]) : 1;
}

/**
 * Assigns a process to a row that names none. A process is sequential, so the client moves to a new
 * one (`you#2`) if the operation overlaps its previous one or follows an unknown outcome.
 */
function processOf(row: OperationRow, last: ReadonlyMap<string, OperationRow>, processes: Map<string, number>): string {
  if (row.process !== undefined) return row.process;
  let count = processes.get(row.client) ?? 1;
  for (; ; count++) {
    const name = count === 1 ? row.client : `${row.client}#${count}`;
    const before = last.get(name);
    if (before !== undefined && (before.ret >= row.call || before.status === UNKNOWN)) continue;
    processes.set(row.client, count);
    return name;
  }
}

/** Converts a row's `outcome` to a status code. */
export function statusCodeOfOutcome(outcome: string | undefined, compared: boolean): number | undefined {
  switch (outcome) {
    case 'ok':
      return OK;
    case 'unknown':
      return UNKNOWN;
    case 'fail':
      return compared ? CAS_MISMATCH : FAIL;
    default:
      return undefined;
  }
}
