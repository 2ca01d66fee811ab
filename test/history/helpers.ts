import { isProblem, type Problem } from '../../src/core/problem.ts';
import { type HistoryColumns, operationAt } from '../../src/history/columns.ts';
import type { Operation } from '../../src/history/operation.ts';
import { type HistoryFormat, HistoryReader } from '../../src/history/read.ts';

/** Parses a history in chunks of `size` bytes. */
export function readInChunks(
  text: string | Uint8Array,
  size: number,
  format?: HistoryFormat,
): ReturnType<HistoryReader['finish']> {
  const bytes = typeof text === 'string' ? new TextEncoder().encode(text) : text;
  const reader = new HistoryReader('h', format);
  // Reuse one Buffer for all chunks, as a file reader does, to catch code that fails to copy.
  const buffer = Buffer.alloc(Math.min(size, bytes.length));
  for (let at = 0; at < bytes.length; at += size) {
    const part = bytes.subarray(at, at + size);
    buffer.set(part);
    const problem = reader.push(buffer.subarray(0, part.length));
    buffer.fill(0x7b);
    if (problem !== undefined) return problem;
  }
  return reader.finish();
}

/** Parses a history and returns one summary line per operation, or the error message. */
export function describeHistory(text: string, format?: HistoryFormat): string[] | string {
  const columns = readInChunks(text, 1 << 20, format);
  return isProblem(columns)
    ? formatProblem(columns)
    : (columns.contradiction?.reason ?? operationsOf(columns).map(formatOperation));
}

export function formatProblem(problem: Problem): string {
  const { at } = problem;
  return `${at?.line}:${(at?.from ?? -1) + 1}: ${problem.what}`;
}

function formatOperation(op: Operation): string {
  const expected = op.effect === 'cas' ? `${op.expected ?? 'nil'}->` : '';
  const end = op.returnRank === Number.POSITIVE_INFINITY ? '' : op.returnRank;
  return `#${op.id} ${op.process} ${op.effect} ${op.key} ${expected}${op.value} ${op.compared === true ? 'unequal' : op.status} ${op.callRank}-${end}`;
}

/** Converts the given rows, or all rows, to `Operation` objects. */
export function operationsOf(columns: HistoryColumns, rows: Iterable<number> = columns.call.keys()): Operation[] {
  return Array.from(rows, (i) => operationAt(columns, i));
}
