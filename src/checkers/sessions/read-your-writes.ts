import { formatColumnValue, type HistoryColumns, OK } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE, isWrite, THIN_AIR } from '../shared/reads-from.ts';
import { createSessionModel, NO_GROUP, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

function formatWrittenValue(columns: HistoryColumns, row: number): string {
  return formatColumnValue(columns, columns.key[row], columns.value[row]) ?? 'nothing';
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  // Reads are checked independently against all their sources, so no search over assignments is
  // needed.
  groupOf: () => NO_GROUP,
  findViolation(index, group): SessionViolation | undefined {
    const { columns, byProcess, readsFrom } = index;
    const { key, id, status } = columns;
    // `keys` numbers the keys that this process uses, so that the array need not be as long as all keys.
    const keys = new PairInterner();
    const lastOwnWrite = new Int32Array(byProcess.from[group + 1] - byProcess.from[group]).fill(NONE);
    for (let at = byProcess.from[group]; at < byProcess.from[group + 1]; at++) {
      const row = byProcess.rows[at];
      const k = keys.add(key[row], 0);
      const last = lastOwnWrite[k];
      if (last !== NONE && isSuccessfulRead(columns, row) && !maySeeOwnWrite(index, row, last)) {
        const older = readsFrom.source[row];
        const reason = `#${id[row]} read ${formatReadValue(columns, row)} although its own process had written ${formatWrittenValue(columns, last)} in #${id[last]}`;
        return { rows: older === INITIAL_STATE ? [last, row] : [older, last, row], reason };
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
