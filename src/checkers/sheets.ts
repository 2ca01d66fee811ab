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
  // The order of a weaker model, such as the arbitration order of causal+, need not explain every read.
  const order =
    model.name === 'linearizable' || model.name === 'sequential' ? describeOrder(verdict, sheet.columns) : undefined;
  if (valid === true) return { model, valid, reason: order ?? describeViews(model, sheet) ?? model.says };
  if (valid === 'undecided') return { model, valid, reason: verdict.reason ?? 'the step budget ran out' };
  const weaker = findModel(EXPLAINED_BY[model.name] ?? '');
  const cause = weaker && (yield* judgeSheet({ model: weaker }, sheet, Math.min(steps, DEFAULT_STEPS)));
  return {
    model,
    valid,
    reason: cause?.valid === false ? cause.reason : explainViolation(model.name, verdict, sheet.columns),
  };
}

/** The verdicts that hold because `verdict` does. */
export const listImplied = (verdict: SheetVerdict, all: readonly SheetVerdict[]): readonly SheetVerdict[] =>
  verdict.valid === true
    ? all.filter(({ model, valid }) => valid === true && impliedModels(verdict.model).includes(model))
    : [];

function describeOrder({ order, keys = [] }: Verdict, columns: HistoryColumns): string | undefined {
  // Linearizability gives an order for each key. Each step takes effect at its earliest possible moment.
  const moments = keys.flatMap(({ order: rows = [] }) =>
    rows.map((row, i) => ({ row, at: Math.max(...rows.slice(0, i + 1).map((earlier) => columns.call[earlier])) })),
  );
  const rows = moments.length > 0 ? moments.sort((a, b) => a.at - b.at).map(({ row }) => row) : (order ?? []);
  return rows.length === 0 ? undefined : `a legal order is ${formatOrder(columns, rows)}`;
}

const formatOrder = (columns: HistoryColumns, rows: readonly number[]): string =>
  rows.map((row) => `#${columns.id[row]} ${labelOperation(columns, row)}`).join(', ');

/** Under causal consistency and PRAM, each client has its own legal order of all writes and its own reads. */
function describeViews({ name }: ConsistencyModel, { columns }: TypedHistory): string | undefined {
  if (name !== 'causal' && name !== 'pram') return undefined;
  const operations = Array.from(columns.id, (_, row) => operationAt(columns, row));
  const readers = new Set(operations.flatMap(({ effect, client }) => (effect === 'read' ? [client] : [])));
  const views = [...readers].map((reader) => findView(operations, reader, name === 'causal'));
  if (views.length === 0 || !views.every((view) => view !== undefined)) return undefined;
  const orders = [...readers].map((reader, i) => `${reader}: ${formatOrder(columns, views[i])}`);
  const concurrent = name === 'causal' ? describeConcurrentWrites(columns, views) : undefined;
  return `${concurrent === undefined ? '' : `${concurrent}, and `}each reader has its own legal order:\n${orders.join(';\n')}`;
}

/**
 * Asks the sequential checker for one client's order. Another client's read matters only as a causal
 * link, so it becomes a read of a marker that its source writes. Undefined if a source is ambiguous.
 */
function findView(
  operations: readonly Operation[],
  reader: string,
  keepsLinks: boolean,
): readonly number[] | undefined {
  const sourcesOf = (read: Operation): readonly Operation[] =>
    operations.filter(({ effect, key, value }) => effect === 'write' && key === read.key && value === read.value);
  const isAmbiguous = (read: Operation): boolean => sourcesOf(read).length > (read.value === null ? 0 : 1);
  if (keepsLinks && operations.some((operation) => operation.effect === 'read' && isAmbiguous(operation)))
    return undefined;
  const markerOf = (operation: Operation, write: Operation): Operation => ({
    ...operation,
    id: 0,
    key: `#${write.id}`,
    value: 'done',
  });
  const view = operations.flatMap((operation) => {
    if (operation.effect === 'write') return [operation, markerOf(operation, operation)];
    if (operation.client === reader) return [operation];
    return keepsLinks ? sourcesOf(operation).map((write) => markerOf(operation, write)) : [];
  });
  const ranked = view.map((operation, i) => ({ ...operation, callRank: 2 * i, returnRank: 2 * i + 1 }));
  const history = resolveDataTypes(operationsToColumns(ranked), undefined, NAME);
  const order = isProblem(history)
    ? undefined
    : runToCompletion(sequential.check(history, { steps: DEFAULT_STEPS, order: true })).order;
  return order?.map((row) => view[row].id - 1).filter((row) => row >= 0);
}
