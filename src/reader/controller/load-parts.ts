import { exerciseProgress } from '../../book/progress.ts';
import { isOwnLesson } from '../progress/released-layout.ts';
import type { ExercisePart, PagePart } from '../state/page-parts.ts';
import { takesCommands } from '../state/page-parts.ts';
import { exerciseStateOf, expandedParts, revealedParts, runStateOf } from '../state/reader-state.ts';
import type { BookEffect, BookState } from './book-state.ts';
import { currentChapter } from './book-state.ts';
import { isClusterHidden } from './disclosure.ts';

/**
 * Requests simulations for the parts revealed since `before` that have no result yet. `typed` holds
 * saved commands to replay in the current exercise.
 */
export function effectsForNewParts(
  state: BookState,
  before?: BookState,
  typed: readonly string[] = [],
): readonly BookEffect[] {
  const { reading } = state;
  const scene = reading.scenes[reading.scene];
  if (scene === undefined) return [];
  const alreadyVisible: ReadonlySet<PagePart> = new Set(before === undefined ? [] : expandedParts(before.reading));
  return expandedParts(reading).flatMap((part): readonly BookEffect[] => {
    if (alreadyVisible.has(part)) return [];
    if (part.kind === 'run')
      return runStateOf(reading, part).recording === undefined ? [{ type: 'record-run', scene, run: part }] : [];
    if (part.kind === 'comparison')
      return reading.comparisons.has(part) ? [] : [{ type: 'compare', comparisonPart: part }];
    return part.kind === 'exercise' ? effectsForExercise(state, part, typed) : [];
  });
}

/** An exercise may need a simulation for its question, and a cluster for the reader's commands. */
function effectsForExercise(state: BookState, part: ExercisePart, typed: readonly string[]): readonly BookEffect[] {
  const { reading, progress } = state;
  const simulation = part.interaction.load(part.exercise, exerciseStateOf(reading, part));
  const load: readonly BookEffect[] =
    simulation === undefined ? [] : [{ type: 'simulate-exercise', part, simulation, isLoading: true }];

  // A bookmark or link may reveal several exercises at once, but only the page's last part takes commands.
  const isLast = part === revealedParts(reading).at(-1);
  if (!takesCommands(part) || !isLast || reading.exerciseClusters.has(part)) return load;

  const chapter = currentChapter(state);
  const savedProgress = exerciseProgress(progress, chapter.slug, part.exercise.slug);
  // A built-in exercise cannot be solved by starting another cluster with `use`, but other authors may rely on that.
  const keepsSetup = !isOwnLesson(chapter);
  return [
    ...load,
    { type: 'start-exercise', part, savedProgress, typed, keepsSetup, isHidden: isClusterHidden(reading, part) },
  ];
}
