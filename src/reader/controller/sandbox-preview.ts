import type { SessionFactory } from '../../book/types.ts';
import type { SessionApi } from '../../session/types.ts';
import { SceneRunner } from '../playback/scene-runner.ts';
import type { SandboxOrigin } from './book-state.ts';
import type { ReaderHost } from './host.ts';

/** Builds the session that a new sandbox would start with, and caches the latest one. */
export class SandboxPreview {
  private latest: (SandboxOrigin & { readonly session: Promise<SessionApi> }) | undefined;

  /** Runs in slices, because a scene may contain a long command such as `hunt`. */
  sessionAt(origin: SandboxOrigin, open: SessionFactory, host: ReaderHost): Promise<SessionApi> {
    const { scene, run, steps } = origin;
    if (this.latest?.scene === scene && this.latest.run === run && this.latest.steps === steps) return this.latest.session;
    const task = new SceneRunner(scene, open).createSandbox(run, steps);
    const session = new Promise<SessionApi>((resolve) => {
      const runSlice = (): void => {
        const step = task.next();
        if (step.done === true) resolve(step.value);
        else host.schedule(runSlice);
      };
      runSlice();
    });
    this.latest = { ...origin, session };
    return session;
  }
}
