import { ADD, READ, REMOVE } from '../../history/columns.ts';
import { counterAmountsOf, counterDirection } from '../objects/data-types/counters.ts';
import { ElementInterner } from '../objects/data-types/element-interner.ts';
import { assignListBlocks, encodeListHistory } from '../objects/data-types/lists.ts';
import { assignSetLevels, elementsRead } from '../objects/data-types/sets.ts';
import { countingSortIndices } from '../objects/linearize-ordered-groups.ts';
import type { SequentialObject } from './checker-input.ts';
import type { ImpossibleReads } from './infer-register-order.ts';
import type { PrecedenceGraph } from './precedence-graph.ts';

// The reads of a list or a grow-only set sort its operations into numbered blocks, which must take effect one after
// another. For a monotonic counter, the blocks hold the reads alone. If a and b are appended to a list and a read
// returns [a], the edges are:
//
//   append a → auxiliary node → read [a] → auxiliary node → append b
//
// `n` is an operation's index within its object, and `ops[n]` is its node in the graph.

/** Marks an operation that the reads do not place in any block. */
const NO_BLOCK = 0x3fffffff;
const NO_NODE = -1;

/**
 * Adds the orderings that a list's reads imply. With distinct elements, these are the list's only
 * constraints.
 */
export function addListOrderEdges(
  graph: PrecedenceGraph,
  { operations, ops }: SequentialObject,
): ImpossibleReads | undefined {
  const encoded = encodeListHistory(operations);
  if (encoded === undefined) return undefined;
  const toViolation = (subset: readonly number[]): ImpossibleReads => ({ ops: subset.map((n) => ops[n]) });
  if ('incompatibleReads' in encoded) return toViolation(encoded.incompatibleReads);

  const blocks = assignListBlocks(operations, encoded.appends);
  // If a value repeats, the appends cannot be placed, but the reads are still ordered by length.
  if (blocks === undefined) return addReadOrderEdges(graph, ops, encoded.appends.length);
  if (blocks.hasThinAirRead) return toViolation([encoded.longest]);
  addBlockEdges(graph, ops, blocks.block);
  return undefined;
}

/**
 * Adds the orderings that a grow-only set's reads imply. If an element was added twice, either add
 * may be the effective one.
 */
export function addSetOrderEdges(
  graph: PrecedenceGraph,
  { operations, ops }: SequentialObject,
): ImpossibleReads | undefined {
  const { count, effect, value } = operations;
  const elements = new ElementInterner();
  const addCounts: number[] = [];
  for (let n = 0; n < count; n++) {
    if (effect[n] !== ADD) continue;
    const element = elements.intern(value[n]);
    addCounts[element] = (addCounts[element] ?? 0) + 1;
  }

  // A read is impossible if it has an element that was never added, or has one twice.
  const lastRead = new Map<number, number>();
  for (let n = 0; n < count; n++) {
    if (effect[n] !== READ) continue;
    for (const code of elementsRead(operations, n)) {
      const element = elements.intern(code);
      if (addCounts[element] === undefined || lastRead.get(element) === n) return { ops: [ops[n]] };
      lastRead.set(element, n);
    }
  }

  if (effect.includes(REMOVE)) return undefined;
  const levels = assignSetLevels(operations, elements);
  if ('incompatibleReads' in levels) return { ops: levels.incompatibleReads.map((n) => ops[n]) };
  const hasFixedBlock = (n: number): boolean => effect[n] === READ || addCounts[elements.intern(value[n])] === 1;
  addBlockEdges(graph, ops, levels.block, hasFixedBlock);
  return undefined;
}

/** Orders the reads of a monotonic counter by their results. */
export function addCounterOrderEdges(graph: PrecedenceGraph, { operations, ops }: SequentialObject): undefined {
  const { amount } = counterAmountsOf(operations);
  const sign = counterDirection(operations, amount);
  if (sign === 0) return;

  const isRead = (n: number): boolean => operations.effect[n] === READ;
  const results = [...new Set(amount.filter((_, n) => isRead(n)))].sort((a, b) => sign * (a - b));
  const blockOfResult = new Map(results.map((result, at) => [result, at]));
  const readBlock = Int32Array.from(amount, (result, n) => (isRead(n) ? (blockOfResult.get(result) ?? -1) : -1));
  return addReadOrderEdges(graph, ops, readBlock);
}

/** Orders the reads alone. `readBlock` is negative for an update. */
function addReadOrderEdges(graph: PrecedenceGraph, ops: Int32Array, readBlock: Int32Array): undefined {
  const block = readBlock.map((blockIndex) => (blockIndex < 0 ? NO_BLOCK : blockIndex));
  addBlockEdges(graph, ops, block);
}

/**
 * Orders all operations of each block before those of the next. An operation without a fixed block
 * follows the earlier blocks but precedes nothing.
 */
function addBlockEdges(
  graph: PrecedenceGraph,
  ops: Int32Array,
  block: Int32Array,
  hasFixedBlock: (n: number) => boolean = () => true,
): void {
  // Renumber the blocks consecutively for the counting sort.
  const used = [...new Set(block)].filter((blockIndex) => blockIndex !== NO_BLOCK).sort((a, b) => a - b);
  const dense = new Map(used.map((blockIndex, at) => [blockIndex, at]));
  const sorted = countingSortIndices(block.map((blockIndex) => dense.get(blockIndex) ?? used.length));

  /** The auxiliary node that follows the earlier blocks. */
  let previousEnd = NO_NODE;
  for (let at = 0; at < sorted.length; ) {
    const blockIndex = block[sorted[at]];
    // Those without a block sort last.
    if (blockIndex === NO_BLOCK) return;
    let blockEnd = NO_NODE;
    for (; at < sorted.length && block[sorted[at]] === blockIndex; at++) {
      const n = sorted[at];
      if (previousEnd !== NO_NODE) graph.add(previousEnd, ops[n]);
      if (!hasFixedBlock(n)) continue;
      if (blockEnd === NO_NODE) blockEnd = graph.addAuxNode();
      graph.add(ops[n], blockEnd);
    }
    if (blockEnd !== NO_NODE) previousEnd = blockEnd;
  }
}
