import { ExerciseRun } from '../../book/exercises/exercise-run.ts';
import { buildPuzzleChoices, gradePuzzle, solvePuzzle } from '../../book/exercises/puzzle.ts';
import { measureWriteTiming, type WriteTiming } from '../../book/exercises/write-timing.ts';
import { chapterSessionFactory } from '../../book/run/section-setup.ts';
import type { Chapter, SessionFactory, Task } from '../../book/types.ts';
import type { Problem } from '../../core/problem.ts';
import { assertDefined, unreachable } from '../../core/unreachable.ts';
import type { ExerciseVerb } from '../../lang/book-commands.ts';
import type { FileAccess, SessionApi } from '../../session/types.ts';
import { styled, textBlock } from '../../view/block.ts';
import { LINK_SETTINGS, runLink } from '../links/run-link.ts';
import { compareScenarios } from '../playback/compare-scenarios.ts';
import { takeSnapshot } from '../playback/record-run.ts';
import { runReaderLine } from '../playback/sandbox-command.ts';
import { SceneRunner } from '../playback/scene-runner.ts';
import type { AckTimingPart, CommandExercisePart, ComparisonPart, PuzzlePart, RunPart, Scene } from '../state/page-parts.ts';
import { promptTarget } from './book-commands.ts';
import type { BookAction, BookEffect, BookState, CommandLogEntry, CommandTarget } from './book-state.ts';
import { currentChapter } from './book-state.ts';
import { completeCommand, type LineCompletion } from './completion.ts';
import type { MemoryCheck, ReaderHost } from './host.ts';
import { SandboxPreview } from './sandbox-preview.ts';

/** An effect that needs the simulator. Jobs run one at a time, in the order requested. */
export type SimulationJob = Exclude<BookEffect, { readonly type: 'cancel' }>;

const targetOf = (job: SimulationJob): CommandTarget | undefined => (job.type === 'run-line' ? job.target : undefined);

/** Progress is first shown after this delay, and then updated at the interval below. */
const PROGRESS_AFTER_MS = 300;
const PROGRESS_EVERY_MS = 100;

/**
 * Owns the sessions of scenes, exercises and sandboxes. It runs jobs in slices on the event loop to
 * keep input responsive, and dispatches their results as actions.
 */
export class JobRunner {
  private readonly host: ReaderHost;
  private readonly baseFactory: SessionFactory;
  /** The session factory for the current job's chapter. */
  private open: SessionFactory;
  private chapter: Pick<Chapter, 'promises' | 'technical'> = { promises: [] };
  private readonly dispatch: (action: BookAction) => void;
  private readonly scenes: Map<Scene, SceneRunner>;
  private readonly exercises = new Map<CommandExercisePart, ExerciseRun>();
  /** A sandbox lives as long as the state refers to it, so `back` finds it unchanged. */
  private readonly sandboxes = new WeakMap<CommandTarget, SessionApi>();
  private readonly preview = new SandboxPreview();
  /**
   * Each session has its own file access, so that saving in one section cannot silently overwrite a
   * file saved in another.
   */
  private readonly files = new WeakMap<SessionApi, FileAccess | undefined>();
  private lastSandbox: SessionApi | undefined;
  private readonly queue: { readonly job: SimulationJob; readonly chapter: Chapter }[] = [];
  private current:
    | { readonly job: SimulationJob; readonly task: Task<unknown>; readonly startedMs: number; lastProgressMs: number }
    | undefined;

  /** Scripted runs do not depend on reader input, so instances may share `scenes`. */
  constructor(open: SessionFactory, host: ReaderHost, dispatch: (action: BookAction) => void, scenes = new Map<Scene, SceneRunner>()) {
    this.host = host;
    this.scenes = scenes;
    this.baseFactory = open;
    this.open = open;
    this.dispatch = dispatch;
  }

  complete(exercisePart: CommandExercisePart | undefined, line: string, cursor: number): LineCompletion {
    const session =
      (exercisePart === undefined ? undefined : this.exercises.get(exercisePart)?.session) ?? this.lastSandbox ?? this.open({});
    return completeCommand(session, line, cursor);
  }

  /** The session behind the prompt, for reading only. Before any command, it is the page's. */
  async promptSession(state: BookState): Promise<SessionApi> {
    const target = promptTarget(state);
    if (target.kind === 'command-exercise') return this.runOf(target.exercisePart).session;
    return (
      this.sandboxes.get(target) ?? (target.kind === 'link' ? this.baseFactory({}) : this.preview.sessionAt(target, this.open, this.host))
    );
  }

  get busy(): boolean {
    return this.current !== undefined;
  }

  perform(effect: BookEffect, state: BookState): void {
    if (effect.type === 'cancel') this.cancel(undefined, effect.only);
    else this.enqueue(effect, currentChapter(state));
  }

