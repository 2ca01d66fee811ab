import type { Command } from 'commander';
import type { GlobalOptions } from './shared.ts';
import { HELP_GROUP } from './shared.ts';

const HELP = `
The extension of the output selects the format. Speaker notes are left out.
  .html   an interactive web page that works offline
  .md     Markdown with the output of every command
  .cast   an asciinema recording of the presentation
  .svg    a picture of a scene's last screen

Examples:
  cap-tutor export -o book.html
  cap-tutor export cap-60 -o handout.html
  cap-tutor export talk.md --scene 3 -o slide.svg
`;

type ExportArgs = GlobalOptions & { readonly output: string; readonly scene?: string; readonly force?: boolean };

export function addExportCommand(program: Command): void {
  program
    .command('export')
    .helpGroup(HELP_GROUP.teachers)
    .description('write the book or a workshop as a web page or handout')
    .argument('[file]', 'a .cap or Markdown file, a built-in workshop or a chapter number (default: the whole book)')
    .requiredOption('-o, --output <file>', 'the file to write')
    .option('--scene <scene>', 'the number or name of the scene to export; a web page opens at it')
    .option('--force', 'replace the output file if it exists')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, _: object, command: Command) => {
      const { runExportCommand } = await import('../export/export.ts');
      process.exitCode = await runExportCommand({ ...command.optsWithGlobals<ExportArgs>(), file });
    });
}
