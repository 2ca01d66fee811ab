import { clipInput } from '../../core/text.ts';
import { type Line, type StyledSpan, toPlainText } from '../../view/block.ts';
import { drawLinkedBoxes } from '../../view/boxes.ts';
import { drawNodeGroups } from '../../view/cluster/node-groups.ts';
import { formatStoredValue, isDeposedLeader, isMinorityLeader, SLOW_LINK_US } from '../../view/cluster/node-state.ts';
import { lineWidth } from '../../view/line-layout.ts';
import { displayValue } from '../../view/operation-result.ts';
import { formatRoundedTime } from '../../view/rounded-time.ts';
import type { ClusterOverview, NodeOverview } from '../../view/view-model.ts';

/** Controls which details the cluster diagram shows. */
export interface DiagramOptions {
  /** Nodes whose values are hidden because they would answer an open question. */
  readonly hidden: ReadonlySet<string>;
  /** Terms introduced so far. The leader's star appears only once `leader` is among them. */
  readonly knownTerms: ReadonlySet<string>;
  /** Keys to show on each node that stores them. */
  readonly keys: readonly string[];
  /** The key of the latest operation. It is shown in addition to `keys`. */
  readonly lastKey?: string | undefined;
  /** True to show `seat=ana` instead of `ana`. */
  readonly labelled?: boolean;
  /** True to name each node's role in the single-row layout, if the row still fits. */
  readonly roles?: boolean;
}

const CUT_MARK: StyledSpan = { text: '╳', style: 'lost' };

/**
 * Draws the nodes in a row, marking partitioned and slow links: `[a ana]──[b ana]══ ╳ ══[c free]`.
 * If nodes have different roles, each role gets a row and each side of a partition a column.
 */
export function renderClusterLines(overview: ClusterOverview, options: DiagramOptions): readonly Line[] {
  const rows = drawNodeGroups(overview, (node) =>
    renderBrackets([node.name, ...leaderMark(node, overview, options)], renderNodeState(node, options)),
  );
  if (rows.length > 0) return rows.map((line, i) => (i === 0 ? [...line, ...renderOtherCuts(overview)] : line));
  const row = groupIdenticalNodes(orderNodes(visibleNodes(overview), overview), overview, options);
  return [[...renderNodeRow(row, overview, options, row[Math.ceil(row.length / 2)]), ...renderOtherCuts(overview)]];
}

/**
 * The most detailed form of `renderClusterLines` that fits. A single key is named once, before the
 * nodes. Several keys are named at each value, and if that is too wide, only the most recently used
 * one is shown.
 */
export function fitClusterLines(overview: ClusterOverview, options: DiagramOptions, width: number): readonly Line[] {
  const lines = fitKeys(overview, options, width);
  return options.roles === true && lines.some((line) => lineWidth(line) > width)
    ? fitKeys(overview, { ...options, roles: false }, width)
    : lines;
}

function fitKeys(overview: ClusterOverview, options: DiagramOptions, width: number): readonly Line[] {
  const stored = storedKeys(overview);
  const relevant = [...stored].filter((key) => key === options.lastKey || options.keys.includes(key));
  const all = relevant.length > 1 ? renderClusterLines(overview, { ...options, labelled: true }) : undefined;
  if (all?.every((line) => lineWidth(line) <= width)) return all;
  const lastKey = options.lastKey ?? relevant[0] ?? [...stored][0];
  const label = lastKey === undefined ? '' : `${clipInput(lastKey)}: `;
  return renderClusterLines(overview, { ...options, keys: [], lastKey }).map((line, i) => [
    { text: i === 0 ? label : ' '.repeat(label.length), style: 'dim' },
    ...line,
  ]);
}

export const storedKeys = ({ nodes }: ClusterOverview): ReadonlySet<string> =>
  new Set(nodes.flatMap(({ values, unread = [], hints = [] }) => [...values, ...unread, ...hints].map(({ key }) => key)));

/** Auxiliary machines are shown only if they store data or are not up. */
const visibleNodes = ({ nodes }: ClusterOverview): readonly NodeOverview[] =>
  nodes.filter(({ auxiliary: isAuxiliary, values, condition }) => isAuxiliary !== true || values.length > 0 || condition !== 'up');

