import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { exportPage, openPage, type PageOptions, PHONE } from './harness.ts';
import { findLayoutFaults } from './stage-geometry.ts';

/** Which fonts are installed varies, so this widens every letter of the default ones. */
function widenFonts(): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('* { letter-spacing: 0.12em }');
  document.adoptedStyleSheets = [sheet];
}

const openScript = async (script: string, options?: PageOptions): Promise<Page> =>
  openPage(`${await exportPage('levels')}#run=${encodeURIComponent(script)}`, { initScript: widenFonts, ...options });

it.each(['cassandra', 'etcd'])('the labels of a replay on %s fit in a wide font', async (system) => {
  const page = await openScript(`use ${system};set x apple;settle;partition c;set x pear;play`);
  const slider = page.getByRole('slider', { name: 'Step' });
  await page.locator('.message-label').first().waitFor();
  for (let left = await page.locator('.player-captions p').count(); left > 0; left--) {
    expect(await findLayoutFaults(page)).toEqual([]);
    await slider.press('ArrowRight');
  }
});

it.each(['diagram', 'history'])('the text of `%s` stays inside its figure in a wide font', async (command) => {
  const page = await openScript(`use etcd;set x ${'W'.repeat(36)};${command}`, { viewport: PHONE });
  const texts = page.getByRole('log').locator('svg text');
  await texts.first().waitFor();
  const outside = await texts.evaluateAll((all) =>
    all.flatMap((text) => {
      const { left, right } = text.getBoundingClientRect();
      const frame = (text.closest('svg') as Element).getBoundingClientRect();
      return left < frame.left - 1 || right > frame.right + 1 ? [text.textContent] : [];
    }),
  );
  expect(outside).toEqual([]);
});
