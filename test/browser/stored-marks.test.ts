import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, inject, test } from 'vitest';
import { ESSAY, GUESS, QUIZ } from '../harness/edited-lesson.ts';
import { exportChapter, exportPage, openPage, SMALL_PHONE, waitUntilReady } from './harness.ts';

// A question shows the mark that is stored, even where this visit's state differs.

const LESSON = `# Marks\n\n${GUESS}\n${QUIZ}\n${ESSAY}`;

const main = (page: Page) => page.getByRole('main');
const choose = (page: Page, hasText: RegExp) => page.locator('.choice:enabled', { hasText }).press('Enter');

async function reloadAt(page: Page, scene?: string): Promise<void> {
  if (scene !== undefined) await page.evaluate((hash) => Object.assign(location, { hash }).hash, scene);
  await page.reload();
  await waitUntilReady(page);
}

test('an answer after a command is still called unscored after a reload', async () => {
  const page = await openPage(await exportChapter(LESSON));
  await page.getByRole('textbox', { name: 'Command', exact: true }).fill('show');
  await page.keyboard.press('Enter');
  await page.locator('.log-entry').waitFor();
  await choose(page, /unknown/);
  await reloadAt(page);
  await main(page).getByText('Your answer is not scored').waitFor();
});

describe.each([
  ['isolated', /old/, /unknown/],
  ['majority', /all of them/, /any two/],
])('on a second visit to "%s"', (scene, wrong, right) => {
  test('the first answer is named above the choices, and after a right one', async () => {
    const page = await openPage(`${await exportChapter(LESSON)}#${scene}`, SMALL_PHONE);
    await choose(page, wrong);
    await main(page).getByText('✗').filter({ visible: true }).first().waitFor();
    expect(await main(page).innerText()).not.toContain('first answer');
    await reloadAt(page, 'essay');
    await page.goBack();

    await page.locator('.choice:enabled').first().waitFor();
    // Both are measured at once, because the page may still be scrolling.
    const distance = await main(page)
      .getByText('You answered this before')
      .evaluate(
        (note) => document.querySelector('.choice:enabled').getBoundingClientRect().y - note.getBoundingClientRect().y,
      );
    expect(distance).toBeGreaterThan(0);
    expect(distance).toBeLessThan(100);
    await choose(page, right);
    await main(page).getByText('Your first answer stays, and counts as wrong').waitFor();
  });
});

test.each([
  [/any two/, 'You got this right when it was repeated'],
  [/all of them/, 'You have not got this right yet'],
])("a question that the next chapter's end repeats shows its mark after a reload (%s)", async (choice, note) => {
  const folder = mkdtempSync(join(inject('exportDirectory'), 'book-'));
  writeFileSync(join(folder, '1-first.md'), `# First\n\n${QUIZ}`);
  writeFileSync(join(folder, '2-second.md'), '# Second\n\n## End\n\nThat is all.');
  const page = await openPage(`${await exportPage(folder)}#size`);
  const goOn = () => page.locator('.next-step .primary').press('Enter');
  await choose(page, /all of them/);
  await reloadAt(page, 'end');
  await goOn();
  await choose(page, choice);
  expect(await main(page).innerText()).not.toContain(note);
  await goOn();
  await reloadAt(page);
  await main(page).getByText(note).waitFor();
});