/** In a large cluster, makes nodes adjacent if they have the same state and partition side. */
function groupIdenticalNodes(row: readonly NodeOverview[], overview: ClusterOverview, options: DiagramOptions): readonly NodeOverview[] {
  if (row.length <= MAX_UNGROUPED_NODES || overview.slowLinks.length > 0) return row;
  const signatures = row.map(
    (node) => `${overview.sides.findIndex((side) => side.includes(node.name))} ${toPlainText(renderNodeState(node, options))}`,
  );
  return [...new Set(signatures)].flatMap((signature) => row.filter((_, i) => signatures[i] === signature));
}

/**
 * Lists the faults that the row cannot show: cut links that cause no partition, and clients
 * isolated from all nodes.
 */
function renderOtherCuts(overview: ClusterOverview): Line {
  const { faults, sides, nodes } = overview;
  const links = faults.flatMap(({ cutLink }): Line => {
    const [from, to] = cutLink ?? [];
    return from === undefined || to === undefined || isPartitioned(overview, from, to) ? [] : [`   ${from} `, CUT_MARK, ` ${to}`];
  });
  const clients = sides.filter((side) => !nodes.some(({ name }) => side.includes(name))).flat();
  return clients.length === 0 ? links : [...links, ' ', CUT_MARK, ` ${clients.join(' ')}`];
}

const renderBrackets = (names: Line, content: Line): Line => ['[', ...names, ...(content.length === 0 ? [] : [' ', ...content]), ']'];

/** Adjacent nodes that display the same state. */
interface NodeGroup {
  readonly names: Line;
  readonly first: NodeOverview;
  readonly last: NodeOverview;
  readonly content: Line;
}

/** In larger clusters, identical neighbours share one pair of brackets. */
const MAX_UNGROUPED_NODES = 4;

/**
 * The link before `midpoint` is drawn doubled, to mark the boundary between the two sites in the
 * book's story.
 */
function renderNodeRow(nodes: readonly NodeOverview[], overview: ClusterOverview, options: DiagramOptions, midpoint?: NodeOverview): Line {
  const groups: NodeGroup[] = [];
  for (const node of nodes) {
    const content = renderNodeState(node, options);
    const showsRole = options.roles === true && node.condition === 'up' && node.role !== '' && !options.hidden.has(node.name);
    const role: Line = showsRole ? [{ text: ` ${node.role}`, style: 'dim' }] : [];
    const names: Line = [node.name, ...leaderMark(node, overview, options), ...role];
    const previous = groups.at(-1);
    const together =
      previous !== undefined && nodes.length > MAX_UNGROUPED_NODES && !isPartitioned(overview, previous.last.name, node.name);
    if (together && toPlainText(previous.content) === toPlainText(content))
      groups[groups.length - 1] = { ...previous, names: [...previous.names, ' ', ...names], last: node };
    else groups.push({ names, first: node, last: node, content });
  }
  return groups.flatMap(({ names, first, content }, i): Line => {
    const previous = groups[i - 1];
    const link = previous === undefined ? [] : renderLink(overview, previous.last.name, first.name, first === midpoint);
    return [...link, ...renderBrackets(names, content)];
  });
}

/**
 * Keeps the declared order, except that the ends of a slow link are adjacent and each partition
 * side stays together. Roles do not affect the order, so a failover moves no node.
 */
function orderNodes(members: readonly NodeOverview[], { slowLinks, sides }: ClusterOverview): readonly NodeOverview[] {
  let nodes = members;
  for (const { between } of slowLinks) {
    const [from, to] = between.map((name) => nodes.findIndex((node) => node.name === name));
    const near = nodes[from ?? -1];
    if (near !== undefined && from !== undefined && to !== undefined && to - from > 1) nodes = moveBefore(nodes, near, to);
  }
  const side = nodes.map(({ name }) => sides.findIndex((group) => group.includes(name)));
  const breaks = side.filter((group, i) => i > 0 && group !== side[i - 1]).length;
  return breaks < sides.length ? nodes : sides.flatMap((names) => nodes.filter(({ name }) => names.includes(name)));
}

/** Moves a node right, to just before index `before`. */
function moveBefore(nodes: readonly NodeOverview[], node: NodeOverview, before: number): readonly NodeOverview[] {
  const others = nodes.filter((other) => other !== node);
  return [...others.slice(0, before - 1), node, ...others.slice(before - 1)];
}

const isPartitioned = ({ sides }: ClusterOverview, a: string, b: string): boolean =>
  !sides.some((side) => side.includes(a) && side.includes(b));

