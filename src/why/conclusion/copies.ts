import { groupBy } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_FAULT, TRACE_FINISHED, TRACE_REPLIED, type TracedFault } from '../../sim/trace.ts';
import { findSurvivedElection } from '../facts/elections.ts';
import { findOutrunFault, isUnderway } from '../facts/in-flight.ts';
import { findLeaderWithout } from '../facts/leaders.ts';
import type { LeaderPeriod } from '../facts/leadership.ts';
import { findDiscardReasons, findReplicationObstacles } from '../facts/replication.ts';
import { type CopyChange, HELD, type WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import { type Clause, clause } from '../text/clause.ts';
import { summarizeReasons } from '../trace/protocol-decisions.ts';
import { describeTakeover } from './cluster-state.ts';
import { withObstacles } from './obstacles.ts';
import { describeUndonePromotion } from './promotion.ts';

// Sentences and claims about where a write's copies were, and what removed them. The conclusions of writes, reads and
// commands share them: each picks the sentences that it needs, and orders them. A lost write, for example, may get
// "was acknowledged when only a had it" (`describeAcknowledgement`), "b became primary without the write"
// (`describeLeaderWithout`) and "a discarded the write" (`describeDrops`). Where the trace does not support a sentence,
// a function returns a vaguer one, or none.
//
// A write's life lists each change in what a node has of it. Its `origin` is the first copy, and a drop is a change
// that leaves a node without one. A change is exact if its event was traced, so that its row and time are known.
//
// A claim (text/claim.ts) restates a sentence as data, so that a test can check it against a replay. A life uses the
// states of `CopyState` (sim/copy-state.ts), and a claim uses coarser ones:
//
//   held          any state in `HELD`: `stored`, `visible`, `superseded` or `hinted`
//   visible       `visible`: the node returns the write to reads
//   not visible   the node has the write but does not return it, as when it is `stored`
//   missing       the node has no copy

const MAX_FAILED_REPAIRS = 2;

export function claimCopies(
  { write }: WriteLife,
  nodes: readonly MachineId[],
  state: Extract<Claim, { kind: 'copies' }>['state'],
  atUs: number,
): Claim {
  return { kind: 'copies', write: write.op, key: write.key, nodes, state, atUs };
}

/** Claims that each of the nodes has not applied a write: it either lacks the write or has only stored it. */
export function claimNotApplied(life: WriteLife, nodes: readonly MachineId[], atUs: number): readonly Claim[] {
  return nodes.map((node) =>
    claimCopies(life, [node], life.stateOn(node) === 'stored' ? 'not visible' : 'missing', atUs),
  );
}

export function claimFate({ write }: WriteLife, fate: Extract<Claim, { kind: 'commit' }>['fate'], atUs: number): Claim {
  return { kind: 'commit', write: write.op, key: write.key, fate, atUs };
}

/** "was acknowledged when only a had it", judged at the server's reply. */
export function describeAcknowledgement(run: IndexedRun, life: WriteLife | undefined): Clause {
  const { index, context } = run;
  // Row 0 means that the trace has no such event.
  const finished = life === undefined ? 0 : index.lastRowOfKind(life.write.op, TRACE_FINISHED);
  if (life === undefined || finished === 0) return clause('was acknowledged');
  const hasUntracedChange = life.changes.some(({ isExact, row }) => !isExact && row <= finished);
  if (hasUntracedChange) return clause('was acknowledged');

  const isReply = (row: number): boolean =>
    index.trace.kind(row) === TRACE_REPLIED && index.trace.op(row) === life.write.op;
  const row = index.causalChain(finished).find(isReply) ?? finished;
  const nodes = life.nodesWith(HELD, row);
  // A node with a winning version need never have received this one.
  if (life.nodesWith(['superseded'], row).length > 0) return clause('was acknowledged');
  if (nodes.length === 0) return clause('was acknowledged before any node had it');

  const others = context.facts.replicasOf(life.write.key).filter((node) => !nodes.includes(node));
  const atUs = run.timeUs(row);
  const template =
    others.length === 0
      ? 'was acknowledged when {nodes:nodes} had it'
      : 'was acknowledged when only {nodes:nodes} had it';
  return clause(
    template,
    { nodes },
    claimCopies(life, nodes, 'held', atUs),
    claimCopies(life, others, 'missing', atUs),
  );
}

/** Reports the latest attempts to copy missed writes that have failed since a write. */
export function describeFailedRepairs({ context }: IndexedRun, write: OpId): readonly Clause[] {
  const commands = context.facts.failedRepairs.filter((command) => command > write).slice(-MAX_FAILED_REPAIRS);
  return commands.length === 0 ? [] : [clause('{commands:command} had not succeeded', { commands })];
}

export function describeHints(holders: readonly MachineId[]): readonly Clause[] {
  return holders.length === 0 ? [] : [clause('{holders:nodes} still held the write as a hint', { holders })];
}

/**
 * Reports an acknowledged write that an earlier one overwrote, after row `first` and up to row `last`: "a applied the
 * earlier `set x 1` late, over the acknowledged `set x 2`".
 */
export function describeLateOverwrite(
  { context: { facts } }: IndexedRun,
  life: WriteLife,
  first: number,
  last: number,
): readonly Clause[] {
  // In a transaction, `op` is the commit, and `statement` is the command that gave the value.
  const { op, statement = op, key, status } = life.write;
  const overwrite = life.changes.find(({ before, row }) => before === 'visible' && row > first && row <= last);
  if (status !== 'ok' || overwrite === undefined || life.nodesWith(['visible'], last).length > 0) return [];

  const isAppliedThen = ({ node, row, after }: CopyChange): boolean =>
    node === overwrite.node && row === overwrite.row && after === 'visible';
  const earlier = facts.writes.findLast(
    ({ write, changes }) => write.key === key && write.op < statement && changes.some(isAppliedThen),
  );
  if (earlier === undefined) return [];

  const { node, atUs } = overwrite;
  const template = '{node:node} applied the earlier {earlier:command} late, over the acknowledged {op:command}';
  return [clause(template, { op, node, earlier: earlier.write.op }, claimCopies(earlier, [node], 'visible', atUs))];
}

const LOSSES_BY_FAULT: Readonly<Partial<Record<TracedFault['what'], string>>> = {
  'power loss': '{nodes:nodes} had not flushed the write to disk before {command:command}',
  crash: '{nodes:nodes} had the write only in memory, and lost it in {command:command}',
  wipe: '{command:command} erased the write from {nodes:nodes}',
};

/**
 * Says what removed the write from the nodes in `drops`, in one sentence for each fault and one for all other drops. It
 * also tells if a restart undid the promotion of the node that had accepted the write.
 */
export function describeDrops(run: IndexedRun, life: WriteLife, drops: readonly CopyChange[]): readonly Clause[] {
  const byFault = groupBy(drops, (drop) => findErasingFault(run, drop)?.command);
  const losses = [...byFault.values()].map((same) => describeCommonDrop(run, life, same));

  const ofOrigin = drops.find(({ node }) => node === life.origin?.node);
  // `describeLoss` keeps the last two sentences (`MAX_LOSS_REASONS`), so there is no room for a third.
  if (ofOrigin === undefined || losses.length > 1) return losses;
  // Suppose that b accepts the write after `promote b`, goes down, and restarts as a replica. The sentences follow the
  // order of events. If b dropped the write without a fault, as in a resynchronisation, the restart must have come by
  // then. If a fault erased the write, the restart came later, so it is sought at the end of the trace.
  return findErasingFault(run, ofOrigin) === undefined
    ? [...describeUndonePromotion(run, life, ofOrigin.row), ...losses]
    : [...losses, ...describeUndonePromotion(run, life, run.index.lastRow)];
}

function findErasingFault({ index: { trace } }: IndexedRun, { row, isExact }: CopyChange): TracedFault | undefined {
  if (!isExact || trace.kind(row) !== TRACE_FAULT) return undefined;
  const fault = trace.fault(row);
  return fault.what in LOSSES_BY_FAULT ? fault : undefined;
}

/**
 * Words drops that are due to the same fault, or to none. It gives the nodes' own rule if they recorded one, and
 * otherwise the fault ("`wipe a` erased the write from a"), or just "a discarded the write".
 */
function describeCommonDrop(run: IndexedRun, life: WriteLife, drops: readonly CopyChange[]): Clause {
  const { trace } = run.index;
  const nodes = drops.map(({ node }) => node).sort((a, b) => a - b);
  const fault = findErasingFault(run, drops[0] as CopyChange);

  // A fault erases a copy at once, so a rule from another time is about another event. Without a fault, any rule fits.
  const fitsInTime = (row: number): boolean =>
    fault === undefined || drops.some(({ atUs }) => atUs === run.timeUs(row));
  const discards = findDiscardReasons(run, life.write.op, life).filter(
    (row) => nodes.includes(trace.machine(row)) && fitsInTime(row),
  );
  const summaries = summarizeReasons(run, discards);
  // Prefer the reason of the node that accepted the write, since its replicas only followed it.
  // A summary's fact `node` is the node that the rule is about, or a list of them.
  const isOfOrigin = ({ facts }: Clause): boolean => [facts['node']].flat().includes(life.origin?.node);
  const reason = summaries.findLast(isOfOrigin) ?? summaries.at(-1);
  if (reason !== undefined) return reason;

  const claims = drops
    .filter(({ isExact }) => isExact)
    .map(({ node, atUs }) => claimCopies(life, [node], 'missing', atUs));
  if (fault !== undefined)
    return clause(LOSSES_BY_FAULT[fault.what] ?? '', { nodes, command: fault.command }, ...claims);

  const command = run.context.facts.adminCommands.find((n) =>
    drops.every(({ row, isExact }) => isExact && trace.op(row) === n),
  );
  if (command === undefined) return clause('{nodes:nodes} discarded the write', { nodes }, ...claims);
  return clause('{nodes:nodes} discarded the write during {command:command}', { nodes, command }, ...claims);
}

/**
 * Reports a node that had become the leader without the write, by `row`:
 *
 * - If it took over first: "a accepted the write although b had already become primary".
 * - If it took over afterwards: "b became primary without the write".
 * - If it took over afterwards and an earlier sentence has said so (`isIntroduced`): "b did not have the write".
 *   This is omitted if a node dropped the write after the takeover. Such a drop is left to `describeLoss`.
 */
export function describeLeaderWithout(
  run: IndexedRun,
  life: WriteLife,
  row: number,
  isIntroduced: boolean,
): readonly Clause[] {
  const { origin } = life;
  const leader = findLeaderWithout(run, life, row);
  if (origin === undefined || leader === undefined) return [];

  if (leader.takeoverRow <= origin.row) {
    const takeover = describeTakeover(run, leader, 'had already become');
    // The claim lists the nodes that led when the write was accepted. The new leader's period may have ended by then.
    const nodes = leader.endRow > origin.row ? [origin.node, leader.node] : [origin.node];
    const claim = { kind: 'leaders', nodes, atUs: origin.atUs } as const;
    return [
      clause('{node:node} accepted the write although {takeover:clause}', { node: origin.node, takeover }, claim),
    ];
  }

  const claim = claimCopies(life, [leader.node], 'missing', run.timeUs(leader.takeoverRow));
  if (!isIntroduced) {
    const takeover = describeTakeover(run, leader, 'became');
    const remark = isUnderway(run, life, leader.node, leader.takeoverRow) ? ', which was still on its way' : '';
    return [clause(`{takeover:clause} without the write${remark}`, { takeover }, claim)];
  }
  // The reason for such a drop is taken to say that the new leader lacked the write.
  const isDiscarded = life.dropsBy(row).some((drop) => drop.row > leader.takeoverRow);
  return isDiscarded ? [] : [clause('{node:node} did not have the write', { node: leader.node }, claim)];
}

/** Adds the fault that had kept a write from a node to the statement that the node took over without it. */
export function withMissedWriteCause(run: IndexedRun, takeover: Clause, life: WriteLife, leader: LeaderPeriod): Clause {
  const obstacles = findReplicationObstacles(run, life, [leader.node], leader.takeoverRow).filter(
    ({ node }) => node === leader.node,
  );
  return withObstacles(run, takeover, [], obstacles);
}

/** "only because it had left a before `crash a`", if that is why these nodes have the write at `row`. */
export function explainSurvival(
  run: IndexedRun,
  life: WriteLife,
  nodes: readonly MachineId[],
  row: number,
): Clause | undefined {
  const fault = findOutrunFault(run, life, nodes, row);
  if (fault === undefined) return undefined;
  const facts = { ops: [life.write.op], origin: fault.nodes, command: fault.command };
  return clause('only because {ops?it|they} had left {origin:nodes} before {command:command}', facts);
}

/** Says that a write reached these nodes although its origin had stopped. `write` is the subject. */
export function describeSurvivalInFlight(
  run: IndexedRun,
  life: WriteLife,
  nodes: readonly MachineId[],
  row: number,
  write: Clause,
): readonly Clause[] {
  const reason = explainSurvival(run, life, nodes, row);
  if (reason === undefined) return [];
  const claim = claimCopies(life, nodes, 'held', run.timeUs(row));
  return [clause('{write:clause} reached {nodes:nodes} {reason:clause}', { write, nodes, reason }, claim)];
}

/** Reports that a write took effect only under a later leader, which had it in its log. */
export function describeLateCommit(run: IndexedRun, life: WriteLife, row: number): readonly Clause[] {
  const leader = findSurvivedElection(run, life, row)?.leader;
  const effect = life.firstEffect;
  if (leader === undefined || effect?.isExact !== true || effect.row <= leader.takeoverRow) return [];
  const claim = claimCopies(life, [leader.node], 'held', run.timeUs(leader.takeoverRow));
  const takeover = describeTakeover(run, leader, 'became');
  return [clause('{takeover:clause} with the write in its log, and only then committed it', { takeover }, claim)];
}
