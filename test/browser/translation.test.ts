import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { exportPage, openPage } from './harness.ts';

/**
 * Imitates a browser's translation, which replaces each text node with a `font` element. Here the
 * translation is in upper case.
 */
const TRANSLATE = `{
  const walker = document.createTreeWalker(document.getElementById('app'), NodeFilter.SHOW_TEXT);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  for (const node of nodes) {
    const isKept = node.parentElement.closest('[translate]')?.translate === false || node.parentElement.matches('font');
    if (!isKept) node.replaceWith(Object.assign(document.createElement('font'), { textContent: node.data.toUpperCase() }));
  }
}`;

async function translateAndRun(page: Page, line: string): Promise<void> {
  await page.evaluate(TRANSLATE);
  const prompt = page.locator('.sandbox textarea');
  await prompt.fill(line);
  await prompt.press('Enter');
}

const textOf = (page: Page, selector: string): Promise<string | null> => page.locator(selector).first().textContent();

it('keeps literals and counters working on a translated page', async () => {
  const page = await openPage(await exportPage());
  await page.getByRole('link', { name: 'Play fifteen short levels' }).click();
  await page.locator('.cluster-node').first().waitFor();
  await page.evaluate(TRANSLATE);
  expect(await textOf(page, '.exercise-card')).toContain('STORE x=pear INSTEAD OF x=apple.');
  expect(await textOf(page, '.checklist')).toContain('STORE x=pear');
  expect(await textOf(page, '.cluster-node')).toContain('apple');
  expect(await textOf(page, '.book-progress')).toMatch(/^0 of 15/);

  await translateAndRun(page, 'set x pear');
  await page.getByText('✓ Solved.').waitFor();
  await page.evaluate(TRANSLATE);
  expect(await textOf(page, '.book-progress')).toMatch(/^1 of 15/);
  expect(await textOf(page, '.command-buttons')).toContain('why');
  expect(await textOf(page, '.log-command')).toContain('set x pear');

  await translateAndRun(page, 'levels 8');
  await page.getByText('Set order to paid').waitFor();
  await page.evaluate(TRANSLATE);
  expect(await textOf(page, '#app h1')).toMatch(/^LEVEL 8 /);
  expect(await textOf(page, '#app h1')).not.toContain('REPLICAS');
  expect(await textOf(page, '.exercise-card')).toContain('SET order TO paid,');
});
