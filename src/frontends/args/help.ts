import type { Command } from 'commander';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands } from './shared.ts';

/** Registers `help`. A subcommand takes priority over a simulator topic of the same name. */
export function addHelpCommand(program: Command): void {
  program
    .command('help')
    .helpGroup(HELP_GROUP.everyone)
    .description('show help for a command, a system or a topic')
    .argument('[topic...]')
    .helpOption(false)
    .allowUnknownOption()
    .action(async (args: readonly string[]) => {
      const words = args.filter((word) => !word.startsWith('-'));
      const [name] = words;
      if (name === undefined) return program.outputHelp();
      const subcommand = program.commands.find((command) => [command.name(), ...command.aliases()].includes(name));
      if (subcommand !== undefined) return subcommand.outputHelp();
      const { printHelpTopic } = await loadLazyCommands();
      const names = program.commands.map((command) => command.name());
      process.exitCode = printHelpTopic(words.join(' '), names, program.opts<GlobalOptions>().ascii === true);
    });
}
