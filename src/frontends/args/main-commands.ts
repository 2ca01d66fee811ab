import { once } from 'node:events';
import { type Command, Option } from 'commander';
import { isProblem } from '../../core/problem.ts';
import { parseDuration, US_PER_MS } from '../../core/units.ts';
import { describeConcept } from '../../session/concept-notes.ts';
import type { SessionOptions } from '../../session/types.ts';
import { LEARNER_SYSTEM } from '../../systems/index.ts';
import { type ClusterArgs, parseClusterArgs } from '../cluster-options.ts';
import { formatErrorMessage, withConsoleAdvice } from '../diagnostics.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { expandPatterns } from '../io/file-patterns.ts';
import { hasFullScreen } from '../io/output.ts';
import { REPORT_FORMATS, runScriptFiles } from '../run/run.ts';
import type { BookOptions } from '../tui/index.ts';
import { codeOption, loadCodeOption } from './lab.ts';
import { ListOption } from './list-option.ts';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands, reportUsageError } from './shared.ts';

/** What to open instead of a chapter. */
type Entrance = Pick<BookOptions, 'practice' | 'level'>;

/** `cap-tutor` without a command. Piped input runs as in `repl`; otherwise it is `learn`. */
export async function openByDefault(options: GlobalOptions): Promise<void> {
  if (process.stdin.isTTY !== true && options.book === undefined) {
    const note =
      'reading commands from standard input, as `cap-tutor repl` does.\n' +
      '  `quit` or the end of the input leaves. `cap-tutor learn 1` prints a chapter';
    process.stderr.write(`cap-tutor: ${withConsoleAdvice(note)}.\n`);
    // Empty input, as from /dev/null, has no commands to run, so it falls through to the book.
    if (!(await isInputEmpty())) return startRepl({ ...options, picture: false });
  }
  await openTextbook(undefined, options);
}

/** Waits for the first byte of standard input, and leaves it to be read. */
async function isInputEmpty(): Promise<boolean> {
  try {
    await once(process.stdin, 'readable');
    return process.stdin.readableLength === 0;
  } catch {
    // Reading it again reports the error.
    return false;
  }
}

/** Opens the book on a full screen or, without one, prints it. `chapter` is any place that `learn` accepts. */
export async function openTextbook(
  chapter: string | undefined,
  options: GlobalOptions,
  entrance: Entrance = {},
): Promise<void> {
  if (!hasFullScreen()) {
    if (entrance.practice !== undefined) {
      const message =
        'practice needs an interactive terminal; `cap-tutor practice --json` prints questions without one';
      return reportUsageError(withConsoleAdvice(message));
    }
    const { printBook } = await import('../export/export.ts');
    const { book, ascii = false } = options;
    process.exitCode = await printBook({ place: chapter, level: entrance.level, book, ascii });
    return;
  }

  const { openBook } = await import('../tui/index.ts');
  process.exitCode = await openBook({
    ...(chapter === undefined ? {} : { chapter }),
    ...(options.book === undefined ? {} : { book: options.book }),
    ascii: options.ascii === true,
    ...entrance,
  });
}

function addClusterOptions(command: Command): Command {
  return command
    .option('--system <name>', 'the system or idea to start with (default: etcd)')
    .addOption(new ListOption('--nodes <names>', 'comma-separated node names (default: a,b,c)'))
    .option('--seed <number>', 'random seed (default: 1)')
    .addOption(codeOption());
}

/** The number of nodes without `--nodes`. */
const DEFAULT_NODE_COUNT = 3;

/** Loads the file of `--code`, and parses the other options. Returns undefined after reporting a problem. */
async function validateClusterArgs(args: ClusterArgs): Promise<SessionOptions | undefined> {
  const code = await loadCodeOption(args.code);
  if (code === false) return undefined;

  // With `--code`, the default system is the learner's own.
  const options = parseClusterArgs(code === undefined ? args : { system: LEARNER_SYSTEM, ...args });
  if (isProblem(options)) {
    process.stderr.write(formatErrorMessage(options));
    process.exitCode = EXIT_CODE.usage;
    return undefined;
  }

  // For an idea such as `--system ap`, say which real system stands for it.
  const note = describeConcept(options.system ?? '', options.nodes?.length ?? DEFAULT_NODE_COUNT);
  if (note !== undefined) process.stderr.write(`${note}\n`);
  return options;
}

type RunArgs = ClusterArgs &
  GlobalOptions & {
    readonly format?: (typeof REPORT_FORMATS)[number];
    readonly json?: boolean;
    readonly limit?: string;
    readonly echo?: boolean;
  };

