import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { exportPage, LAPTOP, nodeButton, openPage, PHONE, pickFromNodeMenu, waitUntilReady } from './harness.ts';

const title = (page: Page, name: string) => page.getByRole('heading', { level: 1, name });
const metadata = (page: Page, name: string) =>
  page.locator(`meta[name="${name}"], meta[property="${name}"]`).getAttribute('content');

it.each([
  { viewport: LAPTOP, colorScheme: 'light' },
  { viewport: PHONE, colorScheme: 'dark' },
] as const)(
  'shows a live cluster and the way into the book on the first screen at $viewport.width px',
  async (device) => {
    const page = await openPage(await exportPage(), device);
    for (const control of [nodeButton(page, 'a'), page.getByRole('link', { name: 'Start reading' })]) {
      const { y, height } = await control.boundingBox();
      expect(y + height).toBeLessThan(device.viewport.height);
    }
    expect(await seriousFindings(page)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(device.viewport.width);
    await pickFromNodeMenu(page, 'a', 'Crash');
    await page.getByRole('button', { name: 'Open the playground' }).click();
    await page.getByRole('log').getByText('crash a').first().waitFor();
  },
);

it('opens a scenario in the playground, and returns with the Back button', async () => {
  const page = await openPage(await exportPage());
  await page.getByRole('link', { name: 'Elect a new leader' }).click();
  await page.locator('.playground .log-command', { hasText: 'play' }).waitFor();
  await page.goBack();
  await title(page, 'Break a distributed database').waitFor();
  expect(await page.getByRole('group', { name: 'Player' }).count()).toBe(0);
  await nodeButton(page, 'a').waitFor();
  await page.getByRole('link', { name: 'Start reading' }).click();
  await title(page, 'Network partitions and the CAP theorem').waitFor();
  expect(await page.locator('.cluster-placeholder').isVisible()).toBe(true);
  expect(await page.getByRole('banner').innerText()).toMatch(/0 of \d+ done in this chapter/);
  await page.getByRole('banner').getByRole('link', { name: 'cap-tutor' }).click();
  await title(page, 'Break a distributed database').waitFor();
});

it('plays a story in plain words, and leaves it behind in the playground', async () => {
  const page = await openPage(await exportPage(), { reducedMotion: 'no-preference' });
  const cluster = page.locator('.landing-cluster');
  await cluster.getByText('A cable breaks').first().waitFor();
  expect(await cluster.innerText()).not.toMatch(/term|log|@\d/);
  await page.keyboard.press('End');
  await expect.poll(() => page.evaluate('scrollY')).toBeGreaterThan(0);
  await page.getByRole('button', { name: 'Open the playground' }).click();
  await page.getByRole('log').getByText('ben@c: read price').waitFor();
  expect(await page.getByRole('group', { name: 'Player' }).count()).toBe(0);
});

it('holds back the result of a scenario until its replay ends', async () => {
  const page = await openPage(await exportPage());
  await page.getByRole('link', { name: 'Elect a new leader' }).click();
  await page.getByRole('group', { name: 'Player' }).waitFor();
  expect(await page.locator('.playground').innerText()).not.toContain('elected');
  await page.keyboard.press('End');
  await page.getByRole('log').getByText('c was elected leader').waitFor();
});

it('lets a visitor choose a system, write and read by clicking', async () => {
  const page = await openPage(`${await exportPage()}#view=playground`, { viewport: LAPTOP });
  await page.getByRole('combobox', { name: 'System' }).selectOption('mongodb');
  for (const name of ['set x 1', 'read x']) await page.getByRole('button', { name, exact: true }).click();
  await page.locator('.cluster-title', { hasText: 'read x' }).waitFor();
  await page.getByRole('slider').press('End');
  await page.getByRole('log').getByText('from a').filter({ visible: true }).waitFor();
  await page.getByRole('button', { name: 'set x 2', exact: true }).waitFor();
  expect(await seriousFindings(page)).toEqual([]);
});

it('lets a returning reader continue with their answer and their commands', async () => {
  const url = await exportPage();
  const page = await openPage(`${url}#1.1`);
  await page.getByRole('button', { name: /the seat is Ana/ }).click();
  await page.locator('.feedback', { hasText: 'Correct' }).waitFor();
  await page.locator('.sandbox textarea').fill('crash b');
  await page.keyboard.press('Enter');
  await page.locator('.log-command', { hasText: 'crash b' }).waitFor();
  // The second visit shows that the landing page has not changed the bookmark.
  for (let visit = 0; visit < 2; visit++) {
    await page.goto('about:blank');
    await page.goto(url);
    await waitUntilReady(page);
    await nodeButton(page, 'b').waitFor();
    expect(await nodeButton(page, 'b').getAttribute('aria-label')).not.toContain('crashed');
  }
  await page.getByRole('link', { name: 'Continue at 1.1 A healthy cluster' }).click();
  await page.locator('.feedback', { hasText: 'Correct' }).waitFor();
  expect(await page.getByRole('log').innerText()).toContain('crash b');
});

it('describes the book for link previews, and a talk only in its own words', async () => {
  const book = await openPage(await exportPage());
  expect(await metadata(book, 'og:description')).toBe(await book.locator('.landing-pitch h1 + p').innerText());
  expect(await book.locator('link[rel=icon]').getAttribute('href')).toMatch(/^data:image\/svg\+xml,/);
  const talk = await openPage(await exportPage('cap-60'));
  await title(talk, 'CAP in an hour').waitFor();
  expect(await metadata(talk, 'og:title')).toBe('CAP in an hour');
  expect(await metadata(talk, 'description')).toBe(await talk.locator('.scene-summary').innerText());
  expect(await talk.getByRole('banner').getByRole('link').count()).toBe(0);
  expect(await talk.getByRole('button', { name: 'Sources' }).count()).toBe(0);
});

it.each(sampleOf([PHONE, LAPTOP]))(
  'repeats the stale read of its story from the menu of a node at $width px',
  async (viewport) => {
    const page = await openPage(await exportPage(), { viewport });
    await page.getByRole('button', { name: 'Open the playground' }).click();
    await nodeButton(page, 'c').click();
    const { x, y, width, height } = await page.getByRole('menu').boundingBox();
    expect([x >= 0, y >= 0, x + width <= viewport.width, y + height <= viewport.height]).toEqual([
      true,
      true,
      true,
      true,
    ]);
    expect(await seriousFindings(page)).toEqual([]);
    await page.getByRole('menuitem', { name: 'Read here' }).click();
    await page.getByRole('slider').press('End');
    await expect.poll(() => page.getByRole('log').innerText()).toMatch(/read price @c; play.*stale/is);
  },
);

it("a node's menu closes when the window changes size", async () => {
  const page = await openPage(await exportPage());
  await page.getByRole('button', { name: 'Open the playground' }).click();
  await nodeButton(page, 'c').click();
  await page.getByRole('menu').waitFor();
  await page.setViewportSize({ width: 800, height: 700 });
  await expect.poll(() => page.getByRole('menu').count()).toBe(0);
});
