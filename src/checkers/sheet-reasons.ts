import { groupBy } from '../core/arrays.ts';
import { formatColumnValue, type HistoryColumns, READ } from '../history/columns.ts';
import { NO_KEY } from '../history/formats/sheet/rows.ts';
import type { Verdict } from './model.ts';
import { findOnlySource, findOppositeOrders } from './sequential/opposite-orders.ts';

// Words a checker's counterexample with the clients, keys and values of an exercise sheet: a small history of reads and
// writes in textbook notation, such as `A: W(x)1 R(x)0`. A read's source is the write whose value it returned. A causal
// chain is a path in which each operation is a later one of the same client, or reads from the one before.

type Rows = readonly number[];

/** What a violation of each session guarantee means. */
export const SESSION_VIOLATIONS: Readonly<Record<string, string>> = {
  'read-your-writes': 'a client misses its own write',
  'monotonic-reads': 'a client goes back to an older value',
  'monotonic-writes': "one client's writes are seen out of order",
  'writes-follow-reads': 'a write is seen before a value that its writer had read',
};
const CAUSAL_MODELS = ['causal', 'causal-convergent', 'weak-causal', 'pram'];

const clientOf = ({ dictionary, process }: HistoryColumns, row: number): string =>
  dictionary.text(process[row]) ?? 'nil';
const valueAt = (columns: HistoryColumns, row: number): string =>
  formatColumnValue(columns, columns.key[row], columns.value[row]) ?? 'nil';
const nameOperation = (columns: HistoryColumns, row: number): string =>
  `${clientOf(columns, row)}'s ${labelOperation(columns, row)}`;

/** An operation in the commonest notation, such as `W(x)1`. */
export function labelOperation(columns: HistoryColumns, row: number): string {
  const [verb, key] = [columns.effect[row] === READ ? 'R' : 'W', columns.keys[columns.key[row]]];
  return key === NO_KEY ? `${verb}(${valueAt(columns, row)})` : `${verb}(${key})${valueAt(columns, row)}`;
}

/**
 * Says why a sheet violates `model`, using the first of these that applies:
 * - a read of a value that nothing wrote;
 * - the checker's own reason, unless the model is sequential, causal or a session guarantee;
 * - a read that causally precedes its source;
 * - for a session guarantee, what it forbids;
 * - a read whose source was overwritten in its causal past;
 * - the reads of one client that no order explains, or a disagreement between clients;
 * - the checker's own reason.
 */
export function explainViolation(
  model: string,
  { witness = [], reason = '' }: Verdict,
  columns: HistoryColumns,
): string {
  const reads = witness.filter((row) => columns.effect[row] === READ);
  if (witness.length === 1 && reads.length === 1)
    return `${narrate(columns, reads)}, which no client writes and is not the initial value`;

  const isSessionGuarantee = model in SESSION_VIOLATIONS;
  const hasOwnWording = isSessionGuarantee || model === 'sequential' || CAUSAL_MODELS.includes(model);
  if (!hasOwnWording) return annotateIds(columns, reason);

  const cycle = reads.map((read) => describeCycle(columns, witness, read)).find(Boolean);
  if (cycle !== undefined) return cycle;

  const story = narrate(columns, witness);
  if (isSessionGuarantee) {
    if (hasKnownSources(columns, witness)) return `${SESSION_VIOLATIONS[model]}: ${story}`;
    return `a value has several possible sources, and each choice breaks the guarantee: ${story}`;
  }

  const staleRead = reads.map((read) => describeStaleRead(columns, witness, read)).find(Boolean);
  if (staleRead !== undefined) return staleRead;

  const readers = [...new Set(reads.map((row) => clientOf(columns, row)))];
  if (readers.length === 1) return `no order of the writes explains what ${readers[0]} reads: ${story}`;
  if (model === 'sequential' || model === 'causal-convergent') return describeDisagreement(model, columns, witness);

  const annotated = annotateIds(columns, reason);
  return hasKnownSources(columns, witness) ? `${annotated}; ${story}` : annotated;
}

/** Adds the operation to the first mention of each id, as in `#2 (B's R(x)1)`. In a sheet, an id is the row plus 1. */
function annotateIds(columns: HistoryColumns, reason: string): string {
  const mentioned = new Set<string>();
  return reason.replace(/#(\d+)/g, (mention, id) => {
    if (mentioned.has(mention)) return mention;
    mentioned.add(mention);
    return `${mention} (${nameOperation(columns, Number(id) - 1)})`;
  });
}

/** Explains a violation of a model in which all clients must agree on one order. */
function describeDisagreement(
  model: 'sequential' | 'causal-convergent',
  columns: HistoryColumns,
  witness: Rows,
): string {
  // Causal+ lets clients see writes to different keys in opposite orders.
  const needsOneOrder = model === 'sequential' || new Set(witness.map((row) => columns.key[row])).size === 1;
  const opposite = needsOneOrder ? findOppositeOrders(columns, witness) : undefined;
  if (opposite === undefined) {
    const ordered = model === 'sequential' ? 'operations' : 'writes';
    return `no single order of the ${ordered} explains what all clients read: ${narrate(columns, witness)}`;
  }

  const [one, other] = opposite;
  const writes = `${nameOperation(columns, one.first)} and ${nameOperation(columns, one.second)}`;
  const remark = areConcurrent(columns, one.first, one.second) ? ' (the writes are causally concurrent)' : '';
  return `two clients see ${writes} in opposite orders${remark}: ${narrate(columns, one.rows)}, but ${narrate(columns, other.rows)}`;
}

