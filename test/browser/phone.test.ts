import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { exportPage, openPage } from './harness.ts';
import { SOLUTIONS } from './level-solutions.ts';
import { findLayoutFaults } from './stage-geometry.ts';

/** The room that a browser's bars leave on a common phone and on a small one. */
const SIZES = [
  { width: 390, height: 664 },
  { width: 360, height: 560 },
];
const TESTED_SIZES = sampleOf(SIZES.toReversed());
const WITH_KEYBOARD = { width: 390, height: 350 };
/** The height of a command and the first line of its answer. */
const ANSWER_START = 45;

const prompt = (page: Page) => page.getByRole('textbox', { name: 'Command' });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const answer = (page: Page) => page.locator('.log-entry:has(.log-command)').last();

async function run(page: Page, command: string): Promise<void> {
  await prompt(page).fill(command);
  await page.keyboard.press('Enter');
  await answer(page).locator('.log-command', { hasText: command }).waitFor({ state: 'attached' });
}

/** Expects the part, or its first `height` pixels, to be neither scrolled away nor covered. */
async function expectInView(part: Locator, height = Number.POSITIVE_INFINITY): Promise<void> {
  const isInView = () =>
    part.evaluate((element, limit) => {
      const box = element.getBoundingClientRect();
      const edges = [box.top + 2, box.top + Math.min(box.height, limit) - 2];
      return edges.every((y) => element.contains(document.elementFromPoint(box.left + box.width / 2, y)));
    }, height);
  await expect.poll(isInView, { message: `${await part.page().title()}: ${part}` }).toBe(true);
}

/** The parts that cut off their content, or have a scroll bar of their own. */
const clippedParts = (page: Page) =>
  page
    .locator('html:has(.level), .level-goal, .exercise-card, .command-log, .cluster-panel-figure')
    .evaluateAll((parts) =>
      parts
        .filter((part) => part.scrollHeight > part.clientHeight + 1 || part.scrollWidth > part.clientWidth + 1)
        .map((part) => part.className || 'page'),
    );

async function expectWholeHint(page: Page): Promise<void> {
  await button(page, 'Hint').click();
  await answer(page).locator('.log-remark').waitFor();
  await expectInView(answer(page));
  expect(await clippedParts(page)).toEqual([]);
}

async function expectAnswerAboveKeyboard(page: Page, command: string): Promise<void> {
  const size = page.viewportSize();
  await page.setViewportSize(WITH_KEYBOARD);
  await run(page, command);
  await expectInView(prompt(page));
  await expectInView(answer(page), ANSWER_START);
  expect(await clippedParts(page)).toEqual([]);
  await page.setViewportSize(size);
}

it.each(TESTED_SIZES)(
  'shows the goal, hints and answers of every level at $width by $height',
  { timeout: 600_000 },
  async (viewport) => {
    const page = await openPage(await exportPage('levels'), { viewport });
    for (const [i, commands] of SOLUTIONS.entries()) {
      await page.getByRole('heading', { level: 1, name: new RegExp(`^Level ${i + 1} `) }).waitFor();
      await page.locator('.cluster-node').first().waitFor();
      await expectInView(page.locator('.level-goal'));
      await expectWholeHint(page);
      await expectInView(page.locator('.part-actions'));
      await expectWholeHint(page);
      for (const command of commands) await run(page, command);
      await expectInView(page.getByText('✓ Solved.'));
      await expectInView(page.locator('.next-step button'));
      await expectInView(answer(page));
      await expectAnswerAboveKeyboard(page, 'why');
      await page.keyboard.press('Enter');
    }
    await page.getByText('Congratulations').waitFor();
  },
);

it("keeps a level's goal in view when the window changes size after the level opens", async () => {
  const page = await openPage(`${await exportPage('levels')}#11`, { viewport: SIZES[0] });
  await page.locator('.cluster-node').first().waitFor();
  for (const size of [SIZES[1], { width: 360, height: 480 }]) {
    await page.setViewportSize(size);
    await expectInView(page.locator('.level-goal'));
  }
});

it.each(TESTED_SIZES)(
  'keeps an exercise of the book in view above the prompt at $width by $height',
  async (viewport) => {
    const page = await openPage(`${await exportPage()}#eight-left`, { viewport });
    await expectWholeHint(page);
    await expectInView(page.locator('.exercise-card .checklist'));
    await expectInView(page.locator('.exercise-card .part-actions'));
    for (const command of ['read left', 'why', 'show']) await expectAnswerAboveKeyboard(page, command);
  },
);

it.each(TESTED_SIZES)("shows a workshop's hint and answers at $width by $height", async (viewport) => {
  const page = await openPage(`${await exportPage('cap-60')}#exercise`, { viewport });
  while ((await button(page, 'Hint').count()) === 0) await page.locator('.next-step button').click();
  await expectWholeHint(page);
  await expectAnswerAboveKeyboard(page, 'hint');
});

it('gives the room of an empty diagram to the exercise', async () => {
  const page = await openPage(`${await exportPage()}#one-may-die`, { viewport: SIZES[1] });
  await expectWholeHint(page);
  await expectInView(page.locator('.exercise-card .checklist'));
  await expectInView(page.locator('.exercise-card .part-actions'));
});

it.each(sampleOf(['1.1', '1.3', '1.6', '4.1', '6.3', '7.2']))(
  'leaves the result and the verdict in view after an answer in %s',
  async (section) => {
    const page = await openPage(`${await exportPage()}#${section}`, { viewport: SIZES[0] });
    await page.locator('.choice, .next-step button').first().waitFor();
    while ((await page.locator('[data-kind=run] .choice').count()) === 0)
      await page.locator('.next-step button').first().click();
    await page.locator('.choice').last().click();
    await expectInView(page.locator('.feedback-verdict').last());
    await expectInView(page.locator('[data-asked=true] .example-result > div').last());
  },
);

it("shows a question's hint that is opened at the foot of the window", async () => {
  const page = await openPage(`${await exportPage('cap-60')}#cassandra`, { viewport: SIZES[1] });
  const hint = page.locator('.prediction-hint');
  await hint.waitFor();
  // A key ends the page's own scrolling, as a touch would.
  await page.keyboard.press('Shift');
  await hint.evaluate((element) => element.scrollIntoView({ block: 'end' }));
  await hint.locator('summary').click();
  await expectInView(hint.locator('.markdown'));
});

it.each(TESTED_SIZES)('unfolds earlier output, and gives a replay the room at $width by $height', async (viewport) => {
  const page = await openPage(`${await exportPage('levels')}#2`, { viewport });
  const shown = () => page.locator('.log-command:visible').count();
  for (const command of ['partition c', 'set x fig']) await run(page, command);
  expect(await shown()).toBe(1);
  await button(page, 'Earlier output').click();
  expect(await shown()).toBe(2);
  expect(await seriousFindings(page)).toEqual([]);
  await run(page, 'read x');
  expect(await shown()).toBe(1);
  await run(page, 'play');
  await expect.poll(() => findLayoutFaults(page)).toEqual([]);
});
