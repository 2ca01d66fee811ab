import { groupBy } from '../core/arrays.ts';
import type { MachineId, OpId } from '../core/ids.ts';
import { compareNumbers } from '../core/order.ts';
import { unreachable } from '../core/unreachable.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { type MessageLoss, TRACE_CALL_CLOSED, TRACE_FLUSH_DONE, TRACE_INVOKED, TRACE_REASON } from '../sim/trace.ts';
import type { Line } from '../view/block.ts';
import { formatExplanationRule } from './text/explanation-templates.ts';
import { formatNameList, line, quoteCommand, styledSpan } from './text/format.ts';
import type { TraceIndex } from './trace/trace-index.ts';
import type { TraceContext } from './types.ts';

/** A fault that the explanation named as a cause. Remedies are derived from these. */
export interface BlamedFault {
  readonly why: MessageLoss['why'] | 'paused' | 'slow' | 'slow disk' | 'delay' | 'skew' | 'drift' | 'command';
  readonly command: number;
  readonly nodes: readonly MachineId[];
}

const USER_TEXT_FACTS: readonly string[] = ['key', 'value', 'name', 'client', 'holder', 'pod'];

const FAULT_EFFECTS: Readonly<Record<string, BlamedFault['why']>> = {
  partition: 'cut',
  cut: 'cut',
  loss: 'loss',
  delay: 'delay',
  crash: 'down',
  powerloss: 'off',
  wipe: 'down',
  pause: 'paused',
  slow: 'slow',
  'slow disk': 'slow disk',
  skew: 'skew',
  drift: 'drift',
};

/** A fault command that occurs in the trace or was already active at its start. */
export interface InjectedFault {
  readonly command: number;
  readonly verb: string;
  readonly text: string;
  readonly nodes: readonly MachineId[];
  readonly atUs: number;
  /** The fault's trace row, or 0 if it precedes the trace. */
  readonly row: number;
}

/** Messages lost on the same link for the same reason. */
export interface LostMessageGroup {
  readonly loss: MessageLoss;
  readonly from: MachineId;
  readonly to: MachineId;
  readonly rows: readonly number[];
}

/**
 * Shared state while building one explanation: the trace context, its index and the faults blamed
 * so far.
 */
export class ExplanationBuilder {
  readonly context: TraceContext;
  readonly index: TraceIndex;
  readonly blamed: BlamedFault[] = [];
  /** The rule behind each summary clause that has been formatted, whether or not it is shown. */
  readonly rulesByClause = new Map<string, ExplanationRule>();
  readonly faults: readonly InjectedFault[];

  constructor(context: TraceContext, index: TraceIndex) {
    this.context = context;
    this.index = index;
    this.faults = collectFaults(context, index);
  }

  name(proc: MachineId): string {
    return this.context.names(proc);
  }

  /**
   * True if the word names a node or client. Such names are not capitalized at the start of a
   * sentence.
   */
  isMachineName(word: string): boolean {
    for (let proc = 0; proc < this.context.participantCount; proc++) if (this.name(proc) === word) return true;
    return false;
  }

  /** True if a recorded reason uses the word as a key, a value or another name chosen by the user. */
  isUserText(word: string): boolean {
    const { trace, reasons } = this.index;
    return reasons.some(
      (row) => trace.kind[row] === TRACE_REASON && USER_TEXT_FACTS.some((name) => trace.because(row).facts[name] === word),
    );
  }

  names(machineIds: readonly MachineId[]): string {
    return formatNameList(machineIds.map((proc) => this.name(proc)));
  }

  isClient(proc: MachineId): boolean {
    return proc >= this.context.machineCount;
  }

  timeUs(row: number): number {
    return this.index.trace.atUs[row] as number;
  }

  /** Formats the protocol decision that a node recorded in this trace row. */
  formatReason(row: number): string {
    const { rule, facts } = this.index.trace.because(row);
    return formatExplanationRule(rule, facts, this.context.names, this.context.commandText);
  }

  blame(why: BlamedFault['why'], command: number, named: readonly MachineId[]): void {
    if (command === 0) return;
    // Sort the nodes so that both directions of a link count as one fault.
    const nodes = named.toSorted(compareNumbers);
    const existing = this.blamed.some((b) => b.why === why && b.command === command && b.nodes.join() === nodes.join());
    if (!existing) this.blamed.push({ why, command, nodes });
  }

  get blamedCommands(): readonly number[] {
    return [...new Set(this.blamed.map(({ command }) => command))].sort(compareNumbers);
  }

