import { describe, expect, it } from 'vitest';
import { hasMoreBelow, visibleRowsEnd } from '../../src/frontends/tui/state/scroll.ts';
import { renderPage } from '../../src/frontends/tui/views/page.ts';
import { openChapterAt, reconcileProgress } from '../../src/reader/controller/locations.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { parse } from '../export/helpers.ts';
import { book, type HeadlessReader, readerAt, reopen } from './headless-reader.ts';

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 60, rows: 18 },
  { columns: 100, rows: 32 },
  { columns: 140, rows: 44 },
] as const;

/** Returns a function that draws an integer below its argument (the Park-Miller generator). */
function seededDraw(seed: number): (bound: number) => number {
  let state = seed * 7919;
  return (bound) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % bound;
  };
}

const FENCES = [
  '~~~cap\nuse etcd; set x 1\n~~~',
  '~~~cap play\nuse etcd; set x 1\n~~~',
  '~~~guess\nask: Does it work?\nchoices: [{ outcome: ok }, { outcome: fail }]\n~~~\n~~~cap\nuse etcd; set x 1\n~~~',
  '~~~exercise\nkind: drill\nskill: write-quorum-overlap\nslug: SLUG\n~~~',
  '### Aside <!-- background -->\nOptional.\n<!-- /background -->',
];

/** Two sections of random blocks, between passages of numbered paragraphs. */
function drawLesson(draw: (bound: number) => number): string {
  let count = 0;
  const passage = () =>
    Array.from({ length: draw(12) }, () => `P${++count}. ${'Some words. '.repeat(draw(15))}\n\n`).join('');
  const block = (slug: string) => `${FENCES[draw(FENCES.length)]?.replace('SLUG', slug)}\n\n${passage()}`;
  return ['a', 'b'].map((name) => `## ${name}\n${passage()}${[1, 2, 3].map((n) => block(name + n)).join('')}`).join('');
}

const paragraphsIn = (text: string): readonly string[] => text.match(/\bP\d+\./g) ?? [];
const isAtEnd = ({ state }: HeadlessReader): boolean =>
  nextEnterAction(state.reading).action === 'chapter' && !hasMoreBelow(state);

describe('no text is skipped', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])('by restarts and resizes at random moments (seed %i)', async (seed) => {
    const draw = seededDraw(seed);
    const text = drawLesson(draw);
    let reader = await readerAt('1', {}, [parse(text)]);
    const shown = new Set(paragraphsIn(reader.screen));
    const look = () => {
      for (const paragraph of paragraphsIn(reader.screen)) shown.add(paragraph);
    };
    for (let step = 0; step < 600 && !isAtEnd(reader); step++) {
      const size = SIZES[draw(SIZES.length)] ?? SIZES[0];
      const event = draw(12);
      if (event < 2) reader = await reopen(reader, undefined, size);
      else if (event === 2) reader.dispatch({ type: 'resized', size });
      else if (event === 3 && nextEnterAction(reader.state.reading).action !== 'exercise') await reader.type('read x');
      else if (event < 7 && nextEnterAction(reader.state.reading).action === 'prediction') await reader.type('1');
      else await reader.press('return');
      look();
      await reader.finishPlayback();
      look();
    }
    expect(isAtEnd(reader)).toBe(true);
    expect(paragraphsIn(text).filter((paragraph) => !shown.has(paragraph))).toEqual([]);
  });

  it.each(book.map(({ number }) => number))('by a restart at any screen of a section of chapter %i', async (number) => {
    const draw = seededDraw(number);
    const reader = await readerAt(`${number}.${1 + draw(4)}`, SIZES[draw(SIZES.length)]);
    const { chapter, reading } = reader.state;
    const { scene } = reading;
    let shownRows = 0;
    while (reader.state.reading.scene === scene) {
      const { state } = reader;
      shownRows = Math.max(shownRows, visibleRowsEnd(state));
      const firstUnread = renderPage(state).partStarts.findLastIndex((start) => start <= shownRows + 1);
      const progress = reconcileProgress(book, state.progress);
      const resumed = openChapterAt(book, { chapter, scene }, progress, progress.at);
      expect(resumed.firstNewParts[scene]).toBeLessThanOrEqual(firstUnread);
      const isAsked = nextEnterAction(state.reading).action === 'prediction' && state.player === undefined;
      await (isAsked ? reader.type('1') : reader.press('return'));
      await reader.finishPlayback();
    }
  });

  it('if the bookmarked block has moved to a later section', async () => {
    const block = '~~~cap name=moved\nuse etcd\n~~~\n';
    const reader = await readerAt('1', {}, [parse(`## a\nFirst.\n${block}## b\nSecond.`)]);
    await reader.press('return');
    expect((await reopen(reader, [parse(`## a\nFirst.\n## b\nSecond.\n${block}`)])).screen).toContain('First.');
  });
});

it("runs a command typed before the first example on that example's system", async () => {
  const reader = await readerAt('1', {}, [parse('~~~cap\nuse cassandra\nset x 1\n~~~')]);
  await reader.type('show');
  expect(reader.state.panel.snapshot?.overview.system).toBe('cassandra');
});
