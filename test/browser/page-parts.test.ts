import type { Locator, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { exportChapter, exportPage, openPage, PHONE } from './harness.ts';

const openAt = async (place: string): Promise<Page> => openPage(`${await exportPage()}#${place}`);
const button = (scope: Page | Locator, name: string): Locator => scope.getByRole('button', { name, exact: true });
const feedback = (page: Page, correct: boolean): Promise<string> =>
  page.locator(`.feedback[data-correct=${correct}]`).innerText();

test('a line answers a prediction, the result is announced, and the next Enter runs the next example', async () => {
  const page = await openAt('whom-do-i-ask');
  await button(page, 'an error').scrollIntoViewIfNeeded();
  await page.keyboard.type('1\n');
  expect(await feedback(page, false)).toContain("Correct answer: the seat is Ana's");
  expect(await page.locator('.scene-page [aria-live]').textContent()).toContain('Your answer: the seat is free');
  await button(page.getByRole('main'), "Show the book's way").scrollIntoViewIfNeeded();
  await page.keyboard.press('Enter');
  await page.locator('[data-next=scene]').waitFor();
  expect(await page.locator('.example-result').last().innerText()).toContain('ana');
});

test('on a phone, Enter scrolls through unread text before it turns the page', async () => {
  const text = 'A paragraph.\n\n'.repeat(60);
  const page = await openPage(await exportChapter(`# Long\n\n## First\n\n${text}## Second\n\nThe end.\n`), {
    viewport: PHONE,
  });
  await page.keyboard.press('Enter');
  expect(await page.evaluate('scrollY')).toBeGreaterThan(PHONE.height / 2);
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toContain('First');
});

test('"Try it from here" starts a sandbox at an earlier example', async () => {
  const chapter = '# Two\n\n## Writes\n\n```cap\nuse etcd; set x earlier\n```\n\nThen:\n\n```cap\nset x later\n```\n';
  const page = await openPage(await exportChapter(chapter), { viewport: PHONE });
  await button(page.getByRole('main'), 'Run').click();
  await button(page, 'Try it from here').waitFor();
  await button(page.getByRole('main'), 'Run').click();
  await page.locator('[data-next=chapter]').waitFor();
  await button(page, 'Try it from here').first().click();
  await page.locator('textarea:focus').waitFor();
  await page.keyboard.type('read x\n');
  await expect.poll(() => page.getByRole('log').innerText(), { timeout: 30_000 }).toContain('earlier');
});

test('a design puzzle can be retried with the keyboard alone', async () => {
  const page = await openAt('one-may-die');
  await button(page.getByRole('group', { name: 'write', exact: true }), 'one').press('Enter');
  await page.keyboard.press('Enter');
  expect(await feedback(page, false)).toContain('Start over to try again.');
  await page.keyboard.type('2 2\n');
  expect(await feedback(page, true)).toBe('✓ Correct.');
  expect(await page.getByRole('main').getByRole('button', { pressed: true, name: 'quorum' }).count()).toBe(2);
});

test('a written answer that looks like a command is kept as the answer', async () => {
  const page = await openAt('one-seat/reply');
  const field = page.getByRole('textbox', { name: 'Your answer' });
  await field.pressSequentially('find 1 quorum');
  await field.press('Control+Enter');
  expect(await page.locator('.exercise-card').innerText()).toContain('What is a quorum?');
  await page.keyboard.type('2\n');
  expect(await page.getByRole('main').getByRole('checkbox').nth(1).isChecked()).toBe(true);
  expect(await field.inputValue()).toBe('find 1 quorum');
});

test('prose shows HTML as its text and links only to the web and to fragments', async () => {
  const prose =
    '<b>raw</b> &lt; [a](javascript:void(0)) [b](other.md) [c](#text) ![map](map.png) `&lt;`<!-- hidden -->';
  const page = await openPage(await exportChapter(`# Prose\n\n## Text\n\n${prose}\n`));
  const part = page.locator('[data-kind=text]');
  expect(await part.innerText()).toBe('raw < a b c [picture: map] &lt;');
  expect(await part.locator('a, b, img').allInnerTexts()).toEqual(['c']);
});

test('on a phone, an exercise stays visible above the panel that shows its hint', async () => {
  const page = await openPage(`${await exportPage()}#two-receipts`, { viewport: PHONE });
  await button(page.getByRole('main'), 'Hint').click();
  await page.getByRole('log').getByText('What must happen before Ana buys').waitFor();
  await expect
    .poll(async () => (await page.locator('.exercise-card').boundingBox())?.y, { timeout: 10_000 })
    .toBeLessThan(100);
});
