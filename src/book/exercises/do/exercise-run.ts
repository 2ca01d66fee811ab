import type { Problem } from '../../../core/problem.ts';
import { formatStatement } from '../../../lang/format.ts';
import type { Statement } from '../../../lang/statement.ts';
import type { SessionApi } from '../../../session/types.ts';
import type { Block } from '../../../view/block.ts';
import { statementsOf, visibleCommandsOf } from '../../command-lines.ts';
import { EMPTY_EXERCISE_PROGRESS, type ExerciseProgress } from '../../progress.ts';
import { firstRejection, runLines, runStatement } from '../../run/statements.ts';
import type { SessionFactory, Task } from '../../types.ts';
import { type Box, listOpenBoxes } from '../checklist.ts';
import { codeSpansOf, hasRunAll, parseCommands } from '../hints.ts';
import type { TestFork } from '../interaction.ts';
import { describeFailingTest } from './findings.ts';
import type { ExerciseVerdict } from './grade.ts';
import { gradeCommandExercise, parseSessionScript } from './grade.ts';
import { isNearMissAttempt, isRead } from './near-miss.ts';
import { type Condition, findDecidingCommand, findInitialConditions, isMet, isOperation, runTest } from './test-run.ts';
import type { CommandExercise } from './types.ts';

/** An immutable snapshot of a command exercise in progress. */
export interface ExerciseRunState {
  readonly status: ExerciseProgress['state'];
  /** Hints shown so far, in order. */
  readonly hints: readonly string[];
  readonly attempts: number;
  readonly sawSolution: boolean;
  /** Markdown feedback on the last attempt. */
  readonly feedback?: string | undefined;
  /** The checklist after the last command. */
  readonly boxes: readonly Box[];
  /** Where the test fails, once the reader has done more than read. */
  readonly failingTest?: Block | undefined;
  /** Number of state-changing commands that the reader has typed and not undone. */
  readonly commandCount: number;
  /** Set if the exercise is broken and can only be skipped. */
  readonly problem?: Problem;
}

const STARTED_NEW_CLUSTER =
  '`use` starts a new cluster, and only the cluster of this exercise can solve it. Type `undo` to return to that one, or `reset`.';
