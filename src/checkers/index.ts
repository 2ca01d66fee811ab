import { runToCompletion } from '../core/run-to-completion.ts';
import { didYouMean } from '../core/suggest.ts';
import type { HistoryColumns } from '../history/columns.ts';
import type { Operation } from '../history/operation.ts';
import { operationsToColumns, siblingsProblem } from '../history/operations-to-columns.ts';
import { withAgreedValues } from './agreed-values.ts';
import { constantTotalModel, noDebtsModel } from './bank-invariants.ts';
import { causal, causalConvergent, pram, weakCausal } from './causal.ts';
import { convergence } from './convergence.ts';
import { type DataType, inferTypes } from './data-types.ts';
import { setFullModel } from './elements/jepsen-set-full.ts';
import { noLostWrite } from './elements/no-lost-write.ts';
import { uniqueIds } from './elements/unique-ids.ts';
import { linearizable } from './linearizable.ts';
import { withLinearizableFallback } from './linearizable-fallback.ts';
import type { CheckerOptions, ConsistencyModel, TypedHistory, Verdict } from './model.ts';
import { sequential } from './sequential.ts';
import { monotonicReads } from './sessions/monotonic-reads.ts';
import { monotonicWrites } from './sessions/monotonic-writes.ts';
import { readYourWrites } from './sessions/read-your-writes.ts';
import { writesFollowReads } from './sessions/writes-follow-reads.ts';
import { kStaleness } from './staleness/k-staleness.ts';
import { regularRegister } from './staleness/regular-register.ts';
import { tStaleness } from './staleness/t-staleness.ts';
import {
  readCommitted,
  readUncommitted,
  snapshotIsolation,
  strongSessionSerializable,
  strongSessionSnapshotIsolation,
} from './transactions/isolation/models.ts';
import { serializable, strictSerializable } from './transactions/serializable.ts';

/**
 * Wraps a model that constrains per-process order so that it uses session ids as processes if the
 * history has them.
 */
function withSessionsAsProcesses(model: ConsistencyModel): ConsistencyModel {
  return {
    ...model,
    needsProcesses: true,
    check({ columns, types }, options) {
      const { session, process } = columns;
      if (session === undefined) return model.check({ columns, types }, options);
      const processOfSession = (id: number): number => process[session.indexOf(id)];
      return model.check({ columns: { ...columns, process: session, processOfSession }, types }, options);
    },
  };
}

/** All supported consistency models, strongest first. */
export const models: readonly ConsistencyModel[] = [
  linearizable,
  withAgreedValues(withSessionsAsProcesses(sequential)),
  strictSerializable,
  ...[
    withSessionsAsProcesses(strongSessionSerializable),
    serializable,
    withSessionsAsProcesses(strongSessionSnapshotIsolation),
    snapshotIsolation,
    readCommitted,
    readUncommitted,
  ].map(withAgreedValues),
  ...[causal, causalConvergent, weakCausal, pram, writesFollowReads, readYourWrites, monotonicReads, monotonicWrites]
    .map(withSessionsAsProcesses)
    .map(withLinearizableFallback)
    .map(withAgreedValues),
  ...[regularRegister, kStaleness, tStaleness],
  ...[convergence, noLostWrite, setFullModel, uniqueIds, noDebtsModel, constantTotalModel],
];

/** Looks up a model by name or alias, ignoring case. */
export function findModel(name: string): ConsistencyModel | undefined {
  const lower = name.toLowerCase();
  return models.find((model) => model.name === lower || model.aliases.includes(lower));
}

/** The closest model name or alias to a misspelled one. */
export function suggestModelName(name: string): string | undefined {
  // Courses say "strict" or "strong" consistency of single operations, and not of transactions.
  if (/^(strict|strong)(-consistency)?$/i.test(name)) return linearizable.name;
  return didYouMean(
    name.toLowerCase(),
    models.flatMap((model) => [model.name, ...model.aliases]),
  );
}

/** Infers each key's data type from its operations, or returns the first key that fits no type. */
export function inferTypedHistory(columns: HistoryColumns): TypedHistory | { readonly untypedKey: string } {
  const types = inferTypes(columns);
  const untyped = types.indexOf(undefined);
  if (untyped >= 0) return { untypedKey: columns.keys[untyped] };
  return { columns, types: types.filter((type): type is DataType => type !== undefined) };
}

/** The first key whose data type the model does not support, if any. */
export function findUnsupportedKey(
  model: ConsistencyModel,
  { columns, types }: TypedHistory,
): { readonly key: string; readonly type: DataType } | undefined {
  const at = types.findIndex((type) => !model.dataTypes.includes(type.name));
  const type = types[at];
  return type === undefined ? undefined : { key: columns.keys[at], type };
}

/** The id of a read of siblings that the model cannot check. Only the eventual models take the union of sibling sets. */
export const findUncheckableSiblings = (model: ConsistencyModel, { columns }: TypedHistory): number | undefined =>
  model.eventual === true ? undefined : columns.siblingRead;

/**
 * Checks the operations of a simulator session, given in invocation order. Rows in the verdict
 * index `operations`. An unsupported history is undecided.
 */
export function checkOperations(
  model: ConsistencyModel,
  operations: readonly Operation[],
  options: CheckerOptions,
): Verdict {
  const recorded = inferTypedHistory(operationsToColumns(operations));
  if ('untypedKey' in recorded)
    return { valid: 'undecided', reason: `no data type supports all the operations on ${recorded.untypedKey}` };
  const unsupported = findUnsupportedKey(model, recorded);
  if (unsupported !== undefined)
    return {
      valid: 'undecided',
      reason: `${model.name} cannot check ${unsupported.key}, which has type ${unsupported.type.name}`,
    };
  const siblingRead = findUncheckableSiblings(model, recorded);
  if (siblingRead !== undefined) return { valid: 'undecided', reason: siblingsProblem(siblingRead).what };
  return runToCompletion(model.check(recorded, options));
}

/** All models that `model` implies, directly or transitively, in the order of `models`. */
export function impliedModels(model: ConsistencyModel): readonly ConsistencyModel[] {
  const names = new Set<string>();
  const pending = [...model.implies];
  for (let name = pending.pop(); name !== undefined; name = pending.pop()) {
    if (names.has(name)) continue;
    names.add(name);
    pending.push(...(models.find((other) => other.name === name)?.implies ?? []));
  }
  return models.filter(({ name }) => names.has(name));
}

/**
 * The violated models that imply no other violated model. The remaining violations follow from
 * these.
 */
export function weakestViolatedModels(violated: readonly ConsistencyModel[]): readonly ConsistencyModel[] {
  return violated.filter((model) => !impliedModels(model).some((weaker) => violated.includes(weaker)));
}
