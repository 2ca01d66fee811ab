import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import { findOnPath } from './executables.ts';

/** The headless shell has no windows to draw, so it opens a page in little more than half the CPU time. */
const NAMES = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'chrome.exe',
];

/** Returns `CHROMIUM_PATH`, or else the first Chromium or Chrome on `PATH`. */
export function findChromium(env: NodeJS.ProcessEnv = process.env): string {
  const configured = env['CHROMIUM_PATH'];
  if (configured) {
    if (existsSync(configured)) return configured;
    throw new Error(`CHROMIUM_PATH is ${configured}, which does not exist. Correct it, or unset it to search PATH.`);
  }
  const found = findOnPath(NAMES, env);
  if (found !== undefined) return found;
  throw new Error(
    'Chromium is not on PATH. Install it (on Debian: apt-get install chromium-headless-shell), or set CHROMIUM_PATH to a Chromium or Chrome executable.',
  );
}

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  // With a driver attached, V8 would parse the page's script a second time to find its line numbers.
  '--js-flags=--no-enable-lazy-source-positions',
];

export const launchChromium = (): Promise<Browser> => chromium.launch({ executablePath: findChromium(), args: FLAGS });
