import { expect, it } from 'vitest';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { hasMoreBelow } from '../../src/frontends/tui/state/scroll.ts';
import { parse } from '../export/helpers.ts';
import { HeadlessReader } from './headless-reader.ts';

const ELECTION = 'use etcd; set x 1; crash a; wait 3s';
const HEADING = /^ +you +a +b +c *$/m;
const LAST_ROW = 'b started following c';
const lesson = (...lines: readonly string[]) => parse(`# Talk\n## Election\n~~~cap\n${lines.join('\n')}\n~~~\n`);

function expectHeadingOnEach(screens: readonly string[]): void {
  const pages = screens.filter((screen) => /◀|─▶/.test(screen));
  expect(pages.length).toBeGreaterThan(2);
  for (const page of pages) expect(page).toMatch(HEADING);
  expect(pages.join('\n')).toContain(LAST_ROW);
}

it.each([
  ['the sandbox', [ELECTION], 'diagram'],
  ['an example', [ELECTION, 'diagram'], undefined],
])('every page of a diagram in %s has the lane headings', async (_, lines, typed) => {
  const reader = new HeadlessReader([lesson(...lines)]);
  await reader.waitUntilIdle();
  await reader.press('return');
  await reader.finishPlayback();
  if (typed !== undefined) await reader.type(typed);
  const screens = [reader.screen];
  while (hasMoreBelow(reader.state)) {
    await reader.press('return');
    screens.push(reader.screen);
  }
  expectHeadingOnEach(screens);
});

it('every slide of a diagram in a presentation has the lane headings', () => {
  const show = new HeadlessPresentation(lesson(ELECTION, 'diagram'), { size: { columns: 80, rows: 24 } });
  const screens = Array.from({ length: 12 }, () => {
    show.press('pagedown');
    return show.screen;
  });
  expectHeadingOnEach(screens);
});
