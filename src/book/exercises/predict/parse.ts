import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { parseChoices, parseExpectations, parseRequiredCommands } from '../../parse/choices.ts';
import { YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap, YamlNode } from '../../parse/yaml.ts';
import type { AnswerChoice, CommandLine, Exercise } from '../../types.ts';
import { COMMON_EXERCISE_KEYS, parseCommonFields, SKILL_KEYS } from '../fields.ts';
import type { Combination, Parameter } from '../parameters.ts';
import {
  findUndefinedReferences,
  listCombinations,
  parseParameters,
  referencesIn,
  resolveReference,
  unknownParameter,
} from '../parameters.ts';
import { type Reference, substitute, substituteInMarkdown } from '../substitution.ts';

/**
 * A multiple-choice exercise. The correct choice is the one whose expectations hold after the
 * command runs.
 */
export interface PredictExercise extends Exercise {
  readonly kind: 'predict';
  /**
   * The commands whose outcome the reader predicts. They run after the setup, once the reader has
   * answered.
   */
  readonly command: readonly CommandLine[];
  readonly choices: readonly AnswerChoice[];
  /** Set for `kind: judge`, which shows the whole history before asking about it. */
  readonly showsHistory?: true;
  /** Set for a template. */
  readonly vary?: Variation;
  /** Set for a variant. */
  readonly template?: Template;
}

/**
 * An exercise with `vary:`. Its Markdown still has the references to parameters, so that the
 * lesson's link definitions apply to it. Its commands are those of the first combination.
 */
export type Template = PredictExercise & { readonly vary: Variation };

interface Variation {
  readonly parameters: readonly Parameter[];
  readonly combinations: readonly Combination[];
  /** By parameter, the author's words for a contrast that changes it. */
  readonly changes: readonly { readonly parameter: string; readonly change: string }[];
  /** The entries that are parsed again for each variant. */
  readonly source: YamlMap;
}

/** A template filled in with one combination of values. */
export interface Variant extends PredictExercise {
  readonly template: Template;
  /** Expectations that must hold after the setup for the variant to be used. */
  readonly only: readonly CommandLine[];
}

/** The keys that need `vary:` (see ../parameters.ts). A contrast is the similar question that follows a miss. */
const TEMPLATE_KEYS = ['only', 'except', 'contrast', ...SKILL_KEYS];
const PREDICT_KEYS = [...COMMON_EXERCISE_KEYS, 'recap', 'command', 'choices', 'vary', ...TEMPLATE_KEYS];

// Values are filled in by two routes. Commands get them in the YAML, which is then parsed again, because `$level` may
// be no valid syntax. Markdown gets them after parsing, with escaping.
/** The keys that take the first route. */
const COMMAND_KEYS = ['setup', 'only', 'command', 'choices'];
/** All keys that may refer to parameters. */
const SUBSTITUTED_KEYS = [...COMMAND_KEYS, 'question', 'hints', 'lesson', 'contrast'];
/** The keys within a choice that take the second route. */
const MARKDOWN_CHOICE_KEYS = ['feedback', 'rule'];

const readFields = (map: YamlMap): YamlFieldReader => new YamlFieldReader(map, 'a predict exercise', PREDICT_KEYS);

export function parsePredictExercise(map: YamlMap, at: SourceSpan): PredictExercise | readonly Problem[] {
  const fields = readFields(map);
  if (fields.has('vary')) return parseTemplate(map, fields, at);
  for (const key of TEMPLATE_KEYS)
    if (fields.has(key))
      fields.reject(key, `${key}: applies only to an exercise with vary:`, 'add vary:, or remove this key');
  return parseFixedExercise(fields, at);
}

function parseFixedExercise(fields: YamlFieldReader, at: SourceSpan): PredictExercise | readonly Problem[] {
  const common = parseCommonFields(fields, at);
  const command = parseRequiredCommands(fields, 'command', 'read x@c');
  const choices = parseChoices(fields, true);
  // Only its errors matter here, when a template's first combination is parsed. `fillTemplate` keeps the result.
  parseExpectations(fields, 'only');
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'predict', ...common, command, choices };
}

