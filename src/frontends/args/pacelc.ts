import type { Command } from 'commander';
import type { PacelcArgs } from '../pacelc.ts';
import { HELP_GROUP, loadLazyCommands } from './shared.ts';

export function addPacelcCommand(program: Command): void {
  program
    .command('pacelc')
    .helpGroup(HELP_GROUP.testers)
    .description('run each system with and without a partition and report its PACELC class')
    .argument('[system...]', 'the same as --system')
    .option(
      '--systems <names...>',
      'systems to measure, each in its main configurations (default: all, or six rows on a terminal)',
    )
    .option('--system <words...>', 'a system with custom options, in quotes')
    .option('--json', 'print a JSON object for each configuration')
    .addHelpText(
      'after',
      '\nExamples:\n  cap-tutor pacelc etcd\n  cap-tutor pacelc --systems "etcd,mongodb"\n  cap-tutor pacelc --system "cassandra rf=2 level=two"\n',
    )
    .action(async (named: readonly string[], _: object, command: Command) => {
      const { runPacelcCommand } = await loadLazyCommands();
      const args = command.optsWithGlobals<PacelcArgs>();
      process.exitCode = await runPacelcCommand({ ...args, system: [...named, ...(args.system ?? [])] });
    });
}
