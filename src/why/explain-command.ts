import { NO_OP, type OpId } from '../core/ids.ts';
import { formatDuration } from '../core/units.ts';
import { TRACE_FINISHED, TRACE_HEARTBEAT } from '../sim/trace.ts';
import type { Line, TreeNode } from '../view/block.ts';
import { describeDiskRecovery } from './causes/defaults-and-recovery.ts';
import { describeLeaderChanges } from './causes/leader-changes.ts';
import { summarizeCommand } from './command-summary.ts';
import { describeEndangeredCopies } from './conclusion/cluster-state.ts';
import { concludeCommand } from './conclusion/conclude-command.ts';
import { describeFreshFault } from './conclusion/quiet-command.ts';
import { IndexedRun } from './indexed-run.ts';
import { type Clause, clause } from './text/clause.ts';
import { count, formatNameList, line, quoteCommand, styledSpan, tree } from './text/format.ts';
import { truncateTrees } from './text/truncate-tree.ts';
import { findReasons, groupRepeatedReasons, mergeReasonsAcrossNodes } from './trace/protocol-decisions.ts';
import { TraceIndex } from './trace/trace-index.ts';
import type { CommandToExplain, Explanation } from './types.ts';

// Explains a command that is not a client operation, such as `crash a` or `wait 5s`. `why` prints the `sentences`, most
// of which come from command-summary.ts. `why more` adds the `headline` and the trees in `roots`:
//
//   `crash a` was followed by these events:
//   42 messages lost on the way to a, 38 of them periodic
//   after 1.1 s: c was elected leader of term 3 by b and c (quorum: 2)

const MAX_CITED_OPERATIONS = 3;
const MAX_REPAIRS = 4;

/**
 * Explains a fault or wait command: the messages it has caused to be lost, and the failure
 * detections and leader changes during it. A fault's period extends past the command, until the
 * next fault of the same kind.
 */
export function explainCommand(input: CommandToExplain): Explanation {
  const index = new TraceIndex(input.trace);
  const run = new IndexedRun(input, index);
  const { before, after } = input.facts;
  const faults = index.faults.filter(
    (row) => row > before.row && row <= after.row && index.trace.fault(row).command === input.n,
  );
  const isFault = faults.length > 0;
  const first = faults[0] ?? before.row + 1;
  const last = isFault ? lastRowOfFault(run, faults) : after.row;
  const lost = index.losses.filter((row) => index.trace.loss(row).command === input.n);

  const roots = [
    ...explainLostMessages(run, lost),
    ...explainClusterEvents(run, first, last, before.atUs),
    ...(isFault ? [] : listFinishedOperations(run, input, first, last)),
  ];
  const sentences = summarizeCommand(run, input, lost, first, last);
  if (roots.length === 0 && input.isWait === true)
    roots.push(...sentences.map((sentence) => tree(run.format(sentence))));

  const isFaultWithoutEffect = isFault && sentences.length === 0 && roots.length === 0;
  return {
    sentences: [
      ...describeDiskLoss(run, input, faults),
      ...sentences,
      ...(isFaultWithoutEffect ? describeFreshFault(run, input) : []),
      ...describeEndangeredCopies(run),
      ...describeDiskRecovery(run, findWipesBehind(run, input, faults)),
    ],
    blamed: [],
    history: [],
    headline: isFault ? headlineOfFault(input, roots) : headlineOfElapsedTime(input, roots),
    roots: truncateTrees(roots),
    gaps: input.gaps === true,
  };
}

/** The sentences with which a replay of the command ends. */
export function concludeCommandReplay(input: CommandToExplain): readonly Clause[] {
  return concludeCommand(new IndexedRun(input), input.isWait === true);
}

function describeDiskLoss(
  { index }: IndexedRun,
  { n }: CommandToExplain,
  faults: readonly number[],
): readonly Clause[] {
  const nodes = faults
    .map((row) => index.trace.fault(row))
    .flatMap((fault) => (fault.what === 'wipe' ? fault.nodes : []));
  if (nodes.length === 0) return [];
  return [
    clause('{n:quote} stopped {nodes:nodes} and erased the data directory, including what had been flushed', {
      n,
      nodes,
    }),
  ];
}

/** The command itself, and the wipes of the nodes that it failed to start. */
function findWipesBehind(run: IndexedRun, { n }: CommandToExplain, faults: readonly number[]): readonly number[] {
  const { trace } = run.index;
  const refused = faults.filter((row) => trace.fault(row).what === 'refused start');
  return [n, ...refused.flatMap((row) => run.faults.on(trace.machine(row), ['down'], row)?.command ?? [])];
}

