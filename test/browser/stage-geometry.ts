import type { Frame, Page } from 'playwright-core';

/** Describes each text of the diagram in `scope` that is cut off, out of view or covered by another. */
export const findLayoutFaults = (
  page: Page | Frame,
  scope = '.cluster-figure:has(.player)',
): Promise<readonly string[]> =>
  page.evaluate((figure) => {
    const visible = (selector: string): HTMLElement[] =>
      [...document.querySelectorAll<HTMLElement>(`${figure} :is(${selector})`)].filter((element) =>
        element.checkVisibility({ visibilityProperty: true }),
      );
    const rectOf = (element: Element): DOMRect => {
      if (!element.matches('.cluster-region')) return element.getBoundingClientRect();
      const range = document.createRange();
      range.selectNodeContents(element);
      return range.getBoundingClientRect();
    };
    const overlap = (a: DOMRect, b: DOMRect): boolean =>
      Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
      Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
    const parts = visible(
      '.node-card, .cluster-client, .cluster-region, .cluster-tier, .message-label span, .link-handle text, .cluster-title, .player [aria-current], .player-buttons > *',
    );
    const faults = visible('.node-card').length === 0 ? ['no cluster'] : [];
    for (const [i, part] of parts.entries()) {
      const rect = rectOf(part);
      const frame = (part.closest('.cluster-panel-figure') ?? document.documentElement).getBoundingClientRect();
      const bottom = part.closest('.cluster-panel-figure') === null ? innerHeight : Math.min(innerHeight, frame.bottom);
      if (rect.left < -1 || rect.top < -1 || rect.right > frame.right + 1 || rect.bottom > bottom + 1)
        faults.push(`out of view: ${part.textContent}`);
      for (const other of parts.slice(i + 1))
        if (overlap(rect, rectOf(other))) faults.push(`${part.textContent} covers ${other.textContent}`);
    }
    for (const text of visible('.node-card span, .cluster-client, .message-label span, .cluster-title > span'))
      if (text.scrollWidth > text.clientWidth && getComputedStyle(text).overflowX === 'hidden')
        faults.push(`cut off: ${text.textContent}`);
    return faults;
  }, scope);
