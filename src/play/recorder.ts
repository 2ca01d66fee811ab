import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { buildClusterOverview, markValues, nodeOverview } from '../session/cluster-overview.ts';
import { sampleCopies } from '../session/lost-writes.ts';
import type { SessionState } from '../session/state.ts';
import type { ProcessSpec } from '../sim/program.ts';
import {
  TRACE_FAULT,
  TRACE_HEARTBEAT,
  TRACE_LOST,
  TRACE_MESSAGE,
  TRACE_REPLIED,
  TRACE_REQUEST,
  TRACE_RESPONSE,
  TRACE_TIMER,
  type Trace,
} from '../sim/trace.ts';
import { type ClusterOverview, isDown, type NodeOverview } from '../view/view-model.ts';
import { clause } from '../why/index.ts';
import { describeEvent, type EventDescription, findTrialAnswered, findWaits, isRoutine } from './describe-event.ts';
import { type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { describeChanges, fingerprintOf, listStoredData, type PictureChanges } from './picture-changes.ts';
import { retryKeyOf, type Sentence } from './sentence.ts';

// Stage 1 of README.md. The `play` command creates a `Recorder` just before it replays the played command, and has
// `observe` called around each event. An event becomes a moment if describe-event.ts finds something to say about its
// trace rows, or if it changed its node's picture. For example, when an etcd follower applies a write, the trace gives
// no sentence, but the follower's picture has a new value. That gives "b made x = 1 visible to reads".
//
// To inspect a node is to ask its system for the node's picture. That costs far more than an event does, so much of
// this file is about doing it seldom.
//
// A moment (moment.ts) is an event that may become a step. Its rank says how readily later stages keep it. Requests,
// results, faults and changes of the picture get the highest, `essential`. A retry is an event that repeats an earlier
// one with nothing essential in between. It gets no moment, but counts in the `times` of the first attempt. A lower
// layer is a process that the system is built on, such as the etcd in Kubernetes.

/** Later moments are only counted, which bounds the memory that a long run takes. */
const MAX_MOMENTS = 500;
/** A large cluster has more, because every node takes part in an election. */
const MAX_MOMENTS_PER_NODE = 40;
/** In a larger cluster, a moment inspects only its own node. */
const MAX_NODES_TO_REFRESH = 12;
/** A kind of event that has changed nothing this many times is then only sampled. */
const ROUTINE_AFTER = 8;
const HEARTBEAT_ROUTINE_AFTER = 2;
/** A message that arrives after this time is overdue: a fault held it up, and its captions may say so. */
const OVERDUE_US = 2_000_000;
/** The same, for a message that an earlier command sent. */
const OVERDUE_FROM_EARLIER_COMMAND_US = 20_000;

const ARRIVAL_KINDS: readonly number[] = [TRACE_MESSAGE, TRACE_REQUEST, TRACE_RESPONSE];

const isPowerOfTwo = (n: number): boolean => (n & (n - 1)) === 0;

/** Watches the replay of one command, and keeps the events that may become steps. */
export class Recorder {
  /** The picture at the start of the command. */
  readonly before: ClusterOverview;
  /** The first trace row of the command. */
  readonly firstRow: number;
  readonly moments: Moment[] = [];
  /** The number of moments beyond the limit. */
  omitted = 0;
  /** The trace rows of the handlers that ran in a lower layer. */
  readonly lowerLayerRows = new Set<number>();
  private readonly state: SessionState;
  private readonly trace: Trace;
  private readonly texts: ReadonlyMap<number, string>;
  private readonly specs: ReadonlyMap<string | undefined, ProcessSpec>;
  /** The latest picture, and the fingerprint of each of its nodes. */
  private cluster: ClusterOverview;
  private fingerprints: readonly string[];
  /** The last trace row that has been observed. */
  private lastRow: number;
  /** The cache of `inspectOnce`. It is cleared for each event. */
  private inspected: NodeOverview | undefined;
  /** The moments since the last essential event or change of the picture, by `retryKeyFor`. */
  private readonly firstAttempts = new Map<string, Moment>();
  /** How often each kind of event has occurred in that time. */
  private readonly routineCounts = new Map<string, number>();
  /** The waits that have been told, so that none is told twice. `describeEvent` and `withDiskWait` add to it. */
  private readonly describedWaits: Set<string>;
  /** The rows of waits from before the command. `describeEvent` recalls and removes one when it ends. */
  private readonly openWaits: Map<string, number>;

  constructor(state: SessionState, trace: Trace, texts: ReadonlyMap<number, string>) {
    this.state = state;
    this.trace = trace;
    this.texts = texts;
    this.specs = new Map(state.system.program.processes.map((spec) => [spec.name, spec]));
    this.before = buildClusterOverview(state, texts);
    this.cluster = this.before;
    this.fingerprints = this.before.nodes.map(fingerprintOf);
    const { begun, open } = findWaits(trace);
    this.describedWaits = begun;
    this.openWaits = open;
    this.lastRow = trace.length;
    this.firstRow = trace.length + 1;
  }

  /** Handles the trace rows since the last call as one event. `process` is the one that received it, if any did. */
  observe(process?: string): void {
    const { trace } = this;
    const row = this.lastRow + 1;
    if (row > trace.length) {
      if (process !== undefined) this.observeResumption();
      return;
    }
    this.lastRow = trace.length;
    this.inspected = undefined;

    const spec = this.specs.get(process);
    const lowerLayer = spec?.isLowerLayer ? process : undefined;
    if (lowerLayer !== undefined) this.lowerLayerRows.add(row);
    const described = isRoutine(trace, row) ? undefined : this.describe(row, lowerLayer);
    const event = this.withDiskWait(described, row, process);

    const retryKey = this.retryKeyFor(event, row);
    const isRetry = retryKey !== undefined && this.firstAttempts.has(retryKey);
    const isNews = event !== undefined && !isRetry;
    // News is inspected at once and other events are sampled, unless the process cannot change the picture.
    const shouldInspect = !spec?.leavesPictureUnchanged && (isNews || this.sampleRoutineEvent(row, process));
    const isChanged = shouldInspect && this.hasChanged(trace.machine(row));
    if (event === undefined && !isChanged) return;

    // After real progress, an event that looks like an earlier one is no longer a mere repetition.
    if (isChanged || event?.rank === RANKS.essential) {
      this.firstAttempts.clear();
      this.routineCounts.clear();
    }

    // A repetition at nearly the same time is part of the same attempt, and is not counted.
    const firstAttempt = retryKey === undefined ? undefined : this.firstAttempts.get(retryKey);
    if (firstAttempt === undefined) this.addMoment(row, event, retryKey);
    else if (trace.atUs(row) - firstAttempt.atUs >= SIMULTANEOUS_US) firstAttempt.times++;
  }

  private describe(row: number, lowerLayer: string | undefined): EventDescription | undefined {
    return describeEvent(this.trace, row, {
      lowerLayer,
      isOverdue: this.isOverdue(row),
      findChange: () => this.findChange(this.trace.machine(row)),
      describedWaits: this.describedWaits,
      openWaits: this.openWaits,
      lastNode: this.before.nodes.length - 1,
    });
  }

  /** A text that an event shares with its retries. Undefined if it is essential or has no description. */
  private retryKeyFor(event: EventDescription | undefined, row: number): string | undefined {
    if (event === undefined || event.rank === RANKS.essential) return undefined;
    const { trace } = this;
    const op = event.ops?.[0] ?? trace.op(row);
    return `${trace.machine(row)} ${op} ${findTrialAnswered(trace, row)} ${retryKeyOf(event.sentences)}`;
  }

  /** A pause that ends by itself, such as `pause a 2s`, leaves no row in the trace. This adds its moment. */
  private observeResumption(): void {
    const { machines, nowUs } = this.state.world;
    const node = this.cluster.nodes.findIndex(
      ({ condition }, i) => condition === 'paused' && machines[i]?.paused === false,
    );
    if (node < 0) return;
    const previous = this.cluster;
    this.inspected = undefined;
    this.refreshPicture(node, true, nowUs);
    const { cluster } = this;
    const sentences = describeChanges(previous, cluster).roles;
    this.firstAttempts.clear();
    this.moments.push({
      rows: [],
      machines: [node],
      atUs: nowUs,
      rank: RANKS.essential,
      sentences,
      ops: [],
      isFault: true,
      changes: 0,
      cluster,
      times: 1,
    });
  }

  /** Adds a sentence the first time that a node has to wait for its slow disk. */
  private withDiskWait(
    event: EventDescription | undefined,
    row: number,
    process: string | undefined,
  ): EventDescription | undefined {
    const { world } = this.state;
    const node = world.machines[this.trace.machine(row)];
    if (node === undefined || node.slowDiskUs < SIMULTANEOUS_US) return event;

    // The event waits if it has just begun a flush, which then has all of its time left. An answer that is not sent at
    // once also waits: it is queued behind an earlier flush.
    const flushDoneUs = node.processes.find(({ kind }) => kind.spec.name === process)?.flushDoneUs ?? 0;
    const isQueued = event?.effect === 'answered' && !this.trace.includes(TRACE_REPLIED, row, this.lastRow);
    const minWaitUs = isQueued ? SIMULTANEOUS_US : node.slowDiskUs;
    if (flushDoneUs - world.nowUs < minWaitUs) return event;

    const wait = `disk ${node.self} ${node.slowDiskBy}`;
    if (this.describedWaits.has(wait)) return event;
    this.describedWaits.add(wait);
    const sentence = clause('{node:each} had to wait for {node?its disk|their disks} because of {fault:quote}', {
      node: node.self,
      fault: node.slowDiskBy,
    });
    return {
      ...event,
      rank: Math.max(event?.rank ?? RANKS.detail, RANKS.decision),
      diskWait: sentence,
      sentences: event?.sentences ?? [],
    };
  }

  /**
   * Counts an event that is no news, and returns true if its node should be inspected all the same. Heartbeats and
   * other routine events are inspected less and less often, which can only make a change appear late.
   */
  private sampleRoutineEvent(row: number, process: string | undefined): boolean {
    const { trace } = this;
    if (trace.kind(row) === TRACE_LOST) return false;
    const subtype = trace.kind(row) === TRACE_TIMER ? trace.ref(row) : trace.messageKind(row);
    const key = `${trace.machine(row)} ${process} ${trace.kind(row)} ${subtype}`;
    const count = (this.routineCounts.get(key) ?? 0) + 1;
    this.routineCounts.set(key, count);

    const isHeartbeat = trace.kind(trace.cause(row)) === TRACE_HEARTBEAT;
    return count <= (isHeartbeat ? HEARTBEAT_ROUTINE_AFTER : ROUTINE_AFTER) || isPowerOfTwo(count);
  }

  private isOverdue(row: number): boolean {
    const { trace } = this;
    if (!ARRIVAL_KINDS.includes(trace.kind(row))) return false;
    const sent = trace.cause(row);
    const limitUs = sent < this.firstRow ? OVERDUE_FROM_EARLIER_COMMAND_US : OVERDUE_US;
    return trace.atUs(row) - trace.atUs(sent) > limitUs;
  }

  /** Inspects the node of the current event, which `machine` must be, at most once for that event. */
  private inspectOnce(name: string, machine: MachineId): NodeOverview {
    this.inspected ??= nodeOverview(this.state, name, machine);
    return this.inspected;
  }

  private hasChanged(machine: MachineId): boolean {
    const name = this.state.nodes[machine];
    return name !== undefined && fingerprintOf(this.inspectOnce(name, machine)) !== this.fingerprints[machine];
  }

  /** The data that the node has stored since the latest picture, such as `x = 1`. */
  private findChange(machine: MachineId): readonly string[] {
    const old = this.cluster.nodes[machine];
    return old === undefined ? [] : listStoredData(old, this.inspectOnce(old.name, machine));
  }

  private addMoment(row: number, event: EventDescription | undefined, retryKey: string | undefined): void {
    const { trace } = this;
    const machine = trace.machine(row);
    const isFault = trace.kind(row) === TRACE_FAULT;
    const previous = this.cluster;
    this.refreshPicture(machine, isFault, trace.atUs(this.lastRow));

    const changes = describeChanges(previous, this.cluster, isFault ? 'fault' : rollbackIn(event));
    const hasChanges = changes.roles.length + changes.data.length > 0;
    const rank = hasChanges ? RANKS.essential : event?.rank;
    if (rank === undefined) return;

    const ops = [event?.result, ...(event?.ops ?? []), trace.op(row)];
    const changedItems = new Set(changes.data.flatMap(({ facts }) => facts['items'] as readonly string[]));
    const moment: Moment = {
      ...event,
      rows: [row],
      machines: [machine],
      atUs: this.cluster.nowUs,
      rank,
      sentences: listSentences(event, changes),
      ops: ops.filter((op): op is OpId => op !== undefined && op !== NO_OP),
      isFault,
      isOverdue: this.isOverdue(row),
      answersTrialOf: rank < RANKS.essential ? findTrialAnswered(trace, row) : undefined,
      changes: changedItems.size,
      cluster: this.cluster,
      times: 1,
    };
    if (retryKey !== undefined) this.firstAttempts.set(retryKey, moment);

    const maxMoments = Math.max(MAX_MOMENTS, MAX_MOMENTS_PER_NODE * this.fingerprints.length);
    // A client's result is kept even beyond the limit.
    if (this.moments.length < maxMoments || moment.result !== undefined) this.moments.push(moment);
    else this.omitted++;
  }

  /** Updates `cluster` and `fingerprints` after an event at `machine`. */
  private refreshPicture(machine: MachineId, isFault: boolean, nowUs: number): void {
    const { state, cluster, fingerprints } = this;
    // A fault or a new member may change any node.
    const inspectsAll = isFault || state.nodes.length !== fingerprints.length;
    const isSmall = state.nodes.length <= MAX_NODES_TO_REFRESH;
    const nodes = state.nodes.map((name, i) => {
      if (i === machine) return this.inspectOnce(name, i);
      const old = cluster.nodes[i];
      if (old === undefined || inspectsAll) return nodeOverview(state, name, i);
      // A node that stays down is the most costly to inspect, because its state is read from disk.
      const staysDown = isDown(old) && state.world.machines[i]?.up === false;
      return isSmall && !staysDown ? nodeOverview(state, name, i) : old;
    });

    // The marks for lost values depend on which nodes have been seen with each write.
    sampleCopies(state);
    this.cluster =
      inspectsAll || isSmall
        ? { ...buildClusterOverview(state, this.texts, nodes), nowUs }
        : { ...cluster, nowUs, ...markValues(state, nodes) };
    this.fingerprints = nodes.map((node, i) =>
      node === cluster.nodes[i] ? (fingerprints[i] as string) : fingerprintOf(node),
    );
  }
}

/** A node's changes are a rollback if it decided to drop data. */
const rollbackIn = (event: EventDescription | undefined): 'rollback' | undefined =>
  event?.sentences.some(({ rule }) => rule?.effect === 'dropped') ? 'rollback' : undefined;

/** Puts the event's own sentences in order with those about the changes that they do not cover. */
function listSentences(event: EventDescription | undefined, { roles, data }: PictureChanges): readonly Sentence[] {
  const stated = event?.sentences ?? [];
  // A decision or fault explains a new role better than the name of the role does.
  const main = stated.length === 0 ? roles : stated;
  const unnamedData = event?.namesChange ? [] : data;
  const diskWait = event?.diskWait === undefined ? [] : [event.diskWait];

  // A node stores a write before it waits or replies.
  const storesFirst = event?.effect === 'waited' || event?.effect === 'answered';
  return storesFirst ? [...unnamedData, ...main, ...diskWait] : [...main, ...unnamedData, ...diskWait];
}
