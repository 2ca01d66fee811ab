import { expect, test } from 'vitest';
import { DESIGN_SCENE, exportChapter, openPage, waitUntilReady } from './harness.ts';

const LESSON = `# Feedback

## Example

~~~cap
use postgresql; set sale open
~~~

## Failover

~~~exercise
kind: break
slug: lose
title: Lose a sale
question: Lose an acknowledged write.
setup: use postgresql; set sale open; settle
goal: expect stale
solution: partition a; set sale paid; crash a; heal; promote b; read sale@b
near:
  - commands: set sale paid; settle; crash a; promote b; read sale@b
    when: expect paid
    feedback: The standby had received the write before the primary crashed, so nothing was lost. Keep it from b.
~~~

${DESIGN_SCENE}
`;

test('feedback does not cover the result that it is about', async () => {
  const page = await openPage(`${await exportChapter(LESSON)}#failover`, { viewport: { width: 1280, height: 800 } });
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  for (const line of ['set sale paid', 'settle', 'crash a', 'promote b', 'read sale@b']) {
    await prompt.fill(line);
    await prompt.press('Enter');
  }
  await page.locator('.log-advice', { hasText: 'nothing was lost' }).waitFor();
  const result = page.locator('.log-entry', { hasText: 'read sale@b' }).locator('.output').first();
  const isUncovered = () =>
    result.evaluate((element) => {
      const { left, top, bottom } = element.getBoundingClientRect();
      return [top + 3, bottom - 3].every((y) => element.contains(document.elementFromPoint(left + 20, y)));
    });
  await expect.poll(isUncovered).toBe(true);
});

test('the button of a pattern with an optional argument puts it in the prompt without brackets', async () => {
  const page = await openPage(`${await exportChapter(LESSON)}#failover`);
  await page.getByRole('button', { name: 'heal [NODE]' }).press('Enter');
  await page.keyboard.type('b');
  expect(await page.getByRole('textbox', { name: 'Command', exact: true }).inputValue()).toBe('heal b');
});

test('a solution that the reader asked for is not called correct, even after a reload', async () => {
  const page = await openPage(`${await exportChapter(LESSON)}#design`);
  await page.getByRole('button', { name: 'Solution' }).click();
  expect(await page.locator('.feedback').innerText()).toBe('This is one solution.');
  await page.reload();
  await waitUntilReady(page);
  expect(await page.locator('.feedback').innerText()).toBe('This is one solution.');
});
