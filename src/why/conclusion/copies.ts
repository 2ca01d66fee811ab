import { groupBy } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_FAULT, TRACE_FINISHED, TRACE_REPLIED, type TracedFault } from '../../sim/trace.ts';
import { findSurvivedElection } from '../facts/elections.ts';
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

// Says where a write's copies were, and what removed them.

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
  const finished = life === undefined ? 0 : index.lastRowOfKind(life.write.op, TRACE_FINISHED);
  if (life === undefined || finished === 0 || life.changes.some(({ isExact, row }) => !isExact && row <= finished))
    return clause('was acknowledged');
  const row =
    index
      .causalChain(finished)
      .find((cause) => index.trace.kind(cause) === TRACE_REPLIED && index.trace.op(cause) === life.write.op) ??
    finished;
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
  const commands = context.facts.failedRepairs.filter((command) => command > write).slice(-2);
  return commands.length === 0 ? [] : [clause('{commands:command} had not succeeded', { commands })];
}

export function describeHints(holders: readonly MachineId[]): readonly Clause[] {
  return holders.length === 0 ? [] : [clause('{holders:nodes} still held the write as a hint', { holders })];
}

/** Reports an acknowledged write that an earlier one overwrote, because that was applied after it. */
export function describeLateOverwrite(
  { context: { facts } }: IndexedRun,
  life: WriteLife,
  first: number,
  last: number,
): readonly Clause[] {
  const { op, statement = op, key, status } = life.write;
  const end = life.changes.find(({ before, row }) => before === 'visible' && row > first && row <= last);
  if (status !== 'ok' || end === undefined || life.nodesWith(['visible'], last).length > 0) return [];
  const isAppliedThen = ({ node, row, after }: CopyChange): boolean =>
    node === end.node && row === end.row && after === 'visible';
  const earlier = facts.writes.findLast(
    ({ write, changes }) => write.key === key && write.op < statement && changes.some(isAppliedThen),
  );
  if (earlier === undefined) return [];
  const template = '{node:node} applied the earlier {earlier:command} late, over the acknowledged {op:command}';
  return [
    clause(
      template,
      { op, node: end.node, earlier: earlier.write.op },
      claimCopies(earlier, [end.node], 'visible', end.atUs),
    ),
  ];
}

const LOSSES_BY_FAULT: Readonly<Partial<Record<TracedFault['what'], string>>> = {
  'power loss': '{nodes:nodes} had not flushed the write to disk before {command:command}',
  crash: '{nodes:nodes} had the write only in memory, and lost it in {command:command}',
  wipe: '{command:command} erased the write from {nodes:nodes}',
};

/** Says what removed the write from each of the nodes in `drops`: a fault, or a rule. */
export function describeDrops(run: IndexedRun, life: WriteLife, drops: readonly CopyChange[]): readonly Clause[] {
  const { trace } = run.index;
  const faultAt = ({ row, isExact }: CopyChange): TracedFault | undefined =>
    isExact && trace.kind(row) === TRACE_FAULT && trace.fault(row).what in LOSSES_BY_FAULT
      ? trace.fault(row)
      : undefined;
  const losses = [...groupBy(drops, (drop) => faultAt(drop)?.command).values()].flatMap((same) => {
    const nodes = same.map(({ node }) => node).sort((a, b) => a - b);
    const claims = same.flatMap(({ node, atUs, isExact }) =>
      isExact ? [claimCopies(life, [node], 'missing', atUs)] : [],
    );
    const fault = faultAt(same[0] as CopyChange);
    const isSameTime = (row: number): boolean =>
      fault === undefined || same.some(({ atUs }) => atUs === run.timeUs(row));
    const rows = findDiscardReasons(run, life.write.op, life).filter(
      (row) => nodes.includes(trace.machine(row)) && isSameTime(row),
    );
    const summaries = summarizeReasons(run, rows);
    // Prefer the reason of the node that accepted the write, since its replicas only followed it.
    const stated =
      summaries.findLast(({ facts }) => [facts['node']].flat().includes(life.origin?.node)) ?? summaries.at(-1);
    if (stated !== undefined) return [stated];
    if (fault !== undefined)
      return [clause(LOSSES_BY_FAULT[fault.what] ?? '', { nodes, command: fault.command }, ...claims)];

    const command = run.context.facts.adminCommands.find((n) =>
      same.every(({ row, isExact }) => isExact && trace.op(row) === n),
    );
    return command === undefined
      ? [clause('{nodes:nodes} discarded the write', { nodes }, ...claims)]
      : [clause('{nodes:nodes} discarded the write during {command:command}', { nodes, command }, ...claims)];
  });

  const own = drops.find(({ node }) => node === life.origin?.node);
  // With several losses, a further sentence would exceed the limit in `describeLoss`.
  if (own === undefined || losses.length > 1) return losses;
  // A fault erases the write before the restart, and a resynchronisation after it.
  return faultAt(own) === undefined
    ? [...describeUndonePromotion(run, life, own.row), ...losses]
    : [...losses, ...describeUndonePromotion(run, life, run.index.lastRow)];
}

/** Reports that leader. If `isIntroduced`, an earlier sentence has named it. */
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
    const nodes = leader.endRow > origin.row ? [origin.node, leader.node] : [origin.node];
    const claim = { kind: 'leaders', nodes, atUs: origin.atUs } as const;
    return [
      clause('{node:node} accepted the write although {takeover:clause}', { node: origin.node, takeover }, claim),
    ];
  }
  const claim = claimCopies(life, [leader.node], 'missing', run.timeUs(leader.takeoverRow));
  if (!isIntroduced)
    return [
      clause('{takeover:clause} without the write', { takeover: describeTakeover(run, leader, 'became') }, claim),
    ];
  // The rule by which a node discarded the write says that the new leader lacked it.
  const isDiscarded = life.dropsBy(row).some((drop) => drop.row > leader.takeoverRow);
  return isDiscarded ? [] : [clause('{node:node} did not have the write', { node: leader.node }, claim)];
}

/** Adds the fault that had kept a write from a node to the statement that the node took over without it. */
export function withMissedWriteCause(run: IndexedRun, takeover: Clause, life: WriteLife, leader: LeaderPeriod): Clause {
  const obstacles = findReplicationObstacles(run, life.origin, [leader.node], leader.takeoverRow).filter(
    ({ node }) => node === leader.node,
  );
  return withObstacles(run, takeover, [], obstacles);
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
