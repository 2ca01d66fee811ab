import type { Command } from 'commander';
import { codeOption, loadCodeOption } from './lab.ts';
import { ListOption } from './list-option.ts';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands, reportUsageError } from './shared.ts';

type HuntArgs = GlobalOptions & {
  readonly [name in
    | 'system'
    | 'nodes'
    | 'runs'
    | 'seed'
    | 'jobs'
    | 'ops'
    | 'faults'
    | 'clients'
    | 'time'
    | 'events'
    | 'output'
    | 'code']?: string;
} & { readonly json?: boolean };

const HUNT_HELP = `
Properties:
  stale read   a read misses a write that was already acknowledged
  lost write   an acknowledged write is permanently lost
  two leaders  two nodes lead in the same term
  diverged     replicas differ after faults are healed and the cluster settles
  not <model>  the history violates a model of cap-tutor check: not linearizable
  "expect ..." the expectation fails. Results are checked after every operation;
               cluster state is checked once the cluster has healed and settled.

The output is a script that reproduces the counterexample with cap-tutor run.
Each run depends only on --seed and its run number. The lowest-numbered match is
reported, so the result does not depend on --jobs.

Exit codes: 0 nothing found (which is not a proof), 1 counterexample found,
2 invalid arguments, 130 interrupted.

Examples:
  cap-tutor hunt "stale read" --system "cassandra level=one"
  cap-tutor hunt "not linearizable" --system "etcd read=lease" -o lease.cap
  cap-tutor hunt "expect not stale" --system etcd --faults "partition,crash"
  cap-tutor hunt "lost write" --nodes 5 --runs 100000 --seed 7
`;

export function addHuntCommand(program: Command): void {
  program
    .command('hunt')
    .helpGroup(HELP_GROUP.testers)
    .description('search random operations and faults for a counterexample')
    .argument('<property...>', 'what to look for: "stale read", "not linearizable", "expect ..."')
    .option('--system <words>', 'the system and its options, as for the use command (default: etcd)')
    .addOption(new ListOption('--nodes <nodes>', 'node count or comma-separated names (default: 3, sometimes 5)'))
    .option('--runs <number>', 'how many runs to try (default: 10000)')
    .option('--seed <number>', 'random seed (default: 1)')
    .option('--jobs <number>', 'number of worker threads (default: one per core)')
    .option('--ops <number>', 'maximum client operations per run (default: 20)')
    .addOption(
      new ListOption(
        '--faults <names>',
        'partition, cut, delay, loss, crash, powerloss, pause, slow, skew, drift, failover; or network, nodes, clocks, all, none (default: all)',
      ),
    )
    .option('--clients <how>', 'roam between nodes, or stay at one node each (default: roam)')
    .option('--time <duration>', 'maximum virtual time per run before faults are healed (default: 60s)')
    .option('--events <number>', 'maximum events across all runs (default: no limit)')
    .option(
      '-o, --output <file>',
      'also write the counterexample script to a file; different old content is kept in FILE.bak',
    )
    .addOption(codeOption())
    .option('--json', 'print one JSON object')
    .addHelpText('after', HUNT_HELP)
    .action(async (property: string[], _: object, command: Command) => {
      const { json, code: path, ...options } = command.optsWithGlobals<HuntArgs>();
      const code = await loadCodeOption(path);
      if (code === false) return;
      const { runHuntCommand } = await loadLazyCommands();
      process.exitCode = await runHuntCommand({ ...options, property: property.join(' '), json: json === true, code });
    });
  // Internal entry point for the worker threads of `hunt`. It fails on the main thread.
  program.command('hunt-worker', { hidden: true }).action(async () => {
    const { runHuntWorker } = await loadLazyCommands();
    if (!(await runHuntWorker())) reportUsageError('hunt-worker is internal; use cap-tutor hunt');
  });
}
