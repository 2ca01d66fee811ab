import { formatCount } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import type { RepeatMarker } from './fold-repeats.ts';
import type { DiagramStep } from './steps.ts';

export const formatPeriodicCount = (count: number): string => formatCount(count, 'periodic message');

/** Describes an idle period or the repetitions that a space-time diagram leaves out. */
export function describeGap(step: Extract<DiagramStep, { kind: 'quiet' }> | RepeatMarker): string {
  const periodic = step.periodic > 0 ? `, ${formatPeriodicCount(step.periodic)}` : '';
  if (step.kind === 'quiet') return `${formatDuration(step.atUs - step.fromUs)}${periodic}`;
  const repeats = step.times === 1 ? 'once more' : `${step.times} more times, last`;
  return `repeated ${repeats} at ${formatDuration(step.atUs)}${periodic}`;
}

const MIN_OFFSET_US = 100;

/**
 * Returns a formatter for the times of a diagram's rows, to be called once for each, from the top. A time that rounds
 * to the same text as the previous one becomes an offset from the first time with that text, as in `11 ms`, `+0.44 ms`.
 * The label is empty if it would repeat the one above, or be a tiny offset.
 */
export function createTimeFormatter(): (atUs: number) => string {
  let base = { text: '', atUs: 0 };
  let lastLabel = '';
  return (atUs) => {
    const text = formatDuration(atUs);
    if (text !== base.text) base = { text, atUs };
    const offsetUs = atUs - base.atUs;
    if (offsetUs !== 0 && offsetUs < MIN_OFFSET_US) return '';

    const label = offsetUs === 0 ? text : `+${formatDuration(offsetUs)}`;
    if (label === lastLabel) return '';
    lastLabel = label;
    return label;
  };
}
