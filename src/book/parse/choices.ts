import { isProblem, Problem, type SourceSpan } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { formatValue } from '../../lang/format.ts';
import { quote } from '../../lang/quoted-strings.ts';
import type { AnswerChoice, CommandLine, Prediction } from '../types.ts';
import { type MappingShape, parseCommandLine, toFilePosition, YamlFieldReader } from './fields.ts';
import { parseWithUnusualSpaces } from './unusual-spaces.ts';
import { parseYamlMap, type YamlNode } from './yaml.ts';

// Parses the choices of a `guess` or an exercise about a run. No choice is marked as right. Each has a condition
// instead, which becomes `expect` statements that are checked after the run: `- value: apple` is right if the read
// returns apple.

const CHOICE: MappingShape = {
  what: 'a choice',
  keys: ['text', 'value', 'outcome', 'error', 'expect', 'feedback'],
  remedy: 'for example - value: apple',
};
/** What a choice says if it has an outcome but no text. */
const OUTCOME_TEXTS: ReadonlyMap<string, string> = new Map([
  ['ok', 'the request succeeds'],
  ['fail', 'the request fails'],
  ['unknown', "the request's outcome is unknown"],
]);
const OUTCOMES = [...OUTCOME_TEXTS.keys()];

/** Parses the body of a `guess` fence that opens on `line`. */
export function parsePrediction(body: readonly string[], line: number): Prediction | readonly Problem[] {
  return parseWithUnusualSpaces(body, line + 1, (lines) => parsePredictionYaml(lines, line));
}

function parsePredictionYaml(body: readonly string[], line: number): Prediction | readonly Problem[] {
  const at: SourceSpan = { from: 0, to: 3, line };
  const yaml = parseYamlMap(body, line + 1, 'a guess', 'begin with ask:');
  if (isProblem(yaml)) return [yaml];
  const fields = new YamlFieldReader(yaml, 'a guess', ['ask', 'choices', 'hint', 'recap', 'scored']);
  const ask = fields.text('ask', 'What does c tell Ben?');
  const choices = parseChoices(fields);
  const hint = fields.optional('hint');
  const recap = fields.optional('recap');
  const scoring = fields.flag('scored', true) ? {} : ({ isUnscored: true } as const);
  return ask === undefined || fields.problems.length > 0
    ? fields.problems
    : {
        ask,
        choices,
        ...(hint === undefined ? {} : { hint }),
        ...(recap === undefined ? {} : { recap }),
        ...scoring,
        at,
      };
}

/** With `acceptsRules`, a choice may have `rule:`, which is shown after any answer if that choice is right. */
export function parseChoices(fields: YamlFieldReader, acceptsRules: boolean = false): readonly AnswerChoice[] {
  const keys = [...CHOICE.keys, ...(acceptsRules ? ['rule'] : [])];
  const isMarkedCorrect = (item: YamlNode): boolean =>
    item.kind === 'map' && item.entries.some(({ key }) => key.text === 'correct');
  const marked = fields.items('choices').find(isMarkedCorrect);
  if (marked !== undefined) {
    const remedy =
      'give each choice value:, outcome:, error: or expect:. For a question without a cluster, write an exercise with kind: quiz';
    fields.problems.push(new Problem('here a run decides which choice is right, and not correct:', remedy, marked.at));
    return [];
  }
  const choices = fields.mappings('choices', { ...CHOICE, keys }, parseChoice);
  checkChoiceCount(fields);
  return choices;
}

/** The limit is nine because the reader answers with one digit. */
export function checkChoiceCount(fields: YamlFieldReader): void {
  const { length } = fields.items('choices');
  if (length < 2) fields.reject('choices', 'there are too few choices', 'give at least two choices');
  if (length > 9)
    fields.reject('choices', 'there are more than nine choices', 'remove some: readers answer with a single digit');
}

function parseChoice(fields: YamlFieldReader): AnswerChoice | undefined {
  const expects = [...expandShorthands(fields), ...parseExpectations(fields, 'expect')];
  if (expects.length === 0 && fields.problems.length === 0) {
    const what = 'a choice needs a condition that makes it correct';
    fields.problems.push(new Problem(what, 'add value:, outcome:, error: or expect:', fields.at));
  }

  // Without `text:`, a choice shows its value, its outcome in words, or its error.
  const written = fields.optional('text') ?? fields.optional('value');
  const outcome = written === undefined ? fields.optional('outcome') : undefined;
  const text = written ?? OUTCOME_TEXTS.get(outcome ?? '') ?? outcome ?? fields.optional('error');
  // Reading `text:` as a required field reports that it is missing.
  if (text === undefined) fields.text('text', 'the old value');
  const feedback = fields.optional('feedback');
  const rule = fields.optional('rule');
  if (text === undefined) return undefined;
  return {
    text,
    expects,
    ...(outcome === undefined ? {} : { outcome }),
    ...(feedback === undefined ? {} : { feedback }),
    ...(rule === undefined ? {} : { rule }),
  };
}

/**
 * `value: apple` is short for `expect apple`, `outcome: unknown` for `expect unknown`,
 * `error: timed out` for `expect error "timed out"`.
 */
function expandShorthands(fields: YamlFieldReader): readonly CommandLine[] {
  const expand = (key: string, write: (text: string) => string): readonly CommandLine[] => {
    const text = fields.optional(key);
    if (text === undefined) return [];
    const at = fields.get(key)?.at ?? fields.at;
    const line = parseCommandLine(`expect ${write(text)}`, at.line ?? 1, 0);
    if (isProblem(line)) fields.problems.push(new Problem(line.what, line.remedy, at));
    return isProblem(line) ? [] : [line];
  };
  const outcome = fields.optional('outcome');
  if (outcome !== undefined && !OUTCOMES.includes(outcome)) {
    fields.reject('outcome', `"${clipInput(outcome)}" is not an outcome`, `one of ${OUTCOMES.join(', ')}`);
    return [];
  }
  // Quote values such as `ok` and `none`, which `expect` would otherwise treat as keywords.
  const value = (text: string): string =>
    /^(ok|fail|unknown|none|error|stale|fresh|siblings|took|leader|no|not|converged|check|op)$/i.test(text)
      ? quote(text)
      : formatValue(text);
  return [
    ...expand('value', value),
    ...expand('outcome', (text) => text),
    ...expand('error', (text) => `error ${quote(text)}`),
  ];
}

export function parseRequiredCommands(fields: YamlFieldReader, key: string, example: string): readonly CommandLine[] {
  const commands = fields.commands(key);
  if (commands.length === 0 && fields.problems.length === 0)
    fields.reject(key, `${key}: is missing or empty`, `for example ${key}: ${example}`);
  return commands;
}

/** Parses the commands under `key` and reports any that are not `expect` statements. */
export function parseExpectations(fields: YamlFieldReader, key: string): readonly CommandLine[] {
  const lines = fields.commands(key);
  for (const { statements, line, column } of lines) {
    for (const { verb, verbAt, background } of statements) {
      if (verb === 'expect' && !background) continue;
      fields.problems.push(
        new Problem(
          `${key}: accepts only expect lines, not ${clipInput(verb)}`,
          'for example expect apple',
          toFilePosition(verbAt, line, column),
        ),
      );
    }
  }
  return lines;
}
