import { stripVTControlCharacters } from 'node:util';
import type { Chapter } from '../../book/types.ts';
import {
  adjacentPosition,
  currentScene,
  currentStep,
  type PresentationState,
} from '../../reader/presentation/state.ts';
import { openTask, playingRun, playOf, runAtPlay, runAwaitingAnswer } from '../../reader/state/reader-state.ts';
import { showLessonProgress } from '../io/lesson-progress.ts';
import { exitIfMemoryIsFull } from '../io/memory-guard.ts';
import { keyEvent } from '../terminal/keys.ts';
import type { HeadlessPresentation } from '../tui/headless-presentation.ts';
import { withForcedColour } from '../tui/markdown/force-colour.ts';
import { hasMoreBelow } from '../tui/state/scroll.ts';
import { renderPresentationPage } from '../tui/views/presentation-page.ts';
import { audienceRows, openPresentation, SCREEN_SIZE } from './screens.ts';

// Records a talk by operating a headless `present` as a speaker would. Page Down is the only key needed: it
// scrolls a long page, reveals the next step of a scene, steps through a `cap play` block, and finally goes
// to the next scene. Time is not measured, but estimated from the text on each screen.

const FRAME_MS = 100;
const MIN_PAUSE_MS = 1000;
/** 240 words a minute. */
const WORD_MS = 250;
const QUESTION_PAUSE_MS = 4000;

const CLEAR_AND_HIDE_CURSOR = '\u001b[2J\u001b[?25l';
const SHOW_CURSOR = '\u001b[?25h';
const CLEAR_ROW = '\u001b[K';
const moveToRow = (index: number): string => `\u001b[${index + 1};1H`;

/**
 * Records the `present` screens in asciicast v2 format, with a marker at each scene. With `scene`, it records
 * only that one.
 */
export function renderAsciicast(title: string, chapters: readonly Chapter[], scene?: number): string {
  const cast = new CastWriter();
  withForcedColour(() => {
    for (const chapter of chapters) {
      const show = openPresentation(chapter, { scene: scene ?? 0, step: 0 });
      for (;;) {
        const current = currentScene(show.state.presentation);
        cast.startScene(chapters.length > 1 ? `${current.number} ${current.title}` : current.title);
        recordScene(show, cast, chapter.file);
        if (scene !== undefined || adjacentPosition(show.state.presentation, 1) === undefined) break;
        show.press('pagedown');
      }
    }
  });
  const header = { version: 2, width: SCREEN_SIZE.columns, height: SCREEN_SIZE.rows, title };
  return [header, ...cast.end()].map((line) => `${JSON.stringify(line)}\n`).join('');
}

/** Steps to the scene's last screen, pausing on each screen for as long as its new text takes. */
function recordScene(show: HeadlessPresentation, cast: CastWriter, file: string): void {
  let previous: readonly string[] = [];
  for (;;) {
    showLessonProgress(file, () => describePosition(show.state.presentation));
    // Record the animation of an example's commands, frame by frame.
    while (playingRun(show.state.reading) !== undefined) {
      cast.show(audienceRows(show), FRAME_MS);
      show.dispatch({ type: 'tick', ms: FRAME_MS });
    }

    const page = renderPresentationPage(show.state).rows.map((row) => stripVTControlCharacters(row));
    const readingMs = countNewWords(page, previous) * WORD_MS;
    previous = page;
    cast.show(audienceRows(show), (isAsking(show) ? QUESTION_PAUSE_MS : MIN_PAUSE_MS) + readingMs);

    if (!hasMoreBelow(show.state)) recordPlayer(show, cast);
    const { presentation } = show.state;
    if (!hasMoreBelow(show.state) && adjacentPosition(presentation, 1)?.scene !== presentation.scene) return;
    show.dispatch({ type: 'input', event: keyEvent('pagedown') });
  }
}

/** A word starts with a letter or digit, so that borders and symbols do not count. */
function countNewWords(page: readonly string[], previous: readonly string[]): number {
  return page.filter((row) => !previous.includes(row)).flatMap((row) => row.match(/[\p{L}\p{N}]\S*/gu) ?? []).length;
}

const describePosition = ({ scene, scenes, step }: PresentationState): string =>
  `recording scene ${scene + 1} of ${scenes.length}, step ${step + 1}`;

/** Records the steps of the `cap play` block that has just finished, and stays at the last one. */
function recordPlayer(show: HeadlessPresentation, cast: CastWriter): void {
  const { reading } = show.state;
  for (const { caption } of playOf(reading, runAtPlay(reading))?.steps ?? []) {
    show.press('pagedown');
    cast.show(audienceRows(show), MIN_PAUSE_MS + caption.split(' ').length * WORD_MS);
  }
}

/**
 * True if the screen ends in a question. `pending` is the part at which the step stops: an exercise, or an
 * example that may ask something.
 */
function isAsking({ state }: HeadlessPresentation): boolean {
  const pending = currentScene(state.presentation).parts[currentStep(state.presentation).pending?.part ?? -1];
  if (pending === undefined || hasMoreBelow(state)) return false;
  if (pending.kind !== 'run') return true;
  return runAwaitingAnswer(state.reading) !== undefined || openTask(state.reading) !== undefined;
}

/** The time in seconds, `o` for output or `m` for a marker, and the data. */
type CastEvent = readonly [number, 'o' | 'm', string];

class CastWriter {
  private readonly events: CastEvent[] = [];
  private nowMs = 0;
  /** The screen as last drawn. Undefined if the next one must clear it first. */
  private rows: readonly string[] | undefined;

  /** Adds a marker. The next screen is drawn in full. */
  startScene(label: string): void {
    this.add('m', label);
    this.rows = undefined;
  }

  /** Draws the rows that have changed, then waits. */
  show(rows: readonly string[], durationMs: number): void {
    const changes = rows.map((row, i) => (row === (this.rows?.[i] ?? '') ? '' : `${moveToRow(i)}${CLEAR_ROW}${row}`));
    const output = (this.rows === undefined ? CLEAR_AND_HIDE_CURSOR : '') + changes.join('');
    if (output !== '') this.add('o', output);
    this.rows = rows;
    this.nowMs += durationMs;
  }

  /** The last event keeps players from ending before the last screen has been read. */
  end(): readonly CastEvent[] {
    this.add('o', moveToRow(SCREEN_SIZE.rows - 1) + SHOW_CURSOR);
    return this.events;
  }

  private add(code: CastEvent[1], data: string): void {
    exitIfMemoryIsFull();
    this.events.push([this.nowMs / 1000, code, data]);
  }
}
