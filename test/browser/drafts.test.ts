import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { exportChapter, openPage, waitUntilReady } from './harness.ts';

const LESSON = `# Essay

## Intro

A quorum is a majority.

## Question

~~~exercise
kind: explain
slug: why
title: Why a majority?
question: Why does a write need a majority?
model: Any two majorities overlap.
~~~

The text after the question.

## Quiz

~~~exercise
kind: quiz
slug: size
title: Size
question: How large is a majority of three?
choices:
  - { text: both of two, correct: true }
  - { text: all of them }
~~~
`;

const TEXT = 'Dear owner,\n\ntwo <b>sets</b> must meet';

const openQuestion = async (options = {}) => openPage(`${await exportChapter(LESSON)}#why`, options);
const box = (page: Page) => page.getByLabel('Your answer');
const button = (page: Page, name: string | RegExp) => page.getByRole('main').getByRole('button', { name });
const mainText = (page: Page) => page.getByRole('main').innerText();

async function goTo(page: Page, name: string, text: string): Promise<void> {
  await page.evaluate((hash) => {
    location.hash = hash;
  }, name);
  await page.getByRole('main').getByText(text).first().waitFor();
}

async function reload(page: Page): Promise<void> {
  await page.reload();
  await waitUntilReady(page);
}

const WRITING = {
  'a typed answer': (page) => box(page).pressSequentially(TEXT),
  'an edit': async (page) => {
    await box(page).fill('They overlap.');
    await button(page, 'Submit answer').click();
    await box(page).fill(TEXT);
  },
};

const INTERRUPTIONS = {
  'a search result, then Back': async (page) => {
    await page.getByRole('banner').getByRole('button', { name: 'Search' }).click();
    await page.keyboard.type('quorum');
    await page.getByRole('dialog').getByText('is a majority').first().click();
    await box(page).waitFor({ state: 'detached' });
    await page.goBack();
  },
  'another section': async (page) => {
    await goTo(page, 'intro', 'A quorum is');
    await goTo(page, 'question', 'Why does a write');
  },
  'Back and Forward': async (page) => {
    await goTo(page, 'intro', 'A quorum is');
    await page.goBack();
    await box(page).waitFor();
    await page.goForward();
    await box(page).waitFor({ state: 'detached' });
    await page.goBack();
  },
  'a reload': reload,
};

test.each(Object.keys(WRITING))('%s survives each interruption', async (kind) => {
  const page = await openQuestion();
  await WRITING[kind](page);
  for (const [name, interrupt] of Object.entries(INTERRUPTIONS)) {
    await interrupt(page);
    expect(await box(page).inputValue(), name).toBe(TEXT);
    expect(await mainText(page), name).toContain('Draft, not submitted');
    expect((await mainText(page)).includes('Model answer'), name).toBe(kind === 'an edit');
  }
});

test('a draft can be submitted after reading on, and Download names it until then', async () => {
  const page = await openQuestion();
  await box(page).fill(TEXT);
  await button(page, 'Do this later').click();
  await page.getByText('The text after').filter({ visible: true }).waitFor();

  const dialog = page.getByRole('dialog', { name: 'Progress' });
  const download = async (): Promise<string> => {
    await page.getByRole('banner').getByRole('button', { name: 'Progress' }).click();
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      dialog.getByRole('button', { name: 'Download' }).click(),
    ]);
    return readFileSync(await file.path(), 'utf8');
  };
  expect(await download()).not.toContain('Dear owner');
  expect(await dialog.getByRole('alert').innerText()).toMatch(/draft is left out.*"Why a majority\?"/);
  await page.keyboard.press('Escape');

  await box(page).press('Meta+Enter');
  await button(page, 'Update answer').waitFor();
  expect(await download()).toContain('Dear owner,\\n\\ntwo');
  expect(await dialog.getByRole('alert').count()).toBe(0);
});

test.each([
  ['the button', (page: Page) => button(page, 'Do this later').click()],
  ['Enter twice', (page: Page) => box(page).pressSequentially('\n\n')],
  ['skip', (page: Page) => page.getByRole('textbox', { name: 'Command', exact: true }).pressSequentially('skip\n')],
])('moving on by %s hides the model answer, also after a reload', async (_, moveOn) => {
  const page = await openQuestion();
  await moveOn(page);
  await page.getByText('The text after').filter({ visible: true }).waitFor();
  expect(await mainText(page)).not.toContain('Model answer');
  await page.reload();
  await box(page).waitFor();
  expect(await mainText(page)).not.toContain('Model answer');
});

test('a submitted answer can be updated after Continue, and typing goes to the next question', async () => {
  const second = '~~~exercise\nkind: explain\nslug: how\ntitle: How\nquestion: How?\nmodel: So.\n~~~\n\n## Quiz';
  const page = await openPage(`${await exportChapter(LESSON.replace('## Quiz', second))}#why`);
  await box(page).fill('They meet.');
  await button(page, 'Submit answer').click();
  await button(page, 'Continue').click();
  await page.getByText('The text after').filter({ visible: true }).waitFor();
  await box(page).fill('They overlap.');
  await button(page, 'Update answer').click();
  await page.getByText('Other versions').click();
  await page.getByRole('main').getByText('They meet.').waitFor();

  await button(page, 'Continue to the exercise').press('Enter');
  await button(page, 'Do this later').focus();
  await page.keyboard.type('By a vote');
  expect(await Promise.all((await box(page).all()).map((field) => field.inputValue()))).toEqual([
    'They overlap.',
    'By a vote',
  ]);
});

