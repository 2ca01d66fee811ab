import { type Command, Option } from 'commander';
import { isProblem } from '../../core/problem.ts';
import { reportProblem } from '../diagnostics.ts';
import type { Code } from '../labs/index.ts';
import { HELP_GROUP, loadLazyCommands, reportUsageError } from './shared.ts';

const LAB_HELP = `
Without a name, lists the labs. If NAME.js is missing, shows the task and writes
a starter. Your file runs with your rights, like any program that you start.

Exit codes: 0 passed, 1 failed, 2 a syntax error, an unreadable file or invalid
arguments. For several files, the highest of these.

Examples:
  cap-tutor lab
  cap-tutor lab durable --watch
  cap-tutor lab abd FILE.js --json
  cap-tutor lab abd FOLDER
  cap-tutor repl --code FILE.js
`;

/** The flags that choose what `lab` does, with their help texts. They exclude each other. */
const MODES = {
  watch: 'grade again on every save',
  open: 'open a failure at the prompt',
  full: 'show every row of a report',
  task: 'show the task',
  hint: 'show the next hint',
  solution: 'show a commented solution',
  json: 'print one JSON object per file',
};

export function addLabCommand(program: Command): void {
  const lab = program
    .command('lab')
    .helpGroup(HELP_GROUP.learners)
    .description('write your own store, and let the simulator break it')
    .argument('[name]', 'the lab, such as durable')
    .argument('[file...]', 'your solution (default: NAME.js), or the files or folder of a class');
  for (const [mode, help] of Object.entries(MODES))
    lab.addOption(new Option(`--${mode}`, help).conflicts(Object.keys(MODES).filter((other) => other !== mode)));
  lab
    .addOption(
      new Option('--blank', 'write a starter with only the function signatures').conflicts(
        Object.keys(MODES).filter((mode) => mode !== 'watch'),
      ),
    )
    .option('--seed <number>', 'random seed (default: 1)')
    .addHelpText('after', LAB_HELP)
    .action(async (name: string | undefined, files: string[], _: object, command: Command) => {
      const { runLabCommand } = await import('../labs/index.ts');
      process.exitCode = await runLabCommand({ ...command.optsWithGlobals(), name, files }, async (options) =>
        (await loadLazyCommands()).runRepl(options),
      );
    });
  // Internal entry point for the threads and processes that grade. Each function returns false unless it was
  // started as that kind of worker.
  program.command('lab-worker', { hidden: true }).action(async () => {
    const { runGradeProcess, runGradeWorker } = await import('../labs/index.ts');
    if (!runGradeWorker() && !(await runGradeProcess())) reportUsageError('lab-worker is internal; use cap-tutor lab');
  });
}

export const codeOption = (): Option =>
  new Option('--code <file>', 'run this JavaScript store as the system "mine", as in a lab');

/** Loads the file of `--code`, if there is one. Returns false after reporting a problem. */
export async function loadCodeOption(path: string | undefined): Promise<Code | undefined | false> {
  if (path === undefined) return undefined;
  const { readCode, loadCode } = await import('../labs/index.ts');
  const code = readCode(path);
  const problem = isProblem(code) ? code : loadCode(code);
  if (problem === undefined) return code as Code;
  process.exitCode = reportProblem(problem);
  return false;
}
