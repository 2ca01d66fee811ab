import { afterAll, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

it('prints the closest sections into a pipe', () => {
  expect(workspace.run(['find', 'split', 'brain'])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/\n4\.10 .*\n +In a split brain/),
  });
});

it('prints JSON rows and a summary', () => {
  const rows = workspace
    .run(['find', '--json', 'pacelc'])
    .stdout.trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(rows[0]).toEqual({ section: '3.5', title: 'PACELC', text: expect.stringContaining('Abadi') });
  expect(rows.at(-1)).toEqual({ summary: true, results: rows.length - 1, format: 1 });
});

it.each([
  [['???'], 1, 'no match for "???"'],
  [[], 2, 'needs words'],
  [['quorum', '--book', 'missing'], 2, 'missing'],
])('find %j exits with %i', (args, code, message) => {
  expect(workspace.run(['find', ...args])).toMatchObject({
    code,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});
