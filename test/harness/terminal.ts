import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { IPty } from '@lydell/node-pty';
import { TEST_ENV } from './environment.ts';
import { removeFolder } from './remove-folder.ts';

// Both packages are CommonJS, and one is native, so `import` cannot see their named exports.
const require = createRequire(import.meta.url);
const { spawn } = require('@lydell/node-pty') as typeof import('@lydell/node-pty');
const { Terminal } = require('@xterm/headless') as typeof import('@xterm/headless');

export const PROJECT_ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const CLI_PATH = join(PROJECT_ROOT, 'bin/cap-tutor.js');

export interface TestTerminalOptions {
  readonly cols?: number;
  readonly rows?: number;
  readonly cwd?: string;
  /** Overrides environment variables; `undefined` removes one. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

export interface ExitStatus {
  readonly code: number;
  readonly signal: number;
}

/** A terminal has its own colours and size. The benchmarks use this too, so it does not rely on a setup file. */
const DEFAULT_ENV = { ...TEST_ENV, FORCE_COLOR: undefined, COLUMNS: undefined };

/**
 * Generous even on a busy machine, but below the test timeout, so that a failure shows the awaited
 * condition and the screen.
 */
const WAIT_TIMEOUT_MS = 60_000;

const running = new Set<TestTerminal>();

/**
 * Runs a program in a pseudo-terminal and emulates its screen with xterm.js. Wait conditions are
 * re-evaluated whenever output has been parsed, without polling.
 */
export class TestTerminal {
  readonly xterm: InstanceType<typeof Terminal>;
  /** All raw output, for checking things that the screen does not show, such as terminal modes. */
  raw = '';
  exited: ExitStatus | undefined;
  private readonly pty: IPty;
  private readonly waiters = new Set<() => void>();

  constructor(file: string, args: readonly string[], options: TestTerminalOptions = {}) {
    const { cols = 100, rows = 30, cwd = PROJECT_ROOT } = options;
    const env: Record<string, string> = {};
    for (const [name, value] of Object.entries({ ...process.env, ...DEFAULT_ENV, ...options.env })) {
      if (value !== undefined) env[name] = value;
    }
    this.xterm = new Terminal({ cols, rows, allowProposedApi: true, scrollback: 1000 });
    // node-pty sets TERM from `name`, overriding the environment.
    this.pty = spawn(file, [...args], { cols, rows, cwd, env, name: env['TERM'] ?? 'dumb' });
    this.pty.onData((data) => {
      this.raw += data;
      this.xterm.write(data, () => this.notifyWaiters());
    });
    this.pty.onExit(({ exitCode, signal }) => {
      // Queue the exit behind pending output, so that the final screen is complete when the exit is
      // observed.
      this.xterm.write('', () => {
        this.exited = { code: exitCode, signal: signal ?? 0 };
        running.delete(this);
        this.notifyWaiters();
      });
    });
    // Forward the emulator's replies to cursor-position and device queries.
    this.xterm.onData((answer) => this.send(answer));
    running.add(this);
  }

  /** The program's PID, for sending signals: `process.kill(term.pid, 'SIGTERM')`. */
  get pid(): number {
    return this.pty.pid;
  }

  /** The visible rows, without trailing blanks. */
  rows(): string[] {
    const buffer = this.xterm.buffer.active;
    return Array.from(
      { length: this.xterm.rows },
      (_, y) => buffer.getLine(buffer.baseY + y)?.translateToString(true) ?? '',
    );
  }

  screen(): string {
    return this.rows().join('\n');
  }

  /** Returns the scrollback followed by the visible screen. */
  scrollback(): string {
    const buffer = this.xterm.buffer.active;
    const all = Array.from({ length: buffer.length }, (_, y) => buffer.getLine(y)?.translateToString(true) ?? '');
    return all.join('\n').trimEnd();
  }

  /** Whether the alternate screen buffer is active. */
  get isAlternateScreen(): boolean {
    return this.xterm.buffer.active.type === 'alternate';
  }

  get cursor(): { readonly x: number; readonly y: number } {
    const { cursorX, cursorY } = this.xterm.buffer.active;
    return { x: cursorX, y: cursorY };
  }

