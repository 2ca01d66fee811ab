import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { RELEASES } from './corrections.ts';

/** The releases that have these files, without those whose files are all identical to an earlier release's. */
export function releasesWithDistinct(...files: string[]): string[] {
  const firstRelease = new Map<string, string>();
  for (const release of RELEASES) {
    const paths = files.map((file) => join(PROJECT_ROOT, 'test/compat', release, file));
    if (!paths.every((path) => existsSync(path))) continue;
    const content = JSON.stringify(paths.map((path) => readFileSync(path, 'utf8')));
    if (!firstRelease.has(content)) firstRelease.set(content, release);
  }
  if (firstRelease.size === 0) throw new Error(`no release has ${files.join(' and ')}`);
  return [...firstRelease.values()];
}
