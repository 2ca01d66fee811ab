import { maxOf, pushAll } from '../../core/arrays.ts';
import { compareCodeUnits } from '../../core/order.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { type Line, styled, toPlainText } from '../block.ts';
import { clipLine, clipToWidth, fitLine, joinLines, lineWidth, wrapLine } from '../line-layout.ts';
import { type ClusterOverview, isDown } from '../view-model.ts';
import { arrange, type Tier, tiersOf, widthOf } from './stage-layout.ts';
import { buildStageModel, type StageModel, type StageNode } from './stage-model.ts';
import { labelledValue, nodeMark, nodeTitle, podLabel, roleSpan } from './stage-node.ts';

// The fullest level of detail, for `show`: a table with a row or a column for each node.

/** In clusters at least this large, adjacent nodes with identical state share a row. */
const MIN_NODES_TO_GROUP = 13;
/** Maximum number of node rows in a cluster map. */
const MAX_ROWS = 40;
const CLIPPED_VALUE_WIDTH = 24;

interface MapRow {
  readonly name: string;
  readonly sign: Line;
  readonly role: Line;
  readonly metrics: readonly string[];
  readonly values: Line;
  readonly note: Line;
}

/** The heading of the cluster map, such as `etcd · 3 nodes · time 2.3 s · seed 1`. */
function clusterHeader(overview: ClusterOverview): Line {
  const size = overview.nodes.filter((node) => node.auxiliary !== true).length;
  return [
    styled(
      `${overview.system} · ${formatCount(size, 'node')} · time ${formatDuration(overview.nowUs)} · seed ${overview.seed}`,
      'heading',
    ),
  ];
}

/** Draws the nodes, followed by the other faults and the clients' locations. */
export function drawClusterMap(overview: ClusterOverview, width: number): readonly Line[] {
  const model = buildStageModel(overview, { complete: true });
  const { partitionCause: cause, otherFaults } = overview;
  const partition = cause === undefined ? 'partition' : `${cause.text} (command ${cause.command})`;
  return [
    clusterHeader(overview),
    ...(processColumns(model, partition, width) ?? nodeRows(model, partition, width)),
    ...otherFaults.map(
      ({ text, command }): Line => ['  ', styled(text, 'fault'), styled(`  command ${command}`, 'dim')],
    ),
    ...clientLines(overview, width),
  ].map((line) => clipLine(line, width));
}

const keysOf = ({ values }: StageNode): readonly string[] =>
  [...new Set(values.map(({ key }) => key))].sort(compareCodeUnits);

const storedValues = (node: StageNode, limit?: number): Line =>
  joinLines(
    keysOf(node).map((key) => labelledValue(node, key, limit)),
    '  ',
  );

/** More pods than this are drawn without their names, so that the table fits on a screen. */
const MAX_NAMED_PODS = 2;

/** Draws a column for each machine and a line for each process, if it has several and they fit. */
function processColumns(model: StageModel, partition: string, width: number): readonly Line[] | undefined {
  if (model.nodes.some(({ processes }) => processes.length === 0) || model.nodes.length > width) return undefined;
  const columnOf = (node: StageNode): readonly Line[] => [
    [...nodeTitle(node), ...(node.condition === 'paused' ? [' ', roleSpan(node)] : [])],
    ...node.processes.map(
      ([, state]): Line => [isDown(node) || state === 'down' ? styled('down', 'fault') : styled(state, 'dim')],
    ),
    ...(node.pods.length > 0 && node.pods.length <= MAX_NAMED_PODS
      ? node.pods.map(podLabel)
      : [storedValues(node, CLIPPED_VALUE_WIDTH)]),
  ];
  const groups = tiersOf(model.nodes);
  // The nodes at the same position in a side share a column, whatever their tier.
  const positionOf = (node: StageNode): string =>
    `${node.side} ${model.nodes.filter(({ group, side }) => group === node.group && side === node.side).indexOf(node)}`;
  const widths = new Map<string, number>();
  for (const node of model.nodes)
    widths.set(positionOf(node), Math.max(widths.get(positionOf(node)) ?? 0, widthOf(columnOf(node))));
  const tiers = groups.map((nodes): Tier => {
    const length = maxOf(nodes.map((node) => columnOf(node).length));
    const pad = (node: StageNode): readonly Line[] =>
      Array.from({ length }, (_, i) => fitLine(columnOf(node)[i] ?? [], widths.get(positionOf(node)) ?? 0));
    const labels = [
      '',
      ...(nodes[0]?.processes ?? []).map(([name]) => name),
      nodes[0]?.group === 'worker' ? 'running' : 'desired',
    ];
    return { cells: nodes.map((node) => ({ node, lines: pad(node) })), labels: labels.map((label) => `  ${label} `) };
  });
  const lines = arrange(model, tiers, { majority: 'beside' });
  if (widthOf(lines) > width) return undefined;
  return model.sides.length > 1 ? [...lines, ['  ', styled(`╳ ${partition}`, 'fault')]] : lines;
}

