import { EMPTY_PROGRESS, losesPracticeResults, type ReaderProgress } from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import { latestAnswer } from '../../book/written-progress.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { type Drafts, draftsToStore, NO_DRAFTS } from '../../reader/progress/drafts.ts';
import { Autosaver, formatLossReport, type SaveFailure } from '../io/autosaver.ts';
import { saveDrafts } from '../io/drafts-file.ts';
import { BUILT_IN_FILE, saveProgress } from '../io/progress-file.ts';
import { stateFilePath } from '../io/state-files.ts';
import { CommandHistoryWriter } from '../repl/history-file.ts';

/** While the reader types, the drafts are written at most this often. */
const DRAFT_INTERVAL_MS = 1000;

/** The latest version of each written answer. */
const writtenTextsOf = ({ chapters }: ReaderProgress): readonly string[] =>
  [...chapters.values()]
    .flatMap(({ exercises }) => [...exercises.values()])
    .flatMap(({ written }) => (written === undefined ? [] : latestAnswer(written)));

/** Keeps the reader's progress, drafts and command history on disk. Call `close` before exiting. */
export class ProgressSaver {
  private readonly file: string;
  private readonly chapters: readonly Chapter[];
  private readonly autosaver: Autosaver;
  private readonly history = new CommandHistoryWriter();
  /** The progress that is waiting to be written. It stays set after a failure, so the next save tries again. */
  private pending: ReaderProgress | undefined;
  /** This process's progress as it was loaded or last saved. The file may also hold another terminal's changes. */
  private saved: ReaderProgress;
  private savedAt: Date | undefined;
  private pendingDrafts: (() => Drafts) | undefined;
  /** Like `saved`, for the drafts: the written answers that have not been submitted. */
  private savedDrafts: Drafts;
  private draftTimer: NodeJS.Timeout | undefined;

  constructor(
    onWarning: (warning: string | undefined) => void,
    file: string = BUILT_IN_FILE,
    loaded = EMPTY_PROGRESS,
    drafts: Drafts = NO_DRAFTS,
    chapters: readonly Chapter[] = [],
  ) {
    this.chapters = chapters;
    this.savedDrafts = drafts;
    this.file = file;
    this.saved = loaded;
    this.autosaver = new Autosaver(() => this.save(), onWarning);
  }

  /** False if a change to the progress is still waiting to be written, or could not be. */
  get isUpToDate(): boolean {
    return this.pending === undefined;
  }

  scheduleSave(progress: ReaderProgress): void {
    this.pending = progress;
    this.autosaver.schedule();
  }

  /** `current` is called only when the drafts are written, which keeps that work out of a key press. */
  scheduleDrafts(current: () => Drafts): void {
    this.pendingDrafts = current;
    this.draftTimer ??= setTimeout(() => {
      this.draftTimer = undefined;
      this.autosaver.schedule();
    }, DRAFT_INTERVAL_MS).unref();
  }

  addToHistory(lines: readonly string[]): void {
    this.history.add(lines);
    this.autosaver.schedule();
  }

  flush(): void {
    this.autosaver.flush();
  }

  /** Makes a last attempt to save, and returns the report of what was lost. */
  close(): string {
    clearTimeout(this.draftTimer);
    this.autosaver.cancel();
    return formatLossReport(this.save());
  }

  private save(): readonly SaveFailure[] {
    // The progress goes first, because a submitted answer keeps its stored draft until the answer itself is stored.
    return [this.writeProgress(), this.writeDrafts(), this.history.write()].filter((failure) => failure !== undefined);
  }

  private writeDrafts(): SaveFailure | undefined {
    const drafts = draftsToStore(this.pendingDrafts?.() ?? this.savedDrafts, this.savedDrafts, this.isUpToDate);
    const unsaved = [...drafts].filter(([key, text]) => text !== this.savedDrafts.get(key));
    const hasRemoval = drafts.size < this.savedDrafts.size;
    if (unsaved.length === 0 && !hasRemoval) return undefined;

    const problem = saveDrafts(drafts, this.file, this.savedDrafts);
    if (problem === undefined) {
      this.savedDrafts = drafts;
      return undefined;
    }
    const texts = unsaved.map(([, text]) => text);
    const loss = texts.length === 0 ? 'An earlier draft may come back.' : 'Its latest text was not recorded.';
    return { subject: 'draft', loss, unsavedTexts: texts, problem };
  }

  private writeProgress(): SaveFailure | undefined {
    if (this.pending === undefined) return undefined;
    const written = saveProgress(this.pending, this.file, this.saved, this.chapters);
    if (isProblem(written)) {
      const when = this.savedAt === undefined ? 'in this session' : `after ${this.savedAt.toTimeString().slice(0, 8)}`;
      const stored = new Set(writtenTextsOf(this.saved));
      const unsaved = writtenTextsOf(this.pending).filter((text) => !stored.has(text));
      const loss = `Anything that you read or answered ${when} was not recorded.`;
      return { subject: 'progress', loss, unsavedTexts: unsaved, problem: written };
    }
    this.savedAt = new Date();
    // The file's own practice results could not be read, so they were kept in place of this session's.
    if (losesPracticeResults(written)) {
      const what = `those in ${stateFilePath(this.file)} are damaged or from a newer release`;
      const problem = new Problem(what, 'update cap-tutor, or remove the "practice" entry from that file');
      return {
        subject: 'practice results',
        loss: "This session's results are lost; your other progress was saved.",
        problem,
      };
    }
    this.saved = this.pending;
    this.pending = undefined;
    return undefined;
  }
}
