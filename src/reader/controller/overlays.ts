import { bookGlossary } from '../reference/glossary.ts';
import type { BookState, Overlay } from './book-state.ts';
import { listContentsEntries } from './contents.ts';
import { goToLocation, returnToLocation } from './navigation.ts';
import { showGlossaryEntry } from './reference-pages.ts';

type ListOverlay = Exclude<Overlay, { readonly kind: 'page' }>;

function itemCount(state: BookState, overlay: ListOverlay): number {
  switch (overlay.kind) {
    case 'chapters':
      return listContentsEntries(state).length;
    case 'search':
      return overlay.hits.length;
    case 'glossary':
      return bookGlossary(state.chapters).entries.length;
  }
}

export function moveOverlaySelection(state: BookState, by: number): BookState {
  const { overlay } = state;
  if (overlay === undefined || overlay.kind === 'page') return state;
  return {
    ...state,
    overlay: { ...overlay, selected: Math.max(0, Math.min(itemCount(state, overlay) - 1, overlay.selected + by)) },
  };
}

/** Opens a section, search result or glossary term. Closes the list if it has no such item. */
export function openOverlayItem(state: BookState, index: number): BookState {
  const open = <T>(item: T | undefined, show: (state: BookState, item: T) => BookState): BookState =>
    item === undefined ? { ...state, overlay: undefined } : show(state, item);
  switch (state.overlay?.kind) {
    case 'chapters':
      return open(listContentsEntries(state)[index], returnToLocation);
    case 'search':
      return open(state.overlay.hits[index], (current, hit) => goToLocation(current, hit, true));
    case 'glossary':
      return open(bookGlossary(state.chapters).entries[index], showGlossaryEntry);
    default:
      return state;
  }
}
