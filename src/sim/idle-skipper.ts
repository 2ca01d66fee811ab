import type { Machine, SimEvent } from './entities.ts';
import { arePeriodsAlike, findPendingWork, isBusy, skipIdleTime } from './idle-skip.ts';
import type { World } from './world.ts';

/** For each machine, the positions of its links' random streams and then of its processes'. */
type Draws = readonly (readonly (readonly number[])[])[];

/**
 * Skips idle time for one command. While one side of a partition is `busy`, and so must run, it can
 * still skip periods on the other side. It simulates one period there to count the random numbers
 * drawn, and advances the streams by as much for each skipped period. Later latencies are therefore
 * the same as without the skip.
 */
export class IdleSkipper {
  /** When to call `skipIdleSide`. Infinite if only the whole cluster can be skipped. */
  nextCheckUs: number;
  private readonly world: World;
  private readonly limitUs: number;
  /** The machines that have been busy, and those that they can reach. */
  private readonly running = new Set<Machine>();
  /** The period that is being measured, or whose measurement is in use. */
  private sample: { readonly start: Draws; perPeriod?: Draws } | undefined;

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
    // A third of a period does not stay in phase with periodic work that is briefly pending.
    this.nextCheckUs = nowUs + (idle.length === 0 ? Math.ceil(program.periodUs / 3) : program.periodUs);
    if (idle.length === 0) this.sample = undefined;
    else if (this.sample?.start.length !== idle.length) this.sample = { start: this.drawsOf(idle) };
    else {
      this.sample.perPeriod ??= subtract(this.drawsOf(idle), this.sample.start);
      this.postpone(idle, this.sample.perPeriod);
    }
  }

  /** The machines that no busy machine can reach, or none if they have work until `untilUs`. */
  private findIdleSide(untilUs: number): readonly Machine[] {
    const { world, running } = this;
    for (const machine of world.machines) if (isBusy(world, machine)) running.add(machine);
    if (running.size === 0 || untilUs > this.limitUs) return [];
    for (const from of running)
      for (const to of world.machines) if (world.network.areConnected(from.self, to.self)) running.add(to);
    const idle = world.machines.filter((machine) => !running.has(machine));
    const isDue = ({ background, at, from, to }: SimEvent): boolean =>
      !background && at <= untilUs && !(running.has(from.machine) && running.has(to.machine));
    if (idle.length === 0 || world.queue.heap.some(isDue)) return [];
    // No new work can have arisen on a side that has not run since it was last checked.
    return this.sample?.perPeriod !== undefined || findPendingWork(world) === undefined ? idle : [];
  }

  private drawsOf(machines: readonly Machine[]): Draws {
    const { network } = this.world;
    return machines.map(({ networkIndex, processes }) => [
      network.drawsFrom(networkIndex),
      ...processes.map(({ draws }) => draws),
    ]);
  }

  private postpone(idle: readonly Machine[], draws: Draws): void {
    const { queue, network, program, nowUs } = this.world;
    for (const event of queue.heap)
      if (event.background && idle.includes(event.to.machine)) event.at += program.periodUs;
    queue.rebuild();
    for (const [i, machine] of idle.entries()) {
      const [linkDraws = [], ...processDraws] = draws[i] ?? [];
      network.postponeArrivals(machine.networkIndex, nowUs, program.periodUs);
      network.skipDraws(machine.networkIndex, linkDraws);
      for (const [j, process] of machine.processes.entries()) process.skipDraws(processDraws[j] ?? []);
      if (!machine.paused) machine.skippedUs += program.periodUs;
    }
  }
}

const subtract = (end: Draws, start: Draws): Draws =>
  end.map((machine, i) => machine.map((streams, j) => streams.map((count, k) => count - (start[i]?.[j]?.[k] ?? 0))));
