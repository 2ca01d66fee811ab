import { isProblem, type Problem, type SourceSpan } from '../../../core/problem.ts';
import { clipInput } from '../../../core/text.ts';
import { type MappingShape, parseCommandLine, sanitizeText, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap, YamlNode } from '../../parse/yaml.ts';
import type { SourceLine } from '../../types.ts';
import type { NearMissAnswer } from '../fields.ts';
import {
  COMMON_EXERCISE_KEYS,
  flattenYamlStrings,
  parseCommonFields,
  parseNearMissAnswers,
  SKILL_KEYS,
} from '../fields.ts';
import type { Combination, Condition, Parameter } from '../parameters.ts';
import {
  findUndefinedReferences,
  listCombinations,
  parseCondition,
  parseParameters,
  resolveReference,
} from '../parameters.ts';
import type { Puzzle } from '../puzzle/rules.ts';
import { isParameterName, type Reference, substitute, substituteInMarkdown } from '../substitution.ts';

// A design exercise looks like this:
//
//   choose: { write: [one, quorum, all] }
//   incidents:
//     - run: use cassandra; crash c; set price 45 level=$write
//       goal: expect ok
//
// `$write` refers to a setting, and is replaced when the reader has chosen. With `vary:` (see ../parameters.ts), the
// exercise is a template, in which `$name` may also refer to a parameter. Parameters are replaced first, by
// `fillTemplate`, which gives a variant.

/** An exercise in which the reader chooses settings that must survive every incident. */
export interface DesignExercise extends Puzzle {
  readonly kind: 'design' | 'design-question';
  readonly choose: readonly {
    readonly name: string;
    /** Shown instead of the name, which cannot hold dots or dashes. */
    readonly label: string;
    readonly options: readonly string[];
  }[];
  readonly incidents: readonly DesignIncident[];
}

/**
 * A design exercise with `vary:`, or one of its variants. Only the first answer counts. The
 * template's text and commands still refer to its parameters.
 */
export interface DesignQuestion extends DesignExercise {
  /** What a correct answer gives up, in Markdown. Every entry that matches it is shown. */
  readonly costs: readonly { readonly answer: NearMissAnswer['answer']; readonly cost: string }[];
  readonly vary: { readonly parameters: readonly Parameter[]; readonly combinations: readonly Combination[] };
  /** Set for a variant. */
  readonly template?: DesignQuestion;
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
  /** In a template, the variants that have this incident. By default, all do. */
  readonly when?: Condition | undefined;
  /** In a template, Markdown that explains why an answer fails this incident. */
  readonly feedback?: string | undefined;
}

const DESIGN_KEYS = [...COMMON_EXERCISE_KEYS, 'choose', 'labels', 'incidents', 'near'];
const TEMPLATE_KEYS = [
  ...COMMON_EXERCISE_KEYS,
  'choose',
  'labels',
  'incidents',
  'vary',
  'except',
  'costs',
  ...SKILL_KEYS,
];
const INCIDENT: MappingShape = {
  what: 'an incident',
  keys: ['text', 'run', 'recorded', 'goal'],
  remedy: 'give it run: and goal:',
};
const VARIED_INCIDENT: MappingShape = { ...INCIDENT, keys: [...INCIDENT.keys, 'when', 'feedback'] };
const COST: MappingShape = { what: 'a cost', keys: ['answer', 'cost'], remedy: 'give it answer: and cost:' };
/** Chapter validation simulates every combination of options, so their number is capped. */
const MAX_COMBINATIONS = 100;

type DesignSettings = DesignExercise['choose'];

/**
 * Parses a design exercise. `choose:` lists settings and their options; `incidents:` are scripts in
 * which `$name` is replaced by the chosen option.
 */
export function parseDesignExercise(map: YamlMap, at: SourceSpan): DesignExercise | readonly Problem[] {
  if (map.entries.some(({ key }) => key.text === 'vary')) return parseTemplate(map, at);
  // `vary` is absent here. It is listed so that the error for an unknown key can suggest it.
  const fields = new YamlFieldReader(map, 'a design exercise', [...DESIGN_KEYS, 'vary']);
  const common = parseCommonFields(fields, at);
  const choose = parseSettings(fields);
  const incidents = fields.mappings('incidents', INCIDENT, (incident) => parseIncident(incident, choose));
  requireIncidents(fields);
  const near = parseNearMissAnswers(fields, (answer, nearMissFields) => parseAnswer(answer, nearMissFields, choose));
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'design', ...common, choose, incidents, near };
}

