import { CAS, formatColumnValue, type HistoryColumns, OK } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE, isWrite, THIN_AIR } from '../shared/reads-from.ts';
import { createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';

/** Formats the value that a read or compare-and-set observed. */
export function formatReadValue(columns: HistoryColumns, row: number): string {
  const { effect, key, value, expected } = columns;
  const code = effect[row] === CAS ? expected[row] : value[row];
  return formatColumnValue(columns, key[row], code) ?? 'no value';
}

function formatWrittenValue(columns: HistoryColumns, row: number): string {
  return formatColumnValue(columns, columns.key[row], columns.value[row]) ?? 'nothing';
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  // Reads are checked independently against all their sources, so no search over assignments is
  // needed.
  groupOf: () => -1,
  findViolation(observations, group): SessionViolation | undefined {
    const { columns, rows, readsFrom } = observations;
    const { key, id, status } = columns;
    const keys = new PairInterner();
    const lastOwnWrite = new Int32Array(rows.from[group + 1] - rows.from[group]).fill(-1);
    for (let at = rows.from[group]; at < rows.from[group + 1]; at++) {
      const row = rows.rows[at];
      const k = keys.add(key[row], 0);
      const last = lastOwnWrite[k];
      if (last >= 0 && isSuccessfulRead(columns, row) && !maySeeOwnWrite(observations, row, last)) {
        const older = readsFrom.source[row];
        const reason = `#${id[row]} read ${formatReadValue(columns, row)} although its own process had written ${formatWrittenValue(columns, last)} in #${id[last]}`;
        return { rows: older < 0 ? [last, row] : [older, last, row], reason };
      }
      if (status[row] === OK && isWrite(columns, row)) lastOwnWrite[k] = row;
    }
    return undefined;
  },
};

/**
 * True if some possible source of the read need not be older than the process's last write: that
 * write itself, another process's write, or an own write with unknown outcome.
 */
function maySeeOwnWrite({ columns, readsFrom }: SessionIndex, row: number, last: number): boolean {
  const { process, status } = columns;
  for (let source = readsFrom.source[row]; source !== THIN_AIR; source = readsFrom.next(row, source)) {
    if (source === INITIAL_STATE) continue;
    if (process[source] !== process[row] || source >= last || status[source] !== OK) return true;
  }
  return false;
}

/**
 * Read your writes. A read is a successful read, or a successful compare-and-set, which reads its
 * expected value. Its source is a non-failed write or compare-and-set of that key and value, other
 * than a later one of its own process; for nil it may be the initial state. Program order is call
 * order, except that an operation with unknown outcome precedes nothing.
 *
 * A read violates the guarantee if its process wrote the key earlier, in w, and its source is the
 * initial state or an own write before w. A read with no possible source is also a violation.
 * Version order is unknown, so another process's write may always be newer, and reads need not
 * agree on an order. If a value repeats, any of its writes may be the source. Real time is ignored.
 */
export const readYourWrites = createSessionModel(guarantee, {
  name: 'read-your-writes',
  aliases: ['ryw', 'read-my-writes'],
  says: 'after a process writes a key, its own reads return that write or a newer one',
  source:
    'Terry, Demers, Petersen, Spreitzer, Theimer & Welch, Session guarantees for weakly consistent replicated data, PDIS 1994, section 3.1; Viotti & Vukolic, ACM Computing Surveys 49(1), 2016',
});
