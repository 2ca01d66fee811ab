import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { exportChapter, exportPage, openPage, PHONE } from './harness.ts';

const promptOf = (page: Page) => page.getByRole('textbox', { name: 'Command', exact: true });
const waitForOutput = (page: Page, text: string) => page.getByRole('log').getByText(text).first().waitFor();

it('completes, recalls, runs pasted lines and downloads a script', async () => {
  const page = await openPage(`${await exportPage()}#1`);
  const prompt = promptOf(page);
  await prompt.fill('parti');
  await page.getByRole('group', { name: 'Completions' }).getByText('partition').waitFor();
  await prompt.press('Tab');
  expect(await prompt.inputValue()).toBe('partition ');
  await prompt.press('Tab');
  expect(await page.locator(':focus').textContent()).toBe('Run');

  await prompt.fill('use etcd\nset x pear\nsave tour.cap');
  const [download] = await Promise.all([page.waitForEvent('download'), prompt.press('Enter')]);
  expect(download.suggestedFilename()).toBe('tour.cap');
  expect(readFileSync(await download.path(), 'utf8')).toContain('\nset x pear\n');
  await prompt.press('ArrowUp');
  await prompt.press('ArrowUp');
  expect(await prompt.inputValue()).toBe('set x pear');
});

it('asks for `use` at a design without a cluster, and points settings back to its options', async () => {
  const page = await openPage(`${await exportPage()}#3.9`);
  const enter = async (line: string): Promise<void> => {
    await promptOf(page).fill(line);
    await promptOf(page).press('Enter');
  };
  await enter('W=2 R=2');
  await page.getByText('name one option each for write, read').first().waitFor();
  await enter('set price 45 level=quorum');
  await waitForOutput(page, 'No cluster is running');
  await enter('use cassandra; set price 45 level=quorum');
  await waitForOutput(page, 'acknowledged');
  expect(await page.getByRole('log').innerText()).not.toContain('etcd');
});

it('shows the closest sections for a question, and returns to the sandbox', async () => {
  const page = await openPage(`${await exportPage()}#1`);
  const enter = async (line: string): Promise<void> => {
    await promptOf(page).fill(line);
    await promptOf(page).press('Enter');
  };
  await enter('set note mine');
  await waitForOutput(page, 'acknowledged');
  await enter('why is write skew bad?');
  await page.getByRole('dialog').getByText('The 3 closest sections.').waitFor();
  await page.getByRole('dialog').getByText('To explain the last result, type `why` alone.').waitFor();
  expect(await page.locator('.search-results span').count()).toBe(3);
  await page.keyboard.press('Enter');
  await page.locator('.search-target').waitFor();
  await enter('back');
  await waitForOutput(page, 'set note mine');
});

it('sets a quoted command in its own font instead of backticks', async () => {
  const page = await openPage(`${await exportPage('split')}#run=use+etcd;partition+c;read+x@c;why`);
  await waitForOutput(page, 'a and b were cut off from c by partition c (command 2).');
  expect(await page.getByRole('log').locator('.text-command').allInnerTexts()).toContain('partition c');
});

it('runs, copies, cancels and closes links on a phone without a clipboard', async () => {
  const url = await exportPage();
  const page = await openPage(`${url}#run=use+etcd;partition+a+b;read+x@c`, {
    viewport: PHONE,
    initScript: () =>
      void Object.defineProperty(Reflect.get(globalThis, 'navigator'), 'clipboard', { value: undefined }),
  });
  await waitForOutput(page, 'read x@c');
  await page.getByRole('button', { name: 'Copy link', exact: true }).click();
  expect(await page.getByLabel('Link to this sandbox').inputValue()).toBe(
    `${url}#run=use+etcd+a+b+c+seed=1;partition+a+b;read+x@c`,
  );

  await page.goto(`${url}#run=hunt+two+leaders+runs=1000000`);
  await page.getByRole('button', { name: 'Cancel' }).click();
  await waitForOutput(page, 'interrupted');
  await page.getByRole('button', { name: 'Close playground' }).click();
  await page.waitForURL(({ hash }) => !hash.startsWith('#run='));
});

const SLOW_SETTLE = 'use etcd; drift b 1000x; slow c 2m; set x 1; settle';

it.each([
  SLOW_SETTLE,
  'use kubernetes; apply web replicas=2; wait 10s; partition n1 n2; kubectl delete pod web-1; wait 10d',
])('shows the progress of "%s", and Cancel leaves the cluster as it was', async (line) => {
  const commands = line.split('; ');
  const page = await openPage(`${await exportPage('split')}#run=use+etcd`);
  const prompt = promptOf(page);
  const type = async (text: string): Promise<void> => {
    await prompt.fill(text);
    await prompt.press('Enter');
  };
  const readState = async (marker: string): Promise<string> => {
    await type(`state; show # ${marker}`);
    await waitForOutput(page, marker);
    return (await page.getByRole('log').innerText()).split(marker)[1] ?? '';
  };
  await type(commands.slice(0, -1).join('; '));
  const before = await readState('first');
  await type(commands.at(-1) ?? '');
  await page.getByText(/^time .*, \d+ events$/).waitFor();
  await page.getByRole('button', { name: 'Cancel' }).click();
  await waitForOutput(page, 'the command was undone');
  expect(before).toContain('leader');
  expect(await readState('second')).toBe(before);
});

it("shows the progress of a lesson's own slow example", async () => {
  const commands = SLOW_SETTLE.replace('settle', 'wait 10s');
  const page = await openPage(await exportChapter(`# Talk\n\n## Slow\n\nText.\n\n\`\`\`cap\n${commands}\n\`\`\`\n`));
  const statuses = await page.evaluateHandle(() => {
    // Each reading of the clock takes a second, so the example is slow on any computer.
    let nowMs = performance.now();
    performance.now = () => (nowMs += 1000);
    const seen: string[] = [];
    new MutationObserver(() => {
      for (const status of document.querySelectorAll<HTMLElement>('[role=status]'))
        if (status.checkVisibility()) seen.push(status.innerText);
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
    return seen;
  });
  const progress = /time .*, \d+ events/;
  await page.keyboard.press('Enter');
  await expect.poll(() => statuses.jsonValue(), { timeout: 60_000 }).toContainEqual(expect.stringMatching(progress));
  await page.getByRole('status').getByText(progress).waitFor({ state: 'detached' });
});
