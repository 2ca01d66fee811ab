import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { loadSystems } from '../../src/systems/index.ts';
import { render } from '../../src/view/render.ts';
import { exportChapter, openPage } from './harness.ts';

const HUNT = 'use redis; hunt stale read ops=6 seed=2 runs=50';
const CHAPTER = `# Hunts\n\nType a command.\n\n## Scripted\n\n~~~cap\n${HUNT.replace('; ', '\n')}\n~~~\n`;

await loadSystems(HUNT);
const withoutSpaces = (text: string): string => text.replace(/\s/g, '');
const { blocks, rows } =
  runToCompletion(runLines(openSession(), [parseGeneratedCommand(HUNT)])).at(-1)?.reply ?? expect.unreachable();
const terminalOutput = withoutSpaces(render(blocks, { width: 200, colour: false, ascii: false }).join(''));

async function type(page: Page, command: string): Promise<void> {
  const prompt = page.getByLabel('Command', { exact: true });
  await prompt.fill(command);
  await prompt.press('Enter');
}

async function expectTerminalOutput(page: Page): Promise<void> {
  await expect
    .poll(async () => withoutSpaces(await page.locator('#app').innerText()), { timeout: 30_000 })
    .toContain(terminalOutput);
}

/** Records the last status that a worker sent, to tell its result from that of the fallback. */
function observeWorkers(): void {
  globalThis.Worker = class extends Worker {
    constructor(url: string | URL) {
      super(url);
      this.addEventListener('message', ({ data }) => document.body.setAttribute('data-hunt', data.state));
    }
  };
}

test("Cancel ends a hunt's worker, and the next hunt gives the terminal's result", async () => {
  const page = await openPage(await exportChapter(CHAPTER), { initScript: observeWorkers });
  await type(page, 'hunt two leaders runs=1000000');
  await page
    .getByText(/\d of 1,000,000 runs/)
    .first()
    .waitFor();
  expect(await page.getAttribute('body', 'data-hunt')).toBe('running');
  expect(page.workers()).toHaveLength(1);
  await page.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('log').getByText('interrupted').waitFor();
  await type(page, HUNT);
  await expectTerminalOutput(page);
  expect(await page.getAttribute('body', 'data-hunt')).toBe('done');
  await expect.poll(() => page.workers().length, { timeout: 30_000 }).toBe(0);
});

test("a chapter's hunt runs in a worker", async () => {
  const page = await openPage(`${await exportChapter(CHAPTER)}#scripted`, { initScript: observeWorkers });
  await page.waitForSelector('body[data-hunt=done]');
  await page
    .getByRole('main')
    .getByRole('button', { name: /^Run(?! command)/ })
    .first()
    .click();
  // The book shows a scripted hunt in short form, so compare only its operations.
  const script = rows[0]?.script ?? expect.unreachable();
  for (const line of script.slice(1, -1)) await page.getByRole('main').getByText(line).first().waitFor();
});

function removeWorkers(): void {
  Reflect.deleteProperty(globalThis, 'Worker');
}

function breakWorkers(): void {
  globalThis.Worker = class extends Worker {
    constructor() {
      const url = URL.createObjectURL(new Blob([]));
      URL.revokeObjectURL(url);
      super(url);
    }
  };
}

test.each([
  ['are missing', removeWorkers],
  ['fail to load', breakWorkers],
])('a hunt runs on the main thread if workers %s', async (_, initScript) => {
  const page = await openPage(await exportChapter(CHAPTER), { initScript });
  await type(page, HUNT);
  await expectTerminalOutput(page);
});
