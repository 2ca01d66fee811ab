import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { launchChromium } from '../harness/chromium.ts';
import { exportPage, openPage } from './harness.ts';

// See "Size limits" in ../README.md.
it('fits the whole book in 3.2 MB', async () => {
  expect(statSync(new URL(await exportPage())).size).toBeLessThanOrEqual(3_200_000);
});

it('opens at the scene given with --scene', async () => {
  const page = await openPage(await exportPage('cap-60', '--scene', 'The CAP theorem'));
  expect(await page.locator('#app').getByRole('heading', { name: 'The CAP theorem' }).count()).toBe(1);
});

it('shows the static text and a remedy if the file is truncated', async () => {
  const whole = await exportPage('split');
  const truncated = new URL('truncated.html', whole);
  writeFileSync(truncated, readFileSync(new URL(whole)).subarray(0, -200_000));
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(truncated.href);
  expect(await page.getByRole('alert').textContent()).toContain('Download the file again');
  expect(await page.locator('#static').isVisible()).toBe(true);
});

it.each([
  ['DecompressionStream', 'delete window.DecompressionStream'],
  ['Intl.Segmenter', 'delete Intl.Segmenter'],
  ['light-dark()', 'CSS.supports = (...parts) => !parts.join().includes("light-dark")'],
])('names the oldest supported browsers above the static text if %s is missing', async (_, removeFeature) => {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.addInitScript(removeFeature);
  await page.goto(await exportPage('split'));
  expect(await page.getByRole('alert').textContent()).toContain(
    'Chrome or Edge 123, Firefox 125, Safari 17.5 or newer',
  );
  expect(await page.locator('#static').isVisible()).toBe(true);
});

it('has the prefix that Safari needs wherever text must not be selected', async () => {
  const html = readFileSync(new URL(await exportPage('split')), 'utf8');
  expect(html.match(/[{;]user-select:/g)).toHaveLength(html.match(/-webkit-user-select:/g)?.length ?? -1);
});
