import { sum } from '../../core/arrays.ts';
import { formatDuration } from '../../core/units.ts';
import type { Line } from '../../view/block.ts';
import type { SegmentTotal } from '../facts/critical-path.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { count, line, styledSpan } from '../text/format.ts';

const MAX_SEGMENTS = 4;
/** A segment is significant if it took at least one part in this many of the total time. */
const SIGNIFICANT_ONE_IN = 12;

/**
 * Formats an operation's latency by cause, such as `where the time went: a–b 1 ms · disk flush on b
 * 0.5 ms`. Returns undefined if no segment is significant.
 */
export function formatLatencyBreakdown(run: IndexedRun, segments: readonly SegmentTotal[]): Line | undefined {
  const totalUs = sum(segments.map(({ us }) => us));
  const significant = segments.filter(({ us }) => us * SIGNIFICANT_ONE_IN >= totalUs).slice(0, MAX_SEGMENTS);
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