async function runScripts(args: readonly string[], options: RunArgs): Promise<void> {
  if (options.json === true && options.format !== undefined && options.format !== 'jsonl') {
    reportUsageError(`--json and --format ${options.format} contradict each other`);
    return;
  }
  const limitUs = options.limit === undefined ? undefined : parseDuration(options.limit);
  if (isProblem(limitUs)) {
    reportUsageError(`--limit: ${limitUs}`);
    return;
  }
  const session = await validateClusterArgs(options);
  if (session === undefined) return;
  const format = options.json === true ? 'jsonl' : (options.format ?? 'text');
  if (options.echo === true && format !== 'text') {
    reportUsageError(`--echo works only with the text format, not ${format}; remove one of the two options`);
    return;
  }
  const echo = options.echo ?? process.stdout.isTTY === true;
  const limit = limitUs === undefined ? {} : { limitMs: limitUs / US_PER_MS };
  const scripts = await expandPatterns(args);
  process.exitCode = await runScriptFiles({
    loadAdvice: loadLazyCommands,
    scripts,
    format,
    echo,
    ascii: options.ascii === true,
    session,
    ...limit,
  });
}

async function startRepl(options: ClusterArgs & GlobalOptions & { readonly picture: boolean }): Promise<void> {
  if (!process.stdin.isTTY) {
    await runScripts(['-'], { ...options, echo: false });
    return;
  }
  const session = await validateClusterArgs(options);
  if (session === undefined) return;
  const { runRepl } = await loadLazyCommands();
  process.exitCode = await runRepl({ ascii: options.ascii === true, session, picture: options.picture });
}

/** An empty `level` means the first unsolved one. */
async function openLevels(level: string, options: GlobalOptions): Promise<void> {
  if (options.book === undefined) await openTextbook(undefined, options, { level });
  else reportUsageError('the levels are part of the built-in book; remove --book');
}

/** Registers `learn`, `levels` and `repl`. */
export function addMainCommands(program: Command): void {
  program
    .command('learn')
    .helpGroup(HELP_GROUP.learners)
    .description('open the textbook, where you left off or at a chapter')
    .argument(
      '[place]',
      'a chapter, section, exercise or file: 1, 1.3, cap-theorem/two-sides, talk.md; or short for the short course, and full for the whole book',
    )
    .addHelpText(
      'after',
      '\nWithout a full-screen terminal, it prints the text as Markdown.\n\nExamples:\n  cap-tutor learn\n  cap-tutor learn short\n  cap-tutor learn 1\n  cap-tutor learn 1.3\n  cap-tutor learn FILE.md\n',
    )
    .action((place: string | undefined, _: object, command: Command) => openTextbook(place, command.optsWithGlobals()));
  program
    .command('levels')
    .helpGroup(HELP_GROUP.learners)
    .description('break and fix a cluster in fifteen short levels')
    .argument('[level]', 'a number or a name; by default the first unsolved level')
    .action((level: string | undefined, _: object, command: Command) =>
      openLevels(level ?? '', command.optsWithGlobals()),
    );
  addClusterOptions(program.command('repl'))
    .helpGroup(HELP_GROUP.learners)
    .description('start an interactive prompt on a simulated cluster')
    .argument('[system]', 'short for --system: a system, or an idea such as ap or sync')
    .option('--no-picture', 'do not draw the cluster above the prompt')
    .addHelpText(
      'after',
      '\nExamples:\n  cap-tutor repl\n  cap-tutor repl ap\n  cap-tutor repl --system cassandra --nodes "a,b,c,d,e"\n',
    )
    .action(async (system: string | undefined, own: ClusterArgs, command: Command) => {
      if (system !== undefined && own.system !== undefined)
        reportUsageError('the system is given twice; remove --system');
      else if (system?.endsWith('.cap') === true)
        reportUsageError('too many arguments: repl takes no script; use cap-tutor run FILE');
      else await startRepl({ ...command.optsWithGlobals(), ...(system === undefined ? {} : { system }) });
    });
}

export function addRunCommand(program: Command): void {
  addClusterOptions(program.command('run'))
    .helpGroup(HELP_GROUP.testers)
    .description('run scripts; - is standard input')
    .argument('<script...>', 'files with one command per line')
    .addOption(new Option('--format <format>', 'output format').choices(REPORT_FORMATS))
    .option('--json', 'short for --format jsonl')
    .option('--echo', 'also print comments and numbered commands (default on a terminal)')
    .option('--no-echo', 'print only the results')
    .option('--limit <duration>', 'stop a script after this much real time, parsing included, such as 10s or 2m')
    .addHelpText('after', RUN_HELP)
    .action((scripts: string[], _: object, command: Command) => runScripts(scripts, command.optsWithGlobals()));
}

const RUN_HELP = `
Exit codes: 0 success, 1 an expectation failed, 2 invalid or unreadable input,
3 a script exceeded --limit or the available memory.

A script file may have up to 64 MB, 1,000,000 lines and 1,000,000 commands,
with up to 65,536 characters on a line.

junit-strict is junit without the file and line attributes, which the schema
of the Jenkins xUnit plugin forbids.

Examples:
  cap-tutor run FILE.cap
  cap-tutor run --json --seed 7 FILE.cap | jq .outcome
  cap-tutor run --format junit FOLDER/*.cap > report.xml
`;
