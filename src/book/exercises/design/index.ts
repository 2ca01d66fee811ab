import type { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { describeRejection, findRejection } from '../../run/statements.ts';
import type { SessionFactory } from '../../types.ts';
import type { ExerciseKind } from '../kind.ts';
import { puzzleInteraction } from '../puzzle/interaction.ts';
import { matchesNearMiss, optionLabel, printUnsolvable, validateNearMisses } from '../puzzle/rules.ts';
import type { Worksheet } from '../worksheet.ts';
import { designRules, enumerateDesignAnswers } from './grade.ts';
import type { DesignExercise } from './parse.ts';
import { parseDesignExercise } from './parse.ts';
import { viewDesign } from './view.ts';

export const designKind: ExerciseKind<DesignExercise> = {
  id: 'design',
  parsers: { design: parseDesignExercise },
  markdownFields: ['feedback'],
  scoring: 'exercise',
  minutes: 1.5,
  player: puzzleInteraction(designRules, viewDesign),
  readingText: () => [],
  validate: validateDesign,
  hasAssertion: () => true,
  generator: () => undefined,
  print: printDesign,
};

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

/**
 * Each incident must run with every combination of options, passing with some and failing with
 * others.
 */
function validateIncidents(design: DesignExercise, open: SessionFactory, strict: boolean): readonly (string | Problem)[] {
  const answers = enumerateDesignAnswers(design).map((answer) => ({ answer, ...runToCompletion(designRules.grade(design, answer, open)) }));
  const rejected = answers.find(({ results }) => results.some(({ problem }) => problem !== undefined));
  const broken = rejected?.results.find(({ problem }) => problem !== undefined);
  if (broken !== undefined) return describeRejection(`with ${rejected?.answer.join(', ')} the incident "${broken.text}"`, broken.problem);
  return design.incidents.flatMap(({ text }, i) => {
    const held = answers.filter(({ results }) => results[i]?.held === true).length;
    if (held > 0 && (!strict || held < answers.length)) return [];
    return [`the incident "${text}" ${held === 0 ? 'fails' : 'passes'} with every choice`];
  });
}

function printDesign(design: DesignExercise, open: SessionFactory): Worksheet {
  const { choose, incidents } = design;
  const solution = runToCompletion(designRules.solve(design, open))?.map((option, i) => `${choose[i]?.name}: ${optionLabel(option)}`);
  return {
    task: [
      { kind: 'bullets', label: 'Choose:', items: choose.map(({ name, options }) => `${name}: ${options.map(optionLabel).join(' / ')}`) },
      { kind: 'bullets', label: 'Requirements:', items: incidents.map(({ text }) => text) },
    ],
    answer: [solution === undefined ? printUnsolvable(design) : { kind: 'bullets', label: 'One solution:', items: solution }],
  };
}
