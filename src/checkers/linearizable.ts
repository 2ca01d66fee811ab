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
      const checkKeys = isRegisterType(name) ? checkRegisters : checkObjects;
      pushAll(findings, yield* checkKeys(columns, keys, name, options));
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

  // Put keys known to be invalid (`undecided` is 0) first, since one violation may be all that the caller needs.
  const remaining = keys
    .filter((key) => undecided[key] === 1 || violations.has(key))
    .sort((a, b) => undecided[a] - undecided[b]);
  const remainingFindings = yield* checkObjects(columns, remaining, type, options);
  const findingByKey = new Map(remainingFindings.map((finding) => [finding.key, finding]));

  const validFinding = (key: number): KeyFinding => {
    const finding: KeyFinding = { key, operations: counts[key], valid: true };
    const order = linearizations?.get(key);
    return order === undefined ? finding : { ...finding, order };
  };
  return keys.map((key) => findingByKey.get(key) ?? validFinding(key));
}

/**
 * Merges per-key linearizations into one (Herlihy & Wing 1990, theorem 1). Each operation's
 * linearization point is the later of its call and its predecessor's point. That is the call of an
 * operation no later in the key's order, so it precedes this operation's return. A stable sort by
 * point therefore respects both real time and each key's order.
 *
 * For example, if one key's order has calls at ranks 1, 5 and 3, its points are 1, 5 and 5. An operation on another key
 * with point 4 goes after the first of them.
 */
function mergeLinearizations({ call, ranks }: HistoryColumns, orders: readonly (readonly number[])[]): number[] {
  // A counting sort. `nextIndex` first counts the operations at each point, one place to the right. Its running sum is
  // then the index in `merged` for the next operation at each point.
  const nextIndex = new Int32Array(ranks + 2);
  const points = orders.map((order) => {
    let point = 0;
    return Int32Array.from(order, (row) => {
      point = Math.max(point, call[row]);
      nextIndex[point + 1]++;
      return point;
    });
  });
  for (let rank = 0; rank <= ranks; rank++) nextIndex[rank + 1] += nextIndex[rank];

  const merged = new Array<number>(nextIndex[ranks + 1]);
  orders.forEach((order, k) => {
    order.forEach((row, i) => {
      const point = points[k][i];
      merged[nextIndex[point]] = row;
      nextIndex[point]++;
    });
  });
  return merged;
}
