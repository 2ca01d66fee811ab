import { basename } from 'node:path';
import type { Book } from '../../book/contents.ts';
import { prepareBook } from '../../book/exercises/prepare.ts';
import type { SessionFactory } from '../../book/types.ts';
import { openSession } from '../../commands/index.ts';
import { sanitizeForTerminal } from '../../core/text.ts';
import type { SliceObserver } from '../../session/types.ts';
import { formatJobProgress } from '../../view/job-progress.ts';
import { clipToWidth } from '../../view/line-layout.ts';
import { exitIfMemoryIsFull } from './memory-guard.ts';
import { ProgressMeter } from './progress-meter.ts';

// Progress for subcommands that run a file's commands and print only at the end. The sessions report
// it, so the code between the subcommand and the simulator need not. That code blocks the event loop,
// so Ctrl-C stops it only while there is no signal handler.

/** Leaves room for the progress and the way to stop on a line of 80 columns. */
const MAX_NAME_WIDTH = 24;

class LessonProgressMeter extends ProgressMeter {
  show(file: string, describe: () => string): void {
    if (this.isDue) this.draw(`${clipToWidth(sanitizeForTerminal(basename(file)), MAX_NAME_WIDTH)}: ${describe()}`);
  }
}

let meter: LessonProgressMeter | undefined;

/** `describe` is called only when the line is redrawn. */
export function showLessonProgress(file: string, describe: () => string): void {
  meter ??= new LessonProgressMeter(process.stderr);
  meter.show(file, describe);
}

/** Call it before printing anything else. */
export const clearLessonProgress = (): void => meter?.clear();

export const progressObserverFor =
  (file: string): SliceObserver =>
  (progress, line) =>
    showLessonProgress(file, () => `${line === undefined ? '' : `line ${line}, `}${formatJobProgress(progress)}`);

/** Opens sessions that show their progress, and end the program if they fill the heap. */
export function monitoredSessions(file: string): SessionFactory {
  const showProgress = progressObserverFor(file);
  const onSlice: SliceObserver = (progress, line) => {
    exitIfMemoryIsFull();
    showProgress(progress, line);
  };
  return (options) => openSession({ ...options, onSlice });
}

/** `prepareBook`, with progress. `path` names the lesson or its folder. */
export function prepareWithProgress(book: Book, path: string): Book {
  const prepared = prepareBook(book, monitoredSessions(path));
  clearLessonProgress();
  return prepared;
}
