import { sanitizeForTerminal } from '../../core/text.ts';
import { originalTextOf, type Statement } from '../../lang/statement.ts';
import { declaredScriptVersion } from '../../session/script.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import type { RenderOptions } from '../../view/render.ts';
import { type Reporter, renderToString, type TextWriter } from './reporter.ts';

/**
 * Prints each command's output as the REPL does, without prompts. If there are several scripts,
 * each gets a heading in the style of `head`. `echo` adds the comments and the numbered commands.
 */
export function createTextReporter(write: TextWriter, options: RenderOptions, echo: boolean): Reporter {
  // A heading waits for the script's first output or its summary, so a script that never starts gets none.
  let heading = '';
  let hasPrintedHeading = false;
  const flushHeading = (): void => {
    if (heading === '') return;
    write(`${hasPrintedHeading ? '\n' : ''}${heading}`);
    heading = '';
    hasPrintedHeading = true;
  };
  const print = (blocks: readonly Block[]): void => {
    flushHeading();
    write(renderToString(blocks, options));
  };
  return {
    begin(file, showFileName) {
      heading = showFileName ? `==> ${sanitizeForTerminal(file)} <==\n` : '';
    },
    refused() {},
    comment(source) {
      const comment = source.trim();
      if (echo && declaredScriptVersion(comment) === undefined) print([textBlock([styled(printable(comment), 'dim')])]);
    },
    command(n, statement) {
      if (echo) print([echoCommand(n, statement)]);
    },
    reply({ blocks, loaded }) {
      // `loaded` holds the replies to the commands that a `load` ran. With `echo`, each is shown under its command.
      if (echo && loaded !== undefined)
        print(loaded.flatMap(({ reply }) => [echoCommand(reply.n, reply.statement), ...reply.blocks]));
      else print(blocks);
    },
    end(summary) {
      if (summary !== undefined) flushHeading();
    },
    finish() {},
  };
}

function echoCommand(n: number, statement: Statement): Block {
  const { background, comment } = statement;
  return textBlock([
    styled(`${n}> `, 'dim'),
    styled(`${printable(originalTextOf(statement))}${background ? ' &' : ''}`, 'command'),
    ...(comment === undefined ? [] : [styled(`  ${printable(comment)}`, 'dim')]),
  ]);
}

function printable(text: string): string {
  return sanitizeForTerminal(text.replaceAll('\t', ' '));
}
