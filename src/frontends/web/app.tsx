import { type ReactElement, useMemo, useRef, useSyncExternalStore } from 'react';
import { BookContext } from './book-context.ts';
import { BriefPlayProvider } from './figures/brief-play.tsx';
import { BookLayout } from './layout/book-layout.tsx';
import { EmbeddedPlayer } from './layout/embedded-player.tsx';
import type { PageData } from './page-data.ts';
import type { PageState } from './state/page-state.ts';
import type { OpenBook, WebStore } from './state/store.ts';
import { useAnimation } from './state/use-animation.ts';
import { usePlayer } from './state/use-player.ts';
import { SavedProgressContext, useSavedProgress } from './state/use-saved-progress.ts';

/** The root component. It provides the store's state to the page. */
export function App({ data, store, dispatch, jobs }: OpenBook & { readonly data: PageData }): ReactElement {
  const state = useRenderedState(store);
  const book = useMemo(() => ({ state, dispatch, jobs }), [state, dispatch, jobs]);
  useAnimation(book);
  usePlayer(book);
  return (
    <BookContext.Provider value={book}>
      {state.view === 'player' ? <EmbeddedPlayer /> : <SavedBook data={data} store={store} />}
    </BookContext.Provider>
  );
}

/** The store's state, unless only a draft has changed. Its box shows that change, so the page need not be rendered for each key. */
function useRenderedState(store: WebStore): PageState {
  const rendered = useRef(store.state);
  return useSyncExternalStore(store.subscribe, () => {
    const { state } = store;
    const fields = Object.keys({ ...state, ...rendered.current }) as readonly (keyof PageState)[];
    if (fields.some((name) => name !== 'drafts' && state[name] !== rendered.current[name])) rendered.current = state;
    return rendered.current;
  });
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