function requireIncidents(fields: YamlFieldReader): void {
  if (!fields.has('incidents'))
    fields.reject('incidents', 'a design exercise needs incidents:', 'each has run: and goal:');
}

function parseTemplate(map: YamlMap, at: SourceSpan): DesignQuestion | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a design exercise with vary:', TEMPLATE_KEYS);
  const common = parseCommonFields(fields, at);
  const choose = parseSettings(fields);
  const parameters = parseParameters(fields);
  const clash = parameters.find(({ name }) => choose.some((setting) => setting.name === name));
  if (clash !== undefined)
    fields.reject('vary', `${clash.name} is both a parameter and a setting in choose:`, 'rename one of them');
  requireIncidents(fields);
  if (common === undefined || fields.problems.length > 0) return fields.problems;

  // Each stage relies on the one before it, so parsing stops at the first that has errors.
  const vary = { parameters, combinations: listCombinations(fields, parameters) };
  // Incidents may also refer to the settings, which are therefore checked as parameters with one empty value.
  const settings = choose.map(({ name }) => ({ name, values: [new Map([['value', '']])], at }));
  for (const { key, value } of map.entries) {
    if (key.text === 'incidents') fields.problems.push(...findUndefinedReferences(value, [...parameters, ...settings]));
    if (['question', 'hints', 'lesson', 'costs'].includes(key.text))
      fields.problems.push(...findUndefinedReferences(value, parameters));
  }
  if (fields.problems.length > 0) return fields.problems;

  const incidents = fields.mappings('incidents', VARIED_INCIDENT, (entry) => parseVariedIncident(entry, choose, vary));
  const costs = fields.mappings('costs', COST, (entry) => parseCost(entry, choose));
  if (fields.problems.length > 0) return fields.problems;
  return { kind: 'design-question', ...common, choose, incidents, near: [], costs, vary };
}

function parseVariedIncident(
  fields: YamlFieldReader,
  choose: DesignSettings,
  { parameters, combinations }: DesignQuestion['vary'],
): DesignIncident {
  const condition = fields.get('when');
  const when = condition && parseCondition(condition, 'when', parameters, fields.problems);
  // The syntax is checked with the values of the first variant that has this incident.
  const example = combinations.find((combination) => when?.(combination) !== false) ?? [];
  const incident = parseIncident(fields, choose, (lines) => fillLines(lines, parameters, example));
  return { ...incident, when, feedback: fields.optional('feedback') };
}

function parseCost(fields: YamlFieldReader, choose: DesignSettings): DesignQuestion['costs'][number] | undefined {
  const value =
    fields.get('answer') ?? fields.reject('answer', 'a cost needs answer:', 'give the settings that it applies to');
  const answer = value && parseAnswer(value, fields, choose);
  const cost = fields.text('cost', 'One failed node blocks every write.');
  return answer === undefined || cost === undefined ? undefined : { answer, cost };
}

/** A value may be empty, or hold several lines. References to settings stay as written. */
const fillLines = (
  lines: readonly SourceLine[],
  parameters: readonly Parameter[],
  combination: Combination,
): readonly SourceLine[] =>
  lines.flatMap((line) =>
    substitute(line.source, (reference) => resolveReference(reference, parameters, combination))
      .split('\n')
      .flatMap((source) => (source.trim() === '' ? [] : [{ ...line, source }])),
  );

/** Returns the variant for one combination of values. It simulates nothing. */
export function fillTemplate(template: DesignQuestion, combination: Combination): DesignQuestion {
  const { vary, question, hints, lesson, costs, incidents } = template;
  const resolve = (reference: Reference): string => resolveReference(reference, vary.parameters, combination);
  const fill = (markdown: string): string => substituteInMarkdown(markdown, resolve);
  return {
    ...template,
    template,
    question: fill(question),
    hints: hints.map(fill),
    ...(lesson === undefined ? {} : { lesson: fill(lesson) }),
    costs: costs.map(({ answer, cost }) => ({ answer, cost: fill(cost) })),
    incidents: incidents
      .filter(({ when }) => when?.(combination) !== false)
      .map(({ text, run, recorded, goal, feedback }) => ({
        text: substitute(text, resolve),
        run: fillLines(run, vary.parameters, combination),
        recorded,
        goal: fillLines(goal, vary.parameters, combination),
        feedback: feedback && fill(feedback),
      })),
  };
}

