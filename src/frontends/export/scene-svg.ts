import { runBlocksOf } from '../../book/run/section-setup.ts';
import type { Chapter } from '../../book/types.ts';
import { clipInput } from '../../core/text.ts';
import { contentSectionsOf } from '../../reader/reference/back-matter.ts';
import { withForcedColour } from '../tui/markdown/force-colour.ts';
import { hasMoreBelow } from '../tui/state/scroll.ts';
import { screenToSvg } from './screen-to-svg.ts';
import { audienceRows, openPresentation, SCREEN_SIZE } from './screens.ts';

function defaultScene(chapter: Chapter): number {
  const index = contentSectionsOf(chapter).findLastIndex((section) => runBlocksOf(section).length > 0);
  return index < 0 ? Infinity : index;
}

/** Draws the last `present` screen of a scene, by default of the last one with a cluster. */
export function renderSceneSvg(chapter: Chapter, scene: number = defaultScene(chapter)): string {
  return withForcedColour(() => {
    const show = openPresentation(chapter, { scene, step: Infinity });
    while (hasMoreBelow(show.state)) show.press('pagedown');
    const rows = audienceRows(show);
    const height = rows.findLastIndex((row) => row !== '') + 1;
    return screenToSvg(rows.slice(0, height), SCREEN_SIZE.columns, clipInput(chapter.title, SCREEN_SIZE.columns));
  });
}
