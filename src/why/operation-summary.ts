import { deepEqual } from '../core/copy.ts';
import type { MachineId, OpId } from '../core/ids.ts';
import { toPlainText } from '../core/text.ts';
import { formatDuration } from '../core/units.ts';
import { TRACE_CALL_CLOSED, TRACE_MESSAGE, TRACE_REASON, TRACE_REQUEST, TRACE_TIMER } from '../sim/trace.ts';
import type { Line, TreeNode } from '../view/block.ts';
import { blameCausesOf, findDecidingReasons, symptomOf } from './causes/background-decisions.ts';
import { criticalPathOf, latencyBreakdownOf } from './causes/critical-path.ts';
import { describeDefaults, describeDiskRecovery, describeLostUpdate } from './causes/defaults-and-recovery.ts';
import { describeReplayFindings } from './causes/replay-findings.ts';
import {
  explainLossInRecovery,
  explainLostWrite,
  explainMissingWrite,
  findHintedHandoffEvents,
  findPurgeEvents,
  findPurgingCommand,
  findUnappliedWriteEvents,
  findUnflushedNodes,
  hasApplied,
  queriedReplicasOf,
} from './causes/stale-and-lost-writes.ts';
import type { ExplanationBuilder } from './explanation-builder.ts';
import { formatInlineValue, formatNameList, line, quoteCommand, styledSpan, tree } from './text/format.ts';
import { formatParagraph, prefixClause } from './text/paragraph.ts';
import { findBackgroundReasons, findOperationReasons, formatSummaryClauses, type SummaryForm } from './trace/protocol-decisions.ts';
import { isSlowOperation, type MissedWrite, type OperationToExplain, type SourceWrite } from './types.ts';

const MAX_CAUSES = 4;

/**
 * Summarizes an operation in a few sentences for a reader new to the system. Uses the rules'
 * plain-language texts, or the first line of `roots` if there are none. `fullBuilder` also sees the
 * events after the operation finished.
 */
export function summarizeOperation(
  builder: ExplanationBuilder,
  fullBuilder: ExplanationBuilder,
  input: OperationToExplain,
  finished: number,
  roots: readonly TreeNode[],
): Line {
  const summary = summarizeOutcome(builder, fullBuilder, input, finished);
  const outcome = summary.length > 0 ? summary : [summarizeWithoutRule(builder, input, roots)];
  const decisions = clauses(builder, findDecidingReasons(builder, input), 'decisionSummary');
  // A read is stale because of the rule by which it was served, unless no node had the write.
  const readRule =
    input.missedWrite === undefined || !isReplicated(input, input.missedWrite)
      ? []
      : clauses(builder, findOperationReasons(builder, input.op, ['answered']), 'staleSummary').slice(0, 1);
  const sentences = [
    ...outcome,
    ...[...decisions, ...readRule].filter((decision) => !outcome.some((clause) => toPlainText(clause).includes(toPlainText(decision)))),
  ];
  const { findings } = input;
  if (findings !== undefined) builder.blameOnly(findings.causes);
  const isProblematic =
    decisions.length > 0 ||
    input.outcome?.status !== 'ok' ||
    input.missedWrite !== undefined ||
    input.writeLost === true ||
    isSlowOperation(input);
  const causes = isProblematic
    ? [
        ...describeBlamedFaults(builder, sentences, findings?.causes),
        ...(findings === undefined ? [] : describeReplayFindings(builder, findings)),
      ]
    : [];
  const own = findOperationReasons(builder, input.op);
  const situation = [
    symptomOf(input),
    ...(input.outcome === undefined ? (['pending'] as const) : []),
    ...(input.inTransaction === true ? (['transaction'] as const) : []),
  ];
  return formatParagraph(builder, [
    ...sentences,
    ...(input.lostUpdate === undefined ? [] : describeLostUpdate(builder, input.lostUpdate)),
    ...describeDefaults(builder, [...sentences, ...causes], own, situation),
    ...causes,
    ...describeDiskRecovery(builder, isProblematic ? builder.blamedCommands : []),
  ]);
}

/** Summarizes an operation whose outcome no rule has a plain-language text for. */
function summarizeWithoutRule(builder: ExplanationBuilder, input: OperationToExplain, roots: readonly TreeNode[]): Line {
  const own = findOperationReasons(builder, input.op);
  if (input.outcome?.status === 'ok' && own.length === 0 && input.purpose !== undefined)
    return line(quoteCommand(input.text), ` succeeded. What it does: ${input.purpose}`);
  const first = roots[0]?.line ?? line('the operation has had no effect yet');
  const row = own.find(
    (candidate) => toPlainText(first).startsWith('after ') && toPlainText(first).endsWith(builder.formatReason(candidate)),
  );
  return row === undefined ? first : (clauses(builder, [row])[0] ?? line(builder.formatReason(row)));
}

