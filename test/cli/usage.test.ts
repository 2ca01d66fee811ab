import { afterAll, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

describe('help', () => {
  it.each([
    [['--help']],
    [['help']],
    [['run', '--help']],
    [['help', 'run']],
    [['repl', '-h']],
    [['verify', '--help']],
    [['learn', '--help']],
    [['compare', '--help']],
  ])('%j goes to standard output, with examples', (args) => {
    const { stdout, stderr, code } = workspace.run(args);
    expect(stdout).toMatch(/^Usage: cap-tutor/);
    expect(stdout).toMatch(/\nExamples:\n {2}cap-tutor/);
    expect([stderr, code]).toEqual(['', 0]);
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  it('describes a system as the prompt does', () => {
    const { stdout, code } = workspace.run(['help', 'kubernetes']);
    expect(stdout).toContain('What if etcd were AP?');
    expect([stdout, code]).toEqual([workspace.run(['run', '-'], 'help kubernetes').stdout, 0]);
  });

  it('prints the version', () => {
    expect(workspace.run(['--version']).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
    expect(workspace.run(['run', '-', '--version']).stdout).toBe(workspace.run(['--version']).stdout);
  });
});

describe('invalid arguments', () => {
  it.each([
    ['a command', ['runn', 'x.cap'], /did you mean run\?/],
    ['a command with no close match', ['xyzzy'], /there is no command "xyzzy"/],
    ['a script without a command', ['x.cap'], /a command is missing before the file name; try `cap-tutor run x\.cap`/],
    ['a lesson without a command', ['x.md'], /a command is missing before the file name; try `cap-tutor learn x\.md`/],
    ['an option', ['run', '--sed', '3', 'x.cap'], /Did you mean --seed\?/],
    ['an option of the program', ['--asci'], /Did you mean --ascii\?/],
    ['a format', ['run', '--format', 'xml', 'x.cap'], /text, jsonl, tap, junit/],
    ['an extra argument', ['systems', 'etcd'], /too many arguments/],
    ['a script for the prompt', ['repl', 'x.cap'], /too many arguments/],
    ['no script', ['run'], /missing required argument 'script'/],
    ['two formats', ['run', '--json', '--format', 'tap', 'x.cap'], /contradict/],
    ['a seed', ['run', '--seed', 'x', '-'], /--seed: "x" is not a whole number/],
    ['a negative seed', ['run', '--seed', '-3', '-'], /--seed: "-3"/],
    ['a seed too large', ['run', '--seed', '4294967296', '-'], /--seed/],
    ['a system', ['run', '--system', 'etdc', '-'], /did you mean etcd\?/],
    ['a node twice', ['run', '--nodes', 'a,b,a', '-'], /a is named twice/],
    ['an empty node name', ['run', '--nodes', 'a,,b', '-'], /is not a valid node name/],
    ['one system to compare', ['compare', '-', '--systems', 'etcd'], /at least two systems/],
    ['an unknown system to compare', ['compare', '-', '--systems', 'etcd,etdc'], /did you mean etcd\?/],
    ['a node called you', ['run', '--nodes', 'you,b', '-'], /reserved for the default client/],
  ])('%s', (_, args, pattern) => {
    const { stdout, stderr, code } = workspace.run(args, 'set x 1\n');
    expect(stderr).toMatch(pattern);
    expect(stderr).toMatch(/^cap-tutor: /);
    expect([stdout, code]).toEqual(['', 2]);
  });
});

describe('a repeated option', () => {
  const SHEET = 'A: W(x)1 R(x)nil';

  it('keeps its last value, and a list is shown the form that uses both', () => {
    const { stderr, ...repeated } = workspace.run([
      'check',
      '--model',
      'read-your-writes',
      '--model',
      'monotonic-reads',
      SHEET,
    ]);
    expect(workspace.run(['check', '--model', 'monotonic-reads', SHEET])).toEqual({ ...repeated, stderr: '' });
    expect(stderr).toBe(
      'cap-tutor: warning: --model is given more than once, so "read-your-writes" is ignored\n' +
        '  to use both, write --model "read-your-writes,monotonic-reads"\n',
    );
    expect([
      repeated.code,
      workspace.run(['check', '--model', 'read-your-writes,monotonic-reads', SHEET]).code,
    ]).toEqual([0, 1]);
  });

  const hunt = ['hunt', 'stale read', '--runs', '1'];
  it.each([
    [['run', '-', '--seed', '3', '--seed', '4'], /"3" is ignored\n {2}the last value counts/],
    [['run', '-', '--format', 'tap', '--format', 'text'], /"tap" is ignored/],
    [['run', '-', '--nodes', 'a,b', '--nodes', 'b,c'], /--nodes "a,b,c"/],
    [['--book', 'split', 'chapters', '--book', 'cap-60'], /"split" is ignored/],
    [
      ['check', SHEET, '--initial', 'x=1', '--initial', 'y=2', '--initial', 'x=0'],
      /"x=1" is ignored.*"y=2" is ignored/s,
    ],
    [['check', SHEET, '--initial', 'x=0', '--initial', 'x=1'], /the last value counts/],
    [['check', SHEET, '--initial', '1', '--initial', '2'], /the last value counts/],
    [[...hunt, '--faults', 'crash', '--faults', 'cut'], /--faults "crash,cut"/],
    [[...hunt, '--nodes', '3', '--nodes', '5'], /the last value counts/],
    [['run', '-', '--seed', '3', '--seed', '3'], /^$/],
    [['compare', '-', '--system', 'etcd', '--system', 'riak'], /^$/],
  ])('%j', (args, warning) => {
    expect(workspace.run(args, 'set x 1\n').stderr).toMatch(warning);
  });
});

describe('a refusal leads on', () => {
  it.each([
    [['run'], 'run FILE.cap'],
    [['author', 'new'], 'author new talk.md'],
    [['export'], 'export -o book.html'],
    [['chapters', '1'], 'chapters'],
  ])('%j gets an example', (args, example) => {
    expect(workspace.run(args).stderr).toContain(`  for example: cap-tutor ${example}\n`);
  });

  it.each([
    ['crash leader', 'crash a'],
    ['use etcd p q r\nisolate the leader', 'partition p'],
    ['partition a,b c', undefined],
    ['del x', undefined],
    ['synchronous_standby_names = c', 'use postgresql synchronous_standby_names=c'],
    ["use postgres\nconfig synchronous_standby_names = 'FIRST 2 b, c'", undefined],
  ])('run advises only a valid line for %j', (script, advice) => {
    for (const file of ['-', workspace.writeFile('advice.cap', script)]) {
      const { stderr, code } = workspace.run(['run', file], script);
      expect([/Try: (.*)/.exec(stderr)?.[1], code]).toEqual([advice, 2]);
    }
  });
});

describe('cap-tutor author', () => {
  it('prints the guide and reports a failed expectation with its line', () => {
    const guide = workspace.run(['author']);
    expect([guide.stderr, guide.code]).toEqual(['', 0]);
    expect(guide.stdout).toMatch(/^# Write your first lesson\n.*\n# Lesson reference\n/s);
    const front = '---\ntitle: T\nslug: t\nminutes: 1\nsummary: S\n---\n';
    const file = workspace.writeFile(
      '01-t.md',
      `${front}${'word '.repeat(160).replace(/(?:word ){16}/g, '$&\n')}\n\n\`\`\`cap\nset x apple\nexpect fail\n\`\`\`\n`,
    );
    const checked = workspace.run(['author', 'check', file]);
    expect(checked.code).toBe(1);
    expect(checked.stdout).toMatch(
      /01-t\.md:21:1: expect fail does not hold: the outcome was ok\n[\s\S]*01-t\.md: 1 to fix\n$/,
    );
  });
});

describe('unknown commands', () => {
  it.each(['publish', 'lecture', 'roster', 'doctor'])('%s exits with code 2, with or without options', (name) => {
    const { stdout, stderr, code } = workspace.run([name, 'some', 'words', '--system', 'etcd', '-o', 'x']);
    expect(stderr).toContain("unknown option '--system'");
    expect(workspace.run([name])).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining(`there is no command "${name}"`),
      code: 2,
    });
    expect([stdout, code]).toEqual(['', 2]);
  });
});

describe('without a terminal', () => {
  it.each([
    ['learn', 'export -o book.html', 0],
    ['--book split', 'export split -o lesson.html', 0],
    ['present split', 'export split -o lesson.html', 2],
  ])('`%s` names the same as a web page', (line, command, exitCode) => {
    const { stdout, stderr, code } = workspace.run(line.split(' '));
    expect(code).toBe(exitCode);
    expect(code === 0 ? stdout : stderr).toContain(`\`cap-tutor ${command}\``);
  });
});

describe('cap-tutor systems', () => {
  it('lists the systems with their versions', () => {
    const { stdout, stderr, code } = workspace.run(['systems']);
    expect(stdout).toMatch(/^etcd +\d/m);
    expect(stdout).toMatch(/^cassandra +\d/m);
    expect([stderr, code]).toEqual(['', 0]);
  });
});

describe('glyphs and colours', () => {
  it('prints only ASCII with --ascii', () => {
    const { stdout } = workspace.run(['run', '-', '--ascii'], 'set x 1\npartition c\nshow\ndiagram\n');
    expect(stdout).toMatch(/^\+ ok /);
    expect(stdout).toMatch(/^[\x00-\x7f]*$/);
  });

  it('colours redirected output only if FORCE_COLOR enables it', () => {
    expect(workspace.run(['run', '-'], 'set x 1\n').stdout).not.toContain('\u001b');
    expect(workspace.run(['run', '-'], 'set x 1\n', { FORCE_COLOR: '1' }).stdout).toContain('\u001b[38;5;64m');
    expect(workspace.run(['run', '-'], 'set x 1\n', { FORCE_COLOR: '0' }).stdout).not.toContain('\u001b');
  });
});

it('groups every command in --help by who needs it', () => {
  expect(workspace.run(['--help']).stdout.match(/^\w.*:$/gm)).toEqual([
    'Options:',
    'For learners:',
    'For teachers and authors:',
    'For testing and comparing systems:',
    'For everyone:',
    'Three ways in:',
    'Examples:',
  ]);
});
