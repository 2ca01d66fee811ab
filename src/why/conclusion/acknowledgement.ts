import type { MachineId } from '../../core/ids.ts';
import { TRACE_FAULT, TRACE_INVOKED, TRACE_REQUEST } from '../../sim/trace.ts';
import type { Absence } from '../diagnosis/absence.ts';
import { currentLeaderOf, leadersOf } from '../facts/leaders.ts';
import { wasErasedAfterReplication } from '../facts/replication.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause } from '../text/clause.ts';
import { findOperationReasons, holdersIn, summarizeReasons } from '../trace/protocol-decisions.ts';
import type { OperationToExplain } from '../types.ts';

// Says how a write could be acknowledged although a later read did not see it. mechanism.ts asks this for a stale read.
// The usual answer is a pair of rules that the nodes recorded: the one by which the write was acknowledged, and the one
// by which the read was served. In a leaderless store, one sentence can replace both: "of 3 replicas, 2 had
// acknowledged the write and 1 answered the read, so the two sets need not overlap".
//
// An `Absence` (diagnosis/absence.ts) says why the read lacked the write. The replica that served it had a version that
// wins (`overruled`), had lost its copy (`dropped`), or lagged: it never had the write (`missing`), had not applied it
// (`unapplied`), or read from an older snapshot (`after snapshot`). With `isFailover`, a node took over without it.

interface MissedWriteRules {
  readonly acknowledgement: readonly Clause[];
  /** The rule that served the read, unless `acknowledgement` covers it. */
  readonly serving: readonly Clause[];
}

/** `readRule` is the rule that served the stale read. */
export function describeMissedWrite(
  run: IndexedRun,
  input: OperationToExplain,
  absence: Absence,
  readRule: Clause | undefined,
): MissedWriteRules {
  const { trace } = run.index;
  const serving = readRule === undefined ? [] : [readRule];
  // A write that a merge overruled or a fault erased had reached the replica, however it was acknowledged.
  const hadArrived = absence.kind === 'overruled' || wasErasedAfterReplication(run, absence.life);
  if (hadArrived || snapshotPredatesWrite(run, input, absence)) return { acknowledgement: [], serving };

  // A success that the client declared itself (Kafka's `acks=0`), or that came without the replicas asked for (a sloppy
  // quorum), explains the most.
  const decisions = findOperationReasons(run, absence.write, ['answered', 'stored']);
  const isWeakened = (row: number): boolean =>
    run.isClient(trace.machine(row)) || trace.because(row).rule.weakensAcknowledgement === true;
  const weakened = summarizeLast(run, decisions.filter(isWeakened));
  if (weakened !== undefined) return { acknowledgement: [weakened], serving };

  if (absence.kind === 'dropped')
    return { acknowledgement: describeUnflushedAcknowledgement(run, absence.life, absence.nodes, decisions), serving };

  const isLagging = absence.kind === 'missing' || absence.kind === 'unapplied' || absence.kind === 'after snapshot';
  if (!isLagging || input.missedWrite === undefined) return { acknowledgement: [], serving };
  // A deposed leader misses its successor's writes however they are acknowledged.
  const { key } = absence.life.write;
  if (!absence.isFailover && hasDeposedLeader(run, key)) return { acknowledgement: [], serving };

  const answers = decisions.filter((row) => trace.because(row).rule.effect === 'answered');
  const writeRule = summarizeLast(run, answers) ?? summarizeLast(run, decisions);
  if (writeRule === undefined) return { acknowledgement: [], serving };

  const isLeaderless = input.facts.leadership.periods.length === 0;
  if (isLeaderless && readRule !== undefined) {
    const queried = absence.copies.map(({ node }) => node);
    const comparison =
      describeNewReplicas(writeRule, queried) ??
      describeSmallQuorums(writeRule, readRule, queried, input.facts.replicasOf(key));
    if (comparison !== undefined) return { acknowledgement: [comparison], serving: [] };
  }
  return { acknowledgement: [writeRule], serving };
}

/** The last of the rules recorded in these rows that has a summary, in its wording for a stale read. */
function summarizeLast(run: IndexedRun, rows: readonly number[]): Clause | undefined {
  return summarizeReasons(run, rows, 'staleSummary').at(-1);
}

/** True if a node still acts as the leader although another has taken over. */
function hasDeposedLeader(run: IndexedRun, key: string): boolean {
  const { lastRow } = run.index;
  const current = currentLeaderOf(run, key, lastRow);
  return leadersOf(run, key, lastRow).some((leader) => leader !== current);
}

