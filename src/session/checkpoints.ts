import type { TimelineEntry } from './command.ts';
import type { SessionState } from './state.ts';

const MAX_CHECKPOINTS = 48;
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

  /**
   * Drops one checkpoint. Checkpoints far ahead of the current entry go first, because `redo`
   * replays forward anyway. Otherwise drops the one that leaves the smallest gap relative to its
   * distance, so that short undos stay cheap.
   */
  private evictOne(current: TimelineEntry): void {
    const entries = this.entries;
    const last = entries.length - 1;
    let victim = last;
    if ((entries[last] as TimelineEntry).n - current.n <= MAX_CHECKPOINTS) {
      let minCost = Number.POSITIVE_INFINITY;
      for (let i = 1; i < last; i++) {
        const at = (entries[i] as TimelineEntry).n;
        const gap = (entries[i + 1] as TimelineEntry).n - (entries[i - 1] as TimelineEntry).n;
        const cost = gap / (MAX_CHECKPOINTS + Math.abs(current.n - at));
        if (cost >= minCost) continue;
        minCost = cost;
        victim = i;
      }
    }
    delete (entries[victim] as TimelineEntry).checkpoint;
    entries.splice(victim, 1);
  }
}

/** After this many events, copying the state adds little to what they cost. */
export const eventsWorthACopy = (state: SessionState): number => 6 * copyCost(state);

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
