import { type DataType, dataTypes } from '../../src/checkers/data-types.ts';
import type { CheckerOptions, ConsistencyModel, Finding, Verdict } from '../../src/checkers/model.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { APPEND, CAS_MISMATCH, FAIL, type HistoryColumns, READ } from '../../src/history/columns.ts';
import { NON_CYCLIC_ANOMALIES } from './definitions/anomalies.ts';
import { isWrite, keysOf, restrictToKey } from './definitions/common.ts';
import { findReferenceDefinition, type ReferenceDefinition } from './definitions/index.ts';
import { filterHistory, type History, historyPrefix, KEYS, type Op, toColumns, valuesEqual } from './history.ts';

/** The real checkers, or a mutated copy of them. */
export interface CheckersUnderTest {
  readonly models: readonly ConsistencyModel[];
  impliedModels(model: ConsistencyModel): readonly ConsistencyModel[];
}

/**
 * A checker's verdict and, if it disagrees with the reference definition, a description of the
 * mismatch.
 */
export interface CrossCheckResult {
  readonly valid: Verdict['valid'];
  readonly mismatch: string | undefined;
  /** The number of operations in the counterexample. */
  readonly witness?: number | undefined;
}

/** More steps than any small history needs, but few enough to stop a runaway search. */
const STEP_BUDGET = 300_000;

export function getModel(checkers: CheckersUnderTest, name: string): ConsistencyModel {
  const model = checkers.models.find((candidate) => candidate.name === name);
  if (model === undefined) throw new Error(`there is no model ${name}`);
  return model;
}

function typeOf(name: string): DataType {
  const type = dataTypes.find((candidate) => candidate.name === name);
  if (type === undefined) throw new Error(`there is no type ${name}`);
  return type;
}

function runChecker(
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  options: Partial<CheckerOptions> = {},
): Verdict {
  const type = typeOf(history.type);
  return runToCompletion(
    model.check({ columns, types: columns.keys.map(() => type) }, { steps: STEP_BUDGET, ...options }),
  );
}

/** A smaller budget for long histories, so that hard ones are abandoned quickly. */
const LARGE_STEP_BUDGET = 20_000;

/** The longest history for which trying every order is feasible. */
const MAX_BRUTE_FORCE_OPS = 9;

/**
 * Compares a checker with the model's reference definition on one history. `thorough` also verifies
 * the returned order, implied models, tiny budgets and verdict-only mode. Each `verify` function
 * below returns a description of the mismatch, or undefined.
 */
export function crossCheck(
  checkers: CheckersUnderTest,
  name: string,
  history: History,
  thorough: boolean,
): CrossCheckResult {
  const model = getModel(checkers, name);
  const definition = findReferenceDefinition(name);
  if (definition === undefined) throw new Error(`${name} has no reference definition`);
  const columns = toColumns(history);
  if (history.ops.length > MAX_BRUTE_FORCE_OPS) return crossCheckLarge(model, definition, history, columns);
  const verdict = runChecker(model, history, columns, { order: thorough });
  const mismatch =
    verifyVerdict(definition, history, verdict) ??
    verifyPerKeyFindings(definition, history, columns, verdict) ??
    verifyMetrics(definition, model, history, columns, verdict) ??
    verifyAnomalies(definition, history, verdict) ??
    (thorough
      ? (verifyOrder(definition, history, verdict) ??
        verifyImpliedModels(checkers, model, history, columns, verdict) ??
        verifyTinyBudgets(model, history, columns, verdict) ??
        verifyVerdictOnlyMode(model, history, columns, verdict))
      : verifyNoOrder(verdict));
  return { valid: verdict.valid, mismatch, witness: verdict.witness?.length };
}

/** Step budgets so small that most checks end undecided. */
const TINY_BUDGETS = [1, 4, 16, 64];

/**
 * Serialises a checker's responses to the queries that `crossCheck` makes. Two checkers with equal
 * output are either both right or both wrong.
 */
