import type { OpId } from '../core/ids.ts';
import { formatDuration } from '../core/units.ts';
import { TRACE_FINISHED, TRACE_HEARTBEAT, TRACE_REASON } from '../sim/trace.ts';
import type { Line, TreeNode } from '../view/block.ts';
import { describeDefaults, describeDiskRecovery } from './causes/defaults-and-recovery.ts';
import { describeLeaderChanges } from './causes/leader-changes.ts';
import { ExplanationBuilder, type InjectedFault } from './explanation-builder.ts';
import { describeBlamedFaults } from './operation-summary.ts';
import { count, formatNameList, line, quoteCommand, styledSpan, tree } from './text/format.ts';
import { formatParagraph } from './text/paragraph.ts';
import { truncateTrees } from './text/truncate-tree.ts';
import { findBackgroundReasons, formatSummaryClauses, groupRepeatedReasons, mergeReasonsAcrossNodes } from './trace/protocol-decisions.ts';
import { TraceIndex } from './trace/trace-index.ts';
import type { CommandToExplain, Explanation } from './types.ts';

/**
 * Explains a fault or wait command: the messages it has caused to be lost, and the failure
 * detections and leader changes during it. A fault's period extends past the command, until the
 * next fault of the same kind.
 */
export function explainCommand(input: CommandToExplain): Explanation {
  const index = new TraceIndex(input.trace);
  const builder = new ExplanationBuilder(input, index);
  const fault = builder.faults.find(({ command }) => command === input.n);
  const first = Math.max(firstRowOfCommand(builder, input), fault?.row ?? 0);
  const last = fault === undefined ? index.rowAt(input.toUs + 1) - 1 : lastRowOfFault(builder, fault);
  const lost = index.losses.filter((row) => index.trace.loss(row).command === input.n);
  const roots = [
    ...explainLostMessages(builder, lost),
    ...explainClusterEvents(builder, first, last, input.fromUs),
    ...(fault === undefined ? listFinishedOperations(builder, input, first, last) : []),
    ...(input.dataChanges ?? []).map((change) => tree(line(change))),
  ];
  const title = headline(input, fault !== undefined, roots.length);
  return {
    summary: formatParagraph(builder, [
      ...describeDiskLoss(builder, input),
      ...summarizeCommand(builder, input, lost, first, last),
      ...describeDiskRecovery(builder, findWipesBehind(builder, input)),
    ]),
    blamed: builder.blamed,
    headline: title,
    roots: truncateTrees(roots),
    gaps: input.gaps === true,
  };
}

/**
 * Summarizes a command's effects: lost messages, leader changes or failure detections, and repairs.
 */
function summarizeCommand(
  builder: ExplanationBuilder,
  input: CommandToExplain,
  lost: readonly number[],
  first: number,
  last: number,
): readonly Line[] {
  const leaderChanges = formatSummaryClauses(builder, findBackgroundReasons(builder, undefined, first, last, ['elected', 'stepped-down']));
  const events =
    leaderChanges.length > 0
      ? leaderChanges
      : formatSummaryClauses(builder, findBackgroundReasons(builder, undefined, first, last, ['detected']));
  const qualifier = input.gaps === true ? 'at least ' : '';
  const losses =
    lost.length === 0
      ? []
      : [line(quoteCommand(input.text), ` has caused the loss of ${qualifier}${count(lost.length, 'message')} so far`)];
  const repairs = formatSummaryClauses(builder, findBackgroundReasons(builder, undefined, first, last, ['repaired']));
  const sentences = [...losses, ...[...events.slice(0, 4), ...repairs.slice(-1)].map((clause) => line(clause))];
  if (sentences.length === 0) return [];
  return [...sentences, ...describeDefaults(builder, sentences), ...(lost.length > 0 ? [] : describeBlamedFaults(builder, sentences))];
}

/** Earlier faults may have happened at the same instant, so time alone does not delimit a command. */
function firstRowOfCommand({ index }: ExplanationBuilder, { n, fromUs }: CommandToExplain): number {
  const earlier = index.faults.findLast((row) => index.trace.fault(row).command < n && index.trace.atUs[row] === fromUs);
  const end = earlier === undefined ? 0 : (index.effectsOf(earlier).findLast((row) => index.trace.kind[row] === TRACE_REASON) ?? earlier);
  return Math.max(index.rowAt(fromUs), end + 1);
}

function describeDiskLoss(builder: ExplanationBuilder, { n, text }: CommandToExplain): readonly Line[] {
  const wiped = builder.faults.filter(({ command, verb }) => command === n && verb === 'wipe').flatMap(({ nodes }) => nodes);
  if (wiped.length === 0) return [];
  return [line(quoteCommand(text), ` stopped ${builder.names(wiped)} and erased the data directory, including what had been flushed`)];
}

