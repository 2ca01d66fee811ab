import { existsSync } from 'node:fs';
import { sep } from 'node:path';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';

// cmd and PowerShell pass a pattern such as `*.cap` to the program unchanged.

/** The folders before the first wildcard. The `?` of a Windows long path, `\\?\C:\`, is not one. */
const FIXED_FOLDERS = /^(?:\\\\\?\\)?(?:[^*?]*[\\/])?/;

export const isPattern = (argument: string): boolean =>
  /[*?]/.test(argument.replace(FIXED_FOLDERS, '')) && !existsSync(argument);

/**
 * Replaces each pattern with the files that it matches. The name of an existing file is not a
 * pattern. A pattern without a match is kept for `rejectUnmatchedPattern`.
 */
export async function expandPatterns(args: readonly string[]): Promise<readonly string[]> {
  if (!args.some(isPattern)) return args;
  const { findMatchingFiles } = await import('./glob.ts');
  return args.flatMap((argument) => {
    if (!isPattern(argument)) return [argument];
    const [fixed = ''] = FIXED_FOLDERS.exec(argument) ?? [];
    const folder = fixed.replaceAll('\\', sep);
    const names = findMatchingFiles(folder || '.', argument.slice(fixed.length));
    return names.length === 0 ? [argument] : names.map((name) => folder + name);
  });
}

/** Returns a Problem if an argument is still a pattern after `expandPatterns`. */
export function rejectUnmatchedPattern(argument: string): Problem | undefined {
  return isPattern(argument)
    ? new Problem(`${clipInput(argument, 200)}: no file matches this pattern`, 'check the folder and the extension')
    : undefined;
}