/**
 * Names the commands responsible, except those that the sentences already mention. A long list is
 * shortened, but keeps the `verified` ones.
 */
export function describeBlamedFaults(
  builder: ExplanationBuilder,
  sentences: readonly Line[],
  verified: readonly number[] = [],
): readonly Line[] {
  const text = sentences.map((sentence) => toPlainText(sentence)).join(' ');
  const commands = builder.blamedCommands.filter((n) => !text.includes(`command ${n})`));
  if (commands.length === 0) return [];
  return [
    line(
      commands.length === 1 ? 'cause: ' : 'causes: ',
      ...commands
        .filter((n, i) => i >= commands.length - MAX_CAUSES || verified.includes(n))
        .flatMap((n, i, shown) => [i === 0 ? '' : i === shown.length - 1 ? ' and ' : ', ', builder.citeCommand(n)]),
    ),
  ];
}

function isReplicated(input: OperationToExplain, { value }: MissedWrite): boolean {
  return value === null || input.replicaValues(input.key ?? '').some((replica) => deepEqual(replica.value, value));
}

function latencyUs(input: OperationToExplain): number {
  return (input.returnUs ?? input.callUs) - input.callUs;
}

function summarizeOutcome(
  builder: ExplanationBuilder,
  fullBuilder: ExplanationBuilder,
  input: OperationToExplain,
  finished: number,
): Line[] {
  if (input.missedWrite !== undefined) return summarizeStaleRead(builder, input, input.missedWrite);
  const lossSummary = input.writeLost === true ? summarizeLostWrite(fullBuilder, input) : [];
  if (lossSummary.length > 1) return lossSummary;
  if (lossSummary.length > 0 && input.isRemoval === true)
    return [
      line('the removal was acknowledged and then lost: every replica contains the element again'),
      line('it was merged with a concurrent write that still contained the element'),
    ];
  // Nothing removed the write, so it may exist only as a hint that has not reached a replica.
  if (lossSummary.length > 0)
    return [
      line('the write was acknowledged, but is not visible on any replica'),
      ...summarizeSuccess(builder, fullBuilder, input, finished),
    ];
  switch (input.outcome?.status) {
    case 'ok':
      return [...summarizeSuccess(builder, fullBuilder, input, finished), ...describeLaterOverwrite(fullBuilder, input, finished)];
    case 'fail': {
      const refused = clauses(builder, findOperationReasons(builder, input.op, ['refused'])).slice(-1);
      return refused.length > 0 ? refused : clauses(builder, findOperationReasons(builder, input.op, ['answered'])).slice(-1);
    }
    default:
      return summarizeUnknownOutcome(builder, fullBuilder, input, finished);
  }
}

function clauses(builder: ExplanationBuilder, rows: readonly number[], form?: SummaryForm): Line[] {
  return formatSummaryClauses(builder, rows, form).map((text) => line(text));
}

/**
 * Reports if the write was later replaced by a client that had seen it, or lost in conflict
 * resolution.
 */
function describeLaterOverwrite(fullBuilder: ExplanationBuilder, { op, written }: OperationToExplain, finished: number): Line[] {
  const { trace, reasons } = fullBuilder.index;
  for (const row of reasons) {
    if (trace.kind[row] !== TRACE_REASON) continue;
    const { rule, facts } = trace.because(row);
    if (rule.effect === 'dropped' && 'held' in facts && trace.op[row] === op && written !== undefined)
      return clauses(fullBuilder, [row]).map((clause) => prefixClause(fullBuilder, 'instead of storing this write,', clause));
    if (row < finished) continue;
    const { replaces } = facts;
    if (Array.isArray(replaces) && replaces.includes(op))
      return [line('this value was later replaced by ', fullBuilder.citeCommand(trace.op[row] as number), ', whose client had seen it')];
    if (rule.effect === 'dropped' && typeof facts['op'] === 'number' && trace.operationOf(facts['op']) === op)
      return clauses(fullBuilder, [row]).map((clause) => prefixClause(fullBuilder, 'later,', clause));
  }
  return [];
}

