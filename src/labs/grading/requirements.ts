import type { Lab } from '../../book/labs.ts';
import { checkOperations, findModel } from '../../checkers/index.ts';
import { readYourWrites } from '../../checkers/sessions/read-your-writes.ts';
import { maxOf, sum } from '../../core/arrays.ts';
import type { Value } from '../../core/client-value-types.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { joinWithAnd } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { withClientSuffix } from '../../history/client-sessions.ts';
import type { Operation } from '../../history/operation.ts';
import { checkReadStaleness } from '../../history/stale-read.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import type { SessionState } from '../../session/state.ts';
import { displayValue } from '../../view/operation-result.ts';

// What a lab requires of a history: its consistency guarantee, and convergence.
//
// An operation's `id` is the number of its command. Its `status` is `ok`, `fail` (it had no effect) or
// `unknown` (it may take effect at any time). `a.returnRank < b.callRank` means that a ended before b began.
// `Lab.available` says which nodes must answer: all in a `healthy` cluster, a `majority`, or `isolated` ones too.

/** The budget of one consistency check. An undecided run passes. */
const MAX_CHECKER_STEPS = 200_000;

export interface Violation {
  /** The requirement: the lab's guarantee, `available`, `convergence`, `expectation` or `no errors`. */
  readonly check: string;
  readonly reason: string;
  /** The operation whose result shows it. */
  readonly op?: OpId;
  /** The operations that the reason is about, if there are others than `op`. */
  readonly named?: readonly OpId[];
  /** The `expect` line that failed. */
  readonly expectation?: string;
}

/** Whether a node restarted in a period. */
export type RestartTest = (node: MachineId, fromUs: number, toUs: number) => boolean;

/** The guarantee is `no stale read`, or a model of `check`. Both forbid reading a value that nobody wrote. */
export function findBrokenGuarantee(
  { guarantee, available }: Lab,
  state: SessionState,
  hasRestarted: RestartTest,
): Violation | undefined {
  if (guarantee === undefined) return undefined;
  const operations = operationHistoryOf(state);
  const reads = operations.filter(({ effect, status }) => effect === 'read' && status === 'ok');
  const invented = reads.find(
    (read) =>
      read.value !== null && !operations.some((write) => mayHaveWritten(write, read.key) && write.value === read.value),
  );
  if (invented !== undefined)
    return { check: guarantee, reason: describeInventedValue(operations, invented), op: invented.id };

  const stale = reads.find(({ id }) => state.results.get(id)?.stale === true);
  if (guarantee === 'no stale read') {
    if (stale !== undefined) return { check: guarantee, ...describeStaleRead(operations, stale), op: stale.id };
    return available === 'healthy' ? findReplacedValue(guarantee, operations, reads) : undefined;
  }
  return findModelViolation(guarantee, available, operations, hasRestarted);
}

function findModelViolation(
  guarantee: string,
  available: Lab['available'],
  operations: readonly Operation[],
  hasRestarted: RestartTest,
): Violation | undefined {
  const model = assertDefined(findModel(guarantee), 'a lab names a model');
  // A store that always answers owes nothing to a client that moves, so each node has sessions of its own.
  const sessions =
    available === 'isolated'
      ? operations.map((each) => ({ ...each, process: withClientSuffix(each.process, `@${each.node}`) }))
      : operations;
  const verdict = checkOperations(model, sessions, { steps: MAX_CHECKER_STEPS, ignoresSetup: true });
  if (verdict.valid !== false) return undefined;

  const witness = (verdict.witness ?? []).flatMap((row) => operations[row] ?? []);
  const forgotten =
    guarantee === readYourWrites.name ? findForgottenRead(operations, witness, hasRestarted) : undefined;
  if (forgotten !== undefined) {
    const others = operations.filter((operation) => operation !== forgotten);
    return findModelViolation(guarantee, available, others, hasRestarted);
  }

  // The report points at the last operation of the witness whose result revealed a value. 0 means that there is none.
  const observers = witness.filter(({ effect, status }) => effect !== 'write' && status !== 'unknown');
  const op = maxOf(
    observers.map(({ id }) => id),
    0,
  );

  // The checker's own reason can mislead. It describes a `cas` as a read and a write, but the learner sees one call.
  const hasCas = witness.some(({ effect }) => effect === 'cas');
  // Its reasons also name the write that a read saw, which a repeated value leaves open.
  const hasRepeat = witness.some((operation) => countWrites(operations, operation) > 1);
  const reason = hasCas || hasRepeat ? describeContradiction(witness) : verdict.reason;
  const named = witness.map(({ id }) => id);
  return { check: guarantee, reason: reason ?? `the history is not ${guarantee}`, named, ...(op === 0 ? {} : { op }) };
}

