import { type RefObject, useEffect } from 'react';
import { currentSearchHit } from '../../../reader/controller/navigation.ts';
import { revealedParts } from '../../../reader/state/reader-state.ts';
import { useBook } from '../book-context.ts';
import type { PartResult } from './latest-result.ts';
import { followResizes, isKeyboardTaken, READER_INPUT, readingArea, scrollPageBy } from './viewport.ts';

/** The share of the reading area that stays above new feedback, for the question and its result. */
const CONTEXT_SHARE = 0.45;

const partElement = (page: HTMLElement | null, index: number): HTMLElement | undefined =>
  page?.querySelector<HTMLElement>(`[data-part="${index}"]`) ?? undefined;

/**
 * Moves focus to newly revealed content and scrolls it into view. The part to follow is the earlier example that the
 * reader has selected, or else the part with the latest `result`, or else the first part that the last Enter revealed.
 */
export function useFollowReading(page: RefObject<HTMLElement | null>, result: PartResult | undefined): void {
  const { state } = useBook();
  const { reading } = state;
  const parts = revealedParts(reading);
  const firstNew = reading.firstNewParts[reading.scene] ?? 0;
  const index = reading.selectedRun === undefined ? (result?.index ?? firstNew) : parts.indexOf(reading.selectedRun);
  const part = parts[index];
  const isSelected = reading.selectedRun !== undefined;
  // The top of a scene is left to the layout, which shows and focuses the title.
  const isSceneStart = index === 0 && result === undefined;
  // The layout also scrolls to a search result, which must stay in view until the reader moves on.
  const isAtSearchHit = index <= (currentSearchHit(state)?.part ?? -1);
  const staysPut = isSceneStart || isSelected || isAtSearchHit;
  const resultText = result?.text;

  useEffect(() => {
    if (part === undefined || isSceneStart || isKeyboardTaken()) return;
    partElement(page.current, index)?.focus({ preventScroll: true });
  }, [page, part, index, isSceneStart]);

  useEffect(() => {
    const root = page.current;
    const element = partElement(root, index);
    if (root === null || element === undefined || part === undefined || staysPut) return;
    // Results load and play after their part appears, so follow until the reader takes over.
    // Text that only reflows in a resized window is no reason to scroll.
    return followResizes([root], () => scrollToShow(root, element, resultText !== undefined), [
      ...READER_INPUT,
      'resize',
    ]);
  }, [page, part, index, staysPut, resultText]);

  // Answering removes or disables the focused control, so focus moves to the last part, or stays at an earlier
  // question. The focus is read during rendering, while that control is still in the page.
  const focused = document.activeElement;
  const hadFocus = page.current?.contains(focused) === true;
  const passedPart = focused?.closest<HTMLElement>('[data-passed=true]');
  useEffect(() => {
    const active = document.activeElement;
    const hasLostFocus = active === document.body || active?.matches(':disabled') === true;
    if (!hadFocus || !hasLostFocus) return;

    const element = passedPart ?? partElement(page.current, isSelected ? index : parts.length - 1);
    // In an exercise that takes several choices, the keyboard stays on the choices.
    const nextChoice = focused?.matches('.choice') ? element?.querySelector<HTMLElement>('.choice:enabled') : undefined;
    (nextChoice ?? element)?.focus({ preventScroll: true });
  });
}

/** Shows as much of the end of the page as fits without scrolling past unread content. */
function scrollToShow(page: HTMLElement, part: HTMLElement, hasResult: boolean): void {
  // Each `to…` is a distance to scroll down by, and is negative for scrolling up.
  const { top, bottom } = readingArea();
  const feedback = hasResult ? [...part.querySelectorAll('.feedback, .checklist')].at(-1) : undefined;
  const askedCommand = part.querySelector('[data-asked=true]');
  const toEnd = page.getBoundingClientRect().bottom - bottom;

  // A prediction has been answered. Show the verdict, and above it the example's diagram or the command in question.
  if (feedback !== undefined && askedCommand !== null) {
    const verdict = [...feedback.querySelectorAll('.feedback-verdict')].at(-1) ?? feedback;
    const figure = part.querySelector('.example-figure') ?? askedCommand;
    // The page may have to scroll back, because the choices were below. If both do not fit, the verdict wins.
    const toFigure = figure.getBoundingClientRect().top - top;
    const toVerdict = verdict.getBoundingClientRect().bottom - bottom;
    scrollPageBy(Math.max(toVerdict, Math.min(toFigure, Math.max(0, toEnd))));
    return;
  }

  // Otherwise the unread content starts with the part, or a little above its feedback.
  const partTop = part.getBoundingClientRect().top;
  const unreadTop =
    feedback === undefined
      ? partTop
      : Math.max(partTop, feedback.getBoundingClientRect().top - (bottom - top) * CONTEXT_SHARE);
  const distance = Math.min(unreadTop - top, toEnd);
  // Feedback that replaces a list of choices may start above the window.
  const isFeedbackAbove = feedback !== undefined && feedback.getBoundingClientRect().top < top;
  if (distance > 0 || isFeedbackAbove) scrollPageBy(distance);
}