function headlineOfFault({ text }: CommandToExplain, roots: readonly TreeNode[]): Line {
  if (roots.length > 0) return line(quoteCommand(text), ' was followed by these events:');
  return line(quoteCommand(text), ' has not caused any message loss, leader change or failure detection so far');
}

function headlineOfElapsedTime({ text, facts, gaps }: CommandToExplain, roots: readonly TreeNode[]): Line {
  const name = quoteCommand(text);
  const tookUs = facts.after.atUs - facts.before.atUs;
  if (tookUs === 0) return line(name, ' took no time', roots.length === 0 ? '' : ':');

  const quiet = gaps === true ? ', which is too long to trace in full' : ', with no leader change or failure detection';
  return line(name, ` advanced time by ${formatDuration(tookUs)}`, roots.length === 0 ? quiet : ':');
}

/**
 * The last trace row attributed to a fault: up to the next network change for a network fault, or
 * the next fault on one of its nodes for a node fault. `own` are the rows in which the command injected it.
 */
function lastRowOfFault({ index }: IndexedRun, own: readonly number[]): number {
  const { trace } = index;
  const lastOwn = own.at(-1) ?? 0;
  // A refused start changes nothing, so later events are not its effects.
  if (own.every((row) => trace.fault(row).what === 'refused start')) return index.effectsOf(lastOwn).at(-1) ?? lastOwn;

  const isNetwork = (row: number): boolean => trace.fault(row).what === 'network';
  const nodes = own.flatMap((row) => trace.fault(row).nodes);
  const isRelated = (row: number): boolean =>
    isNetwork(lastOwn)
      ? isNetwork(row)
      : !isNetwork(row) && trace.fault(row).nodes.some((node) => nodes.includes(node));
  return index.faults.find((row) => row > lastOwn && isRelated(row)) ?? index.lastRow;
}

/**
 * Summarizes the messages lost, such as `28 messages lost on links a–c and b–c, 24 of them
 * periodic`.
 */
function explainLostMessages(run: IndexedRun, lost: readonly number[]): readonly TreeNode[] {
  const { index } = run;
  if (lost.length === 0) return [];
  const groups = run.groupLosses(lost);
  const heartbeats = lost.filter((row) => index.trace.kind(index.trace.cause(row)) === TRACE_HEARTBEAT).length;
  const periodic = heartbeats === 0 ? '' : `, ${heartbeats === lost.length ? 'all' : heartbeats} of them periodic`;
  const wereReceiversDown = groups.every(({ loss }) => loss.why === 'down' || loss.why === 'off');
  const where = wereReceiversDown
    ? `on the way to ${run.names([...new Set(groups.map(({ to }) => to))])}`
    : `on ${run.formatLinks(groups)}`;
  const head = line(`${count(lost.length, 'message')} `, styledSpan('lost', 'lost'), ` ${where}${periodic}`);

  const ops = [...new Set(lost.map((row) => index.trace.op(row)).filter((op) => op !== NO_OP))];
  const cited = ops.slice(0, MAX_CITED_OPERATIONS);
  const children = cited.map((op) => tree(line(`including messages for `, run.citeCommand(op))));
  return [tree(head, children)];
}

/** The leader changes and failure detections, then the repairs and other background work. */
function explainClusterEvents(run: IndexedRun, first: number, last: number, fromUs: number): readonly TreeNode[] {
  const repairRows = findReasons(run, first, last, ['repaired', 'progressed', 'dropped']);
  const repairs = mergeReasonsAcrossNodes(run, groupRepeatedReasons(run, repairRows)).slice(0, MAX_REPAIRS);
  return [...describeLeaderChanges(run, undefined, first, last, fromUs), ...repairs.map((repair) => tree(repair))];
}

/** Lists the other operations that finished during the command. */
function listFinishedOperations(
  run: IndexedRun,
  input: CommandToExplain,
  first: number,
  last: number,
): readonly TreeNode[] {
  const { trace } = run.index;
  const ended: OpId[] = [];
  for (let row = first; row <= last; row++)
    if (trace.kind(row) === TRACE_FINISHED && trace.op(row) !== input.n) ended.push(trace.op(row));
  if (ended.length === 0) return [];
  if (input.hidesNumbers === true)
    return [tree(run.format(clause('{ended:quote} finished during this time', { ended })))];
  const noun = ended.length === 1 ? 'command' : 'commands';
  return [tree(line(`${noun} ${formatNameList(ended.map(String))} finished during this time`))];
}
