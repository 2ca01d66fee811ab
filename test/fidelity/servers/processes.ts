/** Finds, starts and stops the servers' programs. */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Refusal } from '../script.ts';
import { signalFamily } from './signals.ts';

const DEBIAN_POSTGRESQL = '/usr/lib/postgresql';
const START_TIMEOUT_MS = 90_000;

/** Debian keeps PostgreSQL's server programs off PATH. The newest version comes first. */
function debianDirectories(): string[] {
  const versions = existsSync(DEBIAN_POSTGRESQL) ? readdirSync(DEBIAN_POSTGRESQL) : [];
  return versions.sort((a, b) => Number(b) - Number(a)).map((version) => join(DEBIAN_POSTGRESQL, version, 'bin'));
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export function findProgram(name: string): string {
  const directories = [...(process.env['PATH'] ?? '').split(delimiter), ...debianDirectories()];
  const path = directories.map((directory) => resolve(directory, name)).find(isExecutable);
  if (path === undefined)
    throw new Refusal(`${name} is not on PATH. test/fidelity/README.md lists the packages to install.`);
  return path;
}

export interface Process {
  readonly isRunning: () => boolean;
  /** Resolves to the exit code, or null after a signal. */
  readonly exited: Promise<number | null>;
  readonly output: () => string;
  /** Signals the process and its children. */
  readonly signal: (signal: NodeJS.Signals) => Promise<void>;
  /** Signals only the process, as its own shutdown and reload commands do. */
  readonly request: (signal: NodeJS.Signals) => void;
  readonly kill: () => Promise<unknown>;
}

/** Owns the temporary directory and every process. The watchdog removes them at the end. */
export class Workspace {
  private resources:
    | { readonly root: string; readonly watchdog: ChildProcess; readonly finished: Promise<unknown> }
    | undefined;
  private isClosed = false;
  private started = 0;

  /** Results that were obtained while the servers were being stopped must not be used. */
  assertOpen(): void {
    if (this.isClosed) throw new Error('interrupted');
  }

  createDirectory(): string {
    return mkdtempSync(join(this.open().root, 'cluster-'));
  }

  start(program: string, args: readonly string[], killSignal: NodeJS.Signals = 'SIGKILL'): Process {
    const { root, watchdog } = this.open();
    const log = join(root, `${++this.started}.log`);
    const file = openSync(log, 'w');
    // Variables such as PGHOST or ETCD_DATA_DIR must not reach the servers. Nor must Ctrl-C, which
    // would start a slow, orderly shutdown.
    const env = { PATH: process.env['PATH'], LC_ALL: 'C' };
    const child = spawn(program, args, { cwd: root, env, detached: true, stdio: ['ignore', file, file] });
    closeSync(file);
    const { pid } = child;
    child.on('error', () => {});
    if (pid === undefined) throw new Error(`cannot start ${program}`);
    watchdog.stdin!.write(`${pid} ${killSignal}\n`);
    const exited = new Promise<number | null>((done) => child.on('exit', done));
    child.on('exit', () => this.isClosed || watchdog.stdin!.write(`${pid}\n`));
    const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
    const signal = async (...signals: NodeJS.Signals[]): Promise<void> => {
      if (isRunning()) await signalFamily(pid, ...signals);
    };
    const kill = async (): Promise<unknown> => {
      await signal(killSignal, 'SIGCONT');
      return exited;
    };
    return {
      isRunning,
      exited,
      signal,
      kill,
      request: (name) => child.kill(name),
      output: () => readFileSync(log, 'utf8'),
    };
  }

  /** Runs a program to its end. `error` is its last line of output, if it failed. */
  async run(program: string, args: readonly string[]): Promise<{ readonly output: string; readonly error?: string }> {
    const running = this.start(program, args);
    const timer = setTimeout(running.kill, START_TIMEOUT_MS);
    const code = await running.exited;
    clearTimeout(timer);
    if (code === null) throw new Error(`${program} did not finish`);
    const output = running.output();
    return code === 0 ? { output } : { output, error: lastLine(output) };
  }

  /** Polls until `test` passes. It may throw while a server is starting. */
  async waitFor(what: string, test: () => Promise<boolean>): Promise<void> {
    let failure = '';
    for (const deadline = Date.now() + START_TIMEOUT_MS; Date.now() < deadline; await sleep(100)) {
      this.assertOpen();
      try {
        if (await test()) return;
      } catch (error) {
        failure = `: ${(error as Error).message}`;
      }
    }
    throw new Error(`timed out waiting for ${what}${failure}`);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.resources?.watchdog.stdin?.end();
    await this.resources?.finished;
  }

  private open(): NonNullable<Workspace['resources']> {
    this.assertOpen();
    if (this.resources === undefined) {
      const root = mkdtempSync(join(resolve(tmpdir()), 'cap-tutor-fidelity-'));
      const script = fileURLToPath(new URL('watchdog.mjs', import.meta.url));
      const watchdog = spawn(process.execPath, [script, root], {
        detached: true,
        stdio: ['pipe', 'ignore', 'inherit'],
      });
      this.resources = { root, watchdog, finished: new Promise((done) => watchdog.on('exit', done)) };
    }
    return this.resources;
  }
}

export function lastLine(output: string): string {
  return output.trim().split('\n').at(-1)!;
}
