import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import type { TestTerminal } from '../../harness/terminal.ts';
import { type Benchmark, compareTimes, type Metric } from '../measure.ts';

const CLI = 'bin/cap-tutor.js';
const ROUNDS = 12;
const WARMUP_ROUNDS = 3;

/** Each line ends with a write and a read, whose result marks the end of the measurement. */
const WORKLOADS = {
  'a write and a read': 'use etcd',
  'ten minutes of packet loss': 'use etcd nodes=5; loss a b 20%; wait 10m; heal; settle',
  'a write to 100 nodes': 'use etcd nodes=100; set x 1',
};

function exportPage(root: string, file: string, ...args: string[]): string {
  execFileSync(process.execPath, [join(root, CLI), 'export', ...args, '-o', file]);
  return file;
}

/** The tests enforce the limits. */
function measureSizes(book: string): readonly Metric[] {
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts', '--foreground-scripts=false'];
  // npm 12 prints an object by package name, and earlier versions an array.
  const [packed] = Object.values(JSON.parse(execFileSync('npm', args, { encoding: 'utf8' })));
  return [
    { label: 'size of the whole book', samples: [statSync(book).size / 1e6], unit: ' MB' },
    { label: 'size of the package', samples: [packed.size / 1e6], unit: ' MB' },
  ];
}

/** Opens the file with empty storage. `readyMs` counts from navigation to the rendered book. */
async function openPage(browser: Browser, file: string): Promise<{ readonly page: Page; readonly readyMs: number }> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.addInitScript(() => {
    const onReady = () => requestAnimationFrame(() => Object.assign(globalThis, { readyMs: performance.now() }));
    new MutationObserver(onReady).observe(document, { subtree: true, attributeFilter: ['data-ready'] });
  });
  await page.goto(pathToFileURL(file).href);
  return { page, readyMs: Number(await (await page.waitForFunction('globalThis.readyMs')).jsonValue()) };
}

async function compareReadiness(
  browser: Browser,
  label: string,
  files: readonly string[],
  atMost: number,
): Promise<Metric> {
  const time = async (file: string): Promise<number> => {
    const { page, readyMs } = await openPage(browser, file);
    await page.close();
    return readyMs;
  };
  const [measured, baseline]: [number[], number[]] = [[], []];
  for (let round = 0; round <= ROUNDS; round++) {
    measured.push(await time(files[0]));
    baseline.push(await time(files[1]));
  }
  return compareTimes(label, measured.slice(1), baseline.slice(1), atMost);
}

/** Milliseconds from Enter until the log shows `result` and is laid out. */
async function timeInPage(page: Page, line: string, result: string): Promise<number> {
  await page.locator('.command-prompt textarea').fill(line);
  return page.evaluate(
    (text) =>
      new Promise<number>((resolve) => {
        const log = document.querySelector('.command-log');
        const startMs = performance.now();
        new MutationObserver((_, observer) => {
          if (!log.textContent.includes(text)) return;
          observer.disconnect();
          log.getBoundingClientRect();
          resolve(performance.now() - startMs);
        }).observe(log, { subtree: true, childList: true });
        document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));
      }),
    result,
  );
}

async function timeInTerminal(term: TestTerminal, line: string, result: string): Promise<number> {
  term.send(line);
  await term.waitForText(line);
  const startMs = performance.now();
  term.send('\r');
  await term.waitForText(result);
  return performance.now() - startMs;
}

async function measureCommands(page: Page, term: TestTerminal): Promise<readonly Metric[]> {
  const metrics: Metric[] = [];
  let count = 0;
  for (const [name, work] of Object.entries(WORKLOADS)) {
    const [inPage, inNode]: [number[], number[]] = [[], []];
    for (let round = 0; round < WARMUP_ROUNDS + ROUNDS; round++) {
      const value = `v${count++}`;
      const [line, result] = [`${work}; set k ${value}; read k`, `${value}, after`];
      inPage.push(await timeInPage(page, line, result));
      inNode.push(await timeInTerminal(term, line, result));
    }
    metrics.push(compareTimes(`${name}: page / terminal`, inPage.slice(WARMUP_ROUNDS), inNode.slice(WARMUP_ROUNDS), 2));
  }
  return metrics;
}

async function measureWebPage(): Promise<readonly Metric[]> {
  const { TestTerminal, TemporaryHome } = await import('../../harness/terminal.ts');
  const { launchChromium } = await import('../../harness/chromium.ts');
  const browser = await launchChromium();
  const home = new TemporaryHome();
  try {
    const book = exportPage('.', join(home.path, 'book.html'));
    const chapter = exportPage('.', join(home.path, 'chapter.html'), '1');
    const metrics = [
      ...measureSizes(book),
      await compareReadiness(browser, 'ready: the whole book / one chapter', [book, chapter], 1.5),
    ];
    const term = new TestTerminal(process.execPath, [CLI], { cols: 120, rows: 40, cwd: process.cwd(), env: home.env });
    await term.waitForText('? keys');
    const { page } = await openPage(browser, book);
    await page.getByRole('link', { name: 'Start reading' }).click();
    return [...metrics, ...(await measureCommands(page, term))];
  } finally {
    await browser.close();
    TestTerminal.killAll();
    home.remove();
  }
}

/** Compares the time until the pages of two checkouts are ready. */
export async function comparePages(newRoot: string, oldRoot: string): Promise<readonly Metric[]> {
  const { TemporaryHome } = await import('../../harness/terminal.ts');
  const { launchChromium } = await import('../../harness/chromium.ts');
  const browser = await launchChromium();
  const home = new TemporaryHome();
  const compare = (name: string, ...args: string[]): Promise<Metric> => {
    const files = [newRoot, oldRoot].map((root, i) => exportPage(root, join(home.path, `${name}-${i}.html`), ...args));
    return compareReadiness(browser, `ready: the ${name}`, files, 1.1);
  };
  try {
    return [await compare('book'), await compare('levels', 'levels')];
  } finally {
    await browser.close();
    home.remove();
  }
}

export const webPageBenchmark: Benchmark = {
  name: 'web',
  title: 'The exported page in Chromium: size, and wall time until it is ready or shows a result',
  run: measureWebPage,
};
