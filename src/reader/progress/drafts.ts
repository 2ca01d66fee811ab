import { sanitizeText } from '../../book/parse/fields.ts';
import type { ReaderProgress } from '../../book/progress.ts';
import { isRecord } from '../../book/stored-json.ts';
import type { Chapter } from '../../book/types.ts';
import { EMPTY_WRITTEN_PROGRESS, latestAnswer } from '../../book/written-progress.ts';
import { clipInput } from '../../core/text.ts';
import { writtenAnswers } from '../review/items.ts';

/** Written answers that have not been submitted, by `draftKey`. They are stored apart from progress. */
export type Drafts = ReadonlyMap<string, string>;

export const NO_DRAFTS: Drafts = new Map();

const VERSION = 1;
const PASSAGE_GAP = '\n\n';

/** Part of the stored format. Neither slug can contain a slash. */
export const draftKey = (chapter: string, exercise: string): string => `${chapter}/${exercise}`;

/** A blank text removes the draft. Returns `drafts` itself if nothing changes. */
export function withDraft(drafts: Drafts, key: string, text: string): Drafts {
  const draft = text.trim() === '' ? undefined : sanitizeText(text);
  if (draft === drafts.get(key)) return drafts;

  const changed = new Map(drafts);
  if (draft === undefined) changed.delete(key);
  else changed.set(key, draft);
  return changed;
}

/** True if a draft adds nothing to the answer. An import or another window may have submitted the same text. */
export const repeatsAnswer = (draft: string, answer: string): boolean => draft.trim() === answer;

/** The drafts to write. A submitted answer keeps its stored draft until the answer itself is stored. */
export const draftsToStore = (current: Drafts, saved: Drafts, isProgressSaved: boolean): Drafts =>
  isProgressSaved ? current : new Map([...saved, ...current]);

/** A draft that is already at `to` stays, after the moved one. */
export function moveDraft(drafts: Drafts, from: string, to: string): Drafts {
  const text = drafts.get(from);
  if (text === undefined) return drafts;
  return withDraft(withDraft(drafts, from, ''), to, joinPassages(text, drafts.get(to) ?? ''));
}

const joinPassages = (...passages: readonly string[]): string =>
  passages.filter((passage) => passage !== '').join(PASSAGE_GAP);

export const serializeDrafts = (drafts: Drafts): string =>
  `${JSON.stringify({ version: VERSION, drafts: Object.fromEntries(drafts) }, null, 1)}\n`;

export function parseDrafts(text: string): Drafts | 'damaged' | 'newer' {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return 'damaged';
  }
  const { version, drafts: entries } = isRecord(json) ? json : {};
  if (typeof version === 'number' && version > VERSION) return 'newer';
  if (version !== VERSION || !isRecord(entries)) return 'damaged';

  const drafts = new Map<string, string>();
  for (const [key, draft] of Object.entries(entries)) {
    if (typeof draft !== 'string') return 'damaged';
    drafts.set(key, sanitizeText(draft));
  }
  return drafts;
}

/**
 * Applies one window's changes to the stored drafts. `saved` is what that window last loaded or saved.
 * A window replaces only its own text, so if two of them write to one exercise, the draft has both passages.
 */
export function mergeDrafts(stored: Drafts, current: Drafts, saved: Drafts): Drafts {
  let merged = stored;
  for (const key of new Set([...current.keys(), ...saved.keys()])) {
    const [before = '', after = ''] = [saved.get(key), current.get(key)];
    if (before === after) continue;
    merged = withDraft(merged, key, joinPassages(withoutPassage(stored.get(key) ?? '', before), after));
  }
  return merged;
}

function withoutPassage(text: string, passage: string): string {
  if (passage === '') return text;
  const enclose = (inner: string): string => PASSAGE_GAP + inner + PASSAGE_GAP;
  return enclose(text).replace(enclose(passage), PASSAGE_GAP).slice(PASSAGE_GAP.length, -PASSAGE_GAP.length);
}

/** Names the book's drafts, which an export leaves out. Undefined if it has none. */
export function describeOmittedDrafts(
  drafts: Drafts,
  chapters: readonly Chapter[],
  progress: ReaderProgress,
): string | undefined {
  const keys = [...drafts.keys()];
  const names = chapters
    // Listing a chapter's answers parses it.
    .filter(({ slug }) => keys.some((key) => key.startsWith(draftKey(slug, ''))))
    .flatMap((chapter) => writtenAnswers(chapter, progress))
    .filter(({ chapter, name, record: { written = EMPTY_WRITTEN_PROGRESS } }) => {
      const draft = drafts.get(draftKey(chapter.slug, name));
      return draft !== undefined && !repeatsAnswer(draft, latestAnswer(written));
    })
    .map(({ section, title }) => `"${clipInput(title, 200)}" in ${section.number}`);
  if (names.length === 0) return undefined;

  const subject = names.length === 1 ? 'A draft is left out, because it is' : 'Drafts are left out, because they are';
  return `${subject} not submitted: ${names.join(', ')}.`;
}
