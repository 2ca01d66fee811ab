import { minOf } from '../core/arrays.ts';
import { type HistoryColumns, OK, READ } from '../history/columns.ts';
import { NO_VALUE } from '../history/value-dictionary.ts';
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

    /** Returns undefined if nothing is wrong with the read. */
    const checkRead = (row: number, k: number): Finding | undefined => {
      const { total, lowest } = summarizeBalances(columns, row);
      const first = firstReads.get(k) ?? { row, total };
      firstReads.set(k, first);

      if (!allowNegative && lowest < 0) {
        return { valid: false, witness: [row], reason: `#${id[row]} read a balance of ${lowest}` };
      }
      if (Number.isNaN(total)) return { valid: 'undecided', reason: 'a balance is not an integer' };
      if (!Number.isNaN(first.total) && total !== first.total) {
        const reason = `#${id[first.row]} read a total of ${first.total}, but #${id[row]} read ${total}`;
        return { valid: false, witness: [first.row, row], reason };
      }
      return undefined;
    };

    const findings: KeyFinding[] = keys.map((_, k) => ({ key: k, operations: 0, valid: true }));
    for (let row = 0; row < count; row++) {
      if ((row & 0xffff) === 0xffff) yield { done: row, of: count };
      const k = key[row];
      const before = findings[k];
      const returnedBalances = effect[row] === READ && status[row] === OK && value[row] !== NO_VALUE;
      const finding = returnedBalances && before.valid !== false ? checkRead(row, k) : undefined;
      findings[k] = { ...before, operations: before.operations + 1, ...finding };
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
