import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { isReleaseRun, sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import {
  exportChapter,
  exportPage,
  LAPTOP,
  openPage,
  PHONE,
  pickFromNodeMenu,
  SMALL_PHONE,
  waitUntilReady,
} from './harness.ts';
import { SOLUTIONS } from './level-solutions.ts';

const WIDE = { width: 1366, height: 768 };
/** axe-core is slow, and the levels share their markup. */
const AUDIT_EVERY = isReleaseRun ? 3 : 8;

const level = (title: string, value: string): string => `## ${title}

~~~exercise
kind: do
slug: ${value}
title: ${title}
setup: use cassandra; set x apple; settle
question: Write ${value} with ~set KEY VALUE~.
goal: expect x@a = ${value}
solution: set x ${value}
hints: [The key is x.]
lesson: A write replaces the value.
~~~
`;
const HOSTED =
  `---\ntitle: Fruit\nlayout: levels\n---\n\n${level('Pear', 'pear')}\n${level('Plum', 'plum')}\n## Finish\n\nWell done.\n`.replaceAll(
    '~',
    '`',
  );

const title = (page: Page, name: string | RegExp): Locator => page.getByRole('heading', { level: 1, name });
const prompt = (page: Page): Locator => page.getByRole('textbox', { name: 'Command' });

/** The parts of a level that would need scrolling. */
const clippedParts = (page: Page): Promise<string[]> =>
  page.evaluate(`[document.documentElement, ...document.querySelectorAll('.level-goal, .level .cluster-panel-figure')]
    .filter((part) => part.scrollHeight > part.clientHeight + 1 || part.scrollWidth > part.clientWidth + 1)
    .map((part) => part.className || 'page')`);

// phone.test.ts also solves every level on a phone.
it.each(sampleOf([WIDE, PHONE]))(
  'solves every level by keyboard alone at $width px',
  { timeout: 600_000 },
  async (viewport) => {
    const page = await openPage(`${await exportPage()}#levels`, { viewport });
    expect(SOLUTIONS.length).toBeGreaterThanOrEqual(12);
    for (const [i, commands] of SOLUTIONS.entries()) {
      const name = `Level ${i + 1} `;
      await title(page, new RegExp(`^${name}`)).waitFor();
      await page.locator('.cluster-node').first().waitFor();
      expect(await page.locator('textarea:focus').count(), name).toBe(1);
      expect.soft(await clippedParts(page), name).toEqual([]);
      if (i === 0) expect(await seriousFindings(page), name).toEqual([]);
      for (const command of commands) await page.keyboard.type(`${command}\n`);
      await page.getByText('✓ Solved.').waitFor();
      for (const part of ['.cluster-stage', '.next-step button'])
        expect(await page.locator(part).isVisible(), name + part).toBe(true);
      expect.soft(await clippedParts(page), `${name}solved`).toEqual([]);
      if (i % AUDIT_EVERY === 0) expect(await seriousFindings(page), name).toEqual([]);
      await page.keyboard.press('Enter');
    }
    await page.getByText('Congratulations').waitFor();
    expect(await page.locator('.level').count()).toBe(0);
  },
);

it.each(sampleOf([PHONE, LAPTOP]))(
  'plays a level from the landing page at $width px, and keeps the result',
  async (viewport) => {
    const page = await openPage(await exportPage(), { viewport });
    await page.getByRole('link', { name: /^Play \w+ short levels/ }).click();
    await title(page, 'Level 1 Replicas').waitFor();
    await page.locator('textarea:focus').waitFor();
    await page.keyboard.type('set x pear\n');
    await page.getByText('✓ Solved.').waitFor();
    await page.getByRole('link', { name: 'A healthy cluster' }).click();
    await title(page, '1.1 A healthy cluster').waitFor();
    await page.goBack();
    await page.reload();
    await waitUntilReady(page);
    await title(page, 'Level 1 Replicas').waitFor();
    await page.getByRole('button', { name: 'Contents' }).click();
    expect(await page.getByRole('navigation', { name: 'Levels' }).innerText()).toMatch(/Replicas\s+✓ solved/);
  },
);

it("gives a host's file the layout, in which only Skip leaves an open level", async () => {
  const page = await openPage(await exportChapter(HOSTED));
  await title(page, 'Level 1 Pear').waitFor();
  await page.keyboard.type('\n\nset x pear\nset x pear\n');
  await page.locator('.log-command').nth(1).waitFor();
  await page.getByRole('button', { name: 'Continue to Level 2' }).click();
  await title(page, 'Level 2 Plum').waitFor();
  await page.locator('textarea:focus').waitFor();
  await page.getByRole('button', { name: 'Hint' }).click();
  await page.getByRole('log').getByText('The key is x.').waitFor();
  await page.keyboard.type('why');
  expect(await prompt(page).inputValue()).toBe('why');
  await page.getByRole('button', { name: 'Skip', exact: true }).click();
  await title(page, 'Finish').waitFor();
  await page.getByRole('button', { name: 'Contents' }).click();
  const map = await page.getByRole('navigation', { name: 'Levels' }).innerText();
  expect(map).toMatch(/Pear\s+✓ solved/);
  expect(map).not.toContain('Open the book');
});

it("a pattern's button and a node's menu fill the prompt, and select the placeholder", async () => {
  const page = await openPage(await exportChapter(HOSTED));
  await page.getByRole('button', { name: 'set KEY VALUE' }).click();
  await page.keyboard.type('x');
  await page.keyboard.press('Tab');
  await page.keyboard.type('fig');
  expect(await prompt(page).inputValue()).toBe('set x fig');
  await pickFromNodeMenu(page, 'b', 'Write here');
  await page.keyboard.type('pear\n');
  await page.getByText('✓ Solved.').waitFor();
  expect(await page.locator('.log-command').allTextContents()).toEqual([expect.stringContaining('set x pear @b')]);
});

it.each(['no-preference', 'reduce'] as const)(
  'plays an operation briefly unless motion is reduced: %s',
  async (reducedMotion) => {
    const page = await openPage(await exportChapter(HOSTED), { reducedMotion });
    await page.locator('.cluster-node').first().waitFor();
    await page.evaluate(`new MutationObserver(() => { window.hasPlayed ||= document.querySelector('.cluster-stage .message') !== null; })
    .observe(document.body, { childList: true, subtree: true })`);
    await page.keyboard.type('set x fig\n');
    await page.locator('.cluster-stage[data-playing=false]', { hasText: 'fig' }).waitFor();
    expect(await page.evaluate('window.hasPlayed')).toBe(reducedMotion !== 'reduce');
    await page.keyboard.type('read x\nset x pear\n');
    await page.getByText('✓ Solved.').waitFor();
    expect(await page.locator('.log-number').allTextContents()).toEqual(['4', '5', '6']);
    expect(await page.locator('textarea:focus').count()).toBe(1);
  },
);

/** Solves the first level with the page's animation stopped before its first frame. */
async function solveWithoutFrames(): Promise<Page> {
  const page = await openPage(await exportChapter(HOSTED), { reducedMotion: 'no-preference' });
  await page.locator('.cluster-node').first().waitFor();
  await page.evaluate(`{
    const request = requestAnimationFrame;
    window.requestAnimationFrame = (draw) => request((now) => draw(window.isMoving ? now : 0));
  }`);
  await page.keyboard.type('set x pear\n');
  await page.locator('.cluster-stage[data-playing=true]').waitFor();
  return page;
}

it('ticks a box and says "solved" only when the picture gets there', async () => {
  const page = await solveWithoutFrames();
  expect(await page.locator('.checklist-open').count()).toBe(1);
  expect(await page.locator('.book').innerText()).not.toMatch(/Solved|1 of 2|replaces the value|Continue/);
  expect(await prompt(page).getAttribute('placeholder')).not.toContain('continue');
  await page.evaluate('window.isMoving = true');
  await page.getByText('✓ Solved.').waitFor();
  expect(await page.locator('.checklist-open').count()).toBe(0);
  expect(await page.locator('.node-value').first().innerText()).toBe('pear');
});

it.each(['read x', 'show'])('shows the result as soon as the next command is entered: %s', async (command) => {
  const page = await solveWithoutFrames();
  await page.keyboard.type(`${command}\n`);
  await page.getByText('✓ Solved.').waitFor();
});

it('saves the result and lets Enter continue while the picture plays', async () => {
  const page = await solveWithoutFrames();
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText('1 of 2 solved').waitFor();
  await page.keyboard.press('Enter');
  await title(page, 'Level 2 Plum').waitFor();
});

it('takes all the words of a pattern over its first placeholder', async () => {
  const page = await openPage(await exportChapter(HOSTED), SMALL_PHONE);
  await page.getByRole('button', { name: 'set KEY VALUE' }).tap();
  await page.keyboard.type('x pear');
  await page.getByRole('button', { name: 'Run command' }).tap();
  await page.getByText('✓ Solved.').waitFor();
});

it('says that a level was solved before, goes on with one tap, and lets it be played again', async () => {
  const url = await exportChapter(HOSTED);
  const page = await openPage(url, SMALL_PHONE);
  async function visit(scene: string): Promise<void> {
    await page.goto(`${url}#${scene}`);
    // An immediate reload can overtake the change of the fragment.
    await title(page, new RegExp(scene, 'i')).waitFor();
    await page.reload();
    await waitUntilReady(page);
  }
  async function solve(): Promise<void> {
    await prompt(page).fill('set x pear');
    await prompt(page).press('Enter');
    await page.getByText('✓ Solved.').waitFor();
  }
  await solve();
  await visit('plum');
  await visit('pear');
  await page.getByText('You have already solved this').waitFor();
  await solve();
  await page.getByText('already solved').waitFor({ state: 'detached' });

  await visit('plum');
  await visit('pear');
  await page.getByRole('button', { name: 'Continue' }).tap();
  await title(page, /Plum/).waitFor();
});

it('lets Isolate correct an earlier click in a level', async () => {
  const page = await openPage(`${await exportPage()}#levels/election`);
  for (const node of ['b', 'a']) {
    await pickFromNodeMenu(page, node, 'Isolate');
    await page.locator('.log-command', { hasText: `partition ${node}` }).waitFor({ state: 'attached' });
  }
  for (const line of ['wait 5s', 'set x pear @b']) {
    await prompt(page).fill(line);
    await prompt(page).press('Enter');
  }
  await page.getByText('✓ Solved.').waitFor();
});

it('lets Isolate meet a task that asks for a partition, after a click on a link', async () => {
  const page = await openPage(`${await exportPage()}#1.2`);
  const figure = page.locator('.cluster-panel');
  await figure.getByRole('button', { name: 'cut a c' }).press('Enter');
  await figure.getByRole('button', { name: 'heal a c' }).waitFor();
  await figure.getByRole('button', { name: /^c \(/ }).click();
  await page.getByRole('menuitem', { name: 'Isolate' }).click();
  await page.getByRole('main').getByRole('button', { name: 'Continue' }).waitFor();
});
