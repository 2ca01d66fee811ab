/** The part of the window that the header and the bottom panel leave uncovered. */
export function readingArea(): { readonly top: number; readonly bottom: number } {
  const { scrollPaddingTop, scrollPaddingBottom } = getComputedStyle(document.documentElement);
  return { top: Number.parseFloat(scrollPaddingTop) || 0, bottom: window.innerHeight - (Number.parseFloat(scrollPaddingBottom) || 0) };
}

export function scrollPageBy(top: number): void {
  window.scrollBy({ top, behavior: matchMedia('(prefers-reduced-motion: reduce)').matches ? 'instant' : 'smooth' });
}

export const isPageCovered = (): boolean => document.querySelector('dialog[open], [role=menu], .playground') !== null;

/** True if keys belong to a text field, a dialog or the playground instead of the page. */
export const isKeyboardTaken = (): boolean =>
  isPageCovered() || document.activeElement?.matches('input:not([type=checkbox]), textarea, select') === true;
