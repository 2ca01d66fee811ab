import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { formatValue } from '../lang/format.ts';
import type { Statement, StatementOption, WordToken } from '../lang/statement.ts';
import { systemNameFor } from '../systems/concepts.ts';
import { findSystem, type System } from '../systems/index.ts';
import { findOptionSpec } from './options.ts';

const UNIT = new RegExp(`^(?:${DURATION_UNIT_PATTERN})$`, 'i');

/**
 * Resolves the notations whose meaning depends on the system's operations and options:
 * `set x=apple` and `timeout=5 s`.
 */
export function resolveNotation(statement: Statement, system: System, nodes: readonly string[]): Statement {
  if (statement.verb === 'use') return withClusterUnits(statement);
  if (statement.options.length === 0 && statement.words[1]?.text !== '=') return statement;
  const parameters = system.operations.find(({ verb }) => verb === statement.verb)?.params;
  if (parameters === undefined) return statement;
  const assigned = parameters.join(' ') === 'key value' ? withAssignment(statement, system, nodes) : statement;
  // Only a surplus argument can be a time unit: in `set x w=1 d`, the `d` is the value to write,
  // not "days".
  const hasExtraWords = parameters.includes('rest') || assigned.words.length > parameters.length;
  return hasExtraWords ? withUnits(assigned, () => true) : assigned;
}

function withAssignment(statement: Statement, system: System, nodes: readonly string[]): Statement {
  const { words, options } = statement;
  if (words[1]?.text === '=' && !words[1].quoted) return { ...statement, words: words.filter((_, i) => i !== 1) };
  // `set level=quorum` may be an attempt to change a setting, so the name of an option is never
  // taken for a key.
  const settings = system.options
    .flatMap(({ name, aliases = [] }) => [name, ...aliases])
    .map((name) => name.toLowerCase());
  const pair = options.find(({ name }) => !settings.includes(name.text));
  const others = { ...statement, options: options.filter((option) => option !== pair) };
  if (pair === undefined || isOption(pair, withUnits(others, () => true).words, nodes)) return statement;
  const { name, value, written = name.text } = pair;
  const node = value.quoted || statement.at !== undefined ? undefined : /.@([^@]+)$/.exec(value.text)?.[1];
  const suffix = node === undefined ? 0 : node.length + 1;
  const text = value.text.slice(0, value.text.length - suffix);
  return {
    ...others,
    words: [
      { ...name, text: written },
      { ...value, text, to: value.to - suffix, quoted: value.quoted || formatValue(text) !== text },
      ...words,
    ],
    ...(node === undefined ? {} : { at: { ...value, text: node, from: value.to - node.length } }),
  };
}

/** Beside other words the line is invalid either way, so this only decides which part is blamed. */
function isOption({ name }: StatementOption, words: readonly WordToken[], nodes: readonly string[]): boolean {
  if (words.some(({ from }) => from < name.from)) return true;
  // `set w=2 x 1` has its key and value, but `set x=apple at b` ends with a node.
  return words.length === 2 && !nodes.includes(words[1]?.text ?? '');
}

/**
 * Attaches time units to cluster options without consuming node names: in
 * `use cassandra rf=3 d e f`, the `d` is a node, not "days".
 */
function withClusterUnits(statement: Statement): Statement {
  const system = findSystem(systemNameFor(statement.words[0]?.text ?? ''));
  if (system === undefined) return statement;
  return withUnits(statement, ({ name }, unit) => {
    const spec = findOptionSpec(system, name.text, 'use');
    if (spec === undefined) return false;
    if (spec.values === 'duration' || /time|interval|seconds|ms$/i.test(spec.name)) return true;
    return unit.text !== 'd' && wordAfter(statement, unit) === undefined;
  });
}

/** Joins each numeric option to the unit of time that follows it. */
function withUnits(statement: Statement, accepts: (option: StatementOption, unit: WordToken) => boolean): Statement {
  const joined = new Set<WordToken>();
  const options = statement.options.map((option): StatementOption => {
    const { value } = option;
    const unit = !value.quoted && /^[\d.]+$/.test(value.text) ? wordAfter(statement, value) : undefined;
    if (unit === undefined || unit.quoted || !UNIT.test(unit.text) || !accepts(option, unit)) return option;
    joined.add(unit);
    return { ...option, value: { ...value, text: value.text + unit.text, to: unit.to } };
  });
  return joined.size === 0
    ? statement
    : { ...statement, options, words: statement.words.filter((word) => !joined.has(word)) };
}

/** The next word, unless an option comes first. */
function wordAfter({ words, options }: Statement, { to }: WordToken): WordToken | undefined {
  const word = words.find(({ from }) => from >= to);
  return word === undefined || options.some(({ name }) => name.from >= to && name.from < word.from) ? undefined : word;
}