/**
 * Summarizes a successful operation: which nodes confirmed it and, if it was slow, what it waited
 * for.
 */
function summarizeSuccess(
  builder: ExplanationBuilder,
  fullBuilder: ExplanationBuilder,
  input: OperationToExplain,
  finished: number,
): Line[] {
  const took = formatDuration(latencyUs(input));
  const duration = isSlowOperation(input) ? [line(`${input.source === undefined ? 'the operation' : 'this read'} took ${took}`)] : [];
  if (input.source !== undefined) return [...summarizeUnacknowledgedSource(fullBuilder, input, input.source), ...duration];
  const answered = clauses(builder, findOperationReasons(builder, input.op, ['answered']));
  const result = (
    answered.length > 0 ? answered : clauses(builder, findOperationReasons(builder, input.op, ['stored', 'repaired', 'dropped']))
  ).slice(-1);
  if (!isSlowOperation(input)) return result;
  for (const { command, nodes } of builder.slowDisks()) builder.blame('slow disk', command, nodes);
  const leaderChanges = findLeaderChanges(builder, input);
  for (const row of leaderChanges) blameCausesOf(builder, row);
  const events = clauses(builder, [...leaderChanges, ...findOperationReasons(builder, input.op, ['noted'])]);
  if (events.length > 0) return [...duration, ...events.slice(0, 2), ...result];
  const [largest] = latencyBreakdownOf(builder, criticalPathOf(builder, finished, input.op), input.callUs);
  if (largest?.kind !== 'link' || largest.us * 2 <= latencyUs(input)) return result.length === 0 ? [] : [...duration, ...result];
  return [
    ...result,
    line(`most of the ${took} was spent on messages between ${builder.name(largest.from)} and ${builder.name(largest.to)}`),
  ];
}

/**
 * Finds the leader changes during the operation, and an earlier step-down if that left the cluster
 * without a leader.
 */
function findLeaderChanges(builder: ExplanationBuilder, { callUs }: OperationToExplain): readonly number[] {
  const { trace, lastRow } = builder.index;
  const rows = findBackgroundReasons(builder, undefined, 1, lastRow, ['stepped-down', 'elected']).filter(
    (row) => trace.because(row).rule.summary !== undefined,
  );
  const during = rows.filter((row) => builder.timeUs(row) >= callUs);
  const before = rows.findLast((row) => builder.timeUs(row) < callUs);
  const leaderless = during.length > 0 && before !== undefined && trace.because(before).rule.effect === 'stepped-down';
  // If the same kind of step-down recurred during the operation, the earlier one did not cause the
  // wait.
  return leaderless && !during.some((row) => trace.because(row).rule === trace.because(before).rule) ? [before, ...during] : during;
}

/**
 * Explains a value that comes from a write with an unknown outcome: which command wrote it and how
 * it survived.
 */
function summarizeUnacknowledgedSource(
  builder: ExplanationBuilder,
  input: OperationToExplain,
  { op, value, isRepeated }: SourceWrite,
): Line[] {
  if (isRepeated === true)
    return [
      line('the counter includes ', builder.citeCommand(op), ' more than once'),
      line('the client retried it without knowing that an earlier attempt had taken effect, and an increment is not idempotent'),
    ];
  const read = input.outcome?.value;
  const subject = deepEqual(read, value)
    ? line('the value ', styledSpan(formatInlineValue(value), 'value'), ' comes')
    : line('the result includes ', styledSpan(formatInlineValue(value), 'value'));
  const head = line(
    subject,
    ' from ',
    builder.citeCommand(op),
    ', which took effect although its outcome was ',
    styledSpan('unknown', 'unknown'),
  );
  if (Array.isArray(read) && read.filter((element) => element === value).length > 1)
    return [head, line('the same value was also sent as a separate operation, which the server cannot recognise as a duplicate')];
  const merged = findMergeReasons(builder, input);
  if (merged.length > 0)
    return [
      ...clauses(builder, merged),
      line(builder.citeCommand(op), ' took effect although its outcome was ', styledSpan('unknown', 'unknown')),
    ];
  const repaired = clauses(builder, findOperationReasons(builder, op, ['repaired']));
  if (repaired.length > 0) return [head, ...repaired.slice(-1)];
  // These clauses describe the earlier write rather than this read, so they are prefixed with the
  // write's command number.
  const write = clauses(builder, findOperationReasons(builder, op, ['waited', 'stored'])).slice(-1);
  return [head, ...write.map((clause) => prefixClause(builder, `for command ${op},`, clause))];
}

