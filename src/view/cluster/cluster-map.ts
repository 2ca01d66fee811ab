import { maxOf, pushAll, sum } from '../../core/arrays.ts';
import { compareCodeUnits } from '../../core/order.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { type Line, styled, toPlainText } from '../block.ts';
import { clipLine, clipToWidth, fitLine, joinLines, wrapLine } from '../line-layout.ts';
import { type ClusterOverview, isDown } from '../view-model.ts';
import { arrange, type Tier, tiersOf, widthOf } from './stage-layout.ts';
import { buildStageModel, type StageModel, type StageNode } from './stage-model.ts';
import { labelledValue, nodeMark, nodeTitle, podLabel, roleSpan } from './stage-node.ts';

// The output of `show`, which is the fullest picture of the cluster. It is usually a table with a row for each node:
//
//     etcd · 3 nodes · time 7 s · seed 1
//       a ★ leader      term 2   rev 3   x=2
//       b   follower    term 2   rev 3   x=2
//       ╌╌╌ partition c (command 3) ╌╌╌ ↑ majority
//       c   no leader   term 2   rev 2   x=1 (stale)   has 1 of 2 pre-votes needed

/** In clusters at least this large, a run of at least `MIN_RUN_LENGTH` nodes with identical state shares a row. */
const MIN_NODES_TO_GROUP = 13;
const MIN_RUN_LENGTH = 3;
/** Maximum number of node rows in a cluster map. Beyond it, each further side of a partition gets one. */
const MAX_ROWS = 40;
const CLIPPED_VALUE_WIDTH = 24;
const MAX_NAMES_IN_SITE = 26;