/** The command itself, and the wipes of the nodes that it failed to start. */
function findWipesBehind(builder: ExplanationBuilder, { n }: CommandToExplain): readonly number[] {
  const refused = builder.faults.filter(({ command, verb }) => command === n && verb === 'refused start');
  return [n, ...refused.flatMap(({ nodes, row }) => nodes.flatMap((node) => builder.findOutage(node, -1, row)?.command ?? []))];
}

function headline(input: CommandToExplain, fault: boolean, lines: number): Line {
  const name = quoteCommand(input.text);
  const tookUs = input.toUs - input.fromUs;
  if (fault)
    return line(
      name,
      lines === 0 ? ' has not caused any message loss, leader change or failure detection so far' : ' was followed by these events:',
    );
  if (tookUs === 0) return line(name, ' took no time', lines === 0 ? '' : ':');
  return line(name, ` advanced time by ${formatDuration(tookUs)}`, lines === 0 ? ', with only routine background activity' : ':');
}

/**
 * The last trace row attributed to a fault: up to the next network change for a network fault, or
 * the next fault on one of its nodes for a node fault.
 */
function lastRowOfFault(builder: ExplanationBuilder, fault: InjectedFault): number {
  const { trace } = builder.index;
  // A refused start changes nothing, so later events are not its effects.
  const own = builder.faults.filter(({ command }) => command === fault.command);
  if (own.every(({ verb }) => verb === 'refused start')) return builder.index.effectsOf(own.at(-1)?.row ?? 0).at(-1) ?? fault.row;
  const isNetwork = (row: number): boolean => trace.fault(row).what === 'network';
  const next = builder.index.faults.find((row) => {
    const other = trace.fault(row);
    if (row <= fault.row || other.command === fault.command || fault.row === 0) return false;
    return isNetwork(fault.row) ? isNetwork(row) : !isNetwork(row) && other.nodes.some((node) => fault.nodes.includes(node));
  });
  return next ?? builder.index.lastRow;
}

/**
 * Summarizes the messages lost, such as `28 messages lost on links a–c and b–c, 24 of them
 * periodic`.
 */
function explainLostMessages(builder: ExplanationBuilder, lost: readonly number[]): readonly TreeNode[] {
  const { index } = builder;
  if (lost.length === 0) return [];
  const groups = builder.groupLosses(lost);
  const heartbeats = lost.filter((row) => index.trace.kind[index.trace.cause[row] as number] === TRACE_HEARTBEAT).length;
  const periodic = heartbeats === 0 ? '' : `, ${heartbeats === lost.length ? 'all' : heartbeats} of them periodic`;
  const down = groups.every(({ loss }) => loss.why === 'down' || loss.why === 'off');
  const where = down ? `on the way to ${builder.names([...new Set(groups.map(({ to }) => to))])}` : `on ${builder.formatLinks(groups)}`;
  const head = line(`${count(lost.length, 'message')} `, styledSpan('lost', 'lost'), ` ${where}${periodic}`);
  const ops = [...new Set(lost.map((row) => index.trace.op[row] as OpId).filter((op) => op !== 0))];
  const children = ops.slice(0, 3).map((op) => tree(line(`including messages for `, builder.citeCommand(op))));
  return [tree(head, children)];
}

function explainClusterEvents(builder: ExplanationBuilder, first: number, last: number, fromUs: number): readonly TreeNode[] {
  const repairs = mergeReasonsAcrossNodes(builder, groupRepeatedReasons(builder, findRepairs(builder, first, last))).slice(0, 4);
  return [...describeLeaderChanges(builder, undefined, first, last, fromUs), ...repairs.map((repair) => tree(repair))];
}

/**
 * Finds data repaired or dropped in a range of rows, for any operation: hints can be delivered long
 * after their write.
 */
function findRepairs(builder: ExplanationBuilder, first: number, last: number): readonly number[] {
  const { trace, reasons } = builder.index;
  return reasons.filter(
    (row) =>
      row >= first && row <= last && trace.kind[row] === TRACE_REASON && ['repaired', 'dropped'].includes(trace.because(row).rule.effect),
  );
}

/** Lists the other operations that finished during the command. */
function listFinishedOperations(builder: ExplanationBuilder, input: CommandToExplain, first: number, last: number): readonly TreeNode[] {
  const { kind, op } = builder.index.trace;
  const ended: OpId[] = [];
  for (let row = first; row <= last; row++)
    if (kind[row] === TRACE_FINISHED && op[row] !== input.n && builder.timeUs(row) > input.fromUs) ended.push(op[row] as OpId);
  if (ended.length === 0) return [];
  return [tree(line(`${ended.length === 1 ? 'command' : 'commands'} ${formatNameList(ended.map(String))} finished during this time`))];
}
