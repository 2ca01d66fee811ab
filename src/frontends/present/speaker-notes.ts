import type { SpeakerView } from '../../reader/presentation/selectors.ts';
import { toPlainText } from '../../view/block.ts';
import { render } from '../../view/render.ts';

export const OUTPUT_FORMAT = { width: 60, colour: false, ascii: false };
const THE_ANSWER = 'the answer';

/** The plain text that `--notes` shows for one step. */
export interface SpeakerNotes {
  readonly heading: string;
  readonly note: string;
  /** What the next key runs or shows. */
  readonly command: string;
  readonly answer: string;
  /** Set if `answer` is left for `--notes` to simulate, so that the presentation never waits for it. */
  readonly isAnswerDeferred?: boolean;
}

export function formatSpeakerNotes(view: SpeakerView): SpeakerNotes {
  const { title, position, sceneCount, stepCount, notes, replay } = view;
  const inReplay =
    replay === undefined || replay.shown === 0 ? '' : `, replay ${replay.shown}/${replay.play.steps.length}`;
  return {
    heading: `${position.scene + 1}/${sceneCount} ${title}, step ${position.step + 1}/${stepCount}${inReplay}`,
    // As in Markdown, a line break is a space unless it starts a paragraph or a list item.
    note: notes.join('\n\n').replace(/(?<!\n)\n(?!\n| *(?:[-*]|\d+\.) ) */g, ' '),
    ...describeNext(view),
  };
}

/** What the next key shows: a step of an open replay, a solution, an answer, or else the result of the `next` command. */
function describeNext({
  next,
  solution,
  correctChoice,
  isExerciseOpen,
  replay,
}: SpeakerView): Omit<SpeakerNotes, 'heading' | 'note'> {
  if (replay !== undefined) {
    const caption = replay.play.steps[replay.shown]?.caption;
    return {
      command: caption === undefined ? 'the end of the replay' : `step ${replay.shown + 1} of the replay`,
      answer: caption ?? '',
    };
  }
  if (solution !== undefined) {
    const lines = solution.flatMap(({ source, result }) => [`> ${source}`, ...result.map(toPlainText)]);
    return { command: 'the solution', answer: lines.filter((line) => line !== '').join('\n') };
  }
  if (isExerciseOpen) return { command: THE_ANSWER, answer: '', isAnswerDeferred: true };
  if (next === undefined && correctChoice !== undefined) return { command: THE_ANSWER, answer: correctChoice };
  return {
    command: next?.source ?? '',
    answer: [
      ...(next?.result.map(toPlainText) ?? []),
      ...render(next?.output ?? [], OUTPUT_FORMAT),
      ...(next?.failedExpectation === undefined ? [] : [`The expectation will fail: ${next.failedExpectation}`]),
      ...(correctChoice === undefined ? [] : ['', `Answer to the question: ${correctChoice}`]),
    ].join('\n'),
  };
}
