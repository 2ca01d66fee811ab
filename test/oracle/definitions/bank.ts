import { OK, READ } from '../../../src/history/columns.ts';
import type { History } from '../history.ts';

/** Returns the account balances of each successful read. */
const observedBalances = ({ ops }: History): readonly (readonly number[])[] =>
  ops.flatMap(({ effect, status, value }) =>
    effect === READ && status === OK && Array.isArray(value) ? [value.map(Number)] : [],
  );

/** Whether all reads return the same total. */
export function hasConstantTotal(history: History): boolean {
  return (
    new Set(observedBalances(history).map((balances) => balances.reduce((sum, balance) => sum + balance, 0))).size <= 1
  );
}

/** Whether the total is constant and no balance is negative. */
export const hasNoDebts = (history: History): boolean =>
  hasConstantTotal(history) && observedBalances(history).every((balances) => balances.every((balance) => balance >= 0));
