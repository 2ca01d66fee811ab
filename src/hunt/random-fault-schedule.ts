import { type MachineId, NO_MACHINE } from '../core/ids.ts';
import type { SeededRandom } from '../core/random.ts';
import type { OperationSpec } from '../systems/index.ts';
import { type FaultInjectionContext, injectRandomFault, repairRandomFault } from './random-faults.ts';
import { isWriteOperation, STICKY_CLIENT_PREFIX, type SwarmProfile } from './swarm-testing-profile.ts';
import { formatExactDuration, type Trial } from './trial.ts';
import type { GoalViolation, RunMonitor } from './violation-monitor.ts';

/** The step limit of a run is proportional to its number of operations, with a minimum. */
const STEPS_PER_OPERATION = 5;
const MIN_STEP_LIMIT = 90;

/**
 * `no-violation`: the run finished without a violation. `inconclusive`: it ran out of
 * events or a line was rejected.
 */
export type ScheduleOutcome = GoalViolation | 'no-violation' | 'inconclusive';

/**
 * Generates and executes one run, command by command. Each choice sees the current cluster state,
 * so it can skip inapplicable commands, target the leader, or end a wait exactly at a role change.
 * The result is still an ordinary script.
 */
export class RandomSchedule implements FaultInjectionContext {
  readonly trial: Trial;
  readonly random: SeededRandom;
  readonly profile: SwarmProfile;
  private readonly monitor: RunMonitor;
  private readonly timeUs: number;
  private outcome: ScheduleOutcome | undefined;
  private written = 0;
  private operations = 0;
  private values: string[] = [];
  /** The most recently targeted node. */
  victim: MachineId = 0;

  constructor(trial: Trial, random: SeededRandom, profile: SwarmProfile, monitor: RunMonitor, timeUs: number) {
    this.trial = trial;
    this.random = random;
    this.profile = profile;
    this.monitor = monitor;
    this.timeUs = timeUs;
  }

  /** The number of nodes, excluding auxiliary machines, which are never targeted. */
  get size(): number {
    return this.trial.state.setup.nodes.length;
  }

  name(nodeId: MachineId): string {
    return this.trial.state.name(nodeId);
  }

  /** Generates and executes the random schedule, yielding after each step. */
  *run(): Generator<void, ScheduleOutcome> {
    const { operations } = this.profile;
    if (this.random.chance(0.8)) this.issueOperation('write', false);

    const maxSteps = Math.max(MIN_STEP_LIMIT, STEPS_PER_OPERATION * operations);
    for (let step = 0; step < maxSteps && this.outcome === undefined; step++) {
      if (this.operations >= operations || this.trial.state.world.nowUs >= this.timeUs) break;
      this.takeRandomStep();
      yield;
    }

    if (this.outcome === undefined && this.profile.hasFinalPhase) this.runFinalPhase();
    return this.outcome ?? this.monitor.checkAtEnd(this.trial) ?? 'no-violation';
  }

  private takeRandomStep(): void {
    const { weights, faults, backgroundRate } = this.profile;
    const canFault = faults.length > 0;
    const action = this.random.weightedIndex([
      weights.operation,
      canFault ? weights.fault : 0,
      canFault ? weights.repair : 0,
      weights.wait,
      weights.election,
    ]);
    if (action === 0) this.issueOperation(undefined, this.random.chance(backgroundRate));
    else if (action === 1) injectRandomFault(this);
    else if (action === 2) repairRandomFault(this);
    else if (action === 3) this.wait();
    else this.disruptElection();
  }

  /** Executes one script command and checks for a violation. */
  execute(line: string): void {
    if (this.outcome !== undefined) return;
    const outcome = this.trial.execute(line);
    this.outcome = outcome === 'done' ? this.monitor.checkAfterLine(this.trial) : 'inconclusive';
  }

  /** The leader with the highest term, or `NO_MACHINE`. */
  leader(): MachineId {
    let best = NO_MACHINE;
    let highestTerm = 0;
    for (let nodeId = 0; nodeId < this.size; nodeId++) {
      const term = this.trial.leaderTerm(nodeId);
      if (term <= highestTerm) continue;
      best = nodeId;
      highestTerm = term;
    }
    return best;
  }

  /** Picks a node, with a bias towards the leader and the previous victim. */
  pickTarget(): MachineId {
    const leader = this.leader();
    if (this.random.chance(this.profile.targetingRate))
      return leader === NO_MACHINE || this.random.chance(0.3) ? this.victim : leader;
    return this.random.int(0, this.size - 1);
  }

  private issueOperation(kind: 'write' | undefined, background: boolean, at?: MachineId): void {
    const { random, profile } = this;
    const specs = kind === undefined ? profile.verbs : profile.verbs.filter(isWriteOperation);
    if (specs.length === 0) return;
    const spec = random.pick(specs);
    const key = random.pick(profile.keys);
    const client = random.pick(profile.clients);
    const operation = this.formatOperation(spec, key);
    const pickNode = (): MachineId => (random.chance(0.5) ? this.pickTarget() : random.int(0, this.size - 1));
    const node = at ?? (profile.stickyClients || random.chance(0.85) ? pickNode() : undefined);
    this.operations++;
    this.execute(`${this.formatCommand(client, operation, node)}${background ? ' &' : ''}`);
  }

  private formatCommand(client: string, operation: string, node: MachineId | undefined): string {
    const sender = this.profile.stickyClients && node !== undefined ? STICKY_CLIENT_PREFIX + this.name(node) : client;
    return `${sender === 'you' ? '' : `${sender}: `}${operation}${node === undefined ? '' : ` @${this.name(node)}`}`;
  }

