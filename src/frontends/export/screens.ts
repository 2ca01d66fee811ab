import type { Chapter } from '../../book/types.ts';
import type { PresentationPosition } from '../../reader/presentation/state.ts';
import { HeadlessPresentation } from '../tui/headless-presentation.ts';

/** The terminal size of recordings and stills. */
export const SCREEN_SIZE = { columns: 90, rows: 30 } as const;

export const openPresentation = (chapter: Chapter, position: PresentationPosition): HeadlessPresentation =>
  new HeadlessPresentation(chapter, {
    size: SCREEN_SIZE,
    look: { colour: true, ascii: false },
    position,
    listsRecentKeys: true,
  });

/** The screen without the prompt and its divider, because a viewer has no keys to press. */
export const audienceRows = ({ screen }: HeadlessPresentation): readonly string[] =>
  screen
    .split('\n')
    .slice(0, -2)
    .map((row) => row.trimEnd());
