import { globSync } from 'tinyglobby';

/** The rest of the glob syntax. These characters are common in names, so they match themselves. */
const OTHER_SYNTAX = /[()[\]{}!+@|]/g;

/**
 * Lists the files under a folder that match a pattern with `*`, `?` and `**`, sorted by UTF-16 code
 * unit. Both kinds of slash separate folders.
 */
export function findMatchingFiles(folder: string, pattern: string): readonly string[] {
  const glob = pattern.replaceAll('\\', '/').replace(OTHER_SYNTAX, '\\$&');
  return globSync(glob, {
    cwd: folder,
    expandDirectories: false,
    caseSensitiveMatch: process.platform !== 'win32',
  }).sort();
}
