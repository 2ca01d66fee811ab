import type { Command } from 'commander';
import { expandPatterns } from '../io/file-patterns.ts';
import { type GlobalOptions, HELP_GROUP, loadLazyCommands, reportUsageError } from './shared.ts';

/** Registers `verify`, `systems`, `chapters`, `glossary` and `find`. */
export function addBookCommands(program: Command): void {
  program
    .command('verify')
    .helpGroup(HELP_GROUP.teachers)
    .description('re-run recorded transcripts and chapters; show where the output differs')
    .argument('<file...>', 'transcripts, chapters or .cap scripts; a number selects a built-in chapter')
    .option('--update', 're-record the output, unless an expectation fails')
    .option('--no-backup', 'with --update, keep no copy of a file that loses lines')
    .addHelpText('after', '\nExamples:\n  cap-tutor verify FOLDER/*.md\n  cap-tutor verify --update FILE.md\n')
    .action(
      async (files: string[], options: { readonly update?: boolean; readonly backup: boolean }, command: Command) => {
        const { runVerifyCommand } = await loadLazyCommands();
        process.exitCode = await runVerifyCommand({
          files: await expandPatterns(files),
          update: options.update === true,
          backup: options.backup,
          ascii: command.optsWithGlobals<GlobalOptions>().ascii === true,
        });
      },
    );
  program
    .command('systems')
    .helpGroup(HELP_GROUP.everyone)
    .description('list the systems that can be simulated')
    .action(async (_: object, command: Command) => {
      const { listSystems } = await loadLazyCommands();
      listSystems(command.optsWithGlobals<GlobalOptions>().ascii === true);
    });
  program
    .command('chapters')
    .helpGroup(HELP_GROUP.learners)
    .description('list the chapters, with your progress')
    .action(async (_: object, command: Command) => {
      const { ascii, book } = command.optsWithGlobals<GlobalOptions>();
      const { printChapters } = await import('../lazy-commands.ts');
      process.exitCode = printChapters({ ascii: ascii === true, ...(book === undefined ? {} : { book }) });
    });
  program
    .command('glossary')
    .helpGroup(HELP_GROUP.learners)
    .description('define a term, or list all terms')
    .argument('[term...]', 'a term or one of its aliases; several words need no quotes')
    .addHelpText('after', '\nExamples:\n  cap-tutor glossary\n  cap-tutor glossary split brain\n')
    .action(async (words: string[], _: object, command: Command) => {
      const { ascii, book } = command.optsWithGlobals<GlobalOptions>();
      const { printGlossary } = await import('../lazy-commands.ts');
      process.exitCode = printGlossary(words.join(' ').trim(), ascii === true, book);
    });
  program
    .command('find')
    .helpGroup(HELP_GROUP.learners)
    .description('search the book for words or a question')
    .argument('[words...]', 'keywords, a phrase or a question')
    .option('--json', 'print one JSON line per result, then a summary')
    .addHelpText(
      'after',
      '\nExamples:\n  cap-tutor find split brain\n  cap-tutor find "why does deleted data come back?"\n',
    )
    .action(async (words: string[], _: object, command: Command) => {
      const { runFindCommand } = await import('../lazy-commands.ts');
      process.exitCode = runFindCommand(words.join(' ').trim(), command.optsWithGlobals());
    });
}

export function addAuthorCommand(program: Command): void {
  const author = program
    .command('author')
    .helpGroup(HELP_GROUP.teachers)
    .description('print the guide to writing chapters; also "author new" and "author check"');
  author.action(async () => {
    process.exitCode = (await loadLazyCommands()).printAuthorGuide();
  });
  author
    .command('new')
    .description('write a starter workshop')
    .argument('<file>', 'a new .md or .cap file')
    .addHelpText('after', '\nExamples:\n  cap-tutor author new talk.md\n')
    .action(async (file: string) => {
      process.exitCode = (await import('../lazy-commands.ts')).createLesson(file);
    });
  author
    .command('check')
    .addHelpText('after', '\nExamples:\n  cap-tutor author check FILE.md\n')
    .description('run every block and exercise in the chapters and report any failures')
    .argument('<chapter...>', 'files, or numbers of built-in chapters')
    .option('--seeds <number>', 'number of seeds to test (default: 3)')
    .option('--strict', 'require full metadata and treat editorial advice as errors')
    .action(
      async (
        chapters: string[],
        { seeds = '3', strict = false }: { readonly seeds?: string; readonly strict?: boolean },
      ) => {
        const { checkChapters } = await loadLazyCommands();
        if (/^[1-9]\d{0,3}$/.test(seeds))
          process.exitCode = checkChapters(await expandPatterns(chapters), { seeds: Number(seeds), strict });
        else reportUsageError(`--seeds: expected a number from 1 to 9999, but got ${seeds}`);
      },
    );
}
