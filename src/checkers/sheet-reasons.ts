import { groupBy } from '../core/arrays.ts';
import { formatColumnValue, type HistoryColumns, READ } from '../history/columns.ts';
import { NO_KEY } from '../history/formats/sheet/rows.ts';
import type { Verdict } from './model.ts';
import { findOnlySource, findOppositeOrders } from './sequential/opposite-orders.ts';

// Words a checker's counterexample with the clients, keys and values of an exercise sheet.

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

/** Says why a sheet violates `model`. */
export function explainViolation(
  model: string,
  { witness = [], reason = '' }: Verdict,
  columns: HistoryColumns,
): string {
  const reads = witness.filter((row) => columns.effect[row] === READ);
  const mentioned = new Set<string>();
  const annotated = reason.replace(/#(\d+)/g, (id, n) => {
    if (mentioned.has(id)) return id;
    mentioned.add(id);
    return `${id} (${nameOperation(columns, Number(n) - 1)})`;
  });
  if (witness.length === 1 && reads.length === 1)
    return `${narrate(columns, reads)}, which no client writes and is not the initial value`;
  const isSession = model in SESSION_VIOLATIONS;
  if (!isSession && model !== 'sequential' && !CAUSAL_MODELS.includes(model)) return annotated;
  const cycle = reads.map((read) => describeCycle(columns, witness, read)).find(Boolean);
  if (cycle !== undefined) return cycle;
  const story = narrate(columns, witness);
  if (isSession && !hasKnownSources(columns, witness))
    return `a value has several possible sources, and each choice breaks the guarantee: ${story}`;
  if (isSession) return `${SESSION_VIOLATIONS[model]}: ${story}`;
  const stale = reads.map((read) => describeStaleRead(columns, witness, read)).find(Boolean);
  if (stale !== undefined) return stale;
  const readers = [...new Set(reads.map((row) => clientOf(columns, row)))];
  if (readers.length === 1) return `no order of the writes explains what ${readers[0]} reads: ${story}`;
  if (model !== 'sequential' && model !== 'causal-convergent')
    return hasKnownSources(columns, witness) ? `${annotated}; ${story}` : annotated;
  // Causal+ lets clients see writes to different keys in opposite orders.
  const needsOneOrder = model === 'sequential' || new Set(witness.map((row) => columns.key[row])).size === 1;
  const opposite = needsOneOrder ? findOppositeOrders(columns, witness) : undefined;
  const ordered = model === 'sequential' ? 'operations' : 'writes';
  if (opposite === undefined) return `no single order of the ${ordered} explains what all clients read: ${story}`;
  const [one, other] = opposite;
  const writes = `${nameOperation(columns, one.first)} and ${nameOperation(columns, one.second)}`;
  const remark = areConcurrent(columns, one.first, one.second) ? ' (the writes are causally concurrent)' : '';
  return `two clients see ${writes} in opposite orders${remark}: ${narrate(columns, one.rows)}, but ${narrate(columns, other.rows)}`;
}

const hasKnownSources = (columns: HistoryColumns, rows: Rows): boolean =>
  rows.every((row) => columns.effect[row] !== READ || findOnlySource(columns, row) !== undefined);

function areConcurrent(columns: HistoryColumns, a: number, b: number): boolean {
  const rows = [...columns.id.keys()];
  return (
    hasKnownSources(columns, rows) && (findChain(columns, rows, a, b) ?? findChain(columns, rows, b, a)) === undefined
  );
}

/** Names two writes that the readers' causal `views` order differently, which shows that they are concurrent. */
export function describeConcurrentWrites(columns: HistoryColumns, views: readonly Rows[]): string | undefined {
  const rows = [...columns.id.keys()];
  const writes = rows.filter((row) => columns.effect[row] !== READ);
  const observed = findOppositeOrders(columns, rows)?.map(({ first }) => first);
  const pairs = [...(observed ? [observed] : []), ...writes.flatMap((a) => writes.map((b) => [a, b]))];
  const pair = pairs.find(([a, b]) => new Set(views.map((view) => view.indexOf(a) < view.indexOf(b))).size > 1);
  return (
    pair &&
    `${pair.map((row) => nameOperation(columns, row)).join(' and ')} are concurrent (neither depends on the other)`
  );
}

/** For example, "A writes x=1; B reads x=1 then y=0". */
function narrate(columns: HistoryColumns, rows: Rows): string {
  const { effect, keys, key } = columns;
  const tell = (row: number, i: number, own: Rows): string => {
    const value = keys[key[row]] === NO_KEY ? valueAt(columns, row) : `${keys[key[row]]}=${valueAt(columns, row)}`;
    return effect[row] === effect[own[i - 1]] ? value : `${effect[row] === READ ? 'reads' : 'writes'} ${value}`;
  };
  return [...groupBy(rows, (row) => clientOf(columns, row))]
    .map(([client, own]) => `${client} ${own.map(tell).join(' then ')}`)
    .join('; ');
}

function describeCycle(columns: HistoryColumns, witness: Rows, read: number): string | undefined {
  const source = findOnlySource(columns, read);
  const chain = typeof source === 'number' ? findChain(columns, witness, read, source) : undefined;
  return chain && `${narrate(columns, [read])} before it is written, ${formatChain(columns, chain)}`;
}

function describeStaleRead(columns: HistoryColumns, witness: Rows, read: number): string | undefined {
  const source = findOnlySource(columns, read);
  if (source === undefined) return undefined;
  for (const write of witness) {
    if (write === source || columns.effect[write] === READ || columns.key[write] !== columns.key[read]) continue;
    const before = source === 'initial' ? [write] : findChain(columns, witness, source, write);
    const after = findChain(columns, witness, write, read);
    if (before === undefined || after === undefined) continue;
    const chain = formatChain(columns, [...before, ...after.slice(1)]);
    return `${narrate(columns, [read])} after ${labelOperation(columns, write)} replaced it, ${chain}`;
  }
  return undefined;
}

const formatChain = (columns: HistoryColumns, chain: Rows): string =>
  `in the causal chain ${chain.map((row) => nameOperation(columns, row)).join(' → ')}`;

/** A shortest path in which each operation follows the last in its client, or reads from it. */
function findChain(columns: HistoryColumns, rows: Rows, from: number, to: number): Rows | undefined {
  const chains = new Map([[from, [from]]]);
  for (const [last, chain] of chains)
    for (const next of rows) {
      const follows = columns.process[next] === columns.process[last] && next > last;
      const readsLast = columns.effect[next] === READ && findOnlySource(columns, next) === last;
      if (!chains.has(next) && (follows || readsLast)) chains.set(next, [...chain, next]);
    }
  return chains.get(to);
}
