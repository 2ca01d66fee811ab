import { addToGroup, sum } from '../../core/arrays.ts';
import { type Line, styled, toPlainText } from '../block.ts';
import { clipToWidth, joinLines, lineWidth } from '../line-layout.ts';
import { SLOW_LINK_US } from './node-state.ts';
import {
  describeCuts,
  describeLeadersAndOutages,
  describeSlowLinks,
  describeValues,
  listNames,
} from './stage-caption.ts';
import { type Arrangement, arrange, type Cell, drawLink, fitColumns, type Tier, widthOf } from './stage-layout.ts';
import { linkBetween, type StageModel, type StageNode } from './stage-model.ts';
import { labelledValue, nodeMark, roleSpan, valueLine } from './stage-node.ts';
import {
  describeUndrawnSides,
  MAX_NAME_WIDTH,
  MIN_SPACIOUS_WIDTH,
  type Picture,
  type PictureOptions,
  smallerNodeSets,
  textOf,
} from './stage-picture.ts';

// Draws the cluster with each node in brackets, in as much detail as fits. Here is one cluster at three widths:
//
//     [a★ leader: x=2]  [b follower: x=2] majority  ╳  [c follower: x=1 (stale)]
//     [a★: x=2]  [b: x=2] majority ╳ [c: x=1 (stale)]
//     [a★]  [b] majority ╳ [c]
//
// A pair of brackets is a cell, and a group of nodes that starts a new line is a tier. See `stage-layout.ts`.
// What the brackets have no room for is returned as notes, which the caller puts into a caption. An auxiliary machine
// is one outside the cluster, such as the bank, and a worker is a Kubernetes node that runs pods.

/** A level of detail. */
interface Detail {
  readonly roles?: boolean;
  /** The keys to name at each value. If absent, the model's first key is shown, and named once on the left. */
  readonly keys?: readonly string[];
  /** True if nodes that look alike share a pair of brackets. */
  readonly merged?: boolean;
  readonly maxValueWidth?: number;
  /** True if the notes list the values instead. */
  readonly omitsValues?: boolean;
}

interface Attempt {
  readonly detail: Detail;
  readonly nodes: readonly StageNode[];
  /** True if a tier may take several lines. */
  readonly wraps: boolean;
}

/** In a larger tier, nodes that look alike always share their brackets. */
const MAX_SEPARATE_NODES = 4;
const MAX_CELLS = 40;
/** If there are more cut links, the notes list them all. */
const MAX_DRAWN_CUTS = 2;
const CLIPPED_VALUE_WIDTHS = [24, 16, 12, 9, 6];

/** Draws the first attempt that fits, if any does. */
export function drawBrackets(model: StageModel, options: PictureOptions): Picture | undefined {
  const { width, height, keyCount } = options;
  // Both sets have all cluster nodes, and the auxiliary machines that are not running or are cut off. `storing` adds
  // those with data.
  const { storing, needed } = smallerNodeSets(model);
  const keys = model.keys.slice(0, keyCount).sort();
  const drawsCuts = model.cutLinks.length <= MAX_DRAWN_CUTS;
  const cuts = drawsCuts ? model.cutLinks.flatMap(drawCut) : [];
  const room = width - lineWidth(cuts);

  for (const { detail, nodes, wraps } of listAttempts(model, keys, storing, needed, options)) {
    const tiers = bracketTiers(model, nodes, detail, height);
    if (sum(tiers.map(({ cells }) => cells.length)) > MAX_CELLS) continue;
    const arrangement: Arrangement = { linkLine: 0, majority: 'beside', tight: wraps || width < MIN_SPACIOUS_WIDTH };
    // A tier can wrap only if there are more lines than tiers. Without `columns`, each tier takes one line.
    const columns = wraps && height > tiers.length ? fitColumns(model, tiers, arrangement, room) : undefined;
    const lines = arrange(model, tiers, columns === undefined ? arrangement : { ...arrangement, columns });
    if (lines.length > height || widthOf(lines) > room) continue;

    const notes = listNotes(model, detail, lines, drawsCuts);
    const hasWholeValues = detail.maxValueWidth === undefined && !detail.omitsValues;
    const drawnKeys = detail.keys ?? model.keys.slice(0, 1);
    const hasStoringNodes = nodes === storing;
    const hasAllValues = hasWholeValues && drawnKeys.length === keys.length && hasStoringNodes;
    return { lines: lines.with(0, [...(lines[0] ?? []), ...cuts]), notes, hasAllValues };
  }
  return undefined;
}

/** Says in words what `lines` do not show. */
function listNotes(model: StageModel, detail: Detail, lines: readonly Line[], drawsCuts: boolean): Picture['notes'] {
  const marksMajority = true;
  const notes = [...describeUndrawnSides(model, model.nodes, marksMajority)];
  if (!drawsCuts) notes.push(...describeCuts(model.cutLinks));
  if (detail.omitsValues) notes.push(...describeValues(model), ...describeLeadersAndOutages(model));
  notes.push(...describeSlowLinks(model, textOf(lines)));
  return notes;
}

/**
 * From the most detail to the least: roles are given up first, then further keys, then the ends of long values, and
 * last the values themselves. With `listsValues`, the caller prefers whole values in the notes to shortened ones here.
 */
