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
import { describeChanges, listStoredData, pictureOf } from './picture-changes.ts';
import { retryKeyOf } from './sentence.ts';

/** Later moments are only counted, which bounds the memory that a long run takes. */
const MAX_MOMENTS = 500;
/** A large cluster has more, because every node takes part in an election. */
const MAX_MOMENTS_PER_NODE = 40;
/** In a larger cluster, a moment inspects only its own node. */
const MAX_NODES_TO_REFRESH = 12;
/** A kind of event that has changed nothing this many times is then only sampled. */
const ROUTINE_AFTER = 8;
const HEARTBEAT_ROUTINE_AFTER = 2;
/** A message is overdue after this time, or far sooner if an earlier command sent it. */
const OVERDUE_US = 2_000_000;

/** Watches the replay of one command, and keeps the events that may become steps. */
export class Recorder {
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
  private cluster: ClusterOverview;
  private pictures: readonly string[];
  private lastRow: number;
  /** The node of the current event, once it has been inspected. */
  private inspected: NodeOverview | undefined;
  /** The moments since the picture last changed, into which their retries are folded. */
  private readonly retried = new Map<string, Moment>();
  /** How often each kind of event has occurred since the picture last changed. */
  private readonly routine = new Map<string, number>();
  private readonly describedWaits: Set<string>;
  private readonly openWaits: Map<string, number>;

  constructor(state: SessionState, trace: Trace, texts: ReadonlyMap<number, string>) {
    this.state = state;
    this.trace = trace;
    this.texts = texts;
    this.specs = new Map(state.system.program.processes.map((spec) => [spec.name, spec]));
    this.before = buildClusterOverview(state, texts);
    this.cluster = this.before;
    this.pictures = this.before.nodes.map(pictureOf);
    const { begun, open } = findWaits(trace);
    this.describedWaits = begun;
    this.openWaits = open;
    this.lastRow = trace.length;
    this.firstRow = trace.length + 1;
  }

