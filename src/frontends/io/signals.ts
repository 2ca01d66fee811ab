import { EXIT_CODE } from '../exit-codes.ts';

const SIGNAL_EXIT_CODES = {
  SIGINT: EXIT_CODE.interrupted,
  SIGTERM: EXIT_CODE.terminated,
  SIGHUP: EXIT_CODE.hangUp,
} as const;

/**
 * Records termination signals in a field that a running command polls, so that it can be cancelled
 * cleanly. A second signal, or one that arrives while `busy` is false, calls `exit` immediately.
 */
export class SignalHandler {
  /** The exit code for the signal received, if any. */
  exitCode: number | undefined;
  /** The caller sets this while it is polling `exitCode`. */
  busy = false;
  private readonly exit: (code: number) => void;
  private readonly handlers: readonly (readonly [NodeJS.Signals, () => void])[];

  constructor(exit: (code: number) => void) {
    this.exit = exit;
    this.handlers = Object.entries(SIGNAL_EXIT_CODES).map(([signal, code]) => [
      signal as NodeJS.Signals,
      () => this.onSignal(code),
    ]);
    this.listen();
  }

  /** Removes the signal handlers. */
  release(): void {
    for (const [signal, handler] of this.handlers) process.off(signal, handler);
  }

  /** Runs work that blocks the event loop, where no handler could run. A signal kills the process. */
  withoutHandlers<T>(work: () => T): T {
    this.release();
    const result = work();
    this.listen();
    return result;
  }

  private listen(): void {
    for (const [signal, handler] of this.handlers) process.on(signal, handler);
  }

  private onSignal(code: number): void {
    const isRepeat = this.exitCode !== undefined;
    this.exitCode = code;
    if (isRepeat || !this.busy) this.exit(code);
  }
}
