import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  root: fileURLToPath(new URL('../..', import.meta.url)),
  test: {
    include: ['test/browser/**/[!.]*.test.ts'],
    globalSetup: ['test/browser/global-setup.ts'],
    setupFiles: ['test/browser/setup.ts'],
    isolate: false,
    // A test often waits for a frame or a poll, so two would leave two cores partly idle.
    maxWorkers: 3,
    // Tests wait for conditions, so these timeouts only catch hangs, even on a busy machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 60_000 } },
    allowOnly: false,
    experimental: { fsModuleCache: true },
  },
});
