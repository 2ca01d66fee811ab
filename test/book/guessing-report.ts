import '../harness/systems.ts';
import { parseInlineFragment } from '../../src/book/markdown/fragment.ts';
import { plainText } from '../../src/book/markdown/model.ts';
import { chapterSessionFactory } from '../../src/book/run/section-setup.ts';
import type { Chapter } from '../../src/book/types.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { SceneRunner } from '../../src/reader/playback/scene-runner.ts';
import { buildScenes } from '../../src/reader/state/page-parts.ts';
import { BLIND_STRATEGIES, type Question, scoreStrategy } from '../harness/guessing.ts';

/** The permitted distance from chance, in standard deviations. */
export const MAX_DEVIATION = { book: 1.5, chapter: 2 };

/** Runs a chapter's guesses and its `predict` and `judge` exercises as the reader does. */
export function listPredictions(chapter: Chapter) {
  return buildScenes(chapter).flatMap((scene) => {
    const runner = new SceneRunner(scene, chapterSessionFactory(chapter, openSession));
    return scene.parts.flatMap((part) => {
      if (part.kind !== 'run' || part.prediction === undefined) return [];
      const [correct = -1] = runToCompletion(runner.play(part)).correctChoices;
      return [{ number: scene.number, name: part.name, ...part.prediction, correct }];
    });
  });
}

export const listQuestions = (chapter: Chapter): readonly Question[] =>
  listPredictions(chapter).map(({ number, name, choices, correct }) => {
    const texts = choices.map(({ text }) => plainText(parseInlineFragment(text)));
    return { id: `${number} ${name}`, choices: texts, answer: texts[correct] ?? '' };
  });

export const findSkews = (questions: readonly Question[], limit: number): readonly string[] =>
  Object.entries(BLIND_STRATEGIES).flatMap(([name, strategy]) =>
    Math.abs(scoreStrategy(questions, strategy).deviation) > limit ? [name] : [],
  );

/** A row per strategy. Below one that is beyond `limit` come the questions that put it there. */
export function formatScores(title: string, questions: readonly Question[], limit: number): string {
  const percent = (count: number): string => `${Math.round((100 * count) / questions.length)} %`;
  const skews = findSkews(questions, limit);
  const rows = Object.entries(BLIND_STRATEGIES).flatMap(([name, strategy]) => {
    const { right, deviation, hits, misses } = scoreStrategy(questions, strategy);
    const counts = `right in ${hits.length} of the ${hits.length + misses.length} where it applies`;
    const row = `  ${name.padEnd(15)}${percent(right).padStart(5)}${deviation.toFixed(1).padStart(6)} sd  ${counts}`;
    if (!skews.includes(name)) return [row];
    const causes = (deviation > 0 ? hits : misses).map(
      ({ id, choices, answer }) =>
        `      ${id}: ${choices.map((choice) => (choice === answer ? `[${choice}]` : choice)).join(' | ')}`,
    );
    return [`${row}  TOO ${deviation > 0 ? 'HIGH' : 'LOW'}`, ...causes];
  });
  const { chance } = scoreStrategy(questions, () => []);
  return [`${title}: ${questions.length} questions, ${percent(chance)} by chance`, ...rows].join('\n');
}
