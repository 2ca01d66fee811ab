import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { WEEK_1 } from '../harness/edited-lesson.ts';
import { DEVICES, exportChapter, exportPage, openPage, SMALL_PHONE, waitUntilReady } from './harness.ts';

const prompt = (page: Page) => page.getByRole('textbox', { name: 'Command', exact: true });
const heading = (page: Page, name: string) => page.getByRole('heading', { level: 1, name });

describe.each(DEVICES)('on %s', (_, device) => {
  it('a section that was looked up still asks its question', async () => {
    const url = await exportPage();
    const page = await openPage(`${url}#1.1`, device);
    await page.getByRole('banner').getByRole('button', { name: 'Search' }).click();
    await page.keyboard.type('fourth node');
    await page.getByRole('dialog').getByText('Adding a fourth node').first().click();
    await heading(page, 'Adding a fourth node').waitFor();
    await page.goBack();
    await heading(page, 'A healthy cluster').waitFor();

    await page.evaluate('location.hash = "1.8"');
    await page.locator('.choice:enabled').first().waitFor();
    await page.reload();
    await waitUntilReady(page);
    await page.locator('.choice:enabled').first().waitFor();
    expect(await page.getByRole('main').innerText()).not.toContain('Correct answer');
  });

  it('Back to the landing page leaves the bookmark where it was', async () => {
    const page = await openPage(await exportPage(), device);
    await page.getByRole('link', { name: 'Start reading' }).click();
    for (const [number, title] of [
      ['1.1', 'A healthy cluster'],
      ['1.3', 'The same partition in Cassandra'],
    ]) {
      await page.evaluate(`location.hash = "${number}"`);
      await heading(page, title).waitFor();
    }
    while (page.url().includes('#')) await page.goBack();
    await page.getByRole('link', { name: 'Continue at 1.3' }).waitFor();
    await page.reload();
    await page.getByRole('link', { name: 'Continue at 1.3' }).waitFor();
  });

  it('the address of a page that has just opened resumes from the bookmark', async () => {
    const page = await openPage(await exportChapter(WEEK_1.replace('## Isolated', 'Welcome.\n\n## Isolated')), device);
    const link = page.url();
    expect(link).toMatch(/\/start$/);
    await page.evaluate('location.hash = "isolated"');
    await page.locator('.choice:enabled').first().press('Enter');
    await page.getByRole('button', { name: /^Continue|^Next/ }).waitFor();
    if (device === SMALL_PHONE) await page.getByRole('button', { name: 'Cluster and prompt' }).click();
    await prompt(page).pressSequentially('set x mine\n');
    await page.locator('.log-command', { hasText: 'set x mine' }).waitFor();

    const later = await page.context().newPage();
    await later.goto(link);
    await waitUntilReady(later);
    expect(later.url()).toMatch(/\/isolated$/);
    await later.locator('.log-command', { hasText: 'set x mine' }).waitFor({ state: 'attached' });
  });

  it('a wrong diagnosis shows its verdict, and only that as the mistake', async () => {
    const page = await openPage(`${await exportPage()}#lag-diagnosis`, device);
    if (device === SMALL_PHONE) await page.getByRole('button', { name: 'Go to the prompt' }).click();
    await prompt(page).fill('set x 1 synchronous_commit=local');
    await page.keyboard.press('Enter');
    await page.getByRole('log').getByText('acknowledged').first().waitFor();
    await page.getByRole('button', { name: 'replay on b is paused' }).press('Enter');
    await page.getByText('if you were right').waitFor();

    const mistake = page.locator('.feedback[data-correct=false]');
    expect(await mistake.innerText()).toMatch(/^✗ Your answer: replay on b is paused\s+Correct answer: [^\n]*$/);
    const isUncovered = (element: Element) => {
      const { left, top } = element.getBoundingClientRect();
      return [5, 40].every((down) => element.contains(document.elementFromPoint(left + 20, top + down)));
    };
    await expect.poll(() => mistake.evaluate(isUncovered)).toBe(true);
  });

  it('a link opens the player only if it ends in play', async () => {
    const url = `${await exportPage('split')}#run=use+etcd;set+x+1;cut+a+c;settle;play`;
    const page = await openPage(`${url};heal;read+x@c`, device);
    await page.locator('.log-command', { hasText: 'read x@c' }).waitFor();
    expect(await page.locator('.player').count()).toBe(0);
    await page.goto(url);
    await page.locator('.player').waitFor();
  });
});

it('a second tap on Submit answer ticks no key point, but a later one does', async () => {
  const page = await openPage(`${await exportPage()}#1.10.1`, SMALL_PHONE);
  await page.getByLabel('Your answer').fill('c could not reach the others.');
  const submit = page.getByRole('button', { name: 'Submit answer' });
  await submit.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await submit.boundingBox();
  const spot = [x + width / 2, y + height / 2] as const;
  // Each tap carries its own time, so that a busy machine cannot stretch the pause between them.
  const input = await page.context().newCDPSession(page);
  const start = Date.now() / 1000;
  async function tapAt(seconds: number): Promise<void> {
    const timestamp = start + seconds;
    await input.send('Input.dispatchTouchEvent', {
      type: 'touchStart',
      touchPoints: [{ x: spot[0], y: spot[1] }],
      timestamp,
    });
    await input.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [], timestamp });
  }
  await tapAt(0);
  const point = page.locator('.answer-points label').first();
  await point.evaluate((label, y) => window.scrollBy(0, label.getBoundingClientRect().top + 15 - y), spot[1]);
  await tapAt(1);
  await page.waitForTimeout(500);
  expect(await point.getByRole('checkbox').isChecked()).toBe(false);
  await tapAt(3);
  await expect.poll(() => point.getByRole('checkbox').isChecked()).toBe(true);
});

it('Back from a look ahead returns the bookmark, with its command', async () => {
  const page = await openPage(`${await exportPage()}#1.1`);
  await page.getByRole('textbox', { name: 'Command', exact: true }).fill('set x mine');
  await page.keyboard.press('Enter');
  const command = page.locator('.log-command', { hasText: 'set x mine' });
  await command.waitFor();
  await page.evaluate('location.hash = "1.3"');
  await heading(page, 'The same partition in Cassandra').waitFor();
  await page.goBack();
  await command.waitFor();
  await page.reload();
  await command.waitFor();
});

it('Back to the landing page leaves the bookmark at an unfinished attempt on the way', async () => {
  const page = await openPage(await exportPage());
  await page.evaluate('location.hash = "4.3.1"');
  await page.getByRole('button', { name: 'Hint' }).first().waitFor();
  await prompt(page).fill('wait 1s');
  await page.keyboard.press('Enter');
  const command = page.locator('.log-command', { hasText: 'wait 1s' });
  await command.waitFor();
  await page.evaluate('location.hash = "1.3"');
  await heading(page, 'The same partition in Cassandra').waitFor();
  await page.goBack();
  await command.waitFor();
  await page.goBack();
  await page.getByRole('link', { name: 'Continue at 4.3' }).waitFor();
});
