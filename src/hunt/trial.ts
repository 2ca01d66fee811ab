import { type MachineId, NO_OP } from '../core/ids.ts';
import { isProblem, type Problem } from '../core/problem.ts';
import type { Statement } from '../lang/statement.ts';
import { inspectNode } from '../session/cluster-overview.ts';
import {
  type CommandContext,
  type CommandResult,
  type ResolvedStatement,
  runCommand,
  type SessionInternals,
} from '../session/command.ts';
import { ExecutionContext } from '../session/execution-context.ts';
import { type ClusterSetup, SessionState } from '../session/state.ts';
import type { Machine, SimEvent } from '../sim/entities.ts';

/** The cache is cleared when it reaches this size. */
const MAX_CACHE_SIZE = 20_000;

/**
 * Caches parsed lines for one system. Runs share it, because they generate many identical lines.
 */
export class StatementCache {
  readonly session: SessionInternals;
  private readonly system: string;
  private readonly cache = new Map<string, ResolvedStatement>();

  constructor(session: SessionInternals, system: string) {
    this.session = session;
    this.system = system;
  }

  parse(line: string): ResolvedStatement | Problem {
    const cached = this.cache.get(line);
    if (cached !== undefined) return cached;
    const statements = this.session.parse(line, { system: this.system });
    if (isProblem(statements)) return statements;
    const [statement] = statements;
    if (statement === undefined || statements.length > 1) throw new Error(`hunt expects one command per line: ${line}`);
    if (this.cache.size >= MAX_CACHE_SIZE) this.cache.clear();
    this.cache.set(line, statement);
    return statement;
  }
}

/**
 * `refused`: the line was rejected, so the run no longer matches any script.
 * `budget-exhausted`: the run has used all its events.
 */
export type LineOutcome = 'done' | 'refused' | 'budget-exhausted';

/**
 * One run of a hunt: a fresh cluster and the lines executed on it. It behaves like a session
 * without replies, undo or a timeline. Commands are numbered as in the printed script, in which
 * `use` is command 1.
 */
export class Trial {
  readonly setup: ClusterSetup;
  state: SessionState;
  readonly lines: string[] = [];
  /** The virtual time taken by each line of the script. */
  readonly durationsUs: number[] = [];
  /** The number of faults injected or repaired. */
  faults = 0;
  private readonly statementCache: StatementCache;
  private commandNumber = 1;
  private eventsLeft: number;

  constructor(statementCache: StatementCache, setup: ClusterSetup, events: number) {
    const state = SessionState.start(setup, undefined);
    if (isProblem(state)) throw new Error(`a validated hunt setup failed: ${state.what}`);
    this.statementCache = statementCache;
    this.setup = setup;
    this.state = state;
    this.eventsLeft = events;
  }

  get events(): number {
    return this.state.world.events;
  }

  /**
   * The longest wait that can be run event by event and still replay exactly. Background work, such as heartbeats,
   * repeats every `periodUs`. In a `wait` of four periods or more, the simulator may skip idle time
   * (`skipBlockedTime`).
   */
  get longestExactWaitUs(): number {
    return 4 * this.state.system.program.periodUs - 1;
  }

  /** The number of the last command. */
  get n(): number {
    return this.commandNumber;
  }

  /** Runs one line, and adds it to the script if it completes. */
  execute(line: string): LineOutcome {
    const statement = this.statementCache.parse(line);
    if (isProblem(statement)) return 'refused';
    const { command, args } = statement;
    const fromUs = this.state.world.nowUs;
    const context = this.createContext(statement, ++this.commandNumber);
    context.needsOutput = this.state.writeFocus !== undefined;
    const end = this.finish(context, runCommand(context, command, args));
    if (end === undefined) return 'budget-exhausted';
    if (isProblem(end)) return 'refused';
    this.recordLine(line, this.state.world.nowUs - fromUs);
    if (command.group === 'faults') this.faults++;
    return 'done';
  }

  /**
   * Waits one event at a time until `limitUs`, or until `done` returns true for the machine that
   * handled the last event. The script gets a `wait` line for the elapsed time, if there was any. Returns that time, or
   * undefined if the event budget runs out.
   */
  waitUntil(limitUs: number, done: (machine: Machine | undefined) => boolean): number | undefined {
    const { world } = this.state;
    const fromUs = world.nowUs;
    // This statement is not run. It provides a context that collects the operations that finish during the wait.
    const statement = this.statementCache.parse('wait 1s');
    if (isProblem(statement)) throw new Error(`wait is a command of every system: ${statement.what}`);
    const context = this.createContext(statement, ++this.commandNumber);
    const step = (untilUs: number, events: number): void => {
      const before = world.events;
      world.run(untilUs, NO_OP, events);
      this.eventsLeft -= world.events - before;
    };

    let machine: Machine | undefined;
    while (world.nowUs < limitUs && !done(machine)) {
      if (this.eventsLeft <= 0) return undefined;
      const next = world.queue.peek();
      machine = next?.to.machine;
      // Stop at the time of the next event. With a later limit, the kernel would advance the clock
      // past it.
      step(next === undefined ? limitUs : Math.min(next.at, limitUs), 1);
    }
    // Also process the remaining events at this instant, as a replayed `wait` would.
    step(world.nowUs, Number.POSITIVE_INFINITY);
    context.collectFinished();

    // A wait of no time gets no line, and so gives its command number back.
    const us = world.nowUs - fromUs;
    if (us > 0) this.recordLine(`wait ${formatExactDuration(us)}`, us);
    else this.commandNumber--;
    return us;
  }

