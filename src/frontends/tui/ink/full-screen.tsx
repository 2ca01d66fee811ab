import { render } from 'ink';
import type { ReactElement } from 'react';
import { InkInput } from './ink-input.ts';
import type { Screen, ScreenIo } from './screen.ts';

/**
 * Shows a component full screen until it calls Ink's `exit`, then restores the terminal. If
 * rendering throws, it rejects after restoring.
 */
export async function showFullScreen(app: ReactElement, io: ScreenIo, screen: Screen): Promise<void> {
  const input: InkInput = new InkInput(io.stdin, () => ink.rerender(app));
  const ink = render(app, {
    // Ink uses only `write`, `columns`, `rows`, `isTTY` and the resize event.
    stdout: screen.painter as unknown as NodeJS.WriteStream,
    stdin: input as unknown as NodeJS.ReadStream,
    // Debug mode makes Ink write every render immediately and in full, even in CI. The painter does
    // the diffing.
    debug: true,
    // The book handles Ctrl-C itself.
    exitOnCtrlC: false,
    patchConsole: false,
  });
  screen.onClose(() => ink.unmount());
  try {
    await ink.waitUntilExit();
  } finally {
    screen.close();
  }
}
