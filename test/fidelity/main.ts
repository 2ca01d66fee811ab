/** `npm run fidelity`: README.md describes the commands. It runs in the repository's root. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Argument, Command, CommanderError, InvalidArgumentError } from 'commander';
import { compare, formatComparison, type Run, simulate, summarize } from './compare.ts';
import { generateScript } from './generate.ts';
import { checkVersion, formatRecording, listChanges, parseScene, recordScene } from './record.ts';
import type { Recording } from './recordings.ts';
import { parseScript, Refusal, type Script, SYSTEMS, type SystemName } from './script.ts';
import { findProgram, Workspace } from './servers/processes.ts';
import { DRIVERS, installedVersion, runOnServers } from './servers/run.ts';

interface Comparison {
  readonly name: string;
  readonly script: Script;
  readonly simulated: readonly Run[];
}

const EXIT = { same: 0, different: 1, error: 2 } as const;
const SIGNAL_EXIT_CODES = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 };

const workspace = new Workspace();
let isExiting = false;

async function exit(code: number, message?: string): Promise<void> {
  if (isExiting) return;
  isExiting = true;
  if (message !== undefined) console.error(`fidelity: ${message}`);
  await workspace.close();
  process.exit(code);
}

function exitWithError(error: unknown): Promise<void> {
  if (error instanceof CommanderError) return exit(error.exitCode === 0 ? EXIT.same : EXIT.error);
  return exit(EXIT.error, error instanceof Refusal ? error.message : String((error as Error).stack));
}

/** Like `Promise.all(items.map(work))`, with at most `--jobs` running at a time. */
async function inParallel<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const queue = items.entries();
  const worker = async (): Promise<void> => {
    for (const [index, item] of queue) results[index] = await work(item);
  };
  await Promise.all(Array.from({ length: program.opts()['jobs'] }, worker));
  return results;
}

/** The simulator is synchronous and would stall the proxies, so it runs before any server starts. */
async function prepare(name: string, source: string): Promise<Comparison> {
  try {
    const script = parseScript(source);
    const simulated = await simulate(script);
    await new Promise(setImmediate); // Lets signals and the time limit take effect.
    return { name, script, simulated };
  } catch (error) {
    throw error instanceof Refusal ? new Refusal(`${name}: ${error.message}`) : error;
  }
}

async function compareAll(comparisons: readonly Comparison[], showMatches: boolean): Promise<number> {
  const versions = new Map(
    [...new Set(comparisons.map(({ script }) => script.system))].map((name) => [name, installedVersion(name)]),
  );
  const results = await inParallel(comparisons, async ({ name, script, simulated }) => {
    const { system } = script;
    try {
      const { verdict, real } = await compare(simulated, async () =>
        (await runOnServers(workspace, script, 'retrying')).map(summarize),
      );
      console.log(`${name}: ${verdict}${real.length > 1 ? ` after ${real.length} runs` : ''}`);
      if (showMatches || real.length > 1) console.log(`${formatComparison(script, simulated, real)}\n`);
      return { system, verdict, runs: real.length };
    } catch (error) {
      workspace.assertOpen();
      console.log(`${name}: error: ${(error as Error).message}`);
      return { system, verdict: 'error', runs: 0 };
    }
  });
  for (const [system, version] of versions) {
    const own = results.filter((result) => result.system === system);
    const count = (verdict: string): number => own.filter((result) => result.verdict === verdict).length;
    const repeated = own.filter(({ verdict, runs }) => verdict === 'match' && runs > 1).length;
    const others = ['mismatch', 'unstable', 'error'].map((verdict) => `${count(verdict)} ${verdict}`).join(', ');
    console.log(
      `${system} ${version}: ${count('match')} of ${own.length} match (${repeated} only when repeated), ${others}`,
    );
  }
  if (results.some(({ verdict }) => verdict === 'error')) return EXIT.error;
  return results.every(({ verdict }) => verdict === 'match') ? EXIT.same : EXIT.different;
}

