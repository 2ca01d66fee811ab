import { type RefObject, useEffect } from 'react';
import { readingArea, scrollPageBy } from './viewport.ts';

/** The card of an exercise or task, in the last part before the button that moves on. */
const LAST_CARD = '.part:has(+ .next-step) > :is(.exercise-card, :has(.task))';

/** A task (a `cap try` block) starts with its goal, in the last paragraph of the part above it. */
function startOf(card: Element): Element {
  if (!card.matches(':has(.task)')) return card;
  return card.parentElement?.previousElementSibling?.querySelector('p:last-child') ?? card;
}

/** Scrolls a visible exercise or task up when the bottom panel expands over it. */
export function useUncoveredExercise(page: RefObject<HTMLElement | null>): void {
  useEffect(() => {
    let previous = readingArea();
    const observer = new ResizeObserver(() => {
      const area = readingArea();
      const card = page.current?.querySelector(LAST_CARD);
      const start = card && startOf(card);
      const hasShrunk = area.bottom < previous.bottom;
      if (card && start && hasShrunk && start.getBoundingClientRect().top < previous.bottom) {
        // If the card does not fit, its checklist and buttons matter more than its question.
        const { top } = (card.querySelector('.checklist') ?? start).getBoundingClientRect();
        const { bottom } = card.getBoundingClientRect();
        // Uncover the card's bottom, but keep `top` in view.
        scrollPageBy(Math.max(0, Math.min(top - area.top, bottom - area.bottom)));
      }
      previous = area;
    });
    observer.observe(document.body);
    return () => observer.disconnect();
  }, [page]);
}
