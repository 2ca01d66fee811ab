import { assertDefined } from '../../core/unreachable.ts';
import type { Exercise } from '../types.ts';
import { designKind } from './design/index.ts';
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
];

export function kindOf({ kind }: Exercise): ExerciseKind {
  return assertDefined(
    EXERCISE_KINDS.find(({ id }) => id === kind),
    'every exercise has a registered kind',
  );
}