function renderLink(overview: ClusterOverview, a: string, b: string, isMidpoint: boolean): Line {
  const { slowLinks, roundTripUs: usual } = overview;
  const tripUs = slowLinks.find(({ between }) => between.includes(a) && between.includes(b))?.roundTripUs ?? usual;
  const partitioned = isPartitioned(overview, a, b);
  const slow = !partitioned && tripUs >= SLOW_LINK_US;
  const wire: StyledSpan = { text: isMidpoint || slow ? '══' : '──', style: 'dim' };
  return partitioned
    ? [wire, ' ', CUT_MARK, ' ', wire]
    : slow
      ? [wire, { text: ` ${formatRoundedTime(tripUs)} `, style: 'dim' }, wire]
      : [wire];
}

function leaderMark(node: NodeOverview, overview: ClusterOverview, { knownTerms, hidden }: DiagramOptions): Line {
  // While a question is open, marking the deposed leader as a leader would reveal that it still
  // accepts writes.
  if (hidden.has(node.name) && isDeposedLeader(node, overview)) return [];
  return knownTerms.has('leader') && node.leads && node.condition === 'up'
    ? [{ text: isMinorityLeader(node, overview) ? '☆' : '★', style: 'leader' }]
    : [];
}

const CONDITIONS = { crashed: 'crashed', 'powered off': 'off', removed: 'removed', paused: 'paused' } as const;

/**
 * Shows a node's readable values, its hints, and in parentheses a write that is stored but not yet
 * readable.
 */
function renderNodeState(node: NodeOverview, { hidden, keys, lastKey, labelled }: DiagramOptions): Line {
  if (node.condition !== 'up') return [{ text: CONDITIONS[node.condition], style: 'down' }];
  if (hidden.has(node.name)) return [{ text: '?', style: 'unknown' }];
  const isRelevant = ({ key }: { readonly key: string }): boolean => key === lastKey || keys.includes(key);
  const label = (key: string): string => (labelled ? `${key}=` : '');
  const relevant = node.values.filter(isRelevant);
  const readable = (relevant.length > 0 || lastKey !== undefined ? relevant : node.values.slice(0, 1)).map(
    (held): Line => [
      { text: label(held.key), style: 'dim' },
      { text: formatStoredValue(held), style: 'strong' },
    ],
  );
  const isShown = (entry: { readonly key: string }): boolean => isRelevant(entry) || (keys.length === 0 && lastKey === undefined);
  const hints = (node.hints ?? []).filter(isShown).map(
    (hint): Line => [
      { text: `hint ${label(hint.key)}`, style: 'dim' },
      { text: formatStoredValue(hint), style: 'strong' },
    ],
  );
  const waiting = node.unread?.findLast(isShown);
  const unread: readonly Line[] =
    waiting === undefined ? [] : [[{ text: `(${label(waiting.key)}${displayValue(waiting.value, 16)})`, style: 'dim' }]];
  return [...readable, ...hints, ...unread].flatMap((line, i): Line => (i === 0 ? line : [' ', ...line]));
}

/**
 * Draws each node as a box with one line per key. Returns undefined if that exceeds `width` or the
 * nodes have different roles.
 */
export function renderClusterBoxes(overview: ClusterOverview, options: DiagramOptions, width: number): readonly Line[] | undefined {
  if (overview.nodes.some(({ part }) => part !== undefined) || overview.nodes.length > width) return undefined;
  const row = orderNodes(visibleNodes(overview), overview);
  const boxes = row.map((node, i) => {
    const next = row[i + 1];
    const showsKeys = node.condition === 'up' && !options.hidden.has(node.name) && (node.unread ?? []).length === 0;
    const entries = [...node.values, ...(node.hints ?? [])];
    const last = entries.findIndex(({ key }) => key === options.lastKey);
    const held = entries
      .filter((_, k) => k === last || k < (last < 3 ? 3 : 2))
      .map(
        (entry): Line => [
          { text: `${entry.key} ${node.hints?.includes(entry) ? 'hint ' : ''}`, style: 'dim' },
          { text: formatStoredValue(entry), style: 'strong' },
        ],
      );
    return {
      title: [node.name, ...leaderMark(node, overview, options)],
      lines: showsKeys ? held : [renderNodeState(node, options)],
      link: next === undefined ? [] : renderLink(overview, node.name, next.name, i + 1 === Math.ceil(row.length / 2)),
    };
  });
  const lines = [...drawLinkedBoxes(boxes), renderOtherCuts(overview)].filter((line) => line.length > 0);
  return lines.every((line) => lineWidth(line) <= width) ? lines : undefined;
}
