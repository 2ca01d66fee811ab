import { mapProgress } from '../core/map-progress.ts';
import { isProblem, type Problem } from '../core/problem.ts';
import { runToCompletion } from '../core/run-to-completion.ts';
import { type HistoryColumns, operationAt } from '../history/columns.ts';
import { readSheet } from '../history/formats/sheet/read-sheet.ts';
import type { Operation } from '../history/operation.ts';
import { operationsToColumns } from '../history/operations-to-columns.ts';
import { findModel, impliedModels } from './index.ts';
import { withInitialValues } from './initial-values.ts';
import type { ConsistencyModel, TypedHistory, Validity, Verdict } from './model.ts';
import { checkRequestedModel, type RequestedModel, resolveDataTypes } from './model-selection.ts';
import { sequential } from './sequential.ts';
import { describeProgress } from './shared/format.ts';
import { describeConcurrentWrites, explainViolation, labelOperation } from './sheet-reasons.ts';

// Judges a history from an exercise sheet with the ordinary checkers, and words each verdict as a
// model answer would: with a legal order, or with the reason why there is none.

const DEFAULT_STEPS = 200_000;
const NAME = 'the history';
/** The checkers of these models may only say that no order exists. A weaker model's reason is then better. */
const EXPLAINED_BY: Readonly<Record<string, string>> = { linearizable: 'sequential', sequential: 'causal' };

/** The id of the operations that `findView` invents. Those of a sheet are numbered from 1, in row order. */
const MARKER_ID = 0;

export interface SheetVerdict {
  readonly model: ConsistencyModel;
  readonly valid: Validity;
  /** A clause in which `#n` is operation n. Any further lines are the orders of single readers. */
  readonly reason: string;
}

export function parseSheet(text: string): TypedHistory | Problem {
  const columns = readSheet(text, NAME);
  const typed = isProblem(columns) ? columns : resolveDataTypes(columns, undefined, NAME);
  return isProblem(typed) ? typed : withInitialValues(typed, undefined);
}

/** Yields a line of progress. */
export function* judgeSheet(
  requested: RequestedModel,
  sheet: TypedHistory,
  steps: number = DEFAULT_STEPS,
): Generator<string, SheetVerdict> {
  const { model } = requested;
  const checker = checkRequestedModel(requested, sheet, { steps, order: true });
  const verdict = yield* mapProgress(checker, (progress) => describeProgress(model.name, progress));
  const { valid } = verdict;
  if (valid === true) return { model, valid, reason: explainValidity(model, verdict, sheet) };
  if (valid === 'undecided') return { model, valid, reason: verdict.reason ?? 'the step budget ran out' };

  const weaker = findModel(EXPLAINED_BY[model.name] ?? '');
  if (weaker !== undefined) {
    const weakerVerdict = yield* judgeSheet({ model: weaker }, sheet, Math.min(steps, DEFAULT_STEPS));
    if (weakerVerdict.valid === false) return { model, valid, reason: weakerVerdict.reason };
  }
  return { model, valid, reason: explainViolation(model.name, verdict, sheet.columns) };
}

/** The verdicts that hold because `verdict` does. */
export const listImplied = (verdict: SheetVerdict, all: readonly SheetVerdict[]): readonly SheetVerdict[] =>
  verdict.valid === true
    ? all.filter(({ model, valid }) => valid === true && impliedModels(verdict.model).includes(model))
    : [];

/** Shows the legal orders if the model has any. Otherwise states its guarantee. */
function explainValidity({ name, says }: ConsistencyModel, verdict: Verdict, { columns }: TypedHistory): string {
  // The order of a weaker model, such as the arbitration order of causal+, need not explain every read.
  if (name === 'linearizable' || name === 'sequential') return describeOrder(verdict, columns) ?? says;
  if (name === 'causal' || name === 'pram') return describeViews(name, columns) ?? says;
  return says;
}

