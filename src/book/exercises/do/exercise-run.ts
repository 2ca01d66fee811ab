import type { Problem } from '../../../core/problem.ts';
import { formatStatement } from '../../../lang/format.ts';
import type { SessionApi } from '../../../session/types.ts';
import { EMPTY_EXERCISE_PROGRESS, type ExerciseProgress } from '../../progress.ts';
import { firstRejection, runLines, runStatement } from '../../run/statements.ts';
import type { ExpectationResult, SessionFactory, Task } from '../../types.ts';
import { codeSpansOf, hasRunAll, parseCommands } from '../hints.ts';
import type { ExerciseVerdict } from './grade.ts';
import { gradeCommandExercise, parseSessionScript } from './grade.ts';
import { isNearMissAttempt } from './near-miss.ts';
import type { CommandExercise } from './types.ts';

/** An immutable snapshot of a command exercise in progress. */
export interface ExerciseRunState {
  readonly status: ExerciseProgress['state'];
  /** Hints shown so far, in order. */
  readonly hints: readonly string[];
  readonly attempts: number;
  readonly sawSolution: boolean;
  /** Markdown feedback on the last attempt. */
  readonly feedback?: string;
  /** Results of the goal's expectations after the last command. */
  readonly goal: readonly ExpectationResult[];
  /** Number of state-changing commands that the reader has typed and not undone. */
  readonly commandCount: number;
  /** Set if the exercise is broken and can only be skipped. */
  readonly problem?: Problem;
}

const STARTED_NEW_CLUSTER =
  '`use` starts a new cluster, and only the cluster of this exercise can solve it. Type `undo` to return to that one, or `reset`.';
const UNDID_SETUP = 'That took back a part of the setup, so the goal cannot be met. Type `reset`.';

/**
 * A command exercise in progress. It does no I/O: the caller drives its tasks and renders `state`.
 * Hint, skip, solution and reset work in every state, so the reader cannot get stuck.
 */
export class ExerciseRun {
  readonly exercise: CommandExercise;
  private readonly open: SessionFactory;
  private readonly keepsSetup: boolean;
  private currentSession: SessionApi;
  private baseline: readonly string[] = [];
  /** The number of lines that the setup added to the session's recording. */
  private setupLength = 0;
  private currentState: ExerciseRunState;

  /** `saved` restores the progress of earlier attempts, including the hints already shown. */
  constructor(
    exercise: CommandExercise,
    open: SessionFactory,
    saved: ExerciseProgress = EMPTY_EXERCISE_PROGRESS,
    keepsSetup: boolean = false,
  ) {
    this.keepsSetup = keepsSetup;
    this.exercise = exercise;
    this.open = open;
    this.currentSession = open({});
    const { state, attempts, sawSolution } = saved;
    this.currentState = { status: state, attempts, sawSolution, hints: exercise.hints.slice(0, saved.hints), goal: [], commandCount: 0 };
  }

  get state(): ExerciseRunState {
    return this.currentState;
  }

  /** The exercise's session. Do not cache it: `start` and `reset` replace it. */
  get session(): SessionApi {
    return this.currentSession;
  }

  /** Runs the setup in a new session. Call it before the reader types, and again after `reset`. */
  *start(): Task<void> {
    this.currentSession = this.open({});
    const ran = yield* runLines(this.currentSession, this.exercise.setup);
    this.baseline = parseSessionScript(this.currentSession).map(formatStatement);
    this.setupLength = this.recordedLines().length;
    const problem = firstRejection(ran);
    if (problem !== undefined) this.update({ problem });
  }

