import { type ReactElement, useMemo, useSyncExternalStore } from 'react';
import { BookContext } from './book-context.ts';
import { BriefPlayProvider } from './figures/brief-play.tsx';
import { BookLayout } from './layout/book-layout.tsx';
import { EmbeddedPlayer } from './layout/embedded-player.tsx';
import type { PageData } from './page-data.ts';
import type { OpenBook } from './state/store.ts';
import { useAnimation } from './state/use-animation.ts';
import { usePlayer } from './state/use-player.ts';
import { SavedProgressContext, useSavedProgress } from './state/use-saved-progress.ts';

/** The root component. It provides the store's state to the page. */
export function App({ data, store, dispatch, jobs }: OpenBook & { readonly data: PageData }): ReactElement {
  const state = useSyncExternalStore(store.subscribe, () => store.state);
  const book = useMemo(() => ({ state, dispatch, jobs }), [state, dispatch, jobs]);
  useAnimation(book);
  usePlayer(book);
  return (
    <BookContext.Provider value={book}>
      {state.view === 'player' ? <EmbeddedPlayer /> : <SavedBook data={data} store={store} />}
    </BookContext.Provider>
  );
}

function SavedBook({ data, store }: Pick<OpenBook, 'store'> & { readonly data: PageData }): ReactElement {
  const saved = useSavedProgress(store, data);
  return (
    <SavedProgressContext.Provider value={saved}>
      <BriefPlayProvider>
        <BookLayout title={data.title} hasLanding={data.builtIn} storageWarning={saved.warning} />
      </BriefPlayProvider>
    </SavedProgressContext.Provider>
  );
}
