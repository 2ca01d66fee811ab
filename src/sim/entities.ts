import { deepCopy } from '../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../core/ids.ts';
import { randomStream, sampleStream, scaleToRange } from '../core/random.ts';
import { Disk } from './disk.ts';
import { EVENT_DELIVER } from './event-kinds.ts';
import type { CallTimeouts, Process } from './process.ts';
import type { ProcessSpec, Program } from './program.ts';
import { TimerTable } from './timer-table.ts';

// Selects the random number stream that process handlers use.

const STREAM_HANDLER = 10;
const STREAM_TIMER = 11;
const STREAM_FLUSH = 12;
/** The latency range of one flush on a healthy disk. */
const FLUSH_US: readonly [number, number] = [400, 600];

/**
 * A simulated host with a network address, a clock, a power state and processes. A client is a
 * single-process machine co-located with a cluster machine.
 */
export class Machine {
  readonly self: MachineId;
  /**
   * The machine's row in the network tables, assigned in order of creation. It also selects the
   * machine's random streams.
   */
  readonly networkIndex: number;
  /**
   * The machine's processes, in the order of `Program.processes`. A client machine runs only the
   * client library.
   */
  processes: ProcessInstance[] = [];
  /** The machine that a client is co-located with. NO_MACHINE for cluster machines. */
  home: MachineId = NO_MACHINE;
  power = true;
  poweredOffUs = 0;
  /** True if the machine was permanently removed from the cluster. */
  removed = false;
  paused = false;
  /** When the latest pause ends by itself, or infinity. */
  pausedUntilUs = 0;
  /** The extra delay before each message is handled. */
  slowUs = 0;
  /** The duration of each flush, or 0 for a healthy disk. */
  slowDiskUs = 0;
  /**
   * The user command that took the machine down, by number. The next fields record the same for
   * other faults.
   */
  downBy = 0;
  pausedBy = 0;
  slowBy = 0;
  slowDiskBy = 0;
  clockBy = 0;
  diskLostBy = 0;
  /** Events that arrived while the machine was paused, in order. */
  inbox: SimEvent[] = [];
  /**
   * The wall clock is the monotonic clock plus `offsetUs`. The monotonic clock read `baseUs` at
   * `sinceUs` and advances at `rate`.
   */
  offsetUs = 0;
  rate = 1;
  baseUs = 0;
  sinceUs = 0;
  /** The total idle time that the simulator has skipped for this machine. */
  skippedUs = 0;

  constructor(self: MachineId, networkIndex: number) {
    this.self = self;
    this.networkIndex = networkIndex;
  }

  get isClient(): boolean {
    return this.home !== NO_MACHINE;
  }

  /** True if any process other than an exit hook is up, even if paused. */
  get up(): boolean {
    return this.processes.some((process) => process.up && process.kind.spec.exitHookOf === undefined);
  }

  /** True from the loss of a disk until its server has data files again. */
  get isWiped(): boolean {
    return this.processes.some(({ disk }) => disk.wipedBy > 0);
  }

  /** Returns the named process, which must exist. */
  process(name: string): ProcessInstance {
    for (const process of this.processes) if (process.kind.spec.name === name) return process;
    throw new Error(`the program has no process ${name}`);
  }

  monotonicUs(nowUs: number): number {
    return this.rate === 1
      ? this.baseUs + nowUs - this.sinceUs
      : this.baseUs + Math.floor((nowUs - this.sinceUs) * this.rate);
  }

  clockUs(nowUs: number): number {
    return this.monotonicUs(nowUs) + this.offsetUs;
  }

  /** Changes the clock's rate without making it jump. */
  drift(rate: number, nowUs: number): void {
    this.baseUs = this.monotonicUs(nowUs);
    this.sinceUs = nowUs;
    this.rate = rate;
  }

  /** Copies everything but the inbox and timers, whose events `cloneWorld` copies. */
  copy(): Machine {
    const clone = Object.assign(new Machine(this.self, this.networkIndex), this);
    clone.inbox = [];
    clone.processes = this.processes.map((process) => process.copy(clone));
    return clone;
  }
}

/** A `ProcessSpec` resolved for one cluster, shared by all instances of that process. */
export interface ProcessKind {
  readonly spec: ProcessSpec;
  /** The index of this process's definition in the program's list of processes. */
  readonly index: number;
  /**
   * The trace numbers the timers of all process kinds consecutively. This is the number of this
   * kind's first timer.
   */
  readonly firstTimer: number;
  /** The machines that run this process. */
  readonly peers: readonly MachineId[];
  readonly config: unknown;
}

