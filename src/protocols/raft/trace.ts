import { SharedList } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { Disk } from '../../sim/disk.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { replayWal } from './durability.ts';
import { nodesWithEntry, votersSelfFirst } from './follower-progress.ts';
import { emptyLog, entryAt, lastIndex } from './log.ts';
import type { RaftEffects, RaftEntry, RaftEnv, RaftLog, RaftRecord, RaftSnapshot, RaftState } from './types.ts';

/** Records a reason in the trace of `op` without changing the current operation. */
export function traceForOp(effects: RaftEffects, op: OpId, rule: ExplanationRule, facts: RuleFacts): void {
  if (effects.because !== undefined) effects.withOp(op, effects.because, rule, facts);
}

/** Records a leader's wait for an entry to commit, which takes a majority that includes itself. */
export function traceCommitWait(
  { self }: RaftEnv,
  raft: RaftState,
  effects: RaftEffects,
  op: OpId,
  index: number,
  what: string,
): void {
  const need = majoritySize(raft.voters.length);
  const have = nodesWithEntry(raft, index);
  if (have.length >= need && !have.includes(self))
    effects.awaits?.(op, { need: 1, of: [self], have: [], what: 'its own disk flush' });
  else effects.awaits?.(op, { need, of: votersSelfFirst(raft, self), have, what });
}

/**
 * Records the client writes that a leader has appended in this handler, each with its entry as its
 * version. A host calls it before `persistAndSend`.
 */
export function traceAppendedWrites(
  raft: RaftState,
  effects: RaftEffects,
  isClientWrite: (command: object) => boolean,
): void {
  if (raft.role !== 'leader') return;
  for (let i = raft.savedIndex + 1; i <= lastIndex(raft.log); i++) {
    const entry = entryAt(raft.log, i) as RaftEntry;
    if (entry.command !== null && isClientWrite(entry.command)) effects.wrote?.(entry.op, entry);
  }
}

/** The log and commit index that a restart would find. */
export interface StoredLog {
  readonly snapshot: RaftSnapshot | undefined;
  readonly log: RaftLog;
  readonly commit: number;
}

const storedLogs = new WeakMap<Disk<RaftRecord>, StoredLog & { readonly lastRecord: RaftRecord | undefined }>();

/** Returns the same object for as long as the disk is unchanged, since probes ask after every event. */
export function readLog(disk: Disk<RaftRecord>): StoredLog {
  const lastRecord = disk.records.at(-1);
  const known = storedLogs.get(disk);
  if (known !== undefined && known.lastRecord === lastRecord) return known;
  const { snapshot, entries, state } = replayWal(disk.records);
  const log = { ...emptyLog(snapshot?.index, snapshot?.term), entries: new SharedList(entries.slice()) };
  const stored = { snapshot, log, commit: Math.max(log.base, Math.min(state.commit, lastIndex(log))), lastRecord };
  storedLogs.set(disk, stored);
  return stored;
}

/** Records how many votes a node that is campaigning has, for an operation that needs a leader. */
export function traceElectionWait(
  { role, votes, voters }: RaftState,
  effects: Pick<RaftEffects, 'awaits'>,
  op: OpId,
): void {
  if (role !== 'candidate' && role !== 'pre-candidate') return;
  effects.awaits?.(op, {
    need: majoritySize(voters.length),
    of: voters,
    have: votes.flatMap((vote, machineId) => (vote === 1 ? [machineId] : [])),
    what: role === 'candidate' ? 'votes' : 'pre-votes',
    isElection: true,
  });
}
