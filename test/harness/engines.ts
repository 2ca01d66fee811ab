// Starts the installed Firefox and WebKitGTK. Playwright needs its own patched builds, so these use Selenium.
// Always give Selenium the driver's path: otherwise it runs Selenium Manager, which downloads programs and reports usage.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Builder, type WebDriver } from 'selenium-webdriver';
import firefox from 'selenium-webdriver/firefox.js';
import remote from 'selenium-webdriver/remote/index.js';
import { findOnPath } from './executables.ts';

const LOOPBACK = '127.0.0.1';
const START_TIMEOUT_MS = 120_000;

/** Registers a clean-up step. The steps must run last to first, as with Vitest's `onTestFinished`. */
type Defer = (cleanUp: () => Promise<void>) => void;

export async function launchFirefox(defer: Defer, options = new firefox.Options()): Promise<WebDriver> {
  options.setBinary(requireProgram('firefox-esr', 'firefox'));
  options.addArguments('-headless');
  // Keeps Firefox's background services off the network.
  options.setPreference('network.dns.disabled', true);
  const service = new firefox.ServiceBuilder(requireProgram('geckodriver'));
  service.setEnvironment(await createEnvironment(defer));
  return startSession(defer, service, options);
}

export async function launchWebKit(defer: Defer): Promise<WebDriver> {
  const service = new remote.DriverService.Builder(requireProgram('WebKitWebDriver'));
  service.setEnvironment({
    ...(await createEnvironment(defer)),
    DISPLAY: await startDisplay(defer),
    GDK_BACKEND: 'x11',
    // Xvfb has no GPU, and emulating one is slow.
    WEBKIT_DISABLE_COMPOSITING_MODE: '1',
    // Without an address, GTK would start a session bus of its own.
    DBUS_SESSION_BUS_ADDRESS: 'disabled:',
  });
  return startSession(defer, service, { browserName: 'MiniBrowser' });
}

function requireProgram(...names: string[]): string {
  const found = findOnPath(names);
  if (found !== undefined) return found;
  throw new Error(
    `${names.join(' or ')} is not on PATH. Install it (on Debian: .ci/install-browsers), ` +
      "or test Chromium alone: npm run test:browser -- --exclude '**/engines.test.ts'",
  );
}

/** An environment in which profiles, caches and downloads go to a temporary folder. */
async function createEnvironment(defer: Defer): Promise<NodeJS.ProcessEnv> {
  const home = await mkdtemp(join(tmpdir(), 'cap-tutor-engine-'));
  defer(() => rm(home, { recursive: true, force: true, maxRetries: 10 }));
  return { PATH: process.env['PATH'], LANG: 'C.UTF-8', HOME: home, TMPDIR: home };
}

/** WebKitGTK has no headless mode, so this starts a virtual X server. Returns its `DISPLAY`. */
async function startDisplay(defer: Defer): Promise<string> {
  // With -displayfd, Xvfb picks a free display, and prints its number when it is ready.
  const args = ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1600x1200x24'];
  const server = spawn(requireProgram('Xvfb'), args, { stdio: ['ignore', 'pipe', 'ignore'] });
  const exited = once(server, 'exit');
  defer(async () => {
    server.kill();
    await exited;
  });
  for await (const number of createInterface(server.stdout)) return `:${number}`;
  throw new Error(`Xvfb did not start. To see why, run: Xvfb ${args.join(' ')}`);
}

async function startSession(
  defer: Defer,
  builder: remote.DriverService.Builder,
  capabilities: object,
): Promise<WebDriver> {
  const service = builder.setHostname(LOOPBACK).addArguments(`--host=${LOOPBACK}`).build();
  defer(() => service.kill());
  const url = await service.start(START_TIMEOUT_MS);
  const driver = await new Builder()
    .disableEnvironmentOverrides()
    .usingServer(url)
    .withCapabilities(capabilities)
    .build();
  defer(() => driver.quit());
  return driver;
}
