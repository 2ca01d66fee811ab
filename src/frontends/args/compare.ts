import type { Command } from 'commander';
import { codeOption, loadCodeOption } from './lab.ts';
import { ListOption } from './list-option.ts';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands } from './shared.ts';

type CompareArgs = GlobalOptions & {
  readonly system?: readonly string[];
  readonly systems?: string;
  readonly json?: boolean;
  readonly code?: string;
};

export function addCompareCommand(program: Command): void {
  program
    .command('compare')
    .helpGroup(HELP_GROUP.testers)
    .description('run a script on several systems, side by side; - is standard input')
    .argument('<script>', 'a file with one command per line; each system replaces the arguments of its use command')
    .option(
      '--system <words>',
      'a system and its options, as for the use command; repeat for each system',
      (value: string, previous: string[] = []) => [...previous, value],
    )
    .addOption(new ListOption('--systems <names>', 'comma-separated system names'))
    .addOption(codeOption())
    .option('--json', 'print a JSON object for each command')
    .addHelpText(
      'after',
      '\nExamples:\n  cap-tutor compare FILE.cap --systems "etcd,cassandra"\n  cap-tutor compare FILE.cap --system etcd --system "cassandra level=quorum"\n',
    )
    .action(async (script: string, _: object, command: Command) => {
      const { ascii, json, system, systems, code } = command.optsWithGlobals<CompareArgs>();
      if ((await loadCodeOption(code)) === false) return;
      const { runCompareCommand } = await loadLazyCommands();
      process.exitCode = await runCompareCommand({
        script,
        json: json === true,
        ascii: ascii === true,
        ...(system === undefined ? {} : { system }),
        ...(systems === undefined ? {} : { systems }),
      });
    });
}