/** True if each read among `rows` has exactly one possible source. */
const hasKnownSources = (columns: HistoryColumns, rows: Rows): boolean =>
  rows.every((row) => columns.effect[row] !== READ || findOnlySource(columns, row) !== undefined);

/** True if it is certain that no causal chain leads from either operation to the other. */
function areConcurrent(columns: HistoryColumns, a: number, b: number): boolean {
  const rows = [...columns.id.keys()];
  if (!hasKnownSources(columns, rows)) return false;
  return findChain(columns, rows, a, b) === undefined && findChain(columns, rows, b, a) === undefined;
}

/** Names two writes that the readers' causal `views` order differently, which shows that they are concurrent. */
export function describeConcurrentWrites(columns: HistoryColumns, views: readonly Rows[]): string | undefined {
  const rows = [...columns.id.keys()];
  const writes = rows.filter((row) => columns.effect[row] !== READ);
  const allPairs = writes.flatMap((a) => writes.map((b) => [a, b]));
  // Prefer two writes whose opposite orders the reads themselves show.
  const observedPair = findOppositeOrders(columns, rows)?.map(({ first }) => first);
  const pairs = observedPair === undefined ? allPairs : [observedPair, ...allPairs];

  const pair = pairs.find(([a, b]) => {
    const putsAFirst = views.map((view) => view.indexOf(a) < view.indexOf(b));
    return putsAFirst.includes(true) && putsAFirst.includes(false);
  });
  if (pair === undefined) return undefined;
  return `${pair.map((row) => nameOperation(columns, row)).join(' and ')} are concurrent (neither depends on the other)`;
}

/** For example, "A writes x=1; B reads x=1 then y=0". */
function narrate(columns: HistoryColumns, rows: Rows): string {
  const { effect, keys, key } = columns;
  const tell = (row: number, i: number, own: Rows): string => {
    // `NO_KEY` is the key of a sheet that names none, as in `W(1)`.
    const value = keys[key[row]] === NO_KEY ? valueAt(columns, row) : `${keys[key[row]]}=${valueAt(columns, row)}`;
    const verb = effect[row] === READ ? 'reads' : 'writes';
    const repeatsVerb = i > 0 && effect[row] === effect[own[i - 1]];
    return repeatsVerb ? value : `${verb} ${value}`;
  };
  return [...groupBy(rows, (row) => clientOf(columns, row))]
    .map(([client, own]) => `${client} ${own.map(tell).join(' then ')}`)
    .join('; ');
}

/** Describes a causal chain from a read to its own source, if there is one. */
function describeCycle(columns: HistoryColumns, witness: Rows, read: number): string | undefined {
  const source = findOnlySource(columns, read);
  const chain = typeof source === 'number' ? findChain(columns, witness, read, source) : undefined;
  return chain && `${narrate(columns, [read])} before it is written, ${formatChain(columns, chain)}`;
}

/** Describes a causal chain from a read's source, through another write of its key, to the read, if there is one. */
function describeStaleRead(columns: HistoryColumns, witness: Rows, read: number): string | undefined {
  const source = findOnlySource(columns, read);
  if (source === undefined) return undefined;

  for (const write of witness) {
    if (write === source || columns.effect[write] === READ || columns.key[write] !== columns.key[read]) continue;
    const toWrite = source === 'initial' ? [write] : findChain(columns, witness, source, write);
    const toRead = findChain(columns, witness, write, read);
    if (toWrite === undefined || toRead === undefined) continue;
    const chain = formatChain(columns, [...toWrite, ...toRead.slice(1)]);
    return `${narrate(columns, [read])} after ${labelOperation(columns, write)} replaced it, ${chain}`;
  }
  return undefined;
}

const formatChain = (columns: HistoryColumns, chain: Rows): string =>
  `in the causal chain ${chain.map((row) => nameOperation(columns, row)).join(' → ')}`;

/** A shortest causal chain within `rows`, including both ends. */
function findChain(columns: HistoryColumns, rows: Rows, from: number, to: number): Rows | undefined {
  // A breadth-first search. The map is also the queue, since its iterator visits the entries that are added meanwhile.
  const chains = new Map([[from, [from]]]);
  for (const [last, chain] of chains)
    for (const next of rows) {
      const follows = columns.process[next] === columns.process[last] && next > last;
      const readsLast = columns.effect[next] === READ && findOnlySource(columns, next) === last;
      if (!chains.has(next) && (follows || readsLast)) chains.set(next, [...chain, next]);
    }
  return chains.get(to);
}
