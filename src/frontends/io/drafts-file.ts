import { isProblem, type Problem } from '../../core/problem.ts';
import { type Drafts, mergeDrafts, NO_DRAFTS, parseDrafts, serializeDrafts } from '../../reader/progress/drafts.ts';
import {
  FROM_NEWER_RELEASE,
  moveCorruptFileAside,
  readStateFile,
  stateFilePath,
  updateStateFile,
} from './state-files.ts';

/** Each progress file has a drafts file beside it, such as `drafts-books.json` for `progress-books.json`. */
const draftsFileOf = (progressFile: string): string => progressFile.replace(/^progress/, 'drafts');

export interface LoadedDrafts {
  readonly drafts: Drafts;
  /** Says why the stored drafts are missing. */
  readonly warning?: string;
}

/** Changes nothing on disk unless `moveIfCorrupt` is set. */
export function loadDrafts(moveIfCorrupt: boolean, progressFile: string): LoadedDrafts {
  const name = draftsFileOf(progressFile);
  const text = readStateFile(name);
  if (text === undefined) return { drafts: NO_DRAFTS };
  if (isProblem(text)) return { drafts: NO_DRAFTS, warning: text.toString() };

  const drafts = parseDrafts(text);
  if (typeof drafts !== 'string') return { drafts };
  const subject = `the drafts in ${stateFilePath(name)}`;
  if (drafts === 'newer')
    return { drafts: NO_DRAFTS, warning: `${subject} are from a newer release; update cap-tutor to see them` };

  const backupPath = moveIfCorrupt ? moveCorruptFileAside(name, text) : undefined;
  const warning =
    backupPath === undefined
      ? `${subject} are damaged`
      : `the drafts file is damaged; it was saved as ${backupPath} and a new one was started`;
  return { drafts: NO_DRAFTS, warning };
}

/** Merges with the stored file. `saved` is what this instance last loaded or saved. */
export function saveDrafts(drafts: Drafts, progressFile: string, saved: Drafts): Problem | undefined {
  return updateStateFile(draftsFileOf(progressFile), (text, moveAside) => {
    const stored = text === undefined ? NO_DRAFTS : parseDrafts(text);
    if (stored === 'newer') return FROM_NEWER_RELEASE;
    if (stored === 'damaged') moveAside();
    return serializeDrafts(stored === 'damaged' ? drafts : mergeDrafts(stored, drafts, saved));
  });
}
