import { findModel, impliedModels } from '../../../checkers/index.ts';
import type { ConsistencyModel, TypedHistory } from '../../../checkers/model.ts';
import { judgeSheet, parseSheet, type SheetVerdict } from '../../../checkers/sheets.ts';
import { isProblem, Problem, type SourceSpan } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { capitalize } from '../../../core/text.ts';
import { checkChoiceCount } from '../../parse/choices.ts';
import { type MappingShape, toFilePosition, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import { COMMON_EXERCISE_KEYS, flattenYamlStrings, parseCommonFields, parseNearMissAnswers } from '../fields.ts';
import { escapeMarkdown } from '../substitution.ts';
import type { GivenChoice, GivenQuestion } from './given.ts';
import type { DrillExercise } from './parse.ts';

// Parses the two exercises that are played like a drill, but whose question is given by the author: a quiz, and a
// `judge` exercise with `recorded:`. The latter holds a sheet, which is a history written as text. The consistency
// checkers decide its answer while it is parsed.

type Parsed = DrillExercise | readonly Problem[];

const KEYS = [...COMMON_EXERCISE_KEYS.filter((key) => key !== 'setup'), 'recap'];
const CHOICE: MappingShape = {
  what: 'a choice',
  keys: ['text', 'correct', 'feedback'],
  remedy: 'for example - text: three nodes',
};

function toExercise(fields: YamlFieldReader, at: SourceSpan, given: GivenQuestion | undefined): Parsed {
  const common = parseCommonFields(fields, at);
  if (common === undefined || given === undefined || fields.problems.length > 0) return fields.problems;
  // With `given`, the fields that select a generated question are unused.
  return { kind: 'drill', ...common, skill: '', seed: 0, isContrast: false, given };
}

export function parseQuiz(map: YamlMap, at: SourceSpan): Parsed {
  const fields = new YamlFieldReader(map, 'a quiz', [...KEYS, 'choices']);
  const choices = fields.mappings('choices', CHOICE, (choice): GivenChoice | undefined => {
    const text = choice.text('text', 'three nodes');
    return text === undefined
      ? undefined
      : { text, isCorrect: choice.flag('correct', false), feedback: choice.optional('feedback') };
  });
  checkChoiceCount(fields);
  if (fields.problems.length === 0 && new Set(choices.map(({ text }) => text)).size < choices.length)
    fields.reject('choices', 'two choices have the same text', 'remove one, or reword it');
  if (fields.problems.length === 0 && choices.filter(({ isCorrect }) => isCorrect).length !== 1)
    fields.reject('choices', 'a quiz needs exactly one right choice', 'mark that one with correct: true');
  return toExercise(fields, at, { choices });
}

/** Parses `kind: judge` with `recorded:`. One model asks yes or no, and several ask for the strongest. */
export function parseRecordedJudge(map: YamlMap, at: SourceSpan): Parsed {
  const fields = new YamlFieldReader(map, 'a judge exercise with recorded:', [...KEYS, 'recorded', 'models', 'near']);
  // `text` would trim the first row and expand tabs, which moves bars in time.
  const rows = fields.sources('recorded');
  const text = rows.map(({ source }) => source).join('\n');
  const sheet = parseSheet(text);
  if (isProblem(sheet)) {
    const row = rows[(sheet.at?.line ?? 1) - 1];
    const place = sheet.at && row ? toFilePosition(sheet.at, row.line, row.column) : fields.at;
    return [...fields.problems, new Problem(sheet.what, sheet.remedy, place)];
  }
  const question = askAboutSheet(fields, sheet);
  return toExercise(fields, at, question && { ...question, sheet: text });
}

function askAboutSheet(fields: YamlFieldReader, sheet: TypedHistory): GivenQuestion | undefined {
  const names = fields.texts('models');
  const verdicts = parseModelChain(fields, names)?.map((model) => runToCompletion(judgeSheet({ model }, sheet)));
  if (verdicts === undefined) return undefined;

  const undecided = verdicts.find(({ valid }) => valid === 'undecided');
  if (undecided !== undefined)
    return fields.reject('models', `${undecided.model.name} cannot be decided for this history`, undecided.reason);

  // `near:` supplies the feedback on wrong choices.
  const texts = names.length === 1 ? ['yes', 'no'] : [...names, 'none'];
  const near = parseNearMissAnswers(fields, flattenYamlStrings);
  const unmatched = near.find(({ answer: [answer = ''] }) => !texts.includes(answer));
  if (unmatched !== undefined)
    fields.reject('near', `a near miss answers ${unmatched.answer.join(', ')}`, `one of ${texts.join(', ')}`);

  // Each model implies the next, so those that fail come first, and their number is the index of the right choice.
  const failed = verdicts.filter(({ valid }) => valid === false).length;
  const choices = texts.map((text, i) => ({
    text,
    isCorrect: i === failed,
    feedback: near.find(({ answer }) => answer[0] === text)?.feedback,
  }));
  // The weakest model that fails and the strongest that holds decide the answer.
  return {
    choices,
    explanation: verdicts
      .slice(Math.max(0, failed - 1), failed + 1)
      .map(explainVerdict)
      .join('  \n'),
  };
}

/** Accepts models of reads and writes, of which each implies the next. */
function parseModelChain(fields: YamlFieldReader, names: readonly string[]): readonly ConsistencyModel[] | undefined {
  const example = 'for example models: [linearizable, sequential, causal, pram]';
  if (names.length === 0) return fields.reject('models', 'models: is missing or empty', example);
  const unsuitable = names.find((name) => findModel(name)?.dataTypes.includes('register') !== true);
  if (unsuitable !== undefined)
    return fields.reject('models', `"${unsuitable}" is not a model of reads and writes`, example);
  const models = names.flatMap((name) => findModel(name) ?? []);
  const broken = models.findIndex((model, i) => {
    const next = models[i + 1];
    return next !== undefined && !impliedModels(model).includes(next);
  });
  if (broken < 0) return models;
  return fields.reject(
    'models',
    `${names[broken]} does not imply ${names[broken + 1]}`,
    `list the strongest first, ${example}`,
  );
}

const explainVerdict = ({ model, valid, reason }: SheetVerdict): string =>
  `${capitalize(valid === true ? model.name : `not ${model.name}`)}: ${reason}.`
    .split('\n')
    .map((line) => escapeMarkdown(line))
    .join('  \n');
