import { groupBy } from '../../core/arrays.ts';
import { compareNumbers } from '../../core/order.ts';
import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { lacksUpdates } from '../../history/missing-updates.ts';
import { type Command, type CommandContext, synchronousCommand } from '../../session/command.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { isUnmarkedRead, listWrites } from '../../session/missed-writes.ts';
import type { SessionState } from '../../session/state.ts';
import { type Line, type TableColumn, textBlock } from '../../view/block.ts';
import type { OperationStats, ResultRecord } from '../../view/view-model.ts';
import { noArgumentsParser } from '../arguments.ts';

const MIN_SAMPLES_FOR_P99 = 100;

/**
 * Tabulates outcomes and latencies by consistency level and node, which shows the cost of
 * consistency in a healthy cluster.
 */
export const statsCommand: Command<null> = {
  verb: 'stats',
  usage: ['stats'],
  help: 'show the outcomes and latencies of the client operations so far, by operation, level, node and client',
  example: 'stats',
  group: 'look',
  changes: 'view',
  parse: noArgumentsParser('stats'),
  run: synchronousCommand((context: CommandContext) => {
    const { results, nodes, open } = context.state;
    const stats = computeOperationStats(markStaleReads(context.state, [...results.map.values()]), nodes);
    const pending =
      open.size === 0 ? [] : [textBlock([`${formatCount(open.size, 'operation')} still pending and not counted`])];
    if (stats.length === 0) return { blocks: [textBlock(['no client operation has finished yet']), ...pending] };
    const columns = COLUMNS.filter(({ isShown }) => isShown === undefined || stats.some(isShown));
    return {
      blocks: [
        {
          kind: 'table',
          columns: columns.map(({ title, align }): TableColumn => ({ title, align })),
          rows: stats.map((group) => columns.map(({ format }): Line => [format(group)])),
        },
        ...pending,
      ],
      row: { stats },
    };
  }),
};

/** The session marks only the reads of a single value. This decides those of counters, sets and lists, as `expect` does. */
function markStaleReads(state: SessionState, rows: readonly ResultRecord[]): readonly ResultRecord[] {
  const history = operationHistoryOf(state);
  const operations = new Map(history.map((operation) => [operation.id, operation]));
  const writesByKey = groupBy(listWrites(state, history), ({ key }) => key);
  return rows.map((row) => {
    const read = isUnmarkedRead(row) ? operations.get(row.n) : undefined;
    return read === undefined ? row : { ...row, stale: lacksUpdates(writesByKey.get(read.key) ?? [], read) };
  });
}

/**
 * Groups results by kind, level, node and client. Kinds and levels are sorted by first use, and
 * nodes in cluster order.
 */
function computeOperationStats(rows: readonly ResultRecord[], nodes: readonly string[]): readonly OperationStats[] {
  const severalClients = new Set(rows.map(({ client }) => client)).size > 1;
  const groups = groupBy(rows, (row) =>
    JSON.stringify([row.kind, row.level, row.node, severalClients ? row.client : undefined]),
  );
  const kinds = [...new Set(rows.map(({ kind }) => kind))];
  const levels = [...new Set(rows.map(({ level }) => level))];
  return [...groups.values()]
    .map((group) => summarizeGroup(group, severalClients))
    .sort(
      (x, y) =>
        kinds.indexOf(x.kind) - kinds.indexOf(y.kind) ||
        levels.indexOf(x.level) - levels.indexOf(y.level) ||
        nodes.indexOf(x.node ?? '') - nodes.indexOf(y.node ?? ''),
    );
}

function summarizeGroup(rows: readonly ResultRecord[], severalClients: boolean): OperationStats {
  const [{ kind = '', level, node, client } = {}] = rows;
  const count = (outcome: ResultRecord['outcome']): number => rows.filter((row) => row.outcome === outcome).length;
  const latencies = rows.flatMap((row) => (row.outcome === 'ok' ? [row.tookUs] : [])).sort(compareNumbers);
  return {
    kind,
    level,
    node,
    client: severalClients ? client : undefined,
    ok: latencies.length,
    fail: count('fail'),
    unknown: count('unknown'),
    stale: rows.filter(({ stale }) => stale === true).length,
    medianUs: medianOf(latencies),
    // Nearest-rank percentile.
    p99Us: latencies.length < MIN_SAMPLES_FOR_P99 ? undefined : latencies[Math.ceil(0.99 * latencies.length) - 1],
    slowestUs: latencies.at(-1),
  };
}

function medianOf(sorted: readonly number[]): number | undefined {
  const middle = sorted.length / 2;
  const [low, high] = [sorted[Math.ceil(middle) - 1], sorted[Math.floor(middle)]];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}

const formatLatency = (us: number | undefined): string => (us === undefined ? '' : formatDuration(us));

const COLUMNS: readonly {
  readonly title: string;
  readonly align: TableColumn['align'];
  readonly format: (group: OperationStats) => string;
  /** The column is omitted unless this is true for some group. */
  readonly isShown?: (group: OperationStats) => boolean;
}[] = [
  { title: '', align: 'left', format: ({ kind }) => kind },
  { title: 'level', align: 'left', format: ({ level }) => level ?? '', isShown: ({ level }) => level !== undefined },
  { title: 'node', align: 'left', format: ({ node }) => node ?? '' },
  {
    title: 'client',
    align: 'left',
    format: ({ client }) => client ?? '',
    isShown: ({ client }) => client !== undefined,
  },
  { title: 'ok', align: 'right', format: ({ ok }) => String(ok) },
  { title: 'fail', align: 'right', format: ({ fail }) => String(fail) },
  { title: 'unknown', align: 'right', format: ({ unknown }) => String(unknown) },
  { title: 'stale', align: 'right', format: ({ kind, stale }) => (kind === 'read' ? String(stale) : '') },
  { title: 'median', align: 'right', format: ({ medianUs }) => formatLatency(medianUs) },
  {
    title: 'p99',
    align: 'right',
    format: ({ p99Us }) => formatLatency(p99Us),
    isShown: ({ p99Us }) => p99Us !== undefined,
  },
  { title: 'slowest', align: 'right', format: ({ slowestUs }) => formatLatency(slowestUs) },
];
