import { clipInput, joinWithAnd } from '../../core/text.ts';
import { formatColumnValue, type HistoryColumns, isSimulatedRun, operationAt } from '../../history/columns.ts';
import type { Operation } from '../../history/operation.ts';
import { NO_VALUE, unquoteText } from '../../history/value-dictionary.ts';
import { type Explanation, explainUnsourcedRead } from '../shared/explanation.ts';
import { quoteTypedValue } from '../shared/format.ts';

const MAX_ANALYZED_OPERATIONS = 200;
const MAX_LISTED_IDS = 12;

/**
 * Explains in one sentence why a register's operations are not linearizable. `#n` refers to the
 * operation with id n. `isString` is true for a key of a string map.
 */
export function describeRegisterViolation(
  columns: HistoryColumns,
  rows: readonly number[],
  isString: boolean,
): string | Explanation {
  let witness = rows.map((row) => operationAt(columns, row));
  if (isSimulatedRun(columns)) witness = witness.map((op) => mapValues(op, quoteTypedValue));
  else if (isString) witness = witness.map((op) => mapValues(op, unquoteText));
  // A witness that could not be shrunk is too large to explain by one pair of operations.
  if (witness.length > MAX_ANALYZED_OPERATIONS) return describeNoValidOrder(witness);
  const reads = witness.filter((op) => op.status === 'ok' && op.effect !== 'write');
  const writes = witness.filter((op) => op.effect !== 'read' && op.status !== 'fail');
  // With appends, a read rarely returns the value of a single write.
  if (witness.some((op) => op.effect === 'append'))
    return describeMissingAppend(witness, reads) ?? describeNoValidOrder(witness);
  const initial = formatColumnValue(columns, columns.key[rows[0]], NO_VALUE);
  for (const read of reads) {
    // In a simulated run, a `cas` may have been typed as a `set`, which does not look like a read.
    const verb = read.effect === 'cas' && isSimulatedRun(columns) ? 'succeeded by finding' : 'read';
    const reason = describeThinAirRead(read, writes) ?? describeStaleRead(read, verb, writes, initial);
    if (reason !== undefined) return reason;
  }
  for (const read of reads) {
    const reason = describeReadInversion(read, reads, writes, initial);
    if (reason !== undefined) return reason;
  }
  return describeNoValidOrder(witness);
}

function mapValues({ value, expected, ...rest }: Operation, convert: (text: string) => string): Operation {
  const converted = typeof value === 'string' ? convert(value) : value;
  return { ...rest, value: converted, ...(expected === undefined ? {} : { expected: convert(expected) }) };
}

/**
 * In a witness without overwrites, describes a read that lacks text appended or read before it
 * began.
 */
function describeMissingAppend(witness: readonly Operation[], reads: readonly Operation[]): string | undefined {
  if (witness.some((op) => op.effect === 'write' || op.effect === 'cas')) return undefined;
  for (const read of reads.filter((op) => op.effect === 'read')) {
    const text = String(read.value ?? '');
    const lost = witness.find(
      (op) =>
        op.effect === 'append' &&
        op.status === 'ok' &&
        op.returnRank < read.callRank &&
        !text.includes(String(op.value)),
    );
    if (lost !== undefined)
      return `#${read.id} read a string without ${formatValue(lost.value)}, which #${lost.id} had appended before #${read.id} began`;
    const longer = reads.find(
      (op) => op.effect === 'read' && op.returnRank < read.callRank && !text.startsWith(String(op.value ?? '')),
    );
    if (longer !== undefined)
      return `#${read.id} read a string that does not extend the one #${longer.id} had read before #${read.id} began`;
  }
  return undefined;
}

function describeNoValidOrder(witness: readonly Operation[]): string {
  return `no order of ${formatIds(witness)} is consistent with both their results and their real-time order`;
}

/** The result of a read, or the expected value of a `cas`. */
function observedValue(operation: Operation): Operation['value'] {
  return operation.effect === 'cas' ? (operation.expected ?? null) : operation.value;
}

function describeThinAirRead(read: Operation, writes: readonly Operation[]): string | Explanation | undefined {
  const value = observedValue(read);
  const sources = writes.filter((write) => write !== read && write.value === value);
  if (value === null || sources.some((write) => write.callRank < read.returnRank)) return undefined;
  return sources.length === 0
    ? explainUnsourcedRead(read.id, formatValue(value), 'written')
    : `#${read.id} read ${formatValue(value)} before #${sources[0]?.id} began to write it`;
}

/**
 * Describes a read whose value was overwritten: another write began after all writes of the value
 * had ended, and ended before the read began.
 */
function describeStaleRead(
  read: Operation,
  verb: string,
  writes: readonly Operation[],
  initial: string | null,
): string | undefined {
  const value = observedValue(read);
  const sources = writes.filter((write) => write !== read && write.value === value);
  const lastEnd = sources.reduce((last, write) => Math.max(last, write.returnRank), Number.NEGATIVE_INFINITY);
  const overwrite = writes.find(
    (write) =>
      write !== read &&
      write.value !== value &&
      write.status === 'ok' &&
      write.callRank > lastEnd &&
      write.returnRank < read.callRank,
  );
  if (overwrite === undefined) return undefined;
  const written = overwrite.value ?? initial;
  const action = written === null ? 'had deleted it' : `had written ${formatValue(written)}`;
  return `#${read.id} ${verb} ${formatValue(value ?? initial)} although #${overwrite.id} ${action} before #${read.id} began`;
}

/** Describes a read that returned an older value after another read had returned a newer one. */
function describeReadInversion(
  read: Operation,
  reads: readonly Operation[],
  writes: readonly Operation[],
  initial: string | null,
): string | undefined {
  const old = observedValue(read);
  const earlier = reads.find((other) => {
    const value = observedValue(other);
    if (other.returnRank >= read.callRank || value === old || value === null) return false;
    const oldEnd = writes
      .filter((write) => write.value === old)
      .reduce((last, write) => Math.max(last, write.returnRank), Number.NEGATIVE_INFINITY);
    const sources = writes.filter((write) => write.value === value);
    return sources.length > 0 && sources.every((write) => write.callRank > oldEnd);
  });
  return (
    earlier &&
    `#${read.id} read ${formatValue(old ?? initial)} after #${earlier.id} had read ${formatValue(observedValue(earlier))}, which is newer`
  );
}

function formatValue(value: Operation['value']): string {
  return value === null ? 'no value' : clipInput(String(value), 24);
}

function formatIds(operations: readonly Operation[]): string {
  const ids = operations.slice(0, MAX_LISTED_IDS).map((op) => `#${op.id}`);
  if (operations.length > MAX_LISTED_IDS) ids.push(`${operations.length - MAX_LISTED_IDS} more`);
  return joinWithAnd(ids);
}
