import { minOf } from '../core/arrays.ts';
import { type HistoryColumns, OK, READ } from '../history/columns.ts';
import { type ConsistencyModel, combineKeyFindings, type Finding, type KeyFinding } from './model.ts';

const source = 'Jepsen, jepsen.tests.bank';

/**
 * The sum and the minimum of the balances that a read returned. The sum is NaN if any balance is
 * not an integer.
 */
function summarizeBalances(
  { dictionary, value }: HistoryColumns,
  row: number,
): { readonly total: number; readonly lowest: number } {
  const entries = dictionary.entries(value[row]) ?? [];
  const balances = entries.filter((_, i) => i % 2 === 1).map((code) => Number(dictionary.text(code) ?? Number.NaN));
  const total = balances.reduce((sum, balance) => sum + balance, 0);
  // Accept only safe integers, because other floating-point sums depend on the order of addition.
  return {
    total: Number.isSafeInteger(total) && balances.every(Number.isSafeInteger) ? total : Number.NaN,
    lowest: minOf(balances),
  };
}

/**
 * Transfers conserve money, so every successful read must show the same total. Histories do not
 * record the total, so the first read defines it. `allowNegative` permits overdrafts, as some
 * workloads do.
 */
function createBankChecker(allowNegative: boolean): ConsistencyModel['check'] {
  return function* ({ columns }) {
    const { count, effect, status, key, keys, id, value } = columns;
    const firstReads = new Map<number, { readonly row: number; readonly total: number }>();
    const findings: (KeyFinding & Finding)[] = keys.map((_, k) => ({ key: k, operations: 0, valid: true }));
    for (let row = 0; row < count; row++) {
      if ((row & 0xffff) === 0xffff) yield { done: row, of: count };
      const k = key[row];
      const { operations, valid } = findings[k];
      findings[k] = { ...findings[k], operations: operations + 1 };
      if (valid === false || effect[row] !== READ || status[row] !== OK || value[row] === 0) continue;
      const { total, lowest } = summarizeBalances(columns, row);
      const first = firstReads.get(k) ?? { row, total };
      firstReads.set(k, first);
      const finding =
        !allowNegative && lowest < 0
          ? { valid: false, witness: [row], reason: `#${id[row]} read a balance of ${lowest}` }
          : total !== first.total && !Number.isNaN(total + first.total)
            ? {
                valid: false,
                witness: [first.row, row],
                reason: `#${id[first.row]} read a total of ${first.total}, but #${id[row]} read ${total}`,
              }
            : Number.isNaN(total)
              ? { valid: 'undecided', reason: 'a balance is not an integer' }
              : {};
      findings[k] = { ...findings[k], ...finding } as KeyFinding;
    }
    return combineKeyFindings(findings);
  };
}

export const noDebtsModel: ConsistencyModel = {
  name: 'no-debts',
  aliases: ['no-overdraft'],
  says: 'every read of all accounts shows the same total, and no balance is negative',
  source,
  implies: ['constant-total'],
  dataTypes: ['bank'],
  check: createBankChecker(false),
};

export const constantTotalModel: ConsistencyModel = {
  name: 'constant-total',
  aliases: ['bank-total'],
  says: 'every read of all accounts shows the same total',
  source,
  implies: [],
  dataTypes: ['bank'],
  check: createBankChecker(true),
};
