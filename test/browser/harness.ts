import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { expect, inject, onTestFinished, vi } from 'vitest';
import { launchChromium } from '../harness/chromium.ts';
import { sampleOf } from '../harness/run-counts.ts';

const CLI = fileURLToPath(new URL('../../bin/cap-tutor.js', import.meta.url));

export const PHONE = { width: 390, height: 844 };
export const SMALL_PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };
export const LAPTOP = { width: 1366, height: 650 };
export const DESKTOP = { width: 1440, height: 900 };
export const WITH_SIDEBAR = { width: 1680, height: 950 };

/** For a test of what the page does, more than of where it draws it. The short run takes only the phone. */
export const DEVICES = sampleOf([
  ['a phone', SMALL_PHONE],
  ['a desktop', { viewport: DESKTOP }],
] as const);

/** A scene with a design exercise, for a test's own lesson. */
export const DESIGN_SCENE = `## Design

~~~exercise
kind: design
slug: levels
title: Levels
question: Keep reads fresh.
choose: { write: [one, all], read: [one, quorum] }
incidents:
  - text: reads stay fresh
    run: use cassandra; set x 1; settle; cut a c; set x 2 level=$write; read x@c level=$read
    goal: expect fresh
~~~`;

const PRACTICE_TIME_MS = 1_798_000_000_000;

const pathFor = (key: string): string =>
  join(inject('exportDirectory'), createHash('sha256').update(key).digest('hex').slice(0, 16));

const exportedFileOf = (args: readonly string[]): string => `${pathFor(JSON.stringify(args))}.html`;

/** Runs `cap-tutor export ARGS`, unless an earlier test has, and returns the page's file URL. */
export async function exportPage(...args: string[]): Promise<string> {
  const file = exportedFileOf(args);
  // The worker that creates the folder exports the page. The program writes it whole, or not at all.
  const isFirst = mkdirSync(`${file}.claim`, { recursive: true }) !== undefined;
  if (isFirst) await promisify(execFile)(process.execPath, [CLI, 'export', ...args, '-o', file]);
  else await vi.waitUntil(() => existsSync(file), { timeout: 300_000 });
  return pathToFileURL(file).href;
}

/** Exports a chapter given as Markdown, and returns the page's file URL. */
export function exportChapter(markdown: string): Promise<string> {
  const directory = pathFor(markdown);
  const file = join(directory, 'chapter.md');
  mkdirSync(directory, { recursive: true });
  if (!existsSync(file)) writeFileSync(file, markdown);
  return exportPage(file);
}

/** It closes when the worker exits. */
let browser: Promise<Browser> | undefined;

export interface PageOptions extends BrowserContextOptions {
  /** Runs in the page before its own script. */
  readonly initScript?: () => void;
  /** Console errors that the test provokes on purpose. */
  readonly expectedErrors?: RegExp;
  /** The URL of a page in a frame, which may be requested too. */
  readonly embeds?: string;
  /** Whether the hidden text for print stays once the page has started. By default, only the whole book loses it. */
  readonly keepsStaticText?: boolean;
}

const isWholeBook = (url: string): boolean => url.startsWith(pathToFileURL(exportedFileOf([])).href);

/**
 * Runs in the page. Locators and audits search hidden elements too, and the whole book's text has over 10,000. They make
 * a search by role ten times slower, and one by text sixty times.
 */
function removeStaticTextWhenReady(): void {
  const observer = new MutationObserver(() => document.getElementById('static')?.replaceChildren());
  observer.observe(document, { subtree: true, attributeFilter: ['data-ready'] });
}

/** A practice round takes its seed from the time, so this fixes the date. Timers keep running. */
export async function seedPractice(page: Page, seed = 1): Promise<void> {
  await page.clock.setFixedTime(PRACTICE_TIME_MS + seed);
}

export async function waitUntilReady(page: Page): Promise<void> {
  await page.waitForSelector('html[data-ready]', { state: 'attached' });
}

/**
 * Opens `url` with empty storage, by default at desktop size with reduced motion. The page closes
 * with the test, which fails if the page logged an error or requested anything but itself.
 */
export async function openPage(
  url: string,
  { initScript, expectedErrors, embeds, keepsStaticText = !isWholeBook(url), ...options }: PageOptions = {},
): Promise<Page> {
  browser ??= launchChromium();
  const context = await (await browser).newContext({ viewport: DESKTOP, reducedMotion: 'reduce', ...options });
  context.setDefaultTimeout(60_000);
  const faults: string[] = [];
  const isOwn = (address: string): boolean =>
    /^(blob|data):/.test(address) || [url.split('#')[0], embeds].includes(address.split('#')[0]);
  await context.route(
    (address) => !isOwn(address.href),
    (route) => {
      faults.push(`request: ${route.request().url()}`);
      return route.abort();
    },
  );
  context.on('weberror', (event) => faults.push(`uncaught: ${event.error().stack}`));
  context.on('console', (message) => {
    if (message.type() === 'error' && !expectedErrors?.test(message.text())) faults.push(`console: ${message.text()}`);
  });
  onTestFinished(async () => {
    await context.close();
    expect(faults, 'errors and network requests').toEqual([]);
  });
  if (!keepsStaticText) await context.addInitScript(removeStaticTextWhenReady);
  if (initScript !== undefined) await context.addInitScript(initScript);
  const page = await context.newPage();
  await page.goto(url);
  if (options.javaScriptEnabled !== false) await waitUntilReady(page);
  return page;
}

/** Presses a button that changes the reader, by keyboard, and waits for the page to reload. */
export async function switchReader(scope: Locator, name: string): Promise<void> {
  await Promise.all([scope.page().waitForEvent('load'), scope.getByRole('button', { name }).press('Enter')]);
  await waitUntilReady(scope.page());
}

export const nodeButton = (page: Page, name: string) =>
  page.getByRole('toolbar', { name: 'Nodes and links' }).getByRole('button', { name: new RegExp(`^${name} \\(`) });

export async function pickFromNodeMenu(page: Page, name: string, item: string): Promise<void> {
  await nodeButton(page, name).click();
  await page.getByRole('menuitem', { name: item }).click();
}

/** Imports a file in the open Progress dialog, and returns the page's message. */
export async function importFile(page: Page, name: string, text: string): Promise<string> {
  const dialog = page.getByRole('dialog', { name: 'Progress' });
  const [chooser] = await Promise.all([
    page.waitForEvent('filechooser'),
    dialog.getByRole('button', { name: 'Import' }).click(),
  ]);
  await chooser.setFiles({ name, mimeType: 'application/json', buffer: Buffer.from(text) });
  return dialog.getByRole('status').filter({ hasText: name }).innerText();
}
