import { deepEqual } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import { contains, isOverwrite } from '../../history/missing-updates.ts';
import type { Operation } from '../../history/operation.ts';
import { checkReadStaleness } from '../../history/stale-read.ts';
import type { SessionInternals } from '../../session/command.ts';
import { findUpdatesMissedBy, writesTo } from '../../session/missed-writes.ts';
import type { SessionState } from '../../session/state.ts';
import type { MissedWrite, OperationToExplain, Reading } from '../../why/index.ts';
import { readingOf, sourcesOf } from '../../why/index.ts';
import type { ObservedRun } from './observe-run.ts';

/** How many older writes of the value read are followed too. */
const FOLLOWED_CANDIDATES = 3;

/** What the history says about a successful read, before any replay. */
interface HistoryOfRead {
  readonly read: Operation;
  /** The previous read of the key. */
  readonly earlier: Operation | undefined;
  /** The writes to the key that began before the read ended. */
  readonly writes: readonly Operation[];
  /** The write that a read of a register missed. */
  readonly staleWrite: Operation | undefined;
  readonly lacksWrite: boolean;
  /** The key's last write, if another client made it in a transaction that it never tried to commit. */
  readonly uncommitted: Operation | undefined;
  readonly isUnwritten: boolean;
  /** The writes to trace, and those to follow, however old they are. */
  readonly toTrace: readonly OpId[];
  readonly toFollow: readonly OpId[];
}

export type ReadFindings = Pick<
  OperationToExplain,
  'reading' | 'isUnwritten' | 'lacksUnknownUpdate' | 'missedWrite' | 'vanishedWrite' | 'uncommittedWrite'
>;

/** `statements` is the history with each transaction replaced by its parts. */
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
  const candidates = writes.filter(({ value, status }) => status !== 'fail' && contains(read.value, value));
  const toTrace = [lacking, candidates.findLast(({ status }) => status === 'unknown')].flatMap(
    (write) => write?.id ?? [],
  );
  const isEarlierWrite = ({ key, effect, status, id }: Operation): boolean =>
    key === read.key && effect !== 'read' && status === 'ok' && id < n;
  const last = statements.findLast(isEarlierWrite);
  const isListed = writes.some(({ id, statement = id }) => statement === last?.id || id > (last?.id ?? 0));
  return {
    read,
    uncommitted: isListed || last?.client === read.client ? undefined : last,
    earlier: history.findLast((other) => isRead(other) && other.key === read.key && other.returnRank < read.callRank),
    writes,
    staleWrite,
    lacksWrite: lacking !== undefined,
    isUnwritten:
      read.value === null &&
      !statements.some(
        ({ key, effect, callRank }) => key === read.key && effect !== 'read' && callRank < read.returnRank,
      ),
    toTrace,
    toFollow: [...toTrace, ...candidates.slice(-FOLLOWED_CANDIDATES).map(({ id }) => id)],
  };
}

/** Adds what the replay has shown: the read's source, and the write that it missed. */
export function describeRead(session: SessionInternals, known: HistoryOfRead, run: ObservedRun): ReadFindings {
  const { read, earlier, writes, staleWrite, lacksWrite, isUnwritten } = known;
  const reading = readingOf(run.facts, run.trace, read.id);
  const states = [...(reading?.states ?? [])];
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
      lacksUnknownUpdate: lacksWrite && !writes.every((write) => write.status !== 'ok' || isIncluded(write)),
      uncommittedWrite: known.uncommitted?.id,
      vanishedWrite: earlier && findVanishedWrite(run, writes, earlier, read),
    };
  return {
    reading,
    missedWrite: { ...describeMissedWrite(latest, missed, reading), isLost: run.lostOps.includes(latest.id) },
  };
}

/** Finds an unacknowledged write that an earlier read returned, if this read returned only older data. */
function findVanishedWrite(
  { facts, trace }: ObservedRun,
  writes: readonly Operation[],
  earlier: Operation,
  read: Operation,
): OperationToExplain['vanishedWrite'] {
  const reading = readingOf(facts, trace, read.id);
  if (reading === undefined || deepEqual(earlier.value, read.value)) return undefined;
  const gone = sourcesOf(readingOf(facts, trace, earlier.id)).findLast(
    (life) => (reading.states.get(life) ?? 'stored') === 'stored',
  );
  const seen = writes.find(({ id }) => id === gone?.write.op);
  const sources = sourcesOf(reading);
  const isOlder =
    (read.value === null || sources.length > 0) &&
    sources.every(({ write }) => !write.isOverwrite || write.op < (seen?.id ?? 0));
  if (seen === undefined || !isOlder || (seen.status === 'ok' && seen.returnRank < read.callRank)) return undefined;
  return { op: seen.id, seenBy: earlier.id, isInProgress: seen.status === 'ok' || seen.pending === true };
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
