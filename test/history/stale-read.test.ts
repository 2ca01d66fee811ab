import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../src/history/operation.ts';
import { checkReadStaleness } from '../../src/history/stale-read.ts';
import { StaleReadDetector } from '../../src/history/stale-read-detector.ts';
import { anyRegisterHistory } from '../checkers/helpers/register-histories.ts';

/**
 * The reference definition: a read is stale if a write acknowledged before it began after all
 * writes of its value had returned.
 */
function isStale(history: readonly Operation[], read: Operation): boolean {
  const writes = history.filter((op) => op.effect !== 'read' && op.status !== 'fail');
  const acknowledged = writes.filter((w) => w.status === 'ok' && w.returnRank < read.callRank);
  return acknowledged.some((w) =>
    writes
      .filter((other) => other.value === read.value)
      .every((other) => other.status === 'ok' && other.returnRank < w.callRank),
  );
}

describe('stale read detection', () => {
  it('matches the definition', () => {
    fc.assert(
      fc.property(anyRegisterHistory(7), (history) => {
        for (const read of history.filter((op) => op.effect === 'read' && op.status === 'ok'))
          expect(checkReadStaleness(history, read).stale).toBe(isStale(history, read));
      }),
      { numRuns: 3000 },
    );
  });

  it('gives the same result incrementally', () => {
    fc.assert(
      fc.property(anyRegisterHistory(9), (history) => {
        for (const read of history.filter((op) => op.effect === 'read' && op.status === 'ok')) {
          const known = history.filter((op) => op.callRank < read.returnRank);
          const ended = known.filter(
            (op) => op.returnRank <= read.returnRank || (op.status === 'unknown' && op.id % 2 === 0),
          );
          const detector = new StaleReadDetector();
          for (const op of [...ended].sort((a, b) => a.returnRank - b.returnRank)) detector.add(op);
          // Exclude open writes that fail later, which only the batch version can know.
          const open = known.filter((op) => !ended.includes(op) && op.status !== 'fail');
          expect(detector.check(read, open)).toEqual(checkReadStaleness(known, read));
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('reports the latest acknowledged write and its age', () => {
    const write = (id: number, value: string | null, call: number, end: number): Operation => ({
      id,
      process: 'p',
      client: 'you',
      node: 0,
      effect: 'write',
      key: 'x',
      value,
      status: end === Number.POSITIVE_INFINITY ? 'unknown' : 'ok',
      callRank: call,
      returnRank: end,
      callUs: call * 1000,
      returnUs: end * 1000,
    });
    const read = (value: string | null): Operation => ({ ...write(9, value, 10, 11), effect: 'read' });
    const history = [write(1, 'init', 1, 2), write(2, 'apple', 3, 5)];
    expect(checkReadStaleness(history, read('init'))).toMatchObject({ stale: true, latest: 'apple', agoUs: 6000 });
    expect(checkReadStaleness(history, read('apple'))).toMatchObject({ stale: false, latest: 'apple' });
    expect(checkReadStaleness(history, read(null))).toMatchObject({ stale: true, latest: 'apple' });
    expect(checkReadStaleness([], read(null))).toEqual({ stale: false, latest: null });
    // Either of two concurrent writes may be the latest.
    expect(checkReadStaleness([write(1, 'a', 1, 4), write(2, 'b', 2, 3)], read('b')).stale).toBe(false);
    // A write with an unknown outcome never returns, so it is never stale and makes no other value
    // stale.
    expect(checkReadStaleness([...history, write(3, 'pear', 6, Number.POSITIVE_INFINITY)], read('pear')).stale).toBe(
      false,
    );
    expect(
      checkReadStaleness([write(1, 'init', 1, 2), write(3, 'pear', 6, Number.POSITIVE_INFINITY)], read('init')).stale,
    ).toBe(false);
    expect(checkReadStaleness([...history, write(4, null, 6, 7)], read('apple'))).toMatchObject({
      stale: true,
      latest: null,
    });
  });
});
