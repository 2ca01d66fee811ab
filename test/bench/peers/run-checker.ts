import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** A checker's result for one file. */
export interface CheckerResult {
  readonly file: string;
  readonly operations: number;
  /** `valid`, `invalid` or `undecided`. */
  readonly verdict: string;
  readonly parseMs: number;
  /** The milliseconds of each check, excluding parsing. */
  readonly ms: readonly number[];
  /** The peak resident memory of the process so far, in kilobytes. */
  readonly rssKb: number;
}

export interface CheckerRun {
  readonly results: readonly CheckerResult[];
  /** The wall time of the whole process, in milliseconds. */
  readonly wallMs: number;
}

/** Long enough for a checker whose own timeout is one minute. */
const TIMEOUT_MS = 300_000;

/**
 * Runs a checker process on the files. Returns undefined if it fails; its standard error is passed
 * through.
 */
export function runChecker(command: readonly string[], runs: number, files: readonly string[]): CheckerRun | undefined {
  const [program, ...args] = command;
  if (program === undefined) throw new Error('the checker command is empty');
  const start = process.hrtime.bigint();
  const child = spawnSync(program, [...args, String(runs), ...files], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: TIMEOUT_MS,
    maxBuffer: 1 << 28,
  });
  const wallMs = Number(process.hrtime.bigint() - start) / 1e6;
  if (child.status !== 0) return undefined;
  const results = child.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as CheckerResult);
  return { results, wallMs };
}

export const OUR_CHECKER_COMMAND: readonly string[] = [
  process.execPath,
  fileURLToPath(new URL('./ours.js', import.meta.url)),
];

export function fastestMs(ms: readonly number[]): number {
  return Math.min(...ms);
}