export function resolveProcessKinds(
  { processes, client }: Program,
  size: number,
  config: unknown,
): readonly ProcessKind[] {
  let firstTimer = 0;
  return [...processes, client].map((spec, index) => {
    const allMachines = Array.from({ length: size }, (_, i) => i);
    const peers = spec === client ? [] : allMachines.filter((machineId) => spec.runsOn?.(machineId, config) ?? true);
    const kind: ProcessKind = { spec, index, firstTimer, peers, config: spec.config?.(config) ?? config };
    firstTimer += Object.keys(spec.timers ?? {}).length;
    return kind;
  });
}

/** One process on one machine, with all the state that a checkpoint needs. */
export class ProcessInstance {
  readonly machine: Machine;
  /**
   * The definition, peers and configuration shared by all instances of this process. Replaced when
   * the configuration changes.
   */
  kind: ProcessKind;
  /** The process's event handlers. */
  readonly process: Process<unknown, unknown, unknown, unknown>;
  readonly seed: number;
  readonly self: MachineId;
  readonly isClient: boolean;
  memory: unknown = undefined;
  disk: Disk<unknown> = new Disk();
  /**
   * False if the process is down or never runs on this machine. Connections to it are then refused.
   */
  up = false;
  downBy = 0;
  /** Incremented each time the process stops. Events for an earlier incarnation are discarded. */
  incarnation = 0;
  timers = new TimerTable<SimEvent>();
  flushDoneUs = 0;
  private readonly handlerStream: number;
  private readonly timerStream: number;
  private readonly flushStream: number;
  private handlerSamples = 0;
  private timerSamples = 0;
  private flushSamples = 0;

  constructor(machine: Machine, kind: ProcessKind, seed: number) {
    this.machine = machine;
    this.kind = kind;
    this.process = kind.spec.process;
    this.seed = seed;
    this.self = machine.self;
    this.isClient = machine.isClient;
    const processIndex = machine.isClient ? 0 : kind.index;
    this.handlerStream = randomStream(seed, STREAM_HANDLER, machine.networkIndex, processIndex);
    this.timerStream = randomStream(seed, STREAM_TIMER, machine.networkIndex, processIndex);
    this.flushStream = randomStream(seed, STREAM_FLUSH, machine.networkIndex, processIndex);
  }

  randomInt(lo: number, hi: number): number {
    return scaleToRange(sampleStream(this.handlerStream, this.handlerSamples++), lo, hi);
  }

  /** How many random numbers have been drawn by handlers, for timers and for flushes. */
  get draws(): readonly number[] {
    return [this.handlerSamples, this.timerSamples, this.flushSamples];
  }

  /** Advances the streams of `draws`. */
  skipDraws([handler = 0, timer = 0, flush = 0]: readonly number[]): void {
    this.handlerSamples += handler;
    this.timerSamples += timer;
    this.flushSamples += flush;
  }

  /** Samples a delay on the machine's clock and converts it to simulation time. */
  timerUs(minUs: number, maxUs: number): number {
    const localUs =
      minUs === maxUs ? minUs : scaleToRange(sampleStream(this.timerStream, this.timerSamples++), minUs, maxUs);
    const { rate } = this.machine;
    return rate === 1 ? localUs : Math.ceil(localUs / rate);
  }

  /**
   * The completion time of a flush that starts now. Flushes complete in order; on a slow disk, one
   * with nothing to write adds no delay.
   */
  flushUs(nowUs: number): number {
    const { slowDiskUs } = this.machine;
    const healthyUs = scaleToRange(sampleStream(this.flushStream, this.flushSamples++), FLUSH_US[0], FLUSH_US[1]);
    const slowUs = this.disk.dirty ? slowDiskUs : 0;
    const us = slowDiskUs === 0 ? healthyUs : slowUs;
    this.flushDoneUs = Math.max(nowUs + us, this.flushDoneUs);
    return this.flushDoneUs;
  }

  /** Copies the process, except for its timers, onto a cloned machine. */
  copy(machine: Machine): ProcessInstance {
    const clone = new ProcessInstance(machine, this.kind, this.seed);
    clone.memory = deepCopy(this.memory);
    clone.disk = this.disk.copy();
    clone.up = this.up;
    clone.downBy = this.downBy;
    clone.incarnation = this.incarnation;
    clone.flushDoneUs = this.flushDoneUs;
    clone.handlerSamples = this.handlerSamples;
    clone.timerSamples = this.timerSamples;
    clone.flushSamples = this.flushSamples;
    return clone;
  }
}

