import { sum } from '../../core/arrays.ts';
import { deepEqual } from '../../core/copy.ts';
import { isProblem } from '../../core/problem.ts';
import { findRepeatedUpdate, isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { checkReadStaleness } from '../../history/stale-read.ts';
import type { CommandContext, TimelineEntry } from '../../session/command.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import type { Value } from '../../sim/process.ts';
import type { OperationCall } from '../../systems/index.ts';
import { lifeOf, type MissedWrite, type OperationToExplain, type RunFacts, type SourceWrite } from '../../why/index.ts';
import { findOutcomeInTrace } from '../inspect/trace-context.ts';
import { findLostUpdate } from './lost-update.ts';
import { isLostWrite } from './lost-writes.ts';
import { findUpdatesMissedBy, listWrites, writesOfCommand, writesTo } from './missed-writes.ts';
import { type ObservedRun, observeRun, type ReplayEnd } from './observe-run.ts';
import { listDefaultsInEffect, listDiskRecoveries } from './system-facts.ts';

/** How many of the latest earlier writes are followed. */
const FOLLOWED_WRITES = 12;

/** The writes that a command can have affected, and that explanations follow. */
export function recentWritesBefore({ state }: CommandContext, { n, endUs }: TimelineEntry): readonly Operation[] {
  const earlier = operationHistoryOf(state).filter(({ id, status }) => id < n && status !== 'fail');
  const recent = listWrites(state, earlier).slice(-FOLLOWED_WRITES);
  // If a write was still pending when the command ended, its outcome was unknown at that time.
  return recent.map((write) => (write.returnUs > endUs ? { ...write, status: 'unknown' } : write));
}

/** Collects what the history and a traced replay say about a client operation. */
export function* describeOperation(
  context: CommandContext,
  entry: TimelineEntry,
  call: OperationCall,
  end: ReplayEnd,
): Generator<void, OperationToExplain & ObservedRun> {
  const { session, state } = context;
  const { n } = entry;
  const [row, open] = [state.results.get(n), state.open.get(n)];
  const history = operationHistoryOf(state);
  const read = history.find(({ id, effect, status }) => id === n && effect === 'read' && status === 'ok');
  const writes = read === undefined ? [] : writesTo(state, read.key, history).filter(({ callRank }) => callRank < read.returnRank);
  const latestOp = row?.stale === true && read !== undefined ? checkReadStaleness(writes, read).latestOp : undefined;
  const staleWrite = writes.findLast(({ id }) => id === latestOp);
  const source = read === undefined ? undefined : findUnexpectedSource(writes, read);
  const related = [staleWrite?.id ?? findUpdatesMissedBy(state, n).at(-1)?.id, source?.op];
  const isAdministrative = call.kind === 'admin' && row?.txn === undefined && open?.txn === undefined;
  const own = writesOfCommand(state, n, history);
  const mismatch = history.find(({ id, compared }) => id === n && compared === true);
  const written = own[0] ?? mismatch;
  const rivals = written === undefined ? writes : writesTo(state, written.key, history).filter(({ id }) => id < n);
  const recent = rivals.filter(({ id }, i) => i >= rivals.length - FOLLOWED_WRITES || related.includes(id));
  const run = yield* observeRun(context, entry, {
    ...end,
    traceInFull: [entry, ...session.path().filter((other) => related.includes(other.n))],
    writes: isAdministrative ? recentWritesBefore(context, entry) : [...recent, ...own],
    comparesValues: isAdministrative,
  });
  const { facts } = run;
  const isSuspect = ({ id }: Operation): boolean => lifeOf(facts, id)?.stateOn(read?.node ?? 0, facts.after.row) !== 'visible';
  const missed = staleWrite === undefined ? findUpdatesMissedBy(state, n, isSuspect) : [staleWrite];
  const latest = missed.at(-1);
  const missedWrite = latest &&
    read && { ...describeMissedWrite(writes, read, latest, missed), isLost: isLostWrite(session, latest.id, facts) };
  const vanishedWrite = read === undefined || latest !== undefined ? undefined : findVanishedWrite(history, writes, read, facts);
  const outcome = findOutcomeInTrace(run.trace, n);
  const callUs = row?.atUs ?? open?.sinceUs ?? 0;
  return {
    ...run,
    op: n,
    text: session.commandTexts.get(n) ?? '',
    callUs,
    returnUs: row === undefined || outcome === undefined ? undefined : callUs + row.tookUs,
    outcome,
    key: call.key,
    expected: mismatch?.expected,
    missedWrite,
    vanishedWrite,
    source: source ?? (read === undefined ? undefined : findUnacknowledgedIncrements(writes, read, facts)),
    lostUpdate: findLostUpdate(state, n, history),
    writeLost: isLostWrite(session, n, facts),
    inTransaction: row?.txn !== undefined,
    defaults: listDefaultsInEffect(session, entry, latest?.id ?? vanishedWrite?.op),
    diskRecoveries: listDiskRecoveries(session),
    purpose: state.system.operations.find(({ verb }) => verb === call.verb)?.help ?? '',
  };
}

/** Finds a write still in progress that an earlier read returned, if this read returned something certainly older. */
function findUnfinishedWrite(writes: readonly Operation[], earlier: Operation, read: Operation): OperationToExplain['vanishedWrite'] {
  const [seen, ...others] = writes.filter(({ value }) => value === earlier.value);
  if (seen === undefined || others.length > 0 || !isOverwrite(seen) || seen.returnRank < read.callRank) return undefined;
  const sources = writes.filter(({ value }) => value === read.value);
  const isOlder = (read.value === null || sources.length > 0) && sources.every(({ returnRank }) => returnRank < seen.callRank);
  return isOlder ? { op: seen.id, seenBy: earlier.id, isInProgress: true } : undefined;
}

/** Finds an unacknowledged write that an earlier read returned, and that this read's node lacks. */
function findVanishedWrite(
  history: readonly Operation[],
  writes: readonly Operation[],
  read: Operation,
  facts: RunFacts,
): OperationToExplain['vanishedWrite'] {
  const isEarlierRead = ({ effect, status, key, returnRank }: Operation): boolean =>
    effect === 'read' && status === 'ok' && key === read.key && returnRank < read.callRank;
  const earlier = history.findLast(isEarlierRead);
  if (earlier === undefined || deepEqual(earlier.value, read.value)) return undefined;
  const seen = findUnacknowledgedSource(writes, earlier);
  if (seen === undefined) return findUnfinishedWrite(writes, earlier, read);
  const life = lifeOf(facts, seen.op);
  if (life?.firstEffect === undefined || findUnacknowledgedSource(writes, read)?.op === life.write.op) return undefined;
  const isOverwritten = writes.some(({ callRank, value }) => callRank > earlier.callRank && value === read.value);
  const state = life.stateOn(read.node, facts.after.row);
  return isOverwritten || state === 'visible' || state === 'superseded' ? undefined : { op: life.write.op, seenBy: earlier.id };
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
    return { op: id, value, returnUs, earlier };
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
  if (typeof read.value === 'number') return undefined;
  const values: readonly Value[] = Array.isArray(read.value) ? read.value : [read.value];
  const sources = indeterminate.filter(
    ({ value }) =>
      values.filter((found) => found === value).length > writes.filter((other) => other.status === 'ok' && other.value === value).length,
  );
  const source = sources.at(-1);
  const earlier = sources.filter(({ value }) => value !== source?.value).map(({ id }) => id);
  return source && { op: source.id, value: source.value, earlier };
}

/** Finds the increments with an unknown outcome that a counter includes, if they explain its value. */
function findUnacknowledgedIncrements(writes: readonly Operation[], read: Operation, facts: RunFacts): SourceWrite | undefined {
  if (typeof read.value !== 'number') return undefined;
  const hasTakenEffect = ({ id }: Operation): boolean =>
    (lifeOf(facts, id)?.firstEffect?.atUs ?? Number.POSITIVE_INFINITY) <= read.returnUs;
  const applied = writes.filter((write) => write.status === 'unknown' && hasTakenEffect(write));
  const onNode = applied.filter(({ id }) => lifeOf(facts, id)?.stateOn(read.node, facts.after.row) === 'visible');
  const known = writes.filter(({ status }) => status === 'ok');
  const included = [onNode, applied].find((some) => sum([...known, ...some].map(({ value }) => Number(value))) === read.value) ?? [];
  const latest = included.at(-1);
  return latest && { op: latest.id, value: latest.value, earlier: included.slice(0, -1).map(({ id }) => id) };
}

/** The call made by a timeline entry, if it was a client operation. */
export function callOfEntry(context: CommandContext, entry: TimelineEntry): OperationCall | undefined {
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
