import { useEffect, useRef } from 'react';
import type { BookState } from '../../../reader/controller/book-state.ts';
import { draftOf } from '../../../reader/controller/drafts.ts';
import { awaitsText } from '../../../reader/state/navigation.ts';
import type { ExercisePart } from '../../../reader/state/page-parts.ts';
import { currentExercise, writtenAnswerOf } from '../../../reader/state/reader-state.ts';
import { useBook } from '../book-context.ts';
import { leaveEmptyPrompt } from './focus-prompt.ts';

const questionAwaitingText = ({ reading }: BookState): ExercisePart | undefined =>
  awaitsText(reading) ? currentExercise(reading) : undefined;

/** A jump changes `backStack`. So does `back`, unless the stack is empty and it goes to the previous section. */
function hasReadOn(before: BookState, state: BookState): boolean {
  const isBackward = state.reading.scenes === before.reading.scenes && state.reading.scene < before.reading.scene;
  return state.backStack === before.backStack && !isBackward;
}

/**
 * The prompt takes no written answer, so it gives up the focus when the reader reads on to a question that waits for
 * one. After a jump, or if the question already has a text, the next line is more likely a command, such as `back`.
 */
export function useLeavePrompt(): void {
  const { state } = useBook();
  const previous = useRef(state);
  useEffect(() => {
    const before = previous.current;
    previous.current = state;
    const question = questionAwaitingText(state);
    if (question === undefined || question === questionAwaitingText(before)) return;

    const hasText = draftOf(state, question) !== undefined || writtenAnswerOf(state.reading, question) !== '';
    if (hasReadOn(before, state) && !hasText) leaveEmptyPrompt();
  }, [state]);
}