/** Placeholder for the endpoints of an uninitialised or detached event. */
export const NO_PROCESS = undefined as unknown as ProcessInstance;

/**
 * A pending event. Events are pooled: each is in the queue, a paused machine's inbox, a backlog or
 * the free list. The meaning of `a` and `b` depends on the kind:
 * - EVENT_TIMER: the timer's kind and tag
 * - EVENT_CALL_CLOSED: the close reason
 * - EVENT_FLUSHED: the log length and disk generation
 * - EVENT_RESUME: the command that paused the machine
 * - EVENT_EXIT: the command that caused the exit
 * - EVENT_DELIVER: 1 for a call's final message
 */
export class SimEvent {
  at = 0;
  seq = 0;
  /** The index in the heap, or -1 if the event is not queued. */
  pos = -1;
  kind = EVENT_DELIVER;
  to: ProcessInstance = NO_PROCESS;
  from: ProcessInstance = NO_PROCESS;
  /**
   * The connection that the event belongs to, if any. `end` is the receiving side: 0 for the
   * caller, 1 for the callee.
   */
  call: Call | undefined = undefined;
  end: 0 | 1 = 0;
  op: OpId = NO_OP;
  /** The trace row that caused the event, or 0 if tracing was off. */
  cause = 0;
  a = 0;
  b = 0;
  /** The incarnation of `to` that the event is addressed to. */
  incarnation = 0;
  /** True for periodic work, which continues in an idle cluster. */
  background = false;
  /**
   * 1 if the event counts as data in flight, which keeps the cluster from being quiescent;
   * otherwise 0.
   */
  weight: 0 | 1 = 0;
  /**
   * True once the event has reached its machine and is only waiting for a paused or slow process.
   */
  arrived = false;
  /** The send time. `stamp` gives the send order. */
  sentUs = 0;
  stamp = 0;
  body: unknown = undefined;
  /** The next timer in the same bucket of the process's `TimerTable`. */
  nextTimer: SimEvent | undefined = undefined;
}

/**
 * A single-purpose connection between two processes, such as a client request, a watch or a
 * replication stream.
 */
export class Call {
  readonly id: OpId;
  /** The operation or call that the caller was serving when it opened this call. */
  readonly parentOp: OpId;
  readonly caller: ProcessInstance;
  readonly callee: ProcessInstance;
  /** If the caller is a client, the machine that it is co-located with for this call. */
  readonly clientHost: Machine | undefined;
  readonly timeouts: CallTimeouts | undefined;
  readonly callerIncarnation: number;
  /** False if the callee cannot be listening in time (`CallTimeouts.slowToBoot`). */
  readonly canBeAccepted: boolean;
  /** The incarnation of the callee that accepted the call, or -1 until it is accepted. */
  calleeIncarnation = -1;
  /** Bit mask of the ends that have closed: 1 for the caller, 2 for the callee. */
  closedSides = 0;
  /** When the two ends lost contact, or -1 while they are in contact. */
  lostUs = -1;
  /**
   * True if contact was lost to a partition. Messages to a paused process still reach its machine.
   */
  partitioned = false;
  /** After a partition heals, TCP backoff delays each direction until this time. */
  backoffUntilUs: readonly [toCaller: number, toCallee: number] | undefined = undefined;
  /** The time and trace row of the last message in either direction. */
  lastSentUs = 0;
  row = 0;

  constructor(
    id: OpId,
    parentOp: OpId,
    caller: ProcessInstance,
    callee: ProcessInstance,
    clientHost: Machine | undefined,
    timeouts: CallTimeouts | undefined,
  ) {
    this.id = id;
    this.parentOp = parentOp;
    this.caller = caller;
    this.callee = callee;
    this.clientHost = clientHost;
    this.timeouts = timeouts;
    this.callerIncarnation = caller.incarnation;
    this.canBeAccepted = callee.up || timeouts?.slowToBoot !== true;
  }

  /** Copies the call for a cloned world. */
  copy(cloneOf: (process: ProcessInstance) => ProcessInstance, clientHost: Machine | undefined): Call {
    const clone = new Call(
      this.id,
      this.parentOp,
      cloneOf(this.caller),
      cloneOf(this.callee),
      clientHost,
      this.timeouts,
    );
    return Object.assign(clone, {
      callerIncarnation: this.callerIncarnation,
      canBeAccepted: this.canBeAccepted,
      calleeIncarnation: this.calleeIncarnation,
      closedSides: this.closedSides,
      lostUs: this.lostUs,
      partitioned: this.partitioned,
      backoffUntilUs: this.backoffUntilUs,
      lastSentUs: this.lastSentUs,
    });
  }
}