  /**
   * Resolves when the screen satisfies the condition. On timeout, rejects with an error that
   * includes the screen.
   */
  waitUntil(
    condition: (screen: string) => boolean,
    description = String(condition),
    timeoutMs = WAIT_TIMEOUT_MS,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const cleanUp = (): void => {
        this.waiters.delete(check);
        clearTimeout(timer);
      };
      const check = (): void => {
        if (!condition(this.screen())) return;
        cleanUp();
        resolve();
      };
      const timer = setTimeout(() => {
        cleanUp();
        const end = this.exited === undefined ? 'is still running' : `exited with ${this.exited.code}`;
        reject(
          new Error(`waited ${timeoutMs} ms for ${description}; the program ${end}, the screen:\n${this.screen()}`),
        );
      }, timeoutMs);
      this.waiters.add(check);
      check();
    });
  }

  waitForText(text: string, timeoutMs?: number): Promise<void> {
    return this.waitUntil((screen) => screen.includes(text), JSON.stringify(text), timeoutMs);
  }

  waitForTextGone(text: string, timeoutMs?: number): Promise<void> {
    return this.waitUntil((screen) => !screen.includes(text), `the end of ${JSON.stringify(text)}`, timeoutMs);
  }

  send(text: string): void {
    if (this.exited === undefined) this.pty.write(text);
  }

  resize(cols: number, rows: number): void {
    this.xterm.resize(cols, rows);
    this.pty.resize(cols, rows);
  }

  async waitForExit(timeoutMs = WAIT_TIMEOUT_MS): Promise<ExitStatus> {
    await this.waitUntil(() => this.exited !== undefined, 'the end of the program', timeoutMs);
    return this.exited as ExitStatus;
  }

  kill(): void {
    if (this.exited !== undefined) return;
    try {
      // On Windows, node-pty's own `kill` acts only after the test has returned to the event loop.
      process.kill(this.pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }

  /**
   * Kills all programs still running. Call it in `afterEach` so that a failed test leaks no
   * process.
   */
  static killAll(): void {
    for (const term of running) term.kill();
    running.clear();
  }

  private notifyWaiters(): void {
    for (const check of [...this.waiters]) check();
  }
}

/**
 * Starts the built CLI in a terminal. `home` keeps it away from the developer's own saved progress.
 * It is also the default working directory, because a file in the clone could shadow a built-in name.
 */
export function startCapTutor(
  args: readonly string[],
  home: TemporaryHome,
  options: TestTerminalOptions = {},
): TestTerminal {
  const env = { ...home.env, ...options.env };
  return new TestTerminal(process.execPath, [CLI_PATH, ...args], { cwd: home.path, ...options, env });
}

/** A temporary home directory that contains the state folders of every platform. */
export class TemporaryHome {
  readonly path = mkdtempSync(join(tmpdir(), 'cap-tutor-test-'));

  /** Where the program keeps its progress and history when it runs with `env`. */
  get stateFolder(): string {
    if (process.platform === 'win32') return join(this.path, 'localappdata/cap-tutor/Data');
    return join(this.path, process.platform === 'darwin' ? 'Library/Application Support' : '.local/state', 'cap-tutor');
  }

  get env(): Record<string, string | undefined> {
    return {
      HOME: this.path,
      USERPROFILE: this.path,
      APPDATA: join(this.path, 'appdata'),
      LOCALAPPDATA: join(this.path, 'localappdata'),
      XDG_CACHE_HOME: undefined,
      XDG_CONFIG_HOME: undefined,
      XDG_DATA_HOME: undefined,
      XDG_STATE_HOME: undefined,
    };
  }

  remove(): void {
    removeFolder(this.path);
  }
}

export const keys = {
  enter: '\r',
  tab: '\t',
  backtab: '\x1b[Z',
  escape: '\x1b',
  backspace: '\x7f',
  delete: '\x1b[3~',
  up: '\x1b[A',
  down: '\x1b[B',
  right: '\x1b[C',
  left: '\x1b[D',
  home: '\x1b[H',
  end: '\x1b[F',
  pageUp: '\x1b[5~',
  pageDown: '\x1b[6~',
  ctrl: (letter: string): string => String.fromCharCode(letter.charCodeAt(0) & 31),
  alt: (letter: string): string => `\x1b${letter}`,
  paste: (text: string): string => `\x1b[200~${text}\x1b[201~`,
} as const;
