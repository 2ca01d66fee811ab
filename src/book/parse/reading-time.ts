import { kindOf } from '../exercises/registry.ts';
import { plainText } from '../markdown/model.ts';
import type { Chapter, Exercise } from '../types.ts';

/** Chinese and Japanese have no spaces; two characters count as a word. */
const UNSPACED_WORD = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]{1,2}\p{P}*/gu;
const WORDS_PER_MINUTE = 200;
const MINUTES_PER_PREDICTION = 0.5;

export function estimateReadingMinutes(chapter: Chapter): number {
  const blocks = chapter.sections.flatMap((section) => section.blocks);
  const exercises = blocks.flatMap((block) => ('exercise' in block ? [block.exercise] : []));
  const prose = blocks.flatMap((block) => (block.kind === 'prose' ? [plainText(block.nodes)] : []));
  const words = [...prose, ...exercises.map(requiredText)].join(' ').replace(UNSPACED_WORD, ' $& ').split(/\s+/).length;
  const predictions = blocks.filter((block) => block.kind === 'run' && block.prediction !== undefined).length;
  const tasks = exercises.reduce((sum, exercise) => sum + kindOf(exercise).minutes, predictions * MINUTES_PER_PREDICTION);
  return words / WORDS_PER_MINUTE + tasks;
}

/** The text of an exercise that every reader sees, which excludes hints and feedback. */
function requiredText(exercise: Exercise): string {
  return [exercise.question, ...kindOf(exercise).readingText(exercise), exercise.lesson ?? ''].join(' ');
}
