import { writeSync } from 'node:fs';
import { EXIT_CODE } from '../../exit-codes.ts';
import { sleepSync } from '../../io/job-runner.ts';
import { ENTER_ALTERNATE_SCREEN, errorCodeOf, LEAVE_ALTERNATE_SCREEN } from '../../io/output.ts';
import { setTerminalOwner } from '../../io/suspend.ts';
import { Painter } from './painter.ts';

/** A terminal in full-screen mode. */
export interface Screen {
  /** Pass this to Ink as `stdout`, with `debug: true` and `exitOnCtrlC: false`. */
  readonly painter: Painter;
  /**
   * Registers an action to run before the terminal is restored, such as unmounting Ink or saving
   * progress. Any text that it returns goes to standard error afterwards, where it stays visible.
   */
  onClose(action: () => unknown): void;
  /** Restores the terminal. Safe to call twice. */
  close(): void;
}

export interface ScreenIo {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream & { readonly fd: number };
  readonly stderr: { readonly fd: number };
}

// Enables the alternate screen and bracketed paste, disables the application keypad, and hides the
// cursor.
const ENTER_FULL_SCREEN = `${ENTER_ALTERNATE_SCREEN}\u001b[?2004h\u001b[?1l\u001b>\u001b[?25l\u001b[H\u001b[2J`;
// Also resets the modes that a crash in mid-frame could leave: synchronized update, no auto-wrap,
// and colours.
const RESTORE_TERMINAL = `\u001b[?2026l\u001b[?7h\u001b[0m\u001b[?2004l\u001b[?25h${LEAVE_ALTERNATE_SCREEN}`;

const EXIT_SIGNALS = [
  ['SIGINT', EXIT_CODE.interrupted],
  ['SIGTERM', EXIT_CODE.terminated],
  ['SIGHUP', EXIT_CODE.hangUp],
] as const;

/**
 * Enters full-screen mode and restores the terminal on every exit path: normal exit, a signal (exit
 * code 128 + its number), an uncaught exception (prints the stack, exit code 70) or a hangup. Both
 * stdin and stdout must be TTYs.
 */
export function openScreen(io: ScreenIo): Screen {
  // Node ignores SIGXFSZ, so a write past `ulimit -f` fails with EFBIG. Ink's signal-exit catches the
  // signal and raises it again unless there is another listener. This one stays after `close`, because
  // removing the last listener would make the signal fatal.
  if (!process.listeners('SIGXFSZ').includes(ignoreSignal)) process.on('SIGXFSZ', ignoreSignal);
  const painter = new Painter(io.stdout);
  const actions: (() => unknown)[] = [];
  let open = true;
  // Whether the terminal took the sequence that restores it. Undefined until `close` has got that far.
  let isConnected: boolean | undefined;
  const close = (): boolean | undefined => {
    if (!open) return isConnected;
    open = false;
    const results: unknown[] = [];
    for (const action of actions) ignoreErrors(() => results.push(action()));
    painter.close();
    setTerminalOwner(undefined);
    for (const cleanup of cleanups) cleanup();
    ignoreErrors(() => io.stdin.setRawMode(false));
    io.stdin.pause();
    isConnected = writeFully(io.stdout.fd, RESTORE_TERMINAL);
    for (const result of results) if (typeof result === 'string') writeFully(io.stderr.fd, result);
    return isConnected;
  };
  const cleanups = installExitHandlers(io, close);
  setTerminalOwner({
    leave: () => {
      ignoreErrors(() => io.stdin.setRawMode(false));
      writeFully(io.stdout.fd, RESTORE_TERMINAL);
    },
    resume: () => {
      ignoreErrors(() => io.stdin.setRawMode(true));
      io.stdout.write(ENTER_FULL_SCREEN);
      painter.invalidate();
    },
  });
  io.stdin.setRawMode(true);
  io.stdout.write(ENTER_FULL_SCREEN);
  return { painter, close, onClose: (action) => actions.push(action) };
}

/**
 * Returns functions that remove the installed listeners. `close` returns whether the terminal is still connected, or
 * undefined if an earlier call to it has not finished.
 */
function installExitHandlers(io: ScreenIo, close: () => boolean | undefined): (() => void)[] {
  const cleanups: (() => void)[] = [];
  const on = (emitter: NodeJS.EventEmitter, event: string, listener: (...args: unknown[]) => void): void => {
    emitter.on(event, listener);
    cleanups.push(() => emitter.off(event, listener));
  };
  const end = (code: number): void => {
    const isConnected = close();
    // Already closing: each cleanup step on a disconnected terminal raises another error.
    if (isConnected === undefined) return;
    if (!isConnected) hangUp();
    process.exit(code);
  };
  for (const [signal, code] of EXIT_SIGNALS) on(process, signal, () => end(code));
  on(process, 'exit', () => close());
  on(process, 'uncaughtException', (error) => {
    close();
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
    writeFully(io.stderr.fd, `${stack}\n`);
    process.exit(EXIT_CODE.internalError);
  });
  // Treat I/O errors (EIO, EPIPE) as a hangup even if no SIGHUP arrives.
  on(io.stdout, 'error', () => end(EXIT_CODE.hangUp));
  on(io.stdin, 'error', () => end(EXIT_CODE.hangUp));
  on(io.stdin, 'end', () => end(EXIT_CODE.hangUp));
  return cleanups;
}

/**
 * Exits by SIGHUP after the terminal has disconnected, because Node 20 would abort with a native
 * stack trace during a normal exit. Ink's cursor-restoring listeners are removed first, and SIGKILL
 * covers an ignored SIGHUP (nohup). The `onClose` actions have already run.
 */
function hangUp(): void {
  // On Windows, sending SIGHUP throws ENOSYS, so the caller exits normally.
  if (process.platform === 'win32') return;
  process.removeAllListeners('SIGHUP');
  process.kill(process.pid, 'SIGHUP');
  process.kill(process.pid, 'SIGKILL');
}

function ignoreSignal(): void {}

function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // The error cannot be reported during shutdown, and the remaining cleanup must still run.
  }
}

/**
 * Writes synchronously, so it also works in an exit handler. Returns false if the terminal is gone.
 */
function writeFully(fd: number, text: string): boolean {
  let rest = Buffer.from(text);
  // A non-blocking terminal may be temporarily full (EAGAIN), so retry a limited number of times.
  for (let tries = 0; rest.length > 0 && tries < 1000; tries++) {
    try {
      rest = rest.subarray(writeSync(fd, rest));
    } catch (error) {
      if (errorCodeOf(error) !== 'EAGAIN') return false;
      sleepSync(1);
    }
  }
  return true;
}
