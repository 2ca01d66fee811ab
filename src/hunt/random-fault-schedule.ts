import { type MachineId, NO_MACHINE } from '../core/ids.ts';
import type { SeededRandom } from '../core/random.ts';
import type { OperationSpec } from '../systems/index.ts';
import { type FaultInjectionContext, injectRandomFault, repairRandomFault } from './random-faults.ts';
import { isWriteOperation, STICKY_CLIENT_PREFIX, type SwarmProfile } from './swarm-testing-profile.ts';
import { formatExactDuration, type LineOutcome, type Trial } from './trial.ts';
import type { GoalViolation, RunMonitor } from './violation-monitor.ts';

/** The step limit of a run is proportional to its number of operations, with a minimum. */
const STEPS_PER_OPERATION = 5;
const MIN_STEP_LIMIT = 90;

/** In the order of the weights in `takeRandomStep`, and of `SwarmProfile.waits`. */
const STEP_KINDS = ['operation', 'fault', 'repair', 'wait', 'election'] as const;
const WAIT_KINDS = ['role change', 'short', 'long'] as const;

/** The range of a short wait. */
const SHORT_WAIT_US = [100, 20_000] as const;
/** The weights of 0, 1, 2 and 3 faults or repairs straight after an election. */
const FOLLOW_UP_WEIGHTS = [3, 2, 2, 2];
/** A compare-and-set expects one of this many latest values. */
const RECENT_VALUES = 3;

