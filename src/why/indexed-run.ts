import { groupBy } from '../core/arrays.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../core/ids.ts';
import { unreachable } from '../core/unreachable.ts';
import { type MessageLoss, TRACE_INVOKED } from '../sim/trace.ts';
import type { Line } from '../view/block.ts';
import { FaultTimeline } from './facts/fault-timeline.ts';
import type { Clause } from './text/clause.ts';
import { formatNameList, line, styledSpan } from './text/format.ts';
import { citeCommand, formatClause } from './text/format-clause.ts';
import { TraceIndex } from './trace/trace-index.ts';
import type { ReplayFindings, RunToExplain } from './types.ts';

const MAX_LOSS_CAUSES = 2;

/** Messages lost on the same link for the same reason. */
export interface LostMessageGroup {
  readonly loss: MessageLoss;
  readonly from: MachineId;
  readonly to: MachineId;
  readonly rows: readonly number[];
}

/**
 * A traced run, as the rest of this layer queries it: the trace with its index, the faults, and the wording of nodes,
 * commands and lost messages. It has no mutable state.
 *
 * It may end before its trace does. An operation is usually explained from a run that ends where the operation did
 * (`until`), so that a later fault is not blamed for it. What happened afterwards is looked up in `whole`.
 */
export class IndexedRun {
  readonly context: RunToExplain;
  readonly index: TraceIndex;
  readonly faults: FaultTimeline;
  /** The same run up to the end of its trace. */
  readonly whole: IndexedRun;

  constructor(context: RunToExplain, index: TraceIndex = new TraceIndex(context.trace), whole?: IndexedRun) {
    this.context = context;
    this.index = index;
    this.faults = new FaultTimeline(context, index);
    this.whole = whole ?? this;
  }

  until(lastRow: number): IndexedRun {
    return new IndexedRun(this.context, new TraceIndex(this.context.trace, lastRow), this.whole);
  }

  /** The same run, with the causes that replays have confirmed. */
  withFindings(findings: ReplayFindings): IndexedRun {
    const whole = this.whole === this ? undefined : this.whole.withFindings(findings);
    return new IndexedRun({ ...this.context, findings }, this.index, whole);
  }

  name(proc: MachineId): string {
    return this.context.names(proc);
  }

  names(machineIds: readonly MachineId[]): string {
    return formatNameList(machineIds.map((proc) => this.name(proc)));
  }

  isClient(proc: MachineId): boolean {
    return proc >= this.context.machineCount;
  }

  timeUs(row: number): number {
    return this.index.trace.atUs(row);
  }

  /** The protocol decision that a node recorded in a trace row, in its full wording. */
  reasonAt(row: number): Clause {
    const { rule, facts } = this.index.trace.because(row);
    return { template: rule.template, facts, rule };
  }

  format(text: Clause): Line {
    return formatClause(text, this.context);
  }

  formatReason(row: number): Line {
    return this.format(this.reasonAt(row));
  }

  /** Formats a reference to command `n`, such as "`partition a b` (command 2)". */
  citeCommand(n: number): Line {
    return citeCommand(n, this.context, false);
  }

  /**
   * The endpoint of the link that a message uses. A client uses the links of the node it is located
   * at, except when talking to that node.
   */
  linkEndpoint(proc: MachineId, other: MachineId, op: OpId): MachineId {
    if (!this.isClient(proc)) return proc;
    const { trace } = this.index;
    const called = this.index.rowsOfOperation(op).find((row) => trace.kind(row) === TRACE_INVOKED);
    const localNode = called === undefined ? NO_MACHINE : trace.peer(called);
    return localNode < 0 || localNode === other ? proc : localNode;
  }

  /** Groups the trace rows of lost messages by link and cause, in order of first occurrence. */
  groupLosses(lost: readonly number[]): readonly LostMessageGroup[] {
    const { trace } = this.index;
    const result = new Map<string, { loss: MessageLoss; from: MachineId; to: MachineId; rows: number[] }>();
    for (const row of lost) {
      const loss = trace.loss(row);
      const op = trace.op(row);
      const receiver = trace.machine(row);
      const sender = trace.peer(row);
      const from = this.linkEndpoint(sender, receiver, op);
      const to = this.linkEndpoint(receiver, sender, op);

      const key = `${loss.why} ${loss.command} ${from} ${to}`;
      const group = result.get(key);
      if (group === undefined) result.set(key, { loss, from, to, rows: [row] });
      else group.rows.push(row);
    }
    return [...result.values()];
  }

  /**
   * Describes why messages were lost: "lost on link c–a because of
   * `partition a b` (command 2)".
   */
  explainLosses(groups: readonly LostMessageGroup[]): Line {
    const byCause = groupBy(groups, ({ loss }) => `${loss.why} ${loss.command}`);
    const lines = [...byCause.values()].map((same) => this.explainLossesOfOneCause(same));
    return line(...lines.slice(0, MAX_LOSS_CAUSES).flatMap((part, i) => (i === 0 ? [part] : ['; ', part])));
  }

  private explainLossesOfOneCause(groups: readonly LostMessageGroup[]): Line {
    const loss = (groups[0] as LostMessageGroup).loss;
    const cause = (preposition: string): Line =>
      loss.command === NO_OP ? [] : line(` ${preposition} `, this.citeCommand(loss.command));
    const links = this.formatLinks(groups);
    const receivers = [...new Set(groups.map((group) => group.to))];
    const to = this.names(receivers);
    const wasOrWere = receivers.length > 1 ? 'were' : 'was';
    switch (loss.why) {
      case 'cut':
        return line(styledSpan('lost', 'lost'), ` on ${links}`, cause('because of'));
      case 'loss':
        return line(styledSpan('lost', 'lost'), ` at random on ${links}`, cause('because of'));
      case 'down':
        return line(styledSpan('lost', 'lost'), ` because ${to} ${wasOrWere} down`, cause('after'));
      case 'off':
        return line(styledSpan('lost', 'lost'), ` because ${to} had no power`, cause('after'));
      case 'old-connection':
        return line(styledSpan('lost', 'lost'), ` because the connection to ${to} was broken`, cause('by'));
      default:
        return unreachable(loss.why);
    }
  }

  /**
   * Names the links on which messages were lost, such as `links a–c and b–c`. A link affected in
   * both directions is listed once.
   */
  formatLinks(groups: readonly LostMessageGroup[]): string {
    const names = groups.map(({ from, to }) => {
      const isBothWays = groups.some((other) => other.from === to && other.to === from);
      return isBothWays && from > to ? undefined : `${this.name(from)}–${this.name(to)}`;
    });
    const distinct = [...new Set(names.filter((name) => name !== undefined))];
    return `${distinct.length === 1 ? 'link' : 'links'} ${formatNameList(distinct)}`;
  }
}
