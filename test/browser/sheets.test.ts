import { expect, it } from 'vitest';
import { exportChapter, openPage, PHONE } from './harness.ts';

const LESSON = `# Paper

## Quiz

\`\`\`exercise
kind: quiz
slug: overlap
title: Overlap
question: Which R overlaps W = 5 of 9?
choices:
  - { text: "R<5>", feedback: "R + W must *exceed* N." }
  - { text: five, correct: true }
\`\`\`

## Bars

\`\`\`exercise
kind: judge
slug: bars
title: Bars
question: Which is the strongest model?
models: [linearizable, sequential]
recorded: |
  ana: |--Wx1--|
  ben:            |--Rx0--|
\`\`\`
`;

it('plays a quiz', async () => {
  const page = await openPage(await exportChapter(LESSON));
  await page.getByRole('button', { name: 'R<5>' }).click();
  const verdict = await page.getByRole('main').getByText('Your answer:').first().innerText();
  expect(verdict).toMatch(/R<5>\. R \+ W must exceed N\. Correct answer: five/);
  expect(await page.locator('[aria-live]', { hasText: 'Your answer:' }).textContent()).toBe(verdict.trim());
});

it('adds no full stop to a choice that is a sentence', async () => {
  const page = await openPage(await exportChapter(LESSON.replace('R<5>', 'Any R.').replace('five', 'It is five!')));
  await page.getByRole('button', { name: 'Any R.' }).click();
  const verdict = await page.getByRole('main').getByText('Your answer:').first().innerText();
  expect(verdict.trim()).toBe('✗ Your answer: Any R. R + W must exceed N. Correct answer: It is five!');
});

it('draws a written history without invented times, and checks a pasted one', async () => {
  const page = await openPage(`${await exportChapter(LESSON)}#bars`, { viewport: PHONE });
  await page.getByRole('button', { name: 'sequential' }).click();
  await page.getByRole('main').getByText('Not linearizable').first().waitFor();
  const text = await page.getByRole('main').textContent();
  expect(text).toContain('ben: R(x)0, from position');
  expect(text).not.toMatch(/\d ms|✓ ok/);

  await page.setViewportSize({ width: 1366, height: 768 });
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  await prompt.fill('A: W(x)1 R(x)2\nB: W(x)2 R(x)1');
  await prompt.press('Enter');
  await page.getByText('in opposite orders').first().waitFor();
});
