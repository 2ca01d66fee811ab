import { ADD, READ, REMOVE } from '../../../history/columns.ts';
import {
  addReadProvingOrder,
  checkBlockOrder,
  countingSortIndices,
  IN_OR_AFTER_BLOCK,
} from '../linearize-ordered-groups.ts';
import {
  invalidResult,
  type LinearizabilityResult,
  type ObjectHistory,
  type ObjectOperations,
} from '../object-history.ts';
import { ElementInterner } from './element-interner.ts';

// A set without removes only grows, so its reads fix the order of its operations. Each distinct size that was read is a
// level, and a block is a group of operations that are adjacent in that order. For reads of {a} and {a, b, c}:
//
//   block 1: add a            block 2: read {a}          (level 1)
//   block 3: add b, add c     block 4: read {a, b, c}    (level 2)
//   block 5: the adds that no read observed

const EMPTY = new Int32Array(0);

/** The elements that read `i` of a set returned. */
export function elementsRead({ texts, value }: ObjectOperations, i: number): Int32Array {
  return texts.elements(value[i]) ?? EMPTY;
}

/**
 * Checks a set without searching, or returns undefined if a search is needed. A read is invalid in
 * any order if it contains a duplicate, or an element whose add began after the read returned or
 * never. Grow-only sets are decided in linear time.
 */
export function checkSet(history: ObjectHistory, wantOrder: boolean): LinearizabilityResult | undefined {
  const { count, effect, value, call, ret } = history;
  const elements = new ElementInterner();
  // For each element, the add that was called first.
  const firstAdd: number[] = [];
  let hasRemoves = false;
  for (let i = 0; i < count; i++) {
    if (effect[i] === REMOVE) hasRemoves = true;
    if (effect[i] === ADD) firstAdd[elements.intern(value[i])] ??= i;
  }

  // For each element, the last read that contained it, which reveals a duplicate.
  const lastRead = new Int32Array(elements.size).fill(-1);
  for (let i = 0; i < count; i++) {
    if (effect[i] !== READ) continue;
    for (const code of elementsRead(history, i)) {
      const element = elements.intern(code);
      const add = firstAdd[element];
      if (add === undefined || lastRead[element] === i) return invalidResult(i);
      if (call[add] > ret[i]) return invalidResult(add, i);
      lastRead[element] = i;
    }
  }
  return hasRemoves ? undefined : checkGrowOnlySet(history, elements, firstAdd, wantOrder);
}

/** The order that the reads of a grow-only set impose on its operations. */
export interface SetReadLevels {
  /**
   * Each operation's block: 2n for reads of level n, 2n - 1 for adds first observed at level n, and
   * a last block for unobserved adds.
   */
  readonly block: Int32Array;
  /**
   * For each element, the level of the smallest read that contains it, or 0. Levels number the
   * distinct read sizes in ascending order.
   */
  readonly level: Int32Array;
}

/**
 * The reads of a grow-only set must form a chain under inclusion. Numbers their distinct sizes as
 * levels (0 for the empty set) and places each add just before the first level that contains its
 * element. Returns two incompatible reads if neither contains the other.
 */
export function assignSetLevels(
  operations: ObjectOperations,
  elements: ElementInterner,
): SetReadLevels | { readonly incompatibleReads: readonly [number, number] } {
  const { count, effect, value } = operations;
  const size = Int32Array.from({ length: count }, (_, i) => elementsRead(operations, i).length);
  const level = new Int32Array(elements.size);
  const block = new Int32Array(count);
  let topLevel = 0;
  let previousRead = -1;
  for (const i of countingSortIndices(size)) {
    if (effect[i] !== READ) continue;
    const previousSize = previousRead < 0 ? 0 : size[previousRead];
    if (size[i] !== previousSize) topLevel++;
    let sharedCount = 0;
    for (const code of elementsRead(operations, i)) {
      const element = elements.intern(code);
      if (level[element] === 0) level[element] = topLevel;
      else sharedCount++;
    }
    // The read must contain every element of the previous read, which is no larger.
    if (sharedCount !== previousSize) return { incompatibleReads: [previousRead, i] };
    block[i] = 2 * topLevel;
    previousRead = i;
  }

  for (let i = 0; i < count; i++) {
    if (effect[i] === READ) continue;
    const firstLevel = level[elements.intern(value[i])];
    block[i] = firstLevel === 0 ? 2 * topLevel + 1 : 2 * firstLevel - 1;
  }
  return { block, level };
}

/**
 * Checks a grow-only set by block order. If an element was added more than once, the first-called
 * add is taken as the effective one, since it is the least constraining. The others just must not
 * precede it.
 */
function checkGrowOnlySet(
  history: ObjectHistory,
  elements: ElementInterner,
  firstAdd: readonly number[],
  wantOrder: boolean,
): LinearizabilityResult {
  const levels = assignSetLevels(history, elements);
  if ('incompatibleReads' in levels) return invalidResult(...levels.incompatibleReads);
  const { block, level } = levels;

  const placement = new Uint8Array(history.count);
  for (let i = 0; i < history.count; i++) {
    if (history.effect[i] === READ) continue;
    const element = elements.intern(history.value[i]);
    const firstLevel = level[element];
    if (firstLevel > 0 && firstAdd[element] !== i) placement[i] = IN_OR_AFTER_BLOCK;
  }

  const result = checkBlockOrder(history, block, placement, wantOrder);
  return result.valid === false
    ? { valid: false, proof: addReadProvingOrder(history, block, result.proof ?? []) }
    : result;
}
