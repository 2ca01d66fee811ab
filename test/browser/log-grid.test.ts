import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { seriousFindings } from './accessibility.ts';
import { exportPage, LAPTOP, openPage } from './harness.ts';

const linkTo = async (script: string): Promise<string> =>
  `${await exportPage('split')}#run=${encodeURIComponent(script)}`;

const rowsOf = async (page: Page, selector: string): Promise<readonly string[]> =>
  (await page.locator(`${selector} tbody tr`).allInnerTexts()).map((row) => row.replace(/\s+/g, ' ').trim());

describe('the log grid', () => {
  it('compares the logs below the cluster and in the output of log, in at most a third of the picture', async () => {
    const page = await openPage(await linkTo('use etcd; set x 1; partition a; set x 2; set x@b 3; wait 1s; log'));
    await page.locator('.log-listing').waitFor();
    const rows = await rowsOf(page, '.cluster-figure .log-grid');
    expect(rows.slice(0, 2)).toEqual(['a 2 no-op 2 x=1 ≠(2 x=2) –', 'b 2 no-op 2 x=1 3 no-op 3 x=3']);
    expect((await rowsOf(page, '.log-listing'))[0]).toContain('≠(2 put x 2)');
    expect(await seriousFindings(page)).toEqual([]);
    await page.setViewportSize(LAPTOP);
    const heightOf = async (selector: string): Promise<number> =>
      (await page.locator(selector).boundingBox())?.height ?? Number.NaN;
    await expect
      .poll(async () => (await heightOf('.cluster-figure .log-grid')) / (await heightOf('.cluster-figure')))
      .toBeLessThanOrEqual(0.34);
  });

  it('shows election timers while there is no leader', async () => {
    const page = await openPage(await linkTo('use etcd; crash a'));
    await expect
      .poll(() => page.locator('.node-election').allInnerTexts())
      .toEqual([expect.stringMatching(/^timer/), expect.stringMatching(/^timer/)]);
    expect(await seriousFindings(page)).toEqual([]);
  });

  it('is not on the landing page', async () => {
    const page = await openPage(await exportPage());
    await page.locator('.landing-cluster .node-card').first().waitFor();
    expect(await page.locator('.landing-cluster').innerText()).not.toMatch(/\b(term|index|votes|voted)\b/);
  });
});
