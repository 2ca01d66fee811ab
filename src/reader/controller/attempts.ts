import { exerciseProgress } from '../../book/progress.ts';
import { isLookingBack, returnToReadingPosition } from '../state/navigation.ts';
import { takesCommands } from '../state/page-parts.ts';
import {
  currentInteractivePart,
  isPartFinished,
  openTask,
  type ReaderState,
  revealedParts,
  runStateOf,
} from '../state/reader-state.ts';
import { type BookState, currentChapter, hasLevelLayout, type SandboxPanel, type VisitedPage } from './book-state.ts';
import { createBookmark, holdsInput } from './bookmark.ts';
import { draftOf } from './drafts.ts';
import type { BookLocation } from './locations.ts';

// Keeps unfinished work while the reader is elsewhere: at an earlier example, or in another section.
//
// A section is a place in the book, and a scene is its content as built for one visit. A page is a visit's state: its
// reading position and its panel. An attempt is a page that was left with unfinished work, and a section keeps one.
//
// After `learn 4.3.1`, `wait 1s` and `learn 1.2`, the page of 4.3 is an attempt, which `learn 4.3` resumes. A search
// result in 4.3 is another visit to that section. It ends the attempt only by solving the exercise, or by becoming one.

/** Every jump builds new scenes, so their identity tells two visits to one section apart. */
const isSameVisit = (a: ReaderState, b: ReaderState): boolean =>
  a.scenes[a.furthestScene] === b.scenes[b.furthestScene];

/**
 * Sets the panel aside when the reader looks back, and restores it when they return to the reading position. The panel
 * is the log of typed commands, and the reading position is the end of what `furthestScene` has revealed.
 *
 * The reducer calls this after an action, with the state `before` it. Meanwhile the panel stays in `panel.held`. Each
 * move to another example resets the panel, so `held` has to be carried over again.
 */
export function holdPanel(state: BookState, before: BookState): BookState {
  if (!isSameVisit(state.reading, before.reading)) return state;
  const held = isLookingBack(before.reading) ? before.panel.held : panelToHold(before);
  if (held === undefined) return state;
  if (isLookingBack(state.reading))
    return state.panel.held === held ? state : { ...state, panel: { ...state.panel, held } };
  return isLookingBack(before.reading) ? { ...state, panel: held } : state;
}

/** If there is no work to return to, a sandbox that is opened at the earlier example goes on instead. */
function panelToHold({ reading, panel }: BookState): SandboxPanel | undefined {
  const hasWork =
    panel.log.length > 0 || takesCommands(revealedParts(reading).at(-1)) || openTask(reading) !== undefined;
  return hasWork ? panel : undefined;
}

/** The page at its reading position, if that has a draft, or input that is neither solved nor skipped. */
function unfinishedPageOf(current: BookState): VisitedPage | undefined {
  const { remindedPart: _, ...reading } = returnToReadingPosition(current.reading);
  const state = { ...current, reading, panel: current.panel.held ?? current.panel };
  const { chapter, panel, activity } = state;
  const hasDraft = revealedParts(reading).some((part) => draftOf(state, part) !== undefined);
  return hasDraft || isHalfSolved(state) ? { chapter, reading, panel, activity } : undefined;
}

/** True if the page waits at an exercise, or at a task whose goal is not met. */
export function takesAttempts(reading: ReaderState): boolean {
  const part = currentInteractivePart(reading);
  if (part?.kind === 'exercise') return !isPartFinished(reading, part);
  return part !== undefined && part === openTask(reading) && runStateOf(reading, part).isMet !== true;
}

/** True if the page waits at an exercise or task, for which the reader has already typed a line or picked an option. */
export const isHalfSolved = (state: BookState): boolean =>
  takesAttempts(state.reading) && holdsInput(createBookmark(state));

export const isInSection = ({ chapter, reading }: VisitedPage, place: BookLocation): boolean =>
  chapter === place.chapter && reading.furthestScene === place.scene;

/** True if the open page, another visit to an attempt's section, has solved the attempt's exercise or task. */
function hasSolved(state: BookState, { reading }: VisitedPage): boolean {
  const unsolved = currentInteractivePart(reading);
  // The two visits have different part objects, so the part is found by its index.
  const part = unsolved && revealedParts(state.reading)[revealedParts(reading).indexOf(unsolved)];
  if (part?.kind === 'run') return runStateOf(state.reading, part).isMet === true;
  if (part?.kind !== 'exercise') return false;
  return exerciseProgress(state.progress, currentChapter(state).slug, part.exercise.slug).state === 'solved';
}

/** The attempts, brought up to date with the open page. */
function listAttempts(state: BookState): readonly VisitedPage[] {
  // Levels, reviews and rounds are short, so they start again.
  if (state.activity.kind !== 'chapter' || hasLevelLayout(state) || state.presentation !== undefined)
    return state.attempts;
  const page = unfinishedPageOf(state);
  const place = { chapter: state.chapter, scene: state.reading.furthestScene };
  if (page !== undefined) return [...state.attempts.filter((attempt) => !isInSection(attempt, place)), page];

  // The open page has no unfinished work. That ends its own earlier attempt, and one that it has solved.
  const isSuperseded = (attempt: VisitedPage): boolean =>
    isSameVisit(attempt.reading, state.reading) || (isInSection(attempt, place) && hasSolved(state, attempt));
  return state.attempts.filter((attempt) => !isSuperseded(attempt));
}

/** Remembers the page that the reader has just left, if it is unfinished. */
export const rememberAttempt = (state: BookState, before: BookState): BookState =>
  isSameVisit(state.reading, before.reading) ? state : { ...state, attempts: listAttempts(before) };

/**
 * True if a location names the page's section, or the exercise at which the page has stopped. One that names a
 * `paragraph` asks for that passage instead.
 */
export function leadsToPage(place: BookLocation, page: Pick<VisitedPage, 'chapter' | 'reading'>): boolean {
  const { furthestScene, revealedCounts } = page.reading;
  if (page.chapter !== place.chapter || furthestScene !== place.scene || place.paragraph !== undefined) return false;
  // The named part must be the last revealed one.
  return place.part === undefined || place.part + 1 === revealedCounts[furthestScene];
}

export const findAttempt = (state: BookState, place: BookLocation): VisitedPage | undefined =>
  listAttempts(state).find((page) => leadsToPage(place, page));

/** A resumed page goes on, so `back` must not return to an older state of it. */
export function resumeAttempt(state: BookState, page: VisitedPage): BookState {
  const backStack = state.backStack.filter(({ reading }) => !isSameVisit(reading, page.reading));
  return { ...state, ...page, backStack };
}
