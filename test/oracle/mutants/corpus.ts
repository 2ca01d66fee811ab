import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Validity } from '../../../src/checkers/model.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import { serializeVerdicts, stepsNeeded } from '../cross-check.ts';
import { type History, toColumns } from '../history.ts';
import { generateHistoryAt, LONG_HISTORY_INTERVAL, type OracleTarget, THOROUGH_CHECK_INTERVAL } from '../test-cases.ts';
import type { LoopBudget } from './instrument.ts';
import type { ModuleLoader } from './module-loader.ts';

/**
 * The unmodified checker's results and coverage for one history. Only the history's index is
 * stored, since it can be regenerated.
 */
export interface CorpusEntry {
  readonly index: number;
  readonly answers: string;
  /**
   * The unmodified checker's verdict. It serves as the reference for histories too long for brute
   * force.
   */
  readonly valid: Validity;
  /** The size of the unmodified checker's counterexample. */
  readonly witness: number;
  /** The step budget that the check needs, if measured. */
  readonly steps: number | undefined;
  /** The number of loop iterations that the check executes. */
  readonly rounds: number;
  /** The covered sites, in ascending order. */
  readonly sites: Uint32Array;
}

/** The number of histories generated for each model and data type. */
const SAMPLE_SIZE = 1500;
/** This many histories are kept regardless of their coverage. */
const MIN_ENTRIES = 200;
/** A further history is kept only if it covers a site that fewer than this many entries cover. */
const ENTRIES_PER_SITE = 60;
/** Every nth sampled history is a long one. */
const LONG_INTERVAL = 7;
/**
 * A history that needs more loop iterations than this is too expensive to run against thousands of
 * mutants.
 */
const MAX_ITERATIONS = 300_000;

export const isThorough = (index: number): boolean => index % THOROUGH_CHECK_INTERVAL === 0;
const isLong = (index: number): boolean => index % LONG_HISTORY_INTERVAL === LONG_HISTORY_INTERVAL - 1;

const generateInput = (
  target: OracleTarget,
  seed: number,
  index: number,
): { readonly history: History; readonly columns: HistoryColumns } => {
  const history = generateHistoryAt(target, seed, index);
  return { history, columns: toColumns(history) };
};

/** Runs the unmodified checker on random histories and keeps those that add coverage. */
export function buildCorpus(loader: ModuleLoader, target: OracleTarget, seed: number): readonly CorpusEntry[] {
  const { coverage, loopBudget } = loader;
  const checkers = loader.loadCheckers();
  const hitCounts = new Uint32Array(coverage.length);
  const entries: CorpusEntry[] = [];
  for (let n = 0; n < SAMPLE_SIZE; n++) {
    const index =
      n % LONG_INTERVAL === LONG_INTERVAL - 1
        ? LONG_HISTORY_INTERVAL * Math.floor(n / LONG_INTERVAL) + LONG_HISTORY_INTERVAL - 1
        : n;
    const { history, columns } = generateInput(target, seed, index);
    coverage.fill(0);
    loopBudget.left = MAX_ITERATIONS;
    const answers = runWithinBudget(loopBudget, () =>
      serializeVerdicts(checkers, target.model, history, columns, isThorough(index)),
    );
    if (answers === undefined) continue;
    const rounds = MAX_ITERATIONS - loopBudget.left;
    const sites = coveredSites(coverage);
    if (entries.length >= MIN_ENTRIES && sites.every((site) => (hitCounts[site] as number) >= ENTRIES_PER_SITE))
      continue;
    for (const site of sites) hitCounts[site] = (hitCounts[site] as number) + 1;
    loopBudget.left = MAX_ITERATIONS;
    const measured = isThorough(index) || isLong(index);
    const steps = measured
      ? runWithinBudget(loopBudget, () => stepsNeeded(checkers, target.model, history))
      : undefined;
    const first = JSON.parse(answers) as unknown;
    const verdict = (Array.isArray(first) ? first[0] : first) as {
      readonly valid: Validity;
      readonly witness?: readonly number[];
    };
    entries.push({ index, answers, valid: verdict.valid, witness: verdict.witness?.length ?? 0, steps, rounds, sites });
  }
  return entries;
}

/** Returns undefined if `check` exhausts the loop budget. */
function runWithinBudget<T>(budget: LoopBudget, check: () => T): T | undefined {
  try {
    return check();
  } catch (error) {
    if (budget.left < 0) return undefined;
    throw error;
  }
}

function coveredSites(coverage: Uint8Array): Uint32Array {
  const sites: number[] = [];
  for (let site = coverage.indexOf(1); site >= 0; site = coverage.indexOf(1, site + 1)) sites.push(site);
  return Uint32Array.from(sites);
}

/** The test histories for one model and data type, regenerated on demand. */
export class Corpus {
  readonly target: OracleTarget;
  readonly entries: readonly CorpusEntry[];
  private readonly seed: number;
  private readonly cache = new Map<number, { readonly history: History; readonly columns: HistoryColumns }>();

  constructor(target: OracleTarget, seed: number, entries: readonly CorpusEntry[]) {
    this.target = target;
    this.seed = seed;
    this.entries = entries;
  }

  history({ index }: CorpusEntry): { readonly history: History; readonly columns: HistoryColumns } {
    const cached = this.cache.get(index);
    if (cached !== undefined) return cached;
    const input = generateInput(this.target, this.seed, index);
    this.cache.set(index, input);
    return input;
  }
}

/** Returns a cache path that depends on the target, the seed and the relevant source texts. */
export const corpusCachePath = ({ model, type }: OracleTarget, seed: number, texts: readonly string[]): string => {
  const hash = createHash('sha256').update(JSON.stringify([seed, SAMPLE_SIZE, MIN_ENTRIES, ENTRIES_PER_SITE, texts]));
  return `node_modules/.cache/oracle/corpora/${model}-${type}-${hash.digest('hex').slice(0, 16)}.json`;
};

export function saveCorpus(file: string, entries: readonly CorpusEntry[]): void {
  mkdirSync(dirname(file), { recursive: true });
  const rows = entries.map((entry) => ({ ...entry, sites: Buffer.from(entry.sites.buffer).toString('base64') }));
  // Write atomically, because other processes may be reading or writing the same file.
  const tempFile = `${file}.${process.pid}`;
  writeFileSync(tempFile, JSON.stringify(rows));
  renameSync(tempFile, file);
}

export function loadCorpus(file: string): readonly CorpusEntry[] | undefined {
  if (!existsSync(file)) return undefined;
  const rows = JSON.parse(readFileSync(file, 'utf8')) as readonly (Omit<CorpusEntry, 'sites'> & {
    readonly sites: string;
  })[];
  return rows.map((row) => {
    const bytes = Uint8Array.from(Buffer.from(row.sites, 'base64'));
    return { ...row, sites: new Uint32Array(bytes.buffer) };
  });
}
