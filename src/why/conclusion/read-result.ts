import { deepEqual } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_MESSAGE, TRACE_REPLIED, TRACE_REQUEST } from '../../sim/trace.ts';
import { findHintedHandoffEvents, findPurgeEvents, findUnappliedWriteEvents, queriedReplicasOf } from '../causes/missed-write.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Claim } from '../text/claim.ts';
import { type Clause, clause, nodesIn } from '../text/clause.ts';
import { formatInlineValue, formatNameList } from '../text/format.ts';
import { findOperationReasons, summarizeReasons } from '../trace/protocol-decisions.ts';
import { isSlowOperation, type MissedWrite, type OperationToExplain, type SourceWrite } from '../types.ts';
import { describeRivalLeaders, describeTakeover, leadersOf } from './cluster-state.ts';
import type { Conclusion } from './conclusion.ts';
import {
  claimCopies,
  claimFate,
  describeAcknowledgement,
  describeDrops,
  describeLeaderWithout,
  findDiscardReasons,
  findReplicationObstacles,
} from './copies.ts';
import { describeObstacles, withObstacles } from './obstacles.ts';
import { describeKeyNow, describeLoss } from './write-fate.ts';

// Why a read returned what it did. `run` ends where the read did, and `wholeRun` has the
// whole trace.

const MAX_NAMED_UPDATES = 4;

function describeResult({ outcome }: OperationToExplain): Clause {
  const value = outcome?.value ?? null;
  return value === null ? clause('no value') : clause('{value:value}', { value: formatInlineValue(value) });
}

export function concludeStaleRead(
  run: IndexedRun,
  wholeRun: IndexedRun,
  input: OperationToExplain,
  { op, returnUs, earlier = [] }: MissedWrite,
  isIntroduced: boolean,
): Conclusion {
  const agoUs = input.callUs - returnUs;
  const ago =
    agoUs < 1000
      ? clause('just before')
      : clause(isSlowOperation(input) ? '{agoUs:time} before it began' : '{agoUs:time} earlier', { agoUs });
  const facts = { found: describeResult(input), op, ago };
  const stale = clause('the read is stale: it returned {found:clause}, although {op:command} had been acknowledged {ago:clause}', facts);
  const others =
    earlier.length > MAX_NAMED_UPDATES
      ? clause('{count} earlier updates', { count: earlier.length })
      : clause('the {earlier?update of command|updates of commands} {list}', { earlier, list: formatNameList(earlier.map(String)) });
  return {
    told: [
      earlier.length === 0 ? stale : clause('{stale:clause}; it also lacks {others:clause}', { stale, others }),
      ...describeMissedFate(run, input, op),
    ],
    reasons: describeMissedWrite(run, input, op, isIntroduced),
    now: hasNews(wholeRun, input, op) ? describeKeyNow(wholeRun, input.key, lifeOf(input.facts, op, input.key)) : [],
  };
}

/** Says that the missed write is lost or, after a failover, how few nodes had it. */
function describeMissedFate(run: IndexedRun, input: OperationToExplain, op: OpId): readonly Clause[] {
  const life = lifeOf(input.facts, op, input.key);
  const { lastRow } = run.index;
  if (isRemoved(run, input))
    return [
      clause(
        'that write is lost',
        {},
        ...(life === undefined || input.missedWrite?.isLost !== true ? [] : [claimFate(life, 'lost', input.facts.now.atUs)]),
      ),
    ];
  if (life === undefined || describeLeaderWithout(run, life, lastRow, false).length === 0) return [];
  return [clause('that write {acknowledged:clause}', { acknowledged: describeAcknowledgement(run, life) })];
}

/** True if a fault or rollback removed the missed write, rather than a conflict or a purge. */
export function isRemoved(run: IndexedRun, input: OperationToExplain): boolean {
  const { missedWrite, facts, key } = input;
  if (missedWrite === undefined || describePurgedTombstone(run, input).length > 0) return false;
  const life = lifeOf(facts, missedWrite.op, key);
  if (life?.origin === undefined) return missedWrite.isLost === true || findDiscardReasons(run, missedWrite.op, life).length > 0;
  const { lastRow } = run.index;
  // A write that the leader has discarded in recovery is lost even while a lagging replica shows it.
  const leaders = leadersOf(run, life.write.key, lastRow).map(({ node }) => node);
  const isDiscarded = findDiscardReasons(run, missedWrite.op, life).some((row) =>
    leaders.includes(run.index.trace.machine[row] as MachineId),
  );
  return life.dropsBy(lastRow).length > 0 && (missedWrite.isLost === true || isDiscarded);
}

