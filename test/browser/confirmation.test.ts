import type { Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { DESIGN_SCENE, exportChapter, openPage, SMALL_PHONE, waitUntilReady } from './harness.ts';

// A tap selects an answer, or a button that gives up, and only Confirm acts on it.

const LESSON = `# Confirmation

## Guess

${'A paragraph that makes the page scroll.\n\n'.repeat(8)}
~~~guess
ask: What does c do?
choices: [{ text: it answers, outcome: ok }, { text: it times out, outcome: unknown }]
~~~

~~~cap name=isolated
use etcd; partition c
read x@c
~~~

${DESIGN_SCENE}

## Order

~~~exercise
kind: order
slug: events
title: Events
question: Put the events in order.
setup: use cassandra net=wan
command: set order ana
items:
  - { text: the write is acknowledged, when: expect op 2 ok }
  - { text: c stores it, when: expect order@c = ana }
~~~

## Diagnosis

${'A paragraph that makes the page scroll.\n\n'.repeat(8)}
~~~exercise
kind: diagnose
slug: lag
title: Lag
setup: use postgres a b synchronous_standby_names=b timeout=1m
question: Why are writes slow?
faults:
  - { text: the link is slow, commands: delay a b 5s, explanation: The WAL arrives late. }
  - { text: the disk of b is slow, commands: slow disk b 5s, actual: true, explanation: b flushes late. }
  - { text: replay is paused, commands: pg_wal_replay_pause b, explanation: b does not replay. }
  - { text: the disk of a is slow, commands: slow disk a 5s, explanation: a flushes late. }
probes: |
  set x 0 synchronous_commit=local
  wait 30s
  set x 1 synchronous_commit=remote_write
  set x 2 synchronous_commit=on
~~~
`;

const openAt = async (scene: string, options = {}) => openPage(`${await exportChapter(LESSON)}#${scene}`, options);
const button = (page: Page, name: string) => page.getByRole('button', { name });
const stored = (page: Page): Promise<string> => page.evaluate(() => Object.values(localStorage).join());
const ANY_RESULT = /"attempts"|"sawSolution"/;

/** Presses one spot again and again, too slowly for a double-click. The times are given, so a busy machine has no effect. */
async function pressSpot(page: Page, device: 'finger' | 'mouse', x: number, y: number, gapsMs: readonly number[]) {
  const session = await page.context().newCDPSession(page);
  let timestamp = Date.now() / 1000;
  for (const gapMs of gapsMs) {
    timestamp += gapMs / 1000;
    if (device === 'finger') {
      await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }], timestamp });
      await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [], timestamp });
    } else {
      for (const type of ['mousePressed', 'mouseReleased'] as const)
        await session.send('Input.dispatchMouseEvent', { type, x, y, button: 'left', clickCount: 1, timestamp });
    }
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
}

/** Scrolls the target to the bottom of the reading area, so that the page must scroll on to show Confirm. */
async function placeAtBottom(target: Locator) {
  await target.evaluate((element) => element.scrollIntoView({ block: 'end' }));
  return target.boundingBox();
}

