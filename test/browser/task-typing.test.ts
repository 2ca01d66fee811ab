import { describe, expect, test } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { DESKTOP, exportChapter, nodeButton, openPage, PHONE } from './harness.ts';

// Keys go to whatever has the focus. `fill()` would set the focus itself, and so hide these faults.

const NARROW = { width: 760, height: 800 };

const TASK = `# Lesson

## Task

~~~cap
use postgresql a b; set x 1; settle
~~~

**Try it:** \`read\` x at the standby.

~~~cap try
read x@b
expect 1
# hint: The standby is b.
~~~

The standby has it.

## Next

The end.
`;

const EXERCISE = `# Lesson

## Exercise

~~~exercise
kind: do
slug: stale
title: A stale read
question: Make a read stale.
setup: use postgresql a b; set x 1; settle
goal: expect some read stale
hints: [Partition the standby.]
solution: partition b; set x 2; read x@b
~~~
`;

const button = (page, name) => page.getByRole('button', { name, exact: true });
const lineOf = (page) => page.locator('.sandbox textarea').inputValue();
const clickTitle = (page) => page.getByRole('main').getByRole('heading', { level: 1 }).click();
const listCommands = async (page) =>
  (await page.locator('.log-command').allTextContents()).map((text) => text.replace(/^\W*\d*\s*/, ''));

async function openTask(options = {}, lesson = TASK) {
  const page = await openPage(`${await exportChapter(lesson)}#1.1`, { viewport: DESKTOP, ...options });
  if (lesson === TASK) await page.locator('.next-step .primary').click();
  await button(page, 'Hint').waitFor();
  return page;
}

const isStillOpen = (page) => button(page, 'Hint').isVisible();

describe.each([
  ['task', TASK, [DESKTOP, NARROW]],
  ['exercise', EXERCISE, [NARROW, DESKTOP]],
])('at an open %s', (_, lesson, viewports) => {
  test.each(sampleOf(viewports))('a command arrives whole at a width of $width', async (viewport) => {
    const page = await openTask({ viewport }, lesson);
    const closeGlossary = async () => {
      await page.getByRole('banner').getByRole('button', { name: 'Glossary' }).click();
      await page.getByRole('dialog').waitFor();
      await page.keyboard.press('Escape');
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    for (const [line, moveFocus] of [
      ['set y 2.5', async () => {}],
      ['begin', () => button(page, 'Hint').click()],
      ['rollback', () => clickTitle(page)],
      ['ben: set y B', closeGlossary],
      ['Bo: read y', () => clickTitle(page)],
      ['b1: read y', () => button(page, 'Hint').focus()],
    ]) {
      await moveFocus();
      await page.keyboard.type(line);
      expect(await lineOf(page)).toBe(line);
      await page.keyboard.press('Enter');
      await expect.poll(async () => (await listCommands(page)).at(-1)).toBe(line);
    }
    expect(await isStillOpen(page)).toBe(true);
  });
});

describe('after a click, a half-typed line', () => {
  test('takes its rest', async () => {
    const page = await openTask();
    for (const [start, rest] of [
      ['set y', ' 2'],
      ['set y 2', '.5'],
      ['read y@', 'b'],
      ['ro', 'llback'],
    ]) {
      await page.keyboard.type(start);
      await button(page, 'Hint').click();
      await page.keyboard.type(`${rest}\n`);
      await expect.poll(async () => (await listCommands(page)).slice(-2)).toEqual(['hint', start + rest]);
    }
  });

  test('takes Backspace, and Enter returns to it without running it or showing the solution', async () => {
    const page = await openTask();
    await page.keyboard.type('read xx');
    await clickTitle(page);
    await page.keyboard.press('Backspace');
    await clickTitle(page);
    await page.keyboard.press('Enter');
    expect(await lineOf(page)).toBe('read x');
    expect(await isStillOpen(page)).toBe(true);
    await page.keyboard.type('@b\n');
    await page.getByText('That is it').first().waitFor();
  });

  test('is not replaced by a stray letter if it was selected, but a placeholder is', async () => {
    const page = await openTask();
    await page.keyboard.type('read x');
    await page.keyboard.press('Control+a');
    await clickTitle(page);
    await page.keyboard.type('j');
    expect(await lineOf(page)).toBe('read xj');

    await page.keyboard.press('Control+a');
    await page.keyboard.press('Backspace');
    await page.getByRole('group', { name: 'Commands to try' }).getByRole('button', { name: /NODE/ }).first().click();
    const pattern = await lineOf(page);
    await clickTitle(page);
    await page.keyboard.type('b');
    expect(await lineOf(page)).toBe(pattern.replace(/[A-Z]{3,}/, 'b'));
  });
});

describe('the prompt does not take', () => {
  test("a clicker's keys", async () => {
    const page = await openTask({ viewport: NARROW });
    await page.keyboard.type('bb..BBb');
    expect(await lineOf(page)).toBe('');
    expect(await button(page, 'Cluster and prompt').getAttribute('aria-expanded')).toBe('false');
    await expect
      .poll(async () => {
        await page.keyboard.press('PageDown');
        return isStillOpen(page);
      })
      .toBe(false);
  });

  test("the browser's Alt shortcuts", async () => {
    const page = await openTask({ viewport: NARROW });
    await page.keyboard.press('Alt+d');
    expect(await button(page, 'Cluster and prompt').getAttribute('aria-expanded')).toBe('false');
  });

  test('Enter if it holds only the number of a choice', async () => {
    const page = await openTask();
    await page.keyboard.type('2');
    await clickTitle(page);
    expect(await lineOf(page)).toBe('2');
    await page.keyboard.press('Enter');
    await expect.poll(() => isStillOpen(page)).toBe(false);
  });

  test('Space on a button that Tab has reached, even with a half-typed line', async () => {
    const page = await openTask();
    await page.keyboard.type('read');
    await button(page, 'Start over').click();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Space');
    await page.getByText('The standby is b.').first().waitFor();
    expect(await lineOf(page)).toBe('read');
  });

  test("any part of a line that was typed in a node's menu", async () => {
    const page = await openTask();
    await nodeButton(page, 'a').click();
    await page.keyboard.type('ana:');
    expect(await page.getByRole('menu').isVisible()).toBe(true);
    await page.keyboard.type(' heal');
    expect(await lineOf(page)).toBe('');
    await page.keyboard.press('Escape');
    await page.keyboard.type('show');
    expect(await lineOf(page)).toBe('show');
  });

  test("typing in a dialog's field", async () => {
    const page = await openTask();
    await page.getByRole('banner').getByRole('button', { name: 'Search' }).click();
    await page.keyboard.type('backup');
    expect(await page.getByRole('dialog').locator('input').inputValue()).toBe('backup');
    expect(await lineOf(page)).toBe('');
  });

  test.each([
    ['solved', 'read x@b\n'],
    ['revealed', '\n'],
  ])('letters once the task is %s', async (_, keys) => {
    const page = await openTask();
    await clickTitle(page);
    await page.keyboard.type(keys);
    await button(page, 'Hint').waitFor({ state: 'detached' });
    await clickTitle(page);
    await page.keyboard.type('show');
    expect(await lineOf(page)).toBe('');
  });

  test("the focus after a tap, which would open a phone's keyboard", async () => {
    const page = await openTask({ viewport: PHONE, hasTouch: true });
    await button(page, 'Hint').tap();
    await page.getByText('The standby is b.').first().waitFor();
    expect(await page.evaluate(() => document.activeElement?.matches('textarea'))).toBe(false);
  });
});
