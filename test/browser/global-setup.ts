import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { findChromium } from '../harness/chromium.ts';

declare module 'vitest' {
  interface ProvidedContext {
    exportDirectory: string;
  }
}

/** Fails once if there is no browser, and creates the directory for exported pages. */
export default function setup(project: TestProject): () => void {
  findChromium();
  const directory = mkdtempSync(join(tmpdir(), 'cap-tutor-browser-'));
  project.provide('exportDirectory', directory);
  return () => rmSync(directory, { recursive: true, force: true });
}