/**
 * To `check`, a write replaces whatever its client has read. A lab asks that only if the node has not restarted in
 * between, because a power loss may erase a value that was read. Finds a read of the counterexample that is excused so.
 * The last read is the one that shows the violation, and is never excused.
 */
function findForgottenRead(
  operations: readonly Operation[],
  witness: readonly Operation[],
  hasRestarted: RestartTest,
): Operation | undefined {
  const earlierReads = witness.filter(({ effect }) => effect === 'read').slice(0, -1);
  return earlierReads.find(({ client, node, key, callUs, returnRank }) => {
    const isOwnWrite = (write: Operation): boolean =>
      mayHaveWritten(write, key) && write.status === 'ok' && write.client === client && write.node === node;
    const nextWrite = operations.find((write) => isOwnWrite(write) && write.callRank > returnRank);
    return nextWrite !== undefined && hasRestarted(node, callUs, nextWrite.returnUs);
  });
}

const countWrites = (operations: readonly Operation[], { key, value }: Operation): number =>
  operations.filter((write) => mayHaveWritten(write, key) && write.value === value).length;

const mayHaveWritten = ({ key, effect, status }: Operation, wanted: string): boolean =>
  key === wanted && effect !== 'read' && status !== 'fail';

function describeInventedValue(operations: readonly Operation[], { id, key, value }: Operation): string {
  const failed = operations.findLast((write) => write.key === key && write.effect !== 'read' && write.value === value);
  const read = `#${id} read ${displayValue(value)}`;
  if (failed === undefined) return `${read}, which no client had written to ${key}`;
  const result = failed.compared === true ? 'returned false' : 'failed, as by `Refused`';
  return `${read}, although its write (#${failed.id}) ${result}, which means that it had no effect`;
}

function describeStaleRead(operations: readonly Operation[], read: Operation): Pick<Violation, 'reason' | 'named'> {
  const { latest, latestOp = read.id } = checkReadStaleness(operations, read);
  const write = `the write of ${displayValue(latest)} (#${latestOp})`;
  const reason = `#${read.id} read ${displayValue(read.value)}, although ${write} had been acknowledged before #${read.id} began`;
  return { reason, named: [latestOp, read.id] };
}

function describeResult({ id, effect, status, value }: Operation): string {
  if (effect === 'read') return `#${id} read ${displayValue(value)}`;
  if (effect === 'write') return `#${id} wrote ${displayValue(value)}`;
  return `the \`cas\` of ${displayValue(value)} (#${id}) returned ${status === 'ok'}`;
}

/** Words operations that no order explains, without saying which write a read saw. */
function describeContradiction(witness: readonly Operation[]): string {
  const [first, second] = witness.filter(
    ({ effect, status, expected }) => effect === 'cas' && status === 'ok' && expected === undefined,
  );
  if (first !== undefined && second !== undefined)
    return `both \`cas\` calls (#${first.id} and #${second.id}) returned true, but only one can find ${first.key} without a value`;
  const results = witness.filter(({ status }) => status !== 'unknown').map(describeResult);
  const [only] = witness;
  if (only !== undefined && witness.length === 1) {
    const needed = only.effect === 'read' ? only.value : only.expected;
    const fact =
      needed === undefined
        ? 'no other write can have taken effect before it'
        : `${only.key} cannot have been ${displayValue(needed)}`;
    return `${results[0]}, although ${fact}`;
  }
  return `${joinWithAnd(results)}, which no order of the operations allows`;
}

/**
 * Finds a value that returns: one read sees v1, then v2 is written, and then a `late` read sees v1 again.
 * A write replaces a value that a read had returned before it began, even if that value's own write
 * was never acknowledged. A read of no value after an acknowledged write is stale anyway.
 */
