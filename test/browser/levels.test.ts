import { expect, it } from 'vitest';
import { seriousFindings } from './accessibility.ts';
import { exportPage, LAPTOP, openPage, PHONE, waitUntilReady } from './harness.ts';

it.each([LAPTOP, PHONE])('plays a level from the landing page at $width px, and keeps the result', async (viewport) => {
  const page = await openPage(await exportPage(), { viewport });
  await page.getByRole('link', { name: 'Play twelve short levels' }).click();
  await page.getByRole('heading', { level: 1, name: 'Level 1 Replicas' }).waitFor();
  const prompt = page.locator('.cluster-panel textarea');
  await prompt.fill('set x pear');
  await prompt.press('Enter');
  await page.getByText('✓ Solved.').waitFor();
  await page.evaluate('document.getElementById("static").remove()');
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('link', { name: 'A healthy cluster' }).click();
  await page.getByRole('heading', { level: 1, name: '1.1 A healthy cluster' }).waitFor();
  await page.goBack();
  await page.reload();
  await waitUntilReady(page);
  await page.getByRole('heading', { level: 1, name: 'Level 1 Replicas' }).waitFor();
  if (viewport === PHONE) await page.getByRole('button', { name: 'Contents' }).click();
  expect(await page.getByRole('navigation', { name: 'Levels' }).innerText()).toMatch(/Replicas\s+✓ solved/);
});
