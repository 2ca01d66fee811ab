import { formatDuration } from '../../core/units.ts';
import type { Line } from '../../view/block.ts';
import type { SegmentTotal } from '../facts/critical-path.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { count, line, styledSpan } from '../text/format.ts';
/**
 * Formats an operation's latency by cause, such as `where the time went: a–b 1 ms · disk flush on b
 * 0.5 ms`. Returns undefined if no segment is significant.
 */
export function formatLatencyBreakdown(run: IndexedRun, segments: readonly SegmentTotal[]): Line | undefined {
  const total = segments.reduce((sum, segment) => sum + segment.us, 0);
  const significant = segments.filter((segment) => segment.us * 12 >= total).slice(0, 4);
  if (significant.length === 0) return undefined;
  const parts = significant.flatMap((segment, i) => [...(i === 0 ? [] : [' · ']), ...formatSegment(run, segment)]);
  return line(styledSpan('where the time went', 'dim'), ': ', parts);
}

function formatSegment(run: IndexedRun, segment: SegmentTotal): Line {
  const name = segmentName(run, segment);
  const cause =
    segment.obstacle === undefined ? undefined : line(' because of ', run.citeCommand(segment.obstacle.fault.command));
  return line(`${name} ${formatDuration(segment.us)}`, cause);
}

function segmentName(run: IndexedRun, segment: SegmentTotal): string {
  const name = run.name(segment.from);
  switch (segment.kind) {
    case 'link':
      return `${segment.times > 1 ? `${count(segment.times, 'message')} ` : ''}${name}–${run.name(segment.to)}`;
    case 'flush':
      return `disk flush on ${name}`;
    case 'timer':
      return `${name} waiting (${segment.name})`;
  }
}
