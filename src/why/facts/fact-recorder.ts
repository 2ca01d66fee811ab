import { addToGroup } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import type { CopyState, ReadSource } from '../../sim/copy-state.ts';
import type { Machine } from '../../sim/entities.ts';
import { TRACE_FAULT, TRACE_REASON, type Trace } from '../../sim/trace.ts';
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
// later `visible`, is appended to the write's life.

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
  private readonly ops: readonly OpId[];
  private readonly key: string | undefined;
  private world: World | undefined;
  private serverCount = 0;
  /** How many of the trace's rows and attempts have been observed. */
  private lastRow = 0;
  private knownWrites = 0;
  /** The lives that have a version to look up. */
  private readonly started = new Set<WriteLife>();
  /** The nodes that have applied all of them, or are down. A routine event there cannot change anything. */
  private readonly settled = new Set<MachineId>();

  /** `ops` are the operations whose reads are recorded. The decisions of the first, on `key`, are probed too. */
  constructor(probes: Probes, writes: readonly ClientWrite[], ops: readonly OpId[], key?: string) {
    this.ops = ops;
    this.key = key;
    this.probes = probes;
    this.lives =
      probes.probeCopy === undefined
        ? []
        : writes.map((write) => new WriteLife(write, probes.leaderProbe !== undefined));
  }

  /** Call between commands. It catches up with the events that were not traced. */
  attach(world: World, trace: Trace, serverCount: number): void {
    this.observe(trace);
    // The replay may have skipped ahead, by restoring a checkpoint into another `World`.
    const isRestored = this.world !== undefined && this.world !== world;
    const liveBefore = isRestored ? this.lives.filter(isLive) : [];
    this.world = world;
    this.serverCount = serverCount;
    trace.readObserver = (call, node, source) => this.addReading(world, trace, trace.operationOf(call), node, source);
    for (const machine of world.machines) this.probe(machine, trace.length, world.nowUs, 'untraced');

    // A checkpoint comes from another run, whose objects a probe may not recognise. So a write that seems to have gone
    // is unknown, and is no longer followed.
    for (const life of liveBefore.filter((each) => !isLive(each))) {
      this.started.delete(life);
      this.lives = this.lives.filter((other) => other !== life);
    }
  }

  /** Call before and after each event. It takes in the rows that were added since the last call. */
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
      if (trace.kind(row) === TRACE_REASON) {
        occasion = 'traced';
        if (trace.op(row) === this.ops[0]) this.probeDecision(world, trace, row);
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
    // A write that changes nothing takes the log entry of an earlier one, which other nodes may have already.
    if (hasNewWrite && this.probes.leaderProbe !== undefined)
      for (const each of world.machines) if (!this.settled.has(each.self)) this.probe(each, first, atUs, 'traced');
  }

  /** Lets the system add what it knows about a decision on the explained operation. */
  private probeDecision(world: World, trace: Trace, row: number): void {
    const reason = this.probes.probeDecision?.(trace.because(row), world.machines, world.config as object, this.key);
    if (reason !== undefined) this.probed.push({ ...reason, row });
  }

  /** Notes what the data that answers a read has of each write. The handler that answers is still running. */
  private addReading(world: World, trace: Trace, op: OpId, node: MachineId, source: ReadSource): void {
    if (!this.ops.includes(op)) return;
    const states = new Map<WriteLife, CopyState | undefined>();
    const repeated: WriteLife[] = [];
    for (const life of this.lives.filter((each) => this.started.has(each))) {
      const found = [...new Set(life.attempts.map(({ version }) => version))].map((version) => {
        const current = this.probes.probeCopy?.(
          world.machines[node] as Machine,
          life.write.key,
          version,
          world.config as object,
          life.wasApplied,
        );
        return source.stateOf === undefined ? current : source.stateOf(version, current);
      });
      states.set(life, bestOf(found));
      if (!life.write.isOverwrite && found.filter((state) => state === 'visible').length > 1) repeated.push(life);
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

  /** Notes any change in what a node has of each write, and whether the node is settled. */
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
      const after = !machine.up && before === 'stored' && found !== undefined ? before : found;
      if (after !== before) life.changes.push({ node, before, after, row, atUs, isExact });
      // A node that is down changes only through a fault.
      if (after !== 'visible' && after !== 'superseded' && machine.up) this.settled.delete(node);
    }
  }
}
