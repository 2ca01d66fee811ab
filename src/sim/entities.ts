import { deepCopy } from '../core/copy.ts';
import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../core/ids.ts';
import { randomStream, sampleStream, scaleToRange } from '../core/random.ts';
import { Disk } from './disk.ts';
import { EVENT_DELIVER } from './event-kinds.ts';
import type { CallTimeouts, Process } from './process.ts';
import type { ProcessSpec, Program } from './program.ts';
import { TimerTable } from './timer-table.ts';

// The objects that a `World` is made of. Three etcd nodes and one client are four `Machine`s, each with one
// `ProcessInstance`. The three servers share one `ProcessKind`. A read opens a `Call` from the client to a server, and
// each message on that call is a `SimEvent` in the world's queue.
//
// A field named `…By`, such as `pausedBy`, holds the number of the command that last set that fault, or 0. It is not
// reset when the fault ends.
//
// An incarnation of a process lasts from one start to the next stop, so a restart begins a new one.

// Each process has three random streams (see core/random.ts), so that an extra draw for one purpose shifts no other.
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
  /** The command that cut the power. A crash is recorded in the `downBy` of each process. */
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
  /** When the latest flush completes. */
  flushDoneUs = 0;
  private readonly handlerStream: number;
  private readonly timerStream: number;
  private readonly flushStream: number;
  /** How many numbers have been drawn from each stream. */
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

  /** True if the process is up, and has not stopped since it was in this incarnation. */
  isUpAs(incarnation: number): boolean {
    return this.up && this.incarnation === incarnation;
  }

  randomInt(lo: number, hi: number): number {
    return scaleToRange(sampleStream(this.handlerStream, this.handlerSamples++), lo, hi);
  }

  /** How many random numbers have been drawn by handlers, for timers and for flushes. */
  get draws(): readonly number[] {
    return [this.handlerSamples, this.timerSamples, this.flushSamples];
  }

  /** Advances the streams as if more numbers had been drawn. The counts are in the order of `draws`. */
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
    const durationUs = slowDiskUs === 0 ? healthyUs : slowUs;
    this.flushDoneUs = Math.max(nowUs + durationUs, this.flushDoneUs);
    this.disk.isFlushSlow = this.flushDoneUs - nowUs > FLUSH_US[1];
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

/** One end of a call. */
export type Side = typeof CALLER | typeof CALLEE;
export const CALLER = 0;
export const CALLEE = 1;

export function otherSide(side: Side): Side {
  return side === CALLER ? CALLEE : CALLER;
}

/** In `SimEvent.a`, marks a message after which its sender has closed the call. */
export const FINAL_MESSAGE = 1;

/**
 * A pending event. Events are pooled: each is in the queue, a paused machine's inbox, a backlog (messages that await
 * retransmission) or the free list. One class therefore serves every kind, and `a` and `b` hold a kind's arguments:
 *
 *   kind                a                                     b
 *   EVENT_DELIVER       FINAL_MESSAGE or 0
 *   EVENT_TIMER         the timer's kind                      its tag
 *   EVENT_CALL_CLOSED   the close reason
 *   EVENT_CALL_TIMEOUT  when contact was lost, or HALF_OPEN   the close reason (see network/calls.ts)
 *   EVENT_FLUSHED       the length of the disk's log          the disk's generation
 *   EVENT_RESUME        the command that paused the machine
 *   EVENT_EXIT          the command that caused the exit
 */
export class SimEvent {
  /** When the event is due. Events of the same time run in order of `seq`. */
  at = 0;
  seq = 0;
  /** The index in the heap, or -1 if the event is not queued. */
  pos = -1;
  kind = EVENT_DELIVER;
  to: ProcessInstance = NO_PROCESS;
  from: ProcessInstance = NO_PROCESS;
  /** The call that the event belongs to, if any. `end` is then the side that receives it. */
  call: Call | undefined = undefined;
  end: Side = CALLER;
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
  /** The send time. `stamp` gives the send order; unlike `seq`, it stays the same if the event is queued again. */
  sentUs = 0;
  stamp = 0;
  body: unknown = undefined;
  /** The next timer in the same bucket of the process's `TimerTable`. */
  nextTimer: SimEvent | undefined = undefined;

  get isQueued(): boolean {
    return this.pos >= 0;
  }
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
  /** The incarnation of the callee when the call was opened, or -1 if it was down, so that no connection existed. */
  readonly dialledIncarnation: number;
  /** The incarnation of the callee that accepted the call, or -1 until it is accepted. */
  calleeIncarnation = -1;
  /** Has one bit for each `Side`, which is set once that end has closed. */
  private closedSides = 0;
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
    this.dialledIncarnation = callee.up ? callee.incarnation : -1;
  }

  get isAccepted(): boolean {
    return this.calleeIncarnation >= 0;
  }

  get hasLostContact(): boolean {
    return this.lostUs >= 0;
  }

  /** The id by which the process at one end knows this call. */
  endpointId(side: Side): OpId {
    return this.id + side;
  }

  hasClosed(side: Side): boolean {
    return (this.closedSides & (1 << side)) !== 0;
  }

  markClosed(side: Side): void {
    this.closedSides |= 1 << side;
  }

  /** Copies the call for a cloned world. That world has no trace, so `row` is left out. */
  copy(cloneOf: (process: ProcessInstance) => ProcessInstance, clientHost: Machine | undefined): Call {
    const clone = new Call(
      this.id,
      this.parentOp,
      cloneOf(this.caller),
      cloneOf(this.callee),
      clientHost,
      this.timeouts,
    );
    clone.closedSides = this.closedSides;
    return Object.assign(clone, {
      callerIncarnation: this.callerIncarnation,
      canBeAccepted: this.canBeAccepted,
      dialledIncarnation: this.dialledIncarnation,
      calleeIncarnation: this.calleeIncarnation,
      lostUs: this.lostUs,
      partitioned: this.partitioned,
      backoffUntilUs: this.backoffUntilUs,
      lastSentUs: this.lastSentUs,
    });
  }
}
