import { existsSync } from 'node:fs';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { checkScriptLength } from '../../src/frontends/io/script-limits.ts';
import { unifiedDiff } from '../../src/frontends/verify/diff.ts';
import { foldDiagram } from '../../src/view/diagram/fold-repeats.ts';
import type { DiagramData } from '../../src/view/diagram/steps.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { scriptWithKeys } from '../harness/long-lesson.ts';
import { sampleOf } from '../harness/run-counts.ts';
import { keys, startCapTutor, TemporaryHome } from '../harness/terminal.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

it('counts commands, but not separators in values and comments', () => {
  const many = 'a;'.repeat(1_000_000);
  expect(checkScriptLength(many)).toBeUndefined();
  expect(checkScriptLength(`${many}a`)?.what).toContain('1000000 commands');
  expect(checkScriptLength(`set x "\\"${many}" # ${many};a`)).toBeUndefined();
});

it('refuses too many lines, and stops listing errors', () => {
  const { stderr, code } = workspace.run([
    'run',
    workspace.writeFile('long.cap', '\n'.repeat(1_000_001)),
    workspace.writeFile('bad.cap', 'read\n'.repeat(500)),
  ]);
  expect(code).toBe(2);
  expect(stderr).toContain('long.cap: it has more than the limit of 1000000 lines');
  expect(stderr).toContain('bad.cap:101:1: stopped after 100 errors');
});

it('applies --limit while parsing', () => {
  const { stdout, stderr, code } = workspace.run([
    'run',
    '--json',
    '--limit',
    '1ms',
    workspace.writeFile('slow.cap', `${'read x\n'.repeat(100_000)}raed`),
  ]);
  expect(code).toBe(3);
  expect(stderr).toContain('still being parsed');
  expect(stdout).toContain('"limit":true');
});

it('folds a diagram with more rows than fit on the stack', () => {
  const rows: DiagramData['rows'] = new Array(150_000).fill({ kind: 'fault', atUs: 0, label: 'heal' });
  const { earlier, steps } = runToCompletion(foldDiagram({ lanes: [], rows }));
  expect(earlier + steps.length).toBe(rows.length);
});

it('compares long transcripts that differ everywhere', () => {
  expect(unifiedDiff(new Array(70_000).fill('old'), new Array(70_000).fill('new'), 'a.txt')).toHaveLength(140_003);
});

const SMALL_HEAP = { NODE_OPTIONS: '--max-old-space-size=100' };

it('leaves a large young generation out of the memory limit', () => {
  const env = { NODE_OPTIONS: '--max_old_space_size=100 --max-semi-space-size=64' };
  const result = workspace.run(['run', workspace.writeFile('huge.cap', 'read x\n'.repeat(300_000))], '', env);
  expect(result).toMatchObject({ code: 3, stderr: expect.stringContaining('the memory limit of 100 MB') });
});

it.each([
  ['run huge.cap', 3],
  ['repl', 2],
  ['compare huge.cap --systems etcd,riak', 2],
  ['export huge.cap -o huge.md', 2],
  ['present huge.cap', 2],
  ['author check huge.cap', 2],
  ['--book huge.cap chapters', 2],
])('stops parsing a script that fills the heap: %s', (args, code) => {
  workspace.writeFile('huge.cap', 'read x\n'.repeat(300_000));
  const result = workspace.run(args.split(' '), 'load huge.cap', SMALL_HEAP);
  expect(result).toMatchObject({
    code,
    stderr: expect.stringContaining('the memory limit of 100 MB is nearly reached'),
  });
});

it('accepts a long script that needs little memory', () => {
  expect(
    workspace.run(
      ['run', workspace.writeFile('notes.cap', `${'# a long comment\n'.repeat(100_000)}read x`)],
      '',
      SMALL_HEAP,
    ).code,
  ).toBe(0);
});

/** The script is short, but the snapshot after each `settle` holds every key on every node. */
const FILLS_WHEN_RUN = `use etcd nodes=5\n${Array.from({ length: 4000 }, (_, i) => `set k${i} v; settle\n`).join('')}`;

it.each(sampleOf(['html', 'md', 'cast', 'svg']))(
  'stops an export to .%s that fills the heap, and writes nothing',
  (format) => {
    const result = workspace.run(
      ['export', workspace.writeFile('keys.cap', FILLS_WHEN_RUN), '-o', `keys.${format}`],
      '',
      SMALL_HEAP,
    );
    expect(result).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('the memory limit of 100 MB is nearly reached'),
    });
    expect(existsSync(`${workspace.path}/keys.${format}`)).toBe(false);
  },
);

it('exports thousands of keys in a small heap', () => {
  const result = workspace.run(
    ['export', workspace.writeFile('keys.cap', scriptWithKeys(2000)), '-o', 'fits.md'],
    '',
    SMALL_HEAP,
  );
  expect(result).toMatchObject({ code: 0, stderr: '' });
});

it('stops `author check` when a lesson fills the heap', () => {
  const result = workspace.run(
    ['author', 'check', workspace.writeFile('shows.cap', FILLS_WHEN_RUN.replaceAll('settle', 'show'))],
    '',
    SMALL_HEAP,
  );
  expect(result).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('the memory limit of 100 MB is nearly reached'),
  });
});

it('closes a presentation that fills the heap, and says why', async () => {
  const home = new TemporaryHome();
  onTestFinished(() => home.remove());
  const lesson = `${workspace.path}/${workspace.writeFile('keys.cap', FILLS_WHEN_RUN)}`;
  const term = startCapTutor(['present', lesson], home, { cols: 160, rows: 24, env: SMALL_HEAP });
  await term.waitForText('the memory limit of 100 MB is nearly reached');
  expect(await term.waitForExit()).toMatchObject({ code: 2 });
});

it('cancels a command that fills the heap at the prompt, and keeps the session', async () => {
  const home = new TemporaryHome();
  onTestFinished(() => home.remove());
  const term = startCapTutor(['repl'], home, { cols: 120, rows: 24, env: SMALL_HEAP });
  await term.waitForText('>');
  term.send(
    `set x kept; load ${workspace.path}/${workspace.writeFile('fills.cap', 'read x\n'.repeat(140_000))}${keys.enter}`,
  );
  await term.waitForText('memory limit of 100 MB');
  term.send(`read x${keys.enter}`);
  await term.waitForText('x=kept');
  term.send(`quit${keys.enter}`);
  await term.waitForExit();
});

it('a lesson command past a limit is refused by verify, and is a failed example in export and author check', () => {
  const lesson = workspace.writeFile(
    'replicas.md',
    '# T\n\n## S\n\n```cap\nuse kubernetes\napply web replicas=201\n```\n',
  );
  const results = [['verify'], ['author', 'check'], ['export', '-o', 'replicas.svg']].map((command) =>
    workspace.run([...command, lesson]),
  );
  expect(results.map(({ code }) => code)).toEqual([2, 1, 1]);
  for (const { stdout, stderr } of results) expect(stdout + stderr).toContain('cannot run 201 replicas');
  expect(results[2]?.stdout).toContain('Wrote replicas.svg');
});
