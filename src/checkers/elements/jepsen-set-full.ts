import { ADD, APPEND, FAIL, type HistoryColumns, NEVER } from '../../history/columns.ts';
import { type ConsistencyModel, combineKeyFindings, type KeyFinding, type Metric } from '../model.ts';
import { explainUnsourcedRead } from '../shared/explanation.ts';
import { formatRowValue } from '../shared/format.ts';
import { sortedUniqueRows } from '../shared/rows.ts';
import { buildElementIndex, type ElementIndex, findLastMissingReads } from './element-index.ts';

/** The number of a key's elements in each category. */
interface Tally {
  lost: number;
  stale: number;
  neverRead: number;
  stable: number;
  duplicated: number;
  readonly unexpected: number;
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
    const tallies = columns.keys.map(
      (_, k): Tally => ({ lost: 0, stale: 0, neverRead: 0, stable: 0, duplicated: 0, unexpected: index.phantoms[k] }),
    );
    // For each key an element that was lost, and one that was duplicated.
    const lost: number[] = [];
    const duplicated: number[] = [];
    for (let e = 0; e < index.size; e++) {
      const k = index.key[e];
      const tally = tallies[k];
      if (index.duplicateRead[e] !== -1) {
        tally.duplicated++;
        duplicated[k] ??= e;
      }
      if (index.removed[e] === 1) continue;
      const missingRead = missed[e];
      const shown = index.lastRead[e];
      if (missingRead > shown) {
        tally.lost++;
        lost[k] ??= e;
      } else if (shown === -1) tally.neverRead++;
      else {
        tally.stable++;
        if (missingRead !== -1) tally.stale++;
      }
    }
    const findings = tallies.map((tally, k): KeyFinding => {
      const operations = index.rowsByKey.from[k + 1] - index.rowsByKey.from[k];
      return { key: k, operations, ...keyResult(columns, index, missed, tally, k, lost[k], duplicated[k]) };
    });
    return { ...combineKeyFindings(findings), figures: metricsOf(tallies) };
  },
};

/** The event rank at which each element was first acknowledged or read, or `NEVER`. */
function knownRanks({ ret }: HistoryColumns, { size, acked, firstRead }: ElementIndex): Int32Array {
  const known = new Int32Array(size).fill(NEVER);
  for (let e = 0; e < size; e++) {
    for (const row of [acked[e], firstRead[e]]) if (row !== -1) known[e] = Math.min(known[e], ret[row]);
  }
  return known;
}

type KeyResult = Omit<KeyFinding, 'key' | 'operations'>;

function keyResult(
  columns: HistoryColumns,
  index: ElementIndex,
  missed: Int32Array,
  tally: Tally,
  k: number,
  lost?: number,
  duplicated?: number,
): KeyResult {
  const { id, dictionary, effect } = columns;
  if (tally.unexpected > 0) {
    const read = index.phantom[k];
    const code = index.phantomCode[k];
    const e = index.pairs.find(k, code);
    const late = index.added[e];
    const element = dictionary.text(code) ?? 'no value';
    const readText = `#${id[read]} read ${element}`;
    if (late === undefined)
      return { valid: false, witness: [read], ...explainUnsourcedRead(id[read], element, 'added') };
    return {
      valid: false,
      witness: sortedUniqueRows([read, late]),
      reason: `${readText} before #${id[late]} began to add it`,
    };
  }
  if (duplicated !== undefined) {
    const read = index.duplicateRead[duplicated];
    const add = index.added[duplicated];
    return {
      valid: false,
      witness: sortedUniqueRows([...(effect[add] === ADD ? [add] : appendsOf(columns, add)), read]),
      reason: describeDuplicate(columns, index, duplicated, read),
    };
  }
  if (lost !== undefined) {
    const missingRead = missed[lost];
    const [add, acked, first] = [index.added[lost], index.acked[lost], index.firstRead[lost]];
    // Cite the acknowledgement as evidence if it preceded the read; otherwise cite an earlier read
    // of the element.
    const byAck = columns.ret[acked] < columns.call[missingRead];
    const verb = effect[add] === ADD ? 'added' : 'appended';
    const reason = byAck
      ? `#${id[missingRead]} does not show ${formatRowValue(columns, acked)}, which #${id[acked]} had ${verb} before #${id[missingRead]} began, and no later read shows it`
      : `#${id[missingRead]} does not show ${formatRowValue(columns, add)}, which #${id[first]} had read before #${id[missingRead]} began, and no later read shows it`;
    return {
      valid: false,
      witness: sortedUniqueRows(byAck ? [acked, missingRead] : [add, first, missingRead]),
      reason,
    };
  }
  const checkedCount = tally.stable + tally.neverRead;
  if (checkedCount > 0 && tally.stable === 0)
    return { valid: 'undecided', reason: 'no read returned any element, but none was required to' };
  return { valid: true };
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

function describeDuplicate(
  columns: HistoryColumns,
  { maxOccurrences, added }: ElementIndex,
  e: number,
  read: number,
): string {
  const frequency =
    maxOccurrences[e] === 1 ? 'more than once' : `more than the ${maxOccurrences[e]} times it was appended`;
  return `#${columns.id[read]} read ${formatRowValue(columns, added[e])} ${frequency}`;
}

function metricsOf(tallies: readonly Tally[]): readonly Metric[] {
  const metric = (name: string, of: (tally: Tally) => number): Metric => ({
    name,
    value: tallies.reduce((sum, tally) => sum + of(tally), 0),
    unit: 'elements',
  });
  return [
    metric('lost', ({ lost }) => lost),
    metric('stale', ({ stale }) => stale),
    metric('never-read', ({ neverRead }) => neverRead),
    metric('stable', ({ stable }) => stable),
    metric('duplicated', ({ duplicated }) => duplicated),
    metric('unexpected', ({ unexpected }) => unexpected),
  ];
}