export function serializeVerdicts(
  checkers: CheckersUnderTest,
  name: string,
  history: History,
  columns: HistoryColumns,
  thorough: boolean,
): string {
  const model = getModel(checkers, name);
  if (history.ops.length > MAX_BRUTE_FORCE_OPS)
    return JSON.stringify(runChecker(model, history, columns, { order: true, steps: LARGE_STEP_BUDGET }));
  const verdict = runChecker(model, history, columns, { order: thorough });
  const limited = thorough ? TINY_BUDGETS.map((steps) => runChecker(model, history, columns, { steps })) : [];
  const metric = model.bound === undefined ? undefined : verdict.figures?.[0]?.value;
  const bounded =
    metric === undefined ? [] : [metric, metric - 1].map((bound) => runChecker(model, history, columns, { bound }));
  return JSON.stringify([verdict, limited, bounded]);
}

/**
 * Returns the smallest power-of-two step budget that yields a verdict, or undefined if none does.
 */
export function stepsNeeded(checkers: CheckersUnderTest, name: string, history: History): number | undefined {
  const model = getModel(checkers, name);
  const columns = toColumns(history);
  for (let steps = 1; steps <= STEP_BUDGET; steps *= 2)
    if (runChecker(model, history, columns, { steps }).valid !== 'undecided') return steps;
  return undefined;
}

/** Whether the checker reaches a verdict within the step budget. */
export const decidesWithin = (checkers: CheckersUnderTest, name: string, history: History, steps: number): boolean =>
  runChecker(getModel(checkers, name), history, toColumns(history), { steps }).valid !== 'undecided';

/**
 * If the budget ran out before a metric was exact, the reported interval must contain the true
 * value.
 */
function verifyMetricInterval(
  { bound }: ConsistencyModel,
  verdict: Verdict,
  { figures = [] }: Verdict,
): string | undefined {
  const [metric] = verdict.figures ?? [];
  const [lower, upper = lower] = figures;
  if (
    bound === undefined ||
    verdict.valid === 'undecided' ||
    metric === undefined ||
    lower === undefined ||
    upper === undefined
  )
    return undefined;
  return lower.value <= metric.value && metric.value <= upper.value
    ? undefined
    : `${lower.name} is between ${lower.value} and ${upper.value}, and it is ${metric.value}`;
}

/** Skipping the explanation must not change the verdict. */
function verifyVerdictOnlyMode(
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  { valid }: Verdict,
): string | undefined {
  const bare = runChecker(model, history, columns, { verdictOnly: true });
  return bare.valid === valid ? undefined : `in verdict-only mode the checker says ${formatValidity(bare.valid)}`;
}

function verifyNoOrder({ order, keys = [] }: Verdict): string | undefined {
  return order === undefined && keys.every((finding) => finding.order === undefined)
    ? undefined
    : 'an order was returned but not requested';
}

/** With a tiny step budget, the verdict must be the same or undecided. */
function verifyTinyBudgets(
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  verdict: Verdict,
): string | undefined {
  const { valid } = verdict;
  for (const steps of TINY_BUDGETS) {
    const limited = runChecker(model, history, columns, { steps });
    if (limited.valid !== 'undecided' && limited.valid !== valid)
      return `with ${steps} steps it says ${formatValidity(limited.valid)}`;
    const mismatch = verifyReason(history, limited) ?? verifyMetricInterval(model, verdict, limited);
    if (mismatch !== undefined) return `with ${steps} steps: ${mismatch}`;
  }
  return undefined;
}

/**
 * Partially verifies a history that is too long for brute force. A known-valid history must pass, a
 * valid verdict must come with a legal order, and a small counterexample must violate the
 * definition.
 */
function crossCheckLarge(
  model: ConsistencyModel,
  definition: ReferenceDefinition,
  history: History,
  columns: HistoryColumns,
): CrossCheckResult {
  const verdict = runChecker(model, history, columns, { order: true, steps: LARGE_STEP_BUDGET });
  if (verdict.valid === 'undecided') return { valid: verdict.valid, mismatch: verifyReason(history, verdict) };
  if (verdict.valid) return { valid: true, mismatch: verifyOrder(definition, history, verdict) };
  const { witness = [] } = verdict;
  if (history.knownValid && definition.exact !== true)
    return { valid: false, mismatch: 'a known-valid history was reported as invalid' };
  if (witness.length > MAX_BRUTE_FORCE_OPS)
    return { valid: false, mismatch: verifyReason(history, verdict), witness: witness.length };
  const witnessVerdict = referenceVerdict(
    definition,
    filterHistory(history, (_, row) => witness.includes(row)),
  );
  return {
    valid: false,
    mismatch:
      witnessVerdict === false
        ? (verifyReason(history, verdict) ?? verifyReadsHaveSources(history, witness))
        : `the witness [${witness}] alone is ${formatValidity(witnessVerdict)} by definition`,
    witness: witness.length,
  };
}

