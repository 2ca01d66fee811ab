import type { Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { exportChapter, exportPage, openPage, waitUntilReady } from './harness.ts';

const LAPTOP = { width: 1366, height: 768 };
const SMALL_PHONE = { width: 390, height: 664 };

const EXPLAIN =
  '~~~exercise\nkind: explain\nslug: e\ntitle: T\nquestion: Why?\npoints: [cause, cure]\nmodel: No quorum.\n~~~';
const DRILL = '~~~exercise\nkind: drill\nslug: d\nskill: merkle-comparison\nseed: 1\n~~~';
const UNSCORED_GUESS = `~~~guess
ask: What does c do?
scored: false
choices: [{ text: it answers, outcome: ok }, { text: it times out, outcome: unknown }]
~~~
~~~cap name=isolated
use etcd; partition c; read x@c
~~~`;

const exportSection = (body: string): Promise<string> =>
  exportChapter(`# Lesson\n\n## First\n\n${body}\n\n## Next\n\nThe end.\n`);
const promptOf = (page: Page): Locator => page.getByRole('textbox', { name: 'Command', exact: true });
const markedOn = (page: Page): Locator => page.locator('[data-marked=true]');
const titleOf = (page: Page): Promise<string> => page.getByRole('main').getByRole('heading', { level: 1 }).innerText();
const positionOf = async (page: Page): Promise<string> =>
  `${await titleOf(page)}, ${await page.locator('.part').count()} parts`;

/** True if the element's centre is in the window, and no panel covers it. */
const isUncovered = (target: Locator): Promise<boolean> =>
  target.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

const scrollTo = (target: Locator): Promise<void> =>
  target.evaluate((element) => element.scrollIntoView({ block: 'center' }));

/** Enter would first scroll through unread text, so this starts at the end of the page. */
async function expectEnterToGoOn(page: Page): Promise<void> {
  const before = await positionOf(page);
  await scrollTo(page.locator('.next-step'));
  await page.keyboard.press('Enter');
  await expect.poll(() => positionOf(page)).not.toBe(before);
}

describe.each(sampleOf([SMALL_PHONE, LAPTOP]))('at $width x $height', (viewport) => {
  async function questionAt(place: string): Promise<Page> {
    const page = await openPage(`${await exportPage()}#${place}`, { viewport });
    await scrollTo(page.locator('.choice:enabled').first());
    return page;
  }

  test('a line marks its choice in view, Enter answers, and the next Enter goes on', async () => {
    const page = await questionAt('3.1');
    await page.keyboard.type('1');
    expect(await markedOn(page).innerText()).toContain('0.1 ms');
    await page.keyboard.type('60 ms');
    expect(await markedOn(page).innerText()).toContain('160 ms');
    expect(await promptOf(page).inputValue()).toBe('160 ms');
    expect([await isUncovered(markedOn(page)), await isUncovered(promptOf(page))]).toEqual([true, true]);
    expect(await page.locator('.feedback').count()).toBe(0);

    await page.keyboard.press('Enter');
    const verdict = page.locator('[data-correct=true] .feedback-verdict');
    expect(await verdict.innerText()).toContain('✓ Correct: 160 ms');
    await expect.poll(() => isUncovered(verdict)).toBe(true);
    expect(await page.locator('.cluster-panel-toggle').getAttribute('aria-expanded')).toBe('false');
    await expectEnterToGoOn(page);
  });

  test('a timeline takes one line for each row', async () => {
    const page = await questionAt('saved/when-ok');
    for (const row of [1, 2, 3]) {
      await scrollTo(page.locator('.choice:enabled').first());
      await page.keyboard.type(String(row));
      await markedOn(page).waitFor();
      await page.keyboard.press('Enter');
      expect(await page.locator('.feedback[data-correct=true]').count()).toBe(row);
    }
    await expectEnterToGoOn(page);
  });

  test('key points are ticked by a line, also while a button has focus', async () => {
    const page = await openPage(await exportSection(EXPLAIN), { viewport });
    await page.getByLabel('Your answer').fill('It has no quorum.');
    await page.getByRole('button', { name: 'Submit answer' }).click();
    await page.locator('.next-step button').focus();
    await page.keyboard.type('1');
    expect(await markedOn(page).innerText()).toBe('cause');
    await page.keyboard.type('\n2\n');
    expect(await page.locator('.answer-points :checked').count()).toBe(2);
    await expectEnterToGoOn(page);
  });

  test('a search result returns at its end, and a reload resumes at the origin', async () => {
    const page = await questionAt('3.1');
    await page.locator('.choice:enabled').last().click();
    await page.locator('.feedback-verdict').waitFor();
    const origin = await positionOf(page);
    const lookUp = async (): Promise<void> => {
      await page.getByRole('button', { name: 'Search', exact: true }).click();
      await page.keyboard.insertText('barge drops');
      await page.keyboard.press('Enter');
      await page.locator('.search-target').waitFor();
    };
    const finish = page.getByRole('button', { name: 'Back to 3.1' });

    await lookUp();
    while (!(await finish.isVisible()))
      await page.locator('.next-step button:visible, .player-forward:visible').last().click();
    await finish.click();
    await expect.poll(() => positionOf(page)).toBe(origin);

    await lookUp();
    await page.reload();
    await waitUntilReady(page);
    await expect.poll(() => positionOf(page)).toBe(origin);
    await page.reload();
    await waitUntilReady(page);
    await expect.poll(() => positionOf(page)).toBe(origin);
  });
});

test('a digit typed at the prompt marks its choice, and one typed on the page replaces it', async () => {
  const page = await openPage(await exportSection(UNSCORED_GUESS));
  await promptOf(page).pressSequentially('1');
  expect(await markedOn(page).innerText()).toContain('it answers');
  await page.getByRole('main').getByText('What does c do?').click();
  await page.keyboard.type('2');
  expect(await promptOf(page).inputValue()).toBe('2');
  expect(await markedOn(page).innerText()).toContain('it times out');
});

test('a wrong guess that is not scored is neutral', async () => {
  const page = await openPage(await exportSection(UNSCORED_GUESS));
  await page.getByRole('button', { name: 'it answers' }).click();
  const feedback = page.locator('.feedback', { hasText: 'Correct answer: it times out' });
  expect(await feedback.getAttribute('data-correct')).toBeNull();
  expect(await feedback.innerText()).not.toContain('✗');
});

test.each(['Enter', 'the button'])(
  "a drill's field is empty and focused after a wrong answer given with %s",
  async (way) => {
    const page = await openPage(await exportSection(DRILL));
    const field = page.getByLabel('Answer with');
    await field.fill('99');
    await (way === 'Enter' ? field.press('Enter') : page.getByRole('button', { name: 'Check answer' }).click());
    expect(await page.locator('.feedback').innerText()).toContain('Try once more');
    expect(await field.inputValue()).toBe('');
    expect(await field.and(page.locator(':focus')).count()).toBe(1);
    await page.keyboard.type('13\n');
    expect(await page.locator('.feedback').innerText()).toContain('✓ Correct on the second try: 13');
    await expectEnterToGoOn(page);
  },
);

test('no line at the prompt replaces a written answer', async () => {
  const page = await openPage(await exportSection(EXPLAIN), { viewport: LAPTOP });
  const field = page.getByLabel('Your answer');
  await field.fill('It has no quorum.');
  await field.press('Control+Enter');
  const type = async (line: string): Promise<void> => {
    await promptOf(page).fill(line);
    await promptOf(page).press('Enter');
  };

  await type('1 and 2');
  await expect.poll(() => page.getByRole('main').getByRole('checkbox', { checked: true }).count()).toBe(2);
  for (const line of ['yes', 'edit', 'Something else entirely.']) {
    await type(line);
    await page.getByText('Your answer is unchanged.').waitFor();
  }
  await type('set x 1');
  await page.reload();
  await waitUntilReady(page);
  expect(await field.inputValue()).toBe('It has no quorum.');
});

describe('a line that is typed over a look-up', () => {
  const openQuestion = async (): Promise<Page> => openPage(await exportSection(UNSCORED_GUESS));

  async function lookUp(page: Page, line: string): Promise<void> {
    await page.locator('.choice:enabled').first().waitFor();
    await promptOf(page).fill(line);
    await page.keyboard.press('Enter');
  }

  test('closes a glossary entry, and reaches the prompt whole', async () => {
    const page = await openQuestion();
    await lookUp(page, 'glossary quorum');
    await page.getByRole('dialog').waitFor();
    await page.keyboard.type('it times out');
    expect(await promptOf(page).inputValue()).toBe('it times out');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.locator('.choice:enabled').count()).toBe(0);
  });

  test('answers nothing over the takeaways, the progress or the contents', async () => {
    const page = await openQuestion();
    for (const line of ['takeaways', 'progress', 'contents']) {
      await lookUp(page, line);
      await page.getByRole('dialog').waitFor();
      await page.keyboard.type('2 1\n');
      expect(await page.getByRole('dialog').innerText(), line).toContain('Press Esc');
      await page.keyboard.press('Escape');
      expect([await promptOf(page).inputValue(), await page.locator('.choice:enabled').count()], line).toEqual(['', 2]);
    }
  });

  test('answers nothing over the player if it is a number', async () => {
    const page = await openQuestion();
    await lookUp(page, 'set y 1; play');
    await page.locator('.player-forward').first().waitFor();
    await page.keyboard.type('2\n');
    await page.getByText('A number does nothing here').waitFor();
    await page.keyboard.press('Escape');
    expect(await page.locator('.choice:enabled').count()).toBe(2);
  });
});
