import type { ReactNode } from 'react';
import { progressKeysOf } from '../../../book/exercises/progress-keys.ts';
import type { UserAction } from '../../../reader/controller/book-state.ts';
import { teachingSection } from '../../../reader/practice/skills.ts';
import { placeAfterStop } from '../../../reader/state/navigation.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { nextStepButton, returnTargetOf } from '../../../reader/wording/next-step.ts';
import { useBook } from '../book-context.ts';
import { ActionButton } from './action-button.tsx';
import { DownloadForm } from './download-form.tsx';

/**
 * The buttons below the revealed parts. The main one leaves an earlier example that the reader has selected, or else
 * moves on. It `passes` if moving on skips an open question or shows its answer.
 */
export function NextStep(): ReactNode {
  const { state } = useBook();
  const next = nextStepButton(state);
  // Set where the short course leaves a section early: the place at which the full book goes on.
  const restOfSection = placeAfterStop(state.reading);
  return (
    <div className="next-step">
      {state.reading.selectedRun !== undefined ? (
        <ActionButton primary action={{ type: 'dismiss' }}>
          Back to reading
        </ActionButton>
      ) : next === undefined ? (
        <End />
      ) : (
        // The key keeps focus from carrying over to a button that would give the answer away.
        <ActionButton
          key={String(next.passes)}
          primary={!next.passes}
          action={{ type: next.passes ? 'pass-question' : 'advance' }}
        >
          {next.label}
        </ActionButton>
      )}
      {restOfSection !== undefined && (
        <ActionButton action={{ type: 'run-command', line: `learn ${restOfSection}` }}>
          {LABELS.courseStop}
        </ActionButton>
      )}
      <PracticeLink />
    </div>
  );
}

/**
 * The end of the book. It offers the results for a workshop's host to collect, so nobody has to find them in a menu.
 */
function End(): ReactNode {
  const { chapters } = useBook().state;
  const hasTasks = chapters.some(({ sections }) => sections.flatMap(progressKeysOf).length > 0);
  return (
    <>
      <p className="part-note">You have reached the end.</p>
      {hasTasks && <DownloadForm label="Download your results" />}
    </>
  );
}

/** The way from a question to the section that teaches it and back, or from a round to the book. */
function PracticeLink(): ReactNode {
  const { state } = useBook();
  const { activity, chapters } = state;
  const back: UserAction = { type: 'run-command', line: 'back' };
  const isFromPractice = state.backStack.at(-1)?.activity.kind === 'practice';
  const isMainButtonBack = returnTargetOf(state) !== undefined;
  if (activity.kind !== 'practice')
    return isFromPractice && !isMainButtonBack && <ActionButton action={back}>Back to practice</ActionButton>;

  // The section is offered once the question is answered.
  const { current } = activity.round;
  const section = current?.isCorrect === undefined ? undefined : teachingSection(chapters, current.request.skill);
  return (
    <>
      {section && (
        <ActionButton action={{ type: 'run-command', line: 'learn' }}>
          Read {section.number} {section.title}
        </ActionButton>
      )}
      <ActionButton action={back}>Back to the book</ActionButton>
    </>
  );
}
