import { expect, it } from 'vitest';
import { listCoursePlaces } from '../../src/book/short-course.ts';
import { seriousFindings } from './accessibility.ts';
import { exportPage, openPage, PHONE, waitUntilReady } from './harness.ts';

it('is finished by keyboard, with a reload on the way', { timeout: 300_000 }, async () => {
  const page = await openPage(await exportPage());
  await page.getByRole('link', { name: 'the short course' }).press('Enter');
  await page.getByRole('banner').getByText('short course 1 of').waitFor();
  const finish = page.locator('#app').getByText('Congratulations!');
  const visited = [];
  for (;;) {
    const place = await page.evaluate(() => location.hash.slice(1));
    if (place !== visited.at(-1) && visited.push(place) === 20) {
      await page.reload();
      await waitUntilReady(page);
    }
    if ((await finish.count()) > 0) break;
    await page.locator(':is(.next-step button, .player-forward):visible').first().press('Enter');
  }
  expect(visited).toEqual(listCoursePlaces());
  expect(await seriousFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Practise what you have read' }).press('Enter');
  await page.getByRole('banner').getByText('1 of 10').waitFor();
});

it('starts from a link, and stays switched off on pages that Back returns to', async () => {
  const page = await openPage(`${await exportPage()}#short`);
  const header = page.getByRole('banner');
  await page.reload();
  await header.getByText('short course 1 of').waitFor();
  expect(page.url()).toMatch(/#one-seat\/start$/);
  await page.getByRole('button', { name: 'Contents' }).click();
  const [kept, skipped] = [/1\.7 Diagnosing the outage$/, /1\.8 Adding a fourth node.*outside the short course/].map(
    (name) => page.getByRole('link', { name }),
  );
  const colourOf = (row) => row.evaluate((element) => getComputedStyle(element).color);
  expect(await colourOf(skipped)).not.toBe(await colourOf(kept));
  await skipped.click();
  await header.getByText('outside the short course').waitFor();
  await page.getByRole('button', { name: 'Contents' }).click();
  await page.getByRole('button', { name: 'Switch to the whole book' }).click();
  await page.goBack();
  await page.getByRole('heading', { level: 1, name: 'Network partitions' }).waitFor();
  expect(await header.innerText()).toContain('done in this chapter');
});

it('names the first unanswered question when a detour leads back into the course', async () => {
  const page = await openPage(`${await exportPage()}#short`, { viewport: PHONE });
  await page.getByRole('button', { name: 'Contents' }).click();
  await page.getByRole('link', { name: /1\.8 Adding a fourth node/ }).click();
  const detour = page.getByRole('banner').getByText('outside the short course');
  await detour.waitFor({ state: 'attached' });
  while ((await detour.count()) > 0)
    await page.locator(':is(.next-step button, .player-forward):visible').first().press('Enter');
  await page.getByText('The course has an earlier unanswered question. Type learn 1.1.').waitFor();

  await page.getByRole('button', { name: 'Cluster and prompt' }).click();
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  await prompt.fill('learn 1.1');
  await prompt.press('Enter');
  await page
    .locator('#app')
    .getByRole('heading', { name: /^1\.1 / })
    .waitFor();
});

it('keeps a corrected repeat, the closing page, a skip and the way back through reloads', async () => {
  const url = await exportPage();
  const page = await openPage(`${url}#short`);
  const app = page.locator('#app');
  const prompt = page.getByRole('textbox', { name: 'Command', exact: true });
  const type = async (line: string) => {
    await prompt.fill(line);
    await prompt.press('Enter');
  };
  const readOnTo = async (target) => {
    while ((await target.count()) === 0)
      await page.locator(':is(.next-step button, .player-forward):visible').first().press('Enter');
  };
  const expectAfterReload = async (text: string | RegExp) => {
    await app.getByText(text).first().waitFor();
    await page.reload();
    await waitUntilReady(page);
    await app.getByText(text).first().waitFor();
    expect(await app.innerText()).not.toContain('is gone');
  };
  const choices = page.locator('.choice:enabled');

  await type('learn 3.1');
  await readOnTo(choices);
  await choices.first().click();
  await page.waitForFunction(() => JSON.stringify(localStorage).includes('missed'));
  await type('learn 3.7');
  await readOnTo(app.getByText('A question that you missed'));
  await choices.filter({ hasText: '160' }).click();
  await expectAfterReload(/Correct/);
  await readOnTo(app.getByText('The book keeps your place'));
  await expectAfterReload('The book keeps your place');

  await type('learn 4.3.1');
  await type('wait 7s');
  await app.getByText('7 s later').first().waitFor();
  await type('learn 6.6');
  await expectAfterReload('Type back to return to 4.3.');
  await type('back');
  await app.getByText('wait 7s').first().waitFor();
  const nextStep = /^(Continue|Next)/;
  expect(await app.getByText(nextStep).count()).toBe(0);
  await type('skip');
  await expectAfterReload(nextStep);
});
