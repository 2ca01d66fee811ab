import { realpathSync, statSync } from 'node:fs';
import { originalOfBackup } from '../io/atomic-write.ts';

/** Counts the non-blank lines that `after` lacks. A line that only moved or changed its ending is kept. */
export function countRemovedLines(before: string, after: string): number {
  const unmatched = new Map<string, number>();
  for (const line of nonBlankLines(after)) unmatched.set(line, (unmatched.get(line) ?? 0) + 1);

  let removed = 0;
  for (const line of nonBlankLines(before)) {
    const count = unmatched.get(line) ?? 0;
    if (count === 0) removed++;
    else unmatched.set(line, count - 1);
  }
  return removed;
}

const nonBlankLines = (text: string): readonly string[] => text.split(/\r?\n/).filter((line) => line.trim() !== '');

/**
 * Maps each backup among `files` to its original, if that is among them too. Recording such a backup
 * would remove the very lines that it was made to keep.
 */
export function findBackups(files: readonly string[]): ReadonlyMap<string, string> {
  // A backup is beside the target of a symbolic link, so the original may be given by another name.
  const realPaths = new Set(files.map(realFilePath));
  const backups = new Map<string, string>();
  for (const file of files) {
    const original = originalOfBackup(file);
    if (original === undefined || realFilePath(file) === undefined) continue;
    const realPath = realFilePath(original);
    if (realPath !== undefined && realPaths.has(realPath)) backups.set(file, original);
  }
  return backups;
}

/** Undefined for anything but a regular file. Reading it later reports the reason. */
function realFilePath(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? realpathSync.native(path) : undefined;
  } catch {
    return undefined;
  }
}
