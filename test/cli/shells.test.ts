import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { quoteShellWord } from '../../src/core/shell-words.ts';
import { explainForbiddenName } from '../../src/frontends/io/windows-names.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

workspace.writeFile('s.cap', 'set x 1\nread x\nshow\n');
workspace.writeFile(
  'h.jsonl',
  '{"process":0,"f":"read","key":"x","value":1,"call":1,"return":2}\n{"process":0,"f":"read","key":"y","value":2,"call":3,"return":4}\n',
);

describe('a list as PowerShell passes it', () => {
  const hunt = ['hunt', 'stale read', '--system', 'cassandra', '--runs', '20', '--jobs', '1'];

  it.each([
    [['run', 's.cap', '--nodes'], 'p,q,r,s'],
    [['compare', 's.cap', '--systems'], 'etcd,riak'],
    [['compare', 's.cap', '--systems'], 'cassandra level=quorum,etcd,riak'],
    [['check', 'h.jsonl', '--initial', 'x=1,y=2', '--model'], 'causal,k-staleness=2,register'],
    [['check', 'h.jsonl', '--json', '--model', 'sequential', '--initial'], 'x=1,y=2'],
    [[...hunt, '--faults'], 'partition,crash'],
    [[...hunt, '--nodes'], 'p,q,r'],
    [['pacelc', '--systems'], 'kubernetes,etcd'],
  ])('%j %s', (args, list) => {
    const withCommas = workspace.run([...args, list]);
    const spaced = list.replaceAll(',', ' ');
    const withSpaces = workspace.run([...args, spaced]);
    expect(withCommas.code).toBeLessThan(2);
    // A note repeats the value of --initial as it was given.
    expect(withSpaces.stdout.replaceAll(`is ${spaced}`, `is ${list}`)).toBe(withCommas.stdout);
    expect(withSpaces.code).toBe(withCommas.code);
  });

  it.each([
    [['run', 's.cap', '--nodes', 'a b! c'], '"b!" is not a valid node name'],
    [['compare', 's.cap', '--systems', 'etcd raik'], 'there is no system "raik"'],
    [['compare', 's.cap', '--systems', 'etcd,cassandra a b c level=bogus'], 'level cannot be "bogus"'],
    [['compare', 's.cap', '--systems', 'etcd a b c'], 'name at least two systems'],
    [['pacelc', '--systems', 'cassandra a b c rf=x'], 'rf must be a whole number'],
    [['check', 'h.jsonl', '--model', 'causal sequental'], 'there is no model "sequental"'],
    [['check', 'h.jsonl', '--model', 'read your writes'], 'did you mean read-your-writes?'],
    [['check', 'h.jsonl', '--initial', 'x=1 z=2'], 'there is no key "z"'],
    [[...hunt, '-o', 'found.cap', '--faults', 'partition crsh'], 'there is no fault "crsh"'],
    [[...hunt, '-o', 'found.cap', '--nodes', 'a b a'], 'node a is named twice'],
  ])('%j names the wrong item', (args, message) => {
    expect(workspace.run(args)).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
    expect(existsSync(join(workspace.path, 'found.cap'))).toBe(false);
  });

  it('keeps a value with a space', () => {
    workspace.writeFile('words.jsonl', '{"process":0,"f":"read","key":"x","value":"a b","call":1,"return":2}\n');
    expect(workspace.run(['check', 'words.jsonl', '--initial', 'x=a b']).code).toBe(0);
  });

  it.each(['etcd mongodb', 'etcd mongodb riak'])('keeps "%s" as one cluster, and shows the quoted list', (item) => {
    const quoted = `--systems "${item.replaceAll(' ', ',')}"`;
    const pacelc = workspace.run(['pacelc', '--json', '--systems', item]);
    expect(JSON.parse(pacelc.stdout).system).toBe(item);
    expect(pacelc).toMatchObject({ code: 0, stderr: expect.stringContaining(quoted) });

    const compare = workspace.run(['compare', 's.cap', '--system', 'riak', '--systems', item]);
    expect(compare).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(item),
      stderr: expect.stringContaining(quoted),
    });
  });
});

describe('a suggested command', () => {
  it.skipIf(lacksPosix)('passes any name through a POSIX shell', () => {
    const names = [
      'a.cap',
      'week 1/a.cap',
      "Ana's (new).md",
      '$HOME',
      'a`b`',
      'a"b',
      "it's $5!",
      'a\\b',
      'a\\\\b',
      'a\\',
      '*?',
      '~',
      'é',
      '',
    ];
    const { stdout } = spawnSync('sh', [
      '-c',
      `printf '%s\\n' ${names.map((name) => quoteShellWord(name, false)).join(' ')}`,
    ]);
    expect(stdout.toString()).toBe(`${names.join('\n')}\n`);
  });

  it.each([
    ['week 1\\found.cap', '"week 1\\found.cap"'],
    ['\\\\server\\share\\a!.md', '"\\\\server\\share\\a!.md"'],
    ['a,b', '"a,b"'],
    ["Ana's $5.md", "'Ana''s $5.md'"],
  ])('quotes %s on Windows', (name, quoted) => {
    expect(quoteShellWord(name, true)).toBe(quoted);
  });

  it.each([
    [
      ['hunt', 'stale read', '--system', 'cassandra', '--jobs', '1', '-o', 'my run.cap'],
      '',
      'cap-tutor run "my run.cap"',
    ],
    [['run', '-'], 'set x 1; save "my tour.cap"', 'cap-tutor run "my tour.cap"'],
    [['run', workspace.writeFile('my talk.md', 'Hello\n')], '', 'cap-tutor present "my talk.md"'],
    [['my talk.md'], '', 'cap-tutor learn "my talk.md"'],
  ])('of %j quotes a path with a space', (args, input, command) => {
    const { stdout, stderr } = workspace.run(args, input);
    expect(stdout + stderr).toContain(command);
  });
});