function findReplacedValue(
  check: string,
  operations: readonly Operation[],
  reads: readonly Operation[],
): Violation | undefined {
  for (const late of reads) {
    const { id, key, value, callRank } = late;
    const writes = operations.filter((write) => mayHaveWritten(write, key));
    // A value that was written twice may return.
    if (countWrites(operations, late) !== 1) continue;
    const [seen] = reads
      .filter((read) => read.key === key && read.value === value)
      .sort((a, b) => a.returnRank - b.returnRank);
    if (seen === undefined) continue;
    const later = writes.find(
      (write) =>
        write.status === 'ok' &&
        write.value !== value &&
        seen.returnRank < write.callRank &&
        write.returnRank < callRank,
    );
    if (later === undefined) continue;
    const replaced = `#${later.id} had replaced it with ${displayValue(later.value)} after #${seen.id} read it`;
    return { check, reason: `#${id} read ${displayValue(value)}, although ${replaced}`, op: id, named: [later.id, id] };
  }
  return undefined;
}

/** The history has no value for a counter that is 0. */
export const displayRead = ({ write }: Lab, value: Value): string =>
  displayValue(write === 'add' ? (value ?? 0) : value);

const divergenceAt = (read: Operation, reason: string): Violation => ({
  check: 'convergence',
  reason: `after time to converge, ${reason}`,
  op: read.id,
});

/** Checks the reads since command `first`, by which the nodes should have converged. */
export function findDivergence(
  lab: Lab,
  state: SessionState,
  first: number,
  hasRestarted: RestartTest,
): Violation | undefined {
  const operations = operationHistoryOf(state);
  const reads = operations.filter(({ id, effect, status }) => id >= first && effect === 'read' && status === 'ok');
  for (const read of reads) {
    const other = reads.find(({ id, key, value }) => id < read.id && key === read.key && value !== read.value);
    const history = operations.filter(({ key }) => key === read.key);
    const returned = ({ node, value }: Operation): string => `${state.name(node)} returned ${displayRead(lab, value)}`;
    const flaw =
      lab.write === 'add' ? describeWrongTotal(history, read) : describeWrongValue(history, read, hasRestarted);
    if (flaw !== undefined) return divergenceAt(read, `${returned(read)}, ${flaw}`);
    if (other !== undefined) return divergenceAt(read, `${returned(read)}, but ${returned(other)}`);
  }
  return undefined;
}

/** A counter must equal the acknowledged adds plus some subset of the uncertain ones. Undefined if it does. */
function describeWrongTotal(history: readonly Operation[], read: Operation): string | undefined {
  const amountsOf = (wanted: Operation['status']): readonly number[] =>
    history.flatMap(({ effect, status, value }) => (effect === 'add' && status === wanted ? [Number(value)] : []));
  const [acknowledged, unknown] = [sum(amountsOf('ok')), amountsOf('unknown')];
  // The amounts of uncertain adds are powers of two, which may repeat. Each divides the larger ones, so
  // taking the largest that fits finds a subset with that sum if there is one.
  const rest = unknown
    .toSorted((a, b) => b - a)
    .reduce((left, amount) => (amount <= left ? left - amount : left), Number(read.value) - acknowledged);
  if (rest === 0) return undefined;
  return `although the acknowledged adds come to ${acknowledged}${unknown.length === 0 ? '' : `, and the unacknowledged ones to ${sum(unknown)}`}`;
}

/**
 * Nodes may converge on any of several concurrent writes, but not on a value that a node had returned or
 * acknowledged (a sighting) before another write at that node began and succeeded. A restart in between excuses
 * that, because the node may have forgotten the value. Undefined if the read's value is allowed.
 */
function describeWrongValue(
  history: readonly Operation[],
  read: Operation,
  hasRestarted: RestartTest,
): string | undefined {
  const { value } = read;
  const writes = history.filter(({ effect, status }) => effect === 'write' && status === 'ok');
  if (value === null) return writes[0] && `although ${displayValue(writes[0].value)} was acknowledged`;
  // A value that was written twice may have replaced its replacement.
  if (countWrites(history, read) > 1) return undefined;
  const sightings = history.filter((operation) => operation.status === 'ok' && operation.value === value);
  const replacement = writes.find(
    (write) =>
      write.value !== value &&
      sightings.some(
        ({ node, callUs, returnRank }) =>
          node === write.node && returnRank < write.callRank && !hasRestarted(node, callUs, write.returnUs),
      ),
  );
  return replacement && `which the write of ${displayValue(replacement.value)} should have replaced`;
}
