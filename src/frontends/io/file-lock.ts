import { closeSync, openSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { retryBriefly } from './atomic-write.ts';
import { sleepSync } from './job-runner.ts';
import { errorCodeOf } from './output.ts';

/**
 * A lock older than this is stale even if its PID exists, because the PID must have been reused.
 */
const STALE_LOCK_MS = 60_000;

/**
 * Runs `work` under an inter-process lock on a file, which makes read-modify-write atomic. The lock
 * is an exclusively created `.lock` file. A killed holder leaves a stale lock, which the next
 * process removes under a second lock: otherwise two processes could both see it, and the slower
 * one would remove the lock that the faster one has since acquired.
 */
export function withFileLock<T>(path: string, work: () => T): T {
  const lock = `${path}.lock`;
  while (!tryAcquire(lock)) {
    if (isStale(lock)) withFileLock(lock, () => isStale(lock) && removeLock(lock));
    else sleepSync(2);
  }
  try {
    return work();
  } finally {
    removeLock(lock);
  }
}

/** Windows reports EPERM for a deleted file that is still open, but also for a read-only folder. */
const mayBePendingDeletion = (error: unknown): boolean => errorCodeOf(error) === 'EPERM';

const removeLock = (lock: string): void => retryBriefly(() => rmSync(lock, { force: true }), mayBePendingDeletion);

function tryAcquire(lock: string): boolean {
  let file: number;
  try {
    file = retryBriefly(() => openSync(lock, 'wx'), mayBePendingDeletion);
  } catch (error) {
    if (errorCodeOf(error) === 'EEXIST') return false;
    throw error;
  }
  try {
    writeSync(file, String(process.pid));
  } catch {
    // On a full disk the PID cannot be written. The lock is still held, but can expire only by age.
  } finally {
    closeSync(file);
  }
  return true;
}

function isStale(lock: string): boolean {
  try {
    const stats = statSync(lock);
    if (!stats.isFile() || Date.now() - stats.mtimeMs > STALE_LOCK_MS) return true;
    const holderPid = Number(readFileSync(lock, 'utf8'));
    // Our own PID must have been written by a dead process. Containers often reuse PIDs.
    if (holderPid === process.pid) return true;
    // If no PID has been written yet, this probes PID 0, which always succeeds.
    process.kill(holderPid, 0);
    return false;
  } catch (error) {
    return errorCodeOf(error) === 'ESRCH';
  }
}
