import { withoutMarkup } from '../../../book/markdown/fragment.ts';
import type { PagePart } from '../../../reader/state/page-parts.ts';
import {
  exerciseViewOf,
  openTask,
  type ReaderState,
  revealedParts,
  runStateOf,
} from '../../../reader/state/reader-state.ts';
import { commandRows, questionViewOf } from '../../../reader/state/selectors.ts';
import { describeTask, predictionVerdict } from '../../../reader/wording/labels.ts';
import { visibleText } from '../../../view/block.ts';

export interface PartResult {
  /** The part's index in its scene. */
  readonly index: number;
  /** What a screen reader announces. */
  readonly text: string;
}

/** The last result among the most recently revealed parts. */
export function latestResult(reading: ReaderState): PartResult | undefined {
  const parts = revealedParts(reading);
  const newParts = [...parts.entries()].slice(reading.firstNewParts[reading.scene]);
  for (const [index, part] of newParts.reverse()) {
    const text = describeResult(reading, part).join('\n');
    if (text !== '') return { index, text };
  }
  return undefined;
}

function describeResult(reading: ReaderState, part: PagePart): readonly string[] {
  if (part.kind === 'exercise') return exerciseViewOf(reading, part, 'pointer').announcement.map(withoutMarkup);
  // A task (a `cap try` block) has a result once the reader's commands meet its goal.
  if (part === openTask(reading) && runStateOf(reading, part).isMet === true)
    return [visibleText(describeTask(runStateOf(reading, part)))];
  if (part.kind !== 'run' || runStateOf(reading, part).state !== 'done') return [];

  // A finished example reads out its results. After a prediction, it reads the last one, the verdict and the feedback.
  const results = commandRows(reading, part).map(
    ({ source, result }) => `${source}: ${result.map(visibleText).join(', ')}`,
  );
  const question = questionViewOf(reading, part);
  return question?.kind === 'graded'
    ? [...results.slice(-1), ...predictionVerdict(question).map(visibleText), withoutMarkup(question.feedback)]
    : results;
}
