import type { Chapter } from '../../../book/types.ts';
import { isProblem, Problem } from '../../../core/problem.ts';
import { clipInput } from '../../../core/text.ts';
import type { BookState } from '../../../reader/controller/book-state.ts';
import { chapterAt } from '../../../reader/controller/levels.ts';
import { type BookLocation, findLocation } from '../../../reader/controller/locations.ts';
import { isRunLink } from '../../../reader/links/fragment.ts';
import { decodeEscapes } from '../../../reader/links/headings.ts';
import { contentSectionsOf } from '../../../reader/reference/back-matter.ts';

/** Like `#run=`, it has a character that no slug or heading anchor has. */
export const PLAYGROUND_HASH = '#view=playground';

/** The state of a history entry for a section that was looked up. Reloading it resumes from the bookmark. */
export const DETOUR_ENTRY = 'detour';

/** Returns `#chapter/scene`, because a scene's slug is unique only within its chapter. */
export function sceneHash(chapters: readonly Chapter[], place: BookLocation): string {
  const chapter = chapterAt(chapters, place.chapter);
  const slugs = chapter === undefined ? [] : [chapter.slug, contentSectionsOf(chapter)[place.scene]?.slug ?? ''];
  return `#${slugs.map(encodeURIComponent).join('/')}`;
}

/** A review has no link of its own, so it uses that of the page where it was started. */
export function currentPlace(state: BookState): BookLocation {
  const { chapter, reading } =
    [...state.backStack, state].findLast(({ activity }) => activity.kind === 'chapter') ?? state;
  return { chapter, scene: reading.scene };
}

export const currentHash = (state: BookState): string => sceneHash(state.chapters, currentPlace(state));

/** Returns the name in a URL fragment, or undefined if the fragment names no place in the text. */
export function linkedName(hash: string): string | undefined {
  return hash === '' || hash === PLAYGROUND_HASH || isRunLink(hash) ? undefined : decodeEscapes(hash.slice(1));
}

/** Accepts every name that `learn` does. A qualified name causes only its chapter to be parsed. */
export function resolveLink(chapters: readonly Chapter[], name: string): BookLocation | Problem {
  const chapter = chapters.findIndex(({ slug }) => name.startsWith(`${slug}/`));
  const named = chapters[chapter];
  const scene =
    named === undefined ? -1 : contentSectionsOf(named).findIndex(({ slug }) => name === `${named.slug}/${slug}`);
  const place = scene >= 0 ? { chapter, scene } : findLocation(chapters, name);
  return isProblem(place)
    ? new Problem(`There is no section "${clipInput(name)}" in this book. Choose one from the contents.`)
    : place;
}

export const isOpenAt = ({ chapter, reading }: Pick<BookState, 'chapter' | 'reading'>, place: BookLocation): boolean =>
  chapter === place.chapter && reading.scene === place.scene && place.part === undefined;