/** Finds the rules by which a read combined concurrent versions. */
function findMergeReasons(builder: ExplanationBuilder, { op }: OperationToExplain): readonly number[] {
  return findOperationReasons(builder, op, ['answered']).filter((row) => 'parts' in builder.index.trace.because(row).facts);
}

/**
 * Summarizes an unanswered operation: what it waited for, which side timed out and whether it took
 * effect later.
 */
function summarizeUnknownOutcome(
  builder: ExplanationBuilder,
  fullBuilder: ExplanationBuilder,
  input: OperationToExplain,
  finished: number,
): Line[] {
  const { index } = builder;
  const { trace } = index;
  const rows = findOperationReasons(builder, input.op);
  const after = findOperationReasons(fullBuilder, input.op, ['stored', 'answered', 'dropped', 'repaired']).filter(
    (row) => finished > 0 && row > finished,
  );
  const tookEffect = after.some((row) => trace.because(row).rule.effect !== 'dropped' && trace.because(row).rule.summary !== undefined);
  const path = finished === 0 ? [] : criticalPathOf(builder, finished, input.op);
  const last = path.find((row) => (trace.kind[row] as number) <= TRACE_CALL_CLOSED);
  // The operation's effect after the client stopped waiting, if any.
  const laterEffect = clauses(fullBuilder, after).slice(-1);
  if (last !== undefined && trace.kind[last] === TRACE_CALL_CLOSED) {
    const reason = clauses(builder, findOperationReasons(builder, input.op, ['detected', 'stepped-down', 'refused'])).slice(-1);
    return reason.length === 0 || laterEffect.length === 0 ? reason : [...reason, prefixClause(builder, 'later,', laterEffect[0])];
  }
  const relevant = rows.findLast((row) => {
    const { rule } = trace.because(row);
    return rule.unansweredSummary !== undefined || (rule.effect === 'waited' && rule.summary !== undefined);
  });
  const why =
    relevant === undefined || tookEffect
      ? []
      : [...clauses(builder, [relevant], 'unansweredSummary'), ...clauses(builder, [relevant])].slice(0, 1);
  const timerRow = path.find((row) => trace.kind[row] === TRACE_TIMER);
  const dropped = clauses(builder, findOperationReasons(builder, input.op, ['dropped'])).slice(-1);
  if (timerRow === undefined) return [...why, ...dropped, ...laterEffect];
  const timerOwner = trace.machine[timerRow] as MachineId;
  const waited = formatDuration(latencyUs(input));
  const subject = builder.isClient(timerOwner) ? 'the client' : builder.name(timerOwner);
  const end = line(`${subject} gave up after ${waited}`);
  if (laterEffect.length === 0 && why.length === 0 && builder.isClient(timerOwner))
    return [
      ...clauses(builder, findOperationReasons(builder, input.op, ['refused'])).slice(-1),
      end,
      ...describeUndeliveredRequest(builder, input),
    ];
  if (laterEffect.length === 0) return [...why, end, ...dropped];
  return [
    ...why,
    end,
    ...(tookEffect ? [line('the operation continued anyway'), ...laterEffect] : [prefixClause(builder, 'later,', laterEffect[0])]),
  ];
}

/** Reports if no node had received the request when the client timed out. */
function describeUndeliveredRequest(builder: ExplanationBuilder, input: OperationToExplain): Line[] {
  const { kind } = builder.index.trace;
  const received = builder.index.rowsOfOperation(input.op).some((row) => kind[row] === TRACE_REQUEST || kind[row] === TRACE_MESSAGE);
  return received ? [] : [line('no node had received the request')];
}

