import { addToGroup } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import type { CopyState, ReadSource } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import { TRACE_FAULT, TRACE_FLUSH_DONE, TRACE_REASON, type Trace } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';
import type { System } from '../../systems/system.ts';
import { Leadership } from './leadership.ts';
import type { Reading, RunFacts } from './run-facts.ts';
import { type ClientWrite, WriteLife } from './write-life.ts';

// The trace shows events, but not the state of the nodes. So while commands/why/observe-run.ts replays a run, it calls
// `attach` between commands and `observe` around each event, and the recorder asks the system's probes what changed.
//
// Take a followed `set x 1`. When a handler gives it a version, such as log position 7, the trace gains an attempt.
// From then on, a node that handles an event is asked what it has of version 7. Each new answer, such as `stored` and
// later `visible`, is appended to the write's life (write-life.ts). sim/copy-state.ts defines these answers.

/** If retries have stored a write several times, its best copy counts. */
const STATES_BY_PREFERENCE: readonly CopyState[] = ['visible', 'superseded', 'stored', 'hinted'];

type Probes = Pick<System, 'probeCopy' | 'leaderProbe' | 'probeDecision'>;

const bestOf = (states: readonly (CopyState | undefined)[]): CopyState | undefined =>
  STATES_BY_PREFERENCE.find((state) => states.includes(state));

/** True if some node has a copy that has not been superseded. */
const isLive = (life: WriteLife): boolean => life.nodesWith(['visible', 'stored', 'hinted']).length > 0;

/**
 * What precedes a probe: events that were not traced, so that the time of a change is not exact; a traced event; or a
 * routine one, which is a traced event that recorded no protocol decision.
 */
type Occasion = 'untraced' | 'traced' | 'routine';

/** Probes the nodes during a traced replay, for the life of some writes, the source of some reads, and who leads. */
export class FactRecorder {
  lives: readonly WriteLife[];
  readonly leadership = new Leadership();
  readonly readings = new Map<OpId, Reading[]>();
  readonly probed: RunFacts['probed'][number][] = [];
  private readonly probes: Probes;
  /** The operations whose reads are recorded. */
  private readonly readOps: readonly OpId[];
  private readonly explainedOp: OpId | undefined;
  /** A system with leaders is taken to replicate a log, which its nodes apply in order. */
  private readonly hasLog: boolean;
  private readonly key: string | undefined;
  private world: World | undefined;
  private serverCount = 0;
  /** How many of the trace's rows and attempts have been observed. */
  private lastRow = 0;
  private knownWrites = 0;
  /** The lives that have a version to look up. */
  private readonly started = new Set<WriteLife>();
  /**
   * The nodes that a routine event, such as a heartbeat, need not probe for copies. A node is in this cache if its
   * latest probe found it down, or with every write in `started` applied. `probeCopies` decides that for one node, and
   * `addAttempt` empties the cache, because no node has been asked about the new version.
   */
  private readonly settled = new Set<MachineId>();

  /** `ops` are the explained operation, whose key is `key`, and then any other reads to record. */
  constructor(probes: Probes, writes: readonly ClientWrite[], ops: readonly OpId[], key?: string) {
    this.readOps = ops;
    this.explainedOp = ops[0];
    this.hasLog = probes.leaderProbe !== undefined;
    this.key = key;
    this.probes = probes;
    this.lives = probes.probeCopy === undefined ? [] : writes.map((write) => new WriteLife(write, this.hasLog));
  }

  /** Call between commands. It catches up with the events that were not traced. */
  attach(world: World, trace: Trace, serverCount: number): void {
    // The rows that are left, such as those of a fault, belong to the `World` that was last attached.
    this.observe(trace);

    // The replay may have skipped ahead, by restoring a checkpoint into another `World`.
    const isRestored = this.world !== undefined && this.world !== world;
    const liveBefore = isRestored ? this.lives.filter(isLive) : [];
    this.world = world;
    this.serverCount = serverCount;
    trace.readObserver = (call, node, source) => this.addReading(world, trace, trace.operationOf(call), node, source);
    for (const machine of world.machines) this.probe(machine, trace.length, world.nowUs, 'untraced');

    // A version can be an object, such as a log entry. A checkpoint comes from another run, which made its own objects,
    // so a probe may not find the version there. A write that seems to have gone is thus unknown, and is no
    // longer followed.
    for (const life of liveBefore.filter((each) => !isLive(each))) {
      this.started.delete(life);
      this.lives = this.lives.filter((other) => other !== life);
    }
  }

