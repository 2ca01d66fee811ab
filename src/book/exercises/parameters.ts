import { Problem, type SourceSpan } from '../../core/problem.ts';
import { SeededRandom, seedOf } from '../../core/random.ts';
import { didYouMean } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import { sanitizeText, type YamlFieldReader } from '../parse/fields.ts';
import type { YamlMap, YamlNode, YamlText } from '../parse/yaml.ts';
import { flattenYamlStrings } from './fields.ts';
import { findReferences, isParameterName, type Reference } from './substitution.ts';

// An exercise with `vary:` is a template for many questions. For example:
//
//   vary: { level: [one, all], at: [a, c] }
//   except: [{ level: one, at: a }]
//   command: read x@$at level=$level
//
// This has two parameters, and three combinations of their values. A variant is the template filled in with one of
// them: [1, 0] gives `read x@a level=all`. A value may also be a mapping such as `{ value: quorum, n: 3 }`, whose
// field `n` is written `$level.n`. `$level` and `$level.n` are references, which `substitution.ts` finds.

/** An entry of `vary:`. */
export interface Parameter {
  readonly name: string;
  /** The fields of each value. `$name` stands for the field `value`. */
  readonly values: readonly ReadonlyMap<string, string>[];
  readonly at: SourceSpan;
}

/** For each parameter, the index of its value. */
export type Combination = readonly number[];

/** An exercise of any kind that has `vary:`. */
interface Varied {
  readonly slug: string;
  readonly at: SourceSpan;
  readonly vary: { readonly parameters: readonly Parameter[]; readonly combinations: readonly Combination[] };
}

/** One mistake usually breaks many variants, so a search or a check ends after this many. */
export const MAX_BROKEN_VARIANTS = 3;
/** Finding a usable variant may take a run of every combination, so their number is capped. */
const MAX_COMBINATIONS = 1000;
const VARY_EXAMPLE = 'for example vary: { level: [one, quorum, all] }';
/** The keys that take a condition, with the wording of their error messages. */
const CONDITIONS = {
  except: { what: 'an exception', example: '[{ level: one, at: [a, b] }]' },
  when: { what: 'when:', example: '{ need: fresh }' },
};

const cleanText = (text: string): string => sanitizeText(text).trim();

export function parseParameters(fields: YamlFieldReader): readonly Parameter[] {
  const vary = fields.get('vary');
  if (vary?.kind !== 'map' || vary.entries.length === 0)
    return fields.reject('vary', 'vary: must map each parameter to its values', VARY_EXAMPLE) ?? [];
  const parameters = vary.entries.map((entry) => parseParameter(entry, fields.problems));
  const count = parameters.reduce((product, { values }) => product * values.length, 1);
  if (count > MAX_COMBINATIONS)
    fields.reject(
      'vary',
      `the values allow ${count} combinations`,
      `remove some values: the limit is ${MAX_COMBINATIONS}`,
    );
  return parameters;
}

function parseParameter({ key, value: list }: YamlMap['entries'][number], problems: Problem[]): Parameter {
  const name = clipInput(key.text);
  const items = list.kind === 'list' ? list.items : [];
  if (!isParameterName(key.text))
    problems.push(
      new Problem(`"${name}" is not a parameter name`, 'use a letter followed by letters, digits or _', key.at),
    );
  if (items.length === 0) problems.push(new Problem(`${name}: needs a list of values`, VARY_EXAMPLE, key.at));
  const values = items.map((item) => parseValue(item, problems));

  // All values must have the same fields, so that a reference is defined in every variant.
  const fieldNames = new Set(['value', ...values.flatMap((value) => [...value.keys()])]);
  const seen = new Set<string | undefined>();
  for (const [i, value] of values.entries()) {
    const missing = [...fieldNames].find((field) => !value.has(field));
    const text = value.get('value');
    if (missing !== undefined)
      problems.push(
        new Problem(
          `this value of ${name} lacks ${clipInput(missing)}:`,
          'give every value the same fields',
          items[i]?.at,
        ),
      );
    else if (seen.has(text))
      problems.push(
        new Problem(
          `${name} has the value "${clipInput(text ?? '')}" twice`,
          'make each value different',
          items[i]?.at,
        ),
      );
    seen.add(text);
  }
  return { name: key.text, values, at: key.at };
}

/** The plain value `one` is short for `{ value: one }`. */
function parseValue(item: YamlNode, problems: Problem[]): ReadonlyMap<string, string> {
  const entries =
    item.kind === 'map' ? item.entries.map(({ key, value }) => [key.text, value] as const) : [['value', item] as const];
  for (const [field, { kind, at }] of entries) {
    if (kind !== 'text' || !isParameterName(field))
      problems.push(
        new Problem('a value must be text, or named fields of text', 'for example { value: quorum, n: 3 }', at),
      );
  }
  return new Map(entries.map(([field, value]) => [field, value.kind === 'text' ? cleanText(value.text) : '']));
}

/** Lists the combinations of values, without those that match an entry of `except:`. */
export function listCombinations(fields: YamlFieldReader, parameters: readonly Parameter[]): readonly Combination[] {
  const exceptions = fields.items('except').map((item) => parseCondition(item, 'except', parameters, fields.problems));
  let all: readonly Combination[] = [[]];
  for (const { values } of parameters) all = all.flatMap((prefix) => values.map((_, i) => [...prefix, i]));

  const combinations = all.filter((combination) => !exceptions.some((matches) => matches(combination)));
  if (combinations.length === 0 && fields.problems.length === 0)
    fields.reject('except', 'except: leaves no variant', 'exclude fewer values');
  return combinations;
}

