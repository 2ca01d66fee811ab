import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { runToCompletion } from '../../core/run-to-completion.ts';
import { clipInput } from '../../core/text.ts';
import type { SessionApi } from '../../session/types.ts';
import { claimedBlock, expandBackground } from '../background.ts';
import { hasExpectation } from '../command-lines.ts';
import { progressKeysOf } from '../exercises/progress-keys.ts';
import { kindOf } from '../exercises/registry.ts';
import { playBlockCommand } from '../run/play.ts';
import { chapterSessionFactory } from '../run/section-setup.ts';
import { checkChoices, findRunProblems, runLines, statementProblems } from '../run/statements.ts';
import type { Chapter, Exercise, PageBlock, RunBlock, Section, SessionFactory } from '../types.ts';
import { validateChoices } from './choices.ts';

/**
 * Runs every block of a chapter and tries every exercise with correct and incorrect answers.
 * Reports unsolvable exercises, wrong grading and claims that the simulation does not support.
 * `strict` adds the editorial rules, such as the minimum number of hints.
 */
export function validateChapter(
  chapter: Chapter,
  baseFactory: SessionFactory,
  strict: boolean = true,
): readonly Problem[] {
  const open = chapterSessionFactory(chapter, baseFactory);
  let session: SessionApi | undefined;
  const problems = chapter.sections.flatMap((section) => {
    if (session === undefined || !section.continues) session = open({});
    return [
      ...(chapter.layout === 'levels' ? validateLevel(section, chapter) : []),
      ...validateRunBlocks(section, session, strict),
      ...(strict ? validateClaims(section) : []),
      ...expandBackground(section.blocks).flatMap((block) => validateStandaloneBlock(block, open, strict)),
    ];
  });
  return problems.map(
    ({ what, remedy, at }) => new Problem(what, remedy, at === undefined ? at : { ...at, file: chapter.file }),
  );
}

/** Reports the exercises that can be passed without thinking, or whose feedback can mislead. They still work, so this is advice. */
export function findExerciseAdvice(chapter: Chapter, baseFactory: SessionFactory): readonly Problem[] {
  const open = chapterSessionFactory(chapter, baseFactory);
  return exercisesOf(chapter).flatMap((exercise) =>
    (kindOf(exercise).advise?.(exercise, open) ?? []).map(
      (what) => new Problem(`exercise ${exercise.slug}: ${what}`, undefined, { ...exercise.at, file: chapter.file }),
    ),
  );
}

const exercisesOf = ({ sections }: Chapter): readonly Exercise[] =>
  sections.flatMap(({ blocks }) => blocks.flatMap((block) => ('exercise' in block ? [block.exercise] : [])));

/** Lists the answers of the exercises whose right answers only the simulation knows. */
export function describeAcceptedAnswers(chapter: Chapter, baseFactory: SessionFactory): readonly string[] {
  const open = chapterSessionFactory(chapter, baseFactory);
  return exercisesOf(chapter).flatMap((exercise) => {
    const answers = kindOf(exercise).acceptedAnswers?.(exercise, open);
    const heading = `${chapter.file}:${exercise.at.line}: note: exercise ${exercise.slug} accepts`;
    return answers === undefined ? [] : [heading, ...answers.map((answer) => `  ${answer}`)];
  });
}

/**
 * With `layout: levels`, a section must have exactly one task, an exercise that is solved by typing commands. Only an
 * opening, a finish and the list of sources may be without one.
 */
function validateLevel(section: Section, { sections }: Chapter): readonly Problem[] {
  // The names of its exercises and predictions.
  const tasks = progressKeysOf(section);
  const exercises = section.blocks.flatMap((block) => (block.kind === 'exercise' ? [block.exercise] : []));
  const content = sections.filter(({ slug }) => slug !== 'sources');
  const isAtEdge = section === content[0] || section === content.at(-1) || !content.includes(section);
  // `break` and `repair` exercises also have the kind `do` once they are parsed.
  if (tasks.length === 0 ? isAtEdge : tasks.length === 1 && exercises[0]?.kind === 'do') return [];
  const what = `the section "${clipInput(section.title)}" cannot be a level`;
  const remedy = 'give it exactly one exercise of kind do, break or repair, and no other question';
  return [new Problem(what, remedy, section.at)];
}

