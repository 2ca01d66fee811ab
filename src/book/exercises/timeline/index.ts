import { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import { statementTextsOf } from '../../command-lines.ts';
import { findRunProblems } from '../../run/statements.ts';
import type { SessionFactory } from '../../types.ts';
import type { ExerciseKind } from '../kind.ts';
import type { Worksheet } from '../worksheet.ts';
import { timelineInteraction } from './interaction.ts';
import type { TimelineExercise } from './parse.ts';
import { countReplicasBeforeAck, measureWriteTiming } from './write-timing.ts';

export const timelineKind: ExerciseKind<TimelineExercise> = {
  id: 'timeline',
  // It is written as a `cap timeline` fence, which `parseTimeline` reads.
  parsers: {},
  markdownFields: ['comment'],
  scoring: 'question',
  premises: ({ rows }) => statementTextsOf(rows.flatMap(({ lines }) => lines)),
  minutes: 1,
  player: timelineInteraction,
  readingText: () => [],
  validate: validateTimeline,
  hasAssertion: ({ rows }) => rows.some(({ expects }) => expects.length > 0),
  generator: () => undefined,
  print: printTimeline,
};

const checkRows = ({ rows }: TimelineExercise, open: SessionFactory): readonly Problem[] =>
  rows.flatMap(({ lines, expects }) => findRunProblems(open({}), [...lines, ...expects]));

/** Under every setting the write must be acknowledged, and only after some node has stored it. */
function validateTimeline(timeline: TimelineExercise, open: SessionFactory): readonly Problem[] {
  const problems = checkRows(timeline, open);
  if (problems.length > 0) return problems;
  return timeline.rows.flatMap((row) => {
    const timing = runToCompletion(measureWriteTiming(row, open));
    if (countReplicasBeforeAck(timing) > 0) return [];
    const when = timing.ackUs === undefined ? 'never acknowledged' : 'acknowledged before any node has it';
    return [new Problem(`this timeline: with the setting ${row.setting} the write is ${when}`, undefined, timeline.at)];
  });
}

function printTimeline(timeline: TimelineExercise, open: SessionFactory): Worksheet {
  const { rows } = timeline;
  const task: Worksheet['task'] = [{ kind: 'bullets', items: rows.map(({ setting }) => setting) }];
  const problems = checkRows(timeline, open);
  if (problems.length > 0) return { task, answer: problems.map((problem) => ({ kind: 'failure', problem })) };
  const items = rows.map((row) => {
    const timing = runToCompletion(measureWriteTiming(row, open));
    if (timing.ackUs === undefined) return `${row.setting}: never.`;
    const nodes = timing.marks.slice(0, countReplicasBeforeAck(timing)).map(({ node }) => node);
    return `${row.setting}: after ${formatRoundedTime(timing.ackUs)}, on disk at ${nodes.join(', ') || 'no node'}.`;
  });
  return { task, answer: [{ kind: 'bullets', items, comments: rows.map(({ comment }) => comment) }] };
}
