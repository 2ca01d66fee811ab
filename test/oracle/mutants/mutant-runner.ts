import { Script } from 'node:vm';
import { lowerBound } from '../../../src/core/order.ts';
import { type CheckersUnderTest, decidesWithin, serializeVerdicts } from '../cross-check.ts';
import { tryCrossCheck } from '../test-cases.ts';
import { type Corpus, type CorpusEntry, isThorough } from './corpus.ts';
import type { CompiledModule, ModuleLoader } from './module-loader.ts';

/** A mutated module, ready to be loaded. */
export interface Mutant {
  readonly module: CompiledModule;
  /** The files that must be reloaded along with the module. */
  readonly reload: ReadonlySet<string>;
  /** The mutation's coverage site, or undefined if the code runs at module load. */
  readonly site: number | undefined;
}

export interface MutantResult {
  readonly killed: boolean;
  readonly reason: string;
  /** Set if the mutant gave correct results and was killed only for being slower. */
  readonly slow?: true;
  /** The number of corpus entries that cover the mutated code. */
  readonly reached: number;
  /** The number of corpus entries that the mutant was run on. */
  readonly tested: number;
}

interface TestCase {
  readonly corpus: Corpus;
  readonly entry: CorpusEntry;
}

/** A mutant may use `factor` times the loop iterations of the unmodified checker, plus `extra`. */
const ITERATION_LIMIT = { factor: 20, extra: 20_000 };
/**
 * A full cross-check runs the checker many times, so its loop budget is multiplied by this factor.
 */
const CROSS_CHECK_FACTOR = 40;
/**
 * An absolute cap on loop iterations. Beyond it, an array that grows on each iteration would crash
 * the whole process.
 */
const MAX_ITERATIONS = 80_000_000;
/**
 * A mutant whose total loop iterations grow by more than this has broken an optimisation, and
 * counts as killed.
 */
const MAX_SLOWDOWN_PERCENT = 2;
/** The number of entries per corpus that are rerun on the unmodified checker as a sanity check. */
const BASELINE_CHECKS = 5;
/** The number of recent mutant-killing test cases to remember. */
const MAX_KILLERS = 50;
/** A backstop for hangs that the loop guards cannot see, such as inside built-in functions. */
const TIMEOUT_MS = 60_000;

const global = globalThis as unknown as { oracleTrial?: () => string | undefined };
const trialScript = new Script('oracleTrial()');

/** Runs each mutant on the corpus until a history kills it. */
export class MutantRunner {
  private readonly loader: ModuleLoader;
  private readonly corpora: readonly Corpus[];
  private readonly runs: number;
  private readonly unchanged: CheckersUnderTest;
  /** Test cases that killed earlier mutants of this file. They are tried first. */
  private killers: TestCase[] = [];
  private path = '';
  /**
   * The test cases that cover the most recent site, cached because mutants arrive in source order.
   */
  private lastCovering: { readonly site: number | undefined; readonly list: readonly TestCase[] } | undefined;
  private readonly mismatchCache = new Map<CorpusEntry, Map<string, { readonly mismatch: string | undefined }>>();
  /** Total loop iterations over the current mutant's test cases, without and with the mutation. */
  private baselineIterations = 0;
  private mutantIterations = 0;

  constructor(loader: ModuleLoader, corpora: readonly Corpus[], runs: number) {
    this.loader = loader;
    this.corpora = corpora;
    this.runs = runs;
    this.unchanged = loader.loadCheckers();
    for (const corpus of corpora)
      for (const entry of corpus.entries.slice(0, BASELINE_CHECKS)) this.verifyBaseline(corpus, entry);
  }

  /**
   * The unmodified checker must reproduce the stored results; otherwise kills would be meaningless.
   */
  private verifyBaseline(corpus: Corpus, entry: CorpusEntry): void {
    this.loader.loopBudget.left = Number.POSITIVE_INFINITY;
    const { history, columns } = corpus.history(entry);
    const answers = serializeVerdicts(this.unchanged, corpus.target.model, history, columns, isThorough(entry.index));
    if (answers !== entry.answers)
      throw new Error(`${corpus.target.model} on ${corpus.target.type} does not reproduce its stored results`);
  }

