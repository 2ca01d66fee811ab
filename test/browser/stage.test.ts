import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { seriousFindings } from './accessibility.ts';
import { exportPage, openPage, PHONE } from './harness.ts';
import { findLayoutFaults } from './stage-geometry.ts';

const SIDEWAYS = { width: 844, height: 390 };
const FRAME = { width: 800, height: 580 };
const PROJECTOR = { width: 1920, height: 1080 };
const SIZES = [PHONE, SIDEWAYS, { width: 720, height: 420 }, FRAME, { width: 1366, height: 768 }, PROJECTOR];
const ELECTION = 'use+etcd;set+x+1;settle;crash+a;wait+3s';

/** Checks every step at each size. */
async function expectClearSteps(page: Page, sizes = SIZES): Promise<void> {
  const slider = page.getByRole('slider', { name: 'Step' });
  for (const size of sizes) {
    await page.setViewportSize(size);
    const count = Number(await slider.getAttribute('max'));
    for (let step = 1; step <= count; step++) {
      await slider.fill(String(step));
      await expect.poll(() => findLayoutFaults(page), { message: `step ${step} at ${size.width} px` }).toEqual([]);
    }
  }
}

async function openLessonReplay(viewport: typeof PHONE): Promise<Page> {
  const page = await openPage(`${await exportPage('cap-60')}#2`, { viewport });
  await page.locator('.choice').first().click();
  await page.getByRole('button', { name: 'Watch it step by step' }).click();
  await page.getByRole('slider').waitFor();
  return page;
}

it('fills the width beside a lesson, and moves no node for an answer, output or a replay', async () => {
  const viewport = { width: 1366, height: 768 };
  const page = await openPage(`${await exportPage()}#1.3`, { viewport });
  const centres = () =>
    page
      .locator('.cluster-node')
      .evaluateAll((nodes) =>
        nodes
          .map((node) => node.getBoundingClientRect())
          .map(({ x, y, width, height }) => [x + width / 2, y + height / 2].map(Math.round)),
      );
  await page.locator('.node-value', { hasText: '?' }).waitFor();
  const { width, height } = await page.locator('.cluster-stage').boundingBox();
  expect(width * height).toBeGreaterThan(0.2 * viewport.width * viewport.height);
  const asked = await centres();
  expect(asked).toHaveLength(3);
  await page.locator('.choice').first().click();
  await page.locator('.node-card [data-tag=stale]').first().waitFor();
  expect(await centres()).toEqual(asked);
  for (const [line, shown] of [
    ['set price a-rather-long-value @c', '.node-key:text("price")'],
    ['why', '.log-command:has-text("why")'],
    ['play', '.cluster-client'],
  ]) {
    await page.getByRole('textbox', { name: 'Command' }).fill(line);
    await page.keyboard.press('Enter');
    await page.locator(shown).first().waitFor();
    expect(await centres(), line).toEqual(asked);
  }
});

it.each(sampleOf([PHONE, { width: 1366, height: 768 }]))(
  'shows long siblings in full at $width px',
  async (viewport) => {
    const page = await openPage(`${await exportPage()}#6.3`, { viewport });
    await page.locator('.choice, .next-step button').first().waitFor();
    while ((await page.locator('.choice').count()) === 0) await page.locator('.next-step button').first().click();
    await page.locator('.choice').last().click();
    const lines = page.locator('.node-card:visible').first().locator('.node-line');
    await expect.poll(() => lines.allTextContents()).toEqual(['cart = dinner, parking', 'cart | drink, parking']);
    const faults = await findLayoutFaults(page, '.cluster-figure');
    expect(faults.filter((fault) => fault.startsWith('cut off'))).toEqual([]);
  },
);

describe('a replay', () => {
  it.each([
    ELECTION,
    'use+kubernetes;apply+shop+replicas=3;wait+10s;partition+n1;wait+6m',
    'use+postgres+net=%22a-c+50ms%22;set+order+ana;settle',
    'use+etcd;set+seat+free;partition+c;ben@c:+read+seat',
    'use+hbase;ana:+set+seat+ana;powerloss+a;ben@b:+read+seat',
  ])('has no covered or cut-off text in the playground: %s', async (commands) => {
    await expectClearSteps(await openPage(`${await exportPage('cap-60')}#run=${commands};play`), sampleOf(SIZES));
  });

  it('takes the free space of a lesson, at any size', async () => {
    const page = await openLessonReplay(PROJECTOR);
    const { width, height } = await page.locator('.cluster-panel .cluster-figure').boundingBox();
    expect(width * height).toBeGreaterThan(0.4 * PROJECTOR.width * PROJECTOR.height);
    await expectClearSteps(page);
  });

  it.each([PROJECTOR, SIDEWAYS])(
    'has one set of controls at $width px, through which Enter leads back to the text',
    async (viewport) => {
      const page = await openLessonReplay(viewport);
      expect(await page.getByRole('button', { name: 'Next step' }).count()).toBe(1);
      expect(await seriousFindings(page)).toEqual([]);
      const count = Number(await page.getByRole('slider').getAttribute('max'));
      for (let step = 0; step < count; step++) await page.keyboard.press('Enter');
      await page.locator('.next-step button').waitFor();
      expect(await page.locator('.player').count()).toBe(0);
    },
  );
});

