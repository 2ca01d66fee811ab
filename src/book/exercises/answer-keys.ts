import { pushAll } from '../../core/arrays.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import type { SessionApi } from '../../session/types.ts';
import { chapterSessionFactory } from '../run/section-setup.ts';
import { checkChoices, correctChoicesOf, runLines } from '../run/statements.ts';
import type { Chapter, CommandLine, Exercise, Prediction, SessionFactory } from '../types.ts';
import { progressKeyOf } from './progress-keys.ts';
import { kindOf } from './registry.ts';

/** Marks the text of an answer. Undefined if the question does not offer it. */
export type AnswerKey = (answer: string) => boolean | undefined;

/** The keys of a prepared chapter's questions, by name. It runs the examples that its predictions depend on. */
export function findAnswerKeys(chapter: Chapter, factory: SessionFactory): ReadonlyMap<string, AnswerKey> {
  const open = chapterSessionFactory(chapter, factory);
  const keys = new Map<string, AnswerKey>();
  // A section's examples share a cluster, which the next section keeps if it `continues`. Simulation is put off until
  // a prediction needs it, so the cluster's state is that of `session` after the lines in `unrun`.
  let session: SessionApi | undefined;
  let unrun: CommandLine[] = [];
  for (const { blocks, continues } of chapter.sections) {
    if (!continues) [session, unrun] = [undefined, []];
    for (const block of blocks) {
      if (block.kind === 'run') pushAll(unrun, block.lines);
      const name = progressKeyOf(block);
      if (name === undefined) continue;

      if (block.kind === 'run' && block.prediction !== undefined) {
        session ??= open({});
        keys.set(name, runForKey(session, unrun, block.prediction));
        unrun = [];
      }
      const key = 'exercise' in block ? keyOfExercise(block.exercise, open) : undefined;
      if (key !== undefined) keys.set(name, key);
    }
  }
  return keys;
}

function keyOfExercise(exercise: Exercise, open: SessionFactory): AnswerKey | undefined {
  const { player, markAnswer } = kindOf(exercise);
  // Only a predict exercise has `toRun`. Its answer comes from a run, whereas other kinds mark an answer themselves.
  if (!('toRun' in player)) return markAnswer && ((answer) => markAnswer(exercise, answer));
  const { lines, prediction } = player.toRun(exercise);
  return runForKey(open({}), lines, prediction);
}

function runForKey(session: SessionApi, lines: readonly CommandLine[], { choices }: Prediction): AnswerKey {
  runToCompletion(runLines(session, lines));
  const correct = correctChoicesOf(runToCompletion(checkChoices(session, choices)));
  const marks = new Map(choices.map(({ text }, i) => [text, correct.includes(i)]));
  return (answer) => marks.get(answer);
}
