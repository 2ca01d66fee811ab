import { type ReactElement, useMemo, useSyncExternalStore } from 'react';
import { BookContext } from './book-context.ts';
import { BookLayout } from './layout/book-layout.tsx';
import type { PageData } from './page-data.ts';
import type { OpenBook } from './state/store.ts';
import { useAnimation } from './state/use-animation.ts';
import { usePlayer } from './state/use-player.ts';
import { useSavedProgress } from './state/use-saved-progress.ts';

/** The root component. It provides the store's state to the page. */
export function App({ data, store, dispatch, jobs }: OpenBook & { readonly data: PageData }): ReactElement {
  const state = useSyncExternalStore(store.subscribe, () => store.state);
  const book = useMemo(() => ({ state, dispatch, jobs }), [state, dispatch, jobs]);
  const storageWarning = useSavedProgress(store, data.storageId);
  useAnimation(book);
  usePlayer(book);
  return (
    <BookContext.Provider value={book}>
      <BookLayout title={data.title} hasLanding={data.builtIn} storageWarning={storageWarning} />
    </BookContext.Provider>
  );
}
