import type { Locator, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { TRAVEL_MS } from '../../src/reader/playback/player.ts';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { exportChapter, openPage, type PageOptions, PHONE, pickFromNodeMenu } from './harness.ts';

const LESSON = `# Lesson

## Election

~~~guess
ask: Does the read succeed?
choices: [{ outcome: ok }, { outcome: unknown }]
~~~

~~~cap play=wait
use etcd; set x 1
crash a
wait 3s
read x@b
~~~

The survivors elected a leader.

## Write

~~~cap
use etcd; set x 1
~~~

## Exercise

~~~exercise
kind: do
slug: overwrite
title: Overwrite x
question: Make b store 2.
setup: use etcd; set x 1
goal: expect x@b = 2
solution: set x 2; settle
~~~
`;

const openLesson = async (fragment: string, options?: PageOptions): Promise<Page> =>
  openPage(`${await exportChapter(LESSON)}#${fragment}`, options);

/** Opens a link, and waits until its last command has run. */
async function openScript(script: string, options?: PageOptions): Promise<Page> {
  const page = await openLesson(`run=${encodeURIComponent(script)}`, options);
  await page
    .locator('.log-command')
    .nth(script.split(';').length - 1)
    .waitFor({ state: 'attached' });
  return page;
}

const button = (scope: Page | Locator, name: string | RegExp): Locator =>
  scope.getByRole('button', { name, exact: true });
const slider = (scope: Page | Locator): Locator => scope.getByRole('slider', { name: 'Step' });
const caption = (scope: Page | Locator): Promise<string> => scope.locator('.player [aria-current]').innerText();

const messagesOf = (page: Page): Promise<readonly string[]> =>
  page
    .locator('.message-layer .message')
    .evaluateAll((all) => all.map(({ dataset }) => `${dataset['from']} ${dataset['to']} ${dataset['state']}`));

async function stepUntil(page: Page, isReached: () => Promise<boolean>): Promise<void> {
  while (!(await isReached())) await button(page.getByRole('group', { name: 'Player' }), 'Next step').click();
}

describe('the cluster diagram', () => {
  it('shows the sides of a partition, the majority and a stale value, until it is healed', async () => {
    const page = await openScript('use etcd;set x 1;settle;partition c;set x 2;settle');
    expect(await page.locator('.cluster-region').allTextContents()).toEqual(['side 1majority', 'side 2']);
    expect(await page.locator('.cluster-stage .cluster-divider').count()).toBe(1);
    expect(await page.locator('.node-card:has(.value-tag:text-is("stale")) .node-name').allTextContents()).toEqual([
      'c',
    ]);
    await button(page, 'Heal network').click();
    await button(page, 'Close the player').click();
    await expect
      .poll(() => page.locator('.cluster-stage :is(.cluster-region, .cluster-divider, .value-tag)').count())
      .toBe(0);
  });

  it('draws the pods of Kubernetes on its workers', async () => {
    const page = await openScript('use kubernetes;apply shop replicas=3;wait 10s');
    expect(await page.locator('[data-group="worker"] .pod[data-status="running"]').count()).toBe(3);
    await page.locator('textarea').fill('play');
    await page.keyboard.press('Enter');
    await slider(page).press('End');
    await page.locator('.cluster-verdict', { hasText: '3 pods desired, 3 running' }).waitFor();
  });

  it('keeps long keys and values inside their cards', async () => {
    const page = await openScript(`use etcd;set customer-address "${'W'.repeat(60)}";settle`, { viewport: PHONE });
    const overflows = await page
      .locator('.playground .node-card')
      .evaluateAll((cards) =>
        cards.map((card) =>
          [...card.querySelectorAll('span')].some(
            (span) => span.getBoundingClientRect().right > card.getBoundingClientRect().right,
          ),
        ),
      );
    expect(overflows).toEqual([false, false, false]);
  });

  it('plays the election after a click on the leader', async () => {
    const page = await openScript('use etcd;set x 1');
    await pickFromNodeMenu(page, 'a', 'Crash');
    await slider(page).press('End');
    expect(await page.getByRole('log').innerText()).toContain('crash a; settle; play');
    await expect.poll(() => page.locator('[data-leadership="leader"] .node-name').allTextContents()).toEqual(['c']);
    await slider(page).press('Home');
    await expect.poll(() => page.locator('[data-leadership="leader"]').count()).toBe(0);
  });

  it.each([
    { place: 'while a question is open', scene: 'election', ready: '.choice' },
    { place: 'in an exercise', scene: 'exercise', ready: '.checklist' },
  ])('lets no time pass after a click $place', async ({ scene, ready }) => {
    const page = await openLesson(scene);
    await page.locator(ready).first().waitFor();
    await pickFromNodeMenu(page, 'b', 'Crash');
    expect(await page.locator('.log-command').innerText()).toMatch(/crash b$/);
  });
});

describe('the player', () => {
  it('has the keys of the terminal, announces its captions, and waits if motion is reduced', async () => {
    const page = await openScript('use etcd;set x 1');
    await page.locator('textarea').fill('play');
    await page.keyboard.press('Enter');
    await button(page, 'Play').waitFor();
    expect(await messagesOf(page)).toEqual(['you a delivered']);
    expect(await page.locator('.cluster-client').innerText()).toContain('you');
    for (const key of ['ArrowRight', 'ArrowRight', 'ArrowLeft']) await page.keyboard.press(key);
    await expect.poll(() => slider(page).inputValue()).toBe('2');
    expect(await page.locator('.cluster-figure [aria-live]').textContent()).toContain(await caption(page));
    await page.keyboard.press('Space');
    await button(page, 'Pause').waitFor();
    await page.keyboard.press('Escape');
    await slider(page).waitFor({ state: 'detached' });
    await button(page.getByRole('log'), 'Replay').click();
    expect(await slider(page).inputValue()).toBe('1');
  });

  it('starts by itself, moves a message, and then goes on to the next step', async () => {
    const page = await openScript('use etcd;set x 1', { reducedMotion: 'no-preference' });
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await page.locator('textarea').fill('play');
    await page.keyboard.press('Enter');
    await button(page, 'Pause').waitFor();
    await page.clock.runFor(TRAVEL_MS / 2);
    await expect.poll(() => messagesOf(page)).toEqual(['you a moving']);
    await page.clock.runFor(TRAVEL_MS);
    await expect.poll(() => messagesOf(page)).toEqual(['you a delivered']);
    expect(await slider(page).inputValue()).toBe('1');
    await page.clock.runFor(3000);
    await expect.poll(() => slider(page).inputValue()).toBe('2');
  });

  it('plays at the chosen speed, and keeps it for the next replay', async () => {
    const page = await openScript('use etcd;set x 1;play');
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('2');
    await button(page, 'Play').click();
    await button(page, 'Pause').waitFor();
    await page.clock.runFor(1500);
    await expect.poll(() => slider(page).inputValue()).toBe('2');
    await page.keyboard.press('Escape');
    await button(page, 'Replay').click();
    expect(await page.getByRole('combobox', { name: 'Speed' }).inputValue()).toBe('2');
  });

  it('names the outcome only at the last step', async () => {
    const page = await openScript('use etcd;crash a;wait 3s;play');
    const title = page.locator('.cluster-title');
    await slider(page).waitFor();
    expect(await title.innerText()).not.toContain('elected');
    await slider(page).press('End');
    await expect.poll(() => title.innerText()).toContain('elected');
  });

  it.each(sampleOf(['dark', 'light'] as const))(
    'shows losses and changes without accessibility faults in the %s theme',
    async (colorScheme) => {
      const page = await openScript('use etcd;set x 1;settle;delay a b 20ms;partition c;set x 2;play', { colorScheme });
      await button(page, 'Legend').click();
      await stepUntil(page, async () => (await messagesOf(page)).includes('a c lost'));
      expect(await seriousFindings(page)).toEqual([]);
      await stepUntil(
        page,
        async () => (await page.locator('.node-card [data-changed="true"]', { hasText: 'x = 2' }).count()) > 0,
      );
      expect(await seriousFindings(page)).toEqual([]);
    },
  );

  it('keeps the outcome and the prompt out of a lesson until its replay ends', async () => {
    const page = await openPage(await exportChapter('# Vote\n\n```cap play\nuse etcd\ncrash a; wait 3s\n```\n'));
    await button(page, 'Watch it step by step').click();
    await slider(page).waitFor();
    expect(await page.getByRole('main').innerText()).not.toContain('elected');
    expect(await page.locator('.sandbox').isVisible()).toBe(false);
    await slider(page).press('End');
    await expect.poll(() => page.locator('.example').innerText()).toContain('elected');
  });

  it('keeps markup in a value as text', async () => {
    const page = await openScript('use etcd;set x "<b>*hi*</b>";play');
    expect(await caption(page)).toContain('<b>*hi*</b>');
    expect(await page.locator('.player-captions :is(b, em)').count()).toBe(0);
  });

  it('plays a `cap play` example inside the example on a phone, once its question is answered', async () => {
    const page = await openLesson('election', { viewport: PHONE });
    const example = page.locator('.example');
    await example.locator('.node-card').first().waitFor();
    expect(await button(page, /step by step/).count()).toBe(0);
    await page.locator('.choice').first().click();
    await button(page, 'Watch it step by step').click();
    expect(await example.locator('.cluster-title > :first-child').innerText()).toBe('Election');
    expect(await seriousFindings(page)).toEqual([]);
    await button(example, 'Close the player').click();
    await page.getByRole('main').getByText('The survivors elected a leader.').waitFor();
    await button(example, 'Play step by step').click();
    expect(await slider(example).inputValue()).toBe('1');
  });

  it('plays any finished example without opening a sandbox', async () => {
    const page = await openLesson('write');
    await button(page, 'Run').first().click();
    await button(page, 'Play step by step').click();
    expect(await caption(page)).toContain('set x 1');
    expect(await page.locator('.log-entry').count()).toBe(0);
    const focused = page.locator(':focus');
    await expect.poll(() => focused.getAttribute('aria-label')).toBe('Play');
    await page.keyboard.press('Escape');
    await expect.poll(() => focused.innerText()).toBe('Play step by step');
  });
});
