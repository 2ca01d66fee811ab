import { pushAll } from '../core/arrays.ts';
import type { HistoryColumns } from '../history/columns.ts';
import {
  type CheckerOptions,
  type CheckProgress,
  type ConsistencyModel,
  combineKeyFindings,
  type KeyFinding,
} from './model.ts';
import { checkObjects } from './objects/check-linearizability.ts';
import { isRegisterType, OBJECT_TYPES, type ObjectTypeName } from './objects/decide.ts';
import { checkZones } from './registers/gibbons-korach-zones.ts';
import { ScratchBuffers } from './registers/scratch-buffers.ts';
import { withEmptyStringAsNil } from './shared/reads-from.ts';

/**
 * Linearizability (Herlihy & Wing 1990). Keys are checked independently: a history is linearizable
 * if and only if its subhistory on each object is (their theorem 1).
 */
export const linearizable: ConsistencyModel = {
  name: 'linearizable',
  aliases: ['linearizability', 'atomic'],
  says: 'every operation appears to take effect atomically at some point between its call and its return',
  source: 'Herlihy & Wing, Linearizability: a correctness condition for concurrent objects, TOPLAS 12(3), 1990',
  implies: ['sequential', 'regular', 'convergence', 'no-lost-write', 'set-full'],
  dataTypes: OBJECT_TYPES,
  *check({ columns: given, types }, options) {
    const columns = withEmptyStringAsNil(given, types);
    const findings: KeyFinding[] = [];
    for (const type of new Set(types)) {
      const keys = types.flatMap((keyType, key) => (keyType === type ? [key] : []));
      const name = type.name as ObjectTypeName;
      pushAll(findings, yield* (isRegisterType(name) ? checkRegisters : checkObjects)(columns, keys, name, options));
    }
    const verdict = combineKeyFindings(findings.sort((a, b) => a.key - b.key));
    const orders = findings.flatMap(({ order }) => (order === undefined ? [] : [order]));
    const hasOrder = options.order === true && verdict.valid === true && orders.length === findings.length;
    return hasOrder ? { ...verdict, order: mergeLinearizations(columns, orders) } : verdict;
  },
};

/**
 * Checks linearizability of register keys of one type. The zone algorithm checks all of them in one
 * pass; keys that it finds invalid or cannot decide go to the general object checker.
 */
function* checkRegisters(
  columns: HistoryColumns,
  keys: readonly number[],
  type: ObjectTypeName,
  options: CheckerOptions,
): Generator<CheckProgress, readonly KeyFinding[]> {
  const scratch = ScratchBuffers.borrow();
  const { undecided, counts, violations, orders } = yield* checkZones(columns, scratch);
  const linearizations = options.order === true ? orders() : undefined;
  scratch.release();
  // Put keys known to be invalid first, since one violation may be all that the caller needs.
  const remaining = keys
    .filter((key) => undecided[key] === 1 || violations.has(key))
    .sort((a, b) => undecided[a] - undecided[b]);
  const findings = new Map(
    (yield* checkObjects(columns, remaining, type, options)).map((finding) => [finding.key, finding]),
  );
  return keys.map((key): KeyFinding => {
    const order = linearizations?.get(key);
    return (
      findings.get(key) ?? { key, operations: counts[key], valid: true, ...(order === undefined ? {} : { order }) }
    );
  });
}

/**
 * Merges per-key linearizations into one (Herlihy & Wing 1990, theorem 1). Each operation's
 * linearization point is the later of its call and its predecessor's point. That is the call of an
 * operation no later in the key's order, so it precedes this operation's return. A stable sort by
 * point therefore respects both real time and each key's order.
 */
function mergeLinearizations({ call, ranks }: HistoryColumns, orders: readonly (readonly number[])[]): number[] {
  const from = new Int32Array(ranks + 2);
  const points = orders.map((order) => {
    let point = 0;
    return Int32Array.from(order, (row) => {
      point = Math.max(point, call[row]);
      from[point + 1]++;
      return point;
    });
  });
  for (let rank = 0; rank <= ranks; rank++) from[rank + 1] += from[rank];
  const merged = new Array<number>(from[ranks + 1]);
  orders.forEach((order, o) => {
    order.forEach((row, i) => {
      const point = points[o][i];
      merged[from[point]] = row;
      from[point]++;
    });
  });
  return merged;
}
