import { type Line, type StyledSpan, styled, toPlainText } from '../block.ts';
import { describePartition, listNames } from './stage-caption.ts';
import type { StageModel, StageNode } from './stage-model.ts';

// What the two forms of the terminal's picture, `stage-boxes.ts` and `stage-brackets.ts`, have in common.

export interface PictureOptions {
  readonly width: number;
  /** The most lines to use. Boxes need three for each row of nodes. */
  readonly height: number;
  /** False to leave the roles out of brackets. */
  readonly roles?: boolean;
  /** How many of the model's keys the picture should show. */
  readonly keyCount: number;
  /** True to list values in the notes if brackets would have to shorten them. */
  readonly listsValues?: boolean;
}

export interface Picture {
  readonly lines: readonly Line[];
  /** What the lines had no room for, in words, such as `cut a ↔ c`. */
  readonly notes: readonly StyledSpan[];
  /** True if the lines show every value of the first `keyCount` keys in full. */
  readonly hasAllValues: boolean;
}

export const MAX_NAME_WIDTH = 12;
/** A narrower picture has less space around the wall of a partition. */
export const MIN_SPACIOUS_WIDTH = 60;

export const textOf = (lines: readonly Line[]): string => lines.map(toPlainText).join('\n');

/**
 * The nodes to draw if there is no room for all. Both sets keep the auxiliary machines that are not running, have a
 * cut link, or make up a side of the partition. `storing` also keeps those that store anything, or are masked.
 */
export function smallerNodeSets({ nodes, cutLinks }: StageModel): Record<'storing' | 'needed', readonly StageNode[]> {
  const memberSides = new Set(nodes.flatMap(({ group, side }) => (group === 'auxiliary' ? [] : [side])));
  const cutEnds = new Set(cutLinks.flatMap(({ from, to }) => [from, to]));
  const isNeeded = ({ name, group, condition, side }: StageNode): boolean =>
    group !== 'auxiliary' || condition !== 'up' || !memberSides.has(side) || cutEnds.has(name);
  return {
    storing: nodes.filter((node) => isNeeded(node) || node.hidden || node.values.length > 0),
    needed: nodes.filter(isNeeded),
  };
}

/** What the walls between the drawn nodes leave unsaid about a partition. A side without nodes shows its clients. */
export function describeUndrawnSides(
  model: StageModel,
  drawn: readonly StageNode[],
  marksMajority: boolean,
): readonly StyledSpan[] {
  const bareSides = model.sides.filter((_, i) => !drawn.some(({ side }) => side === i));
  const partition = describePartition(model, [...drawn.map(({ name }) => name), ...bareSides.flat()]);
  const majority = drawn.filter(({ side, group }) => side === model.majoritySide && group === 'member');
  if (marksMajority || majority.length === 0) return partition;
  const names = majority.map(({ name }) => name);
  return [...partition, styled(`majority side: ${listNames(names, model)}`, 'ok')];
}
