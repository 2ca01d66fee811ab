import type { MachineId, OpId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import { TRACE_CALL_CLOSED, TRACE_FINISHED, TRACE_MESSAGE, TRACE_REASON, TRACE_REQUEST, TRACE_TIMER } from '../sim/trace.ts';
import { blameCausesOf, findDecidingReasons, symptomOf } from './causes/background-decisions.ts';
import { criticalPathOf } from './causes/critical-path.ts';
import { describeDiskRecovery, describeLostUpdate, findDecidingOptions, withOptions } from './causes/defaults-and-recovery.ts';
import { queriedReplicasOf } from './causes/missed-write.ts';
import { describeCauses } from './causes/replay-findings.ts';
import { concludeOperation } from './conclusion/conclude-operation.ts';
import {
  describeLeaderWithout,
  findDiscardReasons,
  findLeaderWithout,
  findRepairsBehind,
  wasWipedAfterReplication,
} from './conclusion/copies.ts';
import { nameWaiter } from './conclusion/obstacles.ts';
import { isRemoved } from './conclusion/read-result.ts';
import { lifeOf } from './facts/run-facts.ts';
import { findClientAttempts, findLocalWait, findObstacle } from './facts/waits.ts';
import type { IndexedRun } from './indexed-run.ts';
import { type Clause, claimsOf, clause, isSameClause } from './text/clause.ts';
import { findBackgroundReasons, findOperationReasons, type SummaryForm, summarizeReasons } from './trace/protocol-decisions.ts';
import { isSlowOperation, type OperationToExplain, SLOW_OPERATION_US } from './types.ts';

/** The protocol's rules behind a result, by their place around the conclusion's reasons. */
interface Mechanism {
  readonly leading: readonly Clause[];
  readonly trailing: readonly Clause[];
  /** The clause in `trailing`, if any, which says that the client gave up. */
  readonly clientTimeout?: Clause | undefined;
}

/**
 * Summarizes an operation in a few sentences for a reader new to the system: the conclusion, with
 * the rules, options and commands behind it. `run` ends where the operation did, and
 * `wholeRun` has the whole trace.
 */
export function summarizeOperation(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { account, causes, now } = giveAccount(run, wholeRun, input, describeMechanism(run, wholeRun, input));
  if (account.length === 0) account.push(describeWithoutSummary(run, input));
  const situation = [
    symptomOf(input),
    ...(input.outcome === undefined ? (['pending'] as const) : []),
    ...(input.inTransaction === true ? (['transaction'] as const) : []),
  ];
  return [
    ...withOptions(account, findDecidingOptions(run, [...account, ...causes, ...now], findOperationReasons(run, input.op), situation)),
    ...causes,
    ...now,
    ...describeDiskRecovery(run, symptomOf(input) === 'ok' ? [] : run.blamedCommands),
  ];
}

/** The same without the operation's own rules and without advice, for a replay that has shown its steps. */
export function summarizeEnding(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain): readonly Clause[] {
  const { account, causes, now } = giveAccount(run, wholeRun, input, { leading: [], trailing: [] });
  if (symptomOf(input) !== 'stale') return [...account, ...causes, ...now];
  // An option can keep a write from replicating, which no step shows.
  const options = findDecidingOptions(run, [], findOperationReasons(run, input.op), ['stale']).filter(({ when }) => when === 'stale');
  return [...withOptions(account, options), ...causes, ...now];
}

/** Puts the rules and background decisions into the conclusion, and finds the causes that it leaves to be named. */
function giveAccount(
  run: IndexedRun,
  wholeRun: IndexedRun,
  input: OperationToExplain,
  { leading, trailing, clientTimeout }: Mechanism,
): { readonly account: Clause[]; readonly causes: readonly Clause[]; readonly now: readonly Clause[] } {
  const decisions = summarizeReasons(run, findDecidingReasons(run, input, findDecidingRow(run, input)), 'decisionSummary');
  const [elections, others] = [decisions.filter(isElection), decisions.filter((decision) => !isElection(decision))];
  const { told, reasons, now } = concludeOperation(run, wholeRun, input, [...leading, ...elections]);
  // If the client itself waited for a faulty node, it goes without saying who gave up.
  const isClientWait =
    leading.length === 0 && reasons.flatMap(claimsOf).some((claim) => claim.kind === 'obstacle' && run.isClient(claim.waiter));
  const ending = trailing.filter((sentence) => !(isClientWait && sentence === clientTimeout));
  const all = [...told, ...leading, ...elections, ...reasons, ...others, ...ending];
  const account = all.filter((sentence, i) => all.findIndex((earlier) => isSameDecision(earlier, sentence)) === i);
  if (input.lostUpdate !== undefined) account.push(...describeLostUpdate(run, input.lostUpdate));
  for (const { why, command, nodes } of wholeRun.blamed) run.blame(why, command, nodes);
  if (input.findings !== undefined) run.blameOnly(input.findings.causes);
  const isProblematic = decisions.length > 0 || symptomOf(input) !== 'ok';
  return { account, causes: isProblematic ? describeCauses(run, account, now) : [], now };
}

/** Later failovers have nothing to do with a write that was already lost. */
function findDecidingRow(run: IndexedRun, { facts, op, writeLost }: OperationToExplain): number {
  const { lastRow } = run.index;
  const life = writeLost === true ? lifeOf(facts, op) : undefined;
  const loss = life?.lossBy();
  if (life === undefined || loss === undefined) return lastRow;
  const handler = Math.max(loss.row, findLeaderWithout(run, life, lastRow)?.takeoverRow ?? 0);
  return run.index.effectsOf(handler).at(-1) ?? handler;
}

const later = (effect: Clause): Clause => clause('later, {effect:clause}', { effect });

const isElection = ({ rule }: Clause): boolean => rule?.effect === 'elected';

/** One decision can be worded in several forms. */
const isSameDecision = (first: Clause, second: Clause): boolean =>
  isSameClause(first, second) || (first.rule !== undefined && first.rule === second.rule && first.facts === second.facts);

function lastSummary(run: IndexedRun, op: OpId, effects: readonly ExplanationRule['effect'][], form?: SummaryForm): readonly Clause[] {
  return summarizeReasons(run, findOperationReasons(run, op, effects), form).slice(-1);
}

function describeMechanism(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain): Mechanism {
  const { op, outcome, missedWrite, vanishedWrite } = input;
  if (missedWrite !== undefined || vanishedWrite !== undefined) return describeStaleRead(run, input);
  switch (outcome?.status) {
    case 'ok':
      return describeSuccess(run, wholeRun, input);
    case 'fail': {
      const refusal = lastSummary(run, op, ['refused']);
      const lock = findLocalWait(run, op) === undefined ? [] : lastSummary(run, op, ['waited']);
      return { leading: refusal.length > 0 ? [...lock, ...refusal] : lastSummary(run, op, ['answered']), trailing: [] };
    }
    default:
      return describeUnanswered(run, wholeRun, input);
  }
}

/** Words an outcome for which no rule has a plain-language text. */
function describeWithoutSummary(run: IndexedRun, { op, outcome, purpose = '' }: OperationToExplain): Clause {
  const own = findOperationReasons(run, op);
  const row = findOperationReasons(run, op, [outcome?.status === 'ok' ? 'answered' : 'refused']).at(-1) ?? own.at(-1);
  if (row !== undefined) return run.reasonAt(row);
  if (outcome?.status === 'ok')
    return clause(purpose === '' ? '{op:quote} succeeded' : '{op:quote} succeeded. What it does: {purpose}', { op, purpose });
  if (outcome?.status === 'fail' && !wasReceived(run, op)) return clause('the client rejected the request without sending it');
  return outcome?.error === undefined
    ? clause('the operation has had no effect yet')
    : clause('the server replied "{error}"', { error: outcome.error });
}

function wasReceived({ index }: IndexedRun, op: OpId): boolean {
  return index.rowsOfOperation(op).some((row) => index.trace.kind[row] === TRACE_REQUEST || index.trace.kind[row] === TRACE_MESSAGE);
}

/** The rules by which the missed write was acknowledged or exposed, and the read was served. */
function describeStaleRead(run: IndexedRun, input: OperationToExplain): Mechanism {
  const { trace } = run.index;
  const write = input.missedWrite?.op ?? input.vanishedWrite?.op ?? input.op;
  const wasRemoved = isRemoved(run, input);
  const isEarly = (row: number): boolean =>
    run.isClient(trace.machine[row] as MachineId) || trace.because(row).rule.weakensAcknowledgement === true;
  const acknowledgements = findOperationReasons(run, write).filter(
    (row) => isEarly(row) && ['answered', 'stored'].includes(trace.because(row).rule.effect),
  );
  // How the read was served is beside the point if the write was removed and, as a rule, if a new leader lacks it.
  const life = lifeOf(input.facts, write, input.key);
  const isDiscarded = findDiscardReasons(run, write, life).length > 0 && input.missedWrite?.isLost === true;
  const isFailover = life !== undefined && describeLeaderWithout(run, life, run.index.lastRow, false).length > 0;
  const isTelling = (row: number): boolean => !isFailover || trace.because(row).rule.staleSummary !== undefined;
  const answers = wasRemoved || isDiscarded ? [] : findOperationReasons(run, input.op, ['answered']).filter(isTelling);
  const answer = wasWipedAfterReplication(run, life) ? [] : lastSummary(run, write, ['answered']);
  const merges = answers.filter((row) => run.isClient(trace.machine[row] as MachineId));
  return {
    leading: [
      ...(wasRemoved ? answer : summarizeReasons(run, acknowledgements).slice(-1)),
      ...summarizeReasons(run, findOperationReasons(run, input.op, ['elected'])),
    ],
    trailing: summarizeReasons(run, merges.length > 0 ? merges.slice(-1) : answers, 'staleSummary').slice(0, 1),
  };
}

/** Which nodes confirmed a successful operation and, if it was slow, what happened meanwhile. */
function describeSuccess(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain): Mechanism {
  const { op, source } = input;
  if (source !== undefined) {
    const life = source.isRepeated === true ? undefined : lifeOf(input.facts, source.op, input.key);
    const queried = queriedReplicasOf(run, input);
    const gains = life?.changes.filter(({ node, row }) => queried.includes(node) && row <= run.index.lastRow) ?? [];
    const repair = summarizeReasons(run, findRepairsBehind(run, gains)).slice(-1);
    // How the read was served matters if it merged versions, or saw a write that was still pending.
    const { trace } = run.index;
    const isPending = run.index.lastRowOfKind(source.op, TRACE_FINISHED) === 0;
    const answers = findOperationReasons(run, op, ['answered']).filter((row) => isPending || run.isClient(trace.machine[row] as MachineId));
    return { leading: [...repair, ...summarizeReasons(run, answers).slice(-1)], trailing: [] };
  }
  const answered = lastSummary(run, op, ['answered']);
  const result = answered.length > 0 ? answered : lastSummary(run, op, ['stored', 'repaired', 'dropped']);
  if (input.writeLost === true) return { leading: wasWipedAfterReplication(wholeRun, lifeOf(input.facts, op)) ? [] : result, trailing: [] };
  const trailing = describeLaterOverwrite(wholeRun, input);
  if (!isSlowOperation(input)) return { leading: result, trailing };
  const [attempt, ...retries] = findClientAttempts(run, op, input.returnUs ?? 0);
  const isStalled =
    attempt !== undefined &&
    retries.length === 0 &&
    findObstacle(run, attempt.client, attempt.server, attempt.period, op, ['paused', 'slow']) !== undefined;
  // Elections are beside the point if a read only waited for the node that then served it.
  const leaderChanges = isStalled && lifeOf(input.facts, op) === undefined ? [] : findLeaderChanges(run, input);
  for (const row of leaderChanges) blameCausesOf(run, row);
  const events = summarizeReasons(run, [...leaderChanges, ...findOperationReasons(run, op, ['noted'])]);
  // So is the way in which that node answered, unless it hid a write or the client merged versions.
  const hidesWrite = input.facts.writes.some((life) => life.write.op !== op && life.nodesWith(['stored'], run.index.lastRow).length > 0);
  const isMerged = findOperationReasons(run, op, ['answered']).some((row) => run.isClient(run.index.trace.machine[row] as MachineId));
  return { leading: isStalled && events.length === 0 && !hidesWrite && !isMerged ? [] : [...events.slice(0, 2), ...result], trailing };
}

/** Reports if a client that had seen the write replaced it, or if it lost a conflict. */
function describeLaterOverwrite(wholeRun: IndexedRun, { op, facts }: OperationToExplain): readonly Clause[] {
  const { trace, reasons } = wholeRun.index;
  const life = lifeOf(facts, op);
  const replacing = reasons.find((row) => trace.kind[row] === TRACE_REASON && [trace.because(row).facts['replaces']].flat().includes(op));
  if (replacing !== undefined)
    return [clause('this value was later replaced by {op:command}, whose client had seen it', { op: trace.op[replacing] as OpId })];
  if (life === undefined || life.dropsBy().length > 0) return [];
  return summarizeReasons(wholeRun, findDiscardReasons(wholeRun, op, life))
    .slice(-1)
    .map(later);
}

/**
 * Finds the leader changes during the operation, and an earlier step-down if that left the cluster
 * without a leader.
 */
function findLeaderChanges(run: IndexedRun, { callUs }: OperationToExplain): readonly number[] {
  const { trace, lastRow } = run.index;
  const rows = findBackgroundReasons(run, undefined, 1, lastRow, ['stepped-down', 'elected']).filter(
    (row) => trace.because(row).rule.summary !== undefined,
  );
  const during = rows.filter((row) => run.timeUs(row) >= callUs);
  const before = rows.findLast((row) => run.timeUs(row) < callUs);
  const leaderless = during.length > 0 && before !== undefined && trace.because(before).rule.effect === 'stepped-down';
  // If the same kind of step-down recurred during the operation, the earlier one did not cause the
  // wait.
  return leaderless && !during.some((row) => trace.because(row).rule === trace.because(before).rule) ? [before, ...during] : during;
}

/** What an unanswered operation needed, which side gave up, and what a node did with it later. */
function describeUnanswered(run: IndexedRun, wholeRun: IndexedRun, input: OperationToExplain): Mechanism {
  const { op, callUs, returnUs = callUs } = input;
  const { trace } = run.index;
  const finished = run.index.lastRowOfKind(op, TRACE_FINISHED);
  const path = finished === 0 ? [] : criticalPathOf(run, finished, op);
  // The conclusion tells the fate of a write that was followed.
  const laterRows =
    lifeOf(input.facts, op) === undefined ? findOperationReasons(wholeRun, op, ['stored', 'answered', 'dropped', 'repaired']) : [];
  const laterEffects = summarizeReasons(
    wholeRun,
    laterRows.filter((row) => finished > 0 && row > finished),
  )
    .slice(-1)
    .map(later);
  const lastEvent = path.find((row) => (trace.kind[row] as number) <= TRACE_CALL_CLOSED) ?? 0;
  if (trace.kind[lastEvent] === TRACE_CALL_CLOSED)
    return { leading: lastSummary(run, op, ['detected', 'stepped-down', 'refused']), trailing: laterEffects };
  // A leader that waits only for its own disk is not short of acknowledgements.
  const waiter = findLocalWait(run, op)?.proc;
  const holders = lifeOf(input.facts, op)?.nodesWith(['stored', 'visible']) ?? [];
  const lacksOnlyOwnCopy = waiter !== undefined && holders.some((node) => node !== waiter);
  const need = findOperationReasons(run, op).findLast((row) => {
    const { rule } = trace.because(row);
    if (rule.effect === 'stored' && rule.holders === undefined && lacksOnlyOwnCopy) return false;
    return rule.unansweredSummary !== undefined || (rule.effect === 'waited' && rule.summary !== undefined);
  });
  const leading =
    need === undefined
      ? lastSummary(run, op, ['refused', 'stepped-down'])
      : [...summarizeReasons(run, [need], 'unansweredSummary'), ...summarizeReasons(run, [need])].slice(0, 1);
  // A periodic timer can end the operation too, as in a step-down, but that is no timeout.
  const isTimeout = (row: number): boolean =>
    trace.op[row] === op ||
    findOperationReasons(run, op, ['refused']).some(
      (reason) => run.index.handlerOf(reason) === row && !leading.some(({ rule }) => rule === trace.because(reason).rule),
    );
  const timer = path.find((row) => trace.kind[row] === TRACE_TIMER && run.timeUs(row) > callUs && isTimeout(row));
  if (timer === undefined) return { leading, trailing: laterEffects };
  const tookUs = returnUs - callUs;
  const facts = { subject: nameWaiter(run, trace.machine[timer] as MachineId), tookUs };
  const arrival = run.index.rowsOfOperation(op).find((row) => trace.machine[row] === trace.machine[timer]) ?? timer;
  const template =
    run.timeUs(arrival) - callUs < SLOW_OPERATION_US
      ? '{subject:clause} gave up after {tookUs:time}'
      : '{subject:clause} got the request late, and gave up {tookUs:time} after the operation began';
  const timeout = clause(template, facts, { kind: 'time', op, tookUs });
  return {
    leading,
    trailing: [timeout, ...laterEffects],
    clientTimeout: run.isClient(trace.machine[timer] as MachineId) ? timeout : undefined,
  };
}
