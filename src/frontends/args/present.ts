import { type Command, Option } from 'commander';
import { type GlobalOptions, HELP_GROUP, reportUsageError } from './shared.ts';

const HELP = `
Enter, Space, Right or PageDown goes forward; Left or PageUp goes back. Type a
command to try it in a sandbox, and press Esc to return. Saving the file reloads
it at the same step. Your reading progress in the book is not changed.

Without a file, lists the built-in workshops.

Examples:
  cap-tutor present
  cap-tutor present cap-60
  cap-tutor present cap-60 --notes
  cap-tutor present FILE.md 3
  cap-tutor present FILE.md --resume
`;

type PresentArgs = GlobalOptions & { readonly resume?: boolean; readonly notes?: boolean };

async function present(file: string | undefined, scene: string | undefined, args: PresentArgs): Promise<void> {
  const { ascii = false, resume = false, notes = false } = args;
  const flag = resume ? '--resume' : '--notes';
  if (args.book !== undefined) {
    reportUsageError('present does not use --book; give the path of the chapter instead');
  } else if ((resume || notes) && file === undefined) {
    reportUsageError(`${flag} needs the presented file, as in \`cap-tutor present cap-60 ${flag}\``);
  } else if ((resume || notes) && scene !== undefined) {
    reportUsageError(`${flag} uses the saved position; give either a scene or ${flag}`);
  } else {
    const { runPresentCommand } = await import('../present/present.ts');
    process.exitCode = await runPresentCommand({ file, scene, resume, notes, ascii });
  }
}

export function addPresentCommand(program: Command): void {
  program
    .command('present')
    .helpGroup(HELP_GROUP.teachers)
    .description('step through a script or chapter for an audience')
    .argument('[file]', 'a .cap or Markdown file, a built-in workshop or a chapter number')
    .argument('[scene]', 'the number or name of the scene to start at')
    .option('--resume', 'continue where the last presentation of this file stopped')
    .addOption(new Option('--notes', 'show speaker notes for a presentation in another terminal').conflicts('resume'))
    .addHelpText('after', HELP)
    .action((file: string | undefined, scene: string | undefined, _: object, command: Command) =>
      present(file, scene, command.optsWithGlobals()),
    );
}