/** Summarizes a stale read: the write it missed and why the queried replicas lacked it. */
function summarizeStaleRead(builder: ExplanationBuilder, input: OperationToExplain, missedWrite: MissedWrite): Line[] {
  const agoUs = input.callUs - missedWrite.returnUs;
  const ago = agoUs < 1000 ? 'just before' : `${formatDuration(agoUs)} earlier`;
  const found =
    input.outcome?.value === null ? 'no value' : styledSpan(formatInlineValue(input.outcome?.value) || 'an empty value', 'value');
  const head = line(
    'the read is stale: it returned ',
    found,
    ', although ',
    builder.citeCommand(missedWrite.op),
    ` had been acknowledged ${ago}`,
    describeEarlierUpdates(missedWrite),
  );
  const merged = missedWrite.isRemoval === true && isUndoneByMerge(builder, input, missedWrite) ? findMergeReasons(builder, input) : [];
  if (merged.length > 0)
    return [
      line(builder.citeCommand(missedWrite.op), ' was acknowledged, but a concurrent write undid it'),
      ...(input.source === undefined ? clauses(builder, merged) : summarizeUnacknowledgedSource(builder, input, input.source)),
    ];
  const superseded = clauses(
    builder,
    findOperationReasons(builder, missedWrite.op, ['dropped']).filter(
      (row) => builder.index.trace.because(row).facts['held'] !== undefined,
    ),
  );
  if (superseded.length > 0) return [head, ...superseded.slice(-1), ...describeClockFaults(builder, input)];
  const isLost = !isReplicated(input, missedWrite);
  const lost = isLost ? explainLoss(builder, input, missedWrite.op) : explainLossInRecovery(builder, missedWrite.op);
  if (lost.length > 0)
    return [
      head,
      line('that write is lost', isLost ? ': no node has it' : ''),
      ...describeAcknowledgement(builder, missedWrite.op),
      ...lost.map((cause) => cause.line),
    ];
  const unflushed = describePartialLoss(builder, input, missedWrite);
  if (unflushed.length > 0) return [head, ...unflushed];
  const purged = describePurgedTombstone(builder, input, missedWrite);
  const missed = describeStaleReplicas(builder, input, missedWrite);
  // If the tombstone was purged, hints stored for the stale replica are no longer relevant.
  return [
    head,
    ...describeEarlyAcknowledgement(builder, missedWrite),
    ...purged,
    ...(purged.length > 0 ? missed.slice(0, 1) : missed),
    ...clauses(builder, findOperationReasons(builder, input.op, ['elected'])),
  ];
}

function describeEarlierUpdates({ earlier = [] }: MissedWrite): string {
  if (earlier.length === 0) return '';
  if (earlier.length > MAX_CAUSES) return `; it also lacks ${earlier.length} earlier updates`;
  return `; it also lacks the ${earlier.length === 1 ? 'update of command' : 'updates of commands'} ${formatNameList(earlier.map(String))}`;
}

/** True if a removal reached the replicas that served the read, or none shows its effect. */
function isUndoneByMerge(builder: ExplanationBuilder, input: OperationToExplain, missedWrite: MissedWrite): boolean {
  if (isReplicated(input, missedWrite)) return queriedReplicasOf(builder, input).some((node) => hasApplied(builder, missedWrite.op, node));
  return explainLoss(builder, input, missedWrite.op).length === 0;
}

/** Reports a write that a power failure erased from some nodes, if that made the read stale. */
function describePartialLoss(builder: ExplanationBuilder, input: OperationToExplain, { op, value }: MissedWrite): Line[] {
  const holders = input.replicaValues(input.key ?? '').flatMap((replica) => (deepEqual(replica.value, value) ? [replica.node] : []));
  for (const [command, nodes] of findUnflushedNodes(builder, op)) {
    const losers = nodes.filter((node) => !holders.includes(node));
    if (losers.length === 0 || holders.length === 0 || !(input.findings?.causes ?? builder.blamedCommands).includes(command)) continue;
    return [
      line(`that write was lost on ${builder.names(losers)}, which had not flushed it to disk before `, builder.citeCommand(command)),
      line(`only ${builder.names(holders)} still had it`),
    ];
  }
  return [];
}

/**
 * Reports a write that was acknowledged by the client library, or before it was fully replicated.
 */
function describeEarlyAcknowledgement(builder: ExplanationBuilder, { op }: MissedWrite): Line[] {
  const own = findOperationReasons(builder, op, ['answered']).filter(
    (row) =>
      builder.isClient(builder.index.trace.machine[row] as MachineId) ||
      builder.index.trace.because(row).rule.weakensAcknowledgement === true,
  );
  return clauses(builder, own);
}

/** Gives the rule by which a write was acknowledged. */
function describeAcknowledgement(builder: ExplanationBuilder, write: OpId): Line[] {
  return clauses(builder, findOperationReasons(builder, write, ['answered'])).slice(-1);
}