  run({ module, reload, site }: Mutant): MutantResult {
    if (this.path !== module.path) this.killers = [];
    this.path = module.path;
    const cases = this.casesCovering(site);
    if (cases.length === 0) return { killed: false, reason: '', reached: 0, tested: 0 };
    let tested = 0;
    const makeResult = (killed: boolean, reason: string): MutantResult => ({
      killed,
      reason,
      reached: cases.length,
      tested,
    });
    let checkers: CheckersUnderTest;
    this.loader.loopBudget.left = ITERATION_LIMIT.extra;
    try {
      checkers = this.loader.loadCheckers(module, reload);
    } catch (error) {
      return makeResult(true, `it does not load: ${messageOf(error)}`);
    }
    let last: TestCase | undefined;
    this.baselineIterations = 0;
    this.mutantIterations = 0;
    global.oracleTrial = () => {
      for (const testCase of this.prioritize(cases)) {
        last = testCase;
        tested++;
        const mismatch = this.runCase(checkers, testCase);
        if (mismatch !== undefined) return mismatch;
      }
      return undefined;
    };
    let reason: string | undefined;
    try {
      reason = trialScript.runInThisContext({ timeout: TIMEOUT_MS }) as string | undefined;
    } catch (error) {
      reason = messageOf(error);
    }
    if (reason === undefined || last === undefined) {
      if (this.mutantIterations * 100 <= this.baselineIterations * (100 + MAX_SLOWDOWN_PERCENT))
        return makeResult(false, '');
      return {
        ...makeResult(true, `its loops run ${this.mutantIterations} times where ${this.baselineIterations} do`),
        slow: true,
      };
    }
    this.killers = [last, ...this.killers.filter((testCase) => testCase.entry !== last?.entry)].slice(0, MAX_KILLERS);
    return makeResult(
      true,
      `${last.corpus.target.model} on ${last.corpus.target.type}, history ${last.entry.index}: ${reason}`,
    );
  }

  /** Runs a mutant on one history. Returns the reason if that kills it. */
  private runCase(checkers: CheckersUnderTest, { corpus, entry }: TestCase): string | undefined {
    const { model } = corpus.target;
    const { index, answers, steps, rounds } = entry;
    const { history, columns } = corpus.history(entry);
    const { loopBudget } = this.loader;
    const thorough = isThorough(index);
    const limit = Math.min(MAX_ITERATIONS, ITERATION_LIMIT.factor * rounds + ITERATION_LIMIT.extra);
    loopBudget.left = limit;
    let verdicts: string;
    try {
      verdicts = serializeVerdicts(checkers, model, history, columns, thorough);
    } catch (error) {
      return `it throws: ${messageOf(error)}`;
    }
    this.baselineIterations += rounds;
    this.mutantIterations += limit - loopBudget.left;
    loopBudget.left = Math.min(MAX_ITERATIONS, CROSS_CHECK_FACTOR * limit);
    const mismatch = verdicts === answers ? undefined : this.findMismatch(checkers, { corpus, entry }, verdicts);
    if (mismatch !== undefined) return mismatch;
    loopBudget.left = Math.min(MAX_ITERATIONS, CROSS_CHECK_FACTOR * limit);
    if (steps !== undefined && !decidesWithin(checkers, model, history, steps)) return `more than ${steps} steps`;
    return undefined;
  }

  /**
   * Cross-checks a mutant whose results differ from the baseline. Mutants with identical results
   * share one cached cross-check.
   */
  private findMismatch(checkers: CheckersUnderTest, { corpus, entry }: TestCase, verdicts: string): string | undefined {
    const cached = this.mismatchCache.get(entry)?.get(verdicts);
    if (cached !== undefined) return cached.mismatch;
    const { model } = corpus.target;
    const { history } = corpus.history(entry);
    const thorough = isThorough(entry.index);
    const outcome = tryCrossCheck(checkers, model, history, thorough);
    let mismatch =
      outcome.mismatch ??
      (outcome.valid !== entry.valid ? 'the verdict differs from the baseline' : undefined) ??
      ((outcome.witness ?? 0) > entry.witness
        ? `a witness of ${outcome.witness} operations where ${entry.witness} do`
        : undefined);
    this.loader.loopBudget.left = Number.POSITIVE_INFINITY;
    // Ignore a history that the unmodified checker also gets wrong.
    if (mismatch !== undefined && tryCrossCheck(this.unchanged, model, history, thorough).mismatch !== undefined)
      mismatch = undefined;
    const known = this.mismatchCache.get(entry) ?? new Map<string, { readonly mismatch: string | undefined }>();
    this.mismatchCache.set(entry, known.set(verdicts, { mismatch }));
    return mismatch;
  }

  /** Returns the test cases that cover a site, interleaving the corpora. */
  private casesCovering(site: number | undefined): readonly TestCase[] {
    if (this.lastCovering !== undefined && this.lastCovering.site === site) return this.lastCovering.list;
    const lists = this.corpora.map((corpus) =>
      corpus.entries
        .filter(({ sites }) => site === undefined || sites[lowerBound(sites, site)] === site)
        .map((entry) => ({ corpus, entry })),
    );
    const longest = Math.max(0, ...lists.map((list) => list.length));
    const cases: TestCase[] = [];
    for (let i = 0; i < longest; i++)
      for (const list of lists) if (list[i] !== undefined) cases.push(list[i] as TestCase);
    this.lastCovering = { site, list: cases };
    return cases;
  }

  private prioritize(cases: readonly TestCase[]): readonly TestCase[] {
    const byEntry = new Map(cases.map((testCase) => [testCase.entry, testCase]));
    const first = this.killers.flatMap(({ entry }) => byEntry.get(entry) ?? []);
    const known = new Set(first.map(({ entry }) => entry));
    const others = cases.filter(({ entry }) => !known.has(entry));
    return [...first, ...others.slice(0, Math.max(0, this.runs - first.length))];
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
