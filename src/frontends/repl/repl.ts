import type { SessionOptions } from '../../session/types.ts';
import { canRedraw } from '../io/output.ts';
import { type Opening, ReplDriver } from './driver.ts';
import { runDumbTerminalPrompt } from './dumb-terminal-prompt.ts';
import { loadCommandHistory } from './history-file.ts';
import { InteractivePrompt } from './interactive-prompt.ts';

export interface ReplOptions {
  readonly ascii: boolean;
  readonly session: SessionOptions;
  readonly opening?: Opening;
  /** True to start with the picture of the cluster above the prompt. */
  readonly picture?: boolean;
}

/** Runs `cap-tutor repl` on a terminal. Returns the exit code. */
export async function runRepl({ ascii, session, opening, picture = false }: ReplOptions): Promise<number> {
  const isInteractive = canRedraw(process.stdout);
  const pictureMode = picture ? 'on' : 'off';
  const driver = new ReplDriver(session, ascii, isInteractive ? pictureMode : 'unavailable');
  const { lines, note } = loadCommandHistory();
  if (opening === undefined) driver.greet(note);
  else await driver.runOpening(opening, note);
  const code = await (isInteractive ? new InteractivePrompt(driver, lines).run() : runDumbTerminalPrompt(driver));
  driver.close();
  return code;
}
