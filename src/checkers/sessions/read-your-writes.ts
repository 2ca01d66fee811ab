import { OK } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import { describePastWrite } from '../shared/format.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE, isWrite, THIN_AIR } from '../shared/reads-from.ts';
import { createSessionModel, NO_GROUP, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { codeRead, formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

/**
 * One process's reads of one value of one key, other than those of its own last write. A write that it has read is older
 * than its own next write, so after each of those, a read of this value needs a new source.
 */
interface Rereads {
  /** The reads that each needed a new source, with the process's last write before them, or `NONE`. */
  readonly reads: { readonly row: number; readonly lastWrite: number }[];
  /** The sources that have been found so far. */
  sources: readonly number[];
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  // One source is as good as another, so they are counted, and no search over assignments is needed.
  groupOf: () => NO_GROUP,
  findViolation(index, group): SessionViolation | undefined {
    const { columns, byProcess } = index;
    const { key, value, status } = columns;
    // `keys` numbers the keys that this process uses, so that the array need not be as long as all keys.
    const keys = new PairInterner();
    const lastOwnWrite = new Int32Array(byProcess.from[group + 1] - byProcess.from[group]).fill(NONE);
    const values = new PairInterner();
    const rereads: Rereads[] = [];
    for (let at = byProcess.from[group]; at < byProcess.from[group + 1]; at++) {
      const row = byProcess.rows[at];
      const k = keys.add(key[row], 0);
      const lastWrite = lastOwnWrite[k];
      if (status[row] === OK && isWrite(columns, row)) lastOwnWrite[k] = row;

      const code = codeRead(columns, row);
      if (!isSuccessfulRead(columns, row) || code === (lastWrite === NONE ? NO_VALUE : value[lastWrite])) continue;
      const ofValue = (rereads[values.add(key[row], code)] ??= { reads: [], sources: [] });
      const { reads } = ofValue;
      if (reads.at(-1)?.lastWrite === lastWrite) continue;

      reads.push({ row, lastWrite });
      // Looking ahead keeps the work linear.
      if (ofValue.sources.length < reads.length) ofValue.sources = listSources(index, row, 2 * reads.length - 1);
      if (ofValue.sources.length < reads.length) return describeViolation(index, ofValue);
    }
    return undefined;
  },
};

/** Up to `limit` sources of the read that may be newer than an own write: other processes' writes, and unknown ones. */
function listSources({ columns, readsFrom }: SessionIndex, row: number, limit: number): readonly number[] {
  const { process, status } = columns;
  const sources: number[] = [];
  let source = readsFrom.source[row];
  for (; source !== THIN_AIR && sources.length < limit; source = readsFrom.next(row, source)) {
    if (source !== INITIAL_STATE && (process[source] !== process[row] || status[source] !== OK)) sources.push(source);
  }
  return sources;
}

/** The last of the `reads` has no source left. */
function describeViolation({ columns, readsFrom }: SessionIndex, { reads, sources }: Rereads): SessionViolation {
  const { id } = columns;
  const { row, lastWrite } = reads[reads.length - 1];
  const earlier = reads.at(-2);
  const read = formatReadValue(columns, row);
  const since = earlier === undefined ? '' : `, after reading ${read} in #${id[earlier.row]}`;
  const rows = [readsFrom.source[row], ...sources, ...reads.flatMap((each) => [each.row, each.lastWrite])];
  return {
    rows: rows.filter((each) => each >= 0),
    reason: `#${id[row]} read ${read} although its own process had ${describePastWrite(columns, lastWrite)} in #${id[lastWrite]}${since}`,
  };
}

/**
 * Read your writes. A read is a successful read, or a successful compare-and-set, which reads its
 * expected value. Its source is a non-failed write or compare-and-set of that key and value, other
 * than a later one of its own process; for nil it may be the initial state. Program order is call
 * order, except that an operation with unknown outcome precedes nothing.
 *
 * A read violates the guarantee if its process wrote the key earlier, in w, and its source is the
 * initial state, an own write before w, or a write that the process had read by the time of w. A
 * read with no possible source is also a violation. Version order is otherwise unknown, so another
 * process's write may be newer. If a value repeats, some assignment of sources must be valid. Real
 * time is ignored.
 */
export const readYourWrites = createSessionModel(guarantee, {
  name: 'read-your-writes',
  aliases: ['ryw', 'read-my-writes'],
  says: 'after a process writes a key, its own reads return that write or a newer one',
  source:
    'Terry, Demers, Petersen, Spreitzer, Theimer & Welch, Session guarantees for weakly consistent replicated data, PDIS 1994, section 3.1; Viotti & Vukolic, ACM Computing Surveys 49(1), 2016',
});
