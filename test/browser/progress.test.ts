import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { seriousFindings } from './accessibility.ts';
import { exportPage, importFile, openPage, PHONE, seedPractice, waitUntilReady } from './harness.ts';

function openTerminal() {
  const workspace = new CliWorkspace();
  onTestFinished(() => workspace.remove());
  return { workspace, run: (...args: string[]) => workspace.run(['progress', ...args]) };
}

const dialogOf = (page: Page) => page.getByRole('dialog', { name: 'Progress' });
const openProgress = (page: Page) => page.getByRole('banner').getByRole('button', { name: 'Progress' }).click();
const storage = (page: Page) => page.evaluate(() => JSON.stringify(localStorage));

async function download(page: Page): Promise<string> {
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    dialogOf(page).getByRole('button', { name: 'Download' }).click(),
  ]);
  return readFileSync(await file.path(), 'utf8');
}

const solved = { state: 'solved', attempts: 1, hints: 0, sawSolution: false };

test('results travel between the terminal and a phone, and a bad file changes nothing', async () => {
  const { workspace, run } = openTerminal();
  run('--export', 'first.json');
  const file = JSON.parse(readFileSync(join(workspace.path, 'first.json'), 'utf8'));
  const text = '<img src=x onerror=alert(1)>';
  file.progress.chapters['one-seat'] = {
    exercises: { reply: { ...solved, written: { answers: [{ revision: 1, text }], points: {} } } },
  };
  file.progress.practice = {
    version: 1,
    skills: { 'quorum-read': { level: 1, day: 5, changed: 1, right: 2, wrong: 1 } },
  };
  const page = await openPage(await exportPage(), { viewport: PHONE });
  await seedPractice(page);
  await page.getByRole('banner').getByRole('button', { name: 'Practice' }).click();
  await page.getByRole('button', { name: 'Show the answer' }).click();
  await page.getByRole('button', { name: /^Read \d/ }).waitFor();
  await openProgress(page);
  await dialogOf(page).waitFor();

  const before = await storage(page);
  expect(await importFile(page, '<b>cut.json', '{"format":')).toMatch(
    /^Cannot import <b>cut\.json: it is truncated.*Download/,
  );
  expect(await storage(page)).toBe(before);
  expect(await importFile(page, 'a.json', JSON.stringify(file))).toBe('Added the results in a.json.');
  expect(await importFile(page, 'b.json', JSON.stringify(file))).toBe('b.json has no new results.');
  await dialogOf(page).getByText('3. Latency').click();
  expect(await seriousFindings(page)).toEqual([]);
  expect(await page.locator('.dialog-body').evaluate((body) => body.scrollWidth - body.clientWidth)).toBe(0);

  run('--import', workspace.writeFile('page.json', await download(page)));
  run('--import', workspace.writeFile('first.json', JSON.stringify(file)));
  const { skills, written } = JSON.parse(run('--json').stdout);
  expect([written.given, skills.reduce((sum, { right, wrong }) => sum + right + wrong, 0)]).toEqual([1, 4]);

  await dialogOf(page).getByRole('link', { name: 'Continue' }).click();
  await dialogOf(page).waitFor({ state: 'detached' });
  await page.evaluate('location.hash = "#one-seat/reply"');
  await page.reload();
  await waitUntilReady(page);
  await page.getByRole('main').getByText(text).waitFor();

  file.progress.chapters['one-seat'].exercises.reply.written.answers.unshift({ revision: 2, text: 'A better reply' });
  await openProgress(page);
  await importFile(page, 'c.json', JSON.stringify(file));
  await page.keyboard.press('Escape');
  await page.getByRole('main').getByText('A better reply').waitFor();
  await page.reload();
  await page.getByRole('main').getByText('A better reply').waitFor();
});

test.each(['course', 'course/01-shop.md'])(
  'the page of %s and the terminal agree on the book, also without storage',
  async (name) => {
    const { workspace, run } = openTerminal();
    mkdirSync(join(workspace.path, 'course'));
    const question =
      '```guess\nask: Who?\nchoices: [{ value: ana }, { value: ben }]\n```\n\n```cap name=who\nset seat ana\nread seat\n```\n';
    workspace.writeFile('course/01-shop.md', `# Shop\n\n${question}`);
    workspace.writeFile('course/02-bank.md', `# Bank\n\n${question}`);
    const blockStorage = () => Object.defineProperty(window, 'localStorage', { value: undefined });
    const page = await openPage(await exportPage(join(workspace.path, name)), { initScript: blockStorage });
    await page.getByRole('main').getByRole('button', { name: /ana/ }).click();
    await page.getByRole('banner').getByText('1 of 1 done').waitFor();
    await openProgress(page);
    workspace.writeFile('page.json', await download(page));
    expect(run('--import', 'page.json').stderr).toContain('it belongs to the book');
    expect(run('--book', name, '--import', 'page.json').stdout).toBe('Added the results in page.json.\n');
    run('--book', name, '--export', 'page.json');
    expect(await importFile(page, 'back.json', readFileSync(join(workspace.path, 'page.json'), 'utf8'))).toBe(
      'back.json has no new results.',
    );
  },
);

test('attendees download named results from the last screen, and the host reads them as a class', async () => {
  const { workspace, run } = openTerminal();
  mkdirSync(join(workspace.path, 'class'));
  const question =
    '```guess\nask: Who?\nchoices: [{ value: ana }, { value: ben }]\n```\n\n```cap name=who\nset seat ana\nread seat\n```\n';
  workspace.writeFile('shop.md', `# Shop\n\n${question}`);
  const url = await exportPage(join(workspace.path, 'shop.md'));
  const fileNames = [];
  for (const [name, answer] of [
    ['Zoë 1', /ana/],
    ['../Ben', /ben/],
    ['', /ben/],
  ]) {
    const page = await openPage(url, { viewport: PHONE });
    const main = page.getByRole('main');
    await main.getByRole('button', { name: answer }).click();
    const field = main.getByLabel('Your name');
    const next = main.getByRole('button', { name: 'Continue' });
    await expect
      .poll(async () => (await field.isVisible()) || void (await next.click({ timeout: 500 }).catch(() => {})), {
        timeout: 30_000,
      })
      .toBe(true);
    await field.pressSequentially(name);
    expect(await seriousFindings(page)).toEqual([]);
    const [file] = await Promise.all([page.waitForEvent('download'), field.press('Enter')]);
    fileNames.push(file.suggestedFilename());
    await file.saveAs(join(workspace.path, 'class', file.suggestedFilename()));
    await page.reload();
    await waitUntilReady(page);
    await openProgress(page);
    expect(await dialogOf(page).getByLabel('Your name').inputValue()).toBe(name);
    expect(JSON.parse(await download(page)).name).toBe(name || undefined);
  }
  expect(fileNames).toEqual(['Shop-Zoë-1-progress.json', 'Shop-Ben-progress.json', 'Shop-progress.json']);
  const { people, tasks } = JSON.parse(run('class', '--book', 'shop.md', '--json').stdout);
  expect(people.map(({ name }) => name)).toEqual(['../Ben', 'Zoë 1', 'Shop-progress']);
  expect(tasks).toMatchObject([{ right: 1, wrongAnswers: [{ answer: 'ben', count: 2 }] }]);
});