  /**
   * Takes in the rows that were added since the last call. `World.run` calls it before and after each event, so these
   * rows are those of one event on one machine, or of a fault that was injected between events.
   */
  observe(trace: Trace): void {
    const { world } = this;
    const first = this.lastRow + 1;
    this.lastRow = trace.length;
    if (world === undefined || first > trace.length) return;

    const hasNewWrite = this.knownWrites < trace.writes.length;
    for (; this.knownWrites < trace.writes.length; this.knownWrites++) this.addAttempt(trace, this.knownWrites);

    let occasion: Occasion = 'routine';
    const faultRows: number[] = [];
    for (let row = first; row <= trace.length; row++) {
      if (trace.kind(row) === TRACE_FAULT) faultRows.push(row);
      // Without a log to apply, the end of a flush may itself make a write supersede another.
      if (trace.kind(row) === TRACE_FLUSH_DONE && !this.hasLog) occasion = 'traced';
      if (trace.kind(row) === TRACE_REASON) {
        occasion = 'traced';
        if (trace.op(row) === this.explainedOp) this.probeDecision(world, trace, row);
      }
    }

    const atUs = trace.atUs(first);
    if (faultRows.length > 0) {
      // A fault may change any node. A command has one row for each node that it affects.
      for (const each of world.machines)
        this.probe(each, faultRows.find((row) => trace.machine(row) === each.self) ?? first, atUs, 'traced');
      return;
    }

    const machine = world.machines[trace.machine(first)];
    if (machine !== undefined) this.probe(machine, first, atUs, occasion);
    // In MongoDB, a second `set x 1` changes nothing, and takes the log entry of the first as its version. Other nodes
    // may have that already. If they were probed only at their next event, the write would seem to reach them then.
    if (hasNewWrite && this.hasLog)
      for (const each of world.machines) if (!this.settled.has(each.self)) this.probe(each, first, atUs, 'traced');
  }

  /** Lets the system add what it knows about a decision on the explained operation. */
  private probeDecision(world: World, trace: Trace, row: number): void {
    const reason = this.probes.probeDecision?.(trace.because(row), world.machines, world.config as object, this.key);
    if (reason !== undefined) this.probed.push({ ...reason, row });
  }

  /** Notes what the data that answers a read has of each write. The handler that answers is still running. */
  private addReading(world: World, trace: Trace, op: OpId, node: MachineId, source: ReadSource): void {
    if (!this.readOps.includes(op)) return;
    const states = new Map<WriteLife, CopyState | undefined>();
    const repeated: WriteLife[] = [];
    for (const life of this.lives.filter((each) => this.started.has(each))) {
      const versions = new Set(life.attempts.map(({ version }) => version));
      const found = [...versions].map((version) => {
        const current = this.probes.probeCopy?.(
          world.machines[node] as Machine,
          life.write.key,
          version,
          world.config as object,
          life.wasApplied,
        );
        // A read of a snapshot, or of merged replies, has its own `stateOf`, since it may differ from the node's data.
        return source.stateOf === undefined ? current : source.stateOf(version, current);
      });
      states.set(life, bestOf(found));

      // If two attempts of a retried increment are visible, the result counts it twice.
      const isRepeated = !life.write.isOverwrite && found.filter((state) => state === 'visible').length > 1;
      if (isRepeated) repeated.push(life);
    }
    const replicas = source.replicas?.toSorted(compareNumbers) ?? [node];
    addToGroup(this.readings, op, { node, row: trace.length, replicas, states, repeated });
  }

  private addAttempt(trace: Trace, position: number): void {
    const attempt = trace.writes[position];
    for (const life of this.lives) {
      if (life.write.op !== attempt?.op) continue;
      life.attempts.push(attempt);
      this.started.add(life);
      this.settled.clear();
    }
  }

  private probe(machine: Machine, row: number, atUs: number, occasion: Occasion): void {
    if (this.probes.probeCopy === undefined) return;
    this.probeRole(machine, row);
    if (occasion === 'routine' && this.settled.has(machine.self)) return;
    this.probeCopies(machine, row, atUs, occasion !== 'untraced');
  }

  /** Notes whether a server leads, and otherwise whom it follows. */
  private probeRole(machine: Machine, row: number): void {
    const { leaderProbe } = this.probes;
    const node = machine.self;
    if (leaderProbe === undefined || node >= this.serverCount) return;

    const term = machine.up ? leaderProbe.leaderTerm(machine) : 0;
    this.leadership.record(node, term, row);
    const isFollower = machine.up && term === 0;
    this.leadership.recordUpstream(node, isFollower ? leaderProbe.upstream?.(machine) : undefined, row);
  }

  /**
   * Notes any change in what a node has of each write, and whether the node is settled. The probe is told whether any
   * node has applied the write (`wasApplied`), because this node's own state may not show that it is committed.
   */
  private probeCopies(machine: Machine, row: number, atUs: number, isExact: boolean): void {
    const { probeCopy } = this.probes;
    const node = machine.self;
    this.settled.add(node);
    for (const life of this.started) {
      const states = life.attempts.map(({ version }) =>
        probeCopy?.(machine, life.write.key, version, this.world?.config as object, life.wasApplied),
      );
      const [before, found] = [life.stateOn(node), bestOf(states)];
      // A node that is down reports what recovery would apply, which takes effect only at its restart.
      const awaitsRestart = !machine.up && before === 'stored' && found !== undefined;
      const after = awaitsRestart ? before : found;
      if (after !== before) life.changes.push({ node, before, after, row, atUs, isExact });

      // A running node may yet receive or apply the write. One that is down changes only through a fault.
      const isApplied = after === 'visible' || after === 'superseded';
      if (!isApplied && machine.up) this.settled.delete(node);
    }
  }
}
