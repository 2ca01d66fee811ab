import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { isMainThread } from 'node:worker_threads';
import { listFiles, readSource, type SourceFile } from '../../harness/architecture/source-files.ts';
import { shuffled } from '../generate/state-machine.ts';
import { Random } from '../random.ts';
import { realCheckers } from '../real-checkers.ts';
import { SEARCH_ENTRY_FILE, SEARCH_ONLY_MODEL } from '../search-only-model.ts';
import { listOracleTargets } from '../test-cases.ts';
import { corpusCachePath } from './corpus.ts';
import { createDependentsLookup, findAffectedModels } from './import-graph.ts';
import {
  coverageSiteAt,
  emitWithCoverage,
  emitWithLoopGuards,
  type InstrumentedFile,
  instrumentFile,
} from './instrument.ts';
import { compileModule } from './module-loader.ts';
import type { MutantResult } from './mutant-runner.ts';
import { type Mutation, mutationsOf } from './mutations.ts';
import { formatMutationReport, survivingMutants, type TestedMutation } from './report.ts';
import { type CorpusFile, runInWorkers, type WorkerSetup } from './worker-pool.ts';

/**
 * `npm run mutants [-- --file PATH] [--sample N] [--seed S] [--runs N] [--jobs J]` mutation-tests
 * the checkers and lists the mutants that the oracle misses. `--file` is a path or path prefix.
 * Each mutant runs on at most `--runs` histories that cover the mutated code. Some survivors are
 * equivalent mutants, so run this on the file you changed and review each one.
 */

interface CliOptions {
  readonly file: string;
  readonly sample: number;
  readonly seed: number;
  readonly runs: number;
  readonly jobs: number;
  readonly from: number;
}

/**
 * Files that do not affect verdicts (names, implications, inference and wording). They have their
 * own tests.
 */
const EXCLUDED_FILES = /^src\/checkers\/((index|types|model|wanted|wish)|.*\/(\w+-)?(reasons?|words))\.ts$/;
/**
 * More coverage sites than any file has, so that editing one file does not renumber the sites of
 * others.
 */
const SITES_PER_FILE = 2048;

function parseArgs(argv: readonly string[]): CliOptions {
  const numbers: Record<string, number> = {
    '--sample': 0,
    '--seed': 1,
    '--runs': 400,
    '--jobs': availableParallelism(),
    '--from': 0,
  };
  const texts: Record<string, string> = { '--file': 'src/checkers' };
  for (let i = 0; i < argv.length; i += 2) {
    const name = argv[i] as string;
    const value = argv[i + 1];
    if (value === undefined || !(name in texts || name in numbers)) {
      const names = [...Object.keys(texts), ...Object.keys(numbers)].join(', ');
      process.stderr.write(`mutants does not know ${name}: it takes ${names}, each with a value\n`);
      process.exit(2);
    }
    if (name in texts) texts[name] = value;
    else numbers[name] = Number(value);
  }
  const numberOf = (name: string): number => numbers[name] as number;
  return {
    ...{ file: texts['--file'] as string },
    ...{
      sample: numberOf('--sample'),
      seed: numberOf('--seed'),
      runs: numberOf('--runs'),
      jobs: numberOf('--jobs'),
      from: numberOf('--from'),
    },
  };
}

const root = process.cwd();

interface PlannedMutant {
  readonly mutation: Mutation;
  readonly models: readonly string[];
}

type ModelsByFile = ReadonlyMap<string, readonly string[]>;

function planMutants(
  options: CliOptions,
  files: readonly SourceFile[],
  modelsByFile: ModelsByFile,
): readonly PlannedMutant[] {
  const chosen = files.filter(({ path }) => path.startsWith(options.file) && !EXCLUDED_FILES.test(path));
  const all = chosen.flatMap((file) =>
    mutationsOf(file).map((mutation) => ({ mutation, models: modelsByFile.get(file.path) ?? [] })),
  );
  const reached = all.filter((mutant) => mutant.models.length > 0);
  for (const path of new Set(all.filter((mutant) => mutant.models.length === 0).map(({ mutation }) => mutation.path))) {
    process.stdout.write(`no registered model depends on ${path}\n`);
  }
  if (options.sample === 0) return reached.slice(options.from);
  const position = new Map(reached.map((mutant, i) => [mutant, i]));
  const sampled = shuffled(reached, new Random(options.seed, 5, 5)).slice(0, options.sample);
  return sampled.sort((a, b) => (position.get(a) as number) - (position.get(b) as number));
}

/**
 * Compiles the checkers with and without coverage probes, and their dependencies without
 * instrumentation.
 */
