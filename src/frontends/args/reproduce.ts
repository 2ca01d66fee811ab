import type { Command } from 'commander';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands } from './shared.ts';

export function addReproduceCommand(program: Command): void {
  program
    .command('reproduce')
    .helpGroup(HELP_GROUP.testers)
    .description('compare simulated results with published figures')
    .argument('[finding]', 'staleness, overlap, elections, failovers, latency, trips or majorities (default: all)')
    .option('--json', 'print a JSON object for each number')
    .addHelpText(
      'after',
      '\nExit codes: 0 all agree, 1 a figure is outside the tolerance, 2 unknown finding.\n\nExamples:\n  ' +
        'cap-tutor reproduce\n  cap-tutor reproduce elections\n',
    )
    .action(async (finding: string | undefined, _: object, command: Command) => {
      const { ascii, json } = command.optsWithGlobals<GlobalOptions & { readonly json?: boolean }>();
      const { runReproduceCommand } = await loadLazyCommands();
      process.exitCode = await runReproduceCommand({
        ...(finding === undefined ? {} : { finding }),
        json: json === true,
        ascii: ascii === true,
      });
    });
}
