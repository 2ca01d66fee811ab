import type { Line } from '../../view/block.ts';
import type { OperationInterval, TimelineData } from '../../view/diagram/timeline.ts';
import { clipLine, lineWidth } from '../../view/line-layout.ts';
import { displayValue, summarizeOutcome } from '../../view/operation-result.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';

/** Width of a `client@node` label. */
const MIN_LABEL_WIDTH = 8;
/** An operation that took longer is drawn with a longer bar. */
const LONG_US = 900_000;

/** Draws the latest operations and faults in time order, each indented further than the last. */
export function renderHistoryDiagram(
  { rows, faults }: ClusterSnapshot,
  maxLines: number,
  width: number,
): readonly Line[] {
  const faultEvents = faults.flatMap(({ label, fromUs, toUs }) => [
    { atUs: fromUs, actor: '', line: [{ text: `╳ ${label}`, style: 'fault' }] satisfies Line },
    ...(Number.isFinite(toUs)
      ? [{ atUs: toUs, actor: '', line: [{ text: `ended: ${label}`, style: 'dim' }] satisfies Line }]
      : []),
  ]);
  const operations = rows
    .filter(({ key }) => key !== undefined)
    .map((row) => ({ atUs: row.atUs, actor: `${row.client}@${row.node}`, line: renderOperation(row) }));
  const events = [...faultEvents, ...operations].sort((a, b) => a.atUs - b.atUs).slice(-maxLines);
  const labelWidth = Math.max(MIN_LABEL_WIDTH, ...events.map(({ actor }) => actor.length + 1));
  // The widest step, in columns, with which every line fits.
  const indentStep =
    [2, 1].find((by) => events.every(({ line }, i) => labelWidth + by * i + lineWidth(line) <= width)) ?? 0;
  return events.map(({ actor, line }, i) => clipLine([actor.padEnd(labelWidth + indentStep * i), ...line], width));
}

/** The operations and faults of `renderHistoryDiagram`, as intervals. */
export function buildHistoryTimeline({ rows, faults, overview }: ClusterSnapshot): TimelineData {
  const operations = rows.filter(({ key }) => key !== undefined).map(toInterval);
  return { operations: operations.sort((a, b) => a.callUs - b.callUs), faults, nowUs: overview.nowUs };
}

function toInterval(row: ResultRecord): OperationInterval {
  return {
    n: row.n,
    client: `${row.client}@${row.node}`,
    label: describeOperation(row),
    callUs: row.atUs,
    returnUs: row.atUs + row.tookUs,
    status: row.outcome === 'ok' || row.outcome === 'fail' ? row.outcome : 'unknown',
    result: row.outcome === 'ok' && row.answered === true && row.value !== undefined ? displayValue(row.value, 24) : '',
    stale: row.stale === true,
  };
}

/** The request, such as `read x` or `x = 1`. If `answered` is set, `value` is from the response, and is left out. */
function describeOperation({ kind, key, value, answered }: ResultRecord): string {
  const sent = value === undefined || answered === true ? '' : ` ${displayValue(value, 16)}`;
  if (kind === 'read') return `read ${key}`;
  return kind === 'set' ? `${key} =${sent}` : `${kind} ${key}${sent}`;
}

function renderOperation(row: ResultRecord): Line {
  const { tookUs, outcome } = row;
  const description = describeOperation(row);
  const end: Line = outcome === 'ok' && row.answered !== true ? [{ text: '✓', style: 'ok' }] : summarizeOutcome(row);
  return [
    { text: '├ ', style: 'dim' },
    description,
    { text: `${tookUs > LONG_US ? ' ───' : ' '}┤ `, style: 'dim' },
    ...end,
  ];
}
