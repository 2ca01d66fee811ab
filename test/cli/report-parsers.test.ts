import { parse, type TestSuite, type TestSuites } from 'junit2json';
import { Parser, type Result } from 'tap-parser';
import { afterAll, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const VALUES = [
  'a\u2028b\u2029',
  '\u0085\u009b\u001b[2J\0',
  '\nok 9\n  ...\nBail out!',
  '\\# SKIP',
  '# TODO',
  ']]><a b="&">',
  '\uffff',
  'é日本',
];
const CONTROL = /[^\P{Cc}\n]|[\u2028\u2029\uffff]/u;
// Windows forbids Escape, `<` and `>` in a file name, but allows the C1 control characters.
const [NAME_CONTROL, NAME_MARKUP] = lacksPosix ? ['\u009b', '&'] : ['\u001b', '<&>'];
const ODD_NAME = `${NAME_CONTROL}[31m${NAME_MARKUP} # SKIP\u2028.md`;

const literals = VALUES.map((value) =>
  JSON.stringify(value).replace(/[^ -~]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`),
);
workspace.writeFile(
  'inner.cap',
  `${literals.map((value) => `set x ${value}; read x; expect not ${value}\n`).join('')}expect op 1 ok\ncrash zz\n`,
);
workspace.writeFile(ODD_NAME, 'load inner.cap\n');

function tapPoints(text: string): readonly Result[] {
  const events = Parser.parse(text, { strict: true });
  expect(
    [...new Set(events.map(([kind]) => kind))].filter((kind) => ['extra', 'child', 'bailout'].includes(kind)),
  ).toEqual([]);
  const points: Result[] = events.filter(([kind]) => kind === 'assert').map(([, point]) => point);
  expect(events.find(([kind]) => kind === 'complete')?.[1]).toMatchObject({
    plan: { end: points.length },
    skip: 0,
    todo: 0,
  });
  return points;
}

async function junitSuites(text: string): Promise<readonly TestSuite[]> {
  return ((await parse(text)) as TestSuites).testsuite ?? [];
}

it('TAP has a point for each loaded expectation and refusal, whatever the text', () => {
  const { stdout, stderr, code } = workspace.run(['run', '--format', 'tap', ODD_NAME, '-'], 'expect "{\n');
  const points = tapPoints(stdout);
  expect(points.map(({ ok }) => ok)).toEqual([...VALUES.map(() => false), true, false, false]);
  expect(points.slice(0, VALUES.length).map(({ diag }) => diag.expected)).toEqual(
    literals.map((value) => `not ${value}`),
  );
  expect(points.slice(-3).map(({ name }) => name)).toEqual([
    'inner.cap:9 expect op 1 ok',
    'inner.cap:10 crash zz',
    '-:1 expect "{;',
  ]);
  expect(stdout + stderr).not.toMatch(CONTROL);
  expect(code).toBe(2);
});

it('TAP diagnostics have only one-line scalars, which prove can read', () => {
  const { stdout } = workspace.run(['run', '--format', 'tap', '-'], 'set x 1; read x; expect 2\n');
  const fields = /^ {2}---\n(.*)\n {2}\.\.\.$/ms.exec(stdout)?.[1]?.split('\n') ?? [];
  expect(fields.filter((field) => !/^ {2}\w+: (".*"|\d+)$/.test(field))).toEqual([]);
  expect(tapPoints(stdout)[0]?.diag.text).toMatch(/^✗ expected 2 but it read 1\n./);
});

it('JUnit has the same cases, and its times are durations', async () => {
  const timed = workspace.writeFile(
    'timed.cap',
    'wait 2s; expect leader a; expect leader a; use etcd; wait 1500ms; expect leader a\n',
  );
  const { stdout, stderr, code } = workspace.run(['run', '--format', 'junit-strict', ODD_NAME, timed]);
  const [loading, timing] = await junitSuites(stdout);
  expect(loading).toMatchObject({ name: `·[31m${NAME_MARKUP} # SKIP·.md`, tests: 10, failures: 8, errors: 1 });
  expect(loading?.testcase?.at(-1)).toMatchObject({ classname: 'inner.cap', name: 'line 10: crash zz' });
  expect([timing?.time, timing?.testcase?.map(({ time }) => time)]).toEqual([3.5, [2, 0, 1.5]]);
  // The Jenkins xUnit schema allows three decimals, and no file or line on a case.
  expect(stdout).not.toMatch(/ time="\d+\.\d{4}| (file|line)="/);
  expect(stdout).not.toMatch(CONTROL);
  expect([code, stderr.split(' ')[0]]).toEqual([2, 'inner.cap:10:7:']);
});

it('a missing script is an error in both formats', async () => {
  expect(tapPoints(workspace.run(['run', '--format', 'tap', 'gone.cap']).stdout)).toMatchObject([
    { ok: false, name: 'gone.cap' },
  ]);
  expect(await junitSuites(workspace.run(['run', '--format', 'junit', 'gone.cap']).stdout)).toMatchObject([
    { name: 'gone.cap', errors: 1 },
  ]);
});

it.each(['run NAME NAME', 'author check NAME', 'run a --format NAME', 'NAME'])(
  'a name cannot control the terminal: %s',
  (args) => {
    const { stdout, stderr } = workspace.run(args.split(' ').map((word) => (word === 'NAME' ? ODD_NAME : word)));
    expect(stdout + stderr).toContain('·[31m');
    expect(stdout + stderr).not.toMatch(CONTROL);
  },
);

it('junit differs from junit-strict only in the file and line of each case', () => {
  const [plain, strict] = ['junit', 'junit-strict'].map(
    (format) => workspace.run(['run', '--format', format, ODD_NAME]).stdout,
  );
  expect(plain).toContain('name="line 10: crash zz" file="inner.cap" line="10"');
  expect(plain?.replace(/ file="inner.cap" line="\d+"/g, '')).toBe(strict);
});

it('keeps the cases that a load finished before it was stopped', () => {
  workspace.writeFile('endless.cap', 'set x 1; expect ok; expect fail\nloss a b 30%; wait 30000d\n');
  const { stdout, code } = workspace.run([
    'run',
    '--format',
    'tap',
    '--limit',
    '4s',
    workspace.writeFile('outer.cap', 'load endless.cap'),
  ]);
  expect(tapPoints(stdout).map(({ ok, name }) => [ok, name])).toEqual([
    [true, 'endless.cap:1 expect ok'],
    [false, 'endless.cap:1 expect fail'],
    [false, 'outer.cap:1 load endless.cap'],
  ]);
  expect(code).toBe(1);
});

it('JSON rows quote each command as it was written', () => {
  const commands = [
    "set x 'a'",
    'read\u00a0x',
    'read `x`',
    'expect “a”',
    'partition {a b} | {c}',
    'crash {zz}',
    'wait 5 s',
  ];
  const rows = workspace
    .run(['run', '--json', '-'], `> ${commands.join('; ')} # note`)
    .stdout.trim()
    .split('\n');
  expect(rows.slice(0, -1).map((row) => JSON.parse(row).command)).toEqual(commands);
});