const formatValidity = (valid: Verdict['valid']): string =>
  valid === true ? 'valid' : valid === false ? 'invalid' : 'undecided';

/**
 * Returns the verdict of the reference definition. A per-key model is invalid if any key is, and
 * otherwise undecided if any key is.
 */
export function referenceVerdict(definition: ReferenceDefinition, history: History): Verdict['valid'] {
  if (!definition.byKey) return definition.valid(history);
  const all = keysOf(history).map((key) => definition.valid(restrictToKey(history, key)));
  return all.includes(false) ? false : all.includes('undecided') ? 'undecided' : true;
}

function verifyVerdict(definition: ReferenceDefinition, history: History, verdict: Verdict): string | undefined {
  if (verdict.valid === 'undecided' && definition.exact !== true) return verifyReason(history, verdict);
  const expected = referenceVerdict(definition, history);
  if (verdict.valid !== expected)
    return `the checker says ${formatValidity(verdict.valid)}, by definition it is ${formatValidity(expected)}`;
  if (definition.byKey !== (verdict.keys !== undefined))
    return 'the checker and the definition disagree on whether the model is per key';
  return verdict.keys === undefined
    ? verifyFinding(definition, history, verdict, history)
    : verifyReason(history, verdict);
}

/**
 * Verifies a finding about `subhistory`, which is either the whole history or the operations on one
 * key.
 */
function verifyFinding(
  definition: ReferenceDefinition,
  history: History,
  finding: Finding,
  subhistory: History,
): string | undefined {
  if (finding.valid === true) return undefined;
  const reason = verifyReason(history, finding);
  if (reason !== undefined || finding.valid !== false) return reason;
  const { witness = [], prefix, unplaced } = finding;
  if (witness.length === 0) return 'an invalid verdict has no witness';
  if (witness.some((row, i) => row <= (witness[i - 1] ?? -1) || row >= history.ops.length))
    return `the witness [${witness}] is not an ascending list of rows`;
  if (witness.some((row) => !subhistory.ops.includes(history.ops[row] as Op)))
    return `the witness [${witness}] has operations of another key`;
  const witnessVerdict = referenceVerdict(
    definition,
    filterHistory(history, (_, row) => witness.includes(row)),
  );
  if (witnessVerdict !== false)
    return `the witness [${witness}] alone is ${formatValidity(witnessVerdict)} by definition`;
  const orphanRead = verifyReadsHaveSources(history, witness);
  if (orphanRead !== undefined) return orphanRead;
  if (unplaced?.some((row) => !subhistory.ops.includes(history.ops[row] as Op)) === true)
    return `operations [${unplaced}] are unplaced, but are not there`;
  if (prefix === undefined) return undefined;
  return (
    verifyLongestPrefix(definition, subhistory, prefix) ??
    unplaced?.map((row) => verifyUnplaced(definition, history, subhistory, prefix, row)).find(Boolean)
  );
}

/**
 * A counterexample must keep a possible source write for each read. Otherwise the read would appear
 * to return a value that was never written.
 */
function verifyReadsHaveSources({ ops }: History, witness: readonly number[]): string | undefined {
  const inWitness = witness.map((row) => ops[row] as Op);
  if (ops.some(({ effect }) => effect === APPEND)) return undefined;
  const isSourceOf = (read: Op) => (op: Op) =>
    isWrite(op) &&
    op.status !== FAIL &&
    op.status !== CAS_MISMATCH &&
    op.key === read.key &&
    op.call < read.ret &&
    valuesEqual(op.value, read.value);
  const orphanRead = inWitness.find(
    (op) => op.effect === READ && op.value !== null && !inWitness.some(isSourceOf(op)) && ops.some(isSourceOf(op)),
  );
  return orphanRead === undefined
    ? undefined
    : `the witness [${witness}] omits every write of the value that #${orphanRead.id} read`;
}

