import { SharedList } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import type { Disk } from '../../sim/disk.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { replayWal } from './durability.ts';
import { nodesThatVoted, nodesWithEntry, votersSelfFirst } from './follower-progress.ts';
import { emptyLog, entryAt, lastIndex } from './log.ts';
import {
  GRANTED,
  type RaftEffects,
  type RaftEntry,
  type RaftEnv,
  type RaftLog,
  type RaftRecord,
  type RaftSnapshot,
  type RaftState,
} from './types.ts';

// What Raft tells `why` and the pictures. Nothing here changes a run.
//
// The `trace…` functions record reasons and waits. A wait says that an operation needs `need` responses from the nodes
// in `of`, and so far has those in `have`: for a write that only leader a has flushed, 2 of [a, b, c], with [a].
// `readLog` serves `System.probeCopy`, which asks what a node has of a write even while the node is down.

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
  const lacksOnlyOwnFlush = have.length >= need && !have.includes(self);
  if (lacksOnlyOwnFlush) effects.awaits?.(op, { need: 1, of: [self], have: [], what: 'its own disk flush' });
  else effects.awaits?.(op, { need, of: votersSelfFirst(raft, self), have, what });
}

/** Records how many votes a node that is campaigning has, for an operation that needs a leader. */
export function traceElectionWait(raft: RaftState, effects: Pick<RaftEffects, 'awaits'>, op: OpId): void {
  const { role, voters } = raft;
  if (role !== 'candidate' && role !== 'pre-candidate') return;
  effects.awaits?.(op, {
    need: majoritySize(voters.length),
    of: voters,
    have: nodesThatVoted(raft, GRANTED),
    what: role === 'candidate' ? 'votes' : 'pre-votes',
    isElection: true,
  });
}

/**
 * Records the client writes that a leader has appended in this handler. The entry is the write's version, by which
 * `probeCopy` later looks for it. A host calls this before `persistAndSend`, while the new entries are still unsaved.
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

function replayStoredLog(records: readonly RaftRecord[]): StoredLog {
  const { snapshot, entries, state } = replayWal(records);
  const log = emptyLog(snapshot?.index, snapshot?.term);
  log.entries = new SharedList(entries.slice());
  const commit = Math.max(log.base, Math.min(state.commit, lastIndex(log)));
  return { snapshot, log, commit };
}

const storedLogCache = new WeakMap<Disk<RaftRecord>, { lastRecord: RaftRecord | undefined; stored: StoredLog }>();

/** `replayStoredLog`, cached because probes ask after every event. An unchanged disk gives the same object. */
export function readLog(disk: Disk<RaftRecord>): StoredLog {
  const lastRecord = disk.records.at(-1);
  const cached = storedLogCache.get(disk);
  if (cached !== undefined && cached.lastRecord === lastRecord) return cached.stored;

  const stored = replayStoredLog(disk.records);
  storedLogCache.set(disk, { lastRecord, stored });
  return stored;
}
