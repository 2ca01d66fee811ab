import { expect } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { render } from '../../src/view/render.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';

/** The unwrapped output of the last command of `use ${script}`. */
export function outputOf(script: string): string {
  const blocks = executeVerbatim(openSession(), `use ${script}`).at(-1)?.blocks ?? [];
  return render(blocks, { width: 2000, colour: false, ascii: false }).join('\n');
}

/** The script's last command is an `expect` that must hold. */
export const expectFact = (script: string) => expect(outputOf(script)).toMatch(/^✓/);

/** The output of `why` after `use ${script}`. End the script with `why 3 #` to pick a command. */
export const why = (script: string): string => outputOf(`${script}; why`);