const SETUP_IS_GONE = 'the setup is gone; type reset';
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
  private setupResults: ReadonlySet<number> = new Set();
  /** The last attempt that was graded. A command that only looks leaves its script as it is. */
  private graded: { readonly script: string; readonly verdict: ExerciseVerdict } | undefined;
  private winningScript: string | undefined;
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
    const hints = exercise.hints.slice(0, saved.hints);
    this.currentState = {
      status: state,
      attempts,
      sawSolution,
      hints,
      boxes: listOpenBoxes(exercise),
      commandCount: 0,
    };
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
    this.setupResults = new Set(this.currentSession.runHistory().rows.map(({ n }) => n));
    const problem = firstRejection(ran);
    if (problem !== undefined) this.update({ problem });
  }

  /**
   * Grades the session after each typed command. A command `replayed` from a bookmark does not
   * count as a new attempt.
   */
  *grade(replayed: boolean = false): Task<ExerciseVerdict> {
    const { exercise, currentSession: session, setupResults } = this;
    const script = session.script();
    if (this.graded?.script === script) return this.graded.verdict;
    const statements = parseSessionScript(session);
    const continues = this.baseline.every(
      (line, i) => statements[i] !== undefined && formatStatement(statements[i]) === line,
    );
    const typed = continues ? statements.slice(this.baseline.length) : statements;
    const commandCount = typed.length;
    this.graded = undefined;
    if (this.keepsSetup && !continues) return this.rejectOtherCluster(commandCount);
    const verdict = yield* gradeCommandExercise(exercise, { session, commandCount, setupResults }, this.open);
    this.graded = { script, verdict };
    const { status, attempts } = this.currentState;
    const isNewAttempt = commandCount > this.currentState.commandCount && !replayed;
    this.update({ boxes: verdict.boxes, commandCount, ...this.describeAttempt(verdict, typed) });
    if (verdict.solved && status !== 'solved') this.winningScript = script;
    if (verdict.solved) this.update({ status: 'solved' });
    else if (status === 'open' && isNewAttempt) this.update({ attempts: attempts + 1 });
    return verdict;
  }

  private describeAttempt(
    verdict: ExerciseVerdict,
    typed: readonly Statement[],
  ): Pick<ExerciseRunState, 'feedback' | 'failingTest'> {
    const { exercise, currentSession: session } = this;
    const { nearMiss, solved, goal } = verdict;
    const unmet = goal.find((condition) => !isMet(condition));
    if (unmet === undefined) {
      const limit = `You reached the goal in ${typed.length} commands, but the limit is ${exercise.most}.`;
      return { feedback: solved ? undefined : `${limit} Type \`reset\` to try a shorter way.`, failingTest: undefined };
    }
    const hasActed = typed.some((statement) => !isRead(statement, session.system));
    const blocked = goal.find(({ obstacle }) => obstacle !== undefined);
    return {
      feedback:
        nearMiss !== undefined && isNearMissAttempt(nearMiss, typed, session.system) ? nearMiss.feedback : undefined,
      failingTest:
        hasActed || blocked !== undefined ? describeFailingTest(exercise, blocked ?? unmet, session.system) : undefined,
    };
  }

  /**
   * True if the latest result on the screen is the test's: the reader's last command has won, or it
   * was not an operation with a result of its own.
   */
  get showsTestResult(): boolean {
    const { exercise, currentSession: session, currentState: state } = this;
    if (visibleCommandsOf(exercise.again).length === 0 || this.graded === undefined || state.commandCount === 0)
      return false;
    if (state.status === 'solved') return this.graded.script === this.winningScript;
    const last = parseSessionScript(session).at(-1);
    return last !== undefined && !isOperation(last, session.system);
  }

  /** Runs the test on a fork, up to its first unmet condition or else the last that the reader has met. Undefined if there is no test. */
  *forkAtVerdict(): Task<TestFork | undefined> {
    const goal: readonly Condition[] = this.graded?.verdict.goal ?? [];
    if (visibleCommandsOf(this.exercise.again).length === 0 || goal.length === 0) return undefined;
    const unmet = goal.findIndex((condition) => !isMet(condition));
    const index =
      unmet < 0
        ? (yield* findInitialConditions(this.exercise, this.open)).findLastIndex((initial) => !isMet(initial))
        : unmet;
    const session = this.currentSession.fork();
    const condition = (yield* runTest(this.exercise, session, this.open, index)).at(-1);
    if (condition === undefined) return undefined;
    const { steps, obstacle, evidence } = condition;
    const n = findDecidingCommand(condition, session.system);
    const step = steps.find((candidate) => candidate.n === n);
    const text =
      step?.statement.text ?? (evidence?.record ?? session.runHistory().rows.find((row) => row.n === n))?.command;
    const command = n === undefined || text === undefined ? undefined : { n, text, isOfTest: step !== undefined };
    const goalsBeforeTest = statementsOf(this.exercise.again).findIndex(({ verb }) => verb !== 'expect');
    const awaitsGoal = unmet >= 0 && unmet < goalsBeforeTest;
    return { session, command, hasStarted: steps.length > 0, awaitsGoal, obstacle };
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
    this.graded = undefined;
    this.currentState = {
      status: 'open',
      hints,
      attempts,
      sawSolution,
      boxes: listOpenBoxes(this.exercise),
      commandCount: 0,
    };
  }

  /** The part of the state that is saved to the progress file. */
  get progress(): ExerciseProgress {
    const { status, attempts, hints, sawSolution } = this.currentState;
    return { state: status, attempts, hints: hints.length, sawSolution };
  }

  /** The session no longer starts with the setup. */
  private rejectOtherCluster(commandCount: number): ExerciseVerdict {
    const typed = parseCommands(this.currentSession, this.recordedLines().slice(this.setupLength));
    const feedback = typed.some(({ verb }) => verb === 'use') ? STARTED_NEW_CLUSTER : UNDID_SETUP;
    // The feedback is given once, and may scroll away.
    const boxes = listOpenBoxes(this.exercise).map((box, i) => (i === 0 ? { ...box, finding: SETUP_IS_GONE } : box));
    this.update({ boxes, commandCount, feedback, failingTest: undefined });
    return { solved: false, boxes, goal: [] };
  }

  private recordedLines(): readonly string[] {
    return this.currentSession.recording().trimEnd().split('\n');
  }

  private update(change: Partial<ExerciseRunState>): void {
    this.currentState = { ...this.currentState, ...change };
  }
}
