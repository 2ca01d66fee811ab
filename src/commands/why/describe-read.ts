import { deepEqual } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import { contains, isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { checkReadStaleness } from '../../history/stale-read.ts';
import type { SessionInternals } from '../../session/command.ts';
import { findUpdatesMissedBy, type Write, writesTo } from '../../session/missed-writes.ts';
import type { SessionState } from '../../session/state.ts';
import type { MissedWrite, OperationToExplain, Reading } from '../../why/index.ts';
import { readingOf, sourcesOf } from '../../why/index.ts';
import type { ObservedRun } from './observe-run.ts';
import { isUnapplied } from './unseen-writes.ts';

// Finds the write that a successful read missed, in two steps. `findRead` asks the history: if `set x 2` was
// acknowledged before `read x` returned 1, the read is stale. It also chooses the writes that the replay must follow
// (see observe-run.ts). After the replay, `describeRead` checks that against the read's recorded sources, which are
// the writes that made up its value.
//
// A rank is the position of an invocation (`callRank`) or a result (`returnRank`) in the history. A `Reading` is the
// replay's record of a read. Its `states` say what the answering data had of each followed write, which is `visible` if
// the value reflects it.

/** How many older writes of the value read are followed too. */
const FOLLOWED_CANDIDATES = 3;

/** What the history says about a successful read, before any replay. */
export interface HistoryOfRead {
  readonly read: Operation;
  /** The previous read of the key. */
  readonly earlier: Operation | undefined;
  /** The writes to the key that began before the read ended. */
  readonly writes: readonly Operation[];
  /** The write that a read of a register missed. */
  readonly staleWrite: Operation | undefined;
  /** True if it missed that write, or an update of a counter, set or list. */
  readonly lacksWrite: boolean;
  /** The key's last write, if another client made it in a transaction that it never tried to commit. */
  readonly uncommitted: Operation | undefined;
  /** True if it found nothing, and no command had tried to write the key. */
  readonly isUnwritten: boolean;
  /** The writes whose messages are traced in full: the missed one, and an unacknowledged one that it may have returned. */
  readonly toTrace: readonly OpId[];
  /** The writes whose copies are followed, however old they are: those, and the latest with the value that was read. */
  readonly toFollow: readonly OpId[];
}

export type ReadFindings = Pick<
  OperationToExplain,
  'reading' | 'isUnwritten' | 'lacksUnknownUpdate' | 'missedWrite' | 'vanishedWrite' | 'uncommittedWrite'
>;

/** Undefined unless command `n` is a successful read. `statements` is the history with transactions split into parts. */
export function findRead(
  state: SessionState,
  n: number,
  history: readonly Operation[],
  statements: readonly Operation[],
): HistoryOfRead | undefined {
  const isRead = ({ effect, status }: Operation): boolean => effect === 'read' && status === 'ok';
  const read = statements.find((operation) => operation.id === n && isRead(operation));
  if (read === undefined) return undefined;

  const writes = writesTo(state, read.key, history).filter(({ callRank }) => callRank < read.returnRank);
  const latestOp = state.results.get(n)?.stale === true ? checkReadStaleness(writes, read).latestOp : undefined;
  const staleWrite = writes.findLast(({ id }) => id === latestOp);
  const lacking = staleWrite ?? findUpdatesMissedBy(state, n).at(-1);

  // Equal values only select the writes to follow. The replay shows which of them was read.
  const possibleSources = writes.filter(({ value, status }) => status !== 'fail' && contains(read.value, value));
  const unacknowledgedSource = possibleSources.findLast(({ status }) => status === 'unknown');
  const toTrace = [lacking, unacknowledgedSource].flatMap((write) => write?.id ?? []);

  const triedToWrite = ({ key, effect, callRank }: Operation): boolean =>
    key === read.key && effect !== 'read' && callRank < read.returnRank;
  return {
    read,
    uncommitted: findUncommittedWrite(state, read, writes, statements),
    earlier: history.findLast((other) => isRead(other) && other.key === read.key && other.returnRank < read.callRank),
    writes,
    staleWrite,
    lacksWrite: lacking !== undefined,
    isUnwritten: read.value === null && !statements.some(triedToWrite),
    toTrace,
    toFollow: [...toTrace, ...possibleSources.slice(-FOLLOWED_CANDIDATES).map(({ id }) => id)],
  };
}

/** See `HistoryOfRead.uncommitted`. A transaction's statements are among the `writes` only from its `commit` on. */
function findUncommittedWrite(
  { transactions }: SessionState,
  read: Operation,
  writes: readonly Write[],
  statements: readonly Operation[],
): Operation | undefined {
  // In the history, a transaction fails when its server stops. Here, its statements count as their client saw them.
  const open = [...transactions.map.values()].flatMap(({ parts = [] }) => parts);
  const last = statements
    .map((statement) => open.find(({ id }) => id === statement.id) ?? statement)
    .findLast(
      ({ key, effect, status, id }) => key === read.key && effect !== 'read' && status === 'ok' && id < read.id,
    );
  if (last === undefined || last.client === read.client) return undefined;
  // For a write in a transaction, `id` is the number of the commit, and `statement` that of the command which made it.
  const isCommittedOrReplaced = writes.some(({ id, statement = id }) => statement === last.id || id > last.id);
  return isCommittedOrReplaced ? undefined : last;
}

/** Adds what the replay has shown: the read's source, and the write that it missed. */
export function describeRead(session: SessionInternals, known: HistoryOfRead, run: ObservedRun): ReadFindings {
  const { read, earlier, writes, staleWrite, lacksWrite, isUnwritten } = known;
  const reading = readingOf(run.facts, run.trace, read.id);
  const states = [...(reading?.states ?? [])];
  // A write that was not followed is neither included nor absent.
  const isIncluded = ({ id }: Operation): boolean =>
    states.some(([{ write }, state]) => write.op === id && state === 'visible');
  const isAbsent = ({ id }: Operation): boolean =>
    states.some(([{ write }, state]) => write.op === id && state !== 'visible');

  // A sum only suggests which increments are missing, so the recorded source overrules it.
  const isCounter =
    typeof read.value === 'number' || writes.some(({ effect, value }) => effect === 'add' && typeof value === 'number');
  const suggested = staleWrite === undefined ? findUpdatesMissedBy(session.state, read.id, isAbsent) : [staleWrite];
  const missed = suggested.filter((write) => write === staleWrite || !isCounter || !isIncluded(write));

  const latest = missed.at(-1);
  if (latest === undefined)
    return {
      reading,
      isUnwritten,
      // The history shows that an update is missing, but the replay has not confirmed which.
      lacksUnknownUpdate: lacksWrite && !writes.every((write) => write.status !== 'ok' || isIncluded(write)),
      uncommittedWrite: known.uncommitted?.id,
      vanishedWrite: earlier && findVanishedWrite(run, writes, earlier, read),
    };
  return {
    reading,
    missedWrite: { ...describeMissedWrite(latest, missed, reading), isLost: run.lostOps.includes(latest.id) },
  };
}

/**
 * Finds an unacknowledged write that an earlier read returned, if this read returned only older data. For example,
 * `set x 2` times out, one read returns 2, and the next returns 1. That read is not stale, as 2 was never acknowledged.
 */
function findVanishedWrite(
  { facts, trace }: ObservedRun,
  writes: readonly Operation[],
  earlier: Operation,
  read: Operation,
): OperationToExplain['vanishedWrite'] {
  const reading = readingOf(facts, trace, read.id);
  if (reading === undefined || deepEqual(earlier.value, read.value)) return undefined;

  const earlierSources = sourcesOf(readingOf(facts, trace, earlier.id));
  const gone = earlierSources.findLast((life) => isUnapplied(reading.states.get(life)));
  const vanished = writes.find(({ id }) => id === gone?.write.op);
  if (vanished === undefined) return undefined;
  const wasAcknowledgedBefore = vanished.status === 'ok' && vanished.returnRank < read.callRank;
  if (wasAcknowledgedBefore) return undefined;

  const sources = sourcesOf(reading);
  const areSourcesKnown = read.value === null || sources.length > 0;
  const hasLaterOverwrite = sources.some(({ write }) => write.isOverwrite && write.op >= vanished.id);
  if (!areSourcesKnown || hasLaterOverwrite) return undefined;
  return { op: vanished.id, seenBy: earlier.id, isInProgress: vanished.status === 'ok' || vanished.pending === true };
}

/** Describes the latest of the writes that a read missed. */
function describeMissedWrite(
  write: Operation,
  missed: readonly Operation[],
  reading: Reading | undefined,
): MissedWrite {
  const { id: op, value, effect, returnUs } = write;
  const isRemoval = value === null || effect === 'remove';
  if (isOverwrite(write)) return { op, isRemoval, returnUs, observedOp: sourcesOf(reading).at(-1)?.write.op };
  return { op, isRemoval, returnUs, earlier: [...new Set(missed.map(({ id }) => id))].filter((id) => id !== op) };
}
