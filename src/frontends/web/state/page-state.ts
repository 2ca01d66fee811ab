import { builtInLanding } from '../../../book/landing.ts';
import { chapterProgress, type ReaderProgress } from '../../../book/progress.ts';
import {
  type BookAction,
  type BookEffect,
  type BookState,
  currentChapter,
  hasLevelLayout,
  type ReducerResult,
  withoutEffects,
} from '../../../reader/controller/book-state.ts';
import { effectsForNewParts } from '../../../reader/controller/load-parts.ts';
import { isLookingUp } from '../../../reader/controller/navigation.ts';
import { reduceBook } from '../../../reader/controller/reducer.ts';
import { encodeRunLink, isPlayerLink } from '../../../reader/links/fragment.ts';
import { takesCommands } from '../../../reader/state/page-parts.ts';
import { type ReaderState, showMergedAnswers } from '../../../reader/state/reader-state.ts';

/**
 * What fills the window. In this file, a link is a `#run=…` URL with commands. While one is open, `state.link` holds
 * the sandbox in which they ran.
 *
 * - `landing`: the built-in book's first screen. Its cluster is a link's sandbox.
 * - `text`: the open scene, with the cluster and the prompt in a side panel.
 * - `playground`: a link's sandbox if one is open, and otherwise the side panel's.
 * - `player`: a link's replay alone, for embedding in another page.
 */
export type View = 'landing' | 'text' | 'playground' | 'player';

export interface PageState extends BookState {
  readonly view: View;
  /** The `#run=` fragment of the latest link. */
  readonly linkFragment?: string;
  /** The notice from the start of the session, which waits while the landing page is shown. */
  readonly heldNotice?: string | undefined;
  /** How many times faster than normal every replay runs. */
  readonly speed?: number;
}

export type PageAction =
  | BookAction
  | { readonly type: 'show-view'; readonly view: View }
  | { readonly type: 'set-speed'; readonly speed: number }
  | { readonly type: 'replace-progress'; readonly progress: ReaderProgress };

/** True if the page is a level that is played at the prompt. An opening or a finish is ordinary text. */
export const showsLevel = (state: PageState): boolean =>
  state.view === 'text' &&
  hasLevelLayout(state) &&
  state.reading.scenes[state.reading.scene]?.parts.some(takesCommands) === true;

type PageResult = ReducerResult<PageState, BookEffect>;

/** Adds the choice of view to the book's reducer. */
export function reducePage(before: PageState, action: PageAction): PageResult {
  if (action.type === 'show-view') return showView(before, action.view);
  if (action.type === 'set-speed') return withoutEffects({ ...before, speed: action.speed });
  if (action.type === 'replace-progress') return replaceProgress(before, action.progress);

  const result = withPageState(before, reduceBook(before, action));
  const { effects } = result;
  const state = rewordForPage(result.state, before);
  if (action.type === 'open-link') {
    const view = isPlayerLink(action.fragment) ? 'player' : 'playground';
    return { state: { ...state, view, linkFragment: action.fragment }, effects };
  }

  // An embedded player has nothing behind it, so it stays open.
  const mayClosePlayer = action.type === 'close-player' || action.type === 'advance';
  if (state.view === 'player' && state.player === undefined && mayClosePlayer) return withoutEffects(before);
  if (state.view === 'text' || !returnsToText(state, before)) return { state, effects };

  // The action leads from another view to the text, as `learn 2.1` does in the playground.
  const shown = showView({ ...state, heldNotice: undefined }, 'text');
  return { state: shown.state, effects: [...shown.effects, ...effects] };
}

/** An import may have brought other answers to the open chapter, or to a page that Back returns to. */
function replaceProgress(state: PageState, progress: ReaderProgress): PageResult {
  const refresh = ({ chapter, reading }: Pick<PageState, 'chapter' | 'reading'>): ReaderState => {
    const { slug } = currentChapter({ ...state, chapter });
    return showMergedAnswers(
      reading,
      chapterProgress(state.progress, slug).exercises,
      chapterProgress(progress, slug).exercises,
    );
  };
  const next = {
    ...state,
    progress,
    reading: refresh(state),
    backStack: state.backStack.map((page) => ({ ...page, reading: refresh(page) })),
  };
  // An exercise whose answer was replaced has to load again.
  return { state: next, effects: effectsForNewParts(next).filter(({ type }) => type === 'simulate-exercise') };
}

/** The book's reducers copy the fields that they do not know, but their types do not say so. */
const withPageState = (before: PageState, { state, effects }: ReducerResult): PageResult => ({
  state: state === before ? before : { view: before.view, ...state },
  effects,
});

function showView(state: PageState, view: View): PageResult {
  switch (view) {
    case 'landing': {
      // Opening the commands of the landing page's story as a link gives it a cluster apart from the scene's.
      const linkFragment = encodeRunLink(builtInLanding().story.steps.flatMap(({ commands }) => commands));
      const next = { ...state, view, linkFragment, heldNotice: state.heldNotice ?? state.notice };
      return withPageState(next, reduceBook(next, { type: 'open-link', fragment: linkFragment }));
    }
    case 'text': {
      const closed = state.link === undefined ? withoutEffects(state) : reduceBook(state, { type: 'close-link' });
      return {
        ...closed,
        state: { ...closed.state, view, notice: state.notice ?? state.heldNotice, heldNotice: undefined },
      };
    }
    case 'playground':
    case 'player':
      // The landing page's story does not go on playing in another view.
      return withoutEffects({ ...state, view, player: state.view === 'landing' ? undefined : state.player });
  }
}

/** True if an action closed the link or opened another scene. */
const returnsToText = ({ link, reading }: PageState, before: PageState): boolean =>
  (link === undefined && before.link !== undefined) ||
  reading.scenes[reading.scene] !== before.reading.scenes[before.reading.scene];

/** Adapts two reactions that are meant for a terminal: quitting, and the notice after a jump to a looked-up section. */
function rewordForPage(state: PageState, before: PageState): PageState {
  if (state.exitCode !== undefined)
    return { ...state, exitCode: undefined, notice: 'To leave the book, close this tab.' };

  // The page has buttons that return from such a section, so it needs no notice about `back`.
  const hasJustLookedUp = isLookingUp(state) && state.backStack.length > before.backStack.length;
  return hasJustLookedUp ? { ...state, notice: undefined } : state;
}
