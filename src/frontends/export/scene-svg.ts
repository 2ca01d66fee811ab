import type { Chapter } from '../../book/types.ts';
import { clipInput } from '../../core/text.ts';
import { withForcedColour } from '../tui/markdown/force-colour.ts';
import { hasMoreBelow } from '../tui/state/scroll.ts';
import { screenToSvg } from './screen-to-svg.ts';
import { audienceRows, openPresentation, SCREEN_SIZE } from './screens.ts';

/** Draws the last `present` screen of a scene, by default of the last one. */
export function renderSceneSvg(chapter: Chapter, scene: number = Infinity): string {
  return withForcedColour(() => {
    const show = openPresentation(chapter, { scene, step: Infinity });
    while (hasMoreBelow(show.state)) show.press('pagedown');
    const rows = audienceRows(show);
    const height = rows.findLastIndex((row) => row !== '') + 1;
    return screenToSvg(rows.slice(0, height), SCREEN_SIZE.columns, clipInput(chapter.title, SCREEN_SIZE.columns));
  });
}
