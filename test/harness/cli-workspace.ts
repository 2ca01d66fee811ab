import { type SpawnSyncReturns, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeFolder } from './remove-folder.ts';
import { CLI_PATH, TemporaryHome } from './terminal.ts';

export interface CliResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
}

/** A temporary working directory in which a test runs the CLI, with a home of its own. */
export class CliWorkspace {
  readonly path = mkdtempSync(join(tmpdir(), 'cap-tutor-cli-'));
  readonly home = new TemporaryHome();

  writeFile(name: string, content: string | Uint8Array): string {
    writeFileSync(join(this.path, name), content);
    return name;
  }

  /** Runs the built CLI to completion with the given arguments and standard input. */
  run(args: readonly string[], input: string | Uint8Array = '', env: Readonly<NodeJS.ProcessEnv> = {}): CliResult {
    const { stdout, stderr, status }: SpawnSyncReturns<string> = spawnSync(process.execPath, [CLI_PATH, ...args], {
      cwd: this.path,
      input,
      encoding: 'utf8',
      env: { ...process.env, ...this.home.env, ...env },
      maxBuffer: 64 * 1024 * 1024,
    });
    return { stdout, stderr, code: status };
  }

  /** Starts the CLI without waiting, for tests that interact with it. */
  start(args: readonly string[]): CliProcess {
    return new CliProcess(this.path, args, { ...process.env, ...this.home.env });
  }

  remove(): void {
    removeFolder(this.path);
    this.home.remove();
  }
}

/** A running CLI process. Waiting for output is event-driven and does not depend on timing. */
export class CliProcess {
  stdout = '';
  stderr = '';
  private readonly child;
  private readonly waiters = new Set<() => void>();
  readonly ended: Promise<CliResult>;

  constructor(cwd: string, args: readonly string[], env: NodeJS.ProcessEnv) {
    this.child = spawn(process.execPath, [CLI_PATH, ...args], { cwd, env });
    this.child.stdout.on('data', (chunk: Buffer) => this.onOutput('stdout', chunk));
    this.child.stderr.on('data', (chunk: Buffer) => this.onOutput('stderr', chunk));
    // Some tests deliberately make the process exit before all input is written.
    this.child.stdin.on('error', () => {});
    this.ended = new Promise((resolve) => {
      this.child.on('close', (code) => resolve({ stdout: this.stdout, stderr: this.stderr, code }));
    });
  }

  write(text: string): void {
    this.child.stdin.write(text);
  }

  kill(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Closes the reading end of the output pipe, as `| head` does. */
  closeStdout(): void {
    this.child.stdout.destroy();
  }

  /** Resolves when standard output contains the text. Only the test's own timeout applies. */
  waitForOutput(text: string): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!this.stdout.includes(text)) return;
        this.waiters.delete(check);
        resolve();
      };
      this.waiters.add(check);
      check();
    });
  }

  private onOutput(stream: 'stdout' | 'stderr', chunk: Buffer): void {
    this[stream] += chunk.toString();
    for (const check of [...this.waiters]) check();
  }
}