test('a question that was left for later can be opened again, with its button for the model answer', async () => {
  const page = await openQuestion();
  await button(page, 'Do this later').click();
  await button(page, 'Return to this exercise').click();
  // A click would land on the same spot as the last, and so need Confirm.
  await button(page, 'Show the model answer').press('Enter');
  await expect.poll(() => mainText(page)).toContain('Model answer: Any two');
});

test('the model answer has a button of its own', async () => {
  const page = await openQuestion();
  await button(page, 'Show the model answer').click();
  await expect.poll(() => mainText(page)).toContain('Model answer: Any two');
});

describe('typing that began at the prompt', () => {
  async function openIntro(): Promise<Page> {
    const page = await openPage(`${await exportChapter(LESSON)}#intro`);
    await page.getByRole('textbox', { name: 'Command', exact: true }).click();
    return page;
  }

  test('goes to the box of a question that the reader reads on to', async () => {
    const page = await openIntro();
    await page.keyboard.press('PageDown');
    await page.keyboard.type('It must; so');
    expect(await box(page).inputValue()).toBe('It must; so');
  });

  test('stays there after a jump, and at a question with a draft', async () => {
    const page = await openIntro();
    await page.keyboard.type('learn why\n');
    await box(page).waitFor();
    await page.keyboard.type('back\n');
    await box(page).waitFor({ state: 'detached' });

    await page.keyboard.press('PageDown');
    await box(page).fill(TEXT);
    await page.getByRole('textbox', { name: 'Command', exact: true }).click();
    await page.keyboard.type('go back\n');
    await box(page).waitFor({ state: 'detached' });
    await page.keyboard.type('next\nhelp');
    expect(await box(page).inputValue()).toBe(TEXT);
  });
});

test('the box grows with its text', async () => {
  const page = await openQuestion();
  await box(page).fill(`${'A long paragraph of an answer. '.repeat(30)}\n\n`.repeat(3));
  expect(await box(page).evaluate((area) => area.scrollHeight - area.clientHeight)).toBeLessThanOrEqual(1);
});

test('a second tab does not replace a draft', async () => {
  const first = await openQuestion();
  const second = await first.context().newPage();
  await second.goto(first.url());
  await box(second).waitFor();
  await box(first).fill('First tab.');
  await expect.poll(() => second.evaluate(() => JSON.stringify(localStorage))).toContain('First tab.');
  await box(second).fill('Second tab.');
  await reload(second);
  expect(await box(second).inputValue()).toBe('First tab.\n\nSecond tab.');
});

test('damaged drafts give one warning, and the answer stays', async () => {
  const page = await openQuestion();
  await WRITING['an edit'](page);
  await page.evaluate(() => {
    const key = Object.keys(localStorage).find((name) => name.startsWith('cap-tutor:drafts:'));
    localStorage.setItem(key, '{"version":1,"dra');
  });
  await reload(page);
  await page.getByText('Your saved drafts are damaged').waitFor();
  expect(await box(page).inputValue()).toBe('They overlap.');
  expect(await page.evaluate(() => Object.values(localStorage))).toContain('{"version":1,"dra');
});

test('a submitted draft stays stored until the answer is', async () => {
  const page = await openQuestion();
  const storedDrafts = () =>
    page.evaluate(() => Object.entries(localStorage).find(([key]) => key.startsWith('cap-tutor:drafts:'))?.[1]);
  await box(page).fill(TEXT);
  await page.evaluate(`globalThis.setItem = Storage.prototype.setItem;
    void (Storage.prototype.setItem = function (key, value) {
      if (key.startsWith('cap-tutor:progress:')) throw new DOMException('', 'QuotaExceededError');
      globalThis.setItem.call(this, key, value);
    })`);
  await button(page, 'Submit answer').click();
  await page.getByText('storage is full').waitFor();
  expect(await storedDrafts()).toContain(JSON.stringify(TEXT));

  await page.evaluate('void (Storage.prototype.setItem = globalThis.setItem)');
  await expect.poll(storedDrafts).not.toContain(JSON.stringify(TEXT));
});

test('with blocked storage there is one warning, and a draft lasts as long as the tab', async () => {
  const initScript = () =>
    Object.defineProperty(window, 'localStorage', {
      get() {
        throw new DOMException('denied', 'SecurityError');
      },
    });
  const page = await openQuestion({ initScript });
  await box(page).fill(TEXT);
  await INTERRUPTIONS['another section'](page);
  expect(await box(page).inputValue()).toBe(TEXT);
  expect(await page.getByText('is not saved').count()).toBe(1);
});

test('an answered quiz says so after a reload', async () => {
  const page = await openQuestion();
  await goTo(page, 'quiz', 'How large');
  await button(page, /all of them/).click();
  await goTo(page, 'intro', 'A quorum is');
  await reload(page);
  await goTo(page, 'quiz', 'How large');
  expect(await mainText(page)).toContain('You answered this before. Your first answer stays: all of them');
});
