import { describe, expect, test } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { DESKTOP, exportChapter, exportPage, openPage } from './harness.ts';

// Keys go to whatever has the focus. `fill()` would set the focus and the caret itself, and so hide these faults.

const promptOf = (page) => page.getByRole('textbox', { name: 'Command', exact: true });
const closeButtonOf = (page) => page.getByRole('dialog').getByRole('button', { name: 'Close', exact: true });

async function enterAtPrompt(page, line) {
  await promptOf(page).click();
  await page.keyboard.type(`${line}\n`);
}

/** Closes the open dialog, and then types without a click. */
async function expectTypingAfter(page, route, close = () => closeButtonOf(page).click()) {
  await page.getByRole('dialog').waitFor();
  await close();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.keyboard.type('2');
  expect(await promptOf(page).inputValue(), route).toBe('2');
  await page.keyboard.press('Backspace');
}

describe('the prompt takes typing after', () => {
  async function openQuestion() {
    const page = await openPage(`${await exportPage()}#3.1`);
    await page.locator('.choice:enabled').first().scrollIntoViewIfNeeded();
    return page;
  }

  test('each way of closing a dialog', async () => {
    const page = await openQuestion();
    for (const [route, close] of [
      ['Esc', () => page.keyboard.press('Escape')],
      ['a click on Close', () => closeButtonOf(page).click()],
      ['Enter on Close', () => closeButtonOf(page).press('Enter')],
      ['a click outside', () => page.mouse.click(2, 400)],
    ]) {
      await enterAtPrompt(page, 'find quorum');
      await expectTypingAfter(page, route, close);
    }
  });

  test('each dialog, whether a command or a button opened it', async () => {
    const page = await openQuestion();
    for (const line of ['glossary', 'glossary quorum', 'contents', 'progress', 'takeaways', 'sources']) {
      await enterAtPrompt(page, line);
      await expectTypingAfter(page, line);
    }
    for (const name of ['Search', 'Glossary', 'Contents', 'Progress']) {
      await page.getByRole('banner').getByRole('button', { name }).click();
      await expectTypingAfter(page, name);
    }
  });

  test.each(['levels', 'playground'])('a look-up in the %s', async (place) => {
    const page = await openPage(`${await exportPage()}#${place}`);
    await enterAtPrompt(page, 'glossary quorum');
    await expectTypingAfter(page, place);
  });
});

const QUIZ = `# Lesson

## Question

~~~exercise
kind: quiz
slug: q
title: Majority
question: How many of three nodes are a majority?
choices: [{ text: one }, { text: two, correct: true }]
~~~

## Next

The end.
`;

describe('at a question, outside the prompt', () => {
  const clickTitle = (page) => page.getByRole('main').getByRole('heading', { level: 1 }).click();

  async function openQuiz(viewport = DESKTOP) {
    const page = await openPage(await exportChapter(QUIZ), { viewport });
    await page.locator('.choice:enabled').first().waitFor();
    await clickTitle(page);
    return page;
  }

  /** A name in angle brackets is a key. */
  async function send(page, keys) {
    for (const [i, piece] of keys.split(/[<>]/).entries())
      await (i % 2 === 0 ? page.keyboard.type(piece) : page.keyboard.press(piece));
  }

  async function expectAnswerToScore(page) {
    await page.keyboard.type('2\n');
    const storedMark = () =>
      page.evaluate(() => {
        const key = Object.keys(localStorage).find((name) => name.startsWith('cap-tutor:progress:'));
        return Object.values(JSON.parse(localStorage[key] ?? '{}').chapters ?? {})[0]?.exercises.q;
      });
    await expect.poll(storedMark).toMatchObject({ state: 'solved', attempts: 1, hints: 0 });
  }

  test.each(sampleOf([DESKTOP, { width: 700, height: 700 }]))(
    'words are refused at a width of $width',
    async (viewport) => {
      const page = await openQuiz(viewport);
      for (const keys of [
        'set x 1\n',
        'hint\nhint\n',
        'set <Shift+X> 1\n',
        'sett<Backspace> x 1\n',
        'set x<ArrowLeft><Delete>y 1\n',
        'option 1<Escape>',
        'set x<ArrowLeft><ArrowRight> 1\n',
        'hin<Tab>\n',
        'x=1\n',
        'w = 1\n',
      ]) {
        await send(page, keys);
        expect(await page.locator('.choice:enabled').count(), keys).toBe(2);
        expect(await page.locator('.sandbox textarea').inputValue(), keys).toBe('');
        if (keys.endsWith('\n'))
          expect(await page.locator('.book-notice').innerText()).toContain('That line is ignored');
      }
      await expectAnswerToScore(page);
    },
  );

  test('words do not press a focused choice', async () => {
    const page = await openQuiz();
    await page.locator('.choice:enabled').first().focus();
    await send(page, 'a majority\n');
    await expectAnswerToScore(page);
  });

  test.each(['x', 'bb', 'b..', 'no<Backspace><Backspace>'])('a digit still answers after %s', async (keys) => {
    const page = await openQuiz();
    await send(page, keys);
    await expectAnswerToScore(page);
  });

  test('letters and words leave a half-typed line alone', async () => {
    const page = await openQuiz();
    await send(page, '2 of');
    await clickTitle(page);
    await send(page, 'R<Escape>set x 1\n');
    expect(await page.locator('.sandbox textarea').inputValue()).toBe('2 of');
  });
});
