import { expect, test } from 'vitest';
import { exportPage, openPage, PHONE, seedPractice, waitUntilReady } from './harness.ts';

test('a round starts from the header, leads to the teaching section and back, and is remembered', async () => {
  const page = await openPage(await exportPage(), { viewport: PHONE });
  await seedPractice(page);
  const main = page.getByRole('main');
  const button = (name: string | RegExp) => main.getByRole('button', { name });
  await page.getByRole('banner').getByRole('button', { name: 'Practice' }).click();
  await main.getByText('1 of 10').waitFor();
  await main.getByText('Answer first to use the diagram.').waitFor();
  await button('Show the answer').click();
  await button(/^Read \d/).waitFor();
  const title = await main.getByRole('heading', { level: 1 }).innerText();

  await button(/^Read \d/).click();
  await button('Back to practice').waitFor();
  // A message would stay until it is dismissed, but the progress of a long scene goes away.
  await expect.poll(() => page.locator('.book-notice').textContent()).toBe('');
  await page.goBack();
  await button('The same case with one change').click();
  await main.getByText('one change · 1 of 10').waitFor();
  expect(await main.getByRole('heading', { level: 1 }).innerText()).toBe(title);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width);

  await page.reload();
  await waitUntilReady(page);
  await page.getByRole('button', { name: 'Progress', exact: true }).click();
  expect(await page.getByRole('dialog', { name: 'Progress' }).innerText()).toContain('Skills: 1 weak.');
  const chapters = page.getByRole('dialog', { name: 'Progress' }).locator('.dialog-body');
  expect(await chapters.evaluate((table) => table.scrollWidth - table.clientWidth)).toBe(0);
});

test('a skill without a contrasting case offers a similar one', async () => {
  const page = await openPage(`${await exportPage()}#1`);
  await seedPractice(page);
  const main = page.getByRole('main');
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  await prompt.fill('practice design-cassandra-levels');
  await prompt.press('Enter');
  await main.getByRole('button', { name: 'Show the answer' }).click();
  await main.getByRole('button', { name: 'A similar case' }).waitFor();
  const title = await main.getByRole('heading', { level: 1 }).innerText();
  await main.getByRole('button', { name: 'A similar case' }).click();
  await main.getByRole('button', { name: 'Show the answer' }).waitFor();
  expect(await main.getByRole('heading', { level: 1 }).innerText()).toBe(title);
});

test('a drill has its title once, and commands are suggested only after the answer', async () => {
  const page = await openPage(`${await exportPage()}#1`);
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  await seedPractice(page);
  await prompt.fill('practice vector-timestamps');
  await prompt.press('Enter');
  await page.getByRole('button', { name: 'Check answer' }).waitFor();
  expect(await page.getByRole('main').getByRole('heading').count()).toBe(1);
  const suggestions = page.getByRole('group', { name: 'Commands to try' }).getByRole('button');
  expect(await suggestions.count()).toBe(0);
  await page.getByRole('button', { name: 'Show the answer' }).click();
  await suggestions.first().waitFor();
});
