import { DURATION_UNIT_PATTERN } from '../core/units.ts';
import { formatValue } from '../lang/format.ts';
import type { Statement, StatementOption, WordToken } from '../lang/statement.ts';
import { systemNameFor } from '../systems/concepts.ts';
import { findSystem, type System } from '../systems/index.ts';
import { findOptionSpec } from './options.ts';

// Rewrites two notations that the parser cannot read by itself, because their meaning depends on the system's
// operations and options. The session does this before a command parses its arguments.
//
//   typed                the parser gives                     rewritten as
//   set x=apple          the option `x=apple`                 set x apple
//   read x timeout=5 s   the option `timeout=5` and a word    read x timeout=5s
//
// Each token keeps the columns `from` and `to` at which it was typed, so that errors can point at it.

const UNIT = new RegExp(`^(?:${DURATION_UNIT_PATTERN})$`, 'i');
const BARE_NUMBER = /^[\d.]+$/;
/** The names of options that take a time, even if their type is a number. */
const TIME_OPTION_NAME = /time|interval|seconds|ms$/i;
/** Captures the `b` of `apple@b`. */
const NODE_SUFFIX = /.@([^@]+)$/;

export function resolveNotation(statement: Statement, system: System, nodes: readonly string[]): Statement {
  if (statement.verb === 'use') return withClusterUnits(statement);
  if (statement.options.length === 0 && statement.words[1]?.text !== '=') return statement;
  const parameters = system.operations.find(({ verb }) => verb === statement.verb)?.params;
  if (parameters === undefined) return statement;

  const takesKeyAndValue = parameters.join(' ') === 'key value';
  const assigned = takesKeyAndValue ? withAssignment(statement, system, nodes) : statement;
  // Only a surplus argument can be a time unit: in `set x w=1 d`, the `d` is the value to write,
  // not "days".
  const hasExtraWords = parameters.includes('rest') || assigned.words.length > parameters.length;
  return hasExtraWords ? withUnits(assigned) : assigned;
}

/** Turns `x = apple` or `x=apple` into the two words `x apple`. */
function withAssignment(statement: Statement, system: System, nodes: readonly string[]): Statement {
  const { words, options } = statement;
  const hasEqualsSign = words[1]?.text === '=' && !words[1].quoted;
  if (hasEqualsSign) return { ...statement, words: words.toSpliced(1, 1) };

  // `set level=quorum` may be an attempt to change a setting, so the name of an option is never taken for a key.
  const optionNames = system.options
    .flatMap(({ name, aliases = [] }) => [name, ...aliases])
    .map((name) => name.toLowerCase());
  const pair = options.find(({ name }) => !optionNames.includes(name.text));
  if (pair === undefined) return statement;

  const withoutPair = { ...statement, options: options.filter((option) => option !== pair) };
  if (isMeantAsOption(pair, withUnits(withoutPair).words, nodes)) return statement;
  return withKeyAndValue(withoutPair, pair);
}

/** Puts an option's name and value before the statement's words. In `x=apple@b`, the `b` becomes its target node. */
function withKeyAndValue(statement: Statement, { name, value, written = name.text }: StatementOption): Statement {
  const mayNameNode = !value.quoted && statement.at === undefined;
  const node = mayNameNode ? NODE_SUFFIX.exec(value.text)?.[1] : undefined;
  const suffixLength = node === undefined ? 0 : `@${node}`.length;
  const text = value.text.slice(0, value.text.length - suffixLength);
  const quoted = value.quoted || formatValue(text) !== text;

  const keyWord = { ...name, text: written };
  const valueWord = { ...value, text, to: value.to - suffixLength, quoted };
  const rewritten = { ...statement, words: [keyWord, valueWord, ...statement.words] };
  return node === undefined ? rewritten : { ...rewritten, at: { ...value, text: node, from: value.to - node.length } };
}

/**
 * Guesses whether an unknown `name=value` was meant as an option, given the statement's `words`. If there are any, the
 * line is invalid either way, so this only decides whether the error is about the option or about a surplus word.
 */
function isMeantAsOption({ name }: StatementOption, words: readonly WordToken[], nodes: readonly string[]): boolean {
  const followsWord = words.some(({ from }) => from < name.from);
  if (followsWord) return true;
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
    if (spec.values === 'duration' || TIME_OPTION_NAME.test(spec.name)) return true;
    // After any other option, the word counts as a unit only if it is not `d` and no further name follows it.
    return unit.text !== 'd' && wordAfter(statement, unit) === undefined;
  });
}

/** Joins each numeric option to the unit of time that follows it, unless `accepts` refuses that pair. */
function withUnits(
  statement: Statement,
  accepts: (option: StatementOption, unit: WordToken) => boolean = () => true,
): Statement {
  const joined = new Set<WordToken>();
  const options = statement.options.map((option): StatementOption => {
    const { value } = option;
    if (value.quoted || !BARE_NUMBER.test(value.text)) return option;
    const unit = wordAfter(statement, value);
    const isUnit = unit !== undefined && !unit.quoted && UNIT.test(unit.text);
    if (!isUnit || !accepts(option, unit)) return option;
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
  if (word === undefined) return undefined;
  const isOptionBetween = options.some(({ name }) => name.from >= to && name.from < word.from);
  return isOptionBetween ? undefined : word;
}
