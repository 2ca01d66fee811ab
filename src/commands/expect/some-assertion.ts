import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { type ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import type { CommandContext } from '../../session/command.ts';
import { createLossCheck } from '../../session/lost-writes.ts';
import { pendingOperationRecord } from '../../session/result-records.ts';
import type { Value } from '../../sim/process.ts';
import { displayValue } from '../../view/operation-result.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { type Assertion, type AssertionResult, evaluateAssertion, parseResultAssertion, type ResultAssertion } from './assertions.ts';
import { describeResult } from './findings.ts';

/** `some read of x by ben at c stale and old`: an earlier command, and what must hold of its result. */
interface CommandQuery {
  readonly verb: WordToken;
  readonly filters: Partial<Record<'of' | 'by' | 'at' | 'after' | 'level', WordToken>>;
  readonly tests: readonly Test[];
  /** How many operations must pass. */
  readonly count: number;
}

/** The words are tests that need more than the result. `fenced` means sent with the client's own fencing token. */
type Test = ResultAssertion | 'lost' | 'waiting' | 'fenced';

/** Stands for every operation that changes a key, such as `set`, `cas` and `append`. */
const ANY_WRITE = 'write';
const EXAMPLE = 'for example: expect some read by ben stale';

/** Returns undefined for other assertions. The word alone is a value, and before `=` it is a key. */
export function parseSomeAssertion(reader: ArgumentReader, { at, options }: Statement): Assertion | Problem | undefined {
  const verb = reader.peek(1);
  if (verb === undefined || verb.text === '=' || reader.keyword('some') === undefined) return undefined;
  reader.skip();
  const level = options.find(({ name }) => name.text === 'level')?.value;
  const filters: CommandQuery['filters'] = { ...(at && { at }), ...(level && { level }) };
  while (reader.remaining > 1) {
    const name = reader.keyword('of', 'by', 'at', 'after');
    const value = name && reader.skip();
    if (name === undefined || value === undefined) break;
    filters[name] = value;
  }
  const tests: Test[] = [];
  while (tests.length === 0 ? reader.remaining > 0 : reader.keyword('and') !== undefined) {
    const test = reader.keyword('lost', 'waiting', 'fenced') ?? parseResultAssertion(reader, undefined);
    if (isProblem(test)) return test;
    tests.push(test);
  }
  const countWord = options.find(({ name }) => name.text === 'count')?.value;
  if (countWord !== undefined && !/^[1-9]\d{0,5}$/.test(countWord.text))
    return new Problem('count= must be a positive whole number', 'for example: expect some cas ok count=2', sourceSpanOf(countWord));
  const query = { verb, filters, tests, count: Number(countWord?.text ?? 1) };
  return reader.rejectOptions(['level', 'count']) ?? { kind: 'some', evaluate: (context) => evaluateQuery(context, query) };
}

function evaluateQuery(context: CommandContext, query: CommandQuery): AssertionResult | Problem {
  const { verb, filters, tests, count } = query;
  const isBare = tests.length + Object.keys(filters).length === 0 && count === 1;
  const numbers = findCommands(context, verb, !isBare);
  if (isProblem(numbers)) return numbers;
  const last = numbers.at(-1);
  if (isBare && last !== undefined) return reportCommand(context, last);
  const earlier = filters.after === undefined ? [] : findCommands(context, filters.after, false);
  if (isProblem(earlier)) return earlier;
  const nodes = filters.at && findNodes(context, filters.at);
  if (isProblem(nodes)) return nodes;
  return evaluateOperations(context, query, findRecords(context, numbers), { nodes, earlier });
}

/** Unless a node has that name, `leader` stands for every node that now acts as one. */
function findNodes(context: CommandContext, name: WordToken): readonly string[] | Problem {
  const node = context.resolveNode(name);
  if (!isProblem(node)) return [context.state.name(node)];
  return name.text === 'leader' ? context.session.overview().nodes.flatMap(({ name, leads }) => (leads ? [name] : [])) : node;
}

interface ResolvedFilters {
  readonly nodes: readonly string[] | undefined;
  /** The numbers of the commands that `after` names. */
  readonly earlier: readonly number[];
}

/** An operation counts only if it was the same client's, and had succeeded. Any other command counts for all clients. */
function follows({ state }: CommandContext, { n, client, call = 0 }: ResultRecord, earlier: number): boolean {
  const other = state.results.get(earlier);
  if (other === undefined) return !state.open.has(earlier) && earlier < n;
  return other.client === client && other.outcome === 'ok' && (other.return ?? call) < call;
}

/** Reports the latest operation that passes, or else the one that comes closest. */
function evaluateOperations(
  context: CommandContext,
  { verb, filters, tests, count }: CommandQuery,
  records: readonly ResultRecord[],
  { nodes, earlier }: ResolvedFilters,
): AssertionResult {
  const matches = (wanted: WordToken | undefined, found: string | undefined): boolean => wanted === undefined || wanted.text === found;
  const hasLevel = ({ level }: ResultRecord): boolean =>
    filters.level === undefined || filters.level.text.toLowerCase() === level?.toLowerCase();
  const findMismatch = (record: ResultRecord): string | undefined => {
    if (nodes?.includes(record.node ?? '') === false) return 'went to the wrong node';
    if (!matches(filters.by, record.client)) return `was not sent by ${filters.by?.text}`;
    const isInOrder = filters.after === undefined || earlier.some((n) => follows(context, record, n));
    return isInOrder ? undefined : `did not follow a successful ${filters.after?.text}`;
  };
  const candidates = records
    .filter((record) => matches(filters.of, record.key) && hasLevel(record))
    .map((record) => ({ record, mismatch: findMismatch(record), result: applyTests(context, record, tests) }));
  const eligible = candidates.filter(({ mismatch }) => mismatch === undefined);
  const passing = eligible.filter(({ result }) => result?.holds !== false);
  const hasTooFew = passing.length > 0 && passing.length < count;
  const failing = eligible.findLast(({ result }) => result?.holds === false);
  if (hasTooFew && failing === undefined) return { holds: false, actual: `there were only ${passing.length}` };
  const closest = hasTooFew ? failing : (passing.at(-1) ?? failing);
  if (closest !== undefined) {
    const { record, result } = closest;
    if (result === undefined) return reportCommand(context, record.n);
    const actual = `${reportCommand(context, record.n).actual}, and ${result.actual}`;
    return { holds: result.holds, actual, op: record.n, record, finding: result.finding };
  }
  const none = { holds: false, actual: `there was no such ${verb.text}` };
  // An operation of another named client is no attempt at this one, but the default client's may be.
  const miss = candidates.findLast(({ record }) => record.client === 'you' || matches(filters.by, record.client));
  return miss === undefined ? none : { ...none, record: miss.record, finding: miss.mismatch };
}

function reportCommand({ session }: CommandContext, n: number): AssertionResult {
  const quoted = `\`${session.commandTexts.get(n)}\``;
  return { holds: true, actual: `command ${n} was ${quoted}`, op: n, finding: `${quoted} was used` };
}

/** The numbers of the commands with this verb, since the last `use`. */
function findCommands({ session, state }: CommandContext, verb: WordToken, needsResult: boolean): readonly number[] | Problem {
  const name = verb.text.toLowerCase();
  if (name === ANY_WRITE) return session.operations().flatMap(({ id, effect }) => (effect === 'read' ? [] : [id]));
  const command = session.commandFor(name);
  const isOperation = state.system.verbs.includes(name);
  if (command?.changes !== 'world')
    return new Problem(`"${clipInput(verb.text)}" is no operation, fault or setting of this system`, EXAMPLE, sourceSpanOf(verb));
  if (needsResult && command.group !== 'data')
    return new Problem(`${name} is no client operation, so it has no result`, `write: expect some ${name}`, sourceSpanOf(verb));
  return session.path().flatMap(({ n, statement }) => (statement.verb === (isOperation ? name : command.verb) ? [n] : []));
}

function findRecords({ state }: CommandContext, numbers: readonly number[]): readonly ResultRecord[] {
  return numbers.flatMap((n) => {
    const pending = state.open.get(n);
    return state.results.get(n) ?? (pending === undefined ? [] : pendingOperationRecord(state, pending));
  });
}

/** The result of the first test that fails, or else of the last. Undefined if there is none. */
function applyTests(context: CommandContext, record: ResultRecord, tests: readonly Test[]): AssertionResult | undefined {
  const results = tests.flatMap((test) => {
    if (typeof test !== 'string' && test.kind === 'value' && record.answered !== true && record.value !== undefined)
      return [testWrittenValue(record.value, test.value)];
    const result = typeof test === 'string' ? applyNamedTest(context, record, test) : evaluateAssertion(context, { ...test, op: record.n });
    return isProblem(result) ? [] : [result];
  });
  return results.find(({ holds }) => !holds) ?? results.at(-1);
}

function applyNamedTest({ session, state }: CommandContext, record: ResultRecord, test: Extract<Test, string>): AssertionResult {
  const { n, client } = record;
  if (test === 'lost') {
    const holds = session.operations().some((operation) => operation.id === n && createLossCheck(state)(operation));
    return { holds, actual: holds ? 'it was lost' : 'it was not lost' };
  }
  if (test === 'waiting') {
    const holds = state.open.get(n)?.waitsFor !== undefined;
    return {
      holds,
      actual: holds ? 'it is waiting' : 'it is not waiting',
      finding: holds ? undefined : describeResult(record, { kind: 'outcome' }),
    };
  }
  const sent = session
    .path()
    .find((command) => command.n === n)
    ?.statement.options.find(({ name }) => name.text === 'fence')?.value.text;
  const own = [...state.results.map.values()].findLast((row) => row.client === client && row.n < n && row.fencingToken !== undefined);
  const finding = sent === undefined ? 'carried no token' : `carried token ${sent}`;
  return { holds: sent !== undefined && Number(sent) === own?.fencingToken, actual: `it ${finding}`, finding };
}

/** A write returns no value, so the one that it sent is tested. */
function testWrittenValue(written: Value, expected: string | null): AssertionResult {
  const finding = `wrote ${displayValue(written)}`;
  return { holds: (written === null ? null : String(written)) === expected, actual: `it ${finding}`, finding };
}
