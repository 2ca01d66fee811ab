import { realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { findOneTryQuestions } from '../../book/exercises/questions.ts';
import {
  EMPTY_PROGRESS,
  mergeSession,
  parseProgress,
  type ReaderProgress,
  serializeProgress,
} from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { seedOf } from '../../core/random.ts';
import { mergeStoredCopy } from '../../reader/progress/transfer.ts';
import { createWriterId } from '../writer-id.ts';
import { isFile } from './lesson-file.ts';
import { realPathsOf } from './real-paths.ts';
import {
  FROM_NEWER_RELEASE,
  moveCorruptFileAside,
  readStateFile,
  stateFilePath,
  updateStateFile,
} from './state-files.ts';

// The reader's results are kept in the state folder (see state-files.ts): in one file for the built-in book, one for
// all folders of lessons, and one for each single lesson file. Several instances of the program may use a file at once,
// so every write merges with what is stored.
//
// A writer is the name under which a file counts its own practice answers, so that merging with a copy counts none
// twice (see `PracticeProgress`). Each change is offered a `newWriter`, in case the file has no name yet or is such a
// copy.

export const BUILT_IN_FILE = 'progress.json';
export const FOLDERS_FILE = 'progress-books.json';

/**
 * Returns the name of the progress file for a `--book` path. Folders share one, keyed by chapter
 * slug, so they can be moved. A single file may have no slug of its own, so it is identified by its
 * path. Results that an earlier release stored under the path as it is typed now are added to that
 * file; their own file is kept.
 */
export function openProgressFile(book: string | undefined): string {
  if (book === undefined) return BUILT_IN_FILE;
  if (!isFile(book)) return FOLDERS_FILE;

  // The two paths differ if, on a drive that ignores case, the user typed `Talk.md` for `talk.md`.
  const { stored, typed } = realPathsOf(book);
  const [name, typedName] = [fileNameFor(stored), fileNameFor(typed)];
  if (name === typedName) return name;
  // If the file cannot be written, the results must still be shown.
  return isProblem(addResultsFrom(typedName, name)) ? typedName : name;
}

const fileNameFor = (lessonPath: string): string => `progress-${seedOf(lessonPath).toString(16)}.json`;

const modifiedAtMs = (name: string): number => statSync(stateFilePath(name), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Merges one progress file into another, and changes nothing if either is damaged. The later bookmark wins. */
function addResultsFrom(source: string, target: string): Problem | undefined {
  const { progress: added } = loadProgress(false, source);
  if (added === EMPTY_PROGRESS || loadProgress(false, target).problem !== undefined) return undefined;

  const result = updateProgress(target, (stored, newWriter) =>
    mergeStoredCopy(stored, added, newWriter, modifiedAtMs(source) > modifiedAtMs(target)),
  );
  return isProblem(result) ? result : undefined;
}

export interface LoadedProgress {
  readonly progress: ReaderProgress;
  /** A warning about the progress file, to be shown to the user. */
  readonly problem?: Problem;
  /** The path to which a corrupt file was moved. */
  readonly backupPath?: string;
}

/** Loads the reader's progress. Changes nothing on disk unless `moveIfCorrupt` is set. */
export function loadProgress(moveIfCorrupt: boolean, name: string = BUILT_IN_FILE): LoadedProgress {
  const text = readStateFile(name);
  // Earlier releases kept the progress of every folder in the built-in book's file.
  if (text === undefined && name === FOLDERS_FILE) return { progress: loadProgress(false).progress };
  if (text === undefined) return { progress: EMPTY_PROGRESS };
  if (isProblem(text)) return { progress: EMPTY_PROGRESS, problem: text };

  const { progress, problem, file } = parseProgress(text);
  const isCorrupt = file === 'put aside';
  const backupPath = moveIfCorrupt && isCorrupt ? moveCorruptFileAside(name, text) : undefined;
  return {
    progress,
    ...(problem === undefined ? {} : { problem }),
    ...(backupPath === undefined ? {} : { backupPath }),
  };
}

/**
 * Merges progress into the saved file, which another instance may have updated, and returns the
 * result. `saved` is what this instance last loaded or saved.
 */
export function saveProgress(
  progress: ReaderProgress,
  name: string,
  saved: ReaderProgress = progress,
  chapters: readonly Chapter[] = [],
): ReaderProgress | Problem {
  return updateProgress(name, (stored, newWriter) =>
    mergeSession(stored, progress, saved, newWriter, findOneTryQuestions(chapters)),
  );
}

/**
 * Returns `RANDOM@LOCATION`. A copied file is recognised by its other location. The folder's inode tells apart two
 * computers that use the same path.
 */
function createFileWriterId(name: string): string {
  const folder = realpathSync(dirname(stateFilePath(name)));
  const location = seedOf(`${statSync(folder, { bigint: true }).ino} ${folder} ${name}`);
  return `${createWriterId()}@${location.toString(36)}`;
}

/**
 * Changes the saved progress under its lock, and returns the result. A file that is unreadable or
 * from a newer release is never replaced, and a corrupt one is moved aside first. `change` returns `stored` itself to
 * write nothing.
 */
export function updateProgress(
  name: string,
  change: (stored: ReaderProgress, newWriter: string) => ReaderProgress | Problem,
): ReaderProgress | Problem {
  let changed: ReaderProgress | Problem = EMPTY_PROGRESS;
  const problem = updateStateFile(name, (text, moveAside) => {
    // A missing file need not start empty: see the case of `FOLDERS_FILE` in `loadProgress`.
    const { progress: stored, file } =
      text === undefined ? { progress: loadProgress(false, name).progress, file: 'fine' } : parseProgress(text);
    if (file === 'leave alone') return FROM_NEWER_RELEASE;
    changed = change(stored, createFileWriterId(name));
    if (isProblem(changed) || changed === stored) return undefined;
    if (file === 'put aside') moveAside();
    return serializeProgress(changed);
  });
  return problem ?? changed;
}