describe('on a touch screen', () => {
  test('the reader can change their mind, and Confirm covers no choice', async () => {
    const page = await openAt('guess', SMALL_PHONE);
    await button(page, 'Show the answer').tap();
    await button(page, 'it answers').tap();
    await button(page, 'it times out').tap();
    expect(await page.locator('[data-selected=true]').allInnerTexts()).toEqual([expect.stringContaining('times out')]);
    const last = await button(page, 'it times out').boundingBox();
    expect((await button(page, 'Confirm').boundingBox()).y).toBeGreaterThan(last.y + last.height);
    expect(await seriousFindings(page)).toEqual([]);
    expect(await stored(page)).not.toMatch(ANY_RESULT);

    await button(page, 'Confirm').tap();
    await expect.poll(() => stored(page)).toContain('"solved"');
  });

  test.each([
    ...sampleOf([0.1, 0.5, 0.9]).map((across) => ['it times out', across] as const),
    ['Show the answer', 0.5],
  ])('taps on one spot of "%s" (%d across) never reach Confirm, even after it scrolls in', async (name, across) => {
    const page = await openAt('guess', SMALL_PHONE);
    const { x, y, width, height } = await placeAtBottom(button(page, name));
    await pressSpot(page, 'finger', x + across * width, y + height / 2, [0]);
    await button(page, 'Confirm').waitFor();
    await pressSpot(page, 'finger', x + across * width, y + height / 2, [500, 900, 3000, 450, 700]);
    expect(await button(page, 'Show the answer (no score)').isVisible()).toBe(true);
    expect(await stored(page)).not.toMatch(ANY_RESULT);
  });

  test.each([10, 100])('with the choices %d px above an open panel, the selection stays in view', async (gap) => {
    const page = await openAt('diagnosis', SMALL_PHONE);
    await button(page, 'Continue to the exercise').press('Enter');
    await button(page, 'Go to the prompt').press('Enter');
    const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
    await prompt.fill('set x 1');
    await prompt.press('Enter');
    await page.locator('.log-entry').waitFor();
    const choices = page.locator('.choice:enabled');
    const panel = await page.locator('.cluster-panel').boundingBox();
    await choices
      .last()
      .evaluate((last, bottom) => window.scrollBy(0, last.getBoundingClientRect().bottom - bottom), panel.y - gap);

    const { x, y, height } = await choices.first().boundingBox();
    await pressSpot(page, 'finger', x + 20, y + height / 2, [1000]);
    const confirm = await button(page, 'Confirm').boundingBox();
    const header = await page.getByRole('banner').boundingBox();
    expect(confirm.y + confirm.height).toBeLessThan(panel.y);
    expect((await choices.first().boundingBox()).y).toBeGreaterThan(header.y + header.height);
  });

  test('a selection outlasts a tap on the text, is cancelled by Esc, and leaves no mark after a reload', async () => {
    const page = await openAt('guess', SMALL_PHONE);
    await button(page, 'it answers').tap();
    await page.locator('.prediction-question').tap();
    expect(await button(page, 'Confirm').count()).toBe(1);
    await page.keyboard.press('Escape');
    await button(page, 'Confirm').waitFor({ state: 'detached' });

    await button(page, 'it answers').tap();
    await page.reload();
    await waitUntilReady(page);
    await button(page, 'Show the answer (no score)').waitFor();
    expect(await button(page, 'Confirm').count()).toBe(0);
    expect(await stored(page)).not.toMatch(ANY_RESULT);
  });

  test('the diagram in the text is locked until the question is answered, and says so', async () => {
    const page = await openAt('guess', SMALL_PHONE);
    const figure = page.locator('.example-figure');
    await figure.locator('.node-button').last().tap({ force: true });
    expect(await page.getByRole('menu').count()).toBe(0);
    expect(await figure.locator('.cluster-hint').innerText()).toBe('Answer first to use the diagram.');

    await button(page, 'it answers').press('Enter');
    await page.getByRole('button', { name: 'Try it from here' }).waitFor();
    await figure.locator('.node-button').last().tap();
    await page.getByRole('menu').waitFor();
  });

  test('a suggested command that would cost the score needs Confirm', async () => {
    const page = await openAt('guess', SMALL_PHONE);
    await button(page, 'Cluster and prompt').tap();
    await page.getByRole('group', { name: 'Commands to try' }).getByRole('button', { name: 'show' }).tap();
    await button(page, 'Confirm').waitFor();
    expect(await page.locator('.log-entry').count()).toBe(0);

    await button(page, 'Confirm').tap();
    await page.locator('.log-entry').waitFor();
  });

  test.each([1, 2])('the last pick of a design with %d groups needs Confirm', async (groups) => {
    const single = DESIGN_SCENE.replace('write: [one, all], ', '').replace('$write', 'quorum');
    const page = await openPage(`${await exportChapter(groups === 1 ? single : DESIGN_SCENE)}#levels`, SMALL_PHONE);
    if (groups === 2) await page.getByRole('group', { name: 'write' }).getByRole('button', { name: 'one' }).tap();
    await page.getByRole('group', { name: 'read' }).getByRole('button', { name: 'quorum' }).tap();
    await button(page, 'Confirm').waitFor();
    expect(await stored(page)).not.toMatch(ANY_RESULT);
    await button(page, 'Confirm').tap();
    await expect.poll(() => stored(page)).toContain('"attempts": 1');
  });

  test('an earlier example cannot be tried until the open question is answered', async () => {
    const lesson = LESSON.replace('~~~guess', '~~~cap\nuse etcd; set x 1\n~~~\n\n~~~guess');
    const page = await openPage(`${await exportChapter(lesson)}#isolated`, SMALL_PHONE);
    await button(page, 'it answers').waitFor();
    expect(await button(page, 'Try it from here').count()).toBe(0);
    await button(page, 'it answers').press('Enter');
    await expect.poll(() => button(page, 'Try it from here').count()).toBe(2);
  });

  test.each(['design', 'order'])('the first pick of the %s needs no Confirm, but giving up does', async (scene) => {
    const page = await openAt(scene, SMALL_PHONE);
    await page.locator('.choice:enabled').first().tap();
    await expect.poll(() => button(page, 'Undo choice').isEnabled()).toBe(true);
    expect(await button(page, 'Confirm').count()).toBe(0);

    for (const name of ['Do this later', 'Solution']) {
      await button(page, name).tap();
      await button(page, 'Confirm').waitFor();
      expect(await stored(page)).not.toMatch(ANY_RESULT);
    }
    await button(page, 'Confirm').tap();
    await expect.poll(() => stored(page)).toContain('"sawSolution": true');
  });
});

test.each([
  [1500, true],
  [2500, false],
])('a mouse click %d ms after one on the same spot needs Confirm: %s', async (gapMs, needsConfirm) => {
  const page = await openAt('guess');
  const { x, y, height } = await placeAtBottom(button(page, 'it times out'));
  // The first click is in the margin just beside the choice.
  await pressSpot(page, 'mouse', x - 5, y + height / 2, [0]);
  await pressSpot(page, 'mouse', x + 5, y + height / 2, [gapMs]);
  if (needsConfirm) {
    await button(page, 'Confirm').waitFor();
    expect(await stored(page)).not.toMatch(ANY_RESULT);
    await button(page, 'Confirm').click();
  }
  await expect.poll(() => stored(page)).toContain('"solved"');
});