function describeOrder({ order = [], keys = [] }: Verdict, columns: HistoryColumns): string | undefined {
  // Linearizability gives an order for each key. To merge them, let each operation take effect at its earliest possible
  // moment: the latest call among it and its predecessors in that order.
  const latestCall = (rows: readonly number[]): number => Math.max(...rows.map((row) => columns.call[row]));
  const moments = keys.flatMap(({ order: rows = [] }) =>
    rows.map((row, i) => ({ row, at: latestCall(rows.slice(0, i + 1)) })),
  );
  const rows = moments.length > 0 ? moments.sort((a, b) => a.at - b.at).map(({ row }) => row) : order;
  return rows.length === 0 ? undefined : `a legal order is ${formatOrder(columns, rows)}`;
}

const formatOrder = (columns: HistoryColumns, rows: readonly number[]): string =>
  rows.map((row) => `#${columns.id[row]} ${labelOperation(columns, row)}`).join(', ');

/** Under causal consistency and PRAM, each client has a view: its own legal order of all writes and its own reads. */
function describeViews(model: 'causal' | 'pram', columns: HistoryColumns): string | undefined {
  const operations = Array.from(columns.id, (_, row) => operationAt(columns, row));
  const readers = [...new Set(operations.filter(({ effect }) => effect === 'read').map(({ client }) => client))];
  const views = readers.map((reader) => findView(operations, reader, model));
  if (views.length === 0 || !views.every((view) => view !== undefined)) return undefined;

  const orders = readers.map((reader, i) => `${reader}: ${formatOrder(columns, views[i])}`);
  const description = `each reader has its own legal order:\n${orders.join(';\n')}`;
  const concurrent = model === 'causal' ? describeConcurrentWrites(columns, views) : undefined;
  return concurrent === undefined ? description : `${concurrent}, and ${description}`;
}

/**
 * Asks the sequential checker for one client's view, as rows. Undefined if it finds none, or if a causal view would
 * depend on which of several sources a read had.
 *
 * PRAM ignores the reads of other clients. Under `causal` they matter, but only as links: if B reads A's write #1 and
 * then writes #3, #1 precedes #3 in C's view, although B's result need not be legal there. So A also writes a marker,
 * the key "#1", which nothing overwrites, and B reads that key instead.
 */
function findView(
  operations: readonly Operation[],
  reader: string,
  model: 'causal' | 'pram',
): readonly number[] | undefined {
  const sourcesOf = (read: Operation): readonly Operation[] =>
    operations.filter(({ effect, key, value }) => effect === 'write' && key === read.key && value === read.value);
  // A read of nil has the initial state as a further source.
  const isAmbiguous = (read: Operation): boolean => sourcesOf(read).length > (read.value === null ? 0 : 1);
  if (model === 'causal' && operations.some((operation) => operation.effect === 'read' && isAmbiguous(operation)))
    return undefined;

  const subhistory = operations.flatMap((operation) => {
    if (operation.effect === 'write') return [operation, redirectToMarker(operation, operation)];
    if (operation.client === reader) return [operation];
    return model === 'causal' ? sourcesOf(operation).map((write) => redirectToMarker(operation, write)) : [];
  });
  // A marker has the ranks of the operation that it copies, so number the events afresh.
  const ranked = subhistory.map((operation, i) => ({ ...operation, callRank: 2 * i, returnRank: 2 * i + 1 }));
  const history = resolveDataTypes(operationsToColumns(ranked), undefined, NAME);
  if (isProblem(history)) return undefined;

  const { order } = runToCompletion(sequential.check(history, { steps: DEFAULT_STEPS, order: true }));
  const ids = order?.map((row) => subhistory[row].id);
  return ids?.filter((id) => id !== MARKER_ID).map((id) => id - 1);
}

/** A copy of a read or write that accesses the marker of `write` instead. */
function redirectToMarker(operation: Operation, write: Operation): Operation {
  return { ...operation, id: MARKER_ID, key: `#${write.id}`, value: 'done' };
}
