import { type RefObject, useEffect } from 'react';
import { currentSearchHit } from '../../../reader/controller/navigation.ts';
import { useBook } from '../book-context.ts';

const lettersOf = (text: string): string => text.replace(/[^\p{L}\p{N}]/gu, '');

/** Scrolls to the passage that a search result or link names, and highlights it. */
export function useSearchTarget(page: RefObject<HTMLElement | null>): void {
  const hit = currentSearchHit(useBook().state);
  useEffect(() => {
    const part = hit && page.current?.querySelector(`[data-part="${hit.part}"]`);
    if (!part) return undefined;
    const wanted = lettersOf(hit.paragraph);
    const passage = [...part.querySelectorAll('.markdown > *, p, h2, h3, h4, h5')].find(
      ({ textContent }) => lettersOf(textContent) === wanted,
    );
    passage?.classList.add('search-target');
    (passage ?? part).scrollIntoView({ block: passage === undefined ? 'start' : 'center' });
    return () => passage?.classList.remove('search-target');
  }, [page, hit]);
}
