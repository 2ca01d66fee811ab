import { pushAll } from '../../core/arrays.ts';
import { formatDuration } from '../../core/units.ts';
import type { Line } from '../block.ts';
import { clipLine, clipToWidth, fitLine, lineWidth, wrapLine } from '../line-layout.ts';
import { type ClusterOverview, isDown, type NodeOverview } from '../view-model.ts';
import { drawProcessMap, storedValuesLine } from './process-map.ts';

/** In clusters at least this large, adjacent nodes with identical state share a row. */
const MIN_NODES_TO_GROUP = 13;
/** Maximum number of node rows in a cluster map. */
const MAX_ROWS = 40;

interface MapRow {
  readonly name: string;
  readonly sign: Line;
  readonly role: Line;
  readonly metrics: readonly string[];
  readonly values: Line;
  readonly note: Line;
}

/** The heading of the cluster map, such as `etcd · 3 nodes · t 2.3 s · seed 1`. */
function clusterHeader(overview: ClusterOverview): Line {
  const size = overview.nodes.filter((node) => node.auxiliary !== true).length;
  return [
    {
      text: `${overview.system} · ${size} ${size === 1 ? 'node' : 'nodes'} · t ${formatDuration(overview.nowUs)} · seed ${overview.seed}`,
      style: 'heading',
    },
  ];
}

/**
 * The label on the divider between the sides of a partition, such as `partition a b (command 2)`.
 */
function partitionLabel(overview: ClusterOverview): string {
  return overview.partitionCause === undefined
    ? 'partition'
    : `${overview.partitionCause.text} (command ${overview.partitionCause.command})`;
}

/**
 * Draws one row per node, with dividers between partition sides, followed by other faults and
 * client locations.
 */
export function drawClusterMap(overview: ClusterOverview, width: number): readonly Line[] {
  const parts = drawProcessMap(overview, width);
  const out: Line[] = [clusterHeader(overview), ...(parts ?? nodeRows(overview, width))];
  if (parts !== undefined && overview.sides.length > 1) out.push(['  ', { text: `╳ ${partitionLabel(overview)}`, style: 'cut' }]);
  for (const fault of overview.faults)
    out.push(['  ', { text: `${fault.text}`, style: 'cut' }, { text: `  command ${fault.command}`, style: 'dim' }]);
  pushAll(out, clientLines(overview, width));
  return out.map((line) => clipLine(line, width));
}

function nodeRows(overview: ClusterOverview, width: number): readonly Line[] {
  const sides = overview.sides.length > 0 ? overview.sides : [overview.nodes.map((node) => node.name)];
  const byName = new Map(overview.nodes.map((node) => [node.name, node]));
  const grouped = sides.map((side) => rowsForSide(side, byName, overview.nodes.length >= MIN_NODES_TO_GROUP));
  const layout = computeLayout(grouped.flat(), width);
  const out: Line[] = [];
  let remaining = MAX_ROWS;
  grouped.forEach((rows, i) => {
    if (i > 0) out.push([{ text: `  ╌╌╌ ${partitionLabel(overview)} ╌╌╌`, style: 'cut' }]);
    for (const row of rows.slice(0, remaining)) out.push(drawRow(row, layout));
    if (rows.length > remaining) out.push([{ text: `  … and ${rows.length - remaining} more rows; state shows each node`, style: 'dim' }]);
    remaining = Math.max(1, remaining - rows.length);
  });
  return out;
}

function clientLines(overview: ClusterOverview, width: number): readonly Line[] {
  if (overview.clients.length < 2 && overview.client === 'you') return [];
  const labels = overview.clients.map((client) => `${client.name}${client.name === overview.client ? ' (current)' : ''} at ${client.home}`);
  return wrapLine(['  ', { text: `clients: ${labels.join(', ')}`, style: 'dim' }], width, 2);
}

/**
 * Builds the rows for one side of a partition. Clients named in the partition get a row without
 * state.
 */
function rowsForSide(side: readonly string[], byName: ReadonlyMap<string, NodeOverview>, mergeIdentical: boolean): readonly MapRow[] {
  const rows = side.map((name) => rowOf(name, byName.get(name)));
  if (!mergeIdentical) return rows;
  const out: MapRow[] = [];
  for (let i = 0; i < rows.length; ) {
    const first = rows[i] as MapRow;
    const signature = JSON.stringify({ ...first, name: '' });
    let end = i + 1;
    while (end < rows.length && JSON.stringify({ ...rows[end], name: '' }) === signature) end += 1;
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

function rowOf(name: string, node: NodeOverview | undefined): MapRow {
  if (node === undefined) return { name, sign: [' '], role: [{ text: 'client', style: 'dim' }], metrics: [], values: [], note: [] };
  const down = isDown(node);
  const notes = [...(node.condition === 'paused' ? ['paused'] : []), ...(node.note === undefined ? [] : [node.note])];
  return {
    name,
    sign: down ? [{ text: '✗', style: 'down' }] : node.leads ? [{ text: '★', style: 'leader' }] : [' '],
    role: [{ text: down ? node.condition : node.role, style: down ? 'down' : node.leads ? 'leader' : 'dim' }],
    metrics: node.metrics.map(([metric, value]) => `${metric} ${value}`),
    values: storedValuesLine(node, down ? 'dim' : 'value'),
    note: notes.length === 0 ? [] : [{ text: notes.join(', '), style: node.condition === 'paused' ? 'down' : 'dim' }],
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
  const widest = (widthOf: (row: MapRow) => number): number => rows.reduce((max, row) => Math.max(max, widthOf(row)), 0);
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
  const metrics = Array.from({ length: widest((row) => row.metrics.length) }, (_, i) => widest((row) => lineWidth([row.metrics[i] ?? ''])));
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
    ...(layout.values > 0 ? [...fitLine(row.values, layout.values), gap] : []),
    ...row.note,
  ];
}
