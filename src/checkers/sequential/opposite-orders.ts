import { type HistoryColumns, OK, READ, WRITE } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';

// Finds two processes that disagree about the order of two writes. If one reads x = 1 and then x = 2, while another
// reads x = 2 and then x = 1, each pair of reads is an observation, and the two are opposite. Operations are named
// by their rows.

/** A larger counterexample has more to it than two opposite orders, and would be slow to search. */
const MAX_ROWS = 8;

/** Two operations of one process, which show that the write `first` took effect before the write `second`. */
interface Observation {
  readonly rows: readonly [earlier: number, later: number];
  readonly first: number;
  readonly second: number;
}

/** Describes a counterexample in which two processes see two writes in opposite orders, if this is one. */
export function describeOppositeOrders(columns: HistoryColumns, witness: readonly number[]): string | undefined {
  const { effect, status, id } = columns;
  const isPlain = (row: number): boolean => status[row] === OK && (effect[row] === READ || effect[row] === WRITE);
  if (witness.length > MAX_ROWS || !witness.every(isPlain)) return undefined;
  const opposite = findOppositeOrders(columns, witness);
  if (opposite === undefined) return undefined;
  const [{ first, second, rows }, other] = opposite;
  const name = (some: readonly number[]): string => some.map((row) => `#${id[row]}`).join(' and ');
  const evidence = `${name(rows)} put ${name([first])} first, but ${name(other.rows)} put ${name([second])} first`;
  return `two processes see the writes ${name([first, second])} in opposite orders: ${evidence}`;
}

/**
 * Two opposite observations by different processes, starting with the one that has the writes in row order. `rows` must
 * be a few successful reads and writes.
 */
export function findOppositeOrders(
  columns: HistoryColumns,
  rows: readonly number[],
): readonly [Observation, Observation] | undefined {
  const { process } = columns;
  const observations = listObservations(columns, rows);
  for (const one of observations) {
    const { first, second } = one;
    const other = observations.find(
      (each) => each.first === second && each.second === first && process[each.rows[0]] !== process[one.rows[0]],
    );
    if (other !== undefined && first < second) return [one, other];
  }
  return undefined;
}

function listObservations(columns: HistoryColumns, witness: readonly number[]): readonly Observation[] {
  const { effect, process, key } = columns;
  const writes = witness.filter((row) => effect[row] === WRITE);
  /** The write that each operation shows to have happened: itself, or the one that it read. */
  const sources = new Map(witness.map((row) => [row, effect[row] === WRITE ? row : findOnlySource(columns, row)]));

  const observationsOf = (earlier: number, later: number): readonly Observation[] => {
    if (process[later] !== process[earlier] || effect[later] !== READ) return [];
    const first = sources.get(earlier);
    const seen = sources.get(later);
    if (typeof first !== 'number' || seen === undefined) return [];

    // A write follows `first` if the later read returned it in place of `first`, or shows that it had not happened yet.
    const replacesFirst = (write: number): boolean => write === seen && key[write] === key[first];
    const isNewerThanSeen = (write: number): boolean =>
      seen === 'initial' || (process[seen] === process[write] && seen < write);
    const isStillMissing = (write: number): boolean => key[write] === key[later] && isNewerThanSeen(write);
    const successors = writes.filter((write) => write !== first && (replacesFirst(write) || isStillMissing(write)));
    return successors.map((second) => ({ rows: [earlier, later], first, second }));
  };
  return witness.flatMap((earlier, i) => witness.slice(i + 1).flatMap((later) => observationsOf(earlier, later)));
}

/** Undefined unless exactly one write, or else only the initial state, can have supplied the read's value. */
export function findOnlySource(
  { effect, key, value, count }: HistoryColumns,
  read: number,
): number | 'initial' | undefined {
  const writes: number[] = [];
  for (let row = 0; row < count; row++)
    if (effect[row] !== READ && key[row] === key[read] && value[row] === value[read]) writes.push(row);
  if (value[read] === NO_VALUE) return writes.length === 0 ? 'initial' : undefined;
  return writes.length === 1 ? writes[0] : undefined;
}
