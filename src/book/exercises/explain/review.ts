import { styled } from '../../../view/block.ts';
import { EMPTY_EXERCISE_PROGRESS } from '../../progress.ts';
import type { WrittenProgress } from '../../written-progress.ts';
import { isCovered, togglePoint, uncoveredPoints, untickPoints } from '../../written-progress.ts';
import type { ExerciseUpdate, Interaction } from '../interaction.ts';
import type { InputDevice } from '../view.ts';
import type { ExplainExercise } from './parse.ts';

export const formatModelAnswer = ({ model }: ExplainExercise): string => `**Model answer:** ${model}`;
export const tickVerb = (device: InputDevice): string => (device === 'keyboard' ? 'Type the number of' : 'Tick');

const storeTicks = (written: WrittenProgress): ExerciseUpdate<WrittenProgress> => ({
  state: written,
  record: { ...EMPTY_EXERCISE_PROGRESS, written },
});

/** Lists the points that a stored answer left out, to be ticked. It never blocks the page. */
export function reviewPoints(
  exercise: ExplainExercise,
  stored: WrittenProgress,
): Interaction<ExplainExercise, WrittenProgress> {
  const points = uncoveredPoints(stored, exercise.points);
  return {
    initial: stored,
    instructions: () => ({ keys: [styled('a number ticks a point', 'dim')], reminder: () => '', presenterKeys: [] }),
    takesText: () => false,
    load: () => undefined,
    update(_, state, input) {
      if (input.type === 'tick-none')
        return { ...storeTicks(untickPoints(state, points)), notice: 'Points without a tick stay in your review.' };
      const point = input.type === 'choose' ? points[input.index] : undefined;
      return point === undefined ? undefined : storeTicks(togglePoint(state, point));
    },
    isFinished: () => true,
    view: ({ title, question }, written, device) => ({
      title: `${title}: points that you left out`,
      question,
      parts: [
        {
          kind: 'ticks',
          title: `${tickVerb(device)} each point that you can now cover:`,
          options: points.map((text) => ({ text, enabled: true, picked: isCovered(written, text) })),
        },
        { kind: 'feedback', markdown: formatModelAnswer(exercise) },
      ],
      actions: [],
      announcement: [],
    }),
    reservedLines: () => 0,
    save: () => ({}),
    restore: () => stored,
    present: (state) => state,
  };
}
