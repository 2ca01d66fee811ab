import { styled } from '../../../view/block.ts';
import { EMPTY_EXERCISE_PROGRESS } from '../../progress.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { ExerciseUpdate, Interaction, SimulationResult } from '../interaction.ts';
import type { ExerciseView, PartOf, TimeAxis } from '../view.ts';
import type { TimelineExercise } from './parse.ts';
import type { WriteTiming } from './write-timing.ts';
import { countReplicasBeforeAck, measureWriteTiming } from './write-timing.ts';

// Each row of a timeline exercise is a setting, under which one write is simulated. Its marks are the moments at which
// the nodes store the write, earliest first. Row by row, the reader picks the mark after which the write is
// acknowledged, so `picks.length` is the index of the active row. The exercise is solved if all picks are right.

export interface TimelineState {
  /** Undefined until the writes have been simulated. */
  readonly timings?: readonly WriteTiming[];
  /** For each setting answered so far, how many nodes the reader thinks store the write first. */
  readonly picks: readonly number[];
  /** True if the answers are shown although the reader has not given them all. */
  readonly revealed: boolean;
}

export const timelineInteraction: Interaction<TimelineExercise, TimelineState> = {
  initial: { picks: [], revealed: false },
  instructions: () => ({
    keys: [
      styled('1, 2 …', 'strong'),
      ' after which node, then Enter   ',
      styled('skip', 'strong'),
      ' reveals (no score)',
    ],
    reminder: (key) => `Type a number for each row, or press ${key} again to see the answers.`,
    presenterKeys: [
      ['1-9', 'choose'],
      ['→', 'reveals'],
    ],
  }),
  takesText: () => false,
  load: (timeline, { timings }) => (timings === undefined ? (open) => measureTimings(timeline, open) : undefined),
  update(_, state, input) {
    if (isFinished(state)) return undefined;
    if (input.type === 'pass') return { state: { ...state, revealed: true } };
    if (input.type === 'choose') return pickMark(state, input.index);
    return input.type === 'name' ? pickNamedMark(state, input.text) : undefined;
  },
  isFinished,
  view: viewTimeline,
  reservedLines: ({ rows }, state, measure) =>
    isFinished(state) ? 0 : rows.reduce((sum, { comment }) => sum + measure.text(comment), 0),
  save: ({ picks, revealed }) => ({ picks: picks.map(String), skipped: revealed }),
  restore(saved, isDone) {
    // Without `saved`, the reader has moved past the exercise. `isDone` is true if it already has a result.
    const picks = (saved?.picks ?? []).map(Number);
    return { picks, revealed: saved === undefined || saved.skipped === true || (picks.length === 0 && isDone) };
  },
  present: (state, revealed) => ({ ...state, revealed }),
};

const isAnswered = ({ timings, picks }: TimelineState): boolean =>
  timings !== undefined && picks.length >= timings.length;

function isFinished(state: TimelineState): boolean {
  return state.revealed || isAnswered(state);
}

function* measureTimings({ rows }: TimelineExercise, open: SessionFactory): Task<SimulationResult<TimelineState>> {
  const timings: WriteTiming[] = [];
  for (const row of rows) timings.push(yield* measureWriteTiming(row, open));
  // Restored picks are not graded: if they were unfinished, the exercise has lost a row since.
  return { applyTo: (state) => ({ state: { ...state, timings } }) };
}

function pickMark(state: TimelineState, index: number): ExerciseUpdate<TimelineState> {
  if (state.timings?.[state.picks.length]?.marks[index] === undefined)
    return { notice: 'Type one of the numbers shown on the highlighted row.' };
  return gradeIfAnswered({ ...state, picks: [...state.picks, index + 1] });
}

/** Accepts a node's name or its number on the row. Any other line is a command. */
function pickNamedMark(state: TimelineState, text: string): ExerciseUpdate<TimelineState> | undefined {
  const name = text.toLowerCase().replace(/^(after )?(node )?/, '');
  const marks = state.timings?.[state.picks.length]?.marks ?? [];
  const index = marks.findIndex(({ node }, i) => name === node.toLowerCase() || name === String(i + 1));
  return index < 0 ? undefined : pickMark(state, index);
}

function gradeIfAnswered(state: TimelineState): ExerciseUpdate<TimelineState> {
  if (!isAnswered(state)) return { state };
  const isCorrect = state.timings?.every((timing, i) => countReplicasBeforeAck(timing) === state.picks[i]);
  return { state, record: { ...EMPTY_EXERCISE_PROGRESS, state: isCorrect ? 'solved' : 'missed', attempts: 1 } };
}

function viewTimeline(
  { title, rows }: TimelineExercise,
  { timings = [], picks, revealed }: TimelineState,
): ExerciseView {
  // All rows share one scale, which ends at the latest event of any.
  const spanUs = Math.max(1, ...timings.flatMap(({ marks, ackUs = 0 }) => [...marks.map(({ atUs }) => atUs), ackUs]));
  const axes = rows.map(({ setting, comment }, i): TimeAxis => {
    const timing = timings[i];
    const axis = { label: setting, marks: timing?.marks, spanUs, isActive: i === picks.length && !revealed };
    if (timing === undefined || !(revealed || i < picks.length)) return axis;
    const feedback = feedbackOn(timing, picks[i], comment);
    return { ...axis, answer: { marksBeforeAck: countReplicasBeforeAck(timing), ackUs: timing.ackUs ?? 0, feedback } };
  });
  // A screen reader announces the row that was just answered, or all rows if they were revealed.
  const latest = revealed ? axes : axes.slice(Math.max(0, picks.length - 1));
  return {
    title,
    question: '',
    parts: [{ kind: 'time-axes', legend: 'Each letter marks the moment when that node has the write on disk.', axes }],
    actions: [],
    announcement: latest.flatMap(({ label, answer }) =>
      answer === undefined ? [] : [`${label}: ${answer.feedback.markdown}`],
    ),
  };
}

/** `pick` is undefined if the setting was skipped. */
function feedbackOn(timing: WriteTiming, pick: number | undefined, comment: string): PartOf<'feedback'> {
  if (pick === undefined) return { kind: 'feedback', markdown: comment };
  const after = (count: number): string => `after ${timing.marks[count - 1]?.node}`;
  const count = countReplicasBeforeAck(timing);
  const correct = pick === count;
  return {
    kind: 'feedback',
    correct,
    markdown: correct ? `✓ ${comment}` : `✗ Not ${after(pick)}, but ${after(count)}. ${comment}`,
  };
}
