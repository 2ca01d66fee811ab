import { isProblem, type Problem, type SourceSpan } from '../../../core/problem.ts';
import { clipInput } from '../../../core/text.ts';
import { type MappingShape, parseCommandLine, sanitizeText, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap, YamlNode } from '../../parse/yaml.ts';
import type { SourceLine } from '../../types.ts';
import type { NearMissAnswer } from '../fields.ts';
import { COMMON_EXERCISE_KEYS, flattenYamlStrings, parseCommonFields, parseNearMissAnswers } from '../fields.ts';
import type { Puzzle } from '../puzzle/rules.ts';
import { isParameterName, substitute } from '../substitution.ts';

/** An exercise in which the reader chooses settings that must survive every incident. */
export interface DesignExercise extends Puzzle {
  readonly kind: 'design';
  readonly choose: readonly { readonly name: string; readonly options: readonly string[] }[];
  readonly incidents: readonly DesignIncident[];
}

/** A failure scenario that tests the settings chosen in a design exercise. */
export interface DesignIncident {
  /** The description shown to the reader. */
  readonly text: string;
  /**
   * Commands to run in a new session, or a JSON Lines history if `recorded` is set. `$name` is
   * replaced by the chosen option.
   */
  readonly run: readonly SourceLine[];
  readonly recorded: boolean;
  readonly goal: readonly SourceLine[];
}

const DESIGN_KEYS = [...COMMON_EXERCISE_KEYS, 'choose', 'incidents', 'near'];
const INCIDENT: MappingShape = { what: 'an incident', keys: ['text', 'run', 'recorded', 'goal'], remedy: 'give it run: and goal:' };
/** Chapter validation simulates every combination of options, so their number is capped. */
const MAX_COMBINATIONS = 100;

type DesignSettings = DesignExercise['choose'];

/**
 * Parses a design exercise. `choose:` lists settings and their options; `incidents:` are scripts in
 * which `$name` is replaced by the chosen option.
 */
export function parseDesignExercise(map: YamlMap, at: SourceSpan): DesignExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a design exercise', DESIGN_KEYS);
  const common = parseCommonFields(fields, at);
  const choose = parseSettings(fields);
  const incidents = fields.mappings('incidents', INCIDENT, (incident) => parseIncident(incident, choose));
  if (!fields.has('incidents')) fields.reject('incidents', 'a design exercise needs incidents:', 'each has run: and goal:');
  const near = parseNearMissAnswers(fields, (answer, nearMissFields) => parseAnswer(answer, nearMissFields, choose));
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'design', ...common, choose, incidents, near };
}

function parseSettings(fields: YamlFieldReader): DesignSettings {
  const value = fields.get('choose');
  const example = 'for example choose: { write: [one, quorum, all] }';
  if (value?.kind !== 'map') return fields.reject('choose', 'choose: must map each setting to its options', example) ?? [];
  const choose = value.entries.map(({ key, value: options }) => ({
    name: key.text,
    options: flattenYamlStrings(options).map(sanitizeText),
  }));
  const invalid = choose.find(({ name, options }) => !isParameterName(name) || options.length < 2 || options.length > 9);
  if (invalid !== undefined) fields.reject('choose', `${clipInput(invalid.name)}: needs a plain name, and two to nine options`, example);
  const answers = choose.reduce((all, { options }) => all * options.length, 1);
  if (answers > MAX_COMBINATIONS)
    fields.reject('choose', `the options allow ${answers} combinations`, `remove some options: the limit is ${MAX_COMBINATIONS}`);
  return choose;
}

function parseIncident(fields: YamlFieldReader, choose: DesignSettings): DesignIncident {
  const recorded = fields.has('recorded');
  const run = fields.sources(recorded ? 'recorded' : 'run');
  const goal = fields.sources('goal');
  const expects = run.some(({ source }) => /(^|;)\s*expect\b/.test(source));
  if (run.length === 0) fields.reject('run', 'an incident needs run:', 'for example run: "crash c; set price 45 level=$write"');
  if (goal.length === 0 && !expects) fields.reject('goal', 'an incident needs goal:', 'for example goal: expect fresh');
  // One combination is enough to check the syntax. Chapter validation runs them all.
  const first = choose.map(({ options }) => options[0] ?? '');
  for (const line of [...(recorded ? [] : run), ...goal]) {
    const parsed = parseCommandLine(substituteChoices(line.source, choose, first), line.line, line.column);
    if (isProblem(parsed)) fields.problems.push(parsed);
  }
  const text = fields.optional('text') ?? [...run, ...goal].map(({ source }) => source.trim()).join('; ');
  return { text, run, recorded, goal };
}

/**
 * Accepts a list (`one, quorum`) or a mapping (`{ cart: set cart }`) whose omitted settings match
 * anything. With a single setting, text is not split at commas.
 */
function parseAnswer(answer: YamlNode, nearMissFields: YamlFieldReader, choose: DesignSettings): NearMissAnswer['answer'] | undefined {
  const [only, second] = choose;
  const given =
    answer.kind === 'map'
      ? choose.map(({ name }) => answer.entries.find(({ key }) => key.text === name)?.value)
      : answer.kind === 'text' && only !== undefined && second === undefined
        ? [answer]
        : splitAnswer(answer).map((text): YamlNode => ({ kind: 'text', text, at: answer.at }));
  const picked = given.map((value) => (value?.kind === 'text' ? sanitizeText(value.text) : undefined));
  const isValid = picked.length === choose.length && picked.every((text, i) => text === undefined || choose[i]?.options.includes(text));
  const hasUnknownKey = answer.kind === 'map' && answer.entries.some(({ key }) => !choose.some(({ name }) => name === key.text));
  if (isValid && !hasUnknownKey) return picked;
  const example = choose.map(({ options }) => options[0] ?? '').join(', ');
  return nearMissFields.reject(
    'answer',
    'this answer does not match the options in choose:',
    `one option for each choice: answer: ${example}`,
  );
}

const splitAnswer = (answer: YamlNode): readonly string[] =>
  answer.kind === 'text' ? answer.text.split(',').map((part) => part.trim()) : flattenYamlStrings(answer);

/** Replaces each `$name` in `source` with the chosen option. Fields and braces stay as written. */
export function substituteChoices(source: string, choose: DesignSettings, answer: readonly string[]): string {
  return choose.reduce(
    (text, { name }, i) =>
      substitute(text, ({ written, name: used }) => (used === name ? written.replace(`$${name}`, () => answer[i] ?? '') : written)),
    source,
  );
}