  /** Handles the trace rows since the last call. `process` is the one that received the event. */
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
    const machine = trace.machine(row);
    const described = isRoutine(trace, row)
      ? undefined
      : describeEvent(trace, row, {
          lowerLayer,
          isOverdue: this.isOverdue(row),
          findChange: () => this.findChange(machine),
          describedWaits: this.describedWaits,
          openWaits: this.openWaits,
          lastNode: this.before.nodes.length - 1,
        });
    const event = this.withDiskWait(described, row, process);
    const isUnique = event === undefined || event.rank === RANKS.essential;
    const key = isUnique
      ? undefined
      : `${machine} ${event.ops?.[0] ?? trace.op(row)} ${findTrialAnswered(trace, row)} ${retryKeyOf(event.sentences)}`;
    const isNews = event !== undefined && (key === undefined || !this.retried.has(key));
    const isChanged =
      !spec?.leavesPictureUnchanged && (isNews || this.isWorthInspecting(row, process)) && this.hasChanged(machine);
    if (event === undefined && !isChanged) return;
    if (isChanged || event?.rank === RANKS.essential) {
      this.retried.clear();
      this.routine.clear();
    }
    const original = key === undefined ? undefined : this.retried.get(key);
    if (original === undefined) this.add(row, machine, event, key);
    else if (trace.atUs(row) - original.atUs >= SIMULTANEOUS_US) original.times++;
  }

  /** A pause that ends by itself leaves no row in the trace. */
  private observeResumption(): void {
    const { machines, nowUs } = this.state.world;
    const node = this.cluster.nodes.findIndex(
      ({ condition }, i) => condition === 'paused' && machines[i]?.paused === false,
    );
    if (node < 0) return;
    const previous = this.cluster;
    this.inspected = undefined;
    this.refresh(node, true, nowUs);
    const { cluster } = this;
    const sentences = describeChanges(previous, cluster).roles;
    this.retried.clear();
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
    const flushDoneUs = node.processes.find(({ kind }) => kind.spec.name === process)?.flushDoneUs ?? 0;
    const wait = `disk ${node.self} ${node.slowDiskBy}`;
    // An answer that is not sent at once is queued behind an earlier flush.
    const isQueued = event?.effect === 'answered' && !this.trace.includes(TRACE_REPLIED, row, this.lastRow);
    if (flushDoneUs - world.nowUs < (isQueued ? SIMULTANEOUS_US : node.slowDiskUs) || this.describedWaits.has(wait))
      return event;
    this.describedWaits.add(wait);
    const sentence = clause('{node:each} had to wait for {node?its disk|their disks} because of {fault:quote}', {
      node: node.self,
      fault: node.slowDiskBy,
    });
    return {
      ...event,
      rank: Math.max(event?.rank ?? 0, RANKS.decision),
      diskWait: sentence,
      sentences: event?.sentences ?? [],
    };
  }

  /**
   * Inspecting a node costs far more than an event does. Heartbeats and other routine events are
   * therefore inspected less and less often, which can only make a change appear late.
   */
  private isWorthInspecting(row: number, process: string | undefined): boolean {
    const { trace } = this;
    if (trace.kind(row) === TRACE_LOST) return false;
    const subtype = trace.kind(row) === TRACE_TIMER ? trace.ref(row) : trace.messageKind(row);
    const key = `${trace.machine(row)} ${process} ${trace.kind(row)} ${subtype}`;
    const count = (this.routine.get(key) ?? 0) + 1;
    this.routine.set(key, count);
    return (
      count <= (trace.kind(trace.cause(row)) === TRACE_HEARTBEAT ? HEARTBEAT_ROUTINE_AFTER : ROUTINE_AFTER) ||
      (count & (count - 1)) === 0
    );
  }

  private isOverdue(row: number): boolean {
    const { trace } = this;
    const sent = trace.cause(row);
    if (![TRACE_MESSAGE, TRACE_REQUEST, TRACE_RESPONSE].includes(trace.kind(row))) return false;
    return trace.atUs(row) - trace.atUs(sent) > (sent < this.firstRow ? OVERDUE_US / 100 : OVERDUE_US);
  }

  private inspect(name: string, machine: MachineId): NodeOverview {
    this.inspected ??= nodeOverview(this.state, name, machine);
    return this.inspected;
  }

  private hasChanged(machine: MachineId): boolean {
    const name = this.state.nodes[machine];
    return name !== undefined && pictureOf(this.inspect(name, machine)) !== this.pictures[machine];
  }

  private findChange(machine: MachineId): readonly string[] {
    const old = this.cluster.nodes[machine];
    return old === undefined ? [] : listStoredData(old, this.inspect(old.name, machine));
  }

  private add(row: number, machine: MachineId, event: EventDescription | undefined, key: string | undefined): void {
    const previous = this.cluster;
    const isFault = this.trace.kind(row) === TRACE_FAULT;
    this.refresh(machine, isFault, this.trace.atUs(this.lastRow));
    const isRollback = event?.sentences.some(({ rule }) => rule?.effect === 'dropped');
    const cause = isFault ? 'fault' : isRollback ? 'rollback' : undefined;
    const { roles, data } = describeChanges(previous, this.cluster, cause);
    const stated = event?.sentences ?? [];
    // A decision or fault explains a new role better than the name of the role does.
    const explained = stated.length === 0 ? roles : stated;
    const unnamed = event?.namesChange ? [] : data;
    // A node stores a write before it waits or replies.
    const told =
      event?.effect === 'waited' || event?.effect === 'answered'
        ? [...unnamed, ...explained]
        : [...explained, ...unnamed];
    const sentences = [...told, ...(event?.diskWait === undefined ? [] : [event.diskWait])];
    const rank = roles.length + data.length > 0 ? RANKS.essential : event?.rank;
    if (rank === undefined) return;
    const moment: Moment = {
      ...event,
      rows: [row],
      machines: [machine],
      atUs: this.cluster.nowUs,
      rank,
      sentences,
      ops: [event?.result, ...(event?.ops ?? []), this.trace.op(row)].filter(
        (op): op is OpId => op !== undefined && op !== NO_OP,
      ),
      isFault,
      isOverdue: this.isOverdue(row),
      answersTrialOf: rank < RANKS.essential ? findTrialAnswered(this.trace, row) : undefined,
      changes: new Set(data.flatMap(({ facts }) => facts['items'] as readonly string[])).size,
      cluster: this.cluster,
      times: 1,
    };
    if (key !== undefined) this.retried.set(key, moment);
    if (
      this.moments.length < Math.max(MAX_MOMENTS, MAX_MOMENTS_PER_NODE * this.pictures.length) ||
      moment.result !== undefined
    )
      this.moments.push(moment);
    else this.omitted++;
  }

  private refresh(machine: MachineId, isFault: boolean, nowUs: number): void {
    const { state, cluster, pictures } = this;
    const isComplete = isFault || state.nodes.length !== pictures.length;
    const isSmall = state.nodes.length <= MAX_NODES_TO_REFRESH;
    const nodes = state.nodes.map((name, i) => {
      const old = cluster.nodes[i];
      if (i === machine) return this.inspect(name, i);
      // A node that stays down is the most costly to inspect, because its state is read from disk.
      const mayDiffer =
        old === undefined || isComplete || (isSmall && !(isDown(old) && state.world.machines[i]?.up === false));
      return mayDiffer ? nodeOverview(state, name, i) : old;
    });
    sampleCopies(state);
    this.cluster =
      isComplete || isSmall
        ? { ...buildClusterOverview(state, this.texts, nodes), nowUs }
        : { ...cluster, nowUs, ...markValues(state, nodes) };
    this.pictures = nodes.map((node, i) => (node === cluster.nodes[i] ? (pictures[i] as string) : pictureOf(node)));
  }
}
