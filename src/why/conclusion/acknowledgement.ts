import type { MachineId } from '../../core/ids.ts';
import { TRACE_FAULT, TRACE_INVOKED, TRACE_REQUEST } from '../../sim/trace.ts';
import type { Absence } from '../diagnosis/absence.ts';
import { currentLeaderOf, leadersOf } from '../facts/leaders.ts';
import { wasErasedAfterReplication } from '../facts/replication.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause } from '../text/clause.ts';
import { findOperationReasons, summarizeReasons } from '../trace/protocol-decisions.ts';
import type { OperationToExplain } from '../types.ts';

// Says how a write could be acknowledged although a later read did not see it.

interface MissedWriteRules {
  readonly acknowledgement: readonly Clause[];
  /** The rule that served the read, unless `acknowledgement` covers it. */
  readonly serving: readonly Clause[];
}

/** `read` is the rule that served the stale read. */
export function describeMissedWrite(
  run: IndexedRun,
  input: OperationToExplain,
  absence: Absence,
  read: Clause | undefined,
): MissedWriteRules {
  const { trace, lastRow } = run.index;
  const serving = read === undefined ? [] : [read];
  // A write that a merge overruled or a fault erased had reached the replica, however it was acknowledged.
  if (absence.kind === 'overruled' || wasErasedAfterReplication(run, absence.life))
    return { acknowledgement: [], serving };
  if (predatesWrite(run, input, absence)) return { acknowledgement: [], serving };
  const summarize = (rows: readonly number[]): readonly Clause[] =>
    summarizeReasons(run, rows, 'staleSummary').slice(-1);
  const decisions = findOperationReasons(run, absence.write, ['answered', 'stored']);
  const weakened = summarize(
    decisions.filter(
      (row) => run.isClient(trace.machine(row)) || trace.because(row).rule.weakensAcknowledgement === true,
    ),
  );
  if (weakened.length === 0 && absence.kind === 'dropped')
    return { acknowledgement: describeUnflushedAcknowledgement(run, absence.life, absence.nodes, decisions), serving };
  const isLagging = absence.kind === 'missing' || absence.kind === 'unapplied' || absence.kind === 'after snapshot';
  if (weakened.length > 0 || !isLagging || input.missedWrite === undefined)
    return { acknowledgement: weakened, serving };
  // A deposed leader misses its successor's writes however they are acknowledged.
  const { key } = absence.life.write;
  const current = currentLeaderOf(run, key, lastRow);
  const hasDeposedLeader = leadersOf(run, key, lastRow).some((leader) => leader !== current);
  if (!absence.isFailover && hasDeposedLeader) return { acknowledgement: [], serving };

  const answers = decisions.filter((row) => trace.because(row).rule.effect === 'answered');
  const [write] = [...summarize(answers), ...summarize(decisions)];
  if (write === undefined) return { acknowledgement: [], serving };
  const isLeaderless = input.facts.leadership.periods.length === 0;
  const queried = absence.copies.map(({ node }) => node);
  const overlap =
    isLeaderless && read !== undefined ? describeOverlap(write, read, queried, input.facts.replicasOf(key)) : undefined;
  return overlap === undefined ? { acknowledgement: [write], serving } : { acknowledgement: [overlap], serving: [] };
}

/**
 * True if a transaction's snapshot is older than the write that it missed, so that faster replication would not have helped.
 * A snapshot is taken by a statement, and the client sent none while the write was on its way to the replica.
 */
function predatesWrite({ index }: IndexedRun, input: OperationToExplain, absence: Absence): boolean {
  if (absence.kind !== 'after snapshot' || input.inTransaction !== true) return false;
  const { trace } = index;
  const { origin, changes } = absence.life;
  const arrival = changes.find(({ node, after }) => absence.nodes.includes(node) && after === 'visible');
  if (origin === undefined || arrival === undefined) return false;
  if (arrival.node === origin.node) return true;

  const client = trace.machine(index.lastRowOfKind(input.op, TRACE_INVOKED));
  for (let row = origin.row; row < arrival.row; row++)
    if (trace.kind(row) === TRACE_REQUEST && trace.peer(row) === client) return false;
  return arrival.isExact;
}

/** Reports the followers that counted towards the acknowledgement of a write, and then lost it in a power loss. */
function describeUnflushedAcknowledgement(
  run: IndexedRun,
  life: WriteLife,
  nodes: readonly MachineId[],
  rows: readonly number[],
): readonly Clause[] {
  const { trace } = run.index;
  const leader = life.origin?.node;
  if (leader === undefined || run.context.facts.leadership.periods.length === 0) return [];

  const holders = summarizeReasons(run, rows).flatMap((rule) => nodesOf(rule, rule.rule?.holders));
  const isPowerLoss = (row: number): boolean =>
    trace.kind(row) === TRACE_FAULT && trace.fault(row).what === 'power loss';
  const unflushed = life.dropsBy().flatMap(({ node, row }) => (isPowerLoss(row) ? [node] : []));
  const followers = nodes.filter((node) => node !== leader && holders.includes(node) && unflushed.includes(node));
  const template =
    '{followers:nodes} had acknowledged the write to {leader:node} without waiting for {followers?its disk|their disks}';
  return followers.length === 0 ? [] : [clause(template, { followers, leader })];
}

const nodesOf = ({ facts }: Clause, name: string | undefined): readonly MachineId[] =>
  [facts[name ?? ''] ?? []].flat() as MachineId[];

/** Compares the replicas that acknowledged a write with those that answered a read, if both were strict quorums. */
function describeOverlap(
  write: Clause,
  read: Clause,
  queried: readonly MachineId[],
  replicas: readonly MachineId[],
): Clause | undefined {
  const holders = nodesOf(write, write.rule?.holders);
  const original = nodesOf(write, 'replicas');
  const added = queried.filter((node) => original.length > 0 && !original.includes(node));
  if (added.length === queried.length)
    return clause(
      '{added:nodes} became {added?a replica|replicas} only after the write, and adding a replica copies no data',
      { added },
    );
  // In a sloppy quorum, fallbacks take part, and one node can count twice.
  const isStrict = ({ facts }: Clause, nodes: readonly MachineId[]): boolean =>
    nodes.length >= Number(facts['need'] ?? 1) && nodes.every((node) => replicas.includes(node));
  if (!isStrict(write, holders) || !isStrict(read, queried) || holders.length + queried.length > replicas.length)
    return undefined;
  const count = ({ facts: { level } }: Clause, { length }: readonly MachineId[]): string =>
    level === undefined ? `${length}` : `${length} (${level})`;
  const template =
    'of {n} replicas, {w} had acknowledged the write and {r} answered the read, so the two sets need not overlap';
  return { ...write, template, facts: { n: replicas.length, w: count(write, holders), r: count(read, queried) } };
}
