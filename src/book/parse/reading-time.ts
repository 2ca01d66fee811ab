import { hasVisibleCommand } from '../command-lines.ts';
import { kindOf } from '../exercises/registry.ts';
import { plainText } from '../markdown/model.ts';
import type { Chapter, CommandLine, Exercise, PageBlock, Prediction, RunBlock } from '../types.ts';

// The formula that chapters/reference/lessons.md gives. Each kind of exercise has its own minutes.

/** Chinese and Japanese have no spaces; two characters count as a word. */
const UNSPACED_WORD = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]{1,2}\p{P}*/gu;
const WORDS_PER_MINUTE = 150;
const MINUTES_PER_COMMAND_LINE = 0.05;
const MINUTES_PER_PREDICTION = 0.4;
const MINUTES_PER_REPLAY = 0.5;
const MINUTES_PER_TRY = 1;

export const estimateReadingMinutes = ({ sections }: Pick<Chapter, 'sections'>): number =>
  sections.flatMap(({ blocks }) => blocks).reduce((sum, block) => sum + minutesOf(block), 0);

function minutesOf(block: PageBlock): number {
  switch (block.kind) {
    case 'prose':
      return minutesToRead([plainText(block.nodes)]);
    case 'picture':
      return minutesToRead(block.lines.flatMap(({ output }) => output ?? []));
    case 'comparison':
      return minutesToWatch(block.scenarios.flatMap(({ lines }) => lines));
    case 'run':
      return minutesOfRun(block);
    case 'timeline':
    case 'exercise':
      return minutesOfExercise(block.exercise);
    case 'background':
    case 'broken':
      return 0;
  }
}

function minutesOfRun({
  lines,
  prediction,
  play,
  isTry,
}: Pick<RunBlock, 'lines' | 'prediction' | 'play' | 'isTry'>): number {
  const question = prediction === undefined ? 0 : MINUTES_PER_PREDICTION + minutesToRead(textOf(prediction));
  return (
    minutesToWatch(lines) + question + (play === undefined ? 0 : MINUTES_PER_REPLAY) + (isTry ? MINUTES_PER_TRY : 0)
  );
}

function minutesOfExercise(exercise: Exercise): number {
  const { player, minutes, readingText } = kindOf(exercise);
  const task = 'toRun' in player ? minutesOfRun(player.toRun(exercise)) : minutesToRead([exercise.question]);
  return minutes + task + minutesToRead([...readingText(exercise), exercise.lesson ?? '']);
}

/** A reader sees the feedback on one choice. */
function textOf({ ask, choices }: Prediction): readonly string[] {
  const feedback = choices.find((choice) => choice.feedback !== undefined)?.feedback ?? '';
  return [ask, ...choices.map(({ text }) => text), feedback];
}

const minutesToRead = (texts: readonly string[]): number =>
  (texts.join(' ').replace(UNSPACED_WORD, ' $& ').match(/\S+/g) ?? []).length / WORDS_PER_MINUTE;

const minutesToWatch = (lines: readonly CommandLine[]): number =>
  lines.filter(hasVisibleCommand).length * MINUTES_PER_COMMAND_LINE;
