import type { MachineId } from '../../core/ids.ts';
import type { Machine } from '../../sim/entities.ts';
import { TRACE_FAULT, TRACE_REASON, type Trace } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';
import type { CopyState, System } from '../../systems/system.ts';
import { Leadership } from './leadership.ts';
import { type ClientWrite, WriteLife } from './write-life.ts';

/** If retries have stored a write several times, its best copy counts. */
const STATES_BY_PREFERENCE: readonly CopyState[] = ['visible', 'superseded', 'stored', 'hinted'];

type Probes = Pick<System, 'probeCopy' | 'leaderProbe'>;

/** Probes the nodes during a traced replay, for the life of some writes and for who leads. */
export class FactRecorder {
  readonly lives: readonly WriteLife[];
  readonly leadership = new Leadership();
  private readonly probes: Probes;
  private world: World | undefined;
  private serverCount = 0;
  private lastRow = 0;
  private knownWrites = 0;
  /** The lives that have a version to look up. */
  private readonly started = new Set<WriteLife>();
  /** The nodes that have applied all of them, where a routine event cannot change anything. */
  private readonly settled = new Set<MachineId>();

  constructor(probes: Probes, writes: readonly ClientWrite[]) {
    this.probes = probes;
    this.lives = probes.probeCopy === undefined ? [] : writes.map((write) => new WriteLife(write, probes.leaderProbe !== undefined));
  }

  /** Call between commands. It catches up with the events that were not traced. */
  attach(world: World, trace: Trace, serverCount: number): void {
    this.observe(trace);
    this.world = world;
    this.serverCount = serverCount;
    for (const machine of world.machines) this.probe(machine, trace.length, world.nowUs, false);
  }

  /** Call before and after each event. */
  observe(trace: Trace): void {
    const { world } = this;
    const first = this.lastRow + 1;
    this.lastRow = trace.length;
    if (world === undefined || first > trace.length) return;
    const hasNewWrite = this.knownWrites < trace.writes.length;
    for (; this.knownWrites < trace.writes.length; this.knownWrites++) this.addAttempt(trace, this.knownWrites);
    let isRoutine = true;
    const faults: number[] = [];
    for (let row = first; row <= trace.length; row++) {
      if (trace.kind[row] === TRACE_FAULT) faults.push(row);
      if (trace.kind[row] === TRACE_REASON) isRoutine = false;
    }
    const atUs = trace.atUs[first] as number;
    if (faults.length > 0) {
      // A command has one row for each node that it affects.
      for (const each of world.machines) this.probe(each, faults.find((row) => trace.machine[row] === each.self) ?? first, atUs, true);
      return;
    }
    const machine = world.machines[trace.machine[first] as MachineId];
    if (machine !== undefined) this.probe(machine, first, atUs, true, isRoutine);
    // A write that changes nothing takes the log entry of an earlier one, which other nodes may have already.
    if (hasNewWrite && this.probes.leaderProbe !== undefined)
      for (const each of world.machines) if (!this.settled.has(each.self)) this.probe(each, first, atUs, true);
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

  private probe(machine: Machine, row: number, atUs: number, isExact: boolean, isRoutine: boolean = false): void {
    const { probeCopy, leaderProbe } = this.probes;
    const node = machine.self;
    if (probeCopy === undefined) return;
    if (leaderProbe !== undefined && node < this.serverCount)
      this.leadership.record(node, machine.up ? leaderProbe.leaderTerm(machine) : 0, row);
    if (isRoutine && this.settled.has(node)) return;
    this.settled.add(node);
    for (const life of this.started) {
      const states = life.attempts.map(({ version }) => probeCopy(machine, life.write.key, version, this.world?.config as object));
      const [before, found] = [life.stateOn(node), STATES_BY_PREFERENCE.find((state) => states.includes(state))];
      // A node that is down reports what recovery would apply, which takes effect only at its restart.
      const after = !machine.up && before === 'stored' && found !== undefined ? before : found;
      if (after !== before) life.changes.push({ node, before, after, row, atUs, isExact });
      // A node that is down changes only through a fault.
      if (after !== 'visible' && after !== 'superseded' && machine.up) this.settled.delete(node);
    }
  }
}
