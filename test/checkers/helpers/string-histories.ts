import fc from 'fast-check';
import type { Operation } from '../../../src/history/operation.ts';

const AMBIGUOUS_FRAGMENTS = ['a', 'b', 'ab', 'ba'];
const DELIMITED_FRAGMENTS = ['<1', '<2', '<3', '<12'];

/**
 * Generates overlapping reads, writes, appends and compare-and-sets on one string. Read results are
 * often plausible.
 */
export function anyStringHistory(maxOperations: number, kind: 'any' | 'marked'): fc.Arbitrary<readonly Operation[]> {
  const words = kind === 'any' ? AMBIGUOUS_FRAGMENTS : DELIMITED_FRAGMENTS;
  const word = fc.constantFrom(...words);
  const anyStep = fc.record({
    effect: fc.constantFrom(
      'read' as const,
      'read' as const,
      'append' as const,
      'append' as const,
      'append' as const,
      'write' as const,
      'cas' as const,
    ),
    word,
    text: fc.array(word, { maxLength: 3 }).map((parts) => parts.join('')),
    // Keep compare-and-set rare, so that the inference of append positions is exercised.
    cas: fc.nat({ max: 6 }),
    status: fc.constantFrom('ok' as const, 'ok' as const, 'ok' as const, 'unknown' as const, 'fail' as const),
    compared: fc.boolean(),
    length: fc.integer({ min: 1, max: 7 }),
    gap: fc.nat({ max: 3 }),
  });
  return fc.array(anyStep, { maxLength: maxOperations }).map((list) => {
    let now = 0;
    return list.map(({ effect: sampled, word: written, text, cas, status, compared, length, gap }, i) => {
      now += gap;
      const effect = sampled === 'cas' && cas > 0 ? 'append' : sampled;
      const callRank = 2 * (now * 10 + i);
      const returnRank = status === 'unknown' ? Number.POSITIVE_INFINITY : 2 * ((now + length) * 10 + i) + 1;
      return {
        ...{ id: i + 1, process: `p${i}`, client: `p${i}`, node: -1, effect, key: 'x' },
        value: effect === 'read' ? text || null : written,
        ...(effect === 'cas' && text !== '' ? { expected: text } : {}),
        ...(effect === 'cas' && status === 'fail' ? { compared } : {}),
        ...{ status, callRank, returnRank, callUs: callRank, returnUs: returnRank },
      };
    });
  });
}

/** Decides the linearizability of a string with appends by trying every order. */
export function stringOracle(operations: readonly Operation[], text = ''): boolean {
  const required = operations.filter((op) => op.status !== 'unknown');
  if (required.length === 0) return true;
  return operations.some((op) => {
    if (required.some((other) => other !== op && other.returnRank < op.callRank)) return false;
    const rest = operations.filter((other) => other !== op);
    return nextStates(op, text).some((next) => stringOracle(rest, next));
  });
}

/** The possible values after an operation; empty if it cannot apply to `text`. */
function nextStates(op: Operation, text: string): readonly string[] {
  const equal = (op.expected ?? '') === text;
  if (op.status === 'fail') return op.effect === 'cas' && op.compared === true && equal ? [] : [text];
  switch (op.effect) {
    case 'read':
      return op.status === 'unknown' || (op.value ?? '') === text ? [text] : [];
    case 'append':
      return [text + String(op.value)];
    case 'cas':
      return equal ? [String(op.value)] : op.status === 'unknown' ? [text] : [];
    default:
      return [String(op.value)];
  }
}