async function buildWorkerSetup(
  files: ReadonlyMap<string, InstrumentedFile>,
  options: CliOptions,
): Promise<WorkerSetup> {
  const others = ['src/history', 'src/core']
    .flatMap((folder) => listFiles(root, folder))
    .map((path) => readSource(root, path));
  const rest = await Promise.all(others.map(({ path, text }) => compileModule(path, text)));
  const compileAll = (text: (file: InstrumentedFile) => string) =>
    Promise.all([...files.values()].map((file) => compileModule(file.path, text(file))));
  const sites = SITES_PER_FILE * files.size;
  const [guardedModules, probedModules] = [await compileAll(emitWithLoopGuards), await compileAll(emitWithCoverage)];
  return {
    root,
    guarded: [...guardedModules, ...rest],
    probed: [...probedModules, ...rest],
    sites,
    seed: options.seed,
    runs: options.runs,
  };
}

/**
 * Returns each target's corpus file. Its path changes whenever a source file that it depends on
 * changes.
 */
function listCorpusFiles(
  files: ReadonlyMap<string, InstrumentedFile>,
  modelsByFile: ModelsByFile,
  seed: number,
): readonly CorpusFile[] {
  const read = (path: string): string => readFileSync(path, 'utf8');
  const oracle = ['src/history', 'src/core', 'test/oracle/generate'].flatMap((folder) => listFiles(root, folder));
  const common = [
    ...oracle,
    ...['history', 'cross-check', 'test-cases', 'random'].map((name) => `test/oracle/${name}.ts`),
  ].map(read);
  return listOracleTargets(realCheckers).map((target) => {
    const dependencies = [...files].filter(([path]) => modelsByFile.get(path)?.includes(target.model));
    const texts = dependencies.flatMap(([path, { firstSite, text }]) => [path, String(firstSite), text]);
    return { target, file: corpusCachePath(target, seed, [...common, ...texts]) };
  });
}

async function runMutants(
  mutants: readonly PlannedMutant[],
  options: CliOptions,
  sources: readonly SourceFile[],
  modelsByFile: ModelsByFile,
): Promise<readonly TestedMutation[]> {
  const files = new Map(sources.map((source, i) => [source.path, instrumentFile(source, SITES_PER_FILE * i)]));
  const setup = await buildWorkerSetup(files, options);
  const wanted = new Set(mutants.flatMap(({ models }) => models));
  const corpusFiles = listCorpusFiles(files, modelsByFile, options.seed).filter(({ target }) =>
    wanted.has(target.model),
  );
  const missing = corpusFiles.filter(({ file }) => !existsSync(file));
  const showProgress = (n: number, total: number, label: string): void => {
    if (process.stderr.isTTY) process.stderr.write(`\r${n} of ${total} ${label}\x1b[K`);
  };
  let made = 0;
  await runInWorkers(
    setup,
    options.jobs,
    missing.length,
    async (i) => ({ kind: 'make', corpusFile: missing[i] as CorpusFile }),
    () => showProgress(++made, missing.length, 'corpora'),
  );
  const filesToReload = createDependentsLookup(sources);
  const results: MutantResult[] = [];
  let tried = 0;
  await runInWorkers(
    setup,
    options.jobs,
    mutants.length,
    async (i) => {
      const { mutation, models } = mutants[i] as PlannedMutant;
      const { path, start, end } = mutation;
      const file = files.get(path) as InstrumentedFile;
      const module = await compileModule(path, emitWithLoopGuards(file, mutation));
      const site = coverageSiteAt(file, start, end);
      const relevant = corpusFiles.filter(({ target }) => models.includes(target.model));
      return {
        kind: 'try',
        mutant: { module, reload: filesToReload(path), site: site === undefined ? undefined : file.firstSite + site },
        corpusFiles: relevant,
      };
    },
    (i, result) => {
      results[i] = result;
      showProgress(++tried, mutants.length, 'mutants');
    },
  );
  return mutants.map(({ mutation }, i) => ({ mutation, result: results[i] as MutantResult }));
}

async function main(): Promise<void> {
  const options = parseArgs(process.argv.slice(2));
  const files = listFiles(root, 'src/checkers').map((path) => readSource(root, path));
  const listed = new Set(realCheckers.models.map(({ name }) => name));
  const modelsByFile = new Map(
    [...findAffectedModels(files, new Map([[SEARCH_ENTRY_FILE, SEARCH_ONLY_MODEL]]))].map(([path, names]) => [
      path,
      names.filter((name) => listed.has(name)),
    ]),
  );
  const mutants = planMutants(options, files, modelsByFile);
  if (mutants.length === 0) {
    process.stderr.write(`there is nothing to mutate in ${options.file}\n`);
    process.exit(2);
  }
  process.stdout.write(`${mutants.length} mutants\n`);
  const results = await runMutants(mutants, options, files, modelsByFile);
  process.stdout.write(formatMutationReport(results));
  process.exitCode = survivingMutants(results).length === 0 ? 0 : 1;
}

if (isMainThread) await main();
