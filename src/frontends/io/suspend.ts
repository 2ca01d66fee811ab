/** Whatever has the terminal in raw mode. */
export interface TerminalOwner {
  /** Restores the terminal for the shell. */
  leave(): void;
  /** Takes the terminal back and redraws. */
  resume(): void;
}

/** As the PID of `kill`, it means every process in the caller's group. */
const OWN_PROCESS_GROUP = 0;

let owner: TerminalOwner | undefined;
/** True from `owner.leave()` until `resume`. */
let isSuspended = false;

/** Tells `next` of every suspension. Pass undefined when the terminal is released. */
export function setTerminalOwner(next: TerminalOwner | undefined): void {
  owner = next;
  process.off('SIGTSTP', onStopSignal).off('SIGCONT', resume);
  if (next !== undefined) process.on('SIGTSTP', onStopSignal).on('SIGCONT', resume);
}

/**
 * Handles Ctrl-Z, which is an ordinary key in raw mode. It stops the whole process group, as the
 * terminal would, because the shell may be waiting for a parent such as npx.
 */
export function suspend(): void {
  // Windows has no job control. Elsewhere, the keys before this one are drawn first.
  if (process.platform !== 'win32') setImmediate(() => stop(OWN_PROCESS_GROUP, 'SIGTSTP'));
}

/** A signal from another process stops only this one. */
function onStopSignal(): void {
  setImmediate(() => stop(process.pid, 'SIGSTOP'));
}

function stop(pid: number, signal: NodeJS.Signals): void {
  if (owner === undefined || isSuspended) return;
  isSuspended = true;
  // The shell takes over as soon as the parent stops, so restore the terminal first.
  owner.leave();
  // A listener would cancel the signal's default action.
  process.off('SIGTSTP', onStopSignal);
  // The process stops here, and goes on when the shell continues it.
  process.kill(pid, signal);
  process.on('SIGTSTP', onStopSignal);
  // A group without a job-control shell ignores SIGTSTP, so no SIGCONT follows.
  setImmediate(() => isSuspended && resume());
}

function resume(): void {
  isSuspended = false;
  owner?.resume();
  // A stopped process is not told of a new size. This signal makes Node.js read it again.
  process.kill(process.pid, 'SIGWINCH');
}
