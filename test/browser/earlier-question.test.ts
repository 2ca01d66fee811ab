import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { ESSAY, GUESS } from '../harness/edited-lesson.ts';
import { DEVICES, exportChapter, openPage, waitUntilReady } from './harness.ts';

/** A written question with key points, and a prediction in the same section. */
const LESSON = `# Later

${ESSAY.replace('model:', 'points: [a majority, no stale read]\nmodel:')}
${GUESS.replace('## Isolated', '')}`;

const box = (page: Page) => page.getByLabel('Your answer');
const ticks = (page: Page) =>
  page.getByRole('checkbox').evaluateAll((boxes: HTMLInputElement[]) => boxes.map(({ checked }) => checked));
const expectOpenPrediction = (page: Page) => expect.poll(() => page.locator('.choice:enabled').count()).toBe(2);

describe.each(DEVICES)('a written question that was put off, on %s', (_, device) => {
  async function putOff(): Promise<Page> {
    const page = await openPage(`${await exportChapter(LESSON)}#why`, device);
    await box(page).pressSequentially('\n\n');
    await expectOpenPrediction(page);
    return page;
  }

  it('takes its own ticks, also after a reload', async () => {
    const page = await putOff();
    await box(page).fill('It lacks a majority.');
    await page.keyboard.press('Control+Enter');
    await page.getByLabel('no stale read').press('Space');
    await expect.poll(() => ticks(page)).toEqual([false, true]);

    await page.reload();
    await waitUntilReady(page);
    await page.getByLabel('a majority', { exact: true }).check();
    expect(await ticks(page)).toEqual([true, true]);
    await page.getByRole('button', { name: 'None of them' }).press('Enter');
    await expect.poll(() => ticks(page)).toEqual([false, false]);
    await expectOpenPrediction(page);
  });

  it('keeps its keys from the prediction below it', async () => {
    const page = await putOff();
    // A key may only scroll at first, so two would not always be enough to pass the prediction.
    const pressOften = async (key: string): Promise<void> => {
      for (let i = 0; i < 6; i++) await page.keyboard.press(key);
      await expectOpenPrediction(page);
    };
    await box(page).focus();
    await pressOften('Enter');

    await box(page).fill('It lacks a majority.');
    await page.keyboard.press('Control+Enter');
    await page.getByRole('button', { name: 'Update answer' }).waitFor();
    await pressOften('Enter');
    await box(page).focus();
    await pressOften('Control+Enter');
    await page.getByLabel('no stale read').focus();
    await pressOften('Enter');
    expect(await page.evaluate(() => Object.values(localStorage).join())).not.toContain('"sawSolution": true');
  });

  it('leaves the keyboard to the prediction when the page moves on', async () => {
    const page = await putOff();
    await expect.poll(() => page.evaluate(() => document.activeElement.getAttribute('data-kind'))).toBe('run');
  });
});
