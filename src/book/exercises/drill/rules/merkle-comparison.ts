import { joinWithAnd } from '../../../../core/text.ts';
import { numberForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { range } from '../shared/nodes.ts';

interface Leaf {
  /** The hash on replica a. */
  readonly hash: string;
  /** The hash on replica b, if `differs` is set. */
  readonly otherHash: string;
  readonly differs: boolean;
}

const LEAVES = 8;

/** The number of leaves under a node, for each level from the root to the leaves' parents. */
const SPANS = [8, 4, 2];

const BRANCHES = [
  '                   root',
  '             ┌───────┴───────┐',
  '         ┌───┴───┐       ┌───┴───┐',
  '       ┌─┴─┐   ┌─┴─┐   ┌─┴─┐   ┌─┴─┐',
];

/** The ranges under each inner node whose hashes differ, such as `5-8`. */
const differingParents = (leaves: readonly Leaf[]): readonly string[] =>
  SPANS.flatMap((span) =>
    range(LEAVES / span)
      .map((node) => node * span)
      .filter((first) => leaves.slice(first, first + span).some(({ differs }) => differs))
      .map((first) => `${first + 1}-${first + span}`),
  );

const differingRanges = (leaves: readonly Leaf[]): readonly string[] =>
  leaves.flatMap(({ differs }, i) => (differs ? [`${i + 1}`] : []));

const formatRow = (label: string, cells: readonly string[]): string =>
  `${label.padEnd(7)}${cells.map((cell) => cell.padEnd(4)).join('')}`.trimEnd();

export const merkleComparison: Drill<readonly Leaf[]> = {
  name: 'merkle-comparison',
  title: 'Comparing Merkle trees',
  generate(random, target) {
    const drawHash = (): string => (random.uint32() % 256).toString(16).padStart(2, '0');
    const leaves = range(LEAVES).map(() => ({ hash: drawHash(), otherHash: drawHash(), differs: random.chance(0.25) }));
    const isDistinct = new Set(leaves.flatMap(({ hash, otherHash }) => [hash, otherHash])).size === 2 * LEAVES;

    // One differing leaf makes an inner node differ on each level. `target`, which is the same in every attempt, adds
    // up to three more, so that four answers are equally likely.
    const wantedParents = SPANS.length + (target % 4);
    return isDistinct && differingParents(leaves).length === wantedParents ? leaves : undefined;
  },
  vary: (leaves) =>
    leaves.map((leaf, i) => [
      leaves.with(i, { ...leaf, differs: !leaf.differs }),
      `range ${i + 1} ${leaf.differs ? 'matches' : 'differs'}`,
    ]),
  pose(leaves) {
    const parents = differingParents(leaves);
    const ranges = differingRanges(leaves);
    const comparisons = 1 + 2 * parents.length;
    const numbers = leaves.map((_, i) => `${i + 1}`);
    const onA = leaves.map(({ hash }) => hash);
    const onB = leaves.map(({ hash, otherHash, differs }) => (differs ? otherHash : hash));
    const rows = [...BRANCHES, formatRow('range', numbers), formatRow('a', onA), formatRow('b', onB)];
    return {
      prompt:
        'The Merkle trees of replicas a and b have these leaf hashes. The replicas start at the root, and compare either both ' +
        'children of a node or neither. How many pairs of hashes do they compare, including the roots?',
      figure: { kind: 'picture', lines: rows.map((row) => [row]) },
      form: numberForm,
      answer: String(comparisons),
      explanation:
        parents.length === 0
          ? 'All leaves match, so the roots match too. One comparison is enough.'
          : `The data differs in range${ranges.length === 1 ? '' : 's'} ${joinWithAnd(ranges)}, so the hashes over ${joinWithAnd(parents)} differ. ` +
            `After the roots, each of these ${parents.length} adds its two children: 1 + 2 * ${parents.length} = ${comparisons}.`,
    };
  },
};