  enqueue(job: SimulationJob, chapter: Chapter): void {
    this.queue.push({ job, chapter });
    if (this.current === undefined) this.startNext();
  }

  /**
   * Rolls back the reader's running command and drops the queued ones. Jobs that the page needs are
   * kept. With `only`, so are the commands for other targets.
   */
  cancel(reason?: Problem, only?: CommandTarget): void {
    const current = this.current;
    const isKept = (job: SimulationJob): boolean =>
      only === undefined ? job.type !== 'run-line' && job.type !== 'exercise-command' : targetOf(job) !== only;
    const kept = this.queue.filter(({ job }) => isKept(job));
    this.queue.length = 0;
    this.queue.push(...kept);
    if (current === undefined || isKept(current.job)) return;
    this.current = undefined;
    current.task.return(undefined);
    this.dispatch({
      type: 'output',
      target: targetOf(current.job),
      entry: {
        blocks: [textBlock([styled('interrupted', 'unknown'), '  the command was undone', reason === undefined ? '' : `: ${reason}`])],
      },
    });
    this.dispatch({ type: 'command-finished' });
    this.startNext();
  }

  private startNext(): void {
    const next = this.queue.shift();
    if (next === undefined) return;
    const { job, chapter } = next;
    this.open = chapterSessionFactory(chapter, this.baseFactory);
    this.chapter = targetOf(job)?.kind === 'link' ? LINK_SETTINGS : chapter;
    this.current = { job, task: this.createTask(job), startedMs: this.host.nowMs(), lastProgressMs: 0 };
    if (job.type === 'run-line') this.dispatch({ type: 'command-started', what: job.line });
    this.runSlice(this.host.createMemoryGuard());
  }

  private runSlice(memory: MemoryCheck): void {
    const current = this.current;
    if (current === undefined) return;
    if (current.job.type === 'run-line' && memory.isFull()) {
      this.cancel(memory.problem);
      return;
    }
    const step = current.task.next();
    // An action dispatched by this slice may have cancelled the job.
    if (this.current !== current) return;
    if (step.done === true) {
      this.current = undefined;
      if (current.job.type === 'run-line') this.dispatch({ type: 'command-finished' });
      this.startNext();
      return;
    }
    const nowMs = this.host.nowMs();
    if (step.value !== undefined && nowMs - current.startedMs > PROGRESS_AFTER_MS && nowMs - current.lastProgressMs > PROGRESS_EVERY_MS) {
      current.lastProgressMs = nowMs;
      this.dispatch({ type: 'progress', progress: step.value });
    }
    this.host.schedule(() => this.runSlice(memory));
  }

  private createTask(job: SimulationJob): Task<void> {
    switch (job.type) {
      case 'record-run':
      case 'prefetch-run':
        return this.play(job.scene, job.run, job.type === 'record-run');
      case 'compare':
        return this.compare(job.comparisonPart);
      case 'start-exercise':
        return this.startExercise(job.exercisePart, job.typed, new ExerciseRun(job.exercisePart.exercise, this.open, job.savedProgress));
      case 'measure-timings':
        return this.measureTimings(job.timingPart);
      case 'load-puzzle':
        return this.loadPuzzle(job.puzzlePart);
      case 'grade-puzzle':
        return this.gradeAnswer(job.puzzlePart, job.picks, false);
      case 'solve-puzzle':
        return this.solve(job.puzzlePart);
      case 'run-line':
        if (job.target.kind === 'link' && job.fromPrompt !== true) return this.runLink(job.target, job.line);
        return this.runLine(job.target, job.line, job.fromPrompt !== true);
      case 'exercise-command':
        return this.help(job.exercisePart, job.what);
      default:
        return unreachable(job);
    }
  }

  private *play(scene: Scene, run: RunPart, shouldDispatch: boolean): Task<void> {
    const runner = this.scenes.get(scene) ?? new SceneRunner(scene, this.open);
    this.scenes.set(scene, runner);
    const recording = yield* runner.play(run);
    if (shouldDispatch) this.dispatch({ type: 'run-recorded', run, recording });
  }

  private *compare(comparisonPart: ComparisonPart): Task<void> {
    this.dispatch({ type: 'comparison-loaded', comparisonPart, comparison: yield* compareScenarios(comparisonPart, this.open) });
  }

  private *measureTimings(timingPart: AckTimingPart): Task<void> {
    const timings: WriteTiming[] = [];
    for (const row of timingPart.block.rows) timings.push(yield* measureWriteTiming(row, this.open));
    this.dispatch({ type: 'timings-measured', timingPart, timings });
  }