describe('a dead end names the way out', () => {
  it('bare cap-tutor in Git Bash without a console', () => {
    const { stdout, stderr } = workspace.run([], '', { MSYSTEM: 'MINGW64' });
    for (const text of [stdout, stderr]) expect(text).toMatch(/Windows Terminal.*MSYS=enable_pcon/s);
  });

  it.each([[['practice']], [['present', 'split']], [['present', 'split', '--notes']]])(
    '%j in Git Bash without a console',
    (args) => {
      const { stderr, code } = workspace.run(args, '', { MSYSTEM: 'MINGW64' });
      expect(stderr).toMatch(/needs an interactive terminal.*Windows Terminal.*MSYS=enable_pcon/s);
      expect(code).toBe(2);
    },
  );

  it.each(['notes.qmd', 'notes.Rmd', 'notes.mdx'])('%s is read as Markdown', (name) => {
    workspace.writeFile(name, '# Notes\n\nHello\n');
    expect(workspace.run(['export', name, '-o', `${name}.md`])).toMatchObject({ code: 0, stderr: '' });
    expect(workspace.run(['run', name]).stderr).toContain('this file is Markdown');
  });

  it.each([
    ['postgres', "SELECT v FROM kv WHERE k = 'x';"],
    ['mongodb', 'rs.status()'],
    ['etcd', 'etcdctl get x'],
  ])("a script of %s with such a name may have its tool's commands", (system, command) => {
    workspace.writeFile(`${system}.qmd`, `# A write\nuse ${system}\nset x apple\n${command}\n`);
    expect(workspace.run(['export', `${system}.qmd`, '-o', `${system}.md`]).code).toBe(0);
    expect(readFileSync(join(workspace.path, `${system}.md`), 'utf8')).toMatch(/> set x apple\n✓ ok/);
  });

  it('a plain transcript with such a name stays one', () => {
    workspace.writeFile('plain.rmd', '> set x 1\n');
    expect(workspace.run(['verify', '--update', 'plain.rmd']).code).toBe(0);
    expect(readFileSync(join(workspace.path, 'plain.rmd'), 'utf8')).toMatch(/^> set x 1\n✓ ok/);
    expect(workspace.run(['verify', 'plain.rmd']).code).toBe(0);
  });

  it('a valid script with such a name stays a script', () => {
    workspace.writeFile('script.mdx', '# A write\nuse riak\nset x apple\nappend cart soup\n');
    expect(workspace.run(['export', 'script.mdx', '-o', 'script.md']).code).toBe(0);
    expect(readFileSync(join(workspace.path, 'script.md'), 'utf8')).toMatch(/> set x apple\n✓ ok/);
  });

  it.each([
    'set x 1；read x',
    'set x 1； read x',
    'set x 1 ；read x',
    'partition a；set x 1',
    'heal；show',
    'read x@a；show',
    'read x level=serializable；show',
  ])('%s', (line) => {
    expect(workspace.run(['run', '-'], line).stderr).toContain('； is a full-width character; type ; instead');
  });

  it('a quoted full-width semicolon is not blamed', () => {
    expect(workspace.run(['run', '-'], 'set x "a；b" c').stderr).toMatch(/unexpected argument "c"(?!.*full-width)/s);
  });

  it('a sheet with the key before the brackets is shown the accepted spelling', () => {
    expect(workspace.run(['check', 'P1: Wx(1); P2: Rx(1)']).stderr).toContain('write W(x)1 and R(x)1');
  });

  it.each([
    ['what?.cap', 'Windows does not allow ? in a file name'],
    ['C:\\talks\\10:30.cap', 'Windows does not allow : in a file name'],
    ['nul', 'Windows reserves the name nul for a device'],
    ['talks/COM1.cap', 'Windows reserves the name COM1 for a device'],
    ['tour.', 'Windows does not allow a file name to end with a dot or a space'],
    ['C:tour.cap', undefined],
    ['console.cap', undefined],
    ['\\\\?\\C:\\talks\\tour.cap', undefined],
    ['\\\\.\\NUL', undefined],
  ])('the file name %s on Windows', (path, reason) => {
    expect(explainForbiddenName(path)).toBe(reason);
  });

  it('save gives that reason on Windows, and accepts the name elsewhere', () => {
    const { stderr, code } = workspace.run(['run', '-'], 'set x 1; save what?.cap');
    const refusal = { stderr: expect.stringContaining('Windows does not allow ? in a file name'), code: 2 };
    expect({ stderr, code }).toEqual(process.platform === 'win32' ? refusal : { stderr: '', code: 0 });
  });
});
