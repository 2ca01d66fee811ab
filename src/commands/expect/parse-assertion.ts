import type { OpId } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseDuration } from '../../core/units.ts';
import { type ArgumentReader, type Comparison, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import { readNameList } from '../arguments.ts';
import type { Assertion, ResultAssertion } from './assertions.ts';
import { isAtList, parseExpectedValue, readValueOrList } from './expected-values.ts';

// Parses the words after `expect` or `expect not`. A word that is no keyword is an expected value: `expect stale` is
// about staleness, but `expect apple` and `expect "stale"` are about the value that the last operation read.

/** Parses the part after `check`. */
export type ModelAssertionParser = (reader: ArgumentReader, statement: Statement) => Assertion | Problem;

export function parseAssertion(
  reader: ArgumentReader,
  statement: Statement,
  parseModelAssertion: ModelAssertionParser,
): Assertion | Problem {
  const { at } = statement;
  if (at !== undefined) return parseReplicaAssertion(reader, at);

  if (reader.keyword('op') !== undefined) {
    const op = reader.integer('a command number', 1, 1_000_000_000);
    return isProblem(op) ? op : parseOperationAssertion(reader, op);
  }

  const next = reader.peek(1);
  const word = reader.peek();
  if (word?.quoted === false && word.text.toLowerCase() === 'no' && next?.text.toLowerCase() === 'leader') {
    reader.skip();
    reader.skip();
    return { kind: 'no leader' };
  }
  if (reader.keyword('leader') !== undefined) return parseLeaderAssertion(reader);
  if (reader.keyword('check') !== undefined) return parseModelAssertion(reader, statement);
  if (reader.remaining === 1 && reader.keyword('converged') !== undefined) return { kind: 'converged' };
  if (reader.remaining === 1 && reader.keyword('promises') !== undefined) return { kind: 'promises' };

  // `expect user:1 = apple` lacks its node. Such a key is not a valid option name, so `parseOptionAsAssertion` does not
  // get it, and the `=` is a separate token.
  const [key, sign, value] = reader.remaining === 3 ? statement.words.slice(-3) : [];
  const hasEqualsSign = sign?.text === '=' && !sign.quoted;
  if (key && value && hasEqualsSign && /[:/]/.test(key.text)) return missingReplica(key.text, value, key);

  return parseResultAssertion(reader, undefined);
}

/**
 * Parses `x = apple @c`, which the scanner treats as an option. Option names are lower-cased, so
 * the key is taken from the original spelling.
 */
export function parseOptionAsAssertion(statement: Statement): Assertion | Problem | undefined {
  const [option, second] = statement.options;
  if (option === undefined || second !== undefined) return undefined;
  const key = option.written ?? option.name.text;
  if (statement.at !== undefined)
    return { kind: 'holds', key, node: statement.at, value: parseExpectedValue(option.value) };
  return option.name.text === 'acks'
    ? acksAssertion('=', option.value, undefined)
    : missingReplica(key, option.value, option.name);
}

function missingReplica(key: string, value: WordToken, at: WordToken): Problem {
  return new Problem(
    `expect needs to know which replica of ${clipInput(key)} to check`,
    `name the node: expect ${clipInput(key)}@c = ${clipInput(value.text)}; or check the last read: expect ${clipInput(value.text)}`,
    sourceSpanOf(at),
  );
}

/** Parses `x@c = apple`. The scanner has already taken `@c` out of the words. */
function parseReplicaAssertion(reader: ArgumentReader, node: WordToken): Assertion | Problem {
  const key = reader.name('key');
  if (isProblem(key)) return key;
  if (reader.keyword('=') === undefined)
    return new Problem(
      `the expected value of ${key.text}@${node.text} is missing`,
      `write for example: expect ${key.text}@${node.text} = apple`,
      sourceSpanOf(key),
    );
  const value = readValueOrList(reader, 'a value');
  return isProblem(value) ? value : { kind: 'holds', key: key.text, node, ...value };
}

function parseLeaderAssertion(reader: ArgumentReader): Assertion | Problem {
  reader.keyword('in');
  const among = readNameList(reader);
  return among.length > 0 ? { kind: 'leader', among } : (reader.word('a node') as Problem);
}

/** Parses the part after `op 5`, which may be negated: `op 5 not ok`. */
function parseOperationAssertion(reader: ArgumentReader, op: OpId): Assertion | Problem {
  const not = reader.keyword('not') !== undefined;
  const assertion = parseResultAssertion(reader, op);
  return isProblem(assertion) || !not ? assertion : { kind: 'not', assertion };
}

/** Parses an assertion about the result of operation `op`, or of the last operation. */
export function parseResultAssertion(reader: ArgumentReader, op: OpId | undefined): ResultAssertion | Problem {
  const took = reader.comparison('took');
  if (isProblem(took)) return took;
  if (took !== undefined) {
    const us = parseDuration(took.operand.text);
    return isProblem(us) ? us.withSpan(sourceSpanOf(took.operand)) : { kind: 'took', comparison: took, us, op };
  }

  // A single word, such as `acks` or `acks>0`, is an expected value.
  const acks = reader.remaining > 1 ? parseAcksAssertion(reader, op) : undefined;
  if (acks !== undefined) return acks;

  const keyword = reader.keyword('ok', 'fail', 'unknown', 'stale', 'fresh', 'error', 'siblings', 'row', 'rows');
  switch (keyword) {
    case 'ok':
    case 'fail':
    case 'unknown':
      return { kind: 'outcome', outcome: keyword, op };
    case 'stale':
    case 'fresh':
      return { kind: keyword, op };
    case 'error': {
      const part = parseErrorText(reader);
      return isProblem(part) ? part : { kind: 'error', part, op };
    }
    case 'siblings': {
      const values = parseSiblings(reader);
      return isProblem(values) ? values : { kind: 'siblings', values, op };
    }
    case 'row': {
      const cells = parseValues(reader);
      return isProblem(cells) ? cells : { kind: 'row', cells, op };
    }
    case 'rows': {
      const count = reader.integer('the number of rows', 0, 1_000_000);
      return isProblem(count) ? count : { kind: 'rows', count, op };
    }
    case undefined: {
      const value = readValueOrList(reader, 'the expected result');
      return isProblem(value) ? value : { kind: 'value', ...value, op };
    }
  }
}

/** `error` alone gives the empty text, which every error contains. */
function parseErrorText(reader: ArgumentReader): string | Problem {
  // In `expect some read error and took > 1s`, the word `and` is not the text.
  const startsNextAssertion = reader.peek()?.text === 'and' && reader.remaining > 1 && reader.peek(1)?.text !== 'and';
  return reader.remaining === 0 || startsNextAssertion ? '' : reader.value('a part of the error text');
}

/** Parses `acks 1` or `acks >= 1`. Returns undefined for any other assertion. */
function parseAcksAssertion(reader: ArgumentReader, op: OpId | undefined): ResultAssertion | Problem | undefined {
  const hasOperator = /^[<>=!]/.test(reader.peek(1)?.text ?? '');
  const comparison = hasOperator ? reader.comparison('acks') : undefined;
  if (isProblem(comparison)) return comparison;
  if (comparison !== undefined) return acksAssertion(comparison.operator, comparison.operand, op);

  if (reader.keyword('acks') === undefined) return undefined;
  const count = reader.skip();
  return count && acksAssertion('=', count, op);
}

function acksAssertion(
  operator: Comparison['operator'],
  count: WordToken,
  op: OpId | undefined,
): ResultAssertion | Problem {
  return /^\d+$/.test(count.text)
    ? { kind: 'acks', operator, count: Number(count.text), op }
    : new Problem(
        `"${clipInput(count.text)}" is not a number of replicas`,
        'for example: expect acks >= 1',
        sourceSpanOf(count),
      );
}

/** Brackets are part of the values unless they enclose a list, as in `siblings [a, b]`. */
function parseSiblings(reader: ArgumentReader): readonly string[] | Problem {
  if (!isAtList(reader)) return parseValues(reader);
  const list = readValueOrList(reader, 'a value');
  return isProblem(list) ? list : (list.items ?? []);
}

function parseValues(reader: ArgumentReader): readonly string[] | Problem {
  const values: string[] = [];
  do {
    const value = reader.value();
    if (isProblem(value)) return value;
    values.push(value);
  } while (reader.remaining > 0);
  return values;
}
