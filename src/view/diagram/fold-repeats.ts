import { pushAll } from '../../core/arrays.ts';
import { buildDiagramSteps, type DiagramData, type DiagramLane, type DiagramStep, type LaneState } from './steps.ts';

/** Only this many of the most recent steps are drawn. */
const MAX_STEPS = 80;

/**
 * The width-independent content of a space-time diagram, after folding repeats and dropping old
 * steps.
 */
export interface FoldedDiagram {
  readonly lanes: readonly DiagramLane[];
  /** The most recent steps, one per diagram line. */
  readonly steps: readonly (DiagramStep | RepeatMarker)[];
  /** The number of earlier steps omitted. `states` holds each lane's state after them. */
  readonly earlier: number;
  readonly states: readonly LaneState[];
  /** The number of periodic messages that are not counted on any line. */
  readonly undrawn: number;
}

export function* foldDiagram(data: DiagramData): Generator<void, FoldedDiagram> {
  const { steps, undrawn } = buildDiagramSteps(data);
  yield;
  const all = foldRepeats(steps);
  const earlier = Math.max(0, all.length - MAX_STEPS);
  const states = data.lanes.map((): LaneState => 'up');
  for (const step of all.slice(0, earlier))
    if (step.kind === 'other' && step.row.kind === 'state') states[step.row.lane] = step.row.state;
  const shown = all.slice(earlier);
  // A heading applies to the whole lane, so it marks no leader if the leader may have changed.
  const hasElection = shown.some(
    (step) => step.kind === 'other' && step.row.kind === 'event' && step.row.style === 'leader',
  );
  const lanes = hasElection ? data.lanes.map(({ name, kind }) => ({ name, kind })) : data.lanes;
  return { lanes, steps: shown, earlier, states, undrawn };
}

/**
 * Replaces repetitions of the preceding steps with a count. `atUs` is the start of the last
 * repetition.
 */
export interface RepeatMarker {
  readonly kind: 'again';
  readonly times: number;
  readonly atUs: number;
  /** The total number of periodic messages in the pauses between repetitions. */
  readonly periodic: number;
}

type ActiveStep = Exclude<DiagramStep, { kind: 'quiet' }>;

/** The steps between two idle periods, with the idle period that precedes them. */
interface Exchange {
  readonly pause: Extract<DiagramStep, { kind: 'quiet' }> | undefined;
  readonly steps: ActiveStep[];
}

/**
 * Keeps the first of several identical exchanges, such as retries or failed elections, and replaces
 * the rest with a count.
 */
function foldRepeats(steps: readonly DiagramStep[]): readonly (DiagramStep | RepeatMarker)[] {
  const exchanges: Exchange[] = [{ pause: undefined, steps: [] }];
  for (const step of steps) {
    if (step.kind === 'quiet') exchanges.push({ pause: step, steps: [] });
    else exchanges.at(-1)?.steps.push(step);
  }
  const out: (DiagramStep | RepeatMarker)[] = [];
  for (let i = 0; i < exchanges.length; i++) {
    const first = exchanges[i] as Exchange;
    if (first.pause !== undefined) out.push(first.pause);
    pushAll(out, first.steps);
    let times = 0;
    let periodic = 0;
    let atUs = 0;
    for (let next = exchanges[i + 1]; next !== undefined && isSameExchange(first, next); next = exchanges[i + 1]) {
      times += 1;
      periodic += next.pause?.periodic ?? 0;
      atUs = next.steps[0]?.atUs ?? 0;
      i += 1;
    }
    if (times > 0) out.push({ kind: 'again', times, atUs, periodic });
  }
  return out;
}

function isSameExchange(a: Exchange, b: Exchange): boolean {
  return (
    a.steps.length > 0 && a.steps.length === b.steps.length && a.steps.every((step, i) => isSameStep(step, b.steps[i]))
  );
}

/** Whether two steps are equal apart from their times and any durations in their labels. */
function isSameStep(a: ActiveStep, b: ActiveStep | undefined): boolean {
  if (a.kind !== b?.kind) return false;
  const otherFields = comparableFields(b);
  return comparableFields(a).every(
    (field, i) => field === otherFields[i] || withoutDurations(field) === withoutDurations(otherFields[i]),
  );
}

function withoutDurations(field: string | number | undefined): string {
  return String(field).replace(/[\d.]+ (?:ms|s|min|h|d)\b/g, '');
}

function comparableFields(step: ActiveStep): readonly (string | number)[] {
  if (step.kind !== 'other')
    return [step.send.from, step.send.to, step.send.label, 'lost' in step ? (step.lost ?? '') : ''];
  const { row } = step;
  if (row.kind === 'fault') return [row.kind, row.label];
  return [row.kind, row.lane, row.kind === 'event' ? `${row.sign ?? ''}${row.label}` : row.state];
}
