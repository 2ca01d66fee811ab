import { isStep } from '../../book/command-lines.ts';
import { runLines } from '../../book/run/statements.ts';
import type { CommandLine, SessionFactory, Task } from '../../book/types.ts';
import { linkedListToArray } from '../../core/linked-list.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { SessionApi } from '../../session/types.ts';
import type { PagePart, RunPart, Scene } from '../state/page-parts.ts';
import { type RunRecording, recordRun } from './record-run.ts';

// A run is an example. A scene may continue the cluster of earlier scenes: `scene.setup` then lists their command
// lines, and its `item` is the last of them. `SceneRunner` provides a run's recording, and the session for a sandbox
// that starts at a run.

/**
 * The session of the scene that finished last, and the last line that it ran. A scene that
 * continues from that line takes the session over instead of replaying all earlier scenes.
 */
const finishedSessions = new WeakMap<
  SessionFactory,
  { readonly lastLine: CommandLine; readonly session: SessionApi }
>();

/**
 * Simulates a scene's runs in page order on one shared session; standalone runs get their own. The
 * reader never types into these sessions, so experiments cannot invalidate the text.
 */
export class SceneRunner {
  private readonly scene: Scene;
  private readonly open: SessionFactory;
  private readonly recordings = new Map<RunPart, RunRecording>();
  /**
   * The shared session, which has run exactly the shared runs in `recordings`. It is created on first use, and given
   * away after the scene's last shared run, when nothing is left to simulate.
   */
  private session: SessionApi | undefined;

  constructor(scene: Scene, open: SessionFactory) {
    this.scene = scene;
    this.open = open;
  }

  /** Returns a run's recording, first simulating any earlier runs that it depends on. */
  *play(run: RunPart): Task<RunRecording> {
    const cached = this.recordings.get(run);
    if (cached !== undefined) return cached;
    if (run.standalone) {
      const recorded = yield* recordRun(yield* this.sessionAfter(run.setup, run.trackedWrites), run);
      const recording =
        run.meetsGoal === undefined ? recorded : { ...recorded, meetsGoal: yield* run.meetsGoal(this.open) };
      this.recordings.set(run, recording);
      return recording;
    }

    for (const sharedRun of this.sharedRunsThrough(run)) {
      if (this.recordings.has(sharedRun)) continue;
      // True for the first run of a scene that inherits its cluster.
      const continues = this.session === undefined && this.scene.setup !== undefined;
      this.session ??= this.takeOverSession() ?? (yield* this.sessionAfter(linkedListToArray(this.scene.setup)));
      this.recordings.set(sharedRun, yield* recordRun(this.session, sharedRun, continues));
    }
    const recording = assertDefined(this.recordings.get(run), 'a scene plays its own runs');
    if (run === this.scene.parts.findLast(isSharedRun)) this.handOverSession(run);
    return recording;
  }

  private takeOverSession(): SessionApi | undefined {
    const finished = finishedSessions.get(this.open);
    if (finished === undefined || finished.lastLine !== this.scene.setup?.item) return undefined;
    finishedSessions.delete(this.open);
    return finished.session;
  }

  private handOverSession({ lines }: RunPart): void {
    const lastLine = lines.at(-1);
    if (lastLine !== undefined && this.session !== undefined)
      finishedSessions.set(this.open, { lastLine, session: this.session });
    this.session = undefined;
  }

  /** Creates a session and runs the given setup lines in it. */
  private *sessionAfter(lines: readonly CommandLine[], trackedWrites?: RunPart['trackedWrites']): Task<SessionApi> {
    // The page shows no command numbers, so results must not cite them.
    const session = this.open({ hidesNumbers: true, ...(trackedWrites && { trackedWrites }) });
    yield* runLines(session, lines);
    return session;
  }

  /** Creates a session for the reader by replaying the scene up to `steps` steps of `run`. */
  createSandbox(run: RunPart | undefined, steps: number): Task<SessionApi> {
    const setup = linkedListToArray(this.scene.setup);
    if (run === undefined) return this.sessionAfter(setup);
    const shared = this.sharedRunsThrough(run).flatMap((sharedRun) => (sharedRun === run ? [] : sharedRun.lines));
    return this.sessionAfter([
      ...(run.standalone ? run.setup : [...setup, ...shared]),
      ...firstSteps(run.lines, steps),
    ]);
  }

  /** The runs on the shared session, up to and including `run`. */
  private sharedRunsThrough(run: RunPart): readonly RunPart[] {
    const { parts } = this.scene;
    return parts.slice(0, parts.indexOf(run) + 1).filter(isSharedRun);
  }
}

const isSharedRun = (part: PagePart): part is RunPart => part.kind === 'run' && !part.standalone;

/**
 * Keeps the first `steps` commands and their `expect` statements, which affect command numbering.
 */
function firstSteps(lines: readonly CommandLine[], steps: number): readonly CommandLine[] {
  let stepCount = 0;
  return lines.flatMap((line) => {
    // A line without statements, such as a comment, is kept if a later step is.
    if (line.statements.length === 0) return stepCount < steps ? [line] : [];
    const statements = line.statements.filter((statement) => {
      // An `expect` after a command is no step, so it is kept if that command is.
      if (isStep(statement, stepCount)) stepCount++;
      return stepCount <= steps;
    });
    return [{ ...line, statements }];
  });
}
