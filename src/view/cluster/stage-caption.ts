import { addToGroup } from '../../core/arrays.ts';
import { type Line, type StyledSpan, styled } from '../block.ts';
import { clipLine, lineWidth } from '../line-layout.ts';
import { formatRoundedTime } from '../rounded-time.ts';
import { SLOW_LINK_US } from './node-state.ts';
import type { StageModel, StageNode, StageValue } from './stage-model.ts';
import { valueText } from './stage-node.ts';

/** Describes the partition and the cut links. */
export function describeNetwork(model: StageModel): readonly StyledSpan[] {
  return [...describePartition(model), ...describeCuts(model.cutLinks)];
}

/** Says nothing if the names in `drawn` show all sides, because the wall between them tells the rest. */
export function describePartition(model: StageModel, drawn: readonly string[] = []): readonly StyledSpan[] {
  if (model.sides.length < 2 || model.sides.flat().every((name) => drawn.includes(name))) return [];
  const names = model.sides.map(
    (side, i) => listNames(side, model) + (i === model.majoritySide && drawn.length === 0 ? ' (majority)' : ''),
  );
  return [styled(`partition ${names.join(' | ')}`, 'fault')];
}

export const describeCuts = (cutLinks: StageModel['cutLinks']): readonly StyledSpan[] =>
  cutLinks.map(({ from, to, oneWay }) => styled(`cut ${from} ${oneWay ? '→' : '↔'} ${to}`, 'fault'));

export const describeClients = ({ clients }: StageModel): readonly StyledSpan[] =>
  clients.map(({ name, isPaused, state }) => styled(`${name}: ${state}`, isPaused ? 'fault' : 'strong'));

/** Lists the slow links that are not in the text of the drawing, which has only those between neighbours. */
export function describeSlowLinks({ slowLinks, nodes }: StageModel, drawn: string): readonly StyledSpan[] {
  const isDrawn = ({ between: [a, b], roundTripUs }: StageModel['slowLinks'][number]): boolean => {
    const side = nodes.find(({ name }) => name === a)?.side;
    const row = nodes.flatMap((node) => (node.side === side ? [node.name] : []));
    return row[row.indexOf(a) + 1] === b && drawn.includes(`═ ${formatRoundedTime(roundTripUs)} ═`);
  };
  return slowLinks
    .filter((link) => link.roundTripUs >= SLOW_LINK_US && !isDrawn(link))
    .map(({ between: [a, b], roundTripUs }) => styled(`${a} ═ ${formatRoundedTime(roundTripUs)} ═ ${b}`, 'fault'));
}

/** Names the leaders and the nodes that are not running. */
export function describeLeadersAndOutages(model: StageModel): readonly StyledSpan[] {
  const label = ({ condition, leadership, role }: StageNode): string =>
    condition !== 'up' ? condition : leadership !== 'none' ? role : '';
  return groupNames(model, (node) => [label(node)]).map(([text, names]) => styled(`${names} ${text}`, 'strong'));
}

/** Lists the nodes that hold each value of the most relevant key: `x=apple on a b`, `pending: pear on a`. */
export function describeValues(model: StageModel): readonly StyledSpan[] {
  const [key] = model.keys;
  if (key === undefined) return [];
  const isPending = (value: StageValue): boolean => value.key === key && value.kind === 'pending';
  const storedTexts = (node: StageNode): readonly string[] =>
    node.hidden
      ? ['?']
      : node.values.filter((value) => !isPending(value)).map((value) => valueText({ ...node, values: [value] }, key));
  const pendingTexts = (node: StageNode): readonly string[] =>
    node.hidden ? [] : node.values.filter(isPending).map(({ text }) => text);
  const stored = groupNames(model, storedTexts).map(
    ([text, names], i) => `${i === 0 ? `${key}=` : ''}${text} on ${names}`,
  );
  const pending = groupNames(model, pendingTexts).map(([text, names]) => `${text} on ${names}`);
  const items =
    pending.length === 0
      ? stored
      : [...stored, `pending: ${stored.length === 0 ? `${key}=` : ''}${pending.join(', ')}`];
  return items.map((text) => styled(text, 'value'));
}

function groupNames(
  model: StageModel,
  labelsOf: (node: StageNode) => readonly string[],
): readonly (readonly [label: string, names: string])[] {
  const groups = new Map<string, string[]>();
  for (const node of model.nodes)
    for (const label of new Set(labelsOf(node))) if (label !== '') addToGroup(groups, label, node.name);
  return [...groups].map(([label, names]) => [label, listNames(names, model)]);
}

const MAX_NODES_WITHOUT_RANGES = 9;

/** In a large cluster, shortens four or more consecutive nodes to a range, such as `a…f`. */
export function listNames(names: readonly string[], { nodes }: StageModel): string {
  if (nodes.length <= MAX_NODES_WITHOUT_RANGES || names.length < 4) return names.join(' ');
  const runs: string[][] = [];
  const indexes = new Map(nodes.map(({ name }, i) => [name, i]));
  let previous = -1;
  for (const name of names) {
    const index = indexes.get(name) ?? -1;
    if (previous >= 0 && index === previous + 1) runs.at(-1)?.push(name);
    else runs.push([name]);
    previous = index;
  }
  return runs.map((run) => (run.length < 4 ? run.join(' ') : `${run[0]}…${run.at(-1)}`)).join(' ');
}

/** Fills exactly `height` lines with as many items as fit, and marks an omission. */
export function layOutCaption(items: readonly StyledSpan[], width: number, height: number): readonly Line[] {
  let next = 0;
  return Array.from({ length: height }, (_, row) => {
    const remainder = (shown: number): string => (row === height - 1 && shown < items.length ? ' · …' : '');
    let line: Line = [];
    for (const item of items.slice(next)) {
      const longer: Line = line.length === 0 ? [item] : [...line, ' · ', item];
      if (line.length > 0 && lineWidth([...longer, remainder(next + 1)]) > width) break;
      line = longer;
      next += 1;
    }
    return clipLine([...line, styled(remainder(next), 'dim')], width);
  });
}
