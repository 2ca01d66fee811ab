import type { MachineId } from '../core/ids.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { didYouMean } from '../core/suggest.ts';
import { clipInput } from '../core/text.ts';
import { parseDuration } from '../core/units.ts';
import { formatValue } from '../lang/format.ts';
import type { StatementOption } from '../lang/statement.ts';
import { withAsciiDashes } from '../lang/unicode-characters.ts';
import type { OperationCall, OptionSpec, Options, System } from '../systems/index.ts';

// Reads the `name=value` options of a command. A system declares each of its options in an `OptionSpec`, whose `on`
// lists the verbs that accept it. Values stay text, but get their canonical spelling: on Cassandra, `level=quorum`
// becomes `{ level: 'QUORUM' }`.

/** Validates the options of a command. The error for an unknown option lists the valid ones. */
export function parseSystemOptions(system: System, verb: string, given: readonly StatementOption[]): Options | Problem {
  const result: Record<string, string> = {};
  for (const { name, value } of given) {
    const spec = findOptionSpec(system, name.text, verb);
    if (spec === undefined) return unknownOption(system, verb, name.text).withSpan(name);
    const canonical = parseValue(spec, value.text, verb, system);
    if (isProblem(canonical)) return canonical.withSpan(value);
    if (result[spec.name] !== undefined)
      return new Problem(`option ${spec.name} is given twice`, 'keep one of them', name);
    result[spec.name] = canonical;
  }
  return result;
}

/** The option of `verb` that has this name or alias, in any case. */
export function findOptionSpec(system: System, name: string, verb: string): OptionSpec | undefined {
  const wanted = name.toLowerCase();
  const matchesName = (spec: OptionSpec): boolean =>
    spec.name.toLowerCase() === wanted || (spec.aliases ?? []).some((alias) => alias.toLowerCase() === wanted);
  return system.options.find((spec) => spec.on.includes(verb) && matchesName(spec));
}

export interface RecordedCall extends OperationCall {
  /** The cluster's configuration at the operation's start, which `config` may since have replaced. */
  readonly config: object;
  /** The node to which the client addressed it. The client library may have used another. */
  readonly sentTo: MachineId;
}

/** True if the operation ran with these options, whether they were typed, configured, implied or the default. */
export function ranWithOptions(system: System, call: RecordedCall | undefined, wanted: Options): boolean {
  return Object.entries(wanted).every(([name, value]) => {
    if (call === undefined) return false;
    const spec = findOptionSpec(system, name, call.verb);
    // An option whose value can be implied by others has its own test.
    return spec?.ranWith?.(value, call, call.config) ?? call.options[name] === value;
  });
}

function unknownOption(system: System, verb: string, name: string): Problem {
  const known = visibleOptionsOf(system, verb).map((spec) => spec.name);
  const suggestion = didYouMean(name, known);
  const elsewhere = system.options.find((spec) => spec.name === name.toLowerCase() && spec.hidden !== true);
  const where = elsewhere === undefined ? '' : ` (it applies to ${elsewhere.on.slice(0, 3).join(', ')})`;
  const what = `${verb} has no option "${clipInput(name)}" on ${system.title}${where}`;
  if (known.length === 0) return new Problem(what, 'leave it out');
  if (suggestion === undefined) return new Problem(what, `options: ${known.join(', ')}`);
  return new Problem(what, `did you mean ${suggestion}=? Options: ${known.join(', ')}`);
}

/** The options of a verb that appear in help and tab completion. */
export function visibleOptionsOf(system: System, verb: string): readonly OptionSpec[] {
  return system.options.filter((spec) => spec.on.includes(verb) && spec.hidden !== true);
}

/** An option's `values` are either a list of keywords, or the name of a type such as `duration`. */
function parseValue(spec: OptionSpec, text: string, verb: string, system: System): string | Problem {
  const { values, valueAliases = {} } = spec;
  if (typeof values === 'string') return parseTypedValue(spec, values, text);

  const typed = withAsciiDashes(text).toLowerCase();
  const aliased = Object.entries(valueAliases).find(([alias]) => alias.toLowerCase() === typed)?.[1];
  const wanted = aliased?.toLowerCase() ?? typed;
  const keyword = values.find((value) => value.toLowerCase() === wanted);
  if (keyword !== undefined) return keyword;

  const lead = verb === 'use' ? '' : `${verb} accepts `;
  return new Problem(
    `${spec.name} cannot be "${clipInput(text)}" on ${system.title}`,
    spec.remedy ?? `${lead}${spec.name}= ${values.join(' | ')}`,
  );
}

const INTEGER = /^-?\d{1,16}$/;
const DECIMAL = /^-?\d{1,15}(\.\d{1,9})?$/;

function parseTypedValue(
  spec: OptionSpec,
  kind: Exclude<OptionSpec['values'], readonly string[]>,
  text: string,
): string | Problem {
  switch (kind) {
    case 'text':
      return text;
    case 'boolean': {
      const word = text.toLowerCase();
      if (['true', 'on', 'yes', '1'].includes(word)) return 'true';
      if (['false', 'off', 'no', '0'].includes(word)) return 'false';
      return new Problem(
        `${spec.name} must be true or false, not "${clipInput(text)}"`,
        `write ${spec.name}=true or ${spec.name}=false`,
      );
    }
    case 'duration': {
      const us = parseDuration(text);
      return isProblem(us) ? us : text.toLowerCase();
    }
    case 'integer':
    case 'number': {
      const number = Number(text);
      const shape = kind === 'integer' ? INTEGER : DECIMAL;
      if (!shape.test(text))
        return new Problem(
          `${spec.name} must be a ${kind === 'integer' ? 'whole ' : ''}number, not "${clipInput(text)}"`,
          rangeRemedy(spec),
        );
      const [lo, hi] = spec.range ?? [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
      return number < lo || number > hi ? new Problem(`${spec.name} cannot be ${text}`, rangeRemedy(spec)) : text;
    }
  }
}

function rangeRemedy(spec: OptionSpec): string {
  return spec.range === undefined
    ? `for example: ${spec.name}=1`
    : `use a value from ${spec.range[0]} to ${spec.range[1]}`;
}

export function formatSetting(name: string, value: string): string {
  return `${name}=${formatValue(value)}`;
}

export const formatSettings = (settings: Options = {}): readonly string[] =>
  Object.entries(settings).map(([name, value]) => formatSetting(name, value));

/** The setting that a bare word stands for: one of an option's values, or the name of a switch. */
export function findSettingNamedBy(system: System, verb: string, word: string): Options | undefined {
  const isWord = (text: string): boolean => text.toLowerCase() === word.toLowerCase();
  for (const { name, aliases = [], values, valueAliases = {} } of visibleOptionsOf(system, verb)) {
    if (values === 'boolean' && [name, ...aliases].some(isWord)) return { [name]: 'true' };
    const value = typeof values === 'string' ? undefined : [...values, ...Object.keys(valueAliases)].find(isWord);
    if (value !== undefined) return { [name]: valueAliases[value] ?? value };
  }
  return undefined;
}
