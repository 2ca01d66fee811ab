import type { Problem } from '../core/problem.ts';
import type { SourceLocation, Statement } from '../lang/statement.ts';
import type { Trace } from '../sim/trace.ts';
import type { System } from '../systems/index.ts';
import type { Block } from '../view/block.ts';
import type { CommandWording } from '../view/operation-result.ts';
import type { ResultRecord } from '../view/view-model.ts';
import { noteAgreedValues } from './agreed-values.ts';
import type { Branches } from './branches.ts';
import type { ExecutionContext } from './execution-context.ts';
import { updateFaultLog } from './fault-intervals.ts';
import { followWrites, sampleBeforeCommand } from './lost-writes.ts';
import { observePromotions } from './promotions.ts';
import type { ClusterSetup, SessionState } from './state.ts';
import type { LoadedReply, ParseScope, SessionApi, SessionCapabilities } from './types.ts';

/**
 * A simulator command: its syntax, behaviour and help. `parse` needs no cluster state, so a whole
 * script can be validated before anything runs. `run` executes the command, or returns a Problem
 * for errors that depend on the state (an unknown node, a node that is already down).
 */
export interface Command<A = unknown> {
  readonly verb: string;
  /** Alternative names. A verb of the current system takes priority over an alias. */
  readonly aliases?: readonly string[];
  /** Usage lines shown by `help`, such as `set x apple` and `set x@b apple`. */
  readonly usage: readonly string[];
  /** The main form with placeholders, such as `partition NODE`. Exercises show it instead of examples. */
  readonly pattern?: string;
  readonly help: string;
  /** Additional text shown by `help <verb>`. */
  extraHelp?(): readonly Block[];
  /** An example that works on a new cluster. Shown with syntax errors. */
  readonly example: string;
  /** The short form of the result. Without it, the book shows the full output. */
  readonly wording?: CommandWording;
  readonly group: 'data' | 'faults' | 'time' | 'look' | 'check' | 'session';
  /**
   * `world`: changes the cluster, clients or options, so it can be undone and is replayed. `view`:
   * read-only. `travel`: moves along the timeline (undo, rewind).
   */
  readonly changes: 'world' | 'view' | 'travel';
  /** Set on a command that only shows documentation, and so says nothing about the cluster. `save` leaves it out. */
  readonly isReference?: true;
  /** True if a statement shows no data, role or result, and changes none, so that it cannot give away an answer. */
  readonly revealsNothing?: (statement: Statement) => boolean;
  /** Set on a command of the `faults` group that ends a fault. */
  readonly repairs?: true;
  /** False if `save` leaves the command out, because it manages files, lists options or selects a timeline. */
  readonly recorded?: false;
  parse(statement: Statement, scope: CommandScope): A | Problem;
  /**
   * Executes the command, yielding whenever its event budget runs out. If it returns a Problem, it
   * must leave the state unchanged.
   */
  run(context: CommandContext, args: A): Generator<void, CommandResult | Problem>;
}

/** The context that a command runs in. */
export type CommandContext = ExecutionContext<SessionInternals>;

/** A statement with its command and parsed arguments attached, so that it is parsed only once. */
export interface ResolvedStatement extends Statement {
  readonly command: Command;
  readonly args: unknown;
  /**
   * Name of the system the statement was resolved for. Other systems have different verbs and
   * options.
   */
  readonly resolvedFor: string;
}

/** The session interface available to command implementations. */
export interface SessionInternals extends SessionApi {
  readonly state: SessionState;
  readonly capabilities: SessionCapabilities;
  /** The seed for a `use` command without `seed=`. */
  readonly defaultSeed: number;
  readonly commandTable: readonly Command[];
  /** Looks up a verb among the built-in commands, then the system's own verbs, then the aliases. */
  commandFor(verb: string, system?: System): Command | undefined;
  /** Finds the statement's command and parses its arguments. A `use` statement updates `scope`. */
  resolve(statement: Statement, scope: ParseScope): ResolvedStatement | Problem;
  parse(source: string, scope?: ParseScope, where?: SourceLocation): readonly ResolvedStatement[] | Problem;
  /** The text of each command by number, for quoting in explanations. */
  readonly commandTexts: ReadonlyMap<number, string>;
  /** The last command that changed the cluster state. */
  readonly head: TimelineEntry | undefined;
  /** The timeline entries since the cluster was started, oldest first. */
  path(): readonly TimelineEntry[];
  // Time travel runs incrementally and leaves the session unchanged until it completes.

  /** Undoes up to `times` commands. Returns undefined if there is nothing to undo. */
  undo(times: number, slice: EventBudget): Generator<void, TimeTravelResult | undefined>;
  redo(times: number, slice: EventBudget): Generator<void, TimeTravelResult | undefined>;
  /** Returns to an earlier virtual time on this cluster's timeline. `undo` reverses the rewind. */
  rewind(us: number, statement: Statement, slice: EventBudget): Generator<void, SessionState>;
  /** The named timelines. */
  readonly branches: Branches<TimelineEntry>;
  /** Saves the current position as a named timeline. */
  saveBranch(name: string): void;
  /** Switches to another timeline. Returns undefined if it does not exist. */
  switchTo(name: string, slice: EventBudget): Generator<void, SessionState | undefined>;
  /** Replays the run with tracing enabled, yielding whenever the caller's event budget runs out. */
  record(options: TraceOptions, slice: EventBudget): Generator<void, TracedRun>;
  fork(): SessionInternals;
  /** Creates an independent session positioned at an entry of this timeline. */
  forkAt(entry: TimelineEntry | undefined): SessionInternals;
}

