import type { Machine, SimEvent } from './entities.ts';
import { arePeriodsAlike, findPendingWork, isBusy, skipIdleTime } from './idle-skip.ts';
import type { World } from './world.ts';

// Skips idle time during one command, either on all machines (idle-skip.ts) or on one side of a partition.
//
// Suppose that a Kubernetes worker is cut off. It is `busy` for minutes, so the clock cannot jump, but the other side
// only repeats its background work. That side's events can instead be postponed, one period at a time. The session runs
// the world until `nextCheckUs` and calls `skipIdleSide`, again and again:
//
//   first call    finds the idle side, and notes how many random numbers it has drawn; one period is then simulated
//   second call   learns from the difference how many it draws per period, and skips a period
//   later calls   skip one more period each
//
// Each skip advances the side's random streams by that many draws, so later latencies are the same as without it.

/** How many random numbers a machine has drawn from each of its streams. */
interface MachineDraws {
  /** For the links that lead from it, as in `Network.drawsFrom`. */
  readonly links: readonly number[];
  /** For each of its processes, as in `ProcessInstance.draws`. */
  readonly processes: readonly (readonly number[])[];
}

/** The draws of the idle side, machine by machine. */
interface Measurement {
  readonly atStart: readonly MachineDraws[];
  /** Set once the measured period is over. */
  perPeriod?: readonly MachineDraws[];
}

export class IdleSkipper {
  /** When to call `skipIdleSide`. Infinite if only the whole cluster can be skipped. */
  nextCheckUs: number;
  private readonly world: World;
  private readonly limitUs: number;
  /** The machines that have been busy, and those that they can reach. It only grows. */
  private readonly busySide = new Set<Machine>();
  private measurement: Measurement | undefined;

  constructor(world: World, limitUs: number) {
    this.world = world;
    this.limitUs = limitUs;
    const applies = world.program.skipsIdleSide === true && world.network.hasRules && arePeriodsAlike(world);
    this.nextCheckUs = applies ? world.nowUs : Number.POSITIVE_INFINITY;
  }

  /** Skips time on all machines if they are idle. Returns false if they are not. */
  skipAll(): boolean {
    const skippedUs = skipIdleTime(this.world, this.limitUs);
    this.nextCheckUs += skippedUs;
    return skippedUs > 0;
  }

  /** Postpones the idle side's events by one period, if it has nothing else to do in that time. */
  skipIdleSide(): void {
    const { nowUs, program } = this.world;
    const idle = this.findIdleSide(nowUs + program.periodUs);
    if (idle.length === 0) {
      // Checking after a whole period could meet the same briefly pending work every time. A third of one does not.
      this.nextCheckUs = nowUs + Math.ceil(program.periodUs / 3);
      this.measurement = undefined;
      return;
    }

    this.nextCheckUs = nowUs + program.periodUs;
    const { measurement } = this;
    // The idle side can only shrink, so if it has the same size, it has the same machines.
    if (measurement === undefined || measurement.atStart.length !== idle.length) {
      this.measurement = { atStart: this.drawsOf(idle) };
      return;
    }

    measurement.perPeriod ??= this.drawsOf(idle).map((now, i) =>
      drawsSince(measurement.atStart[i] as MachineDraws, now),
    );
    this.skipPeriod(idle, measurement.perPeriod);
  }

  /** The machines that no busy machine can reach. Empty unless all their work until `untilUs` is background work. */
  private findIdleSide(untilUs: number): readonly Machine[] {
    const { world, busySide } = this;
    for (const machine of world.machines) if (isBusy(world, machine)) busySide.add(machine);
    if (busySide.size === 0 || untilUs > this.limitUs) return [];

    // The outer loop also visits the machines that the inner one adds.
    for (const from of busySide)
      for (const to of world.machines) if (world.network.areConnected(from.self, to.self)) busySide.add(to);
    const idle = world.machines.filter((machine) => !busySide.has(machine));
    if (idle.length === 0) return [];

    const staysOnBusySide = ({ from, to }: SimEvent): boolean => busySide.has(from.machine) && busySide.has(to.machine);
    const preventsSkip = (event: SimEvent): boolean =>
      !event.background && event.at <= untilUs && !staysOnBusySide(event);
    if (world.queue.heap.some(preventsSkip)) return [];

    // No new work can have arisen on a side that has not run since it was last checked.
    const wasSkipped = this.measurement?.perPeriod !== undefined;
    return wasSkipped || findPendingWork(world) === undefined ? idle : [];
  }

  private drawsOf(machines: readonly Machine[]): readonly MachineDraws[] {
    return machines.map(({ networkIndex, processes }) => ({
      links: this.world.network.drawsFrom(networkIndex),
      processes: processes.map(({ draws }) => draws),
    }));
  }

  private skipPeriod(idle: readonly Machine[], perPeriod: readonly MachineDraws[]): void {
    const { queue, network, program, nowUs } = this.world;
    for (const event of queue.heap)
      if (event.background && idle.includes(event.to.machine)) event.at += program.periodUs;
    queue.rebuild();

    for (const [i, machine] of idle.entries()) {
      const draws = perPeriod[i] as MachineDraws;
      network.postponeArrivals(machine.networkIndex, nowUs, program.periodUs);
      network.skipDraws(machine.networkIndex, draws.links);
      for (const [j, process] of machine.processes.entries()) process.skipDraws(draws.processes[j] ?? []);
      if (!machine.paused) machine.skippedUs += program.periodUs;
    }
  }
}

function drawsSince(start: MachineDraws, now: MachineDraws): MachineDraws {
  const subtract = (counts: readonly number[], earlier: readonly number[] = []): readonly number[] =>
    counts.map((count, stream) => count - (earlier[stream] ?? 0));
  return {
    links: subtract(now.links, start.links),
    processes: now.processes.map((counts, i) => subtract(counts, start.processes[i])),
  };
}
