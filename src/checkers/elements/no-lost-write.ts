import { formatCount } from '../../core/text.ts';
import { ADD, type HistoryColumns, isRecordedRun, NEVER, OK, READ } from '../../history/columns.ts';
import {
  type CheckProgress,
  type ConsistencyModel,
  combineKeyFindings,
  type Finding,
  type KeyFinding,
  type Metric,
  type MissedWrite,
} from '../model.ts';
import { describePastWrite, formatRowValue } from '../shared/format.ts';
import { mayHaveWritten, withEmptyStringAsNil } from '../shared/reads-from.ts';
import { groupRowsByKey, sortedUniqueRows } from '../shared/rows.ts';
import { keysWithStringAppends, STRING_APPENDS_UNDECIDED } from '../shared/string-appends.ts';
import { WriteIndex } from '../staleness/write-index.ts';
import { buildElementIndex, type ElementIndex, findLastMissingReads, NONE } from './element-index.ts';

/** For each key, the number of lost writes and a finding about one of them. */
interface Losses {
  readonly count: Int32Array;
  readonly finding: (Finding | undefined)[];
  /** In a simulated run, every lost element, and the last lost write of each register. */
  readonly missed: MissedWrite[] | undefined;
}

/**
 * Checks, per key, that no acknowledged write is permanently lost.
 *
 * Registers and string maps: a write is any write or compare-and-set that did not fail; one with
 * unknown outcome never returns. Let r0 be the key's last-called successful read, and the tail be
 * all its successful reads that returned after r0 began, including r0. A read reflects a write w if
 * some write of the returned value began before the read returned and did not return before w began
 * (so it is w or may follow w). The initial value reflects no write. An acknowledged write is lost
 * if it returned before r0 began and no read in the tail reflects it. A stale read that precedes or
 * overlaps a fresh last read is therefore not a loss. For example, "write 1, write 2, read 1" loses the write of 2, but
 * "write 1, write 2, read 1, read 2" loses nothing.
 *
 * A key with string appends is undecided and is not counted.
 *
 * Sets and lists: an element is lost if it is missing from a successful read that began after its
 * first acknowledged add returned, and from every later read. Elements that may have been removed
 * are skipped.
 *
 * Any loss makes the history invalid, and the `lost` metric counts the writes or elements. A loss
 * is undetectable if no read follows it, or if a concurrent or later write masks it.
 */
export const noLostWrite: ConsistencyModel = {
  name: 'no-lost-write',
  aliases: ['no-lost-writes', 'durable'],
  says: 'no acknowledged write is permanently lost: the final reads return it, or a write that may have followed it',
  source:
    'Jepsen, checkers set and set-full (lost: acknowledged, and missing from the last reads), extended to registers',
  implies: [],
  eventual: true,
  dataTypes: ['register', 'cas-register', 'kv', 'set', 'list'],
  *check({ columns: recorded, types }) {
    const columns = withEmptyStringAsNil(recorded, types);
    const hasAppends = keysWithStringAppends(columns, types);
    const isCollection = Uint8Array.from(types, ({ name }) => (name === 'set' || name === 'list' ? 1 : 0));
    const hasCollections = isCollection.includes(1);
    const hasRegisters = isCollection.includes(0);

    const losses: Losses = {
      count: new Int32Array(columns.keys.length),
      finding: columns.keys.map(() => undefined),
      missed: isRecordedRun(columns) ? [] : undefined,
    };
    if (hasCollections) yield* findLostElements(columns, isCollection, losses);
    if (hasRegisters) yield* findLostWrites(columns, (k) => isCollection[k] === 0 && hasAppends[k] === 0, losses);

    const { from } = groupRowsByKey(columns);
    const keys = columns.keys.map((_, k): KeyFinding => {
      const finding: Finding = hasAppends[k] === 1 ? STRING_APPENDS_UNDECIDED : (losses.finding[k] ?? { valid: true });
      return { key: k, operations: from[k + 1] - from[k], ...finding };
    });
    const verdict = combineKeyFindings(keys);

    const lost = losses.count.reduce((sum, count) => sum + count, 0);
    const figures: Metric[] = [{ name: 'lost', value: lost, unit: hasRegisters ? 'operations' : 'elements' }];
    const { missed } = losses;
    if (verdict.valid === false && missed !== undefined) return { ...verdict, figures, missed };
    const caveat = verdict.valid === true ? describeUnreadWrites(columns) : undefined;
    return caveat === undefined ? { ...verdict, figures } : { ...verdict, reason: caveat, figures };
  },
};

