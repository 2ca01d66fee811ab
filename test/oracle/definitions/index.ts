import type { Validity } from '../../../src/checkers/model.ts';
import { APPEND, FAIL } from '../../../src/history/columns.ts';
import type { History, Op } from '../history.ts';
import { SEARCH_ONLY_MODEL } from '../search-only-model.ts';
import { type ExpectedAnomalies, findNonCyclicAnomalies } from './anomalies.ts';
import { hasConstantTotal, hasNoDebts } from './bank.ts';
import { isCausallyConvergent, isCausalMemory, isPramConsistent, isWeaklyCausal } from './causal.ts';
import { keysOf, restrictToKey } from './common.ts';
import { simplestCycleAnomaly } from './cycles.ts';
import { hasUniqueIds, setFullMetrics, setFullVerdict, uniqueIdMetrics } from './elements.ts';
import { hasConverged, hasNoLostWrites, lostWriteMetrics } from './final-state.ts';
import {
  satisfiesReadCommitted,
  satisfiesReadUncommitted,
  satisfiesSnapshotIsolation,
  satisfiesStrongSessionSnapshotIsolation,
} from './isolation.ts';
import {
  isSerializable,
  isSerialOrder,
  isStrictSerializable,
  isStrictSerialOrder,
  isStrongSessionOrder,
  isStrongSessionSerializable,
} from './serializability.ts';
import {
  satisfiesMonotonicReads,
  satisfiesMonotonicWrites,
  satisfiesReadYourWrites,
  satisfiesWritesFollowReads,
} from './session-guarantees.ts';
import {
  hasFiniteKStaleness,
  hasFiniteTStaleness,
  isRegularRegister,
  kStalenessMetrics,
  tStalenessMetrics,
} from './staleness.ts';
import { isLinearizable, isLinearization, isSequentiallyConsistent, isSequentialOrder } from './total-orders.ts';

/** A brute-force implementation of a consistency model, written directly from its definition. */
export interface ReferenceDefinition {
  /** The name of the model. */
  readonly name: string;
  /** Whether a history satisfies the model, or `undecided` if the definition does not say. */
  valid(history: History): Validity;
  /** If true, `valid` is applied to each key's operations separately. */
  readonly byKey: boolean;
  /** If set, the checker may return `undecided` only when the definition does. */
  readonly exact?: true;
  /** Whether `order` is a legal serialisation of the history. */
  isLegalOrder?(history: History, order: readonly Op[]): boolean;
  /** Returns the non-cyclic anomalies that the verdict should report. */
  anomalies?(history: History): ExpectedAnomalies;
  /**
   * Names the simplest dependency cycle that can be inferred. Used only if there are no non-cyclic
   * anomalies.
   */
  cycle?(history: History): string | undefined;
  /** Returns the model's metrics by name. */
  metrics?(history: History): ReadonlyMap<string, number>;
}

/**
 * Extends a model that assumes each value comes from one write to histories with string appends.
 * Such a history is valid if it is linearizable, invalid if the keys without appends violate the
 * model, and otherwise undecided.
 */
function withAppendSupport(valid: (history: History) => Validity): (history: History) => Validity {
  return (history) => {
    const appendedKeys = new Set(
      history.ops.filter(({ effect, status }) => effect === APPEND && status !== FAIL).map(({ key }) => key),
    );
    if (appendedKeys.size === 0) return valid(history);
    if (keysOf(history).every((key) => isLinearizable(restrictToKey(history, key)) === true)) return true;
    return valid({ ...history, ops: history.ops.filter(({ key }) => !appendedKeys.has(key)) }) === false
      ? false
      : 'undecided';
  };
}

export const referenceDefinitions: readonly ReferenceDefinition[] = [
  { name: 'linearizable', valid: isLinearizable, byKey: true, isLegalOrder: isLinearization },
  { name: SEARCH_ONLY_MODEL, valid: isLinearizable, byKey: true, isLegalOrder: isLinearization },
  { name: 'sequential', valid: isSequentiallyConsistent, byKey: false, isLegalOrder: isSequentialOrder },
  {
    ...{ name: 'strict-serializable', valid: isStrictSerializable, byKey: false, isLegalOrder: isStrictSerialOrder },
    ...{ anomalies: findNonCyclicAnomalies, cycle: (history: History) => simplestCycleAnomaly(history, true) },
  },
  {
    ...{ name: 'serializable', valid: isSerializable, byKey: false, isLegalOrder: isSerialOrder },
    ...{ anomalies: findNonCyclicAnomalies, cycle: (history: History) => simplestCycleAnomaly(history, false) },
  },
  {
    name: 'strong-session-serializable',
    valid: isStrongSessionSerializable,
    byKey: false,
    isLegalOrder: isStrongSessionOrder,
    anomalies: findNonCyclicAnomalies,
  },
  {
    name: 'strong-session-snapshot-isolation',
    valid: satisfiesStrongSessionSnapshotIsolation,
    byKey: false,
    anomalies: findNonCyclicAnomalies,
  },
  { name: 'snapshot-isolation', valid: satisfiesSnapshotIsolation, byKey: false, anomalies: findNonCyclicAnomalies },
  { name: 'read-committed', valid: satisfiesReadCommitted, byKey: false },
  { name: 'read-uncommitted', valid: satisfiesReadUncommitted, byKey: false },
  { name: 'causal', valid: withAppendSupport(isCausalMemory), byKey: false },
  { name: 'causal-convergent', valid: withAppendSupport(isCausallyConvergent), byKey: false },
  { name: 'weak-causal', valid: withAppendSupport(isWeaklyCausal), byKey: false },
  { name: 'pram', valid: withAppendSupport(isPramConsistent), byKey: false },
  { name: 'read-your-writes', valid: withAppendSupport(satisfiesReadYourWrites), byKey: false },
  { name: 'monotonic-reads', valid: withAppendSupport(satisfiesMonotonicReads), byKey: false },
  { name: 'monotonic-writes', valid: withAppendSupport(satisfiesMonotonicWrites), byKey: false },
  { name: 'writes-follow-reads', valid: withAppendSupport(satisfiesWritesFollowReads), byKey: false },
  { name: 'regular', valid: isRegularRegister, byKey: true },
  { name: 'k-staleness', valid: hasFiniteKStaleness, byKey: true, metrics: kStalenessMetrics },
  { name: 't-staleness', valid: hasFiniteTStaleness, byKey: true, metrics: tStalenessMetrics },
  { name: 'convergence', valid: hasConverged, byKey: true },
  { name: 'no-lost-write', valid: hasNoLostWrites, byKey: true, metrics: lostWriteMetrics },
  { name: 'set-full', valid: setFullVerdict, byKey: true, exact: true, metrics: setFullMetrics },
  { name: 'no-debts', valid: hasNoDebts, byKey: true, exact: true },
  { name: 'constant-total', valid: hasConstantTotal, byKey: true, exact: true },
  { name: 'unique-ids', valid: hasUniqueIds, byKey: false, metrics: uniqueIdMetrics },
];

export const findReferenceDefinition = (name: string): ReferenceDefinition | undefined =>
  referenceDefinitions.find((definition) => definition.name === name);