/** False if the replicas' values follow from the rest: they all have the value read, or one merely lags. */
function hasNews(wholeRun: IndexedRun, input: OperationToExplain, op: OpId): boolean {
  const life = lifeOf(input.facts, op, input.key);
  if (life === undefined) return false;
  const { now, replicasOf } = input.facts;
  const { key } = life.write;
  if (replicasOf(key).every((node) => deepEqual(now.valuesOn(node).get(key)?.value ?? null, input.outcome?.value))) return false;
  const isLacking = (node: MachineId): boolean => life.stateOn(node) !== 'visible' && life.stateOn(node) !== 'superseded';
  const hasCaughtUp = !queriedReplicasOf(wholeRun, input).some(isLacking);
  const isLeaderBehind = leadersOf(wholeRun, key, now.row).some(({ node }) => life.stateOn(node) === undefined);
  return life.dropsBy().length > 0 || isLeaderBehind || (hasCaughtUp && input.missedWrite?.isLost !== true);
}

/** Concludes a read that lacks an unacknowledged write which an earlier read had returned. */
export function concludeVanishedValue(
  run: IndexedRun,
  wholeRun: IndexedRun,
  input: OperationToExplain,
  { op, seenBy, isInProgress }: NonNullable<OperationToExplain['vanishedWrite']>,
  isIntroduced: boolean,
): Conclusion {
  const template = 'the read returned {found:clause}, although {seenBy:command} had already seen {op:command}, which {status}';
  const status = isInProgress === true ? 'had not been acknowledged yet' : 'was never acknowledged';
  return {
    told: [clause(template, { found: describeResult(input), seenBy, op, status })],
    reasons: describeMissedWrite(run, input, op, isIntroduced),
    now: describeKeyNow(wholeRun, input.key),
  };
}

/** Says why the replicas that served the read did not return a write. */
export function describeMissedWrite(run: IndexedRun, input: OperationToExplain, op: OpId, isIntroduced: boolean): readonly Clause[] {
  const life = lifeOf(input.facts, op, input.key);
  const { lastRow } = run.index;
  const failover = life === undefined ? [] : describeLeaderWithout(run, life, lastRow, isIntroduced);
  const queried = queriedReplicasOf(run, input);
  if (isRemoved(run, input)) return [...failover, ...describeLoss(run, op, life, lastRow)];
  if (life === undefined) return describeUnfollowedWrite(run, op, queried);
  const purge = describePurgedTombstone(run, input);
  if (purge.length > 0) return purge;
  // An earlier sentence has named the new leader, and the next says that it lacks the write.
  const isSaid = isIntroduced && failover.every((sentence) => nodesIn(sentence).some((node) => queried.includes(node)));
  return describeQueriedCopies(run, input, life, queried, isSaid ? [] : failover);
}

/** The row at which a replica read its data: its last handler for the read, or the read's end. */
function findReadingRow({ index }: IndexedRun, op: OpId, node: MachineId): number {
  const { kind, machine } = index.trace;
  const rows = index.rowsOfOperation(op).filter((row) => machine[row] === node);
  return (
    rows.find((row) => kind[row] === TRACE_REPLIED) ??
    rows.find((row) => kind[row] === TRACE_MESSAGE || kind[row] === TRACE_REQUEST) ??
    index.lastRow
  );
}

function describeQueriedCopies(
  run: IndexedRun,
  input: OperationToExplain,
  life: WriteLife,
  queried: readonly MachineId[],
  failover: readonly Clause[],
): readonly Clause[] {
  const { op } = life.write;
  const rowOf = (node: MachineId): number => findReadingRow(run, input.op, node);
  const inState = (...states: readonly (string | undefined)[]): readonly MachineId[] =>
    queried.filter((node) => states.includes(life.stateOn(node, rowOf(node))));
  const claim = (nodes: readonly MachineId[], state: 'missing' | 'not visible'): readonly Claim[] =>
    nodes.map((node) => claimCopies(life, [node], state, run.timeUs(rowOf(node))));
  const [lacking, stored, applied] = [inState(undefined, 'hinted'), inState('stored'), inState('visible', 'superseded')];
  if (input.facts.isOpaque && applied.length > 0)
    return [clause('{applied:nodes} had stored that write, but the code preferred another value', { applied })];
  if (input.facts.isOpaque && stored.length > 0)
    return [clause('{stored:nodes} had received that write, but had not put it on disk', { stored })];
  if (applied.length > 0) {
    const overruled = describeLoss(run, op, life, run.index.lastRow);
    return overruled.length > 0 ? overruled : [clause('a concurrent write had undone it on {nodes:nodes}', { nodes: applied })];
  }
  if (stored.length > 0) {
    const stated = summarizeReasons(run, findUnappliedWriteEvents(run, op, stored)).slice(-1);
    const template = '{nodes:nodes} had stored that write, but had not applied it yet';
    return stated.length > 0 ? stated : [clause(template, { nodes: stored }, ...claim(stored, 'not visible'))];
  }
  const drops = life.dropsBy(run.index.lastRow).filter(({ node }) => lacking.includes(node));
  if (drops.length > 0) return [...failover, ...describeDrops(run, life, drops)];
  const [first] = lacking;
  if (first === undefined) return [];
  const { kind, machine } = run.index.trace;
  const isDelivery = (row: number): boolean => kind[row] === TRACE_REQUEST || kind[row] === TRACE_MESSAGE;
  const wasContacted = run.index.rowsOfOperation(op).some((row) => isDelivery(row) && lacking.includes(machine[row] as MachineId));
  const undelivered = lacking.map(
    (node): Claim => ({ kind: 'delivery', op, nodes: [node], isReceived: false, atUs: run.timeUs(rowOf(node)) }),
  );
  const missing = wasContacted
    ? clause('{nodes:nodes} did not have that write', { nodes: lacking }, ...claim(lacking, 'missing'))
    : clause('{nodes:nodes} had not received that write', { nodes: lacking }, ...claim(lacking, 'missing'), ...undelivered);
  const obstacles = findReplicationObstacles(run, life.origin, lacking, rowOf(first));
  const hinted = life.nodesWith(['hinted'], rowOf(first)).filter((node) => !lacking.includes(node));
  // If hints were stored before the fault began, the write had already missed these nodes.
  const hintRow = life.changes.find(({ after }) => after === 'hinted')?.row ?? 0;
  if (hinted.length > 0 && obstacles.length > 0 && obstacles.every(({ fault }) => fault.row > hintRow))
    return [clause('{missing:clause}: it was still held as a hint on {hinted:nodes}', { missing, hinted })];
  const cause = withObstacles(run, missing, lacking, obstacles);
  const hasEnded =
    obstacles.length > 0 &&
    failover.length === 0 &&
    obstacles.every(({ node, fault }) => lacking.includes(node) && fault.endRow <= rowOf(first));
  return [
    hasEnded ? clause('{cause:clause}, and had not caught up since', { cause }) : cause,
    ...summarizeReasons(run, findHintedHandoffEvents(run, op, first)).slice(-1),
    ...(failover.length > 0 ? failover : describeDeposedLeader(run, life, first, rowOf(first))),
  ];
}

