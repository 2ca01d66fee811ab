import type { MachineId } from '../../../src/core/ids.ts';
import { replayWal } from '../../../src/protocols/raft/durability.ts';
import type { RaftEntry, RaftRecord } from '../../../src/protocols/raft/types.ts';
import type { RaftTestCluster } from './test-cluster.ts';

/**
 * Checks the safety properties in figure 3 of the Raft paper. It remembers earlier observations, so
 * it also detects violations over time, such as a committed entry being replaced.
 */
export class RaftSafetyMonitor {
  readonly violations: string[] = [];
  private readonly leaders = new Map<number, MachineId>();
  /** For each (index, term), the entry's operation and the preceding entry's term. */
  private readonly entries = new Map<string, string>();
  private readonly committed = new Map<number, { term: number; description: string; inTerm: number }>();
  private readonly states = new Map<number, string>();

  check(cluster: RaftTestCluster): void {
    for (let machineId = 0; machineId < cluster.world.size; machineId++) this.checkNode(cluster, machineId);
    for (let machineId = 0; machineId < cluster.world.size; machineId++)
      this.checkLeaderCompleteness(cluster, machineId);
  }

  private report(description: string): void {
    if (!this.violations.includes(description)) this.violations.push(description);
  }

  private checkNode(cluster: RaftTestCluster, machineId: MachineId): void {
    const memory = cluster.memory(machineId);
    const disk = cluster.world.machines[machineId]?.process('etcd').disk.records as RaftRecord[];
    if (memory === undefined) {
      const { entries, snapshot } = replayWal(disk);
      this.checkLogMatching(entries, snapshot?.term ?? 0);
      return;
    }
    const { raft, store } = memory;
    if (raft.role === 'leader') {
      const other = this.leaders.get(raft.term);
      if (other !== undefined && other !== machineId) this.report('election safety: two leaders in one term');
      this.leaders.set(raft.term, machineId);
    }
    const { items } = raft.log.entries;
    this.checkLogMatching(items, raft.log.baseTerm);
    for (const entry of items) {
      if (entry.index > raft.commit) break;
      const known = this.committed.get(entry.index);
      const description = nameOf(entry);
      if (known === undefined) this.committed.set(entry.index, { term: entry.term, description, inTerm: raft.term });
      else if (known.term !== entry.term || known.description !== description)
        this.report('state machine safety: two entries committed at one index');
    }
    const state = JSON.stringify([store.rev, [...store.keys.map].sort(([a], [b]) => (a < b ? -1 : 1))]);
    const known = this.states.get(raft.applied);
    if (known === undefined) this.states.set(raft.applied, state);
    else if (known !== state) this.report('state machine safety: two states after the same entry');
  }

  private checkLogMatching(entries: readonly RaftEntry[], baseTerm: number): void {
    let previousTerm = baseTerm;
    for (const entry of entries) {
      const id = `${entry.index} ${entry.term}`;
      const description = `${nameOf(entry)} after ${previousTerm}`;
      const known = this.entries.get(id);
      if (known === undefined) this.entries.set(id, description);
      else if (known !== description) this.report('log matching: one index and term, two histories');
      previousTerm = entry.term;
    }
  }

  /** A leader has every entry that was committed in an earlier term. */
  private checkLeaderCompleteness(cluster: RaftTestCluster, machineId: MachineId): void {
    const raft = cluster.memory(machineId)?.raft;
    if (raft?.role !== 'leader') return;
    for (const [index, known] of this.committed) {
      if (index <= raft.log.base || known.inTerm >= raft.term) continue;
      const entry = raft.log.entries.items[index - raft.log.base - 1];
      if (entry === undefined || entry.term !== known.term)
        this.report('leader completeness: a leader lacks a committed entry');
    }
  }
}

function nameOf(entry: RaftEntry): string {
  return entry.command === null ? 'empty' : `#${entry.op}`;
}
