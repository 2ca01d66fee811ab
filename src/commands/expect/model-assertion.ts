import type { RequestedModel } from '../../checkers/model-selection.ts';
import type { OpId } from '../../core/ids.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import type { Operation } from '../../history/operation.ts';
import type { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Statement, StatementOption } from '../../lang/statement.ts';
import type { CommandContext } from '../../session/command.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { parseSystemOptions, ranWithOptions } from '../../session/options.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { findFirstViolation } from '../check/first-violation.ts';
import { describeUnnoticedLoss } from '../check/loss-remarks.ts';
import { parseSingleModel } from '../check/model-arguments.ts';
import { checkSessionHistorySync, type SessionVerdict } from '../check/session-history.ts';
import type { Assertion, AssertionResult } from './assertions.ts';
import { describeResult } from './findings.ts';

// Parses and evaluates `expect check`, which runs a consistency checker on the session's history:
//
//   expect check linearizable                  the history satisfies the model
//   expect check linearizable violated by 7    it does not, and the result of command 7 made the first violation
//   expect check linearizable level=quorum     it does, if the reads at other levels are left out

interface ModelExpectation {
  readonly requested: RequestedModel;
  readonly expectsViolation: boolean;
  /** The operation whose result is expected to cause the first violation. */
  readonly by: OpId | undefined;
  readonly level: StatementOption | undefined;
}

/** Parses the part after `expect check`: `linearizable violated by 7`. */
export function parseModelAssertion(reader: ArgumentReader, statement: Statement): Assertion | Problem {
  const level = statement.options.find(({ name }) => name.text === 'level');
  const options = statement.options.filter((option) => option !== level);
  const requested = parseSingleModel(reader, { ...statement, options });
  if (isProblem(requested)) return requested;

  const expectsViolation = reader.keyword('violated') !== undefined;
  const namesCause = expectsViolation && reader.keyword('by') !== undefined;
  if (namesCause && requested.bound !== undefined)
    return new Problem(
      '"by" cannot be used with a staleness bound',
      'remove "by" and the command number',
      statement.place,
    );
  const by = namesCause ? reader.integer('a command number', 1, 1_000_000_000) : undefined;
  return isProblem(by)
    ? by
    : { kind: 'check', evaluate: (context) => evaluateModel(context, { requested, expectsViolation, by, level }) };
}

/** The history without the reads that ran at another level, whether that was typed, configured or the default. */
function historyAtLevel({ state }: CommandContext, level: StatementOption): readonly Operation[] | Problem {
  // Options are parsed for one verb, so take `read`, or else the system's own, such as Kubernetes's `get`.
  const reads = state.system.operations.filter(({ kind }) => kind === 'read').map(({ verb }) => verb);
  const readVerb = reads.includes('read') ? 'read' : (reads[0] ?? 'read');
  const wanted = parseSystemOptions(state.system, readVerb, [level]);
  if (isProblem(wanted)) return wanted;
  const ranAtLevel = (id: OpId): boolean => ranWithOptions(state.system, state.calls.get(id), wanted);
  return operationHistoryOf(state).filter(({ id, effect }) => effect !== 'read' || ranAtLevel(id));
}

function evaluateModel(
  context: CommandContext,
  { requested, expectsViolation, by, level }: ModelExpectation,
): AssertionResult | Problem {
  const operations = level && historyAtLevel(context, level);
  if (isProblem(operations)) return operations;
  const verdict = checkSessionHistorySync(context.state, requested, operations);
  const { name } = requested.model;
  if (verdict.valid === 'undecided')
    return { holds: false, inapplicable: true, actual: `undecided: ${verdict.reason ?? 'the step budget ran out'}` };

  const divergence = verdict.isOpen === true ? verdict.reason : undefined;
  const actual = divergence ?? `${name} ${verdict.valid ? 'holds' : 'is violated'}`;
  const hint = describeUnnoticedLoss(context.state, verdict);
  const isAsExpected = expectsViolation ? !verdict.valid : verdict.valid;
  const record = isAsExpected ? undefined : findReadToReport(context, verdict);
  if (record !== undefined) return { holds: false, actual, record, finding: describeRead(record, verdict, name), hint };

  if (by === undefined || verdict.valid) return { holds: isAsExpected, actual, hint };

  const firstViolation = findFirstViolation(requested.model, verdict.operations);
  return { holds: firstViolation === by, actual: `${name} is violated by command ${firstViolation ?? '?'}` };
}

/** What an exercise says of the read that shows an unexpected verdict, such as "returned apple, which is not stale". */
function describeRead(read: ResultRecord, verdict: SessionVerdict, model: string): string | undefined {
  // The wording is borrowed from `expect stale` or `expect VALUE`. Only the first also says that a read is not stale,
  // which is to the point only for linearizability.
  const result = describeResult(read, { kind: model === 'linearizable' ? 'stale' : 'value' });
  // If a violation was expected, a bare "returned no value" would look like one.
  return verdict.valid && followsDelete(read, verdict) ? 'returned no value after a delete' : result;
}

function followsDelete({ n, key, value }: ResultRecord, { operations }: SessionVerdict): boolean {
  const lastWrite = operations.findLast(
    (op) => op.id < n && op.key === key && op.effect !== 'read' && op.status === 'ok',
  );
  return value === null && lastWrite?.value === null;
}

/**
 * The read that best shows an unexpected verdict: the last one in the witness or, if the history is valid, the last one
 * of all. Undefined if there is none, or if no write to its key can have taken effect: a read of a key that nobody has
 * written shows nothing about consistency.
 */
function findReadToReport(
  { state }: CommandContext,
  { valid, witness = [], operations }: SessionVerdict,
): ResultRecord | undefined {
  const candidates = valid === true ? operations : witness.flatMap((row) => operations[row] ?? []);
  const read = candidates.findLast(({ effect }) => effect === 'read');
  const wasWritten = operations.some(
    ({ effect, key, status }) => effect !== 'read' && key === read?.key && status !== 'fail',
  );
  return read !== undefined && wasWritten ? state.results.get(read.id) : undefined;
}
