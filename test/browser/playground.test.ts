import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { DESKTOP, exportPage, LAPTOP, openPage, PHONE, pickFromNodeMenu } from './harness.ts';

const button = (page: Page, name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });
const suggestions = (page: Page): Locator => page.getByRole('group', { name: 'Commands to try' }).getByRole('button');

async function run(page: Page, line: string): Promise<void> {
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  if (!(await prompt.isVisible())) await button(page, 'Cluster and prompt').click();
  await prompt.fill(line);
  await prompt.press('Enter');
  await page.locator('.log-entry:last-child .log-command', { hasText: line }).waitFor();
}

async function openScene(hash: string, viewport = DESKTOP): Promise<Page> {
  const page = await openPage(`${await exportPage('cap-60')}${hash}`, { viewport });
  await page.locator('.example-result:not(:empty)').first().waitFor();
  return page;
}

it('fills the window with a link, numbers its commands as why does, and closes to the text', async () => {
  const page = await openPage(`${await exportPage('cap-60')}#run=use+etcd;partition+c;read+x@c;why`);
  await page.getByRole('log').getByText('(command 2)').waitFor();
  await run(page, 'heal; settle');
  expect(await page.locator('.log-number').allInnerTexts()).toEqual(['1', '2', '3', '4', '5–6']);
  expect((await page.locator('.playground').boundingBox())?.width).toBe(DESKTOP.width);
  expect(await page.getByRole('heading', { level: 1 }).allInnerTexts()).toEqual(['Playground']);
  await button(page, 'Close playground').click();
  await page.getByRole('heading', { level: 1, name: 'CAP in an hour' }).waitFor();
  await page.goBack();
  await page.getByRole('log').getByText('(command 2)').waitFor();
});

it('enlarges the side panel and returns, by button and by history, without answering the question', async () => {
  const page = await openScene('#2');
  await run(page, 'crash b');
  await button(page, 'Enlarge into the playground').click();
  await page.waitForURL(/#view=playground$/);
  await page.keyboard.press('1');
  await run(page, 'restart b');
  await page.goBack();
  await page.getByRole('main').getByRole('button', { name: 'Show the answer' }).waitFor();
  expect(await page.getByRole('log').innerText()).toMatch(/crash b.*restart b/s);
  await page.goForward();
  await button(page, 'Close playground').waitFor();
  await page.reload();
  await page.locator('.playground').getByRole('log').getByText('restart b').waitFor();
  await button(page, 'Close playground').click();
  await page.waitForURL(/#cap-60\/etcd$/);
});

it.each([LAPTOP, PHONE])(
  'gives a diagram room at $width px, keeps its headings in view, and opens it at full size',
  async (viewport) => {
    const page = await openScene('#2', viewport);
    await run(page, 'crash a; wait 3s; diagram');
    const log = page.getByRole('log');
    await button(page, 'Show the cluster').waitFor();
    const scrollingArea = viewport === PHONE ? page.locator('.cluster-panel-body') : log;
    const { y, height } = await scrollingArea.boundingBox();
    expect(height).toBeGreaterThan(300);
    await scrollingArea.evaluate((element) => element.scrollBy(0, 300));
    await expect.poll(async () => Math.abs((await log.locator('.figure-heading').boundingBox()).y - y)).toBeLessThan(1);
    expect(await log.locator('.figure-heading').textContent()).not.toContain('★');

    await button(page, /^Full size/).click();
    expect((await page.getByRole('dialog').boundingBox())?.height).toBeGreaterThan(viewport.height * 0.9);
    expect(await seriousFindings(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await button(page, 'Show the cluster').click();
    await page.locator('.cluster-panel .cluster-figure').waitFor();
  },
);

it.each(sampleOf([LAPTOP, PHONE]))('shows a short answer whole at $width px', async (viewport) => {
  const page = await openScene('#pods', viewport);
  await run(page, 'wait 5s; get pods @cp2');
  const [log, entry] = [await page.getByRole('log').boundingBox(), await page.locator('.log-entry').boundingBox()];
  expect(log.height).toBeGreaterThanOrEqual(Math.floor(entry.height));
});

it('suggests the views first, shows the rest on request, and suggests nothing from another scene', async () => {
  const page = await openScene('#2', LAPTOP);
  expect((await suggestions(page).allInnerTexts()).slice(0, 3)).toEqual(['play', 'why', 'show']);
  await button(page, 'More').click();
  const hidden = await page.locator('.command-buttons').evaluate((list) => list.scrollHeight - list.clientHeight);
  expect(hidden).toBe(0);
  await button(page, 'Contents').click();
  await page.getByRole('link', { name: 'Exercise: choose the levels' }).click();
  await page.getByRole('heading', { name: 'Configure the price list' }).waitFor();
  expect(await suggestions(page).allInnerTexts()).toEqual(['use etcd', 'use cassandra', 'use postgresql', 'help']);
});

it.each(['#6', '#1.5'])('opens scene 6 of a talk at %s', async (hash) => {
  const page = await openScene(hash);
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe('6 A PostgreSQL failover');
  expect(await page.locator('#static [id="cap-60/failover"] h3').textContent()).toBe('6 A PostgreSQL failover');
});

it("keeps an example's results in one column", async () => {
  const page = await openScene('#pods');
  const edges = await page
    .locator('.example-result:not(:empty)')
    .evaluateAll((cells) => cells.map(({ offsetLeft }) => offsetLeft));
  expect(edges.length).toBeGreaterThan(1);
  expect(new Set(edges).size).toBe(1);
});

it('isolates, undoes and redoes one click at a time, but undoes a typed settle alone', async () => {
  const page = await openPage(`${await exportPage('cap-60')}#run=use+etcd;partition+a+b`);
  const sides = () =>
    page.locator('.node-button').evaluateAll((nodes) => nodes.map(({ title }) => /side \d/.exec(title)?.[0]));
  const expectSides = (count: number) => expect.poll(async () => new Set(await sides()).size).toBe(count);
  await page.locator('.log-command', { hasText: 'partition a b' }).waitFor();
  await expectSides(2);
  await pickFromNodeMenu(page, 'a', 'Isolate');
  await page.locator('.log-command', { hasText: 'cut a; settle; play' }).waitFor();
  await page.getByRole('slider').waitFor();
  await page.keyboard.press('Escape');
  await expectSides(3);
  await run(page, 'undo');
  await expectSides(2);
  await run(page, 'redo');
  await expectSides(3);

  await run(page, 'heal; settle');
  await run(page, 'undo');
  await expect.poll(() => page.locator('.log-entry:last-child').innerText()).toMatch(/undid.*settle/);
  await expectSides(1);
  await run(page, 'undo');
  await expectSides(3);
  await run(page, 'undo');
  await expectSides(2);
});