  /**
   * Runs at most `maxEvents` events as one `step` line, and stops before the first for which `isStop` is true. The
   * labs' grader uses it. These events do not count against the run's budget.
   */
  stepUntil(maxEvents: number, isStop: (next: SimEvent) => boolean): void {
    const { world } = this.state;
    const fromUs = world.nowUs;
    let count = 0;
    while (count < maxEvents) {
      const next = world.queue.peek();
      if (next === undefined || isStop(next)) break;
      world.run(Number.POSITIVE_INFINITY, NO_OP, 1);
      count++;
    }
    if (count === 0) return;
    const line = `step ${count}`;
    this.readOnlyContext(line).collectFinished();
    this.commandNumber++;
    this.recordLine(line, world.nowUs - fromUs);
  }

  /** The state after a replay that follows the writes to these keys, as a session does. A trial itself does not. */
  replayFollowing(keys: ReadonlySet<string>): SessionState {
    const replay = new Trial(this.statementCache, this.setup, Number.POSITIVE_INFINITY);
    replay.state.writeFocus = { keys, lastOp: this.n };
    for (const line of this.lines) replay.execute(line);
    return replay.state;
  }

  private recordLine(line: string, us: number): void {
    this.lines.push(line);
    this.durationsUs.push(us);
  }

  /** Creates a context for a line that only inspects the cluster. */
  readOnlyContext(line: string): CommandContext {
    const statement = this.statementCache.parse(line);
    if (isProblem(statement)) throw new Error(`a previously valid line failed to parse: ${line}`);
    return this.createContext(statement, this.commandNumber + 1);
  }

  createContext(statement: Statement, n: number): CommandContext {
    return new ExecutionContext(this.statementCache.session, this.state, n, statement);
  }

  /** Runs a command to completion. Returns undefined if the event budget runs out. */
  finish(
    context: CommandContext,
    steps: Generator<void, CommandResult | Problem>,
  ): CommandResult | Problem | undefined {
    for (;;) {
      const before = this.state.world.events;
      context.budget = this.eventsLeft;
      const { done, value } = steps.next();
      this.eventsLeft -= this.state.world.events - before;
      if (done === true) return value;
      // A yield does not always mean that the event budget ran out, so check it explicitly.
      if (this.eventsLeft <= 0) return undefined;
    }
  }

  /**
   * Waits until a node changes role or becomes leader, or until `shouldStop` returns true, for at most
   * `longestExactWaitUs`. Returns the node that changed, if any, or `budget-exhausted` if the event budget
   * runs out.
   */
  waitForChange(
    kind: 'role' | 'leader',
    shouldStop: () => boolean,
  ): { readonly nodeId: MachineId | undefined } | 'budget-exhausted' {
    const { world } = this.state;
    const observe = (nodeId: MachineId): number =>
      kind === 'role' ? this.roleFingerprint(nodeId) : this.leaderTerm(nodeId);
    const before = world.machines.map(({ self }) => observe(self));
    let changedNode: MachineId | undefined;
    const changed = (machine: Machine | undefined): boolean => {
      if (machine === undefined || machine.isClient) return shouldStop();
      const now = observe(machine.self);
      // A leader that steps down does not count as a new leader.
      if (now === before[machine.self] || (kind === 'leader' && now === 0)) return shouldStop();
      changedNode = machine.self;
      return true;
    };
    const waitedUs = this.waitUntil(world.nowUs + this.longestExactWaitUs, changed);
    return waitedUs === undefined ? 'budget-exhausted' : { nodeId: changedNode };
  }

  node(nodeId: MachineId): Machine {
    return this.state.world.machines[nodeId] as Machine;
  }

  /** The term in which the node is leader, or 0 if it is not. */
  leaderTerm(nodeId: MachineId): number {
    const node = this.node(nodeId);
    const { leaderProbe, hasLeader } = this.state.system;
    if (!hasLeader || !node.up) return 0;
    return leaderProbe === undefined ? (inspectNode(this.state, nodeId).leaderTerm ?? 0) : leaderProbe.leaderTerm(node);
  }

  /** A number that changes whenever the node's role does. */
  roleFingerprint(nodeId: MachineId): number {
    const node = this.node(nodeId);
    return node.up ? (this.state.system.leaderProbe?.fingerprint(node) ?? 0) : -1;
  }
}

/** Formats microseconds as a short duration literal without losing precision. */
export function formatExactDuration(us: number): string {
  if (us < 1000) return `${us}us`;
  return us >= 1_000_000 && us % 100_000 === 0 ? `${us / 1_000_000}s` : `${us / 1000}ms`;
}
