import { assertDefined } from '../../core/unreachable.ts';
import type { Exercise } from '../types.ts';
import { designKind, designQuestionKind } from './design/index.ts';
import { diagnoseKind } from './diagnose/index.ts';
import { commandKind } from './do/index.ts';
import { drillKind } from './drill/index.ts';
import { explainKind } from './explain/index.ts';
import type { ExerciseKind } from './kind.ts';
import { orderKind } from './order/index.ts';
import { predictKind } from './predict/index.ts';
import { timelineKind } from './timeline/index.ts';

/** Every kind of exercise. No other module names a particular one, except to parse its fence. */
export const EXERCISE_KINDS: readonly ExerciseKind[] = [
  predictKind,
  commandKind,
  designKind,
  orderKind,
  explainKind,
  drillKind,
  timelineKind,
  diagnoseKind,
  designQuestionKind,
];

/** Published links to a lesson's exercises count these kinds first, so this list must not grow. */
const KINDS_NUMBERED_FIRST: readonly ExerciseKind[] = [predictKind, commandKind, designKind, orderKind, explainKind];

/**
 * Puts a section's exercises in the order of their numbers. The `released` slugs come first, in
 * their order. Among the rest, newer kinds follow the others.
 */
export function inNumberingOrder(
  exercises: readonly Exercise[],
  released: readonly string[] = [],
): readonly Exercise[] {
  const rank = (exercise: Exercise): number => {
    if (released.includes(exercise.slug)) return released.indexOf(exercise.slug);
    return released.length + (KINDS_NUMBERED_FIRST.includes(kindOf(exercise)) ? 0 : 1);
  };
  return exercises.toSorted((a, b) => rank(a) - rank(b));
}

export function kindOf({ kind }: Exercise): ExerciseKind {
  return assertDefined(
    EXERCISE_KINDS.find(({ id }) => id === kind),
    'every exercise has a registered kind',
  );
}
