import { APPEND, READ, UNKNOWN } from '../../../src/history/columns.ts';
import { type History, type MicroOp, type Op, type OpValue, valuesEqual } from '../history.ts';
import {
  existsLegalOrder,
  hasKnownOutcome,
  type PrecedenceRelation,
  precedesInRealTime,
  precedesInSession,
  relevantOps,
} from './common.ts';

export type DatabaseState = ReadonlyMap<number, OpValue>;

export const asList = (value: OpValue | undefined): readonly string[] =>
  Array.isArray(value) ? (value as readonly string[]) : [];

/**
 * Returns the state after a transaction as a one-element list, or an empty list if its reads do not
 * match.
 */
export function executeTransaction(type: string, store: DatabaseState, op: Op): readonly DatabaseState[] {
  let state = store;
  for (const microOp of op.micro) {
    if (microOp.f === READ && op.status !== UNKNOWN && !readMatches(type, state.get(microOp.key) ?? null, microOp))
      return [];
    if (microOp.f === READ) continue;
    const after = microOp.f === APPEND ? [...asList(state.get(microOp.key)), microOp.value as string] : microOp.value;
    state = new Map([...state, [microOp.key, after]]);
  }
  return [state];
}

export const readMatches = (type: string, stored: OpValue, { value }: MicroOp): boolean =>
  type === 'list-append' ? valuesEqual(asList(stored), asList(value)) : valuesEqual(stored, value);

const existsSerialOrder = (history: History, before: PrecedenceRelation): boolean =>
  existsLegalOrder<DatabaseState>(relevantOps(history), before, new Map(), (store, op) =>
    executeTransaction(history.type, store, op),
  );

/** Whether some serial execution of the transactions reproduces every read. */
export const isSerializable = (history: History): boolean => existsSerialOrder(history, () => false);

/** Whether the history is serializable in an order that respects real time. */
export const isStrictSerializable = (history: History): boolean => existsSerialOrder(history, precedesInRealTime);

/** Whether the history is serializable in an order that respects session order. */
export const isStrongSessionSerializable = (history: History): boolean => existsSerialOrder(history, precedesInSession);

/**
 * Whether `order` contains every committed transaction, respects `before` and reproduces every
 * read.
 */
function isLegalOrder(history: History, order: readonly Op[], before: PrecedenceRelation): boolean {
  const all = relevantOps(history);
  if (new Set(order).size !== order.length || order.some((op) => !all.includes(op))) return false;
  if (all.some((op) => hasKnownOutcome(op) && !order.includes(op))) return false;
  if (order.some((op, i) => order.slice(i + 1).some((later) => before(later, op)))) return false;
  let stores: readonly DatabaseState[] = [new Map()];
  for (const op of order) stores = stores.flatMap((store) => executeTransaction(history.type, store, op));
  return stores.length > 0;
}

export const isSerialOrder = (history: History, order: readonly Op[]): boolean =>
  isLegalOrder(history, order, () => false);
export const isStrongSessionOrder = (history: History, order: readonly Op[]): boolean =>
  isLegalOrder(history, order, precedesInSession);
export const isStrictSerialOrder = (history: History, order: readonly Op[]): boolean =>
  isLegalOrder(history, order, precedesInRealTime);
