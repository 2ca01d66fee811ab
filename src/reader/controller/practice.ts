import type { Question } from '../../book/exercises/generator.ts';
import { isProblem } from '../../core/problem.ts';
import type { PracticeRound, QuestionRequest, RoundOptions } from '../practice/round.ts';
import {
  createRound,
  describeResults,
  isRoundOver,
  practiceScene,
  withAnswer,
  withQuestion,
} from '../practice/round.ts';
import { recordAnswer } from '../practice/schedule.ts';
import type { Skill } from '../practice/skills.ts';
import { teachingSection } from '../practice/skills.ts';
import { describeDueSkills } from '../progress/overview.ts';
import type { Scene } from '../state/page-parts.ts';
import { createReaderState, isChoiceCorrect, isDecided } from '../state/reader-state.ts';
import type { BookEffect, BookState, GreetingKind, ReducerResult } from './book-state.ts';
import { practiceRoundOf, withoutEffects } from './book-state.ts';
import { shownVerdictOf } from './first-try.ts';
import { goToLocation, jump, showReading } from './navigation.ts';
import { WELCOME_BACK } from './start.ts';

// A round of practice shows one generated question on each page, and then a page of results. `round.next` requests the
// next question, and `round.current` is the one on the page.
//
// The job runner draws questions. So `requestNextQuestion` only returns an effect, whose result reaches `showQuestion`.
// That prefetches the following question. The reducer calls `gradePractice` after each action. A miss may replace
// `next` with a contrast: the same case with one change.

const UNREADABLE_NOTICE = 'Results will not be saved: the stored ones are damaged or from a newer release.';

/** Handles the `practice` command. A new round replaces a round or review in progress. */
export function startPractice(state: BookState, options: RoundOptions): ReducerResult {
  const round = createRound(state, options);
  if (isProblem(round)) return withoutEffects({ ...state, notice: round.toString() });
  // A jump to the same page puts it on the back stack, so that `back` returns from the round.
  const opened = state.activity.kind === 'chapter' ? jump(state, state.chapter, state.reading) : state;
  return requestNextQuestion(showRound(opened, round));
}

/** Shows an empty page until the round's first question has been drawn. */
export const showRound = (state: BookState, round: PracticeRound): BookState => ({
  ...showScene(state, round, practiceScene('', [])),
  notice: undefined,
});

function showScene(state: BookState, round: PracticeRound, scene: Scene): BookState {
  // An earlier question's sandbox must not come back through `undo`.
  const shown = showReading(state, state.chapter, createReaderState([scene]));
  return { ...shown, panel: { ...shown.panel, previous: undefined }, activity: { kind: 'practice', round } };
}

function requestNextQuestion(state: BookState): ReducerResult {
  const request = practiceRoundOf(state)?.next;
  return { state, effects: request === undefined ? [] : [{ type: 'draw-question', request }] };
}

/** Handles Enter at the end of a practice page. */
export function continuePractice(state: BookState, round: PracticeRound): ReducerResult {
  if (round.next !== undefined) return requestNextQuestion(state);

  // On the page of results, Enter starts another round with a new seed.
  if (isRoundOver(round))
    return {
      state,
      effects: [
        { type: 'read-date', action: { type: 'start-practice', options: { ...round.options, seed: undefined } } },
      ],
    };

  const scene = practiceScene('Results', [{ kind: 'text', nodes: describeResults(state, round) }]);
  return withoutEffects(showScene(state, { ...round, current: undefined }, scene));
}

/** A question is dropped if the reader has left the round, or has pressed Enter twice. */
export function showQuestion(state: BookState, request: QuestionRequest, question: Question): ReducerResult {
  const before = practiceRoundOf(state);
  if (before?.next !== request) return withoutEffects(state);
  const round = withQuestion(before, request, question);
  const shown = showScene(state, round, practiceScene(request.skill.title, [round.current.part]));
  // Stored results that this release cannot read are kept under `unknown`. The round's first question warns of that.
  const isUnreadable = state.progress.unknown?.['practice'] !== undefined && before.current === undefined;
  return { state: isUnreadable ? { ...shown, notice: UNREADABLE_NOTICE } : shown, effects: prefetch(round) };
}

const prefetch = ({ next }: PracticeRound): readonly BookEffect[] =>
  next === undefined ? [] : [{ type: 'prefetch-question', request: next }];

/** Records the result once the current question is decided, or its first try is wrong. Passing it counts as a miss. */
export function gradePractice(state: BookState): ReducerResult {
  const { reading, progress, now } = state;
  const practice = practiceRoundOf(state);
  const current = practice?.current;
  if (practice === undefined || current === undefined || current.isCorrect !== undefined) return withoutEffects(state);

  const { part, request, isMissed = false } = current;
  const isOpen = !isDecided(reading, part);
  const hasJustMissed =
    !isMissed && part.kind === 'exercise' && part.scoring === 'question' && shownVerdictOf(state, part) === false;
  if (isOpen && !hasJustMissed) return withoutEffects(state);

  const isCorrect = part.kind === 'run' ? isChoiceCorrect(reading, part) === true : reading.solvedExercises.has(part);
  const round: PracticeRound = isOpen
    ? { ...practice, current: { ...current, isMissed: true } }
    : withAnswer(practice, current, isCorrect);
  // A contrast comes right after the rule was explained, so it says nothing about recall.
  const recorded = request.isContrast || isMissed ? progress : recordAnswer(progress, request.skill, isCorrect, now);
  return {
    state: { ...state, activity: { kind: 'practice', round }, progress: recorded },
    effects: round.next === practice.next ? [] : prefetch(round),
  };
}

/** True while a round's first question is being drawn. */
export const awaitsFirstQuestion = ({ activity }: BookState): boolean =>
  activity.kind === 'practice' && activity.round.current === undefined && !isRoundOver(activity.round);

/** Opens the section that teaches the skill, as a detour from the question. */
export const openTeachingSection = (state: BookState, skill: Skill): BookState =>
  goToLocation(state, teachingSection(state.chapters, skill), true);

/**
 * Adds the skills that are due for practice to the first screen's notice, unless that reports something else.
 * `greeting` is set if the notice welcomes the reader back: `plain` with their position, or with a `reminder` of the
 * course.
 */
export function announceDueSkills(state: BookState, greeting: GreetingKind | undefined): BookState {
  const isFree = state.notice === undefined || greeting !== undefined;
  const due = isFree ? describeDueSkills(state) : undefined;
  if (due === undefined) return state;

  const isPlain = state.notice === undefined || greeting === 'plain';
  // After a reminder of the course, the line has little room left.
  const notice = isPlain ? `${WELCOME_BACK} ${due} Type practice for a round.` : `${state.notice} Practice is due.`;
  return { ...state, notice };
}
