import { isProblem } from '../../../core/problem.ts';
import { currentChapter, type VisitedPage } from '../../../reader/controller/book-state.ts';
import { goBack } from '../../../reader/controller/navigation.ts';
import { isLookingUp } from '../../../reader/controller/practice.ts';
import { sectionId } from '../../../reader/links/headings.ts';
import { SOURCES_SLUG } from '../../../reader/reference/back-matter.ts';
import { currentHash, isOpenAt, linkedName, resolveLink, sceneHash } from './scene-links.ts';
import type { WebStore } from './store.ts';

/**
 * Keeps the URL and the open scene in step. Each scene gets a history entry, and returning to a
 * scene finds it as it was left.
 */
export function syncBrowserHistory(store: WebStore): void {
  const visitedPages = new Map<string, VisitedPage>();
  let shownHash = currentHash(store.state);
  const rememberPage = (): void => {
    const { chapter, reading, panel, reviewing } = store.state;
    if (!reviewing) visitedPages.set(shownHash, { chapter, reading, panel, reviewing, practice: undefined });
  };
  rememberPage();
  history.scrollRestoration = 'manual';
  // A link to an exercise starts it over, so the URL names its scene and a reload resumes instead.
  const linked = linkedName(location.hash);
  const start = linked === undefined ? undefined : resolveLink(store.state.chapters, linked);
  if (location.hash === '' || (start !== undefined && !isProblem(start))) history.replaceState(null, '', shownHash);
  // The scene is already open. Following the link also scrolls to its heading.
  if (!isProblem(start) && start?.paragraph !== undefined) store.dispatch({ type: 'follow-link', location: start, visited: undefined });

  store.subscribe(() => {
    const hash = currentHash(store.state);
    if (hash !== shownHash) history.pushState(null, '', hash);
    shownHash = hash;
    rememberPage();
  });

  window.addEventListener('hashchange', () => {
    const { state } = store;
    const name = linkedName(location.hash);
    if (name === undefined) return;
    const place = resolveLink(state.chapters, name);
    if (name === sectionId(currentChapter(state), { slug: SOURCES_SLUG })) {
      history.replaceState(null, '', shownHash);
      store.dispatch({ type: 'run-command', line: 'sources' });
    } else if (isProblem(place)) store.dispatch({ type: 'notice', text: place.what });
    else if (isLookingUp(state) && currentHash(goBack(state)) === location.hash) {
      // The Back button returns to the question from the section that teaches it.
      shownHash = location.hash;
      store.dispatch({ type: 'run-command', line: 'back' });
    } else if (!state.reviewing && isOpenAt(state, place)) store.dispatch({ type: 'close-overlay' });
    else {
      // A running command would hold up the new scene and then print its output there.
      if (state.running !== undefined) store.dispatch({ type: 'cancel-command' });
      shownHash = sceneHash(state.chapters, place);
      history.replaceState(null, '', shownHash);
      store.dispatch({ type: 'follow-link', location: place, visited: place.part === undefined ? visitedPages.get(shownHash) : undefined });
    }
  });
}