  private formatOperation({ verb, params, registerTemplate }: OperationSpec, key: string): string {
    if (registerTemplate !== undefined)
      return registerTemplate.replace('{key}', key).replace('{value}', () => this.nextValue());
    const filled = params.map((word) => {
      if (word === 'key') return key;
      if (word === 'value') return this.nextValue();
      return this.values.length === 0 ? 'none' : this.random.pick(this.values.slice(-3));
    });
    return [verb, ...filled].join(' ');
  }

  private nextValue(): string {
    const value = `v${++this.written}`;
    this.values.push(value);
    return value;
  }

  /**
   * Violations are most likely around elections. This disrupts the leader during a write, then
   * injects or repairs faults as soon as a new leader is elected, before it has contacted the
   * others.
   */
  private disruptElection(): void {
    const { random } = this;
    const writeFirst = random.chance(0.5);
    const leader = this.leader();
    if (leader !== NO_MACHINE) this.victim = leader;
    if (writeFirst) this.issueOperation('write', true, this.victim);
    if (random.chance(0.7) && this.profile.faults.includes('partition') && this.size > 1)
      this.execute(`partition ${this.name(this.victim)}`);
    else injectRandomFault(this);
    if (!writeFirst) this.issueOperation('write', true, this.victim);
    this.waitForChange('leader');
    for (let remaining = random.weightedIndex([3, 2, 2, 2]); remaining > 0 && this.outcome === undefined; remaining--) {
      if (random.chance(0.4)) repairRandomFault(this);
      else injectRandomFault(this);
    }
  }

  private wait(): void {
    const { random, profile } = this;
    const waitKind = random.weightedIndex(profile.waits);
    if (waitKind === 0 && this.trial.state.system.leaderProbe !== undefined) {
      this.waitForChange(random.chance(0.5) ? 'role' : 'leader');
      return;
    }
    if (waitKind === 1) this.advanceTime(random.logUniform(100, 20_000));
    else this.advanceTime(Math.floor((random.pick(profile.timeScales) * random.int(2, 30)) / 10));
  }

  /** A random fault duration, from 0.2 to 3 times one of the system's time scales. */
  pickDuration(): number {
    return roundDuration(Math.floor((this.random.pick(this.profile.timeScales) * this.random.int(2, 30)) / 10));
  }

  advanceTime(us: number): void {
    if (this.outcome !== undefined) return;
    const { world, system } = this.trial.state;
    // Cap the wait: the simulator may skip idle time in a longer one, so its replay could differ
    // from this event-by-event run.
    const longestUs = 4 * system.program.periodUs - 1;
    const wantedUs = roundDuration(Math.min(us, Math.max(1000, this.timeUs - world.nowUs)));
    if (!this.monitor.checksEveryEvent) this.execute(`wait ${formatExactDuration(wantedUs)}`);
    else this.waitUntil(world.nowUs + Math.min(wantedUs, longestUs), () => this.monitor.observeLeaders(this.trial));
  }

  /** Waits for a role or leader change, and sometimes slightly longer. */
  private waitForChange(kind: 'role' | 'leader'): void {
    if (this.outcome !== undefined) return;
    const change = this.trial.waitForChange(
      kind,
      () => this.monitor.checksEveryEvent && this.monitor.observeLeaders(this.trial),
    );
    if (change === 'budget-exhausted') {
      this.outcome = 'inconclusive';
      return;
    }
    if (change.nodeId !== undefined && this.random.chance(0.5)) this.victim = change.nodeId;
    this.outcome = this.monitor.checkAfterLine(this.trial);
    if (this.random.chance(0.4)) this.advanceTime(this.random.logUniform(100, 20_000));
  }

  private waitUntil(limitUs: number, done: () => boolean): void {
    if (this.outcome !== undefined) return;
    const waited = this.trial.waitUntil(limitUs, done);
    this.outcome = waited === undefined ? 'inconclusive' : this.monitor.checkAfterLine(this.trial);
  }

  // Clears the faults, settles, and then reads every key on every node if the goal needs reads.

  private runFinalPhase(): void {
    const { state } = this.trial;
    const { machines, clients, network } = state.world;
    if (network.rules.length > 0) this.execute('heal');
    if (machines.some((node) => !node.up)) this.execute('restart');
    if ([...machines, ...clients].some((node) => node.paused)) this.execute('resume');
    for (const node of machines) {
      if (node.slowUs > 0) this.execute(`slow ${this.name(node.self)} 0ms`);
      if (node.slowDiskUs > 0) this.execute(`slow disk ${this.name(node.self)} 0ms`);
      if (node.rate !== 1) this.execute(`drift ${this.name(node.self)} 1x`);
    }
    this.execute('settle');
    const read = this.profile.verbs.find(({ kind }) => kind === 'read');
    if (!this.monitor.needsFinalReads || read === undefined) return;
    for (const key of this.profile.keys)
      for (let nodeId = 0; nodeId < this.size; nodeId++)
        this.execute(this.formatCommand('you', this.formatOperation(read, key), nodeId));
  }
}

/**
 * Rounds down to two significant digits, which keeps scripts readable and helps the statement
 * cache.
 */
function roundDuration(us: number): number {
  let unit = 1;
  while (us / unit >= 100) unit *= 10;
  return Math.max(1, Math.floor(us / unit)) * unit;
}