describe('the embedded player', () => {
  it('plays in a sandboxed frame, which has no storage, and cannot be closed', async () => {
    const url = await exportPage('cap-60');
    const host = `${url}.host.html`;
    const iframe = `<iframe src="${url}#view=player&amp;run=${ELECTION}" width="800" height="580" sandbox="allow-scripts"></iframe>`;
    writeFileSync(fileURLToPath(host), `<!doctype html><html data-ready>${iframe}`);
    const page = await openPage(host, { embeds: url, reducedMotion: 'no-preference' });
    const frame = await (await page.waitForSelector('iframe')).contentFrame();
    await frame.getByRole('button', { name: 'Pause' }).click();
    await expect(frame.evaluate('localStorage.length')).rejects.toThrow(/sandboxed/);
    expect(await frame.locator('.cluster-title > :first-child').innerText()).toBe('Election');
    expect(await frame.locator('#app :is(header, textarea, [role=log], [role=alert])').count()).toBe(0);
    await frame.getByRole('slider').focus();
    for (const key of ['End', 'Enter', 'Escape']) await page.keyboard.press(key);
    await frame.getByRole('button', { name: 'Play again' }).waitFor();
    expect(await findLayoutFaults(frame)).toEqual([]);
  });

  it.each([
    ['use etcd nodes=5;set x 1;settle;partition a b;set x 2;set x@c 3;heal;wait 3s', '1'],
    ['use kafka acks=1;append log m1;settle;partition a;append log@a m2;wait 15s;append log@b m3;heal;wait 15s', '0'],
  ])('draws its text at full size, with idle links up to five nodes: %s', async (script, opacity) => {
    const page = await openPage(`${await exportPage('cap-60')}#view=player&run=${encodeURIComponent(script)}`, {
      viewport: FRAME,
    });
    await page.getByRole('slider').fill('2');
    await expect.poll(() => findLayoutFaults(page)).toEqual([]);
    expect((await page.locator('.node-line').first().boundingBox()).height).toBeGreaterThan(15);
    const legend = await page.getByRole('button', { name: 'Legend' }).boundingBox();
    expect(legend.y + legend.height).toBeLessThanOrEqual(FRAME.height);
    const opacities = await page
      .locator('.cluster-stage .cluster-link')
      .evaluateAll((links) => links.map((link) => getComputedStyle(link).opacity));
    expect(new Set(opacities)).toEqual(new Set([opacity]));
  });

  it('explains a bad link, saves nothing, and follows a corrected one', async () => {
    const url = await exportPage('cap-60');
    const page = await openPage(`${url}#view=player&run=use+etcd;crash+z`, { viewport: FRAME });
    expect(await page.getByRole('alert').innerText()).toMatch(/cannot be played.*crash z.*no node "z"/s);
    await page.goto(`${url}#view=player&run=${ELECTION}`);
    await page.getByRole('slider').waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    expect(await page.evaluate('localStorage.length')).toBe(0);
  });
});

it('keeps working in a browser that refuses to change its history', async () => {
  const initScript = (): void => {
    history.pushState = history.replaceState = () => {
      throw new DOMException('refused', 'SecurityError');
    };
  };
  const page = await openPage(`${await exportPage('cap-60')}#2`, { initScript });
  await page.getByRole('button', { name: 'Enlarge into the playground' }).click();
  await page.getByRole('button', { name: 'Close playground' }).click();
  await page.evaluate('location.hash = "#6"');
  await page.getByRole('heading', { level: 1, name: 'A PostgreSQL failover' }).waitFor();
  expect(await page.getByRole('alert').count()).toBe(0);
});

it.each(sampleOf([PHONE, { width: 1366, height: 768 }]))(
  'names the sites and a cut between groups at $width px',
  async (viewport) => {
    const commands = encodeURIComponent('use etcd a b c d e net="a b | c d | e"; cut a b | c d');
    const page = await openPage(`${await exportPage('split')}#run=${commands}`, { viewport });
    await page.getByRole('log').getByText('links cut between {a b} and {c d}').waitFor();
    expect(await page.locator('.cluster-sites').innerText()).toBe('sites: a b | c d | e');
    expect(await findLayoutFaults(page, '.cluster-figure')).toEqual([]);
  },
);
