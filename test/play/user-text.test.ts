import { describe, expect, it } from 'vitest';
import { CommandError, cluster } from '../../src/library/index.ts';
import { systems } from '../harness/systems.ts';

const VIEWS = ['play', 'why', 'diagram', 'state', 'log', 'show'];

/** Everything that the views say about writes, conflicts and reads of a value, as text and JSON. */
async function outputFor(system: string, value: string): Promise<string> {
  const simulated = await cluster(system);
  const last = simulated.state().nodes.at(-1).name;
  const commands = [
    `set x ${value}`,
    `cas x other ${value}`,
    `append cart ${value}`,
    `apply web image=${value}`,
    `partition ${last}`,
    `bob: set x ${value}`,
    `eve@${last}: set x ${value}`,
    'heal',
    'wait 2s',
    'read x',
    'get deployments -o wide',
  ];
  const rows = commands.flatMap((command) =>
    [command, ...VIEWS].flatMap((line) => {
      try {
        return [simulated.run(line)];
      } catch (error) {
        // Not every system has every operation.
        if (!(error instanceof CommandError)) throw error;
        return [];
      }
    }),
  );
  return rows.map((row) => `${row.text}\n${JSON.stringify(row)}`).join('\n');
}

describe.each(systems.map(({ name }) => name))("a user's text on %s", (system) => {
  it('is never taken for a reference to a node or command', async () => {
    const [value, harmless] = ['{node:9}{command:1}', '{noðe:9}{commanð:1}'];
    const output = await outputFor(system, `"${value}"`);
    const plain = await outputFor(system, `"${harmless}"`);
    expect(output).toContain(value);
    // CouchDB's revision ids are hashes of the value.
    const withoutHashes = (text: string): string => (system === 'couchdb' ? text.replace(/[\da-f]/g, '#') : text);
    expect(withoutHashes(output)).toBe(withoutHashes(plain.replaceAll('ð', 'd')));
    // The systems' own references were all expanded.
    expect(plain).not.toMatch(/(node|command):\d/);
  });

  it('shows control characters as text', async () => {
    const output = await outputFor(system, '"\\u00002\\u0000\\u001b[2J"');
    expect(output).toContain('\\u001b[2J');
    expect([...output].filter((character) => character < ' ' && character !== '\n')).toEqual([]);
    expect(output).not.toMatch(/undefined|NaN/);
  });
});
