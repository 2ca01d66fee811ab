import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { TINT_COUNT } from '../../src/view/cluster/value-tints.ts';
import { seriousFindings } from './accessibility.ts';
import { exportChapter, exportPage, openPage, type PageOptions } from './harness.ts';

const LESSON = `# Lesson

## Question

~~~guess
ask: What does c return?
choices: [{ value: apple }, { value: pear }]
~~~

~~~cap
use cassandra; set x apple; settle; partition c; set x pear; settle
read x@c
~~~
`;

async function run(page: Page, line: string): Promise<void> {
  await page.getByRole('textbox', { name: 'Command' }).fill(line);
  await page.keyboard.press('Enter');
  await page.locator('.log-command', { hasText: line }).waitFor({ state: 'attached' });
}

async function openCluster(setup: string, line: string, options?: PageOptions): Promise<Page> {
  const page = await openPage(`${await exportChapter(LESSON)}#run=${encodeURIComponent(`use ${setup}`)}`, options);
  await page.locator('.log-command').waitFor();
  await run(page, line);
  return page;
}

const coloursOf = (page: Page, scope = '.node-value'): Promise<string[]> =>
  page
    .locator(`${scope} [data-tint]`)
    .evaluateAll((all) => all.map((element) => getComputedStyle(element).backgroundColor));

it('a value keeps its tint from command to command, in a replay and on messages', async () => {
  const page = await openCluster('etcd', 'set x apple; settle');
  const [apple] = await coloursOf(page);
  await run(page, 'partition c; set x pear; settle');
  const [pear] = await coloursOf(page);
  expect(pear).not.toBe(apple);
  expect(await coloursOf(page)).toEqual([pear, pear, apple]);
  expect(await page.locator('.node-card .node-line[data-kind=value]').last().textContent()).toBe('x = applestale');
  await run(page, 'play 5');
  await page.locator('.message-label').first().waitFor();
  expect(await coloursOf(page)).toEqual([apple, apple, apple]);
  expect(await coloursOf(page, '.message-label')).toEqual([pear]);
  const lost = page.locator('.message-layer [data-state=lost]');
  while ((await lost.count()) === 0) await page.getByRole('button', { name: 'Next step' }).click();
  expect(await lost.first().getAttribute('data-tint')).toBeNull();
});

it('tells long values apart that are cut off alike', async () => {
  const start = 'w'.repeat(60);
  const page = await openCluster('cassandra', `partition c; set x ${start}1; set x@c ${start}2; settle`);
  expect(new Set(await coloursOf(page)).size).toBe(2);
});

it('does not tint a value that a question hides', async () => {
  const page = await openPage(await exportChapter(LESSON));
  const masked = page.locator('.node-value', { hasText: '?' });
  await masked.first().waitFor();
  expect(await masked.locator('[data-tint]').count()).toBe(0);
});

it.each(['light', 'dark'] as const)(
  'gives siblings different tints of grey, blue and violet, which all pass axe-core in the %s theme',
  async (colorScheme) => {
    const writes = Array.from({ length: TINT_COUNT }, (_, i) => `set x@${'abc'[i % 3]} v${i}`);
    const page = await openCluster('riak', `partition a | b | c; ${writes.join('; ')}`, { colorScheme });
    const colours = new Set(await coloursOf(page));
    expect(colours.size).toBe(TINT_COUNT);
    for (const colour of colours) {
      const [red, green, blue] = colour.match(/\d+/g).map(Number);
      expect(blue, colour).toBeGreaterThan(Math.max(red, green));
    }
    // axe-core cannot judge the contrast of text that another element covers.
    await page.evaluate(
      'for (const cover of document.querySelectorAll(".node-button, .cluster-stage svg")) cover.style.display = "none"',
    );
    expect(await seriousFindings(page)).toEqual([]);
  },
);

it('gives a scene the same tints however it was reached', async () => {
  const url = await exportPage();
  const tintsAfter = async (hashes: readonly string[]): Promise<string[]> => {
    const page = await openPage(`${url}#${hashes[0]}`);
    for (const hash of hashes) {
      await page.goto(`${url}#${hash}`);
      await page.locator('.node-card').first().waitFor();
    }
    await page.locator('.choice').first().click();
    await page.locator('.node-card [data-tag=stale]').first().waitFor();
    return coloursOf(page);
  };
  const direct = await tintsAfter(['1.3']);
  expect(new Set(direct).size).toBe(2);
  expect(await tintsAfter(['run=use+etcd;set+y+1;set+seat+ben;settle', 'levels', '1.3'])).toEqual(direct);
});