/** The cells of a row, from left to right. */
interface MapRow {
  readonly name: string;
  /** The mark of a leader or of a node that is down, or a space. */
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

/** For example `sites: a b k1 k2 | c d k3`. */
export function formatSites(sites: ClusterOverview['sites']): string {
  const lists = sites.map(({ nodes }) =>
    nodes.length <= MAX_NAMES_IN_SITE ? nodes.join(' ') : `${nodes.slice(0, 3).join(' ')} and ${nodes.length - 3} more`,
  );
  return `sites: ${lists.join(' | ')}`;
}

/** Draws the nodes, followed by their sites, the other faults and the clients' locations. */
export function drawClusterMap(overview: ClusterOverview, width: number): readonly Line[] {
  const model = buildStageModel(overview, { complete: true });
  const { partitionCause: cause, otherFaults, sites } = overview;
  const partition = cause === undefined ? 'partition' : `${cause.text} (command ${cause.command})`;
  return [
    clusterHeader(overview),
    ...(processColumns(model, partition, width) ?? nodeRows(model, partition, width)),
    ...(sites.length === 0 ? [] : wrapLine(['  ', styled(formatSites(sites), 'dim')], width, 2)),
    ...otherFaults.map(faultLine),
    ...clientLines(overview, width),
  ].map((line) => clipLine(line, width));
}

function faultLine({ text, command, remainingLinks }: ClusterOverview['otherFaults'][number]): Line {
  const extent = remainingLinks === undefined ? '' : `, healed except for ${remainingLinks.join(' ')}`;
  return ['  ', styled(text, 'fault'), styled(`  command ${command}${extent}`, 'dim')];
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

/**
 * If each machine runs several processes, as in Kubernetes, draws a column for each machine and a line for each
 * process. Undefined otherwise, or if that is too wide.
 *
 *                  cp1 ★    cp2
 *     etcd         leader   follower
 *     desired      web=2    web=2
 *                  n1       n2
 *     kubelet      up       up
 *     running      ■ web-1  ■ web-2
 */
function processColumns(model: StageModel, partition: string, width: number): readonly Line[] | undefined {
  if (model.nodes.some(({ processes }) => processes.length === 0) || model.nodes.length > width) return undefined;

  // The nodes at the same position in a side share a column, whatever their tier: above, cp1 and n1.
  const columnIdOf = (node: StageNode): string => {
    const neighbours = model.nodes.filter(({ group, side }) => group === node.group && side === node.side);
    return `${node.side} ${neighbours.indexOf(node)}`;
  };
  const widths = new Map<string, number>();
  for (const node of model.nodes)
    widths.set(columnIdOf(node), Math.max(widths.get(columnIdOf(node)) ?? 0, widthOf(machineLines(node))));

  const tiers = tiersOf(model.nodes).map((nodes): Tier => {
    const height = maxOf(nodes.map((node) => machineLines(node).length));
    const cells = nodes.map((node) => {
      const [lines, columnWidth] = [machineLines(node), widths.get(columnIdOf(node)) ?? 0];
      return { node, lines: Array.from({ length: height }, (_, i) => fitLine(lines[i] ?? [], columnWidth)) };
    });
    const processNames = (nodes[0]?.processes ?? []).map(([name]) => name);
    const labels = ['', ...processNames, nodes[0]?.group === 'worker' ? 'running' : 'desired'];
    return { cells, labels: labels.map((label) => `  ${label} `) };
  });
  const lines = arrange(model, tiers, { majority: 'beside' });
  if (widthOf(lines) > width) return undefined;
  return model.sides.length > 1 ? [...lines, ['  ', styled(`╳ ${partition}`, 'fault')]] : lines;
}

/** A machine's name, the state of each process, and its pods or values. */
function machineLines(node: StageNode): readonly Line[] {
  const title = node.condition === 'paused' ? [...nodeTitle(node), ' ', roleSpan(node)] : nodeTitle(node);
  const states = node.processes.map(
    ([, state]): Line => [isDown(node) || state === 'down' ? styled('down', 'fault') : styled(state, 'dim')],
  );
  const namesPods = node.pods.length > 0 && node.pods.length <= MAX_NAMED_PODS;
  const data = namesPods ? node.pods.map(podLabel) : [storedValues(node, CLIPPED_VALUE_WIDTH)];
  return [title, ...states, ...data];
}

/** Draws a row for each node, with a divider between the sides of a partition. */
function nodeRows(model: StageModel, partition: string, width: number): readonly Line[] {
  const rowsBySide = chooseRows(model, width);
  const widths = fitColumnWidths(rowsBySide.flat(), width);
  const out: Line[] = [];
  let remaining = MAX_ROWS;
  for (const [side, rows] of rowsBySide.entries()) {
    if (side > 0) out.push([styled(`  ╌╌╌ ${partition} ╌╌╌`, 'fault'), styled(majorityPointer(model, side), 'ok')]);
    for (const row of rows.slice(0, remaining)) out.push(drawRow(row, widths));
    if (rows.length > remaining)
      out.push([{ text: `  … and ${rows.length - remaining} more rows; state shows each node`, style: 'dim' }]);
    remaining = Math.max(1, remaining - rows.length);
  }
  return out;
}

/** The rows of each side. A long value is shortened only to leave room for other keys, or for the mark `(stale)`. */
function chooseRows(model: StageModel, width: number): readonly (readonly MapRow[])[] {
  const byName = new Map(model.nodes.map((node) => [node.name, node]));
  const rowsWith = (maxValueWidth?: number): readonly (readonly MapRow[])[] =>
    model.sides.map((side) => {
      const rows = side.map((name) => rowOf(name, byName.get(name), maxValueWidth));
      return mergeIdentical(rows, model);
    });

  const whole = rowsWith();
  const fits = fitColumnWidths(whole.flat(), width).values >= widthOf(whole.flat().map(({ values }) => values));
  const hasTextAfterValue = model.nodes.some(({ values }) => values.length > 1 || values[0]?.stale);
  return !fits && hasTextAfterValue ? rowsWith(CLIPPED_VALUE_WIDTH) : whole;
}

/** The end of the divider above a side. The first side has no divider above it, so the one below points to it. */
function majorityPointer({ majoritySide }: StageModel, side: number): string {
  if (majoritySide === side) return ' ↓ majority';
  return majoritySide === 0 && side === 1 ? ' ↑ majority' : '';
}

function clientLines(overview: ClusterOverview, width: number): readonly Line[] {
  if (overview.clients.length < 2 && overview.client === 'you') return [];
  const labels = overview.clients.map(
    (client) => `${client.name}${client.name === overview.client ? ' (current)' : ''} at ${client.home}`,
  );
  return wrapLine(['  ', { text: `clients: ${labels.join(', ')}`, style: 'dim' }], width, 2);
}

/** Replaces each run of identical rows of one side with a single row, such as `c … n`. */
function mergeIdentical(rows: readonly MapRow[], { nodes }: StageModel): readonly MapRow[] {
  if (nodes.length < MIN_NODES_TO_GROUP) return rows;
  // A range must not span a node on another side. Such a node changes the difference between a row's index in the
  // cluster and its index here, so that difference is part of the signature.
  const indexes = new Map(nodes.map(({ name }, i) => [name, i]));
  const signatures = rows.map(({ name, ...rest }, i) => JSON.stringify([(indexes.get(name) ?? 0) - i, rest]));
  const out: MapRow[] = [];
  for (let i = 0; i < rows.length; ) {
    const first = rows[i] as MapRow;
    let end = i + 1;
    while (signatures[end] === signatures[i]) end += 1;
    if (end - i < MIN_RUN_LENGTH) pushAll(out, rows.slice(i, end));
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

interface ColumnWidths {
  readonly name: number;
  readonly role: number;
  readonly metrics: readonly number[];
  readonly values: number;
}

const GAP = 3;
const MAX_NAME_WIDTH = 24;
const MAX_RESERVED_NOTE_WIDTH = 30;
/** On a narrow screen, metrics are dropped from the right until the values have the `wanted` width. */
const VALUES_WIDTH = { wanted: 14, min: 8 };

function fitColumnWidths(rows: readonly MapRow[], width: number): ColumnWidths {
  const widest = (cellOf: (row: MapRow) => Line): number => widthOf(rows.map(cellOf));
  const name = Math.min(
    widest((row) => [row.name]),
    MAX_NAME_WIDTH,
  );
  const role = widest((row) => row.role);
  const values = widest((row) => row.values);
  const note = Math.min(
    widest((row) => row.note),
    MAX_RESERVED_NOTE_WIDTH,
  );
  const metricCount = maxOf(
    rows.map((row) => row.metrics.length),
    0,
  );
  const metrics = Array.from({ length: metricCount }, (_, i) => widest((row) => [row.metrics[i] ?? '']));

  const beforeMetrics = '  '.length + name + ' ★ '.length + role + GAP;
  const afterValues = note > 0 ? GAP + note : 0;
  const roomForValues = (): number => width - beforeMetrics - sum(metrics.map((each) => each + GAP)) - afterValues;
  while (metrics.length > 0 && roomForValues() < Math.min(values, VALUES_WIDTH.wanted)) metrics.pop();
  return { name, role, metrics, values: Math.min(values, Math.max(roomForValues(), VALUES_WIDTH.min)) };
}

function drawRow(row: MapRow, widths: ColumnWidths): Line {
  const gap = ' '.repeat(GAP);
  const name: Line = [{ text: clipToWidth(row.name, widths.name), style: 'node' }];
  return [
    '  ',
    ...fitLine(name, widths.name),
    ' ',
    ...row.sign,
    ' ',
    ...fitLine(row.role, widths.role),
    gap,
    ...widths.metrics.flatMap((w, i) => [...fitLine([row.metrics[i] ?? ''], w), gap]),
    // Without a note, the values may also use its column.
    ...(row.note.length === 0 || widths.values === 0 ? row.values : [...fitLine(row.values, widths.values), gap]),
    ...row.note,
  ];
}