/** An `unchecked` run finished, but could not be judged. Any other was cut short. */
export type InconclusiveReason = 'unchecked' | Exclude<LineOutcome, 'done'>;
export type ScheduleOutcome = GoalViolation | 'no-violation' | InconclusiveReason;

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
  /** Once this is set, the methods that execute or wait do nothing, so a step need not check it between commands. */
  private outcome: ScheduleOutcome | undefined;
  /** The number of operations issued so far. */
  private operations = 0;
  /** The values generated so far: `v1`, `v2`, … Each is written once, so a read identifies its write. */
  private readonly values: string[] = [];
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
    const stepWeights = [
      weights.operation,
      canFault ? weights.fault : 0,
      canFault ? weights.repair : 0,
      weights.wait,
      weights.election,
    ];
    const step = STEP_KINDS[this.random.weightedIndex(stepWeights)];
    if (step === 'operation') this.issueOperation('any', this.random.chance(backgroundRate));
    else if (step === 'fault') injectRandomFault(this);
    else if (step === 'repair') repairRandomFault(this);
    else if (step === 'wait') this.wait();
    else this.disruptElection();
  }

  /** Executes one script command and checks for a violation. */
  execute(line: string): void {
    if (this.outcome !== undefined) return;
    const outcome = this.trial.execute(line);
    this.outcome = outcome === 'done' ? this.monitor.checkAfterLine(this.trial) : outcome;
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

  private issueOperation(kind: 'write' | 'any', background: boolean, at?: MachineId): void {
    const { random, profile } = this;
    const specs = kind === 'any' ? profile.verbs : profile.verbs.filter(isWriteOperation);
    if (specs.length === 0) return;
    const spec = random.pick(specs);
    const key = random.pick(profile.keys);
    const client = random.pick(profile.clients);
    const operation = this.formatOperation(spec, key);
    const node = at ?? this.pickOperationNode();
    this.operations++;
    this.execute(`${this.formatCommand(client, operation, node)}${background ? ' &' : ''}`);
  }

  /** The node that an operation names with `@`, or undefined to leave the choice to the client. */
  private pickOperationNode(): MachineId | undefined {
    const { random } = this;
    const namesNode = this.profile.stickyClients || random.chance(0.85);
    if (!namesNode) return undefined;
    return random.chance(0.5) ? this.pickTarget() : random.int(0, this.size - 1);
  }

  /** For example, `ann: set x v1 @b`. The default client, `you`, needs no prefix. */
  private formatCommand(client: string, operation: string, node: MachineId | undefined): string {
    const sender = this.profile.stickyClients && node !== undefined ? STICKY_CLIENT_PREFIX + this.name(node) : client;
    const prefix = sender === 'you' ? '' : `${sender}: `;
    const suffix = node === undefined ? '' : ` @${this.name(node)}`;
    return `${prefix}${operation}${suffix}`;
  }

  private formatOperation(spec: OperationSpec, key: string): string {
    const { verb, params, registerTemplate } = spec;
    if (registerTemplate !== undefined)
      return registerTemplate.replace('{key}', key).replace('{value}', () => this.nextValue());
    const filled = params.map((word) => {
      if (word === 'key') return key;
      if (word.startsWith('value')) return this.nextValue();
      // The remaining parameter is the expected value of a compare-and-set.
      return this.values.length === 0 ? 'none' : this.random.pick(this.values.slice(-RECENT_VALUES));
    });
    return [verb, ...filled, ...(spec.huntArguments?.(this.trial.setup.options) ?? [])].join(' ');
  }

  private nextValue(): string {
    const value = `v${this.values.length + 1}`;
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
    const followUps = random.weightedIndex(FOLLOW_UP_WEIGHTS);
    for (let i = 0; i < followUps && this.outcome === undefined; i++) {
      if (random.chance(0.4)) repairRandomFault(this);
      else injectRandomFault(this);
    }
  }

  private wait(): void {
    const { random, profile } = this;
    const kind = WAIT_KINDS[random.weightedIndex(profile.waits)];
    // Without a leader probe, a role change cannot be seen, and that wait becomes a long one.
    const canSeeRoles = this.trial.state.system.leaderProbe !== undefined;
    if (kind === 'role change' && canSeeRoles) this.waitForChange(random.chance(0.5) ? 'role' : 'leader');
    else if (kind === 'short') this.advanceTime(random.logUniform(...SHORT_WAIT_US));
    else this.advanceTime(this.pickScaledDuration());
  }

  /** A random fault duration. */
  pickDuration(): number {
    return roundDuration(this.pickScaledDuration());
  }

  /** From 0.2 to 3 times one of the system's time scales. */
  private pickScaledDuration(): number {
    return Math.floor((this.random.pick(this.profile.timeScales) * this.random.int(2, 30)) / 10);
  }

  /**
   * Waits for about `us`. The wait is cut to what remains of the run's time limit, or to a millisecond if that is more.
   * A wait that is checked after every event is also cut to `longestExactWaitUs`.
   */
  advanceTime(us: number): void {
    if (this.outcome !== undefined) return;
    const { trial, monitor } = this;
    const { nowUs } = trial.state.world;
    const remainingUs = Math.max(1000, this.timeUs - nowUs);
    const wantedUs = roundDuration(Math.min(us, remainingUs));
    if (!monitor.checksEveryEvent) {
      this.execute(`wait ${formatExactDuration(wantedUs)}`);
      return;
    }

    const limitUs = nowUs + Math.min(wantedUs, trial.longestExactWaitUs);
    const waitedUs = trial.waitUntil(limitUs, () => monitor.observeLeaders(trial));
    this.outcome = waitedUs === undefined ? 'budget-exhausted' : monitor.checkAfterLine(trial);
  }

  /** Waits for a role or leader change, and sometimes slightly longer. */
  private waitForChange(kind: 'role' | 'leader'): void {
    if (this.outcome !== undefined) return;
    const change = this.trial.waitForChange(
      kind,
      () => this.monitor.checksEveryEvent && this.monitor.observeLeaders(this.trial),
    );
    if (change === 'budget-exhausted') {
      this.outcome = change;
      return;
    }
    if (change.nodeId !== undefined && this.random.chance(0.5)) this.victim = change.nodeId;
    this.outcome = this.monitor.checkAfterLine(this.trial);
    if (this.random.chance(0.4)) this.advanceTime(this.random.logUniform(...SHORT_WAIT_US));
  }

  /** Clears the faults, settles, and then reads every key on every node if the goal needs reads. */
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
