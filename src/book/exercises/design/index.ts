import { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { describeRejection, findRejection } from '../../run/statements.ts';
import type { SessionFactory } from '../../types.ts';
import type { ExerciseKind } from '../kind.ts';
import { MAX_BROKEN_VARIANTS, shuffleBySlug, variantProblem } from '../parameters.ts';
import { puzzleInteraction } from '../puzzle/interaction.ts';
import {
  matchesNearMiss,
  optionLabel,
  type PuzzleResult,
  printUnsolvable,
  validateNearMisses,
} from '../puzzle/rules.ts';
import type { Worksheet } from '../worksheet.ts';
import { designGenerator } from './generator.ts';
import { type Answers, designRules, enumerateDesignAnswers, findSolutions } from './grade.ts';
import type { DesignExercise, DesignQuestion } from './parse.ts';
import { fillTemplate, parseDesignExercise } from './parse.ts';
import { describeCost, explainDesign, listOptions, viewDesign } from './view.ts';

// In a design exercise, the reader chooses settings that must pass every incident, which is a script with a goal.
// There are two kinds. A plain design may be retried. A design with `vary:` is a question with one attempt: it is
// parsed as a template, and shown as a variant, which is the template filled in with one combination of values. A
// variant's `template` points back to its template, and a template has none. `strict` adds the editorial rules.

export const designKind: ExerciseKind<DesignExercise> = {
  id: 'design',
  parsers: { design: parseDesignExercise },
  markdownFields: ['feedback'],
  scoring: 'exercise',
  premises: listIncidentLines,
  minutes: 2.5,
  player: puzzleInteraction(designRules, viewDesign),
  readingText: () => [],
  validate: validateDesign,
  acceptedAnswers: (design, open) =>
    runToCompletion(findSolutions(design, open)).map((answer) => labelOptions(design, answer).join(', ')),
  hasAssertion: () => true,
  generator: () => undefined,
  print: printDesign,
};

/** A design with `vary:`. It has no parser of its own, because authors write `kind: design`. */
export const designQuestionKind: ExerciseKind<DesignQuestion> = {
  id: 'design-question',
  parsers: {},
  markdownFields: ['feedback', 'cost'],
  scoring: 'question',
  premises: listIncidentLines,
  minutes: 2.5,
  player: puzzleInteraction<DesignQuestion>({ ...designRules, explain: explainDesign }, viewDesign),
  readingText: () => [],
  hasAssertion: () => true,
  validate: (question, open, strict) => validateTemplate(question.template ?? question, open, strict),
  generator: (question) => designGenerator(question.template ?? question),
  preparation: (question) => (question.template === undefined ? () => fixedVariant(question) : undefined),
  print(question, open) {
    const variant = question.template === undefined ? fixedVariant(question) : question;
    const { task, answer } = printDesign(variant, open);
    const cost = describeCost(variant, runToCompletion(designRules.solve(variant, open)) ?? []);
    return { task, answer: [...answer, { kind: 'text', markdown: cost }] };
  },
};

/** The variant that a lesson shows. */
const fixedVariant = (template: DesignQuestion): DesignQuestion =>
  fillTemplate(template, shuffleBySlug(template)[0] ?? []);

/** Grades every answer to every variant. Variants share most of their incidents, which run once. */
function validateTemplate(
  template: DesignQuestion,
  open: SessionFactory,
  strict: boolean,
): readonly (string | Problem)[] {
  // Each variant is also solved on a neighbouring seed, to detect answers that depend on a race.
  const { seed } = open({});
  const reseeded: SessionFactory = (options) => open({ ...options, seed: seed > 1 ? seed - 1 : seed + 1 });
  const problems: Problem[] = [];
  // The answers, as text, that have been right in every variant so far. Such an answer could be given without reading.
  let alwaysRight = enumerateDesignAnswers(template).map(String);
  for (const combination of template.vary.combinations) {
    const variant = fillTemplate(template, combination);
    const answers = gradeAll(variant, open);
    const solutions = answers.filter(({ correct }) => correct).map(({ answer }) => answer);
    const problem = findRejectedIncident(answers)[0] ?? checkSolutions(variant, solutions, reseeded, strict);
    if (problem !== undefined) problems.push(variantProblem(template, combination, problem));
    if (problems.length === MAX_BROKEN_VARIANTS) break;
    alwaysRight = alwaysRight.filter((answer) => solutions.map(String).includes(answer));
  }

  if (problems.length > 0) return problems;
  if (alwaysRight.length > 0)
    return [`the answer "${alwaysRight[0]}" is right in every variant: add a requirement that it misses`];
  return template.incidents.flatMap(({ text, feedback }) =>
    strict && feedback === undefined ? [`the incident "${text}" has no feedback`] : [],
  );
}

/** Checks that a variant has right and wrong answers, whatever the seed, and that each right one names its cost. */
function checkSolutions(
  variant: DesignQuestion,
  solutions: Answers,
  reseeded: SessionFactory,
  strict: boolean,
): Problem | undefined {
  const exclude = 'or exclude the variant with except:';
  if (variant.incidents.length === 0) return new Problem('no incident applies', `add one, ${exclude}`);
  if (solutions.length === 0)
    return new Problem('no choice meets every requirement', `add an option, relax a goal, ${exclude}`);
  if (solutions.length === enumerateDesignAnswers(variant).length)
    return new Problem('every choice is right', `add an incident with a latency or availability goal, ${exclude}`);
  if (solutions.join('\n') !== runToCompletion(findSolutions(variant, reseeded)).join('\n'))
    return new Problem('the answer depends on the seed', `remove the race, for example with a longer wait, ${exclude}`);

  const costless = strict ? solutions.find((answer) => describeCost(variant, answer) === '') : undefined;
  if (costless === undefined) return undefined;
  return new Problem(
    `the answer "${costless.join(', ')}" has no cost`,
    'add an entry to costs: that says what it gives up',
  );
}

function validateDesign(design: DesignExercise, open: SessionFactory, strict: boolean): readonly (string | Problem)[] {
  const errors = [...findRejection('its setup', open({}), design.setup), ...validateIncidents(design, open, strict)];
  if (errors.length > 0) return errors;
  if (runToCompletion(designRules.solve(design, open)) === undefined) return ['it has no correct answer'];
  // A near miss may leave settings out, so it stands for all the answers that it matches.
  return validateNearMisses(design, strict, (near) =>
    enumerateDesignAnswers(design)
      .filter((answer) => matchesNearMiss(near, answer))
      .map((answer) => runToCompletion(designRules.grade(design, answer, open))),
  );
}

type GradedDesign = PuzzleResult & { readonly answer: readonly string[] };

const gradeAll = (design: DesignExercise, open: SessionFactory): readonly GradedDesign[] =>
  enumerateDesignAnswers(design).map((answer) => ({
    answer,
    ...runToCompletion(designRules.grade(design, answer, open)),
  }));

/** Reports the first command that the simulator rejected, as opposed to an expectation that failed. */
function findRejectedIncident(answers: readonly GradedDesign[]): readonly Problem[] {
  const rejected = answers.find(({ results }) => results.some(({ problem }) => problem !== undefined));
  const broken = rejected?.results.find(({ problem }) => problem !== undefined);
  return describeRejection(`with ${rejected?.answer.join(', ')} the incident "${broken?.text}"`, broken?.problem);
}

/**
 * Each incident must run with every combination of options, and pass with some. If `strict`, it must
 * also fail with some.
 */
function validateIncidents(
  design: DesignExercise,
  open: SessionFactory,
  strict: boolean,
): readonly (string | Problem)[] {
  const answers = gradeAll(design, open);
  const rejected = findRejectedIncident(answers);
  if (rejected.length > 0) return rejected;
  return design.incidents.flatMap(({ text }, i) => {
    const held = answers.filter(({ results }) => results[i]?.held === true).length;
    if (held > 0 && (!strict || held < answers.length)) return [];
    return [`the incident "${text}" ${held === 0 ? 'fails' : 'passes'} with every choice`];
  });
}

const labelOptions = ({ choose }: DesignExercise, answer: readonly string[]): readonly string[] =>
  answer.map((option, i) => `${choose[i]?.label}: ${optionLabel(option)}`);

function printDesign(design: DesignExercise, open: SessionFactory): Worksheet {
  const { incidents } = design;
  const answer = runToCompletion(designRules.solve(design, open));
  const solution = answer && labelOptions(design, answer);
  return {
    task: [
      { kind: 'bullets', label: 'Choose:', items: listOptions(design) },
      { kind: 'bullets', label: 'Requirements:', items: incidents.map(({ text }) => text) },
    ],
    answer: [
      solution === undefined ? printUnsolvable(design) : { kind: 'bullets', label: 'One solution:', items: solution },
    ],
  };
}

function listIncidentLines({ incidents }: DesignExercise): readonly string[] {
  return incidents.flatMap(({ run, goal }) => [...run, ...goal]).map(({ source }) => source);
}
