import { readdirSync, statSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { expandPatterns, rejectUnmatchedPattern } from './file-patterns.ts';
import { describeSystemError } from './output.ts';

/** `problem` is set if an argument names no file. */
export interface ClassFile {
  readonly path: string;
  readonly problem?: Problem | undefined;
}

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    // Reading the path reports the cause.
    return false;
  }
}

/** Expands patterns, and replaces each folder with its files that have the extension. No file is listed twice. */
export async function listClassFiles(args: readonly string[], extension: string): Promise<readonly ClassFile[]> {
  const files = (await expandPatterns(args)).flatMap((path) =>
    isFolder(path) ? listFolder(path, extension) : [{ path, problem: rejectUnmatchedPattern(path) }],
  );
  return [...new Map(files.map((file) => [resolve(file.path), file])).values()];
}

function listFolder(folder: string, extension: string): readonly ClassFile[] {
  const refuse = (cause: string, remedy: string): readonly ClassFile[] => [
    { path: folder, problem: new Problem(`${clipInput(folder, 200)}: ${cause}`, remedy) },
  ];
  try {
    const names = readdirSync(folder).filter((name) => !name.startsWith('.') && extname(name).toLowerCase() === extension);
    if (names.length > 0) return names.sort().map((name) => ({ path: join(folder, name) }));
    return refuse(`this folder has no ${extension} files`, `for files in its subfolders, use the pattern */*${extension}`);
  } catch (error) {
    return refuse(describeSystemError(error), 'check the permissions of the folder');
  }
}
