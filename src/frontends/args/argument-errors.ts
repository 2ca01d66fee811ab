import type { Command } from 'commander';

const ARGUMENT_ERRORS = [
  'commander.missingArgument',
  'commander.excessArguments',
  'commander.missingMandatoryOptionValue',
];

/** Makes every subcommand follow an error about a missing or surplus argument with an example. */
export function addExamplesToErrors(parent: Command, prefix: string = parent.name()): void {
  for (const command of parent.commands) {
    const name = `${prefix} ${command.name()}`;
    command.exitOverride((error) => {
      if (ARGUMENT_ERRORS.includes(error.code)) process.stderr.write(`  for example: ${findExample(command, name)}\n`);
      throw error;
    });
    addExamplesToErrors(command, name);
  }
}

/** The first example with arguments in the command's help, which Commander offers only as output. */
function findExample(command: Command, name: string): string {
  const help: string[] = [];
  command.configureOutput({ writeOut: (text) => help.push(text) }).outputHelp();
  // An example is a line of the help that is indented by two spaces and starts with the command's full name.
  const ownExample = new RegExp(`(?<=^  )${name}( \\S+)+`, 'm').exec(help.join(''))?.[0];
  if (ownExample !== undefined) return ownExample;

  const [subcommand] = command.commands;
  return subcommand === undefined ? name : findExample(subcommand, `${name} ${subcommand.name()}`);
}