  private *loadPuzzle(puzzlePart: PuzzlePart): Task<void> {
    this.dispatch({ type: 'puzzle-loaded', puzzlePart, choices: yield* buildPuzzleChoices(puzzlePart.puzzle, this.open) });
  }

  private *gradeAnswer(puzzlePart: PuzzlePart, picks: readonly string[], isSolution: boolean): Task<void> {
    this.dispatch({
      type: 'puzzle-graded',
      puzzlePart,
      picks,
      isSolution,
      result: yield* gradePuzzle(puzzlePart.puzzle, picks, this.open),
    });
  }

  private *solve(puzzlePart: PuzzlePart): Task<void> {
    const solution = yield* solvePuzzle(puzzlePart.puzzle, this.open);
    if (solution !== undefined) yield* this.gradeAnswer(puzzlePart, solution, true);
  }

  private *startExercise(exercisePart: CommandExercisePart, typed: readonly string[], run: ExerciseRun): Task<void> {
    this.exercises.set(exercisePart, run);
    yield* run.start();
    yield* run.grade();
    this.reportExercise(exercisePart);
    for (const line of typed) yield* this.runLine({ kind: 'command-exercise', exercisePart }, line, true);
  }

  private *runLine(target: CommandTarget, source: string, replayed: boolean): Task<void> {
    const session = yield* this.sessionFor(target);
    const { blocks, quit } = yield* runReaderLine(session, source, this.chapter, replayed ? 'replayed' : this.filesOf(session));
    this.dispatch({ type: 'output', target, entry: { command: source, blocks }, snapshot: takeSnapshot(session) });
    if (quit) this.dispatch({ type: 'quit', code: 0 });
    if (target.kind === 'command-exercise') yield* this.grade(target.exercisePart, this.runOf(target.exercisePart), replayed);
  }

  private *runLink(target: CommandTarget, fragment: string): Task<void> {
    const session = yield* this.sessionFor(target);
    yield* runLink(session, fragment, (entry) => this.dispatch({ type: 'output', target, entry, snapshot: takeSnapshot(session) }));
  }

  private filesOf(session: SessionApi): FileAccess | undefined {
    if (!this.files.has(session)) this.files.set(session, this.host.createFileAccess?.());
    return this.files.get(session);
  }

  private runOf(exercisePart: CommandExercisePart): ExerciseRun {
    return assertDefined(this.exercises.get(exercisePart), 'an exercise is begun before it is typed in');
  }

  private *sessionFor(target: CommandTarget): Task<SessionApi> {
    if (target.kind === 'command-exercise') return this.runOf(target.exercisePart).session;
    const session =
      this.sandboxes.get(target) ??
      (target.kind === 'link'
        ? this.baseFactory({})
        : yield* new SceneRunner(target.scene, this.open).createSandbox(target.run, target.steps));
    this.sandboxes.set(target, session);
    this.lastSandbox = session;
    return session;
  }

  private *grade(exercisePart: CommandExercisePart, run: ExerciseRun, replayed: boolean): Task<void> {
    const before = run.state;
    const { solved, followUpSession } = yield* run.grade(replayed);
    const { feedback, commandCount, status } = run.state;
    // Give no feedback for commands that only inspect the cluster.
    if (feedback !== undefined && status !== 'solved' && commandCount !== before.commandCount)
      this.dispatch({ type: 'output', entry: { blocks: [], remark: feedback } });
    // The goal concerns the state after the follow-up commands, so show that state in the header.
    this.reportExercise(
      exercisePart,
      solved && before.status !== 'solved' && exercisePart.exercise.again.length > 0 ? followUpSession : undefined,
    );
  }

  private *help(exercisePart: CommandExercisePart, verb: ExerciseVerb): Task<void> {
    const run = this.runOf(exercisePart);
    if (verb === 'reset') {
      run.reset();
      yield* this.startExercise(exercisePart, [], run);
      return;
    }
    const entry = (remark: string): CommandLogEntry => ({ command: verb, blocks: [], remark });
    if (verb === 'hint') this.dispatch({ type: 'output', entry: entry(run.hint() ?? 'That was the last hint. `solution` shows one way.') });
    else if (verb === 'solution')
      this.dispatch({ type: 'output', entry: { command: verb, blocks: [{ kind: 'verbatim', lines: run.solution() }] } });
    else run.skip();
    this.reportExercise(exercisePart);
  }

  private reportExercise(exercisePart: CommandExercisePart, followUpSession?: SessionApi): void {
    const run = this.runOf(exercisePart);
    this.dispatch({
      type: 'exercise-updated',
      exercisePart,
      state: run.state,
      progress: run.progress,
      snapshot: takeSnapshot(run.session),
      followUpSnapshot: followUpSession && takeSnapshot(followUpSession),
    });
  }
}