/** Draws a row for each node, with a divider between the sides of a partition. */
function nodeRows(model: StageModel, partition: string, width: number): readonly Line[] {
  const byName = new Map(model.nodes.map((node) => [node.name, node]));
  const rowsWith = (limit?: number): readonly (readonly MapRow[])[] =>
    model.sides.map((side) =>
      mergeIdentical(
        side.map((name) => rowOf(name, byName.get(name), limit)),
        model,
      ),
    );
  const whole = rowsWith();
  const hasRoom = computeLayout(whole.flat(), width).values >= widthOf(whole.flat().map(({ values }) => values));
  // A long value is shortened only to leave room for other keys, or for the word that qualifies it.
  const grouped =
    hasRoom || model.nodes.every(({ values }) => values.length < 2 && !values[0]?.stale)
      ? whole
      : rowsWith(CLIPPED_VALUE_WIDTH);
  const layout = computeLayout(grouped.flat(), width);
  const out: Line[] = [];
  let remaining = MAX_ROWS;
  grouped.forEach((rows, i) => {
    // The first side has no divider above it, so the one below points to it.
    const isMajorityAbove = model.majoritySide === 0 && i === 1;
    const majority = model.majoritySide === i ? ' ↓ majority' : isMajorityAbove ? ' ↑ majority' : '';
    if (i > 0) out.push([styled(`  ╌╌╌ ${partition} ╌╌╌`, 'fault'), styled(majority, 'ok')]);
    for (const row of rows.slice(0, remaining)) out.push(drawRow(row, layout));
    if (rows.length > remaining)
      out.push([{ text: `  … and ${rows.length - remaining} more rows; state shows each node`, style: 'dim' }]);
    remaining = Math.max(1, remaining - rows.length);
  });
  return out;
}

function clientLines(overview: ClusterOverview, width: number): readonly Line[] {
  if (overview.clients.length < 2 && overview.client === 'you') return [];
  const labels = overview.clients.map(
    (client) => `${client.name}${client.name === overview.client ? ' (current)' : ''} at ${client.home}`,
  );
  return wrapLine(['  ', { text: `clients: ${labels.join(', ')}`, style: 'dim' }], width, 2);
}

function mergeIdentical(rows: readonly MapRow[], { nodes }: StageModel): readonly MapRow[] {
  if (nodes.length < MIN_NODES_TO_GROUP) return rows;
  // A range must not span a node on another side, so the offset is part of the signature.
  const indexes = new Map(nodes.map(({ name }, i) => [name, i]));
  const signatures = rows.map(({ name, ...rest }, i) => JSON.stringify([(indexes.get(name) ?? 0) - i, rest]));
  const out: MapRow[] = [];
  for (let i = 0; i < rows.length; ) {
    const first = rows[i] as MapRow;
    let end = i + 1;
    while (signatures[end] === signatures[i]) end += 1;
    if (end - i < 3) pushAll(out, rows.slice(i, end));
    else
      out.push({
        ...first,
        name: `${first.name} … ${rows[end - 1]?.name}`,
        note: [...first.note, first.note.length > 0 ? ', ' : '', { text: `${end - i} nodes`, style: 'dim' }],
      });
    i = end;
  }
  return out;
}

/** A client that a partition names gets a row without state. */
function rowOf(name: string, node: StageNode | undefined, limit: number | undefined): MapRow {
  if (node === undefined)
    return { name, sign: [' '], role: [styled('client', 'dim')], metrics: [], values: [], note: [] };
  const notes = [node.condition === 'paused' ? 'paused' : '', node.note].filter((text) => text !== '');
  // A paused node still has its role.
  const shown: StageNode = node.condition === 'paused' ? { ...node, condition: 'up' } : node;
  return {
    name,
    sign: [nodeMark(shown) ?? ' '],
    role: [roleSpan(shown)],
    metrics: node.metrics,
    values: isDown(node) ? [styled(toPlainText(storedValues(node, limit)), 'dim')] : storedValues(node, limit),
    note: notes.length === 0 ? [] : [styled(notes.join(', '), node.condition === 'paused' ? 'fault' : 'dim')],
  };
}

interface Layout {
  readonly name: number;
  readonly role: number;
  readonly metrics: readonly number[];
  readonly values: number;
}

const GAP = 3;

/**
 * Computes column widths. On a narrow screen, metrics are dropped from the right so that stored
 * values stay visible.
 */
function computeLayout(rows: readonly MapRow[], width: number): Layout {
  const widest = (widthOf: (row: MapRow) => number): number =>
    rows.reduce((max, row) => Math.max(max, widthOf(row)), 0);
  const name = Math.min(
    24,
    widest((row) => lineWidth([row.name])),
  );
  const role = widest((row) => lineWidth(row.role));
  const values = widest((row) => lineWidth(row.values));
  const note = Math.min(
    30,
    widest((row) => lineWidth(row.note)),
  );
  const metrics = Array.from({ length: widest((row) => row.metrics.length) }, (_, i) =>
    widest((row) => lineWidth([row.metrics[i] ?? ''])),
  );
  const available = (): number =>
    width - (2 + name + 3 + role + GAP) - metrics.reduce((sum, w) => sum + w + GAP, 0) - (note > 0 ? note + GAP : 0);
  while (metrics.length > 0 && available() < Math.min(values, 14)) metrics.pop();
  return { name, role, metrics, values: Math.min(values, Math.max(available(), Math.min(values, 8))) };
}

function drawRow(row: MapRow, layout: Layout): Line {
  const gap = ' '.repeat(GAP);
  const name: Line = [{ text: clipToWidth(row.name, layout.name), style: 'node' }];
  return [
    '  ',
    ...fitLine(name, layout.name),
    ' ',
    ...row.sign,
    ' ',
    ...fitLine(row.role, layout.role),
    gap,
    ...layout.metrics.flatMap((w, i) => [...fitLine([row.metrics[i] ?? ''], w), gap]),
    // Without a note, the values may also use its column.
    ...(row.note.length === 0 || layout.values === 0 ? row.values : [...fitLine(row.values, layout.values), gap]),
    ...row.note,
  ];
}