function parseTemplate(map: YamlMap, fields: YamlFieldReader, at: SourceSpan): Template | readonly Problem[] {
  const parameters = parseParameters(fields);
  if (fields.problems.length > 0) return fields.problems;

  const source = { ...map, entries: map.entries.filter(({ key }) => SUBSTITUTED_KEYS.includes(key.text)) };
  const combinations = listCombinations(fields, parameters);
  const changes = parseChanges(fields, parameters);
  const title = fields.get('title');
  const isParameter = ({ name }: Reference): boolean => parameters.some((parameter) => parameter.name === name);
  if (title !== undefined && referencesIn(title).some(isParameter))
    fields.reject('title', 'title: cannot use a parameter', 'name what all the variants have in common');
  const problems = [...fields.problems, ...findUndefinedReferences(source, parameters)];
  if (problems.length > 0) return problems;

  // One combination is enough to check the syntax. Validation runs the others.
  const resolve = (reference: Reference): string => resolveReference(reference, parameters, combinations[0] ?? []);
  const first = parseFixedExercise(readFields(fillCommands(map, resolve)), at);
  return 'kind' in first ? { ...first, vary: { parameters, combinations, changes, source } } : first;
}

function parseChanges(fields: YamlFieldReader, parameters: readonly Parameter[]): Variation['changes'] {
  const contrast = fields.get('contrast');
  const example = 'for example contrast: { w: the write uses $w }';
  if (contrast === undefined) return [];
  if (contrast.kind !== 'map') return fields.reject('contrast', 'contrast: must map parameters to text', example) ?? [];
  const names = contrast.entries.map(({ key }) => key.text);
  const texts = new YamlFieldReader(contrast, 'contrast:', names);
  const changes = names.map((parameter) => ({ parameter, change: texts.text(parameter, 'the write uses $w') ?? '' }));
  for (const { key } of contrast.entries)
    if (!parameters.some(({ name }) => name === key.text))
      fields.problems.push(unknownParameter(key.text, parameters, key.at));
  fields.problems.push(...texts.problems);
  return changes;
}

/** Substitutes the values in commands and choices, but not in Markdown. */
function fillCommands(map: YamlMap, resolve: (reference: Reference) => string): YamlMap {
  const fillEntries = (node: YamlMap, isFilled: (key: string) => boolean): YamlMap => ({
    ...node,
    entries: node.entries.map(({ key, value }) => ({ key, value: isFilled(key.text) ? fill(value) : value })),
  });
  const fill = (node: YamlNode): YamlNode => {
    if (node.kind === 'text') return { ...node, text: substitute(node.text, resolve) };
    return node.kind === 'list'
      ? { ...node, items: node.items.map(fill) }
      : fillEntries(node, (key) => !MARKDOWN_CHOICE_KEYS.includes(key));
  };
  return fillEntries(map, (key) => COMMAND_KEYS.includes(key));
}

export const fillMarkdown = (markdown: string, { vary }: Template, combination: Combination): string =>
  substituteInMarkdown(markdown, (reference) => resolveReference(reference, vary.parameters, combination));

/** Returns the variant, or the first syntax error that its values cause. */
export function fillTemplate(template: Template, combination: Combination): Variant | Problem {
  const { vary, question, hints, lesson, ...common } = template;
  const fields = readFields(
    fillCommands(vary.source, (reference) => resolveReference(reference, vary.parameters, combination)),
  );
  const fill = (markdown: string): string => fillMarkdown(markdown, template, combination);
  const variant: Variant = {
    ...common,
    template,
    question: fill(question),
    hints: hints.map(fill),
    ...(lesson === undefined ? {} : { lesson: fill(lesson) }),
    setup: fields.commands('setup'),
    only: parseExpectations(fields, 'only'),
    command: parseRequiredCommands(fields, 'command', 'read x@c'),
    choices: parseChoices(fields, true).map((choice, i) => {
      // The Markdown comes from the parsed template, to which the lesson's link definitions have been applied.
      const { feedback, rule } = template.choices[i] ?? {};
      return {
        ...choice,
        ...(feedback === undefined ? {} : { feedback: fill(feedback) }),
        ...(rule === undefined ? {} : { rule: fill(rule) }),
      };
    }),
  };
  return fields.problems[0] ?? variant;
}
