import type { History, Op } from '../history.ts';
import {
  existsLegalOrder,
  hasKnownOutcome,
  type PrecedenceRelation,
  precedesInRealTime,
  precedesInSession,
  relevantOps,
} from './common.ts';
import { initialState, nextStates, type ObjectState } from './sequential-specs.ts';

/**
 * Linearizability of one object (Herlihy & Wing 1990): some legal total order of its operations
 * respects real time.
 */
export function isLinearizable(history: History): boolean {
  return existsLegalOrder<ObjectState>(
    relevantOps(history),
    precedesInRealTime,
    initialState(history.type),
    (state, op) => nextStates(history.type, state, op),
  );
}

/**
 * Sequential consistency (Lamport 1979): some legal total order of all operations respects each
 * process's order.
 */
export function isSequentiallyConsistent(history: History): boolean {
  const states: readonly ObjectState[] = [0, 1, 2].map(() => initialState(history.type));
  return existsLegalOrder(relevantOps(history), precedesInSession, states, (state, op) =>
    stepAt(history.type, state, op),
  );
}

function stepAt(type: string, states: readonly ObjectState[], op: Op): readonly (readonly ObjectState[])[] {
  return nextStates(type, states[op.key] as ObjectState, op).map((after) => states.with(op.key, after));
}

/**
 * Whether `order` contains every completed operation, respects `before` and reproduces all recorded
 * results.
 */
export function isLegalOrder(history: History, order: readonly Op[], before: PrecedenceRelation): boolean {
  const all = relevantOps(history);
  if (new Set(order).size !== order.length || order.some((op) => !all.includes(op))) return false;
  if (all.some((op) => hasKnownOutcome(op) && !order.includes(op))) return false;
  if (order.some((op, i) => order.slice(i + 1).some((later) => before(later, op)))) return false;
  let states: readonly (readonly ObjectState[])[] = [[0, 1, 2].map(() => initialState(history.type))];
  for (const op of order) states = states.flatMap((state) => stepAt(history.type, state, op));
  return states.length > 0;
}

export const isLinearization = (history: History, order: readonly Op[]): boolean =>
  isLegalOrder(history, order, precedesInRealTime);
export const isSequentialOrder = (history: History, order: readonly Op[]): boolean =>
  isLegalOrder(history, order, precedesInSession);
