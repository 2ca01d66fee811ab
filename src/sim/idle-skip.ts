import type { Machine, ProcessInstance } from './entities.ts';
import { hasPendingReset } from './network/calls.ts';
import { hasPendingRetransmit } from './network/connections.ts';
import { isReachable } from './network/route.ts';
import type { World } from './world.ts';

// Tells whether a cluster has work left, and skips time if it has none. `settle` and `wait` use both.
//
// Background work, such as heartbeats, repeats every `program.periodUs`. If nothing else is going on, `wait 1h` need
// not simulate it all: the clock and the background events are moved forward together, by a whole number of periods.
//
// Processes report three kinds of work (see process.ts). Pending work, such as an election, and being busy both prevent
// a skip. Scheduled work waits for a one-shot timer, so the time until then can be skipped.

/** The processes that are up and not paused. */
function runningProcesses(world: World): readonly ProcessInstance[] {
  const all: ProcessInstance[] = [];
  for (const machine of world.machines)
    if (!machine.paused) for (const process of machine.processes) if (process.up) all.push(process);
  return all;
}

/**
 * Names some unfinished work, or returns undefined if the cluster is quiescent: no operation is
 * open, no data is in flight, and no server has pending work such as an election or a handoff.
 */
export function findPendingWork(world: World): string | undefined {
  return world.open.size > 0 ? 'an operation' : findClusterWork(world);
}

function findClusterWork(world: World): string | undefined {
  return findNetworkWork(world) ?? findProcessWork(world, runningProcesses(world))?.work;
}

/**
 * Returns a check for pending work that is cheap to repeat: it first asks the process that had some
 * last time, which usually still has.
 */
export function createPendingWorkCheck(world: World): () => boolean {
  let lastWithWork: ProcessInstance | undefined;
  return () => {
    if (world.open.size > 0 || findNetworkWork(world) !== undefined) return true;

    let candidates = runningProcesses(world);
    if (lastWithWork !== undefined && candidates.includes(lastWithWork)) candidates = [lastWithWork, ...candidates];
    lastWithWork = findProcessWork(world, candidates)?.process;
    return lastWithWork !== undefined;
  };
}

function findNetworkWork(world: World): string | undefined {
  if (world.pending > 0) return 'data in flight';
  if (hasPendingRetransmit(world)) return 'a reconnection';
  // A node that has just reconnected does not yet know what it missed.
  return world.nowUs < faultDetectionDeadlineUs(world) ? 'detection of a recent change' : undefined;
}

function findProcessWork(
  world: World,
  processes: readonly ProcessInstance[],
): { readonly process: ProcessInstance; readonly work: string } | undefined {
  for (const process of processes) {
    const { spec } = process.kind;
    const work = spec.process.pendingWork?.(
      world.contextFor(process),
      process.memory,
      (peer, from = process.self, name) => isReachable(world, from, peer, name),
    );
    if (work !== undefined) return { process, work };
  }
  return undefined;
}

/** Describes work that will start when a timer fires, or returns undefined if there is none. */
export function findScheduledWork(world: World): string | undefined {
  for (const process of runningProcesses(world)) {
    const work = process.kind.spec.process.scheduledWork?.(world.contextFor(process), process.memory);
    if (work !== undefined) return work;
  }
  return hasPendingReset(world) ? 'the reset of a half-open connection' : undefined;
}

const MAX_DETECTION_US = 2_000_000;

/** The end of the grace period after the last fault or repair. Until then the cluster is not quiescent. */
export const faultDetectionDeadlineUs = (world: World): number =>
  world.changedUs + Math.min(world.program.periodUs, MAX_DETECTION_US);

/**
 * Advances the clock towards `limitUs` by whole periods in which only background work would run,
 * stopping before the next one-shot timer. This is safe in a quiescent cluster: heartbeats have
 * their own random streams, and failure detectors use `activeUs`, which excludes skipped time.
 * Returns the microseconds skipped, possibly 0.
 */
export function skipIdleTime(world: World, limitUs: number): number {
  return world.open.size > 0 ? 0 : skipBlockedTime(world, limitUs);
}

/** The quiescence check visits every server, which is not worthwhile for a wait of fewer periods than this. */
const MIN_PERIODS_TO_CHECK = 4;

/** Like `skipIdleTime`, but also while operations are open. They must be waiting for something other than time. */
export function skipBlockedTime(world: World, limitUs: number): number {
  const { periodUs } = world.program;
  if (limitUs - world.nowUs < MIN_PERIODS_TO_CHECK * periodUs) return 0;
  if (!arePeriodsAlike(world)) return 0;
  if (world.machines.some((machine) => isBusy(world, machine))) return 0;
  if (findClusterWork(world) !== undefined) return 0;

  let untilUs = limitUs;
  for (const event of world.queue.heap) if (!event.background) untilUs = Math.min(untilUs, event.at);
  // The last whole period before `untilUs` is simulated.
  const periods = Math.floor((untilUs - world.nowUs) / periodUs) - 1;
  if (periods <= 0) return 0;

  const deltaUs = periods * periodUs;
  advanceClock(world, deltaUs);
  return deltaUs;
}

/** Moves the clock forward, and with it the background events. */
function advanceClock(world: World, deltaUs: number): void {
  for (const event of world.queue.heap) if (event.background) event.at += deltaUs;
  world.queue.rebuild();
  for (let from = 0; from < world.network.size; from++) world.network.postponeArrivals(from, world.nowUs, deltaUs);
  for (const machine of world.machines) if (!machine.paused) machine.skippedUs += deltaUs;
  world.nowUs += deltaUs;
}

/**
 * With clock drift or random packet loss, periods differ and every event must be simulated. A pause does not prevent
 * a skip: the paused process misses only heartbeats, which would be stale by the time it resumed.
 */
export function arePeriodsAlike({ network, machines }: World): boolean {
  return (
    !network.rules.some((rule) => rule.kind === 'loss' && rule.share > 0) && machines.every(({ rate }) => rate === 1)
  );
}

/** True if periodic work still changes the state of one of the machine's processes. */
export function isBusy(world: World, { paused, processes }: Machine): boolean {
  if (paused) return false;
  return processes.some(
    (process) =>
      process.up &&
      process.process.busy?.(world.contextFor(process), process.memory, (peer) =>
        isReachable(world, process.self, peer),
      ),
  );
}