/** Explains which queried replicas missed the latest write, and why. */
function describeStaleReplicas(builder: ExplanationBuilder, input: OperationToExplain, missedWrite: MissedWrite): Line[] {
  const replicas = input.replicaValues(input.key ?? '');
  const queried = queriedReplicasOf(builder, input);
  const pause = queried.map((node) => builder.pausedBy(node, builder.index.rowAt(input.callUs))).find((fault) => fault !== undefined);
  if (pause !== undefined)
    return [
      line(`${builder.names(pause.nodes)} had been paused by `, builder.citeCommand(pause.command), ' and answered the read on resuming'),
    ];
  const { kind, machine } = builder.index.trace;
  const received = new Set(
    builder.index
      .rowsOfOperation(missedWrite.op)
      .filter((row) => kind[row] === TRACE_REQUEST || kind[row] === TRACE_MESSAGE)
      .map((row) => machine[row]),
  );
  const unreached = queried.filter((node) => !received.has(node) && !hasApplied(builder, missedWrite.op, node));
  const staleNodes =
    unreached.length > 0
      ? unreached
      : queried.filter((node) => !replicas.some((replica) => replica.node === node && deepEqual(replica.value, missedWrite.value)));
  const [first] = staleNodes;
  if (first === undefined) return clauses(builder, findUnappliedWriteEvents(builder, missedWrite.op, queried)).slice(-1);
  // Called only to record the faults to blame; its text is too detailed for the summary.
  explainMissingWrite(builder, input, missedWrite.op, first);
  // Prefer the replica's own reason if it received the write and later discarded it.
  const lost = findOperationReasons(builder, missedWrite.op, ['dropped']).filter((row) => machine[row] === first);
  const replicaReason = clauses(builder, lost.length > 0 ? lost : findUnappliedWriteEvents(builder, missedWrite.op, staleNodes)).slice(-1);
  if (replicaReason.length > 0) return replicaReason;
  if (hasApplied(builder, missedWrite.op, first)) {
    const overridden = clauses(builder, findOperationReasons(builder, missedWrite.op), 'overriddenSummary');
    return overridden.length > 0 ? overridden : [line(`${builder.name(first)} had received that write, but did not return it`)];
  }
  const hint = clauses(builder, findHintedHandoffEvents(builder, missedWrite.op, first)).slice(-1);
  return [line(`${builder.names(staleNodes)} ${unreached.length > 0 ? 'had not received' : 'had not applied'} that write`), ...hint];
}

/** For a missed delete, reports which nodes ignored or purged the tombstone. */
function describePurgedTombstone(builder: ExplanationBuilder, input: OperationToExplain, missedWrite: MissedWrite): Line[] {
  if (missedWrite.value !== null) return [];
  const ignored = findOperationReasons(builder, input.op, ['dropped']).filter((row) => !('held' in builder.index.trace.because(row).facts));
  if (ignored.length > 0) return clauses(builder, ignored).slice(0, 1);
  const summary = clauses(builder, findPurgeEvents(builder, missedWrite.op, input.key)).slice(-1);
  const command = findPurgingCommand(builder, input, missedWrite.op);
  return command === 0 ? summary : summary.map((clause) => line(clause, ' during ', builder.citeCommand(command)));
}

function summarizeLostWrite(builder: ExplanationBuilder, input: OperationToExplain): Line[] {
  const head = line('the write was acknowledged and then lost: no node has it now');
  const dropped = clauses(builder, findOperationReasons(builder, input.op, ['dropped']));
  if (dropped.length > 0)
    return [head, ...describeAcknowledgement(builder, input.op), ...dropped.slice(-1), ...describeClockFaults(builder, input)];
  const [cause] = explainLoss(builder, input, input.op);
  return cause === undefined ? [head] : [head, ...describeAcknowledgement(builder, input.op), cause.line];
}

/** Says what removed a write: from the trace, or else the outage that the replays have confirmed. */
function explainLoss(builder: ExplanationBuilder, input: OperationToExplain, write: OpId): readonly TreeNode[] {
  const traced = explainLostWrite(builder, write, input.key);
  if (traced.length > 0) return traced.slice(0, 1);
  const outage = builder.faults.findLast(
    ({ verb, command }) =>
      ['crash', 'powerloss', 'wipe'].includes(verb) && command > write && input.findings?.causes.includes(command) === true,
  );
  return outage === undefined ? [] : [tree(line('the write did not survive ', builder.citeCommand(outage.command)))];
}

/** Reports clock faults, which can change the winner under last-write-wins. */
function describeClockFaults(builder: ExplanationBuilder, { findings }: OperationToExplain): Line[] {
  return builder
    .clockFaults()
    .filter(({ command }) => findings?.causes.includes(command) ?? true)
    .slice(0, 2)
    .map((fault) => builder.explainClockFault(fault));
}
