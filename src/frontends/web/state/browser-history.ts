import type { Bookmark } from '../../../book/progress.ts';
import { deepEqual } from '../../../core/copy.ts';
import { isProblem } from '../../../core/problem.ts';
import { isHalfSolved } from '../../../reader/controller/attempts.ts';
import { currentChapter, type VisitedPage } from '../../../reader/controller/book-state.ts';
import { bookmarkedLocation } from '../../../reader/controller/locations.ts';
import { goBack, isLookingUp } from '../../../reader/controller/navigation.ts';
import { parseCourseName } from '../../../reader/controller/short-course.ts';
import { isRunLink } from '../../../reader/links/fragment.ts';
import { sectionId } from '../../../reader/links/headings.ts';
import { SOURCES_SLUG } from '../../../reader/reference/back-matter.ts';
import type { PageState } from './page-state.ts';
import {
  currentHash,
  DETOUR_ENTRY,
  isOpenAt,
  linkedName,
  PLAYGROUND_HASH,
  resolveLink,
  sceneHash,
} from './scene-links.ts';
import type { WebStore } from './store.ts';

// The URL's fragment names what the page shows:
//
//   (empty)            the landing page, if the book has one
//   #chapter/scene     a place in the text; any other name that `learn` takes also works, such as `#1.1` or `#short`
//   #view=playground   the playground
//   #run=…             a run link: commands that run in a sandbox of their own (`state.link`)
//
// A detour is a visit to a section that the reader has looked up, such as a search result. It moves no bookmark.

/** The state of a history entry that has been shown, which tells Back and Forward from a link. */
const SHOWN_ENTRY = 'shown';

function hashOf(state: PageState): string {
  if (state.view === 'landing') return '';
  if (state.view === 'text') return currentHash(state);
  return (state.link && state.linkFragment) ?? PLAYGROUND_HASH;
}

function writeHistory(method: 'pushState' | 'replaceState', hash: string, isDetour: boolean = false): void {
  try {
    history[method](isDetour ? DETOUR_ENTRY : SHOWN_ENTRY, '', hash);
  } catch {
    // A browser may refuse in a sandboxed frame, or after many calls. Only the URL falls behind.
  }
}

/**
 * Keeps the URL and the page in step. Each scene and view gets a history entry, and returning to a
 * scene finds it as it was left.
 */
export function syncBrowserHistory(store: WebStore, hasLanding: boolean): void {
  // The last state of each scene that was open, by its fragment.
  const visitedPages = new Map<string, VisitedPage>();
  const rememberPage = (): void => {
    const { chapter, reading, panel, activity } = store.state;
    // A search result opens a page past its questions, which a later visit must still ask.
    if (isLookingUp(store.state) && !isHalfSolved(store.state)) return;
    if (activity.kind === 'chapter') visitedPages.set(currentHash(store.state), { chapter, reading, panel, activity });
  };
  rememberPage();
  history.scrollRestoration = 'manual';

  // `openBook` has already opened the scene that the URL names. That leaves a view, or a passage in the scene.
  const linked = linkedName(location.hash);
  const start = linked === undefined ? undefined : resolveLink(store.state.chapters, linked);
  if (start === undefined) {
    openView(store, hasLanding);
  } else if (!isProblem(start) && start.paragraph !== undefined) {
    // Following the link scrolls to its heading.
    store.dispatch({ type: 'follow-link', location: start, visited: undefined });
  }

  // The fragment of the last state that has a history entry. A state with another fragment needs a new entry.
  let shownHash = hashOf(store.state);
  const isKnown = !isProblem(start) || store.state.notice !== start.what;
  // A link to an exercise starts it over, so the URL names its scene and a reload resumes instead.
  if (isKnown && (shownHash !== location.hash || history.state === null)) writeHistory('replaceState', shownHash);

  // Back and Forward take the bookmark along. These are where they last took it, and where the reader last put it.
  let passedBookmark: Bookmark | undefined;
  let ownBookmark = store.state.progress.at;

  store.subscribe(() => {
    if (!deepEqual(store.state.progress.at, passedBookmark)) ownBookmark = store.state.progress.at;
    const hash = hashOf(store.state);
    if (hash !== shownHash) writeHistory('pushState', hash, isLookingUp(store.state));
    shownHash = hash;
    rememberPage();
  });

  // The reader followed a link, edited the URL, or pressed Back or Forward, so the browser already has the entry.
  // The store calls the listener above only after this one has updated `shownHash`, so it adds no second entry.
  window.addEventListener('hashchange', () => {
    const name = linkedName(location.hash);
    const isRevisit = history.state !== null;
    const { chapters } = store.state;
    // A reader who goes back as far as the landing page is leaving, and has only passed through the scenes on the way.
    if (hasLanding && location.hash === '' && isRevisit && passedBookmark !== undefined)
      openPlace(store, sceneHash(chapters, bookmarkedLocation(chapters, ownBookmark)).slice(1), visitedPages);

    if (name === undefined) openView(store, hasLanding);
    else openPlace(store, name, visitedPages);
    // Only the bookmark stores an unfinished attempt, so it stays there.
    passedBookmark = isRevisit && !isHalfSolved(store.state) ? store.state.progress.at : undefined;
    shownHash = hashOf(store.state);
    if (shownHash !== location.hash || !isRevisit) writeHistory('replaceState', shownHash);
  });
}

/** Follows a fragment that names no place in the text. */
function openView(store: WebStore, hasLanding: boolean): void {
  const { hash } = location;
  if (isRunLink(hash)) store.dispatch({ type: 'open-link', fragment: hash });
  else if (hash === '') store.dispatch({ type: 'show-view', view: hasLanding ? 'landing' : 'text' });
  else {
    if (store.state.link !== undefined) store.dispatch({ type: 'close-link' });
    store.dispatch({ type: 'show-view', view: 'playground' });
  }
}

/** Follows a fragment that names a place in the text, the chapter's list of sources, or a course. */
function openPlace(store: WebStore, name: string, visitedPages: ReadonlyMap<string, VisitedPage>): void {
  if (store.state.view !== 'text') store.dispatch({ type: 'show-view', view: 'text' });
  const { state } = store;
  const place = resolveLink(state.chapters, name);
  if (name === sectionId(currentChapter(state), { slug: SOURCES_SLUG })) {
    store.dispatch({ type: 'run-command', line: 'sources' });
    return;
  }

  if (isProblem(place)) {
    const isCourse = parseCourseName(name) !== undefined;
    store.dispatch(isCourse ? { type: 'run-command', line: `learn ${name}` } : { type: 'notice', text: place.what });
    return;
  }

  // The Back button returns from a detour.
  if (isLookingUp(state) && currentHash(goBack(state)) === location.hash) {
    store.dispatch({ type: 'run-command', line: 'back' });
    return;
  }

  // The reader chose the scene that is already open, for example in the contents dialog.
  if (state.activity.kind === 'chapter' && isOpenAt(state, place)) {
    if (state.overlay !== undefined) store.dispatch({ type: 'close-overlay' });
    return;
  }

  // A running command would hold up the new scene and then print its output there.
  if (state.running !== undefined) store.dispatch({ type: 'cancel-command' });
  // A link to a whole scene finds it as it was left. A link to one of its parts opens it afresh.
  const visited = place.part === undefined ? visitedPages.get(sceneHash(state.chapters, place)) : undefined;
  store.dispatch({ type: 'follow-link', location: place, visited });
}
