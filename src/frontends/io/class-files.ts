import { type Dirent, existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import { compareCodeUnits } from '../../core/order.ts';
import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { expandPatterns, rejectUnmatchedPattern } from './file-patterns.ts';
import { describeSystemError } from './output.ts';

// Finds the files that a class handed in, for `cap-tutor progress FOLDER` and `cap-tutor lab NAME FOLDER`. With the
// extension `.json`, `FOLDER/ana.json` is a regular submission. Anything else in the folder is an extra:
// `FOLDER/late/ben.json` is read too, and `FOLDER/notes.txt` is listed with the reason why it is not.

const MAX_SUBFOLDER_DEPTH = 4;
const ARCHIVE = /\.(zip|7z|rar|tar|tgz|gz)$/i;
const SYSTEM_FILE = /^(\._.*|__MACOSX|Thumbs\.db|desktop\.ini)$/i;
const NAME_IT_REMEDY = 'to include it, name it in the command';

export interface ClassFile {
  readonly path: string;
  /** Set if the path is not to be read. */
  readonly problem?: Problem | undefined;
  /**
   * For a file in a subfolder or of another type, the folder that the command named. Such an extra
   * file gives at most a warning.
   */
  readonly extraIn?: string;
}

export const isExtra = ({ extraIn }: ClassFile): boolean => extraIn !== undefined;

export const inFile = (path: string, { what, remedy }: Problem): Problem =>
  new Problem(`${clipInput(path, 200)}: ${what}`, remedy);

const refuse = (path: string, cause: string, remedy: string): ClassFile => ({
  path,
  problem: inFile(path, new Problem(cause, remedy)),
});

export const rejectArchive = (path: string): Problem | undefined =>
  ARCHIVE.test(path) && existsSync(path)
    ? inFile(path, new Problem('it is an archive', 'unpack it, and name the folder'))
    : undefined;

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    // Reading the path reports the cause.
    return false;
  }
}

/**
 * Expands patterns, and replaces each folder with its files that have the extension, or with a problem
 * if it has none. The folders' extra files come last. No file is listed twice.
 */
export async function listClassFiles(args: readonly string[], extension: string): Promise<readonly ClassFile[]> {
  const paths = await expandPatterns(args);
  const found = paths.flatMap((path) =>
    isFolder(path) ? listFolder(path, extension) : [{ path, problem: rejectUnmatchedPattern(path) }],
  );
  const regularByPath = new Map(found.filter((file) => !isExtra(file)).map((file) => [resolve(file.path), file]));
  const files = [...regularByPath.values()];

  // Add each extra unless it is already listed, perhaps under another name through a link.
  const listed = new Set([...paths, ...files.map(({ path }) => path)].map(realPathOf));
  const extras = found.filter(isExtra);
  const readable = extras.filter(({ problem }) => problem === undefined);
  const skipped = extras.filter(({ problem }) => problem !== undefined);
  // The readable ones go first, because a skipped link must not hide the file that it leads to.
  for (const file of [...readable, ...skipped]) {
    const realPath = realPathOf(file.path);
    if (!listed.has(realPath)) files.push(file);
    listed.add(realPath);
  }
  return files;
}

function realPathOf(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return resolve(path);
  }
}

const hasExtension = (name: string, extension: string): boolean => extname(name).toLowerCase() === extension;

/**
 * Leaves out what nobody handed in, such as `.git` and `__MACOSX`. A hidden file with the extension may be a
 * submission, so it is kept for a warning.
 */
function readEntries(folder: string, extension: string): readonly Dirent[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !SYSTEM_FILE.test(name) && (!name.startsWith('.') || hasExtension(name, extension)))
    .sort((a, b) => compareCodeUnits(a.name, b.name));
}

function listFolder(folder: string, extension: string): readonly ClassFile[] {
  try {
    const files = readEntries(folder, extension).flatMap((entry): readonly ClassFile[] => {
      const path = join(folder, entry.name);
      if (!entry.name.startsWith('.') && hasExtension(path, extension)) return [{ path }];
      return listExtras(path, entry, extension, 1).map((file) => ({ ...file, extraIn: folder }));
    });
    if (!files.every(isExtra)) return files;
    return [
      refuse(folder, `this folder has no ${extension} files`, 'name the files, or the folder that holds them'),
      ...files,
    ];
  } catch (error) {
    return [refuse(folder, describeSystemError(error), 'check the permissions of the folder')];
  }
}

/** Lists an entry or, for a subfolder, its contents. `depth` is 1 for an entry of the folder that the command named. */
function listExtras(path: string, entry: Dirent, extension: string, depth: number): readonly ClassFile[] {
  try {
    const target = entry.isSymbolicLink() ? statSync(path) : entry;
    if (entry.name.startsWith('.')) return [refuse(path, 'it is hidden', NAME_IT_REMEDY)];
    if (target.isFile()) {
      if (hasExtension(path, extension)) return [{ path }];
      const wrongType = new Problem(`its name does not end in ${extension}`, NAME_IT_REMEDY);
      return [{ path, problem: rejectArchive(path) ?? inFile(path, wrongType) }];
    }

    // Reading a pipe could block, and a link could form a loop or lead to another class.
    if (!target.isDirectory()) return [refuse(path, 'it is not a regular file', NAME_IT_REMEDY)];
    if (entry.isSymbolicLink()) return [refuse(path, 'it is a link to a folder', NAME_IT_REMEDY)];
    if (entry.name === 'node_modules') return [refuse(path, 'it is a folder of packages', NAME_IT_REMEDY)];
    if (depth > MAX_SUBFOLDER_DEPTH)
      return [refuse(path, `it is more than ${MAX_SUBFOLDER_DEPTH} folders deep`, NAME_IT_REMEDY)];

    const children = readEntries(path, extension);
    if (children.length === 0)
      return [refuse(path, `this folder has no ${extension} files`, 'ask for the file, or remove the folder')];
    return children.flatMap((child) => listExtras(join(path, child.name), child, extension, depth + 1));
  } catch (error) {
    const remedy = entry.isSymbolicLink() ? 'check where the link leads' : 'check its permissions';
    return [refuse(path, describeSystemError(error), remedy)];
  }
}
