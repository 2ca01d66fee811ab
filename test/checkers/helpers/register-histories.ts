import fc from 'fast-check';
import type { Operation } from '../../../src/history/operation.ts';

const VALUES = [null, 'a', 'b', 'c'] as const;

/** Generates overlapping reads, writes, deletes and compare-and-sets on one register. */
export function anyRegisterHistory(
  maxOperations: number,
  statuses: readonly Operation['status'][] = ['ok', 'ok', 'ok', 'unknown', 'fail'],
): fc.Arbitrary<readonly Operation[]> {
  const anyStep = fc.record({
    effect: fc.constantFrom('read' as const, 'read' as const, 'write' as const, 'cas' as const),
    value: fc.constantFrom(...VALUES),
    expected: fc.constantFrom('a', 'b', 'c'),
    status: fc.constantFrom(...statuses),
    compared: fc.boolean(),
    length: fc.integer({ min: 1, max: 8 }),
    gap: fc.nat({ max: 3 }),
  });
  return fc.array(anyStep, { maxLength: maxOperations }).map((list) => {
    // Assign distinct ranks by time, breaking ties by position.
    let now = 0;
    const events = list.flatMap(({ gap, length }, i) => {
      now += gap;
      return [
        { i, at: now, end: false },
        { i, at: now + length, end: true },
      ];
    });
    events.sort((a, b) => a.at - b.at || a.i - b.i);
    const rank = new Map(events.map((event, position) => [`${event.i} ${event.end}`, position + 1]));
    return list.map(({ effect, value, expected, status, compared }, i) => {
      const callRank = rank.get(`${i} false`) ?? 0;
      const returnRank = status === 'unknown' ? Number.POSITIVE_INFINITY : (rank.get(`${i} true`) ?? 0);
      return {
        id: i + 1,
        process: `p${i}`,
        client: `p${i}`,
        node: -1,
        effect,
        key: 'x',
        value,
        ...(effect === 'cas' ? { expected } : {}),
        ...(effect === 'cas' && status === 'fail' ? { compared } : {}),
        status,
        callRank,
        returnRank,
        callUs: callRank,
        returnUs: returnRank,
      };
    });
  });
}

/**
 * Decides linearizability by brute force, without memoization or pruning. Tries every order that
 * respects real time, with any subset of the operations whose outcome is unknown.
 */
export function registerOracle(operations: readonly Operation[], value: Operation['value'] = null): boolean {
  const required = operations.filter((op) => op.status !== 'unknown');
  if (required.length === 0) return true;
  return operations.some((op) => {
    if (required.some((other) => other !== op && other.returnRank < op.callRank)) return false;
    const after = applyOperation(op, value);
    return (
      after !== undefined &&
      registerOracle(
        operations.filter((other) => other !== op),
        after.value,
      )
    );
  });
}

function applyOperation(op: Operation, value: Operation['value']): { readonly value: Operation['value'] } | undefined {
  if (op.status === 'fail')
    return op.effect === 'cas' && op.compared === true && op.expected === value ? undefined : { value };
  if (op.effect === 'read') return op.status === 'unknown' || op.value === value ? { value } : undefined;
  if (op.effect === 'write') return { value: op.value };
  if (op.expected === value) return { value: op.value };
  // A compare-and-set with an unknown outcome may have failed its comparison.
  return op.status === 'unknown' ? { value } : undefined;
}