/** The result of undo or redo: the new state and the entries that were undone or redone. */
export interface TimeTravelResult {
  readonly state: SessionState;
  readonly traversed: readonly TimelineEntry[];
}

/** The context available while parsing a command: the system in use at that point of the script. */
export interface CommandScope {
  readonly system: System;
}

/**
 * The output of a command. The session adds the results of background operations that finished
 * while it ran.
 */
export interface CommandResult {
  /** How the command was understood, if that may surprise. */
  readonly note?: string | undefined;
  readonly blocks: readonly Block[];
  /** Extra fields for the command's JSON record. A client operation supplies the whole record. */
  readonly row?: Partial<ResultRecord>;
  /** Records of the commands run by `load`. They precede this command's own record. */
  readonly rows?: readonly ResultRecord[];
  readonly loaded?: readonly LoadedReply[];
  readonly quit?: boolean;
  /** The command's short wording does not describe this result. */
  readonly showInFull?: true;
  /** Set if the operation is still pending. Its record is emitted when it finishes. */
  readonly continuesInBackground?: true;
}

/** Adapts a plain function to `Command.run`, for commands that never yield. */
export function synchronousCommand<A>(
  run: (context: CommandContext, args: A) => CommandResult | Problem,
): (context: CommandContext, args: A) => Generator<void, CommandResult | Problem> {
  // biome-ignore lint/correctness/useYield: the command finishes in one step
  return function* (context, args) {
    return run(context, args);
  };
}

/**
 * A state-changing command on the timeline. Entries form a tree through `prev`. Only checkpoints
 * store state; any other state is rebuilt by deterministic replay from the nearest checkpoint.
 */
export interface TimelineEntry {
  readonly prev: TimelineEntry | undefined;
  readonly n: number;
  readonly line?: number;
  readonly statement: Statement;
  readonly command: Command;
  readonly args: unknown;
  /** Set if the command started a new cluster, in which case replay needs no earlier entries. */
  readonly setup?: ClusterSetup;
  /** Virtual time when the command finished. */
  readonly endUs: number;
  /** Total number of handler calls in this cluster when the command finished. */
  readonly events: number;
  /** True unless the command left its operation pending. */
  readonly hasEnded?: boolean;
  /** Set by `rewind`: the command is replayed only up to this time. */
  readonly untilUs?: number;
  /** The entry that `undo` returns to. Defaults to `prev`. */
  readonly undoTo?: TimelineEntry | undefined;
  /** The text of the `rewind` command that created this entry, for saved scripts. */
  readonly rewindText?: string;
  checkpoint?: SessionState;
}

/**
 * The number of events left in the current time slice. Long-running work yields when it reaches
 * zero, and the caller refills it.
 */
export interface EventBudget {
  budget: number;
}

/** Selects the commands to trace and limits the cost of tracing. */
export interface TraceOptions {
  /** Commands that are traced completely, however many events they have. */
  readonly traceInFull: readonly TimelineEntry[];
  /** The last command to replay. Defaults to the current one. */
  readonly last?: TimelineEntry | undefined;
  /** Limit on the total number of events traced for all other commands. */
  readonly maxEvents: number;
  /** Called before each traced command, and without `next` after the last one. */
  readonly betweenCommands?: (state: SessionState, trace: Trace, next: TimelineEntry | undefined) => void;
  /** Called just before the last command is replayed, by a caller that draws the cluster. */
  readonly beforeLast?: (state: SessionState, trace: Trace) => void;
}

/** The result of replaying a run with tracing enabled. */
export interface TracedRun {
  readonly trace: Trace;
  readonly state: SessionState;
  /**
   * The state at the start of the trace, if that is not the start of the run. Faults already active
   * then have no trace event.
   */
  readonly initialState: SessionState | undefined;
  /** True if some events between the start and the end of the trace were not recorded. */
  readonly gaps: boolean;
}

/**
 * Runs a command, either for the first time or in a replay, with the bookkeeping around it. Following writes and
 * logging faults are skipped if nobody needs the output, as in a hunt's trials.
 */
export function* runCommand<A>(
  context: CommandContext,
  command: Command<A>,
  args: A,
): Generator<void, CommandResult | Problem> {
  const changesWorld = command.changes === 'world';
  const isFaultOrRepair = command.group === 'faults';
  const isOperation = command.group === 'data';
  if (changesWorld) {
    followWrites(context.state, context.needsOutput);
    context.state.promotions = observePromotions(context.state);
  }

  // Deliver in-flight messages first, so that a just-unblocked operation finishes before the next one begins.
  if (isFaultOrRepair || (isOperation && context.state.open.size > 0)) yield* context.drainInFlight();
  // A rewind stopped while messages were being delivered, before the command took effect.
  if (context.state.world.nowUs >= context.timeLimitUs) return { blocks: [] };

  const { state, n } = context;
  const startUs = state.world.nowUs;
  const keepsRecords = changesWorld && context.needsOutput;
  if (keepsRecords && !isOperation) sampleBeforeCommand(state, isFaultOrRepair);
  if (keepsRecords && isFaultOrRepair) noteAgreedValues(state, n);
  const result = yield* command.run(context, args);

  const mayHaveChangedFaults = state.world.changedUs >= startUs;
  if (keepsRecords && mayHaveChangedFaults) {
    const injects = isFaultOrRepair && command.repairs !== true;
    state.faultLog = updateFaultLog(state.faultLog, state.world, injects ? { n, verb: command.verb } : undefined);
  }
  return result;
}