export type Condition = (combination: Combination) => boolean;

/** Parses a mapping such as `{ level: one, at: [a, b] }`, which holds if each of its parameters has a listed value. */
export function parseCondition(
  item: YamlNode,
  key: keyof typeof CONDITIONS,
  parameters: readonly Parameter[],
  problems: Problem[],
): Condition {
  const { what, example } = CONDITIONS[key];
  if (item.kind !== 'map')
    problems.push(new Problem(`${what} must map parameters to values`, `for example ${key}: ${example}`, item.at));
  const conditions = (item.kind === 'map' ? item.entries : []).map(({ key, value }) => {
    const index = parameters.findIndex(({ name }) => name === key.text);
    const known = parameters[index]?.values.map((fields) => fields.get('value')) ?? [];
    const listed = flattenYamlStrings(value).map(cleanText);
    const unknown = listed.find((text) => !known.includes(text));
    if (index < 0) problems.push(unknownParameter(key.text, parameters, key.at));
    else if (unknown !== undefined || listed.length === 0)
      problems.push(
        new Problem(
          `"${clipInput(unknown ?? '')}" is not a value of ${key.text}`,
          `one of ${known.join(', ')}`,
          value.at,
        ),
      );
    return { index, values: listed.map((text) => known.indexOf(text)) };
  });
  return (combination) => conditions.every(({ index, values }) => values.includes(combination[index] ?? -1));
}

export function unknownParameter(name: string, parameters: readonly Parameter[], at: SourceSpan): Problem {
  const names = parameters.map((parameter) => parameter.name);
  const suggestion = didYouMean(name, names);
  const remedy = suggestion === undefined ? `add it, or use one of ${names.join(', ')}` : `did you mean ${suggestion}?`;
  return new Problem(`vary: has no parameter ${clipInput(name)}`, remedy, at);
}

/** `\$name` is the text `$name`. */
const isEscaped = ({ written }: Reference): boolean => written.startsWith('\\');

/** The references in all the strings below a node, with their places in the file. */
export function referencesIn(node: YamlNode): readonly (Reference & { readonly at: SourceSpan })[] {
  if (node.kind === 'list') return node.items.flatMap(referencesIn);
  if (node.kind === 'map') return node.entries.flatMap(({ value }) => referencesIn(value));
  return findReferences(node.text).flatMap((reference) =>
    isEscaped(reference) ? [] : [{ ...reference, at: locate(reference, node) }],
  );
}

/** The place of a reference in the file. `block` is set for a YAML `|` block, and gives its first line and indent. */
function locate({ offset, written }: Reference, { text, at, block }: YamlText): SourceSpan {
  const linesBefore = text.slice(0, offset).split('\n');
  const column = linesBefore.at(-1)?.length ?? 0;
  const from = (block?.indent ?? at.from) + column;
  const to = from + written.length;
  if (block !== undefined) return { from, to, line: block.line + linesBefore.length - 1 };

  // Any other string may be folded, and then only its first line is known.
  return from >= at.to ? at : { from, to, line: at.line ?? 1 };
}

export function findUndefinedReferences(node: YamlNode, parameters: readonly Parameter[]): readonly Problem[] {
  return referencesIn(node).flatMap(({ name, field = 'value', written, at }) => {
    const fields = parameters.find((parameter) => parameter.name === name)?.values[0];
    if (fields?.has(field) === true) return [];
    const what = `${clipInput(written)} is not defined`;
    if (fields === undefined)
      return [new Problem(what, `define it in vary:, or write \\${clipInput(written)} for the text itself`, at)];
    return [
      new Problem(
        what,
        `give each value of ${name} the field ${clipInput(field)}:, or write \${${name}} before other text`,
        at,
      ),
    ];
  });
}

/** Returns what a reference stands for in one combination. */
export function resolveReference(
  reference: Reference,
  parameters: readonly Parameter[],
  combination: Combination,
): string {
  if (isEscaped(reference)) return reference.written.slice(1);
  const index = parameters.findIndex(({ name }) => name === reference.name);
  const fields = parameters[index]?.values[combination[index] ?? 0];
  // An unknown name stays as written. In a design exercise it may be a setting, which is replaced later.
  return fields?.get(reference.field ?? 'value') ?? reference.written;
}

export const valuesOf = (parameters: readonly Parameter[], combination: Combination): readonly string[] =>
  parameters.map(({ values }, i) => values[combination[i] ?? 0]?.get('value') ?? '');

/** For messages: `w=one, side="d e"`. */
export const formatCombination = (parameters: readonly Parameter[], combination: Combination): string =>
  valuesOf(parameters, combination)
    .map((value, i) => `${parameters[i]?.name}=${/^[\w.-]+$/.test(value) ? value : `"${clipInput(value)}"`}`)
    .join(', ');

/** The number of parameters in which two combinations differ. */
export const distance = (a: Combination, b: Combination): number => a.filter((value, i) => value !== b[i]).length;

/** Adds the exercise and the variant's values to a problem. */
export const variantProblem = ({ slug, vary, at }: Varied, combination: Combination, problem: Problem): Problem =>
  new Problem(
    `exercise ${slug}: with ${formatCombination(vary.parameters, combination)}: ${problem.what}`,
    problem.remedy ?? 'correct it, or exclude the variant with except:',
    problem.at ?? at,
  );

/** The combinations in an order that depends only on the slug. */
export const shuffleBySlug = ({ slug, vary }: Varied): readonly Combination[] =>
  new SeededRandom(seedOf(slug), 'question').shuffle(vary.combinations);
