import { pushAll, sum } from '../../core/arrays.ts';
import { buildDiagramSteps, type DiagramData, type DiagramLane, type DiagramStep, type LaneState } from './steps.ts';

// Shortens the steps of a space-time diagram, which are its lines. Idle periods divide them into exchanges. If a node
// asks for votes in vain five times, with a pause after each, then the first exchange is kept, and the other four
// become one `RepeatMarker`, which reads "repeated 4 more times".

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

/** Yields once, so that the calling command can be cancelled. */
export function* foldDiagram(data: DiagramData): Generator<void, FoldedDiagram> {
  const { steps, undrawn } = buildDiagramSteps(data);
  yield;
  const all = foldRepeats(steps);
  const earlier = Math.max(0, all.length - MAX_STEPS);
  const shown = all.slice(earlier);
  const states = laneStatesAfter(data.lanes, all.slice(0, earlier));

  // A heading applies to the whole lane, so it marks no leader if the leader may have changed.
  const hasElection = shown.some(
    (step) => step.kind === 'other' && step.row.kind === 'event' && step.row.style === 'leader',
  );
  const lanes = hasElection ? data.lanes.map(({ name, kind }) => ({ name, kind })) : data.lanes;
  return { lanes, steps: shown, earlier, states, undrawn };
}

function laneStatesAfter(lanes: readonly DiagramLane[], steps: FoldedDiagram['steps']): readonly LaneState[] {
  const states = lanes.map((): LaneState => 'up');
  for (const step of steps)
    if (step.kind === 'other' && step.row.kind === 'state') states[step.row.lane] = step.row.state;
  return states;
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

/** An exchange, with the identical ones that directly follow it. */
interface Run {
  readonly first: Exchange;
  readonly repeats: Exchange[];
}

/** Keeps the first exchange of each run, such as one of retries, and replaces the rest with a count. */
function foldRepeats(steps: readonly DiagramStep[]): FoldedDiagram['steps'] {
  const out: (DiagramStep | RepeatMarker)[] = [];
  for (const { first, repeats } of groupIntoRuns(splitIntoExchanges(steps))) {
    if (first.pause !== undefined) out.push(first.pause);
    pushAll(out, first.steps);
    if (repeats.length === 0) continue;

    const atUs = repeats.at(-1)?.steps[0]?.atUs ?? 0;
    const periodic = sum(repeats.map(({ pause }) => pause?.periodic ?? 0));
    out.push({ kind: 'again', times: repeats.length, atUs, periodic });
  }
  return out;
}

function splitIntoExchanges(steps: readonly DiagramStep[]): readonly Exchange[] {
  const exchanges: Exchange[] = [{ pause: undefined, steps: [] }];
  for (const step of steps) {
    if (step.kind === 'quiet') exchanges.push({ pause: step, steps: [] });
    else exchanges.at(-1)?.steps.push(step);
  }
  return exchanges;
}

function groupIntoRuns(exchanges: readonly Exchange[]): readonly Run[] {
  const runs: Run[] = [];
  for (const exchange of exchanges) {
    const run = runs.at(-1);
    if (run !== undefined && isSameExchange(run.first, exchange)) run.repeats.push(exchange);
    else runs.push({ first: exchange, repeats: [] });
  }
  return runs;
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
