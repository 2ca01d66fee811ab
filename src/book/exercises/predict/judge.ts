import { findModel, models } from '../../../checkers/index.ts';
import { commandNamed } from '../../../commands/index.ts';
import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { statementsOf } from '../../command-lines.ts';
import { parseChoices, parseRequiredCommands } from '../../parse/choices.ts';
import { parseGeneratedCommand, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import type { AnswerChoice, CommandLine } from '../../types.ts';
import type { NearMissAnswer } from '../fields.ts';
import { COMMON_EXERCISE_KEYS, flattenYamlStrings, parseCommonFields, parseNearMissAnswers } from '../fields.ts';
import type { PredictExercise } from './parse.ts';

const JUDGE_KEYS = [
  ...COMMON_EXERCISE_KEYS,
  'recap',
  'history',
  'command',
  'ask',
  'choices',
  'models',
  'model',
  'near',
];
/** `ask:` selects the choices: the author's own, one for each consistency model, or one for each operation. */
const ASK_VALUES = ['choices', 'models', 'operation'];
/** A choice is made with one digit, so only the last operations of a long history are offered. */
const MAX_CHOICES = 9;

/**
 * Parses `kind: judge`, which shows a whole history and asks about its consistency. It becomes a
 * predict exercise that a checker decides.
 */
export function parseHistoryExercise(map: YamlMap, at: SourceSpan): PredictExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a judge exercise', JUDGE_KEYS);
  const common = parseCommonFields(fields, at);
  const command = parseRequiredCommands(fields, 'history', 'ana@a: set seat ana');
  const later = fields.commands('command');
  const ask = fields.optional('ask') ?? (fields.has('models') ? 'models' : 'choices');
  if (!ASK_VALUES.includes(ask)) fields.reject('ask', 'ask: has an invalid value', `one of ${ASK_VALUES.join(', ')}`);
  const choices =
    ask === 'choices'
      ? parseChoices(fields)
      : generateChoices(fields, ask, common === undefined ? [] : [...common.setup, ...command]);
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  // The `command:` output would reveal the answer, so it runs only after the reader has chosen.
  if (later.length > 0)
    return { kind: 'predict', ...common, setup: [...common.setup, ...command], command: later, choices };
  return { kind: 'predict', ...common, command, choices, showsHistory: true };
}

/** Generates one choice per consistency model or per operation. `near:` supplies the feedback on wrong ones. */
function generateChoices(fields: YamlFieldReader, ask: string, lines: readonly CommandLine[]): readonly AnswerChoice[] {
  const near = parseNearMissAnswers(fields, flattenYamlStrings);
  const choices = ask === 'models' ? modelChoices(fields) : operationChoices(fields, lines);
  const unmatched = near.find(({ answer }) => !choices.some((choice) => matchesAnswer(choice, answer)));
  if (unmatched !== undefined)
    fields.reject('near', `a near miss answers ${unmatched.answer.join(', ')}`, 'use one of the available choices');
  return choices.map((choice) => ({
    text: choice.text,
    expects: choice.expects,
    feedback: near.find(({ answer }) => matchesAnswer(choice, answer))?.feedback ?? '',
  }));
}

/** `n` is the command number by which an author refers to the choice. Readers do not see it. */
type GeneratedChoice = AnswerChoice & { readonly n?: number };

const matchesAnswer = ({ text, n }: GeneratedChoice, [answer]: NearMissAnswer['answer']): boolean =>
  String(n ?? text) === answer;

/**
 * Builds the choices for "which is the strongest model that allows this history?". `models:` lists
 * the strongest first.
 */
function modelChoices(fields: YamlFieldReader): readonly AnswerChoice[] {
  const names = fields.texts('models');
  const unknownModel = names.find((name) => findModel(name) === undefined);
  const all = models.map(({ name }) => name).join(', ');
  if (unknownModel !== undefined)
    fields.reject('models', `there is no model "${unknownModel}"`, `the models are ${all}`);
  if (names.length === 0)
    fields.reject('models', 'models: is missing or empty', 'for example models: [linearizable, sequential, causal]');
  if (fields.problems.length > 0) return [];

  // A model is the answer if it holds and the next stronger one, listed before it, is violated.
  const expectViolated = (name: string | undefined): string =>
    name === undefined ? '' : `; expect check ${name} violated`;
  return [
    ...names.map((name, i) => ({
      text: name,
      expects: [parseGeneratedCommand(`expect check ${name}${expectViolated(names[i - 1])}`)],
    })),
    { text: 'none', expects: [parseGeneratedCommand(`expect check ${names.at(-1)} violated`)] },
  ];
}

/** A verb that only some systems have, such as `lock`, is one of their operations. */
const isOperation = (verb: string): boolean => (commandNamed(verb)?.group ?? 'data') === 'data';

/** Builds the choices for "which operation first violates the model?". */
function operationChoices(fields: YamlFieldReader, lines: readonly CommandLine[]): readonly GeneratedChoice[] {
  const model = fields.optional('model') ?? 'linearizable';
  if (findModel(model) === undefined)
    fields.reject('model', `there is no model "${model}"`, 'for example model: linearizable');

  const operations = statementsOf(lines).map((statement, i) => ({ statement, n: i + 1 }));
  const clientOperations = operations.filter(({ statement }) => isOperation(statement.verb)).slice(-MAX_CHOICES);
  if (clientOperations.length < 2)
    fields.reject('history', 'the history needs at least two operations', 'add more operations');
  if (fields.problems.length > 0) return [];
  return clientOperations.map(({ statement: { text }, n }) => {
    // Equal commands are told apart, as in `read x (2 of 3)`.
    const duplicates = operations.filter(({ statement }) => statement.text === text).map((operation) => operation.n);
    const suffix = duplicates.length > 1 ? ` (${duplicates.indexOf(n) + 1} of ${duplicates.length})` : '';
    return { text: `${text}${suffix}`, n, expects: [parseGeneratedCommand(`expect check ${model} violated by ${n}`)] };
  });
}
