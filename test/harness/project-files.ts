// People use the program in their clone, so a directory listing also has their lessons, labs and backups.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const ROOT_FILES = ['LICENSE', 'README.md', 'package-lock.json', 'package.json', 'tsconfig.json'];
const FOLDERS = ['.build', '.ci', '.github', 'bin', 'chapters', 'src', 'test'];

/** The name of a hidden file, a backup or a file manager's cache. */
const LEFTOVER = /^[.#]|~$|\.(bak(\.\d+)?|orig|rej)$|^(Thumbs\.db|desktop\.ini)$/;

/** The paths in chapters/ that belong to the book, its data or the manual. */
const BOOK_FILE = /^chapters\/((glossary|labs|practice|reference)\/|(README\.md|\d+-[^/]+\.md|[^/]+\.yaml)$)/;
const WORKSHOP = /^chapters\/workshops\/[^/]+\.(md|cap)$/;

/** Runs git without the variables that a hook inherits, which may name another repository. */
export function runGit(cwd: string, ...args: string[]): string | undefined {
  const env = { ...process.env, GIT_DIR: undefined, GIT_INDEX_FILE: undefined, GIT_WORK_TREE: undefined };
  const { status, stdout } = spawnSync('git', args, { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
  return status === 0 ? stdout : undefined;
}

/** Undefined if git is missing, refuses the repository or does not track the project. An outer repository does not count. */
export function listTrackedFiles(root: string): string[] | undefined {
  if (!existsSync(join(root, '.git'))) return undefined;
  const paths = runGit(root, 'ls-files', '-z')?.split('\0').filter(Boolean);
  return paths?.includes('package.json') ? paths : undefined;
}

/**
 * Lists the project's files in a folder and below: those that git tracks, and a contributor's new ones.
 * The paths are sorted, relative to `folder`, and have forward slashes.
 */
export function listProjectFiles(root: string, folder = ''): string[] {
  const tracked = listTrackedFiles(root);
  // Only git can tell a shipped workshop from the user's own.
  const countsUntracked = (path: string): boolean =>
    !path.startsWith('chapters/') || BOOK_FILE.test(path) || (tracked === undefined && WORKSHOP.test(path));

  const prefix = folder && `${folder}/`;
  const found = (folder ? [folder] : FOLDERS).flatMap((start) => walk(root, start)).filter(countsUntracked);
  return [...new Set([...ROOT_FILES, ...(tracked ?? []), ...found])]
    .filter((path) => path.startsWith(prefix) && existsSync(join(root, path)))
    .map((path) => path.slice(prefix.length))
    .sort();
}

function walk(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !LEFTOVER.test(name))
    .flatMap((entry) => (entry.isDirectory() ? walk(root, `${folder}/${entry.name}`) : `${folder}/${entry.name}`));
}
