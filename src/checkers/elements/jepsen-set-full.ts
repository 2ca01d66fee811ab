import { ADD, APPEND, FAIL, type HistoryColumns, isRecordedRun, NEVER } from '../../history/columns.ts';
import {
  type ConsistencyModel,
  combineKeyFindings,
  type Finding,
  type KeyFinding,
  type Metric,
  type MissedWrite,
} from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { formatRowValue } from '../shared/format.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { buildElementIndex, type ElementIndex, findLastMissingReads, NONE } from './element-index.ts';

/** A key's lost elements, and the number in each other category. */
interface Tally {
  readonly lost: number[];
  stale: number;
  neverRead: number;
  stable: number;
  duplicated: number;
  readonly unexpected: number;
  /** The one that the finding reports. */
  firstDuplicated: number | undefined;
}

/**
 * Classifies every element added to a set or list, following Jepsen's `set-full` checker. For an
 * element e, over the successful reads of its key:
 * - known(e) is the earliest return of an acknowledged add of e or of a read containing e, if any.
 * - missed(e) is the last-called read that began after known(e) and lacks e. shown(e) is the
 *   last-called read that contains e.
 * - Lost: missed(e) exists, and shown(e) does not or was called earlier. Stable: not lost, and
 *   shown(e) exists. Stale: stable, and missed(e) exists. Never read: neither lost nor stable.
 * - Duplicated: a read contains e more than once or, in a list, more often than there are
 *   non-failed appends of e.
 * - Unexpected: a read contains e although no non-failed add of e began before the read returned
 *   (counted once per read).
 *
 * For example, after an acknowledged add of 1, the successive reads [1], [] lose it, whereas [], [1] make it stable and
 * stale.
 *
 * A key is invalid if an element is lost, duplicated or unexpected, undecided if it has elements
 * but no stable one, and otherwise valid. Elements that may have been removed can only be
 * duplicated or unexpected.
 *
 * Unlike Jepsen's checker, this one counts elements with multiplicity above 1, reports elements
 * that were never added, and does not let a read that began before known(e) make e unstable. It
 * checks neither agreement between replicas (see `convergence`) nor list order.
 */
export const setFullModel: ConsistencyModel = {
  name: 'set-full',
  aliases: [],
  says: 'no added element is permanently lost or duplicated, and every element read was added',
  source: 'Jepsen, checker set-full (jepsen.checker), which Maelstrom uses for broadcast and g-set',
  implies: [],
  eventual: true,
  dataTypes: ['set', 'list'],
  *check({ columns }) {
    const index = yield* buildElementIndex(columns, new Uint8Array(columns.keys.length).fill(1));
    const known = knownRanks(columns, index);
    const missed = yield* findLastMissingReads(columns, index, known);
    const tallies = tallyElements(columns, index, missed);
    const findings = tallies.map((tally, k): KeyFinding => {
      const operations = index.rowsByKey.from[k + 1] - index.rowsByKey.from[k];
      return { key: k, operations, ...judgeKey(columns, index, missed, tally, k) };
    });
    const verdict = { ...combineKeyFindings(findings), figures: metricsOf(tallies) };

    const hasWrongElement = tallies.some(({ duplicated, unexpected }) => duplicated + unexpected > 0);
    if (verdict.valid !== false || hasWrongElement || !isRecordedRun(columns)) return verdict;
    const toMissedWrite = (e: number): MissedWrite => ({
      row: index.acked[e] === NONE ? index.added[e] : index.acked[e],
      finding: lostElementFinding(columns, index, e, missed[e]),
    });
    return { ...verdict, missed: tallies.flatMap(({ lost }) => lost.map(toMissedWrite)) };
  },
};

/** The event rank at which each element was first acknowledged or read, or `NEVER`. */
function knownRanks({ ret }: HistoryColumns, { size, acked, firstRead }: ElementIndex): Int32Array {
  const known = new Int32Array(size).fill(NEVER);
  for (let e = 0; e < size; e++) {
    for (const row of [acked[e], firstRead[e]]) if (row !== NONE) known[e] = Math.min(known[e], ret[row]);
  }
  return known;
}