  /** Blames the given commands instead, keeping those that a rule named through `causedBy`. */
  blameOnly(commands: readonly number[]): void {
    for (const fault of this.blamed.splice(0)) if (fault.why === 'command' || commands.includes(fault.command)) this.blamed.push(fault);
    for (const command of commands) {
      if (this.blamedCommands.includes(command)) continue;
      const faults = this.faults.filter((fault) => fault.command === command);
      this.blame(
        FAULT_EFFECTS[faults[0]?.verb ?? ''] ?? 'command',
        command,
        faults.flatMap(({ nodes }) => nodes),
      );
    }
  }

  /** Formats a reference to command `n`, such as "`partition a b` (command 2)". */
  citeCommand(n: number): Line {
    return line(quoteCommand(this.context.commandText(n)), ` (command ${n})`);
  }

  /**
   * The endpoint of the link that a message uses. A client uses the links of the node it is located
   * at, except when talking to that node.
   */
  linkEndpoint(proc: MachineId, other: MachineId, op: OpId): MachineId {
    if (!this.isClient(proc)) return proc;
    const { trace } = this.index;
    const called = this.index.rowsOfOperation(op).find((row) => trace.kind[row] === TRACE_INVOKED);
    const localNode = called === undefined ? -1 : (trace.peer[called] as MachineId);
    return localNode < 0 || localNode === other ? proc : localNode;
  }

  /** Groups the trace rows of lost messages by link and cause, in order of first occurrence. */
  groupLosses(lost: readonly number[]): readonly LostMessageGroup[] {
    const { trace } = this.index;
    const result = new Map<string, { loss: MessageLoss; from: MachineId; to: MachineId; rows: number[] }>();
    for (const row of lost) {
      const loss = trace.loss(row);
      const op = trace.op[row] as OpId;
      const to = trace.machine[row] as MachineId;
      const from = trace.peer[row] as MachineId;
      const ends = [this.linkEndpoint(from, to, op), this.linkEndpoint(to, from, op)] as const;
      const key = `${loss.why} ${loss.command} ${ends[0]} ${ends[1]}`;
      const group = result.get(key);
      if (group === undefined) result.set(key, { loss, from: ends[0], to: ends[1], rows: [row] });
      else group.rows.push(row);
    }
    return [...result.values()];
  }

  /**
   * Describes why messages were lost and blames the faults: "lost on link c–a because of
   * `partition a b` (command 2)".
   */
  explainLosses(groups: readonly LostMessageGroup[]): Line {
    for (const { loss, from, to } of groups) this.blame(loss.why, loss.command, isNodeFailure(loss.why) ? [to] : [from, to]);
    const parts = groupBy(groups, ({ loss }) => `${loss.why} ${loss.command}`);
    const lines = [...parts.values()].map((same) => this.lossPart(same));
    return line(...lines.slice(0, 2).flatMap((part, i) => (i === 0 ? [part] : ['; ', part])));
  }

