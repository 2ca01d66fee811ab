import type { MachineId, OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import type { CopyState } from '../../sim/copy-state.ts';
import { TRACE_AWAITS, TRACE_MESSAGE, TRACE_REASON, TRACE_REPLIED, TRACE_REQUEST } from '../../sim/trace.ts';
import { findLeaderWithout, leadersOf } from '../facts/leaders.ts';
import { findDiscardReasons } from '../facts/replication.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { MissedWrite, OperationToExplain } from '../types.ts';

// Finds out why a stale read did not return a write, for `diagnose`. The reason is either about the whole cluster,
// such as a rollback, or about what the replicas that served the read had of the write. After `use postgresql;
// partition a; set x 2; promote b; read x@b`, it is `missing`, with `nodes` b.

/** What one of the replicas that served a read had of a write, at the row in which it read its data. */
export interface QueriedCopy {
  readonly node: MachineId;
  readonly row: number;
  readonly state: CopyState | undefined;
}

/** Why one replica's data did not show the write. */
type CopyReason =
  /** It had a version that wins over the write. */
  | 'overruled'
  /** It had applied the write, but after the snapshot that the read used. */
  | 'after snapshot'
  /** It had stored the write, but not applied it. */
  | 'unapplied'
  /** It had lost its copy. */
  | 'dropped'
  /** It never had the write. */
  | 'missing';

/** If the replicas' reasons differ, the first of these that occurs is reported. */
const COPY_REASONS: readonly CopyReason[] = ['overruled', 'after snapshot', 'unapplied', 'dropped', 'missing'];

type AbsenceReason =
  /** A fault or rollback removed the write from the cluster. */
  | { readonly kind: 'removed' }
  /** It is a delete whose tombstone was purged or ignored in these rows. */
  | { readonly kind: 'purged'; readonly rows: readonly number[] }
  /** Its copies are unknown. */
  | { readonly kind: 'unfollowed' }
  /** `nodes` are the replicas to which the reason applies. */
  | { readonly kind: CopyReason; readonly life: WriteLife; readonly nodes: readonly MachineId[] };

/** Why a read did not return a write. */
export type Absence = AbsenceReason & {
  readonly write: OpId;
  readonly life: WriteLife | undefined;
  readonly copies: readonly QueriedCopy[];
  /** True if a node became the leader without the write. */
  readonly isFailover: boolean;
};

export function diagnoseAbsence(run: IndexedRun, input: OperationToExplain, write: OpId): Absence {
  const followed = lifeOf(input.facts, write, input.key);
  // Without an attempt, the write may have been stored among the untraced events.
  const life = followed?.attempts.length === 0 && input.gaps === true ? undefined : followed;
  const copies = listQueriedCopies(run, input, life);
  const isFailover = life !== undefined && findLeaderWithout(run, life, run.index.lastRow) !== undefined;
  return { write, life, copies, isFailover, ...findReason(run, input, life, copies) };
}

function findReason(
  run: IndexedRun,
  input: OperationToExplain,
  life: WriteLife | undefined,
  copies: readonly QueriedCopy[],
): AbsenceReason {
  const { missedWrite } = input;
  const rows = missedWrite?.isRemoval === true ? findPurges(run, input, missedWrite.op) : [];
  if (rows.length > 0) return { kind: 'purged', rows };
  if (missedWrite !== undefined && isRemoved(run, missedWrite, life)) return { kind: 'removed' };
  if (life === undefined) return { kind: 'unfollowed' };

  for (const kind of COPY_REASONS) {
    const nodes = copies.filter((copy) => reasonOfCopy(life, copy) === kind).map(({ node }) => node);
    if (nodes.length > 0) return { kind, life, nodes };
  }
  return { kind: 'unfollowed' };
}

function reasonOfCopy(life: WriteLife, { node, row, state }: QueriedCopy): CopyReason {
  if (state === 'visible' || state === 'superseded') return 'overruled';
  // `state` is what the read saw, whereas `stateOn` is what the node's current data had.
  if (state === 'stored') return life.stateOn(node, row) === 'stored' ? 'unapplied' : 'after snapshot';
  return life.dropsBy(row).some((drop) => drop.node === node) ? 'dropped' : 'missing';
}

function listQueriedCopies(
  run: IndexedRun,
  input: OperationToExplain,
  life: WriteLife | undefined,
): readonly QueriedCopy[] {
  // A learner's code does not say whose data it used.
  const reading = input.facts.isOpaque ? undefined : input.reading;
  // A node that answered from its own data recorded what that had, which may be a snapshot.
  if (reading?.replicas.length === 1 && reading.replicas[0] === reading.node)
    return [{ node: reading.node, row: reading.row, state: life && reading.states.get(life) }];

  const replicas = reading?.replicas ?? listResponders(run, input);
  return replicas.map((node) => {
    const row = findReadingRow(run, input.op, node);
    return { node, row, state: life?.stateOn(node, row) };
  });
}

/** The nodes whose responses the coordinator counted, or else the node that replied. */
function listResponders({ index }: IndexedRun, { op, outcome }: OperationToExplain): readonly MachineId[] {
  const { trace } = index;
  const awaits = index
    .rowsOfOperation(op)
    .findLast((row) => trace.kind(row) === TRACE_AWAITS && trace.need(row).have.length > 0);
  if (awaits !== undefined) return trace.need(awaits).have.toSorted(compareNumbers);
  return outcome?.node === undefined ? [] : [outcome.node];
}

/** The row at which a replica read its data: its first reply, or else the request's arrival, or else the read's end. */
function findReadingRow({ index }: IndexedRun, op: OpId, node: MachineId): number {
  const { trace } = index;
  const rows = index.rowsOfOperation(op).filter((row) => trace.machine(row) === node);
  return (
    rows.find((row) => trace.kind(row) === TRACE_REPLIED) ??
    rows.find((row) => trace.kind(row) === TRACE_MESSAGE || trace.kind(row) === TRACE_REQUEST) ??
    index.lastRow
  );
}

/** True if the cluster has lost the write. If its copies are unknown, a node's decision to discard it is enough. */
function isRemoved(run: IndexedRun, { op, isLost = false }: MissedWrite, life: WriteLife | undefined): boolean {
  const discards = findDiscardReasons(run, op, life);
  if (life?.origin === undefined) return isLost || discards.length > 0;
  const { lastRow, trace } = run.index;
  // A write that the leader has discarded in recovery is lost even while a lagging replica shows it.
  const isDiscarded = leadersOf(run, life.write.key, lastRow).some(({ node }) =>
    discards.some((row) => trace.machine(row) === node),
  );
  return life.dropsBy(lastRow).length > 0 && (isLost || isDiscarded);
}

/** The rows in which nodes purged or ignored a tombstone for the key after the write. */
function findPurges({ index }: IndexedRun, { key }: OperationToExplain, write: OpId): readonly number[] {
  const since = index.rowsOfOperation(write)[0] ?? 1;
  return index.reasons.filter((row) => {
    if (row < since || index.trace.kind(row) !== TRACE_REASON) return false;
    const { rule, facts } = index.trace.because(row);
    return rule.purgesTombstone === true && facts['key'] === key;
  });
}
