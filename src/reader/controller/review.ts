import { isProblem } from '../../core/problem.ts';
import { listReviewItems } from '../review/items.ts';
import { reviewScenes } from '../review/scenes.ts';
import type { ReviewItem } from '../state/page-parts.ts';
import { createReaderState } from '../state/reader-state.ts';
import type { BookState, ReducerResult } from './book-state.ts';
import { withoutEffects } from './book-state.ts';
import { findLocation } from './locations.ts';
import { goBack, jump } from './navigation.ts';

/** Handles the `review` command, for the named chapter or else the whole book. */
export function startReview(state: BookState, name: string): ReducerResult {
  const { chapters, progress } = state;
  const place = name === '' ? undefined : findLocation(chapters, name);
  if (isProblem(place) && name.toLowerCase() !== 'all') return withoutEffects({ ...state, notice: place.toString() });
  const selected =
    place === undefined || isProblem(place) ? chapters : chapters.slice(place.chapter, place.chapter + 1);
  const items = listReviewItems(selected, progress);
  if (items.length > 0) return { state, effects: [{ type: 'draw-review', items }] };
  return withoutEffects({
    ...state,
    notice: `You have no missed questions to review${selected === chapters ? '' : ' in that chapter'}.`,
  });
}

/** A new review replaces a review or round in progress. */
export function showReview(current: BookState, items: readonly ReviewItem[]): BookState {
  const state = current.activity.kind === 'chapter' ? current : goBack(current);
  return {
    ...jump(state, state.chapter, createReaderState(reviewScenes(items, state.chapters))),
    activity: { kind: 'review' },
  };
}

/** Opens the chapter of the review's current scene, for the header, links and the sandbox. */
export function followReviewChapter(state: BookState): BookState {
  const chapter = state.reading.scenes[state.reading.scene]?.chapter ?? state.chapter;
  return chapter === state.chapter ? state : { ...state, chapter };
}