  private lossPart(groups: readonly LostMessageGroup[]): Line {
    const loss = (groups[0] as LostMessageGroup).loss;
    const cause = (preposition: string): Line => (loss.command === 0 ? [] : line(` ${preposition} `, this.citeCommand(loss.command)));
    const links = this.formatLinks(groups);
    const to = this.names([...new Set(groups.map((group) => group.to))]);
    const are = to.includes(' and ') ? 'were' : 'was';
    switch (loss.why) {
      case 'cut':
        return line(styledSpan('lost', 'lost'), ` on ${links}`, cause('because of'));
      case 'loss':
        return line(styledSpan('lost', 'lost'), ` at random on ${links}`, cause('because of'));
      case 'down':
        return line(styledSpan('lost', 'lost'), ` because ${to} ${are} down`, cause('after'));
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
      const both = groups.some((other) => other.from === to && other.to === from);
      return both && from > to ? undefined : `${this.name(from)}–${this.name(to)}`;
    });
    const distinct = [...new Set(names.filter((name) => name !== undefined))];
    return `${distinct.length === 1 ? 'link' : 'links'} ${formatNameList(distinct)}`;
  }

  /**
   * The `pause` in effect on a machine at a row, if any. The end of a timed pause has no trace row,
   * so it is inferred from later activity.
   */
  pausedBy(proc: MachineId, row = this.index.lastRow): InjectedFault | undefined {
    const last = this.faults.findLast(
      (f) => f.row <= row && f.nodes.includes(proc) && ['pause', 'resume', 'crash', 'powerloss', 'wipe', 'restart'].includes(f.verb),
    );
    if (last?.verb !== 'pause') return undefined;
    const { kind, machine: machineOfRow, atUs } = this.index.trace;
    const firstRow = Math.max(1, last.row + 1);
    for (let at = firstRow; at <= row; at++) {
      const rowKind = kind[at] as number;
      if (machineOfRow[at] === proc && (atUs[at] as number) > last.atUs && (rowKind <= TRACE_CALL_CLOSED || rowKind === TRACE_FLUSH_DONE))
        return undefined;
    }
    return last;
  }

  /** The `slow` fault in effect on a machine, if any. */
  slowedBy(proc: MachineId, row = this.index.lastRow): InjectedFault | undefined {
    return this.activeFault('slow', (f) => f.nodes.includes(proc), row);
  }

  /**
   * The `slow disk` faults in effect. A node blocked on its disk sends nothing, so its peers may
   * suspect it has failed.
   */
  slowDisks(): readonly InjectedFault[] {
    const all = Array.from({ length: this.context.machineCount }, (_, proc) =>
      this.activeFault('slow disk', (f) => f.nodes.includes(proc)),
    );
    return [...new Set(all.filter((fault) => fault !== undefined))];
  }

  /** The `delay` fault in effect on a link, if any. */
  delayedBy(from: MachineId, to: MachineId, row = this.index.lastRow): InjectedFault | undefined {
    const ends = [this.linkEndpoint(from, to, 0), this.linkEndpoint(to, from, 0)];
    const { trace, faults } = this.index;
    const change = faults.findLast((at) => at <= row && trace.fault(at).rules !== undefined);
    if (change === undefined) return this.activeFault('delay', (f) => ends.every((end) => f.nodes.includes(end)), row);
    const delay = trace.fault(change).rules?.find((rule) => rule.kind === 'delay' && ends.includes(rule.from) && ends.includes(rule.to));
    return this.faults.find(({ command }) => command === delay?.command);
  }

  /** The clock skews and drifts in effect. */
  clockFaults(): readonly InjectedFault[] {
    const result: InjectedFault[] = [];
    for (const verb of ['skew', 'drift'] as const) {
      for (let proc = 0; proc < this.context.machineCount; proc++) {
        const fault = this.activeFault(verb, (f) => f.nodes.includes(proc));
        if (fault !== undefined) result.push(fault);
      }
    }
    return result;
  }

  /** Blames one of the `clockFaults` and describes it. */
  explainClockFault({ verb, command, nodes }: InjectedFault): Line {
    this.blame(verb === 'skew' ? 'skew' : 'drift', command, nodes);
    return line(`the clock on ${this.names(nodes)} is wrong because of `, this.citeCommand(command));
  }

  private activeFault(verb: string, matches: (fault: InjectedFault) => boolean, row = this.index.lastRow): InjectedFault | undefined {
    const last = this.faults.findLast((f) => f.row <= row && f.verb === verb && matches(f));
    return last === undefined || clearsFault(last.text) ? undefined : last;
  }

  /** A machine's last crash, power loss or wipe between two rows, if any. */
  findOutage(proc: MachineId, after: number, before = this.index.lastRow): InjectedFault | undefined {
    return this.faults.findLast(
      (f) => f.row > after && f.row <= before && f.nodes.includes(proc) && ['crash', 'powerloss', 'wipe'].includes(f.verb),
    );
  }

  /** The machine's last outage, unless it has restarted since. */
  downBy(proc: MachineId, at = this.index.lastRow): InjectedFault | undefined {
    const outage = this.findOutage(proc, -1, at);
    const since = outage === undefined ? [] : this.faults.slice(this.faults.indexOf(outage));
    return since.some(({ verb, nodes, row }) => verb === 'restart' && row <= at && nodes.includes(proc)) ? undefined : outage;
  }
}

function isNodeFailure(why: MessageLoss['why']): boolean {
  return why === 'down' || why === 'off' || why === 'old-connection';
}

/** True for commands that reset a fault: `slow c 0ms`, `skew b +0s`, `drift a 1x`. */
function clearsFault(text: string): boolean {
  return /\s[+-]?0+(\.0+)?(us|µs|ms|s|m|h|d)?(\s|$)/i.test(text) || /\s1(\.0+)?x(\s|$)/i.test(text);
}

function collectFaults(context: TraceContext, index: TraceIndex): InjectedFault[] {
  const initial = context.initialFaults.map((note): InjectedFault => ({ ...note, verb: verbOf(note.text), row: 0 }));
  const inTrace = index.faults.map((row): InjectedFault => {
    const fault = index.trace.fault(row);
    const text = context.commandText(fault.command);
    const verb =
      fault.what === 'network' || fault.what === 'config' ? verbOf(text) : fault.what === 'power loss' ? 'powerloss' : fault.what;
    return { command: fault.command, verb, text, nodes: fault.nodes, atUs: index.trace.atUs[row] as number, row };
  });
  return [...initial, ...inTrace];
}

function verbOf(text: string): string {
  return (/^(?:\S+:\s*)?(slow\s+disk|\S+)/i.exec(text)?.[1] ?? '').toLowerCase().replace(/\s+/, ' ');
}