/** Reports that the node served the read as the leader after another had taken over. */
function describeDeposedLeader(run: IndexedRun, { write }: WriteLife, node: MachineId, row: number): readonly Clause[] {
  const leaders = leadersOf(run, write.key, row);
  const latest = leaders.at(-1);
  if (latest === undefined || latest.node === node || leaders.every((leader) => leader.node !== node)) return [];
  // If both still lead, the conclusion ends on that.
  if (describeRivalLeaders(run, write.key, run.context.facts.now).length > 0) return [];
  const facts = { node, title: run.context.facts.leaderTitle, takeover: describeTakeover(run, latest, 'had become') };
  const claim = { kind: 'leaders', nodes: [node, latest.node], atUs: run.timeUs(row) } as const;
  return [clause('{node:node} still acted as the {title}, although {takeover:clause}', facts, claim)];
}

/** Without a write's life, only the faults between its server and the read's are known. */
function describeUnfollowedWrite(run: IndexedRun, op: OpId, queried: readonly MachineId[]): readonly Clause[] {
  const { index } = run;
  const row = index.lastRowOfKind(op, TRACE_REPLIED);
  const origin = row === 0 ? undefined : { node: index.trace.machine[row] as MachineId, row };
  return describeObstacles(run, findReplicationObstacles(run, origin, queried, index.lastRow));
}

/** For a missed delete, reports which nodes ignored or purged the tombstone. */
function describePurgedTombstone(run: IndexedRun, input: OperationToExplain): readonly Clause[] {
  if (input.missedWrite?.value !== null) return [];
  const { trace } = run.index;
  const isPurge = (row: number): boolean => trace.because(row).rule.purgesTombstone === true;
  const [ignored] = summarizeReasons(run, findOperationReasons(run, input.op).filter(isPurge));
  if (ignored !== undefined) return [ignored];
  const rows = findPurgeEvents(run, input.missedWrite.op, input.key);
  const command = rows.map((row) => trace.op[row] as OpId).findLast((op) => op !== 0);
  const purges = summarizeReasons(run, rows).slice(-1);
  return command === undefined ? purges : purges.map((purge) => clause('{purge:clause} during {command:command}', { purge, command }));
}

/** Says that the value read comes from a write with an unknown outcome, or includes one twice. */
export function describeSource(input: OperationToExplain, { op, value, isRepeated, earlier = [] }: SourceWrite): readonly Clause[] {
  if (isRepeated === true)
    return [
      clause('the counter includes {op:command} more than once', { op }),
      clause('the client retried it without knowing that an earlier attempt had taken effect, and an increment is not idempotent'),
    ];
  const read = input.outcome?.value;
  const life = lifeOf(input.facts, op, input.key);
  const claims = life === undefined ? [] : [claimFate(life, 'took effect', input.returnUs ?? 0)];
  const subject = clause(
    deepEqual(read, value) && typeof read !== 'number' ? 'the value {value:value} comes from' : 'the result includes',
    {
      value: formatInlineValue(value ?? ''),
    },
  );
  const source = clause(
    '{subject:clause} {ops:command}, which took effect although {ops?its outcome was|their outcomes were} unknown',
    { subject, ops: [...earlier, op] },
    ...claims,
  );
  const isDuplicate = Array.isArray(read) && read.filter((element) => element === value).length > 1;
  if (!isDuplicate) return [source];
  return [source, clause('the same value was also sent as a separate operation, which the server cannot recognise as a duplicate')];
}