/**
 * True if a transaction's snapshot is older than the write that it missed, so that faster replication would not have
 * helped. A snapshot is taken by a statement, and the client sent none while the write was on its way to the replica.
 */
function snapshotPredatesWrite({ index }: IndexedRun, input: OperationToExplain, absence: Absence): boolean {
  if (absence.kind !== 'after snapshot' || input.inTransaction !== true) return false;
  const { trace } = index;
  const { origin, changes } = absence.life;
  const arrival = changes.find(({ node, after }) => absence.nodes.includes(node) && after === 'visible');
  if (origin === undefined || arrival === undefined) return false;
  // The replica that was read had accepted the write itself, so replication played no part.
  if (arrival.node === origin.node) return true;

  const client = trace.machine(index.lastRowOfKind(input.op, TRACE_INVOKED));
  for (let row = origin.row; row < arrival.row; row++)
    if (trace.kind(row) === TRACE_REQUEST && trace.peer(row) === client) return false;
  return arrival.isExact;
}

/**
 * Reports the followers that counted towards the acknowledgement of a write, and then lost it in a power loss: "b had
 * acknowledged the write to a without waiting for its disk".
 */
function describeUnflushedAcknowledgement(
  run: IndexedRun,
  life: WriteLife,
  nodes: readonly MachineId[],
  rows: readonly number[],
): readonly Clause[] {
  const { trace } = run.index;
  const leader = life.origin?.node;
  if (leader === undefined || run.context.facts.leadership.periods.length === 0) return [];

  const holders = summarizeReasons(run, rows).flatMap(holdersIn);
  const isPowerLoss = (row: number): boolean =>
    trace.kind(row) === TRACE_FAULT && trace.fault(row).what === 'power loss';
  const unflushed = life.dropsBy().flatMap(({ node, row }) => (isPowerLoss(row) ? [node] : []));
  const followers = nodes.filter((node) => node !== leader && holders.includes(node) && unflushed.includes(node));
  const template =
    '{followers:nodes} had acknowledged the write to {leader:node} without waiting for {followers?its disk|their disks}';
  return followers.length === 0 ? [] : [clause(template, { followers, leader })];
}

/** Reports that none of the nodes that answered the read had been a replica when the write was acknowledged. */
function describeNewReplicas(writeRule: Clause, queried: readonly MachineId[]): Clause | undefined {
  // An answer may record the key's replicas at that time, in the fact `replicas`.
  const original = [writeRule.facts['replicas'] ?? []].flat();
  const added = queried.filter((node) => original.length > 0 && !original.includes(node));
  if (added.length < queried.length) return undefined;

  const template =
    '{added:nodes} became {added?a replica|replicas} only after the write, and adding a replica copies no data';
  return clause(template, { added });
}

/** Reports that W + R ≤ N, if both the write and the read used strict quorums. */
function describeSmallQuorums(
  writeRule: Clause,
  readRule: Clause,
  queried: readonly MachineId[],
  replicas: readonly MachineId[],
): Clause | undefined {
  const holders = holdersIn(writeRule);
  // In a sloppy quorum, fallbacks take part, and one node can count twice.
  const isStrict = ({ facts }: Clause, nodes: readonly MachineId[]): boolean =>
    nodes.length >= Number(facts['need'] ?? 1) && nodes.every((node) => replicas.includes(node));
  if (!isStrict(writeRule, holders) || !isStrict(readRule, queried)) return undefined;
  if (holders.length + queried.length > replicas.length) return undefined;

  // "2", or "2 (LOCAL_QUORUM)" if the rule gives a consistency level.
  const formatSize = ({ facts: { level } }: Clause, nodes: readonly MachineId[]): string =>
    level === undefined ? `${nodes.length}` : `${nodes.length} (${level})`;
  const [writeDc = '', readDc = ''] = [writeRule.facts['dc'], readRule.facts['dc']];
  const template =
    writeDc !== '' && readDc !== '' && writeDc !== readDc
      ? 'of {n} replicas, {w} had acknowledged the write and {r} answered the read, and the two sets were in different data centres, {writeDc} and {readDc}'
      : 'of {n} replicas, {w} had acknowledged the write and {r} answered the read, so the two sets need not overlap';
  const facts = { n: replicas.length, w: formatSize(writeRule, holders), r: formatSize(readRule, queried) };
  return { ...writeRule, template, facts: { ...facts, writeDc, readDc } };
}