function listAttempts(
  model: StageModel,
  keys: readonly string[],
  storing: readonly StageNode[],
  needed: readonly StageNode[],
  { height, roles = true, listsValues }: PictureOptions,
): readonly Attempt[] {
  const unwrapped = (detail: Detail): Attempt => ({ detail, nodes: storing, wraps: false });
  const wrapped = (detail: Detail, nodes = storing): Attempt => ({ detail, nodes, wraps: true });

  // All keys.
  const attempts = [unwrapped({ roles, keys }), unwrapped({ keys })];
  if (keys.length > 1) attempts.push(unwrapped({ keys, merged: true }));
  if (height > 2) attempts.push(wrapped({ roles, keys }), wrapped({ keys }), wrapped({ keys, merged: true }));

  // The first key.
  attempts.push(unwrapped({ keys: model.keys.slice(0, 1) }), unwrapped({}), unwrapped({ merged: true }));

  // The first key with shorter and shorter values, each also with fewer nodes.
  const clipped = listsValues ? [] : CLIPPED_VALUE_WIDTHS.map((maxValueWidth) => ({ merged: true, maxValueWidth }));
  for (const detail of [{ merged: true }, ...clipped, { merged: true, omitsValues: true }])
    attempts.push(wrapped(detail), wrapped(detail, needed));
  return attempts;
}

/** Such as `a ─╳─ c`, for the end of the picture's first line. */
function drawCut({ from, to, oneWay }: StageModel['cutLinks'][number]): Line {
  return [`   ${from} `, ...drawLink({ forward: false, backward: oneWay, roundTripUs: 0 }), ` ${to}`];
}

/**
 * Workers get a row of their own if there is room, labelled `running`, below the control plane's `desired` pod counts.
 * Auxiliary machines never do.
 */
function bracketTiers(model: StageModel, nodes: readonly StageNode[], detail: Detail, height: number): readonly Tier[] {
  const namesKeyOnLeft = detail.keys === undefined && !detail.omitsValues;
  // The key is shortened only once the values are.
  const maxKeyWidth = detail.maxValueWidth === undefined ? Infinity : MAX_NAME_WIDTH;
  const key = namesKeyOnLeft ? clipToWidth(model.keys[0] ?? '', maxKeyWidth) : '';

  const workers = nodes.filter(({ group }) => group === 'worker');
  if (workers.length === 0 || height <= 1)
    return [{ cells: bracketCells(model, nodes, detail), labels: key === '' ? [] : [`${key}:`] }];

  const others = nodes.filter(({ group }) => group !== 'worker');
  const prefix = key === '' ? '' : `${key} `;
  return [
    { cells: bracketCells(model, others, detail), labels: [`${prefix}desired`] },
    { cells: bracketCells(model, workers, detail), labels: [`${prefix}running`] },
  ];
}

/** Nodes look alike if they have the same side, site, faulty links and text. A leader always has brackets of its own. */
function bracketCells(model: StageModel, nodes: readonly StageNode[], detail: Detail): readonly Cell[] {
  const isMerged = detail.merged === true || nodes.length > MAX_SEPARATE_NODES;
  const faultyPeers = listFaultyPeers(model);
  const groups = new Map<string, { readonly node: StageNode; readonly names: string[]; readonly text: Line }>();
  for (const node of nodes) {
    const text = textAfterName(model, node, detail);
    const mayShare = isMerged && node.leadership === 'none';
    const site = model.sites.findIndex((each) => each.nodes.includes(node.name));
    const signature = mayShare
      ? `${node.side} ${site} ${faultyPeers.get(node.name) ?? ''} ${toPlainText(text)}`
      : node.name;
    const group = groups.get(signature) ?? { node, names: [], text };
    group.names.push(node.name);
    groups.set(signature, group);
  }
  return [...groups.values()].map(({ node, names, text }) => ({
    node,
    lines: [['[', styled(joinNames(model, node, names), 'node'), ...text, ']']],
  }));
}

/** For each end of a cut or slow link, the other ends. */
function listFaultyPeers({ cutLinks, slowLinks }: StageModel): ReadonlyMap<string, readonly string[]> {
  const links = [...cutLinks.map(({ from, to }) => [from, to] as const), ...slowLinks.map(({ between }) => between)];
  const peers = new Map<string, string[]>();
  for (const [a, b] of links) {
    addToGroup(peers, a, b);
    addToGroup(peers, b, a);
  }
  return peers;
}

/** Distant nodes that share brackets are joined by the sign of a slow link, so that they do not look like one site. */
function joinNames(model: StageModel, first: StageNode, names: readonly string[]): string {
  const text = listNames(names, model);
  const isDistant = (name: string): boolean =>
    linkBetween(model, first, { name, side: first.side }).roundTripUs >= SLOW_LINK_US;
  return names.slice(1).some(isDistant) ? text.replaceAll(' ', '═').replaceAll('…', '═…═') : text;
}

/** Such as `★ leader: x=2`. A stopped node has its condition in place of the values, or its mark if they are omitted. */
function textAfterName(model: StageModel, node: StageNode, detail: Detail): Line {
  const isUp = node.condition === 'up';
  const mark = isUp || detail.omitsValues ? nodeMark(node) : undefined;
  const role: Line = detail.roles === true && isUp && node.role !== '' ? [' ', roleSpan(node)] : [];
  const content = detail.omitsValues ? [] : bracketContent(model, node, detail);
  return [mark ?? '', ...role, ...(content.length === 0 ? [] : [': ', ...content])];
}

function bracketContent(model: StageModel, node: StageNode, { keys, maxValueWidth }: Detail): Line {
  if (node.condition !== 'up') return [roleSpan(node)];
  if (node.hidden) return [styled('?', 'unknown')];
  if (keys === undefined) return model.keys.slice(0, 1).flatMap((key) => valueLine(node, key, maxValueWidth));
  const values = keys.map((key) => labelledValue(node, key));
  return joinLines(values, '  ');
}
