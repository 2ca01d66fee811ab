import type { HistoryColumns } from '../../../src/history/columns.ts';
import { listFiles, readSource, type SourceFile } from '../../harness/architecture/source-files.ts';
import { type CheckersUnderTest, type CrossCheckResult, serializeVerdicts } from '../cross-check.ts';
import { type History, toColumns } from '../history.ts';
import { createDependentsLookup } from '../mutants/import-graph.ts';
import { emitWithLoopGuards, type InstrumentedFile, instrumentFile } from '../mutants/instrument.ts';
import { compileModule, ModuleLoader } from '../mutants/module-loader.ts';
import { realCheckers } from '../real-checkers.ts';
import {
  generateHistoryAt,
  listOracleTargets,
  type OracleTarget,
  THOROUGH_CHECK_INTERVAL,
  tryCrossCheck,
} from '../test-cases.ts';
import type { PlantedBug } from './planted-bug.ts';

/**
 * The maximum number of histories per bug, across all data types. Most bugs are detected within 100
 * and the rarest within 1000; the rest is margin for changes to the generators.
 */
const MAX_HISTORIES = 6000;
const SEED = 23;
/**
 * A check of a small history that exceeds this many loop iterations is assumed not to terminate.
 */
const MAX_ITERATIONS = 2_000_000;

/** The unmodified checker's results for one history. */
interface Baseline {
  readonly history: History;
  readonly columns: HistoryColumns;
  readonly thorough: boolean;
  readonly answers: string;
  readonly outcome: () => CrossCheckResult;
}

/**
 * Plants one bug at a time in a copy of the checkers, and searches for a history on which the copy
 * contradicts the reference definition.
 */
export class BugInjector {
  private readonly loader: ModuleLoader;
  private readonly unchanged: CheckersUnderTest;
  private readonly files: ReadonlyMap<string, InstrumentedFile>;
  private readonly filesToReload: (path: string) => ReadonlySet<string>;
  private readonly baselines = new Map<string, Baseline>();
  private readonly targets = listOracleTargets(realCheckers);

  private constructor(
    modules: ModuleLoader,
    sources: readonly SourceFile[],
    files: ReadonlyMap<string, InstrumentedFile>,
  ) {
    this.loader = modules;
    this.unchanged = modules.loadCheckers();
    this.files = files;
    this.filesToReload = createDependentsLookup(sources);
  }

  static async create(root: string): Promise<BugInjector> {
    const sources = listFiles(root, 'src/checkers').map((path) => readSource(root, path));
    const files = new Map(sources.map((source) => [source.path, instrumentFile(source, 0)]));
    const others = ['src/history', 'src/core']
      .flatMap((folder) => listFiles(root, folder))
      .map((path) => readSource(root, path));
    const modules = await Promise.all([
      ...[...files.values()].map((file) => compileModule(file.path, emitWithLoopGuards(file))),
      ...others.map(({ path, text }) => compileModule(path, text)),
    ]);
    return new BugInjector(new ModuleLoader(root, modules, 0), sources, files);
  }

  /**
   * Plants a bug and describes the first mismatch it causes. Returns undefined if the bug goes
   * undetected.
   */
  async detect(
    { model, type, path, from, to }: PlantedBug,
    histories: number = MAX_HISTORIES,
  ): Promise<string | undefined> {
    const file = this.files.get(`src/checkers/${path}`);
    const parts = file?.text.split(from) ?? [];
    if (file === undefined || parts.length !== 2) {
      const problem = file === undefined ? 'does not exist' : `has ${Math.max(0, parts.length - 1)} matches`;
      throw new Error(`cannot plant the bug: src/checkers/${path} ${problem}; expected one match for ${from}`);
    }
    const start = (parts[0] as string).length;
    const module = await compileModule(file.path, emitWithLoopGuards(file, { start, end: start + from.length, to }));
    const buggy = this.loader.loadCheckers(module, this.filesToReload(file.path));
    const targets = this.targets.filter(
      (target) => target.model === model && (type === undefined || target.type === type),
    );
    if (targets.length === 0) throw new Error(`${model} does not support ${type ?? 'anything'}`);
    for (let n = 0; n < histories; n++) {
      const target = targets[n % targets.length] as OracleTarget;
      const index = Math.floor(n / targets.length);
      const mismatch = this.findMismatch(buggy, target, index);
      if (mismatch !== undefined) return `${target.type}, history ${index}: ${mismatch}`;
    }
    return undefined;
  }

  private findMismatch(buggy: CheckersUnderTest, target: OracleTarget, index: number): string | undefined {
    const { history, columns, thorough, answers, outcome } = this.baselineAt(target, index);
    try {
      this.loader.loopBudget.left = MAX_ITERATIONS;
      if (serializeVerdicts(buggy, target.model, history, columns, thorough) === answers) return undefined;
    } catch {
      // A crash or endless loop does not count as detection; the bug must produce a wrong result.
      return undefined;
    }
    this.loader.loopBudget.left = 20 * MAX_ITERATIONS;
    const { valid, mismatch } = tryCrossCheck(buggy, target.model, history, thorough);
    const before = outcome();
    // Ignore exceptions, and histories that the unmodified checker also gets wrong.
    if (before.mismatch !== undefined || mismatch?.startsWith('it throws') === true) return undefined;
    // For a history too long for brute force, the unmodified checker is the reference.
    const verdictDiffers = valid !== before.valid && valid !== 'undecided' && before.valid !== 'undecided';
    return mismatch ?? (verdictDiffers ? `it says ${valid}, unlike the unmodified checker` : undefined);
  }

  private baselineAt(target: OracleTarget, index: number): Baseline {
    const name = `${target.model} ${target.type} ${index}`;
    const cached = this.baselines.get(name);
    if (cached !== undefined) return cached;
    const history = generateHistoryAt(target, SEED, index);
    const columns = toColumns(history);
    const thorough = index % THOROUGH_CHECK_INTERVAL === 0;
    this.loader.loopBudget.left = Number.POSITIVE_INFINITY;
    const answers = serializeVerdicts(this.unchanged, target.model, history, columns, thorough);
    let result: CrossCheckResult | undefined;
    const outcome = (): CrossCheckResult => {
      this.loader.loopBudget.left = Number.POSITIVE_INFINITY;
      result ??= tryCrossCheck(this.unchanged, target.model, history, thorough);
      return result;
    };
    const baseline = { history, columns, thorough, answers, outcome };
    this.baselines.set(name, baseline);
    return baseline;
  }
}
