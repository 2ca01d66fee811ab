import { findOneTryQuestions } from '../../../book/exercises/questions.ts';
import {
  EMPTY_PROGRESS,
  type ExerciseProgress,
  exerciseProgress,
  losesPracticeResults,
  mergeSession,
  parseProgress,
  type ReaderProgress,
  serializeProgress,
  withRecords,
} from '../../../book/progress.ts';
import { latestAnswer } from '../../../book/written-progress.ts';
import { addFormerProgress } from '../../../reader/progress/renames.ts';
import { createWriterId } from '../../writer-id.ts';
import type { PageData } from '../page-data.ts';

// The progress of one book and reader is one entry in local storage, named by their `storageId` (see readers.ts).
// If the author has renamed the lesson, `formerStorageIds` name the entries of its earlier exports.

const NOT_SAVED = 'Progress is not saved and will be lost when you leave:';
const UNAVAILABLE = `${NOT_SAVED} the browser blocks its storage. Allow site data, or use a normal window.`;
const FULL = `${NOT_SAVED} the browser's storage is full. Free some space, or use a normal window.`;
const PRACTICE =
  'Practice results are not saved, because the stored ones are damaged or from a newer version of this book.';
const NEWER =
  'Progress is not saved, because a newer version of this book has stored its own. Open that version to continue where you stopped.';
export const DAMAGED =
  'Your saved progress is damaged and cannot be read. It was left unchanged, and new progress is saved separately.';

interface StoredProgress {
  readonly progress: ReaderProgress;
  /** The key to write to. Unset if nothing may be written. */
  readonly key?: string;
  readonly warning?: string;
}

export type StoredBook = Pick<PageData, 'chapters' | 'formerStorageIds'>;

const NO_BOOK: StoredBook = { chapters: [] };

/** Reads a book's progress, with what the page stored before it was renamed. */
export function loadProgress(
  storageId: string,
  { chapters, formerStorageIds = [] }: StoredBook = NO_BOOK,
): StoredProgress {
  const entry = readEntry(storageId);
  let { progress } = entry;
  for (const id of formerStorageIds) progress = addFormerProgress(progress, readEntry(id).progress, chapters);
  return { ...entry, progress };
}

/**
 * Reads one entry, which has the format of the terminal's progress file. A damaged entry
 * stays where it is, and the next numbered key is used instead.
 */
function readEntry(storageId: string): StoredProgress {
  try {
    for (let attempt = 1; ; attempt++) {
      const key = `cap-tutor:progress:${storageId}${attempt === 1 ? '' : `:${attempt}`}`;
      const text = localStorage.getItem(key);
      if (text === null) return { progress: EMPTY_PROGRESS, key, ...(attempt === 1 ? {} : { warning: DAMAGED }) };
      const { progress, file } = parseProgress(text);
      if (file === 'fine') return { progress, key };
      // A later release wrote the entry, so nothing may be written. Any other entry is damaged.
      if (file === 'leave alone') return { progress, warning: NEWER };
    }
  } catch {
    return { progress: EMPTY_PROGRESS, warning: UNAVAILABLE };
  }
}

const answerOf = ({ written }: ExerciseProgress): string | undefined => written && latestAnswer(written);

/** Puts back each written answer of `own` that a merge has replaced. Returns `merged` itself if there is none. */
function keepWrittenAnswers(merged: ReaderProgress, own: ReaderProgress): ReaderProgress {
  let kept = merged;
  for (const [slug, { exercises }] of own.chapters) {
    const replaced = [...exercises].filter(
      ([name, record]) =>
        record.written !== undefined && answerOf(record) !== answerOf(exerciseProgress(merged, slug, name)),
    );
    kept = withRecords(kept, slug, replaced);
  }
  return kept;
}

const nameKey = (storageId: string): string => `cap-tutor:name:${storageId}`;

/** One tab's access to a book's entry, which other tabs may update too. */
export class ProgressStorage {
  private readonly storageId: string;
  private readonly book: StoredBook;
  /**
   * What this tab last loaded or saved. A merge compares with it to tell this tab's new results from those of others.
   */
  private saved: ReaderProgress;

  constructor(storageId: string, loaded: ReaderProgress, book: StoredBook = NO_BOOK) {
    this.book = book;
    this.storageId = storageId;
    this.saved = loaded;
  }

  /** Merges with the stored entry. Returns a warning, if any. */
  save(progress: ReaderProgress): string | undefined {
    const { progress: stored, key, warning } = loadProgress(this.storageId, this.book);
    if (key === undefined) return warning;
    const merged = this.merge(stored, progress);
    try {
      localStorage.setItem(key, serializeProgress(merged));
      this.saved = progress;
      return losesPracticeResults(merged) ? PRACTICE : warning;
    } catch (error) {
      return error instanceof DOMException && error.name === 'QuotaExceededError' ? FULL : UNAVAILABLE;
    }
  }

  /** The name that the reader last entered for a download. */
  loadName(): string {
    try {
      const ids = [this.storageId, ...(this.book.formerStorageIds ?? [])];
      return ids.map((id) => localStorage.getItem(nameKey(id))).find((name) => name !== null) ?? '';
    } catch {
      return '';
    }
  }

  /** Returns false if the storage is full or blocked. */
  saveName(name: string): boolean {
    try {
      localStorage.setItem(nameKey(this.storageId), name);
      return true;
    } catch {
      return false;
    }
  }

  /**
   * Adds the results of other tabs, and writes nothing. The tab must continue from the returned progress, because the
   * next merge assumes that it has seen those results. Its own written answers stay, because the other tab may be
   * another person's. `hasOtherAnswer` is true if the storage has a later text for one of them.
   */
  refresh(progress: ReaderProgress): { readonly progress: ReaderProgress; readonly hasOtherAnswer: boolean } {
    const { progress: stored, key } = loadProgress(this.storageId, this.book);
    if (key === undefined) return { progress, hasOtherAnswer: false };
    const merged = this.merge(stored, progress);
    this.saved = stored;
    const kept = keepWrittenAnswers(merged, progress);
    return { progress: kept, hasOtherAnswer: kept !== merged };
  }

  private merge(stored: ReaderProgress, progress: ReaderProgress): ReaderProgress {
    return mergeSession(stored, progress, this.saved, createWriterId(), findOneTryQuestions(this.book.chapters));
  }
}
