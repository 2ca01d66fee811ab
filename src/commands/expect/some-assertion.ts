import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { type ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import type { CommandContext } from '../../session/command.ts';
import { pendingOperationRecord } from '../../session/result-records.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { type Assertion, type AssertionResult, evaluateAssertion, parseResultAssertion, type ResultAssertion } from './assertions.ts';

/** `some read of x by ben at c stale and old`: an earlier command, and what must hold of its result. */
interface CommandQuery {
  readonly verb: WordToken;
  readonly filters: Partial<Record<'of' | 'by' | 'at' | 'after' | 'level', WordToken>>;
  readonly tests: readonly ResultAssertion[];
}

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
  const tests: ResultAssertion[] = [];
  while (tests.length === 0 ? reader.remaining > 0 : reader.keyword('and') !== undefined) {
    const test = parseResultAssertion(reader, undefined);
    if (isProblem(test)) return test;
    tests.push(test);
  }
  return reader.rejectOptions(['level']) ?? { kind: 'some', evaluate: (context) => evaluateQuery(context, { verb, filters, tests }) };
}

function evaluateQuery(context: CommandContext, query: CommandQuery): AssertionResult | Problem {
  const { verb, filters, tests } = query;
  const isBare = tests.length + Object.keys(filters).length === 0;
  const numbers = findCommands(context, verb, !isBare);
  if (isProblem(numbers)) return numbers;
  const last = numbers.at(-1);
  if (isBare && last !== undefined) return reportCommand(context, last);
  const earlier = filters.after === undefined ? [] : findCommands(context, filters.after, true);
  if (isProblem(earlier)) return earlier;
  const node = filters.at && context.resolveNode(filters.at);
  if (isProblem(node)) return node;
  return evaluateOperations(context, query, findRecords(context, numbers), findRecords(context, earlier));
}

/** Reports the latest operation that passes, or else the one that comes closest. `earlier` are those that `after` names. */
function evaluateOperations(
  context: CommandContext,
  { verb, filters, tests }: CommandQuery,
  records: readonly ResultRecord[],
  earlier: readonly ResultRecord[],
): AssertionResult {
  const matches = (wanted: WordToken | undefined, found: string | undefined): boolean => wanted === undefined || wanted.text === found;
  const hasLevel = ({ level }: ResultRecord): boolean =>
    filters.level === undefined || filters.level.text.toLowerCase() === level?.toLowerCase();
  const findMismatch = ({ client, node, call = 0 }: ResultRecord): string | undefined => {
    if (!matches(filters.at, node)) return 'went to another node';
    if (!matches(filters.by, client)) return `was not sent by ${filters.by?.text}`;
    const hasPredecessor = earlier.some((other) => other.client === client && other.outcome === 'ok' && (other.return ?? call) < call);
    return filters.after === undefined || hasPredecessor ? undefined : `did not follow a successful ${filters.after.text}`;
  };
  const candidates = records
    .filter((record) => matches(filters.of, record.key) && hasLevel(record))
    .map((record) => ({ record, mismatch: findMismatch(record), result: applyTests(context, record, tests) }));
  const eligible = candidates.filter(({ mismatch }) => mismatch === undefined);
  const closest = eligible.findLast(({ result }) => result?.holds === true) ?? eligible.at(-1);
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
function applyTests(context: CommandContext, { n }: ResultRecord, tests: readonly ResultAssertion[]): AssertionResult | undefined {
  const results = tests.flatMap((test) => {
    const result = evaluateAssertion(context, { ...test, op: n });
    return isProblem(result) ? [] : [result];
  });
  return results.find(({ holds }) => !holds) ?? results.at(-1);
}
