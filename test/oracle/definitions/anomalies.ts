import { APPEND, FAIL, OK, READ } from '../../../src/history/columns.ts';
import type { History, MicroOp, Op, OpValue } from '../history.ts';

/**
 * The non-cyclic anomalies of a transaction history: those a checker `must` report, and those it
 * `may` report because another anomaly also accounts for them. See Adya, Weak Consistency, MIT
 * 1999, section 4.2; Kingsbury & Alvaro, PVLDB 14(3), 2020, sections 4 and 6.
 */
export interface ExpectedAnomalies {
  readonly must: ReadonlySet<string>;
  readonly may: ReadonlySet<string>;
}

export const NON_CYCLIC_ANOMALIES = [
  ...['internal', 'future-read', 'garbage-read', 'G1a', 'dirty-update'],
  ...['duplicate-elements', 'incompatible-order', 'G1b'],
] as const;

/** A micro-operation with its transaction and its index in that transaction. */
interface Access extends MicroOp {
  readonly op: Op;
  readonly at: number;
}

const listOf = (value: OpValue): readonly string[] => (Array.isArray(value) ? (value as readonly string[]) : []);
const startsWith = (long: readonly string[], short: readonly string[]): boolean =>
  short.every((item, i) => long[i] === item);

export function findNonCyclicAnomalies(history: History): ExpectedAnomalies {
  const must = new Set<string>();
  const may = new Set<string>();
  const lists = history.type === 'list-append';
  for (const key of [0, 1, 2]) {
    const all = history.ops
      .flatMap((op) => op.micro.map((item, at): Access => ({ ...item, op, at })))
      .filter((item) => item.key === key);
    const writes = all.filter(({ f, op }) => f !== READ && op.status !== FAIL);
    const aborted = all.filter(({ f, op }) => f !== READ && op.status === FAIL);
    const reads = all.filter(({ f, op }) => f === READ && op.status === OK);
    const values = writes.map(({ value }) => value);
    const distinct = new Set(values).size === values.length && !values.includes(null);
    for (const read of reads) {
      const found = lists ? listOf(read.value) : read.value === null ? [] : [read.value as string];
      for (const item of found)
        if (!values.includes(item)) must.add(aborted.some(({ value }) => value === item) ? 'G1a' : 'garbage-read');
      if (distinct) (lists ? checkListRead : checkRegisterRead)(read, all, writes, must);
    }
    if (distinct && lists) compareListReads(reads, writes, aborted, must, may);
  }
  return { must, may };
}

/** Returns the accesses before a read, and the writes after it, in the same transaction. */
function sameTxnAccesses(
  read: Access,
  all: readonly Access[],
): { readonly before: readonly Access[]; readonly laterWrites: readonly Access[] } {
  const same = all.filter(({ op }) => op === read.op);
  return {
    before: same.filter(({ at }) => at < read.at),
    laterWrites: same.filter(({ at, f }) => at > read.at && f !== READ),
  };
}

/** Whether a read observed a value that the writing transaction later overwrote (G1b). */
const isIntermediate = (read: Access, last: OpValue, writes: readonly Access[]): boolean =>
  writes.some(
    (write) =>
      write.value === last && write.op !== read.op && writes.some(({ op, at }) => op === write.op && at > write.at),
  );

function checkRegisterRead(read: Access, all: readonly Access[], writes: readonly Access[], must: Set<string>): void {
  const { before, laterWrites } = sameTxnAccesses(read, all);
  const last = before.at(-1);
  if (last !== undefined && last.value !== read.value) must.add('internal');
  if (read.value !== null && laterWrites.some(({ value }) => value === read.value)) must.add('future-read');
  if (read.value !== null && isIntermediate(read, read.value, writes)) must.add('G1b');
}

function checkListRead(read: Access, all: readonly Access[], writes: readonly Access[], must: Set<string>): void {
  const { before } = sameTxnAccesses(read, all);
  const found = listOf(read.value);
  const last = before.findLastIndex(({ f }) => f === READ);
  const appended = before.slice(last + 1).map(({ value }) => value as string);
  const start =
    last < 0 ? found.slice(0, Math.max(0, found.length - appended.length)) : listOf((before[last] as Access).value);
  if (found.join(' ') !== [...start, ...appended].join(' ')) must.add('internal');
  if (found.length > 0 && isIntermediate(read, found.at(-1) as string, writes)) must.add('G1b');
}

/** Finds anomalies by comparing the reads of a list with each other and with the appends. */
function compareListReads(
  reads: readonly Access[],
  writes: readonly Access[],
  aborted: readonly Access[],
  must: Set<string>,
  may: Set<string>,
): void {
  const lists = reads.map(({ value }) => listOf(value));
  const longest = lists.reduce((best, item) => (item.length > best.length ? item : best), []);
  const readsDisagree = lists.some((item) => !startsWith(longest, item));
  const isWritten = (item: string): boolean => writes.some(({ value }) => value === item);
  if (readsDisagree) must.add('incompatible-order');
  for (const a of writes)
    for (const b of writes) {
      if (a.f !== APPEND || a.op !== b.op || a.at >= b.at || !longest.includes(b.value as string)) continue;
      const position = longest.indexOf(a.value as string);
      if (position < 0 || position > longest.indexOf(b.value as string))
        (readsDisagree ? may : must).add('incompatible-order');
    }
  for (const read of reads) {
    const found = listOf(read.value);
    const duplicates = found.filter((item, i) => found.indexOf(item) < i);
    if (duplicates.length > 0) (duplicates.some(isWritten) ? must : may).add('duplicate-elements');
    const later = writes.some(({ op, at, value }) => op === read.op && at > read.at && found.includes(value as string));
    if (later) (readsDisagree ? may : must).add('future-read');
  }
  const dirty = longest.findIndex((item) => !isWritten(item) && aborted.some(({ value }) => value === item));
  const committedAfter = longest.some((item, i) => i > dirty && isWritten(item) && longest.indexOf(item) === i);
  // A dirty update is ambiguous if reads disagree, since the checker may pick another longest read,
  // or if a duplicated element may come from an aborted transaction.
  const ambiguous = longest.some((item, i) => longest.indexOf(item) < i && aborted.some(({ value }) => value === item));
  if (readsDisagree || ambiguous) may.add('dirty-update');
  else if (dirty >= 0 && committedAfter) must.add('dirty-update');
}
