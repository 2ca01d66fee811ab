import { afterAll, expect, it } from 'vitest';
import { systems } from '../../src/systems/index.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const SCRIPT = 'use etcd a b c seed=4\nset x init\npartition a | b c\nwait 3s\nset x apple @b\nread x@a\n';

it('runs a script on each system with the same nodes and seed, and marks differences', () => {
  const { stdout, stderr, code } = workspace.run(
    ['compare', '-', '--system', 'etcd', '--system', 'cassandra level=quorum', '--systems', 'cassandra'],
    SCRIPT,
  );
  const lines = stdout.split('\n');
  expect([stderr, code]).toEqual(['', 0]);
  expect(lines.slice(0, 2).join()).toMatch(/etcd +cassandra +cassandra, +level=quorum/);
  expect(lines.filter((line) => line.startsWith('◆'))).toEqual([
    expect.stringMatching(/read x@a .*unknown 7 s .*unknown 5 s .*init STALE/),
    '◆ 1 of 5 commands had different results.',
  ]);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
});

it('prints an object for each command', () => {
  const { stdout, code } = workspace.run(['compare', '-', '--systems', 'etcd,cassandra', '--json'], SCRIPT);
  const rows = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(code).toBe(0);
  expect(rows.map(({ command, differs }) => [command, differs])).toEqual([
    ['set x init', false],
    ['partition a | b c', false],
    ['wait 3s', false],
    ['set x apple @b', false],
    ['read x@a', true],
  ]);
  expect(
    rows[4].results.map(({ system, outcome, stale }: Record<string, unknown>) => [system, outcome, stale]),
  ).toEqual([
    ['etcd', 'unknown', undefined],
    ['cassandra', 'ok', true],
  ]);
});

it('reports a syntax error with its location', () => {
  const { stdout, stderr, code } = workspace.run(['compare', '-', '--systems', 'etcd,cassandra'], 'set x 1\nset "x\n');
  expect(stderr).toMatch(/^-:2:/);
  expect([stdout, code]).toEqual(['', 2]);
});

/** Systems run independently, so comparing all of them at once covers every pair. */
function compareAllSystems(
  script: string,
): readonly { differs: boolean; results: readonly Record<string, unknown>[] }[] {
  const { stdout, stderr } = workspace.run(
    ['compare', '-', '--systems', systems.map(({ name }) => name).join(), '--json'],
    script,
  );
  expect(stderr).toBe('');
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

it('translates system-specific commands for every system', () => {
  const rows = compareAllSystems(
    'set x v1\nsettle\nread x@a\napply x image=v2\nsettle\nget deployment x\npartition c\nben@b: read x\n',
  );
  expect(rows.map(({ results }) => results.length)).toEqual(Array(8).fill(systems.length));
  expect(rows.slice(0, 6).filter(({ differs }) => differs)).toEqual([]);
  expect(rows[5]?.results[0]).toMatchObject({ value: 'v2' });
  // The single-server system rejects commands that name b or c.
  const refusing = rows.flatMap(({ results }) =>
    results.filter(({ outcome }) => outcome === 'invalid').map(({ system }) => system),
  );
  expect(refusing).toEqual(['rdbms', 'rdbms']);
});
