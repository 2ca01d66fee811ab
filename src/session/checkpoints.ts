import type { TimelineEntry } from './command.ts';
import type { SessionState } from './state.ts';

const MAX_CHECKPOINTS = 48;
/** A checkpoint within this many commands of the current one counts as near it. */
const NEAR_COMMANDS = 48;
/** A checkpoint is due once the events since the last one have cost this many times as much as a copy. */
const WORK_PER_COPY = 6;
/** Fixed cost of parsing, dispatching and answering a command, measured in simulation events. */
const COMMAND_OVERHEAD_EVENTS = 20;

/**
 * Decides which timeline entries keep a snapshot of the state. A snapshot is taken once the events
 * since the last one have cost several times as much as a copy, which bounds both the overhead and
 * the replay needed for undo. Costs are counted rather than timed, so checkpoint placement is
 * deterministic.
 */
export class Checkpoints {
  /** Timeline entries that have a checkpoint, oldest first. */
  private entries: TimelineEntry[] = [];
  private eventsSinceLast = 0;

  /**
   * Takes a checkpoint if enough work has accumulated. `events` is the number of handler calls in
   * the command just run.
   */
  saveIfDue(entry: TimelineEntry, state: SessionState, events: number): void {
    this.eventsSinceLast += events + COMMAND_OVERHEAD_EVENTS;
    if (this.eventsSinceLast < eventsWorthACopy(state)) return;
    this.save(entry, state);
  }

  save(entry: TimelineEntry, state: SessionState): void {
    if (entry.checkpoint !== undefined) return;
    this.eventsSinceLast = 0;
    entry.checkpoint = state.copy();

    // A replay may save an entry that is older than others, so insert it in order.
    let at = this.entries.length;
    while (at > 0 && (this.entries[at - 1] as TimelineEntry).n > entry.n) at--;
    this.entries.splice(at, 0, entry);
    if (this.entries.length > MAX_CHECKPOINTS) this.evictOne(entry);
  }

  /**
   * Removes a checkpoint and transfers ownership to the caller, so that repeated undos cost one
   * copy each instead of two.
   */
  take(entry: TimelineEntry): SessionState | undefined {
    const state = entry.checkpoint;
    delete entry.checkpoint;
    const at = this.entries.indexOf(entry);
    if (at >= 0) this.entries.splice(at, 1);
    return state;
  }

  /** Drops one checkpoint. Those far ahead of the current entry go first, because `redo` replays forward anyway. */
  private evictOne(current: TimelineEntry): void {
    const { entries } = this;
    const last = entries.length - 1;
    const isLastFarAhead = (entries[last] as TimelineEntry).n - current.n > NEAR_COMMANDS;
    const victim = isLastFarAhead ? last : this.findLeastUseful(current);
    delete (entries[victim] as TimelineEntry).checkpoint;
    entries.splice(victim, 1);
  }

  /**
   * The index of the checkpoint, other than the first and the last, whose removal leaves the smallest gap relative to
   * its distance from `current`. That keeps checkpoints dense nearby, so that short undos stay cheap.
   */
  private findLeastUseful(current: TimelineEntry): number {
    const commandAt = (i: number): number => (this.entries[i] as TimelineEntry).n;
    const last = this.entries.length - 1;
    let leastUseful = last;
    let minRelativeGap = Number.POSITIVE_INFINITY;
    for (let i = 1; i < last; i++) {
      const gap = commandAt(i + 1) - commandAt(i - 1);
      const distance = Math.abs(current.n - commandAt(i));
      const relativeGap = gap / (NEAR_COMMANDS + distance);
      if (relativeGap >= minRelativeGap) continue;
      minRelativeGap = relativeGap;
      leastUseful = i;
    }
    return leastUseful;
  }
}

/** After this many events, copying the state adds little to what they cost. */
export const eventsWorthACopy = (state: SessionState): number => WORK_PER_COPY * copyCost(state);

/**
 * Estimated cost of copying the state, in handler calls. Containers are copied and their elements
 * shared. The weights were measured; only their ratios matter.
 */
function copyCost(state: SessionState): number {
  const { world } = state;
  const processes = world.machines.flatMap((machine) => machine.processes);
  const entries = processes.reduce((sum, { disk }) => sum + disk.length, 0) + state.history.length;
  return (
    10 * (processes.length + world.clients.length) +
    entries / 50 +
    world.queue.length / 2 +
    world.network.blocked.length / 20
  );
}
