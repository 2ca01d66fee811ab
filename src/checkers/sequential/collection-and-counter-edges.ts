import { ADD, READ, REMOVE } from '../../history/columns.ts';
import { counterAmountsOf } from '../objects/data-types/counters.ts';
import { assignListBlocks, encodeListHistory } from '../objects/data-types/lists.ts';
import { assignSetLevels, ElementInterner, elementsRead } from '../objects/data-types/sets.ts';
import { countingSortIndices } from '../objects/linearize-ordered-groups.ts';
import type { SequentialObject } from './checker-input.ts';
import type { ImpossibleReads } from './infer-register-order.ts';
import type { PrecedenceGraph } from './precedence-graph.ts';

/** Marks an operation that the reads do not place in any block (ordered group of operations). */
const NO_BLOCK = 0x3fffffff;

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
  const seen = new Map<number, number>();
  for (let n = 0; n < count; n++) {
    if (effect[n] !== READ) continue;
    for (const code of elementsRead(operations, n)) {
      const element = elements.intern(code);
      if (addCounts[element] === undefined || seen.get(element) === n) return { ops: [ops[n]] };
      seen.set(element, n);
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
  const added = amount.filter((_, n) => operations.effect[n] === ADD);
  const [increments, decrements] = [added.some((n) => n > 0), added.some((n) => n < 0)];
  if (increments && decrements) return;
  const reads = Array.from(amount.keys()).filter((n) => operations.effect[n] === READ);
  const ranks = [...new Set(reads.map((n) => amount[n]))].sort((a, b) => (decrements ? b - a : a - b));
  const rank = new Map(ranks.map((result, at) => [result, at]));
  return addReadOrderEdges(
    graph,
    ops,
    Int32Array.from(amount, (result, n) => (operations.effect[n] === READ ? (rank.get(result) ?? -1) : -1)),
  );
}

function addReadOrderEdges(graph: PrecedenceGraph, ops: Int32Array, length: Int32Array): undefined {
  addBlockEdges(
    graph,
    ops,
    length.map((blockIndex) => (blockIndex < 0 ? NO_BLOCK : blockIndex)),
  );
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
  let before = -1;
  for (let from = 0; from < sorted.length; ) {
    const blockIndex = block[sorted[from]];
    if (blockIndex === NO_BLOCK) return;
    let auxNode = -1;
    let to = from;
    for (; to < sorted.length && block[sorted[to]] === blockIndex; to++) {
      const n = sorted[to];
      if (before >= 0) graph.add(before, ops[n]);
      if (!hasFixedBlock(n)) continue;
      if (auxNode < 0) auxNode = graph.addAuxNode();
      graph.add(ops[n], auxNode);
    }
    if (auxNode >= 0) before = auxNode;
    from = to;
  }
}