function verifyReason(history: History, { valid, reason, witness }: Finding): string | undefined {
  if (valid === true) return undefined;
  if (reason === undefined || reason === '') return `${formatValidity(valid)} without a reason`;
  const named = [...reason.matchAll(/#(\d+)/g)].map(([, id]) => Number(id));
  const inWitness = witness?.map((row) => history.ops[row]?.id) ?? history.ops.map(({ id }) => id);
  const unexpected = named.find((id) => !inWitness.includes(id));
  return unexpected === undefined
    ? undefined
    : `the reason names #${unexpected}, which is not in the witness: ${reason}`;
}

function verifyLongestPrefix(definition: ReferenceDefinition, subhistory: History, prefix: number): string | undefined {
  const last = Math.max(0, ...subhistory.ops.flatMap(({ call, ret }) => (ret < 1000 ? [call, ret] : [call])));
  if (referenceVerdict(definition, historyPrefix(subhistory, prefix)) === false)
    return `the prefix of ${prefix} events is invalid by definition`;
  for (let events = prefix + 1; events <= last; events++) {
    if (definition.valid(historyPrefix(subhistory, events)))
      return `the prefix of ${prefix} events is not the longest: that of ${events} is valid too`;
  }
  return undefined;
}

/**
 * Completing an operation that is reported as unplaceable must make the longest valid prefix
 * invalid.
 */
function verifyUnplaced(
  definition: ReferenceDefinition,
  history: History,
  subhistory: History,
  prefix: number,
  row: number,
): string | undefined {
  const op = history.ops[row] as Op;
  const others = historyPrefix(subhistory, prefix).ops.filter(({ id }) => id !== op.id);
  const extended = {
    ...subhistory,
    ops: [...others, { ...op, ret: Math.min(op.ret, prefix + 1) }].sort((a, b) => a.call - b.call),
    knownValid: false,
  };
  return referenceVerdict(definition, extended) === false
    ? undefined
    : `row ${row} is unplaced, and can be placed after ${prefix} events`;
}

function verifyPerKeyFindings(
  definition: ReferenceDefinition,
  history: History,
  columns: HistoryColumns,
  { keys }: Verdict,
): string | undefined {
  if (keys === undefined) return undefined;
  if (keys.length !== columns.keys.length) return `${keys.length} findings for ${columns.keys.length} keys`;
  for (const [k, finding] of keys.entries()) {
    const key = KEYS.indexOf(columns.keys[k] as (typeof KEYS)[number]);
    const subhistory = restrictToKey(history, key);
    if (finding.key !== k) return `finding ${k} is about key ${finding.key}`;
    const expected = definition.valid(subhistory);
    if ((finding.valid !== 'undecided' || definition.exact === true) && finding.valid !== expected)
      return `key ${KEYS[key]} is ${formatValidity(expected)} by definition`;
    if (finding.operations !== subhistory.ops.length)
      return `key ${KEYS[key]} has ${subhistory.ops.length} operations, and ${finding.operations} were reported`;
    const mismatch = verifyFinding(definition, history, finding, subhistory);
    if (mismatch !== undefined) return `key ${KEYS[key]}: ${mismatch}`;
  }
  return undefined;
}

function verifyOrder(
  { isLegalOrder }: ReferenceDefinition,
  history: History,
  { valid, order, keys }: Verdict,
): string | undefined {
  if (valid !== true || isLegalOrder === undefined) return undefined;
  if (order === undefined && keys?.every((finding) => finding.order !== undefined) !== true)
    return 'valid, and no order is given where it was asked for';
  const opsOf = (rows: readonly number[]): readonly Op[] => rows.map((row) => history.ops[row] as Op);
  if (order !== undefined) return isLegalOrder(history, opsOf(order)) ? undefined : `the order [${order}] is not legal`;
  for (const finding of keys ?? []) {
    if (finding.order === undefined) continue;
    const rows = opsOf(finding.order);
    const subhistory = restrictToKey(history, rows[0]?.key ?? 0);
    if (rows.length > 0 && !isLegalOrder(subhistory, rows))
      return `the order [${finding.order}] of one key is not legal`;
  }
  return undefined;
}

function verifyMetrics(
  definition: ReferenceDefinition,
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  verdict: Verdict,
): string | undefined {
  const { metrics } = definition;
  if (metrics === undefined || (verdict.valid === 'undecided' && definition.exact !== true)) return undefined;
  // A metric over all keys is not exact if any key is undecided.
  if (definition.exact !== true && verdict.keys?.some(({ valid }) => valid === 'undecided') === true) return undefined;
  for (const [name, expected] of metrics(history)) {
    const measured = verdict.figures?.find((metric) => metric.name === name)?.value;
    if (measured !== expected) return `${name} is ${expected} by definition, and ${measured} was measured`;
  }
  return model.bound === undefined ? undefined : verifyBounds(model, history, columns, metrics);
}

/**
 * The verdict must list exactly the non-cyclic anomalies that are present. If there are none, it
 * must report the simplest cycle.
 */
function verifyAnomalies(
  { anomalies, cycle }: ReferenceDefinition,
  history: History,
  { figures = [], reason }: Verdict,
): string | undefined {
  if (anomalies === undefined) return undefined;
  const { must, may } = anomalies(history);
  if (must.size === 0) {
    const name = may.size === 0 ? cycle?.(history) : undefined;
    return name === undefined || reason?.startsWith(`${name}: `) === true
      ? undefined
      : `the simplest cycle is ${name}, and the reason is: ${reason}`;
  }
  const missing = [...must].find((name) => !figures.some((metric) => metric.name === name));
  if (missing !== undefined) return `${missing} is in the history by definition, and is not named`;
  const unexpected = figures.find(
    ({ name }) => NON_CYCLIC_ANOMALIES.some((candidate) => candidate === name) && !must.has(name) && !may.has(name),
  );
  return unexpected === undefined ? undefined : `${unexpected.name} is named, and is not in the history by definition`;
}

type ComputeMetrics = (history: History) => ReadonlyMap<string, number>;

/**
 * The history must be valid with the bound set to its metric, and invalid with the bound one lower.
 */
function verifyBounds(
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  figures: ComputeMetrics,
): string | undefined {
  const metricOf = (candidate: History): number => [...figures(candidate).values()][0] ?? 0;
  const metric = metricOf(history);
  if (!Number.isFinite(metric)) return undefined;
  for (const bound of [metric, metric - 1]) {
    if (bound < 0) continue;
    const { valid, witness = [], reason } = runChecker(model, history, columns, { bound });
    if (valid !== 'undecided' && valid !== bound >= metric)
      return `with bound ${bound} it says ${formatValidity(valid)}, and the metric is ${metric}`;
    const mismatch = valid === false ? verifyStalenessWitness(history, witness, bound, metricOf) : undefined;
    const unexpected =
      mismatch ?? verifyReason(history, { valid, witness, ...(reason === undefined ? {} : { reason }) });
    if (unexpected !== undefined) return `with bound ${bound}: ${unexpected}`;
  }
  return undefined;
}

/**
 * A counterexample must exceed the bound by itself, and each of its reads must be necessary for
 * that.
 */
function verifyStalenessWitness(
  history: History,
  witness: readonly number[],
  bound: number,
  metricOf: (candidate: History) => number,
): string | undefined {
  if (witness.some((row, i) => row <= (witness[i - 1] ?? -1) || row >= history.ops.length))
    return `the witness [${witness}] is not an ascending list of rows`;
  const metricOfRows = (rows: readonly number[]): number =>
    metricOf(filterHistory(history, (_, row) => rows.includes(row)));
  const metric = metricOfRows(witness);
  if (metric <= bound) return `the witness [${witness}] alone has the metric ${metric}`;
  // Even an empty history has k = 1, so no read is needed to exceed a lower bound.
  const lower = metricOf({ ...history, ops: [] });
  if (bound < lower) return undefined;
  const redundant = witness.find(
    (row) => history.ops[row]?.effect === READ && metricOfRows(witness.filter((other) => other !== row)) > bound,
  );
  return redundant === undefined ? undefined : `the witness [${witness}] does not need row ${redundant}`;
}

function verifyImpliedModels(
  checkers: CheckersUnderTest,
  model: ConsistencyModel,
  history: History,
  columns: HistoryColumns,
  { valid }: Verdict,
): string | undefined {
  if (valid !== true) return undefined;
  const weaker = checkers.impliedModels(model).filter(({ dataTypes }) => dataTypes.includes(history.type));
  const broken = weaker.find((other) => runChecker(other, history, columns).valid === false);
  return broken === undefined ? undefined : `valid, although ${broken.name}, which ${model.name} implies, is violated`;
}