/** Validates a block that runs in its own sessions rather than the section's. */
function validateStandaloneBlock(block: PageBlock, open: SessionFactory, strict: boolean): readonly Problem[] {
  if (block.kind === 'comparison') return block.scenarios.flatMap(({ lines }) => findRunProblems(open({}), lines));
  if (!('exercise' in block)) return [];
  const { exercise } = block;
  return kindOf(exercise)
    .validate(exercise, open, strict)
    .map((error) => toProblem(error, `exercise ${exercise.slug}`, exercise.at));
}

/** An error without a place in its block, as in a generated command, is put at the block's start. */
function toProblem(error: string | Problem, subject: string, at: SourceSpan): Problem {
  if (!isProblem(error)) return new Problem(`${subject}: ${error}`, undefined, at);
  return (error.at?.line ?? 0) < (at.line ?? 0) ? new Problem(error.what, error.remedy, at) : error;
}

/**
 * Runs a section's blocks in one session. No command may be rejected, and every `expect` must hold.
 */
function validateRunBlocks(section: Section, session: SessionApi, strict: boolean): readonly Problem[] {
  const validate = (blocks: readonly PageBlock[], target: SessionApi): readonly Problem[] =>
    blocks.flatMap((block) => {
      if (block.kind === 'background') return validate(block.blocks, target.fork());
      return block.kind === 'run'
        ? [...validateCommands(block, target), ...validatePrediction(block, target, strict)]
        : [];
    });
  return validate(section.blocks, session);
}

function validateCommands({ lines, play, at }: RunBlock, session: SessionApi): readonly Problem[] {
  const results = runToCompletion(runLines(session, lines));
  const ran = results.map(({ statement, reply }) => ({ statement, n: reply.n }));
  const played = play === undefined ? undefined : runToCompletion(playBlockCommand(session, ran, play));
  return [
    ...results.flatMap(statementProblems),
    ...(isProblem(played) ? [new Problem(played.what, played.remedy, at)] : []),
  ];
}

/**
 * Checks the prediction of a block that has just run: exactly one choice is correct and the others
 * have feedback.
 */
function validatePrediction({ prediction, name }: RunBlock, session: SessionApi, strict: boolean): readonly Problem[] {
  if (prediction === undefined) return [];
  const results = runToCompletion(checkChoices(session, prediction.choices));
  const errors = validateChoices(prediction.choices, results, strict);
  const unnamed = name === undefined ? ['its block has no name, so the answer cannot be saved: write cap name=…'] : [];
  return [...unnamed, ...errors].map((error) => toProblem(error, `the guess "${prediction.ask}"`, prediction.at));
}

/**
 * A claim is a statement in the prose that is marked `<!-- claim: name -->`. Unless it cites a source, it must directly
 * precede a block with an assertion, so that validation fails if the claim becomes false.
 */
const validateClaims = (section: Section): readonly Problem[] =>
  section.claims.flatMap((claim) =>
    claim.cited || hasAssertion(claimedBlock(section, claim))
      ? []
      : [
          new Problem(
            `claim ${claim.id} is not backed by a run with an expect`,
            'put the mark directly before the block that shows it',
            claim.at,
          ),
        ],
  );

/** True if validation would detect a change in the block's outcome. */
export function hasAssertion(block: PageBlock | undefined): boolean {
  switch (block?.kind) {
    case 'run':
      return hasExpectation(block.lines);
    case 'comparison':
      return block.scenarios.some(({ lines }) => hasExpectation(lines));
    case 'timeline':
    case 'exercise':
      return kindOf(block.exercise).hasAssertion(block.exercise);
    default:
      return false;
  }
}
