import {
  accessSync,
  appendFileSync,
  chmodSync,
  chownSync,
  closeSync,
  constants,
  copyFileSync,
  fstatSync,
  lstatSync,
  openSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { Problem } from '../../core/problem.ts';
import { sleepSync } from './job-runner.ts';
import { describeSystemError, errorCodeOf } from './output.ts';
import { ForbiddenNameError, rejectForbiddenName } from './windows-names.ts';

/** The pauses between attempts on a file that is in use. */
const RETRY_DELAYS_MS = [10, 20, 40, 80, 160];

/**
 * Replaces a file atomically: after a crash, on a full disk or during a concurrent read, it has
 * either the old or the new content. Symbolic links are followed, and mode and owner are preserved.
 * Pipes, terminals and `/dev/stdout` are written to directly. Throws system errors.
 */
export function writeFileAtomically(path: string, text: string | Uint8Array): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  // If the path is our own stdout or stderr, even when redirected to a file, write through that
  // stream to keep the output in order.
  const stream = matchingOutputStream(path);
  if (stream !== undefined) {
    stream.write(text);
    return;
  }
  if (stats !== undefined && !stats.isFile()) {
    writeFileSync(path, text);
    return;
  }

  if (stats === undefined) rejectForbiddenName(path);
  const target = resolveSymlinks(path);
  // A rename would replace even a read-only file, so check the permission first.
  if (stats !== undefined) accessSync(target, constants.W_OK);
  // The suffix must be all digits: `removeTemporaryFiles` in state-files.ts finds the leftovers of a crash by it.
  const temporary = unusedName((attempt) => `${target}.${process.pid}${attempt}`);
  try {
    // writeFileSync writes everything or throws; a single write to a full disk can silently be
    // partial.
    writeFileSync(temporary, text, { flag: 'wx', mode: stats?.mode ?? 0o666, flush: true });
    if (stats !== undefined) {
      // The umask may have cleared bits of the mode. Only root can give a file to another user.
      chmodSync(temporary, stats.mode);
      if (process.getuid?.() === 0) chownSync(temporary, stats.uid, stats.gid);
    }
    renameWithRetries(temporary, target);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

/**
 * Creates a file that must not exist yet. Leaves no partial file on failure, because the next attempt would refuse to
 * replace it.
 */
export function createFile(path: string, text: string): void {
  rejectForbiddenName(path);
  closeSync(openSync(path, 'wx'));
  try {
    writeFileSync(path, text, { flush: true });
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  }
}

/** Waits briefly for a virus scanner, an indexer or another reader to close the file. */
export const renameWithRetries = (from: string, to: string): void =>
  retryBriefly(() => renameSync(from, to), isFileInUse);

/** Repeats a file operation while its error may be temporary, and throws the error if it lasts. */
export function retryBriefly<T>(operation: () => T, mayBeTemporary: (error: unknown) => boolean): T {
  for (const delayMs of RETRY_DELAYS_MS) {
    try {
      return operation();
    } catch (error) {
      if (!mayBeTemporary(error)) throw error;
      sleepSync(delayMs);
    }
  }
  return operation();
}

/**
 * Windows refuses to rename or replace an open file, also on a drive that another system has
 * mounted. Elsewhere, EPERM means that the file belongs to another user.
 */
function isFileInUse(error: unknown): boolean {
  const code = errorCodeOf(error);
  if (code === 'EBUSY') return true;
  const isRename = error instanceof Error && 'syscall' in error && error.syscall === 'rename';
  return isRename && (code === 'EACCES' || (code === 'EPERM' && process.platform === 'win32'));
}

/**
 * Explains a failed write as `PREFIX: REASON`, with a remedy. `alternative` says how to write
 * somewhere else. Rethrows anything but a system error.
 */
export function explainWriteError(prefix: string, error: unknown, alternative?: string): Problem {
  const [reason, fix] = diagnose(error);
  const remedy = [fix, alternative].filter((part) => part !== undefined).join(', or ');
  return new Problem(`${prefix}: ${reason}`, remedy || 'check the folder and its disk');
}

function diagnose(error: unknown): readonly [reason: string, fix?: string] {
  if (error instanceof ForbiddenNameError) return [error.message];
  if (isFileInUse(error)) return ['another program probably has it open', 'close that program'];
  switch (errorCodeOf(error)) {
    case 'ENOENT':
      return ['its directory does not exist'];
    // `mkdir` fails with EEXIST if the last part of the path is the file.
    case 'ENOTDIR':
    case 'EEXIST':
      return ['part of its path is a file, not a folder', 'rename that file'];
    case 'ENOSPC':
    case 'EDQUOT':
      return [describeSystemError(error), 'free some disk space'];
    case 'EFBIG':
      return [describeSystemError(error), 'raise the file-size limit (ulimit -f)'];
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return [describeSystemError(error), 'make the file and its folder writable'];
    default:
      return [describeSystemError(error)];
  }
}

/**
 * Whether `writeFileAtomically` would replace an existing file, as opposed to creating one or
 * writing to a stream.
 */
export function wouldReplaceFile(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && matchingOutputStream(path) === undefined;
}

/**
 * Replaces an existing file after copying it to the first unused name of `FILE.bak`, `FILE.bak.2`
 * and so on. Returns that name.
 */
export function replaceWithBackup(path: string, text: string | Uint8Array): string {
  const target = resolveSymlinks(path);
  const backup = unusedName((attempt) => `${target}.bak${attempt === 1 ? '' : `.${attempt}`}`);
  try {
    copyFileSync(target, backup, constants.COPYFILE_EXCL);
  } catch (error) {
    // Another process took the name first.
    if (errorCodeOf(error) === 'EEXIST') return replaceWithBackup(path, text);
    throw error;
  }
  try {
    // The copy must be on disk before the original is replaced.
    appendFileSync(backup, '', { flush: true });
    writeFileAtomically(path, text);
  } catch (error) {
    rmSync(backup, { force: true });
    throw error;
  }
  return backup;
}

/** The file that `path` is a backup of, judging by its name alone. */
export function originalOfBackup(path: string): string | undefined {
  return /^(.+)\.bak(?:\.\d+)?$/s.exec(path)?.[1];
}

function unusedName(candidate: (attempt: number) => string): string {
  let attempt = 1;
  while (lstatSync(candidate(attempt), { throwIfNoEntry: false }) !== undefined) attempt++;
  return candidate(attempt);
}

function matchingOutputStream(path: string): NodeJS.WriteStream | undefined {
  if (isSameFile(1, path)) return process.stdout;
  return isSameFile(2, path) ? process.stderr : undefined;
}

/** Compares a path or descriptor with a path. False if either cannot be examined. */
export function isSameFile(file: string | number, path: string): boolean {
  // NTFS file IDs have 64 bits, which a number would round.
  const options = { bigint: true } as const;
  try {
    const one = typeof file === 'number' ? fstatSync(file, options) : statSync(file, options);
    const other = statSync(path, options);
    return one.dev === other.dev && one.ino === other.ino;
  } catch {
    return false;
  }
}

/** Follows symbolic links, including a link whose target does not exist yet. */
function resolveSymlinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  const link = readlinkSync(path);
  // Avoid `join`, which collapses `a/..` even if `a` is a symbolic link.
  return resolveSymlinks(isAbsolute(link) ? link : `${dirname(path)}/${link}`);
}
