import { expect, test } from 'vitest';
import { exportChapter, LAPTOP, openPage, seedPractice, WITH_SIDEBAR } from './harness.ts';

const LESSON = `# Talk
Opening.
### Side trip <!-- background -->
An aardvark digs.
~~~cap
use etcd; set x aside
read x
~~~
<!-- /background -->
Back on the path.
`;

test('optional background is closed until it is clicked', async () => {
  const page = await openPage(await exportChapter(LESSON), { viewport: WITH_SIDEBAR });
  const main = page.getByRole('main');
  await main.getByText('Back on the path.').waitFor();
  expect(await main.innerText()).not.toContain('aardvark');
  await main.getByText('Optional background: Side trip').click();
  await expect.poll(() => main.innerText(), { timeout: 30_000 }).toMatch(/aardvark.*read x\s+aside/s);
  await main.locator('summary', { hasText: 'Optional background' }).click();
  await expect.poll(() => main.innerText()).not.toContain('aardvark');
  await page.getByRole('link', { name: 'Optional: Side trip' }).click();
  await main.getByText('An aardvark digs.').waitFor();
});

test('a <details> shows only its summary until it is clicked', async () => {
  const page = await openPage(
    await exportChapter('# Talk\nWho digs?\n<details><summary>Answer</summary>An aardvark.</details>'),
  );
  const details = page.getByRole('main').locator('details.background');
  expect(await details.innerText()).toBe('Answer');
  await details.getByText('Answer').click();
  await expect.poll(() => details.innerText()).toMatch(/^Answer\s+An aardvark\.$/);
});

test('the section that teaches a skill opens at its start', async () => {
  const question =
    '~~~guess\nask: Works?\nchoices: [{ outcome: ok }, { outcome: fail }]\n~~~\n~~~cap\nuse etcd\nset x 1\nread x\n~~~';
  const drill = '~~~exercise\nkind: drill\nskill: vector-timestamps\n~~~';
  const lesson = `Opening.\n## Clocks\n${'A paragraph.\n\n'.repeat(25)}${question}\n${drill}`;
  const page = await openPage(await exportChapter(lesson), { viewport: LAPTOP });
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  await seedPractice(page);
  await prompt.fill('practice');
  await prompt.press('Enter');
  await page.getByRole('button', { name: 'Show the answer' }).click();
  await page.getByRole('button', { name: /^Read / }).click();
  await page.getByRole('button', { name: 'Back to practice' }).waitFor();
  await page.getByRole('main').getByText('acknowledged').waitFor();
  expect(await page.evaluate('scrollY')).toBe(0);
});