async function compareRandom(
  systems: readonly SystemName[],
  { seed, scripts }: { seed: number; scripts: number },
): Promise<void> {
  const comparisons: Comparison[] = [];
  for (const system of systems)
    for (let next = seed; next < seed + scripts; next++)
      comparisons.push(await prepare(`${system} seed ${next}`, generateScript(system, next)));
  await exit(await compareAll(comparisons, scripts === 1));
}

function readScript(file: string): string {
  try {
    // npm changes to the package's root, and leaves the user's directory in INIT_CWD.
    return readFileSync(resolve(process.env['INIT_CWD'] ?? '.', file), 'utf8');
  } catch (error) {
    throw new Refusal(`cannot read ${file}: ${(error as Error).message}`);
  }
}

async function compareFiles(files: readonly string[]): Promise<void> {
  const comparisons: Comparison[] = [];
  for (const file of files) comparisons.push(await prepare(file, readScript(file)));
  await exit(await compareAll(comparisons, true));
}

async function record(systems: readonly SystemName[]): Promise<void> {
  // Every refusal comes before the first server starts.
  const plans = systems.map((system) => {
    const file = `test/fidelity/recordings/${system}.json`;
    const old: Recording = JSON.parse(readFileSync(file, 'utf8'));
    const version = installedVersion(system);
    checkVersion(old, version);
    for (const scene of old.scenes) {
      parseScene(scene);
      if (scene.client !== undefined) findProgram(scene.client);
    }
    return { system, file, old, version };
  });
  for (const { system, file, old, version } of plans) {
    const scenes = await inParallel(old.scenes, async (scene) => {
      const results = await runOnServers(workspace, parseScene(scene), scene.client ?? 'plain').catch(
        (error: Error) => {
          throw new Refusal(`${file} is unchanged, because "${scene.name}" did not finish: ${error.message}`);
        },
      );
      const recorded = recordScene(scene, results, new Date().toISOString().slice(0, 10));
      const changes = listChanges(scene, recorded);
      console.log([`${system}, ${scene.name}: ${changes.length > 0 ? 'changed' : 'same'}`, ...changes].join('\n  '));
      return recorded;
    });
    const input = formatRecording({ system, version, setup: DRIVERS[system].setup, scenes });
    writeFileSync(file, execFileSync('node_modules/.bin/biome', ['format', `--stdin-file-path=${file}`], { input }));
    console.log(`Recorded ${system} ${version} in ${file}. Read the diff, then run npm test -- fidelity.`);
  }
  await exit(EXIT.same);
}

function wholeNumber(max: number): (text: string) => number {
  return (text) => {
    if (!/^[1-9]\d*$/.test(text) || Number(text) > max)
      throw new InvalidArgumentError(`Give a whole number from 1 to ${max}.`);
    return Number(text);
  };
}

const systemsArgument = (): Argument => new Argument('[systems...]').choices(SYSTEMS).default(SYSTEMS, 'all');

const program = new Command('npm run fidelity --')
  .description('Compares the simulator with real etcd, PostgreSQL and Redis servers on 127.0.0.1.')
  .option('--jobs <n>', 'clusters that run at the same time', wholeNumber(32), 3)
  .option('--minutes <n>', 'stop with an error after this time', wholeNumber(1440), 30)
  .configureHelp({ showGlobalOptions: true })
  .exitOverride()
  .hook('preAction', () => {
    const { minutes } = program.opts();
    setTimeout(
      () => exit(EXIT.error, `stopped at the time limit; raise it with --minutes (now ${minutes})`),
      minutes * 60_000,
    );
  });
program
  .command('random', { isDefault: true })
  .description('compare seeded random scripts (the default)')
  .addArgument(systemsArgument())
  .option('--seed <n>', 'the seed of the first script', wholeNumber(1_000_000_000), 1)
  .option('--scripts <n>', 'scripts per system', wholeNumber(10_000), 10)
  .action(compareRandom);
program.command('run').description('compare your own scripts').argument('<files...>').action(compareFiles);
program
  .command('record')
  .description('record the scenes in test/fidelity/recordings again')
  .addArgument(systemsArgument())
  .action(record);

for (const [signal, code] of Object.entries(SIGNAL_EXIT_CODES)) process.on(signal, () => exit(code));
process.on('uncaughtException', exitWithError);
await program.parseAsync().catch(exitWithError);
