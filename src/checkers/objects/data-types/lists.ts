import { isPrefix } from '../../../core/arrays.ts';
import { READ } from '../../../history/columns.ts';
import { addReadProvingOrder, checkBlockOrder } from '../linearize-ordered-groups.ts';
import {
  invalidResult,
  type LinearizabilityResult,
  type ObjectHistory,
  type ObjectOperations,
  VALID_RESULT,
} from '../object-history.ts';
import { APPEND_LENGTH, type AppendOnlyHistory, checkAppendOnly } from './append-only.ts';
import { ElementInterner } from './element-interner.ts';

// A list is encoded for append-only.ts. Each distinct element is a numbered symbol, and `sequence` is the longest read.
// For each operation, `length` is the number of elements read or, for an append, `APPEND_LENGTH`, and `symbol` is what
// it appended. A proof is a few operations that are not linearizable on their own.

const EMPTY = new Int32Array(0);

// Special values for an element's position in the longest read, which counts from 1.
const NOT_READ = 0;
const REPEATED = -1;

/**
 * Encodes a list's operations against its longest read. Returns two incompatible reads if neither
 * is a prefix of the other, or undefined if there are no reads.
 */
export function encodeListHistory(
  operations: ObjectOperations,
):
  | { readonly appends: AppendOnlyHistory; readonly longest: number }
  | { readonly incompatibleReads: readonly [number, number] }
  | undefined {
  const { count, effect, value, texts } = operations;
  const elements = (i: number): Int32Array => texts.elements(value[i]) ?? EMPTY;
  let longest = -1;
  for (let i = 0; i < count; i++) {
    if (effect[i] === READ && (longest < 0 || elements(i).length > elements(longest).length)) longest = i;
  }
  if (longest < 0) return undefined;

  const whole = elements(longest);
  /** The results that are known to be prefixes. Equal lists have the same code. */
  const checkedResults = new Set<number>();
  const interner = new ElementInterner();
  const length = new Int32Array(count).fill(APPEND_LENGTH);
  const symbol = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    if (effect[i] === READ) {
      const seen = elements(i);
      if (!checkedResults.has(value[i]) && !isPrefix(seen, whole)) return { incompatibleReads: [longest, i] };
      checkedResults.add(value[i]);
      length[i] = seen.length;
    } else symbol[i] = interner.intern(value[i]);
  }
  const sequence = whole.map((code) => interner.intern(code));
  return { appends: { length, symbol, sequence, symbolCount: interner.size }, longest };
}

/**
 * Checks linearizability of an append-only list. Every read must be a prefix of the longest read,
 * which fixes the order of all observed appends. Exact for every list, in time linear in the
 * history.
 */
export function checkList(history: ObjectHistory, wantOrder: boolean): LinearizabilityResult {
  const encoded = encodeListHistory(history);
  // Without reads, call order is a valid linearization.
  if (encoded === undefined) return wantOrder ? { valid: true, order: Array.from(history.ret.keys()) } : VALID_RESULT;
  if ('incompatibleReads' in encoded) return invalidResult(...encoded.incompatibleReads);

  const { appends, longest } = encoded;
  const result = checkAppendOnly(history, appends, wantOrder);
  if (result.valid !== false) return result;

  // That check gives no proof. If the elements are distinct, the order of the blocks gives one.
  const blocks = assignListBlocks(history, appends);
  if (blocks === undefined) return result;
  if (blocks.hasThinAirRead) return { valid: false, proof: [longest] };
  const allInBlock = new Uint8Array(history.count);
  const wantBlockOrder = false;
  const { proof } = checkBlockOrder(history, blocks.block, allInBlock, wantBlockOrder);
  return proof === undefined ? result : { valid: false, proof: addReadProvingOrder(history, blocks.block, proof) };
}

/**
 * Sorts the operations into blocks that must take effect in order: reads of n elements go in block 2n, the append of
 * the nth element in block 2n - 1, and unobserved appends in a last block. If the longest read is [a], then the append
 * of a is in block 1, that read in block 2, and an append of b in block 3.
 *
 * Undefined if an appended value repeats. `hasThinAirRead` is true if an element was read but never appended.
 */
export function assignListBlocks(
  { count, effect }: ObjectOperations,
  { length, symbol, sequence, symbolCount }: AppendOnlyHistory,
): { readonly block: Int32Array; readonly hasThinAirRead: boolean } | undefined {
  const appended = new Uint8Array(symbolCount);
  const position = new Int32Array(symbolCount);
  for (const [at, id] of sequence.entries()) position[id] = position[id] === NOT_READ ? at + 1 : REPEATED;

  const block = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    if (effect[i] === READ) {
      block[i] = 2 * length[i];
      continue;
    }
    const id = symbol[i];
    if (appended[id] === 1 || position[id] === REPEATED) return undefined;
    appended[id] = 1;
    block[i] = position[id] === NOT_READ ? 2 * sequence.length + 1 : 2 * position[id] - 1;
  }
  return { block, hasThinAirRead: sequence.some((id) => appended[id] === 0) };
}
