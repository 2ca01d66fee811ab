import type { Line } from '../../view/block.ts';
import type { BookState } from '../controller/book-state.ts';
import { nextEnterAction } from '../state/navigation.ts';
import type { InteractivePart } from '../state/page-parts.ts';
import { runAwaitingAnswer } from '../state/reader-state.ts';

const key = (text: string): Line[number] => ({ text, style: 'strong' });

const dim = (text: string): Line[number] => ({ text, style: 'dim' });

const HELP_HINT: Line = [dim('   ? keys')];

export const enterHint = (action: string): Line => [key('Enter'), ` ${action}`, ...HELP_HINT];

/** Says what the user can do next on the page. */
export function nextStepHint(state: BookState): Line {
  const { reading } = state;
  const next = nextEnterAction(reading);
  switch (next.action) {
    case 'prediction':
      return [key(`1-${runAwaitingAnswer(reading)?.prediction?.choices.length ?? 1}`), ' your guess', ...HELP_HINT];
    case 'replay':
      return [key('Enter'), ' replays it   ', key('Esc'), ' back to reading'];
    case 'exercise':
      return next.part.interaction.instructions(next.part.exercise).keys;
    case 'run':
      return enterHint('runs it');
    case 'reveal-exercise':
      return enterHint('→ your turn');
    case 'scene':
      return enterHint(`→ ${next.number} ${next.title}`);
    case 'chapter':
      return chapterEndHint(state);
    case 'reveal-text':
      return enterHint('continues');
    case 'skip-animation':
      return [dim('…')];
  }
}

function chapterEndHint({ chapters, chapter, reviewing }: BookState): Line {
  if (reviewing) return enterHint('ends the review');
  const next = chapters[chapter + 1];
  return next === undefined ? [key('quit'), ' closes the book'] : [key('Enter'), ` → ${next.number} ${next.title}`];
}

export const reminderFor = (part: InteractivePart): string =>
  part.kind === 'run'
    ? `Press 1 to ${part.prediction?.choices.length} to answer, or Enter again to see the answer.`
    : part.interaction.instructions(part.exercise).reminder;

/** A button that moves on. `passes` is true if it leaves a question unanswered. */
export interface NextStepButton {
  readonly label: string;
  readonly passes: boolean;
}

/** Returns undefined at the end of the book. */
export function nextStepButton({ reading, chapters, chapter, reviewing }: BookState): NextStepButton | undefined {
  const next = nextEnterAction(reading);
  switch (next.action) {
    case 'prediction':
      return { label: 'Show the answer', passes: true };
    case 'exercise':
      return { label: next.part.scoring === 'exercise' ? 'Do this later' : 'Show the answer', passes: true };
    case 'run':
      return { label: 'Run', passes: false };
    case 'replay':
      return { label: 'Replay', passes: false };
    case 'skip-animation':
    case 'reveal-text':
      return { label: 'Continue', passes: false };
    case 'reveal-exercise':
      return { label: 'Continue to the exercise', passes: false };
    case 'scene':
      return { label: `Continue to ${next.number} ${next.title}`, passes: false };
    case 'chapter': {
      if (reviewing) return { label: 'End the review', passes: false };
      const following = chapters[chapter + 1];
      return following && { label: `Continue to chapter ${following.number}: ${following.title}`, passes: false };
    }
  }
}
