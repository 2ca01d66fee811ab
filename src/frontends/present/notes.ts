import { emitKeypressEvents, type Key } from 'node:readline';
import type { Chapter } from '../../book/types.ts';
import { isProblem } from '../../core/problem.ts';
import { loadSystems } from '../../systems/index.ts';
import { isFile } from '../io/lesson-file.ts';
import { errorCodeOf, renderOptionsFor } from '../io/output.ts';
import { suspend } from '../io/suspend.ts';
import { printAnswerAt } from './exercise-answer.ts';
import { FileWatcher } from './file-watcher.ts';
import { loadPresentation } from './load.ts';
import { renderNotes } from './notes-view.ts';
import type { PresentationStateFile, SavedPresentation } from './state-file.ts';

const REFRESH_INTERVAL_MS = 100;

/**
 * Shows speaker notes until the user quits. They come from the state file, so they match the
 * audience's screen even while the lesson has a broken edit. Only the answers to exercises come from
 * the lesson's last working version.
 */
export async function showNotes(
  name: string,
  path: string,
  file: PresentationStateFile,
  ascii: boolean,
): Promise<void> {
  const { openScreen } = await import('../tui/index.ts');
  const screen = openScreen(process);
  let scroll = 0;
  // True after a key that does nothing here. The presenter probably meant it for the presentation's window.
  let hasIgnoredKey = false;
  // The notes on the screen, as JSON. When they change, the two variables above are reset.
  let shownNotes = '';
  let chapter: Chapter | undefined;
  // The answers that this process has simulated, by the notes' heading, which names the scene and the step.
  const answers = new Map<string, string>();

  const load = async (): Promise<void> => {
    await loadSystems();
    const loaded = await loadPresentation(path, true);
    if ('sections' in loaded) chapter = loaded;
    answers.clear();
  };

  const refresh = (): void => {
    const stateOrProblem = file.read();
    const presentation = isProblem(stateOrProblem) ? undefined : stateOrProblem && withAnswer(stateOrProblem, answers);
    const notes = JSON.stringify(presentation?.notes ?? {});
    if (notes !== shownNotes) {
      scroll = 0;
      hasIgnoredKey = false;
    }
    shownNotes = notes;

    const size = { ...renderOptionsFor(process.stdout, ascii), height: screen.painter.rows };
    const frame = renderNotes({
      ...size,
      name,
      saved: presentation ?? stateOrProblem,
      isRunning: isRunning(presentation?.pid ?? 0),
      nowMs: Date.now(),
      scroll,
      hasIgnoredKey,
    });
    scroll = frame.scroll;
    screen.painter.write(frame.rows.join('\n'));

    // An answer takes time to simulate, so it follows the frame that shows the rest of the notes.
    const lacksAnswer = presentation?.notes.isAnswerDeferred === true && !answers.has(presentation.notes.heading);
    if (lacksAnswer && chapter !== undefined)
      answers.set(presentation.notes.heading, printAnswerAt(chapter, presentation.position));
  };

  const watcher = new FileWatcher(path);
  watcher.start(() => void load());
  const timer = setInterval(refresh, REFRESH_INTERVAL_MS);
  refresh();
  // Reading a pipe a second time could block.
  if (isFile(path)) void load();

  emitKeypressEvents(process.stdin);
  await new Promise<void>((quit) => {
    process.stdin.on('keypress', (_: string, key: Key) => {
      if (key.name === 'q' || (key.ctrl === true && (key.name === 'c' || key.name === 'd'))) quit();
      if (key.ctrl === true && key.name === 'z') suspend();
      if (key.name === 'down') scroll++;
      if (key.name === 'up') scroll--;
      hasIgnoredKey = key.ctrl !== true && !['up', 'down', 'q'].includes(key.name ?? '');
      refresh();
    });
  });
  clearInterval(timer);
  watcher.stop();
  screen.close();
}

/** Fills in an answer that the presentation left to this process, or an ellipsis. `answers` are by heading. */
function withAnswer(presentation: SavedPresentation, answers: ReadonlyMap<string, string>): SavedPresentation {
  const { notes } = presentation;
  if (notes.isAnswerDeferred !== true) return presentation;
  return { ...presentation, notes: { ...notes, answer: answers.get(notes.heading) ?? '…' } };
}

/** A presentation that was killed leaves its PID in the state file. */
function isRunning(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return errorCodeOf(error) === 'EPERM';
  }
}
