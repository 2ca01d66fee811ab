import { useEffect, useState } from 'react';
import type { ReaderProgress } from '../../../book/progress.ts';
import { saveProgress } from './progress-storage.ts';
import type { WebStore } from './store.ts';

/** Every animation frame creates a new but equal bookmark, so bookmarks are compared by value. */
const isSameProgress = (a: ReaderProgress, b: ReaderProgress): boolean =>
  a.chapters === b.chapters && a.practice === b.practice && JSON.stringify(a.at) === JSON.stringify(b.at);

/** Saves each change at once, so nothing is pending when the tab closes. Returns any warning. */
export function useSavedProgress(store: WebStore, storageId: string): string | undefined {
  const [warning, setWarning] = useState<string>();
  useEffect(() => {
    let saved: ReaderProgress | undefined;
    const save = (): void => {
      if (saved !== undefined && isSameProgress(saved, store.state.progress)) return;
      saved = store.state.progress;
      const problem = saveProgress(storageId, saved);
      if (problem !== undefined) setWarning(problem);
    };
    // The first save reveals unusable storage before the reader has done any work.
    save();
    return store.subscribe(save);
  }, [store, storageId]);
  return warning;
}
