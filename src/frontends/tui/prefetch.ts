import type { Chapter } from '../../book/types.ts';
import { currentChapter } from '../../reader/controller/book-state.ts';
import type { JobRunner } from '../../reader/controller/job-runner.ts';
import { bookGlossary } from '../../reader/reference/glossary.ts';
import { hasPreparedIndex, indexBook } from '../../reader/reference/search-index.ts';
import { indexChapter } from '../../reader/reference/search-passages.ts';
import { isInteractivePart } from '../../reader/state/page-parts.ts';
import { adjacentScene } from '../../reader/state/reader-state.ts';
import type { TuiState } from './state/tui-state.ts';
import { computeLayout } from './views/layout.ts';
import { createRowRenderer } from './views/renderer.ts';

/** Long enough for the current page to be painted first. */
const PREFETCH_DELAY_MS = 20;

/**
 * Lays out the upcoming text and simulates the next run in advance, so the next key press only has
 * to render.
 */
export function prefetchNextPage(state: TuiState, jobs: JobRunner): void {
  setTimeout(() => prepare(state, jobs), PREFETCH_DELAY_MS).unref();
}

/** Prepares the unrevealed parts of this scene, and of the next if this one has no interactive part left. */
function prepare(state: TuiState, jobs: JobRunner): void {
  const { scenes, scene: at, revealedCounts } = state.reading;
  const draw = createRowRenderer(computeLayout(state).width, state.look);
  for (const index of [at, adjacentScene(state.reading, 1) ?? -1]) {
    const scene = scenes[index];
    if (scene === undefined) return;
    const parts = scene.parts.slice(revealedCounts[index]);
    for (const part of parts) if (part.kind === 'text') draw.prose(part.nodes);
    const next = parts.find(isInteractivePart);
    if (next?.kind === 'run') jobs.enqueue({ type: 'prefetch-run', scene, run: next }, currentChapter(state));
    if (next !== undefined) return;
  }
}

const IDLE_MS = 150;

/**
 * Parses one chapter in each pause between keys, so that neither the contents nor the first `find`
 * has to parse the whole book. The built-in book comes with its index.
 */
export function indexWhileIdle(chapters: readonly Chapter[], currentState: () => TuiState | undefined): void {
  // Finding this out hashes the book and loads the index, so it waits for a pause too.
  let isPrepared = false;
  const steps = [
    (): unknown => bookGlossary(chapters),
    (): void => {
      isPrepared = hasPreparedIndex(chapters);
    },
    // A built-in chapter is parsed when its `sections` are first read.
    ...chapters.map((chapter) => (): unknown => (isPrepared ? chapter.sections : indexChapter(chapter))),
    (): unknown => indexBook(chapters),
  ];
  let previous: TuiState | undefined;
  const timer = setInterval(() => {
    // The state is immutable, so the same object means that nothing has happened for a whole interval.
    if (currentState() === previous) steps.shift()?.();
    previous = currentState();
    if (steps.length === 0) clearInterval(timer);
  }, IDLE_MS).unref();
}