/** Names the acknowledged writes that no successful read of their key follows, if there are any. */
function describeUnreadWrites(columns: HistoryColumns): string | undefined {
  const { count, effect, status, key, call, ret, keys, id } = columns;
  const lastReadCall = new Int32Array(keys.length).fill(-1);
  for (let i = 0; i < count; i++) if (effect[i] === READ && status[i] === OK) lastReadCall[key[i]] = call[i];

  let unread = 0;
  let lastUnread = NONE;
  for (let i = 0; i < count; i++) {
    if (status[i] !== OK || !mayHaveWritten(columns, i) || ret[i] <= lastReadCall[key[i]]) continue;
    unread++;
    lastUnread = i;
  }
  if (unread === 0) return undefined;
  const others = unread === 1 ? '' : ` or ${formatCount(unread - 1, 'earlier write')}`;
  return `no read followed the write #${id[lastUnread]}${others}, so a loss would not show`;
}

function* findLostWrites(
  columns: HistoryColumns,
  isSelected: (key: number) => boolean,
  losses: Losses,
): Generator<CheckProgress, void> {
  const { count, effect, status, key, call, ret, keys } = columns;
  // Each key's last read (rows are in call order). An unread key defaults to row 0, before which no
  // write has returned.
  const lastRead = new Int32Array(keys.length);
  for (let i = 0; i < count; i++) if (effect[i] === READ && status[i] === OK) lastRead[key[i]] = i;
  yield { done: 0, of: count };
  const writes = new WriteIndex(columns);
  yield { done: count >> 1, of: count };

  const latestSource = findLatestSources(columns, writes, lastRead);
  const lastLost = new Map<number, number>();
  for (let i = 0; i < count; i++) {
    const k = key[i];
    const isAcknowledgedWrite = status[i] === OK && mayHaveWritten(columns, i);
    if (!isSelected(k) || !isAcknowledgedWrite || ret[i] > call[lastRead[k]]) continue;

    const source = latestSource[k];
    const isReflected = source !== NONE && ret[source] > call[i];
    if (isReflected) continue;
    losses.count[k]++;
    lastLost.set(k, i);
  }

  for (const [k, row] of lastLost) {
    const finding = lostWriteFinding(columns, writes, row, lastRead[k]);
    losses.finding[k] = finding;
    losses.missed?.push({ row, finding });
  }
}

/**
 * For each key, the last-returning write that a read in the tail may have observed, or `NONE`. The tail reflects
 * exactly the writes that began before this one returned.
 */
function findLatestSources(columns: HistoryColumns, writes: WriteIndex, lastRead: Int32Array): Int32Array {
  const { count, effect, status, key, value, call, ret, keys } = columns;
  const latestSource = new Int32Array(keys.length).fill(NONE);
  for (let i = 0; i < count; i++) {
    const k = key[i];
    if (effect[i] !== READ || status[i] !== OK || ret[i] < call[lastRead[k]]) continue;
    const source = writes.latestBefore(k, value[i], ret[i]);
    if (source >= 0 && (latestSource[k] === NONE || ret[source] > ret[latestSource[k]])) latestSource[k] = source;
  }
  return latestSource;
}

/**
 * Reports a lost write. The counterexample is that write, the key's last read and the newest write
 * that the read could have observed.
 */
function lostWriteFinding(columns: HistoryColumns, writes: WriteIndex, write: number, read: number): Finding {
  const { id, value, key, ret } = columns;
  const source = writes.latestBefore(key[read], value[read], ret[read]);
  const reason =
    `#${id[read]}, the last read, found ${formatRowValue(columns, read)} although #${id[write]} had ` +
    `${describePastWrite(columns, write)} earlier; no final read reflects that write or a later one`;
  return { valid: false, witness: sortedUniqueRows([source, write, read]), reason };
}

function* findLostElements(
  columns: HistoryColumns,
  selected: Uint8Array,
  losses: Losses,
): Generator<CheckProgress, void> {
  const index = yield* buildElementIndex(columns, selected);
  // An element counts as present once it is acknowledged, unless it may have been removed.
  const known = Int32Array.from(index.acked, (row, e) =>
    row === NONE || index.removed[e] === 1 ? NEVER : columns.ret[row],
  );
  const missed = yield* findLastMissingReads(columns, index, known);

  for (let e = 0; e < index.size; e++) {
    // Rows are in call order, and `NONE` is below them all.
    const isLost = missed[e] > index.lastRead[e];
    if (!isLost) continue;
    const k = index.key[e];
    losses.count[k]++;
    losses.finding[k] ??= lostElementFinding(columns, index, e, missed[e]);
    losses.missed?.push({ row: index.acked[e], finding: lostElementFinding(columns, index, e, missed[e]) });
  }
}

function lostElementFinding(columns: HistoryColumns, index: ElementIndex, e: number, missed: number): Finding {
  const { id, effect } = columns;
  const add = index.acked[e];
  const verb = effect[add] === ADD ? 'added' : 'appended';
  const reason = `#${id[add]} had ${verb} ${formatRowValue(columns, add)} before #${id[missed]} began, and neither that read nor a later one shows it`;
  return { valid: false, witness: sortedUniqueRows([add, missed]), reason };
}
