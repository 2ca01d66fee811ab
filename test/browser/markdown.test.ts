import { expect, it } from 'vitest';
import { exportChapter, openPage } from './harness.ts';

const svg =
  '<svg xmlns="http://www.w3.org/2000/svg" width="30" height="20"><image href="x.png" width="9" height="9"/></svg>';
const CHAPTER = `# Talk

[Down](#the-r--w-rule) or [sources](#sources). ![A ring](data:image/svg+xml;base64,${btoa(svg)}) ![](missing.png)

## Quorums

${'A paragraph.\n\n'.repeat(40)}#### The \`R + W\` rule

${'Another paragraph.\n\n'.repeat(40)}## Sources

A paper.
`;

const TOP = `[...document.querySelectorAll('h3, h5')].find((h) => h.offsetHeight > 0 && h.textContent === 'The R + W rule')?.getBoundingClientRect().top`;

it.each([true, false])('shows pictures and follows a link to a subheading (scripts: %s)', async (javaScriptEnabled) => {
  const page = await openPage(await exportChapter(CHAPTER), { javaScriptEnabled });
  expect(await page.getByRole('img', { name: 'A ring' }).boundingBox()).toMatchObject({ width: 30, height: 20 });
  expect(await page.getByRole('main').innerText()).toContain('[picture: missing.png]');
  await page.getByRole('link', { name: 'Down', exact: true }).click();
  await expect.poll(() => page.evaluate(`Math.abs(${TOP}) < innerHeight`)).toBe(true);
});

it("opens at a subheading that the page's address names", async () => {
  const page = await openPage(`${await exportChapter(CHAPTER)}#the-r--w-rule`);
  await expect.poll(() => page.evaluate(`Math.abs(${TOP}) < innerHeight`)).toBe(true);
});

it('opens the sources from a link', async () => {
  const page = await openPage(await exportChapter(CHAPTER));
  await page.getByRole('link', { name: 'sources', exact: true }).click();
  expect(await page.getByRole('dialog').innerText()).toContain('A paper.');
});
