import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContext, BrowserContextOptions, Clock, Disposable, Page } from 'playwright-core';
import { inject } from 'vitest';
import { launchChromium } from '../harness/chromium.ts';

// Half the time of opening a page goes into starting a renderer process and compiling the page's script. So a worker
// lends its browser contexts to one test after another. In each context, a blank page keeps the process alive.

interface Loan {
  /** The context's options, as JSON. */
  readonly key: string;
  readonly blankPage: Page;
  readonly initScripts: Disposable[];
  isReusable: boolean;
}

const MAX_IDLE_CONTEXTS = 6;

/** It closes when the worker exits. */
let browser: Promise<Browser> | undefined;
const loans = new WeakMap<BrowserContext, Loan>();
/** The least recently used comes first. */
const idle: BrowserContext[] = [];

async function createContext(options: BrowserContextOptions): Promise<BrowserContext> {
  browser ??= launchChromium(['--process-per-site']);
  const context = await (await browser).newContext(options);
  context.setDefaultTimeout(60_000);
  const blankPage = await context.newPage();
  await blankPage.goto(pathToFileURL(join(inject('exportDirectory'), 'blank.html')).href);
  loans.set(context, { key: JSON.stringify(options), blankPage, initScripts: [], isReusable: true });
  return context;
}

/** Returns a context with empty storage, which no other test is using. */
export async function borrowContext(options: BrowserContextOptions): Promise<BrowserContext> {
  const index = idle.findIndex((context) => loans.get(context).key === JSON.stringify(options));
  if (index < 0) return createContext(options);

  const [context] = idle.splice(index, 1);
  // All files share one origin's storage.
  await loans.get(context).blankPage.evaluate(() => localStorage.clear());
  return context;
}

/** Closes the test's pages, and removes its routes, listeners and scripts. */
export async function returnContext(context: BrowserContext): Promise<void> {
  const { blankPage, initScripts, isReusable } = loans.get(context);
  if (!isReusable) return context.close();

  for (const page of context.pages()) if (page !== blankPage) await page.close();
  for (const script of initScripts.splice(0)) await script.dispose();
  await context.unrouteAll();
  context.removeAllListeners('weberror').removeAllListeners('console');
  idle.push(context);
  if (idle.length > MAX_IDLE_CONTEXTS) await idle.shift().close();
}

export async function addInitScript(context: BrowserContext, script: () => void): Promise<void> {
  loans.get(context).initScripts.push(await context.addInitScript(script));
}

/** Use this in place of `page.clock`. A fake clock cannot be removed, so its context is not lent again. */
export function clockOf(page: Page): Clock {
  loans.get(page.context()).isReusable = false;
  return page.clock;
}
