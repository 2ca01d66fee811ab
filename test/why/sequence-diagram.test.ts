import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { render } from '../../src/view/render.ts';
import { executeLine } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

const STORES = systems.filter(({ verbs }) => verbs.includes('set') && verbs.includes('read'));
const CASES = [
  ...STORES.map(({ name }) => [name, 'a', 'set x 1', 'read x']),
  ['kubernetes', 'cp1', 'apply web', 'get pods'],
  ['etcd nodes=5', 'a', 'set x 1', 'read x@e'],
];

/** The output of a script's last command. */
function lastOutput(script: string, width = 80, ascii = false): readonly string[] {
  return render(executeLine(openSession(), script).at(-1)?.blocks ?? [], { width, colour: false, ascii });
}

describe('diagram compact', () => {
  it.each(CASES)(
    '%s: draws successful, failed and pending operations within one screen',
    (system, node, write, read) => {
      const isolated = system === 'rdbms' ? [] : [`partition ${node}; ${write}`];
      for (const script of [
        write,
        `${write}; ${read}`,
        `crash ${node}; ${write}`,
        `${write} & wait 1ms`,
        ...isolated,
      ]) {
        const lines = lastOutput(`use ${system}; ${script}; diagram compact`, 72, true);
        expect(lines[0], script).toMatch(/^you {2}/);
        expect(lines.length, script).toBeLessThanOrEqual(17);
        expect(lines.join('\n'), script).toMatch(/\d (ms|s|min)/);
        for (const line of lines) expect(line, script).toMatch(/^[ -~]{1,72}$/);
      }
    },
  );

  it('accepts the number before or after the keyword', () => {
    const script = 'use etcd; set x 1; wait 1s';
    const expected = lastOutput(`${script}; diagram compact`);
    expect(lastOutput(`${script}; set y 2; diagram 2 compact`)).toEqual(expected);
    expect(lastOutput(`${script}; set y 2; diagram compact 2`)).toEqual(expected);
  });

  it('does not advance the cluster when it looks ahead', () => {
    expect(lastOutput('use redis; set x 1; diagram compact; read x@b')).toEqual(
      lastOutput('use redis; set x 1; show; read x@b'),
    );
  });

  it.each([20, 40, 200])('fits a large cluster into %i columns', (width) => {
    const lines = lastOutput('use etcd nodes=25; set x 1; diagram compact', width);
    expect(lines.length).toBeLessThanOrEqual(12);
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(width);
  });
});
