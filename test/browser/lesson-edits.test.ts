import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { WEEK_1, withFrontMatter } from '../harness/edited-lesson.ts';
import { openPage, switchReader, waitUntilReady } from './harness.ts';

/** A page that its author replaces with new editions. */
async function handOut() {
  const workspace = new CliWorkspace();
  onTestFinished(() => workspace.remove());
  const publish = (text: string, file = 'week1.md') =>
    workspace.run(['export', workspace.writeFile(file, text), '-o', 'page.html', '--force']);
  publish(WEEK_1);
  const url = pathToFileURL(join(workspace.path, 'page.html')).href;
  return { publish, url, page: await openPage(url) };
}

async function reopen(page: Page, url: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(url);
  await waitUntilReady(page);
}

const choose = (page: Page, index: number) => page.locator('.choice:enabled').nth(index).click();
const dialogOf = (page: Page) => page.getByRole('dialog', { name: 'Progress' });
const openProgress = (page: Page) => page.getByRole('banner').getByRole('button', { name: 'Progress' }).click();
const firstTries = async (page: Page) =>
  /Right at first try\s+(\d+ of \d+)/.exec(await dialogOf(page).innerText())?.[1];

test("answers, a draft and the reader's name follow a new title, file name and question", async () => {
  const { publish, url, page } = await handOut();
  await choose(page, 0);
  await reopen(page, `${url}#why`);
  await page.getByLabel('Your answer').fill('Half a thought');
  await openProgress(page);
  await page.getByLabel('Your name').fill('Ana');

  const edited = WEEK_1.replace('Quorms', 'Quorums').replace('retrun', 'return').replace('slug: why', 'slug: reason');
  const entries =
    'file-week1-md/Quorms: file-new-md/Quorums, guess-what-does-c-retrun: guess-what-does-c-return, why: reason';
  expect(publish(withFrontMatter(edited, `renamed: { ${entries} }`), 'new.md').stderr).toBe('');
  await reopen(page, `${url}#reason`);
  expect(await page.getByLabel('Your answer').inputValue()).toBe('Half a thought');
  await page.getByLabel('Your answer').fill('Whole.');
  await page.getByRole('button', { name: 'Submit answer' }).click();

  await reopen(page, `${url}#reason`);
  expect(await page.getByLabel('Your answer').inputValue()).toBe('Whole.');
  await openProgress(page);
  expect([await firstTries(page), await page.getByLabel('Your name').inputValue()]).toEqual(['1 of 1', 'Ana']);

  // A new reader inherits nothing from the old names.
  await switchReader(dialogOf(page), 'New reader');
  await openProgress(page);
  expect([await firstTries(page), await page.getByLabel('Your name').inputValue()]).toEqual([undefined, '']);
  expect(await dialogOf(page).innerText()).toContain('Switch to Ana (2 answered)');
});

test('a reader is told once of another version', async () => {
  const { publish, url, page } = await handOut();
  await choose(page, 0);
  publish(WEEK_1.replace('use etcd', 'use cassandra'));
  await reopen(page, url);
  await page.getByText('You answered another version').waitFor();
  await reopen(page, url);
  expect(await page.getByText('You answered another version').count()).toBe(0);
});

test('a second tab cannot improve a mark, and Progress agrees with its download', async () => {
  const { url, page: first } = await handOut();
  const second = await first.context().newPage();
  await reopen(second, url);
  await choose(first, 1);
  await expect.poll(() => second.evaluate(() => JSON.stringify(localStorage))).toContain('missed');
  await choose(second, 0);

  await openProgress(second);
  expect(await firstTries(second)).toBe('0 of 1');
  const [file] = await Promise.all([
    second.waitForEvent('download'),
    dialogOf(second).getByRole('button', { name: 'Download' }).click(),
  ]);
  const { exercises } = JSON.parse(readFileSync(await file.path(), 'utf8')).progress.chapters['file-week1-md'];
  expect(exercises['guess-what-does-c-retrun']).toMatchObject({ state: 'missed', choice: 1 });
});

test('a reload after a heading is corrected keeps the task and its command', async () => {
  const { publish, url, page } = await handOut();
  const lesson = `${WEEK_1}\n## The partiton heals\n\nTry it.\n\n~~~cap try\nheal\nread x@c\nexpect old\n~~~\n`;
  publish(lesson);
  await reopen(page, `${url}#the-partiton-heals`);
  await page.getByRole('textbox', { name: 'Command', exact: true }).fill('heal');
  await page.keyboard.press('Enter');
  const command = page.locator('.log-command', { hasText: 'heal' });
  await command.waitFor();

  publish(lesson.replace('partiton', 'partition'));
  await page.reload();
  await command.waitFor();
  expect(page.url()).toContain('the-partition-heals');
  expect(await page.locator('body').innerText()).not.toMatch(/is gone|There is no section/);
});
