import { ReadStream } from 'node:tty';
import { isProblem } from '../../core/problem.ts';
import { EXIT_CODE } from '../exit-codes.ts';
import { readLines } from '../io/line-splitter.ts';
import { keyboardDecoder } from '../io/locale.ts';
import type { ReplDriver } from './driver.ts';

async function* keyboardAsUtf8(keyboard: ReadStream): AsyncGenerator<Uint8Array> {
  const toText = keyboardDecoder();
  for await (const chunk of keyboard) yield Buffer.from(toText(chunk));
}

/**
 * Runs the REPL without escape sequences, for `TERM=dumb` (an editor's shell window, a serial line)
 * or redirected output. The terminal driver does the line editing.
 */
export async function runDumbTerminalPrompt(driver: ReplDriver): Promise<number> {
  const out = process.stdout.isTTY ? process.stdout : process.stderr;
  const showPrompt = (): void => {
    out.write(driver.prompt);
  };
  const interrupt = (): void => {
    if (driver.running) driver.interrupted = true;
    else {
      // The terminal driver has already discarded the input line.
      out.write('\n');
      showPrompt();
    }
  };
  process.on('SIGINT', interrupt);
  try {
    // Ctrl-D ends a stream, so reading on takes a new one.
    for (let keyboard: ReadStream = process.stdin; ; keyboard = new ReadStream(0)) {
      showPrompt();
      for await (const line of readLines(keyboardAsUtf8(keyboard))) {
        if (isProblem(line)) out.write(`${line}\n`);
        else {
          driver.saveHistory([line]);
          if (await driver.runLine(line)) return EXIT_CODE.ok;
        }
        showPrompt();
      }
      out.write('\n');
      if (driver.confirmExit()) return EXIT_CODE.ok;
    }
  } finally {
    process.off('SIGINT', interrupt);
  }
}
