import { addToGroup } from '../../core/arrays.ts';
import { type Line, type StyledSpan, styled } from '../block.ts';
import { clipLine, lineWidth } from '../line-layout.ts';
import { formatRoundedTime } from '../rounded-time.ts';
import { SLOW_LINK_US } from './node-state.ts';
import type { StageModel, StageNode } from './stage-model.ts';
import { valueText } from './stage-node.ts';

// Says in words what a picture of the cluster has no room to draw. Each `describe…` function returns notes, and
// `layOutCaption` joins notes into the caption below the picture:
//
//     partition a b (majority) | c · a leader · x=2 on a b · 1 (stale) on c

/** Describes the partition and the cut links. */
export function describeNetwork(model: StageModel): readonly StyledSpan[] {
  return [...describePartition(model), ...describeCuts(model.cutLinks)];
}

/**
 * Says nothing if the picture has every name of every side, because the wall between them tells the rest. Marks the
 * majority only if the picture has no names at all.
 */
export function describePartition(model: StageModel, drawnNames: readonly string[] = []): readonly StyledSpan[] {
  if (model.sides.length < 2 || model.sides.flat().every((name) => drawnNames.includes(name))) return [];
  const markedSide = drawnNames.length === 0 ? model.majoritySide : undefined;
  const sides = model.sides.map((side, i) => listNames(side, model) + (i === markedSide ? ' (majority)' : ''));
  return [styled(`partition ${sides.join(' | ')}`, 'fault')];
}

export const describeCuts = (cutLinks: StageModel['cutLinks']): readonly StyledSpan[] =>
  cutLinks.map(({ from, to, oneWay }) => styled(`cut ${from} ${oneWay ? '→' : '↔'} ${to}`, 'fault'));

export const describeClients = ({ clients }: StageModel): readonly StyledSpan[] =>
  clients.map(({ name, isPaused, state }) => styled(`${name}: ${state}`, isPaused ? 'fault' : 'strong'));

/** Lists the slow links that are not in the text of the drawing, which has only those between neighbours. */
export function describeSlowLinks({ slowLinks, nodes }: StageModel, drawnText: string): readonly StyledSpan[] {
  const areNeighbours = (left: string, right: string): boolean => {
    const side = nodes.find(({ name }) => name === left)?.side;
    const row = nodes.filter((node) => node.side === side).map(({ name }) => name);
    return row[row.indexOf(left) + 1] === right;
  };
  return slowLinks.flatMap(({ between: [a, b], roundTripUs }) => {
    if (roundTripUs < SLOW_LINK_US) return [];
    const label = `═ ${formatRoundedTime(roundTripUs)} ═`;
    const isDrawn = areNeighbours(a, b) && drawnText.includes(label);
    return isDrawn ? [] : [styled(`${a} ${label} ${b}`, 'fault')];
  });
}

/** Names the leaders and the nodes that are not running: `a leader`, `b c crashed`. */
export function describeLeadersAndOutages(model: StageModel): readonly StyledSpan[] {
  const labelsOf = ({ condition, leadership, role }: StageNode): readonly string[] => {
    if (condition !== 'up') return [condition];
    return leadership === 'none' ? [] : [role];
  };
  return groupNames(model, labelsOf).map(({ label, names }) => styled(`${names} ${label}`, 'strong'));
}

/** Lists the nodes that hold each value of the most relevant key: `x=apple on a b`, `pending: pear on a`. */
export function describeValues(model: StageModel): readonly StyledSpan[] {
  const [key] = model.keys;
  if (key === undefined) return [];
  const storedTexts = (node: StageNode): readonly string[] => {
    if (node.hidden) return ['?'];
    const stored = node.values.filter((value) => value.key === key && value.kind !== 'pending');
    return stored.map((value) => valueText({ ...node, values: [value] }, key));
  };
  const pendingTexts = ({ hidden, values }: StageNode): readonly string[] =>
    hidden ? [] : values.filter((value) => value.key === key && value.kind === 'pending').map(({ text }) => text);

  const format = ({ label, names }: NameGroup): string => `${label} on ${names}`;
  const stored = groupNames(model, storedTexts).map(format);
  const pending = groupNames(model, pendingTexts).map(format);

  // Only the first value names the key.
  const notes = stored.map((text, i) => (i === 0 ? `${key}=${text}` : text));
  if (pending.length > 0) notes.push(`pending: ${stored.length === 0 ? `${key}=` : ''}${pending.join(', ')}`);
  return notes.map((text) => styled(text, 'value'));
}

interface NameGroup {
  readonly label: string;
  /** The nodes that have the label, such as `a b`. */
  readonly names: string;
}

function groupNames(model: StageModel, labelsOf: (node: StageNode) => readonly string[]): readonly NameGroup[] {
  const groups = new Map<string, string[]>();
  for (const node of model.nodes)
    for (const label of new Set(labelsOf(node))) if (label !== '') addToGroup(groups, label, node.name);
  return [...groups].map(([label, names]) => ({ label, names: listNames(names, model) }));
}

const MAX_NODES_WITHOUT_RANGES = 9;
const MIN_RANGE_LENGTH = 4;

/** In a large cluster, shortens four or more consecutive nodes to a range, such as `a…f`. */
export function listNames(names: readonly string[], { nodes }: StageModel): string {
  if (nodes.length <= MAX_NODES_WITHOUT_RANGES || names.length < MIN_RANGE_LENGTH) return names.join(' ');
  const runs: string[][] = [];
  const indexes = new Map(nodes.map(({ name }, i) => [name, i]));
  let previous = -1;
  for (const name of names) {
    const index = indexes.get(name) ?? -1;
    if (previous >= 0 && index === previous + 1) runs.at(-1)?.push(name);
    else runs.push([name]);
    previous = index;
  }
  return runs.map((run) => (run.length < MIN_RANGE_LENGTH ? run.join(' ') : `${run[0]}…${run.at(-1)}`)).join(' ');
}

/**
 * Fills exactly `height` lines with as many notes as fit. A line takes at least one, which is clipped if necessary.
 * The last line ends in `…` if notes remain.
 */
export function layOutCaption(notes: readonly StyledSpan[], width: number, height: number): readonly Line[] {
  let placedCount = 0;
  return Array.from({ length: height }, (_, row) => {
    const ellipsisAfter = (count: number): string => (row === height - 1 && count < notes.length ? ' · …' : '');
    let line: Line = [];
    for (const note of notes.slice(placedCount)) {
      const longer: Line = line.length === 0 ? [note] : [...line, ' · ', note];
      if (line.length > 0 && lineWidth([...longer, ellipsisAfter(placedCount + 1)]) > width) break;
      line = longer;
      placedCount += 1;
    }
    return clipLine([...line, styled(ellipsisAfter(placedCount), 'dim')], width);
  });
}
