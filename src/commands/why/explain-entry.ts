import type { OpId } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { findRepeatedUpdate, isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { checkReadStaleness } from '../../history/stale-read.ts';
import type { CommandContext, CommandResult, SessionInternals, TimelineEntry } from '../../session/command.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { pendingOperationRecord } from '../../session/result-records.ts';
import type { Value } from '../../sim/process.ts';
import type { OperationCall } from '../../systems/index.ts';
import { type Block, styled, type TreeNode, textBlock, toPlainText } from '../../view/block.ts';
import type { CauseRecord, ExplanationRecord, ResultRecord, VerifiedSuggestions } from '../../view/view-model.ts';
import {
  type Explanation,
  explainCommand,
  explainOperation,
  lossDetectorFor,
  type MissedWrite,
  type OperationToExplain,
  type ReplicaValue,
  type SourceWrite,
} from '../../why/index.ts';
import { findOutcomeInTrace, traceSession } from '../inspect/trace-context.ts';
import { describeDataChanges } from './data-changes.ts';
import { findLostUpdate } from './lost-update.ts';
import { findUpdatesMissedBy, reflectsWrite, withStaleness, writesTo } from './missed-writes.ts';
import { isLostCommand, replicaValuesAt } from './replica-values.ts';
import { listDefaultsInEffect, listDiskRecoveries } from './system-facts.ts';
import { verifyCauses } from './verified-causes.ts';
import { renderSuggestions, suggestVerifiedRemedies } from './verified-remedies.ts';

/** Limit on the events traced for commands other than the one being explained. */
const SURROUNDING_EVENTS = 60_000;

/**
 * Explains a command with a summary and suggested remedies. With `more`, adds the tree of causes.
 */
export function* explainTimelineEntry(context: CommandContext, entry: TimelineEntry, more: boolean): Generator<void, CommandResult> {
  const call = callOfEntry(context, entry);
  const row = withStaleness(context.state, context.state.results.get(entry.n));
  const { explanation, suggestions } =
    call === undefined
      ? { explanation: yield* explainFaultOrWait(context, entry), suggestions: { remedies: [], preventions: [] } }
      : yield* explainClientOperation(context, entry, call, row);
  return {
    blocks: renderExplanation(explanation, renderSuggestions(suggestions), more),
    row: { explanation: toExplanationRecord(entry.n, explanation, suggestions) },
  };
}

function toExplanationRecord(
  n: number,
  { summary, headline, roots, gaps }: Explanation,
  suggestions: VerifiedSuggestions,
): ExplanationRecord {
  return { n, summary: toPlainText(summary.length === 0 ? headline : summary), causes: roots.map(toCauseRecord), gaps, ...suggestions };
}

function toCauseRecord({ line, children }: TreeNode): CauseRecord {
  return { text: toPlainText(line), children: children.map(toCauseRecord) };
}

function renderExplanation({ summary, headline, roots, gaps }: Explanation, proposed: readonly Block[], more: boolean): readonly Block[] {
  const short: readonly Block[] = [
    ...(summary.length === 0 ? [] : [{ kind: 'text' as const, lines: [summary], hangingIndent: 2 }]),
    ...proposed,
  ];
  if (!more && short.length > 0) return short;
  return [
    ...short,
    { kind: 'text', lines: [...(short.length === 0 ? [] : [[]]), headline], hangingIndent: 2 },
    ...(roots.length === 0 ? [] : [{ kind: 'tree' as const, roots }]),
    ...(gaps ? [textBlock([styled('Only the start of each long wait was traced, so counts may be too low.', 'dim')])] : []),
  ];
}

function* explainFaultOrWait(context: CommandContext, entry: TimelineEntry): Generator<void, Explanation> {
  const { traceContext } = yield* traceSession(context, { traceInFull: [], maxEvents: SURROUNDING_EVENTS });
  const fromUs = entry.prev?.endUs ?? 0;
  const input = {
    ...traceContext,
    n: entry.n,
    text: context.session.commandTexts.get(entry.n) ?? '',
    fromUs,
    toUs: entry.endUs,
    defaults: listDefaultsInEffect(context.session, entry),
    diskRecoveries: listDiskRecoveries(context.session),
  };
  const explanation = explainCommand(input);
  if (explanation.roots.length > 0 || entry.command.group !== 'time') return explanation;
  return explainCommand({ ...input, dataChanges: yield* describeDataChanges(context, entry) });
}

function* explainClientOperation(
  context: CommandContext,
  entry: TimelineEntry,
  call: OperationCall,
  row: ResultRecord | undefined,
): Generator<void, { readonly explanation: Explanation; readonly suggestions: VerifiedSuggestions }> {
  const { session, state } = context;
  const { n } = entry;
  const history = operationHistoryOf(state);
  const operation = history.find((candidate) => candidate.id === n);
  const operations = operation === undefined ? [] : writesTo(state, operation.key, history);
  const isStale = state.results.get(n)?.stale === true && operation !== undefined;
  const latestOp = isStale ? checkReadStaleness(operations, operation).latestOp : undefined;
  const staleWrite = operations.findLast(({ id }) => id === latestOp);
  const source = operation === undefined ? undefined : findUnexpectedSource(operations, operation);
  const related = [staleWrite?.id ?? findUpdatesMissedBy(state, n).at(-1)?.id, source?.op];
  const others = session.path().filter((other) => related.includes(other.n));
  const { traceContext } = yield* traceSession(context, { traceInFull: [entry, ...others], maxEvents: SURROUNDING_EVENTS });
  const showsLoss = lossDetectorFor(traceContext);
  const isSuspect = ({ id }: Operation): boolean => showsLoss(id);
  const missed = staleWrite === undefined ? findUpdatesMissedBy(state, n, isSuspect) : [staleWrite];
  const latestWrite = missed.at(-1);
  const outcome = findOutcomeInTrace(traceContext.trace, n);
  const lostUpdate = findLostUpdate(state, n, history);
  // The explanation needs to know only whether a replica has the missed write.
  const reduceToWrite = ({ node, value }: ReplicaValue): ReplicaValue => {
    const earlier = operations.filter(({ id }) => id < n);
    const isMissed = (update: Operation): boolean => missed.some(({ id }) => id === update.id);
    if (latestWrite !== undefined && reflectsWrite(value, latestWrite, earlier, isMissed)) return { node, value: latestWrite.value };
    return { node, value: value === latestWrite?.value ? null : value };
  };
  const input: OperationToExplain = {
    ...traceContext,
    op: n,
    text: session.commandTexts.get(n) ?? '',
    client: row?.client ?? state.open.get(n)?.client ?? state.currentClient,
    callUs: row?.atUs ?? state.open.get(n)?.sinceUs ?? 0,
    ...(row === undefined ? {} : { returnUs: row.atUs + row.tookUs }),
    ...(outcome === undefined ? {} : { outcome }),
    ...(call.key === undefined ? {} : { key: call.key }),
    ...(call.value === undefined ? {} : { written: call.value }),
    ...(latestWrite === undefined || operation === undefined
      ? {}
      : { missedWrite: describeMissedWrite(operations, operation, latestWrite, missed) }),
    ...(source === undefined ? {} : { source }),
    ...(lostUpdate === undefined ? {} : { lostUpdate }),
    ...(isLostCommand(session, n, isSuspect) ? { writeLost: true } : {}),
    ...(call.kind === 'remove' ? { isRemoval: true } : {}),
    ...(row?.txn === undefined ? {} : { inTransaction: true }),
    defaults: listDefaultsInEffect(session, entry, latestWrite?.id),
    diskRecoveries: listDiskRecoveries(session),
    purpose: state.system.operations.find(({ verb }) => verb === call.verb)?.help ?? '',
    replicaValues: (key) =>
      replicaValuesAt(session, key, latestWrite === undefined || row === undefined ? undefined : row.atUs + row.tookUs).map((replica) =>
        latestWrite === undefined ? replica : reduceToWrite(replica),
      ),
  };
  const traced = explainOperation(input);
  const isLost = input.writeLost === true || (latestWrite !== undefined && isLostCommand(session, latestWrite.id, isSuspect));
  const open = state.open.get(n);
  const result = open === undefined ? row : pendingOperationRecord(state, open);
  const findings =
    result === undefined
      ? undefined
      : yield* verifyCauses(session, { result, blamed: traced.blamed, missedWrite: latestWrite?.id, isLost });
  const explanation = findings === undefined ? traced : explainOperation({ ...input, findings });
  const { reachedLimit, ...suggestions } = yield* suggestVerifiedRemedies(session, { ...input, entry, call, row, explanation, findings });
  const summary = reachedLimit
    ? [
        ...explanation.summary,
        findings?.reachedLimit === true ? ' Remedies may be missing too.' : ' The replay limit was reached, so remedies may be missing.',
      ]
    : explanation.summary;
  return { explanation: { ...explanation, summary }, suggestions };
}

/**
 * Describes the latest write, which the read missed, and identifies the write whose value it
 * returned instead.
 */
function describeMissedWrite(
  operations: readonly Operation[],
  read: Operation,
  write: Operation,
  missed: readonly Operation[],
): MissedWrite {
  const { id, value, returnUs } = write;
  if (!isOverwrite(write)) {
    const earlier = [...new Set(missed.map((update) => update.id))].filter((op) => op !== id);
    return { op: id, value, returnUs, earlier, ...(write.effect === 'remove' ? { isRemoval: true } : {}) };
  }
  const observed = operations.findLast(
    (other) => other.key === read.key && other.effect !== 'read' && other.value === read.value && other.callRank < read.returnRank,
  );
  return { op: id, value, returnUs, ...(observed === undefined ? {} : { observedOp: observed.id }) };
}

function findUnexpectedSource(writes: readonly Operation[], read: Operation): SourceWrite | undefined {
  const repeated = read.effect === 'read' && read.status === 'ok' ? findRepeatedUpdate(writes, read) : undefined;
  return repeated === undefined ? findUnacknowledgedSource(writes, read) : { op: repeated.id, value: repeated.value, isRepeated: true };
}

/**
 * Finds the write with an unknown outcome that produced the value read, if no acknowledged write
 * explains that value.
 */
function findUnacknowledgedSource(operations: readonly Operation[], read: Operation): SourceWrite | undefined {
  if (read.effect !== 'read' || read.status !== 'ok' || read.value === null || read.siblings === true) return undefined;
  const writes = operations.filter((other) => other.key === read.key && other.effect !== 'read' && other.callRank < read.returnRank);
  const indeterminate = writes.filter(({ status, pending, effect }) => status === 'unknown' && pending !== true && effect !== 'remove');
  if (typeof read.value === 'number') return findUnacknowledgedIncrement(writes, indeterminate, read.value);
  const values: readonly Value[] = Array.isArray(read.value) ? read.value : [read.value];
  const source = indeterminate.findLast(
    ({ value }) =>
      values.filter((found) => found === value).length > writes.filter((other) => other.status === 'ok' && other.value === value).length,
  );
  return source === undefined ? undefined : { op: source.id, value: source.value };
}

/**
 * Finds the increment with an unknown outcome that a counter includes, if that is the only
 * explanation of its value.
 */
function findUnacknowledgedIncrement(
  writes: readonly Operation[],
  indeterminate: readonly Operation[],
  sum: number,
): SourceWrite | undefined {
  const known = writes.filter(({ status }) => status === 'ok').reduce((all, { value }) => all + Number(value), 0);
  const [increment] = indeterminate;
  return indeterminate.length === 1 && increment !== undefined && known + Number(increment.value) === sum && known !== sum
    ? { op: increment.id, value: increment.value }
    : undefined;
}

/** The call made by a timeline entry, if it was a client operation. */
function callOfEntry(context: CommandContext, entry: TimelineEntry): OperationCall | undefined {
  // A membership change is a client operation too, although it is not in the system's list of
  // operations.
  if (entry.command.verb === 'member') return { verb: 'member', kind: 'admin', options: {} };
  const spec = context.state.system.operations.find((op) => op.verb === entry.statement.verb);
  if (spec === undefined) return undefined;
  const { words, rest, options } = entry.args as {
    readonly words: Readonly<Record<string, string>>;
    readonly rest: readonly string[];
    readonly options: OperationCall['options'];
  };
  const call: OperationCall = { verb: spec.verb, kind: spec.kind, options, ...words, ...(spec.params.includes('rest') ? { rest } : {}) };
  const resolved = spec.resolveArguments?.(call, context.state.world.config as object);
  return resolved === undefined || isProblem(resolved) ? call : resolved;
}

/** The timeline entry of an operation, or the latest entry if `op` is undefined. */
export function findTimelineEntry(session: SessionInternals, op: OpId | undefined): TimelineEntry | undefined {
  return op === undefined ? session.head : session.path().find(({ n }) => n === op);
}