function parseSettings(fields: YamlFieldReader): DesignSettings {
  const value = fields.get('choose');
  const example = 'for example choose: { write: [one, quorum, all] }';
  if (value?.kind !== 'map')
    return fields.reject('choose', 'choose: must map each setting to its options', example) ?? [];

  const named = fields.get('labels');
  const names = value.entries.map(({ key }) => key.text);
  const labels = named?.kind === 'map' ? new YamlFieldReader(named, 'labels:', names) : undefined;
  if (named !== undefined && labels === undefined)
    fields.reject('labels', 'labels: must map settings to text', 'for example labels: { min: min.insync.replicas }');
  const choose = value.entries.map(({ key, value: options }) => ({
    name: key.text,
    label: labels?.optional(key.text) ?? key.text,
    options: flattenYamlStrings(options).map(sanitizeText),
  }));
  fields.problems.push(...(labels?.problems ?? []));

  // An option is chosen with one digit.
  const invalid = choose.find(
    ({ name, options }) => !isParameterName(name) || options.length < 2 || options.length > 9,
  );
  if (invalid !== undefined)
    fields.reject('choose', `${clipInput(invalid.name)}: needs a plain name, and two to nine options`, example);
  const answers = choose.reduce((all, { options }) => all * options.length, 1);
  if (answers > MAX_COMBINATIONS)
    fields.reject(
      'choose',
      `the options allow ${answers} combinations`,
      `remove some options: the limit is ${MAX_COMBINATIONS}`,
    );
  return choose;
}

/** `fill` replaces a template's parameters, for the checks here. The result keeps its lines as written. */
function parseIncident(
  fields: YamlFieldReader,
  choose: DesignSettings,
  fill: (lines: readonly SourceLine[]) => readonly SourceLine[] = (lines) => lines,
): DesignIncident {
  const recorded = fields.has('recorded');
  const run = fields.sources(recorded ? 'recorded' : 'run');
  const goal = fields.sources('goal');
  const runHasExpect = fill(run).some(({ source }) => /(^|;)\s*expect\b/.test(source));
  if (run.length === 0)
    fields.reject('run', 'an incident needs run:', 'for example run: "crash c; set price 45 level=$write"');
  if (goal.length === 0 && !runHasExpect)
    fields.reject('goal', 'an incident needs goal:', 'for example goal: expect fresh');

  // One combination is enough to check the syntax. Chapter validation runs them all.
  const first = choose.map(({ options }) => options[0] ?? '');
  for (const line of fill([...(recorded ? [] : run), ...goal])) {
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
function parseAnswer(
  answer: YamlNode,
  nearMissFields: YamlFieldReader,
  choose: DesignSettings,
): NearMissAnswer['answer'] | undefined {
  // One entry for each setting, in the order of `choose:`.
  let given: readonly (YamlNode | undefined)[];
  if (answer.kind === 'map')
    given = choose.map(({ name }) => answer.entries.find(({ key }) => key.text === name)?.value);
  else if (answer.kind === 'text' && choose.length === 1) given = [answer];
  else given = splitAnswer(answer).map((text) => ({ kind: 'text', text, at: answer.at }));
  const picked = given.map((value) => (value?.kind === 'text' ? sanitizeText(value.text) : undefined));

  const isValid =
    picked.length === choose.length &&
    picked.every((text, i) => text === undefined || choose[i]?.options.includes(text));
  const hasUnknownKey =
    answer.kind === 'map' && answer.entries.some(({ key }) => !choose.some(({ name }) => name === key.text));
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
      substitute(text, ({ written, name: used }) =>
        used === name ? written.replace(`$${name}`, () => answer[i] ?? '') : written,
      ),
    source,
  );
}