function tallyElements({ keys }: HistoryColumns, index: ElementIndex, missed: Int32Array): readonly Tally[] {
  const tallies = keys.map(
    (_, k): Tally => ({
      lost: [],
      stale: 0,
      neverRead: 0,
      stable: 0,
      duplicated: 0,
      unexpected: index.unexpectedCount[k],
      firstDuplicated: undefined,
    }),
  );
  for (let e = 0; e < index.size; e++) {
    const tally = tallies[index.key[e]];
    if (index.duplicateRead[e] !== NONE) {
      tally.duplicated++;
      tally.firstDuplicated ??= e;
    }
    if (index.removed[e] === 1) continue;

    // Rows are in call order, and `NONE` is below them all.
    const missingRead = missed[e];
    const shown = index.lastRead[e];
    if (missingRead > shown) {
      tally.lost.push(e);
    } else if (shown === NONE) {
      tally.neverRead++;
    } else {
      tally.stable++;
      if (missingRead !== NONE) tally.stale++;
    }
  }
  return tallies;
}

function judgeKey(columns: HistoryColumns, index: ElementIndex, missed: Int32Array, tally: Tally, k: number): Finding {
  const { firstDuplicated } = tally;
  const firstLost = tally.lost.at(0);
  if (tally.unexpected > 0) return unexpectedElementFinding(columns, index, k);
  if (firstDuplicated !== undefined) return duplicateFinding(columns, index, firstDuplicated);
  if (firstLost !== undefined) return lostElementFinding(columns, index, firstLost, missed[firstLost]);
  if (tally.neverRead > 0 && tally.stable === 0)
    return { valid: 'undecided', reason: 'no read returned any element, but none was required to' };
  return { valid: true };
}

function unexpectedElementFinding({ id, dictionary }: HistoryColumns, index: ElementIndex, k: number): Finding {
  const read = index.unexpectedRead[k];
  const code = index.unexpectedCode[k];
  const element = dictionary.text(code) ?? 'no value';
  const e = index.pairs.find(k, code);
  if (e < 0) return { valid: false, witness: [read], ...explainUnsourcedRead(id[read], element, 'added') };

  const add = index.added[e];
  const reason = `#${id[read]} read ${element} before #${id[add]} began to add it`;
  return { valid: false, witness: sortedUniqueRows([read, add]), reason };
}

/**
 * Shows that the element was known by its acknowledgement if that preceded the read, and otherwise by an earlier read.
 */
function lostElementFinding(columns: HistoryColumns, index: ElementIndex, e: number, missingRead: number): Finding {
  const { id, effect, call, ret } = columns;
  const [add, acked, firstRead] = [index.added[e], index.acked[e], index.firstRead[e]];
  const describe = (update: number, evidence: string): string =>
    `#${id[missingRead]} does not show ${formatRowValue(columns, update)}, which ${evidence} before #${id[missingRead]} began, and no later read shows it`;

  if (acked !== NONE && ret[acked] < call[missingRead]) {
    const verb = effect[add] === ADD ? 'added' : 'appended';
    const reason = describe(acked, `#${id[acked]} had ${verb}`);
    return { valid: false, witness: sortedUniqueRows([acked, missingRead]), reason };
  }

  const reason = describe(add, `#${id[firstRead]} had read`);
  return { valid: false, witness: sortedUniqueRows([add, firstRead, missingRead]), reason };
}

function duplicateFinding(columns: HistoryColumns, index: ElementIndex, e: number): Finding {
  const read = index.duplicateRead[e];
  const add = index.added[e];
  const adds = columns.effect[add] === ADD ? [add] : appendsOf(columns, add);
  const allowed = index.maxOccurrences[e];
  const frequency = allowed === 1 ? 'more than once' : `more than the ${allowed} times it was appended`;
  const reason = `#${columns.id[read]} read ${formatRowValue(columns, add)} ${frequency}`;
  return { valid: false, witness: sortedUniqueRows([...adds, read]), reason };
}

/**
 * All appends of an element that may have taken effect. Each allows one more occurrence in the
 * list.
 */
function appendsOf({ count, effect, status, key, value }: HistoryColumns, add: number): number[] {
  const adds: number[] = [];
  for (let i = add; i < count; i++)
    if (effect[i] === APPEND && status[i] !== FAIL && key[i] === key[add] && value[i] === value[add]) adds.push(i);
  return adds;
}

function metricsOf(tallies: readonly Tally[]): readonly Metric[] {
  const metric = (name: string, of: (tally: Tally) => number): Metric => ({
    name,
    value: tallies.reduce((sum, tally) => sum + of(tally), 0),
    unit: 'elements',
  });
  return [
    metric('lost', ({ lost }) => lost.length),
    metric('stale', ({ stale }) => stale),
    metric('never-read', ({ neverRead }) => neverRead),
    metric('stable', ({ stable }) => stable),
    metric('duplicated', ({ duplicated }) => duplicated),
    metric('unexpected', ({ unexpected }) => unexpected),
  ];
}
