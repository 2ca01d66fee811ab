import { describe, expect, it } from 'vitest';
import { verifySerialOrder } from '../../src/checkers/transactions/search/replay.ts';
import { indexTransactions } from '../../src/checkers/transactions/transaction-history.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { type MicroOp, type Txn, toTransactionHistory } from './helpers/transaction-histories.ts';

function txn(call: number, ret: number, ops: readonly MicroOp[], status: Txn['status'] = 'ok'): Txn {
  return { ops, status, call, ret };
}

/** True if replaying the rows in `order` reproduces the history. */
function acceptsOrder(
  type: 'list-append' | 'rw-register',
  txns: readonly Txn[],
  order: readonly number[],
  realTime: boolean,
): boolean {
  const { columns } = toTransactionHistory(type, txns);
  const lists = Uint8Array.from(columns.keys, () => (type === 'list-append' ? 1 : 0));
  return runToCompletion(
    verifySerialOrder(runToCompletion(indexTransactions(columns)), lists, Int32Array.from(order), realTime),
  );
}

describe('replaying a serial order', () => {
  const registers = [txn(1, 2, [['w', 'x', 1]]), txn(3, 6, [['w', 'x', 2]]), txn(4, 5, [['r', 'x', 1]])];
  const lists = [
    txn(1, 2, [['a', 'x', 1]]),
    txn(3, 4, [['r', 'x', [1]]]),
    txn(5, 6, [['r', 'x', [1]]]),
    txn(7, 8, [
      ['a', 'x', 2],
      ['r', 'x', [1, 2]],
    ]),
  ];

  it('requires every read to match', () => {
    expect(acceptsOrder('rw-register', registers, [0, 2, 1], true)).toBe(true);
    expect(acceptsOrder('rw-register', registers, [0, 1, 2], true)).toBe(false);
    expect(acceptsOrder('list-append', lists, [0, 1, 2, 3], true)).toBe(true);
    expect(acceptsOrder('list-append', lists, [0, 1, 3, 2], false)).toBe(false);
    expect(acceptsOrder('list-append', lists, [1, 0, 2, 3], false)).toBe(false);
  });

  it('requires each committed transaction exactly once', () => {
    expect(acceptsOrder('rw-register', registers, [0, 2], false)).toBe(false);
    expect(acceptsOrder('rw-register', registers, [0, 2, 2, 1], false)).toBe(false);
    expect(acceptsOrder('rw-register', registers, [2, 1], false)).toBe(false);
  });

  it('may omit transactions with unknown outcomes, and ignores their reads', () => {
    const unknown = [...registers, txn(7, 8, [['w', 'x', 3]], 'unknown'), txn(9, 10, [['r', 'x', 9]], 'unknown')];
    expect(acceptsOrder('rw-register', unknown, [0, 2, 1], true)).toBe(true);
    expect(acceptsOrder('rw-register', unknown, [0, 2, 3, 1, 4], false)).toBe(true);
    // Row 3 was invoked after the others returned, so it cannot precede row 1.
    expect(acceptsOrder('rw-register', unknown, [0, 2, 3, 1], true)).toBe(false);
  });

  it('enforces real-time order only on request', () => {
    const late = [txn(1, 2, [['w', 'x', 1]]), txn(3, 4, [['r', 'x', null]])];
    expect(acceptsOrder('rw-register', late, [1, 0], false)).toBe(true);
    expect(acceptsOrder('rw-register', late, [1, 0], true)).toBe(false);
  });
});