  /**
   * Grades the session after each typed command. A command `replayed` from a bookmark does not
   * count as a new attempt.
   */
  *grade(replayed: boolean = false): Task<ExerciseVerdict> {
    const script = parseSessionScript(this.currentSession);
    const continues = this.baseline.every((line, i) => script[i] !== undefined && formatStatement(script[i]) === line);
    if (this.keepsSetup && !continues) return this.rejectOtherCluster(script.length);
    const typed = continues ? script.slice(this.baseline.length) : script;
    const { most = Number.POSITIVE_INFINITY } = this.exercise;
    const graded = yield* gradeCommandExercise(this.exercise, this.currentSession, this.open);
    const exceedsLimit = graded.solved && typed.length > most;
    const verdict = exceedsLimit ? { ...graded, solved: false } : graded;
    const feedback = exceedsLimit
      ? `You reached the goal in ${typed.length} commands, but the limit is ${most}. Type \`reset\` to try a shorter way.`
      : graded.nearMiss !== undefined && isNearMissAttempt(graded.nearMiss, typed, this.currentSession.system)
        ? graded.nearMiss.feedback
        : undefined;
    const { feedback: _, ...rest } = this.currentState;
    const isNewAttempt = typed.length > rest.commandCount && !replayed;
    this.currentState = {
      ...rest,
      goal: verdict.goal,
      commandCount: typed.length,
      ...(feedback === undefined ? {} : { feedback }),
    };
    if (verdict.solved) this.update({ status: 'solved' });
    else if (this.currentState.status === 'open' && isNewAttempt) this.update({ attempts: this.currentState.attempts + 1 });
    return verdict;
  }

  /** Reveals the next hint, if any is left. */
  hint(): string | undefined {
    const next = this.exercise.hints[this.currentState.hints.length];
    if (next !== undefined) this.update({ hints: [...this.currentState.hints, next] });
    return next;
  }

  /** True if the hint names commands, and the reader has run them all since the last `reset`. */
  hasFollowed(hint: string): boolean {
    const session = this.currentSession;
    return hasRunAll(session, codeSpansOf(hint), parseCommands(session, this.recordedLines().slice(this.setupLength)));
  }

  /** True if the lines reach the goal at any point. They run in a session of their own. */
  *isSolvedBy(lines: readonly string[]): Task<boolean> {
    const trial = new ExerciseRun(this.exercise, this.open, EMPTY_EXERCISE_PROGRESS, this.keepsSetup);
    yield* trial.start();
    for (const line of lines) {
      for (const statement of parseCommands(trial.session, [line])) yield* runStatement(trial.session, statement);
      if ((yield* trial.grade(true)).solved) return true;
    }
    return false;
  }

  skip(): void {
    if (this.currentState.status === 'open') this.update({ status: 'skipped' });
  }

  /**
   * Returns the solution's commands and records that it was shown. The exercise can still be solved
   * afterwards.
   */
  solution(): readonly string[] {
    this.update({ sawSolution: true });
    return this.exercise.solution.map(({ source }) => source);
  }

  /** Restarts the exercise, keeping its hints and attempt count. Call `start` next. */
  reset(): void {
    const { hints, attempts, sawSolution } = this.currentState;
    this.currentSession = this.open({});
    this.baseline = [];
    this.currentState = { status: 'open', hints, attempts, sawSolution, goal: [], commandCount: 0 };
  }

  /** The part of the state that is saved to the progress file. */
  get progress(): ExerciseProgress {
    const { status, attempts, hints, sawSolution } = this.currentState;
    return { state: status, attempts, hints: hints.length, sawSolution };
  }

  /** The session no longer starts with the setup. */
  private rejectOtherCluster(commandCount: number): ExerciseVerdict {
    const typed = parseCommands(this.currentSession, this.recordedLines().slice(this.setupLength));
    this.update({ goal: [], commandCount, feedback: typed.some(({ verb }) => verb === 'use') ? STARTED_NEW_CLUSTER : UNDID_SETUP });
    return { solved: false, goal: [] };
  }

  private recordedLines(): readonly string[] {
    return this.currentSession.recording().trimEnd().split('\n');
  }

  private update(change: Partial<ExerciseRunState>): void {
    this.currentState = { ...this.currentState, ...change };
  }
}
