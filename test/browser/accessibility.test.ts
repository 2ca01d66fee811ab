import { describe, expect, it } from 'vitest';
import { seriousFindings } from './accessibility.ts';
import { DESKTOP, exportPage, openPage, PHONE } from './harness.ts';

// read-through.test.ts audits the scenes. These are the views that reading does not open.

const COMMANDS =
  'use+cassandra;set+x+1;settle;partition+c;set+x+2;read+x@c;why;diagram;history;check;crash+b;show;stats;help;nonsense';

describe.each([
  ['a light desktop', { viewport: DESKTOP, colorScheme: 'light' }],
  ['a dark phone', { viewport: PHONE, colorScheme: 'dark' }],
] as const)('on %s', (_, device) => {
  it('the sandbox and the dialogs have no serious finding', async () => {
    const page = await openPage(`${await exportPage('cap-60')}#run=${COMMANDS}`, device);
    await page.getByRole('log').getByText('there is no command').waitFor();
    expect(await seriousFindings(page)).toEqual([]);
    for (const name of ['Search', 'Glossary', ...(device.viewport === PHONE ? ['Contents'] : [])]) {
      await page.getByRole('banner').getByRole('button', { name }).click();
      await page.getByRole('dialog').waitFor();
      if (name !== 'Contents') await page.keyboard.type('quorum');
      expect(await seriousFindings(page), name).toEqual([]);
      await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
    }
  });

  it('the static text has no serious finding', async () => {
    const page = await openPage(await exportPage('cap-60'), device);
    // axe-core needs scripts, so show the page as it is before they start.
    await page.evaluate(
      'document.documentElement.removeAttribute("data-ready"); document.getElementById("app").hidden = true',
    );
    expect(await page.isVisible('#static')).toBe(true);
    expect(await seriousFindings(page)).toEqual([]);
  });
});

it('the audit reports a button without a name', async () => {
  const page = await openPage(await exportPage('split'));
  await page.evaluate('document.querySelector("#app main").append(document.createElement("button"))');
  expect(await seriousFindings(page)).toEqual([expect.stringContaining('button-name')]);
});
