import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { type CliResult, CliWorkspace } from '../harness/cli-workspace.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());
mkdirSync(join(workspace.path, 'folder'));

/** Asserts exit code 2 and short lines on standard error, without a stack trace. */
function expectUsageError({ stderr, code }: CliResult, ...patterns: readonly RegExp[]): void {
  for (const pattern of patterns) expect(stderr).toMatch(pattern);
  expect(stderr).not.toMatch(/^\s+at /m);
  expect(Math.max(...stderr.split('\n').map((line) => line.length))).toBeLessThan(400);
  expect(code).toBe(2);
}

describe.each(['run', 'verify'])('%s rejects a path that is not a script', (command) => {
  it.each([
    ['a folder', 'folder', /folder: it is a directory/],
    ['a missing file', 'missing.cap', /missing\.cap: there is no such file/],
    ['a path below a regular file', 'plain.cap/x', /plain\.cap\/x: there is no such file/],
    ['zeros', 'zeros.cap', /zeros\.cap: not a text file: byte 9 is zero/],
    ['text in another encoding', 'latin.cap', /latin\.cap: the file is not valid UTF-8/],
    ['truncated UTF-16', 'utf16.cap', /utf16\.cap: the file is not valid UTF-16/],
  ])('%s', (_, name, pattern) => {
    workspace.writeFile('plain.cap', 'set x 1\n');
    workspace.writeFile('zeros.cap', 'set x 1\n\0\0\0');
    workspace.writeFile('latin.cap', Buffer.from([0x73, 0x65, 0x74, 0x20, 0x78, 0x20, 0xe9, 0x0a]));
    workspace.writeFile('utf16.cap', Buffer.from('\ufeffset x 1\n', 'utf16le').subarray(0, -1));
    const result = workspace.run([command, name]);
    expectUsageError(result, pattern);
    expect(result.stdout).toBe('');
  });
});

describe('binary data on standard input', () => {
  it.each([
    ['zeros', Buffer.from('set x 1\n\0\0'), /^cap-tutor: -:2: not a text file/],
    ['zeros without a line end', Buffer.alloc(3_000_000), /^cap-tutor: -:1: not a text file/],
    ['another encoding', Buffer.from([0x73, 0xe9, 0x0a]), /^cap-tutor: -:1: the file is not valid UTF-8/],
  ])('%s', (_, input, pattern) => expectUsageError(workspace.run(['run', '-'], input), pattern));

  it('runs the lines before the invalid data', () => {
    const { stdout, code } = workspace.run(['run', '-', '--json'], Buffer.from('set x 1\n\xff\nset y 2\n', 'latin1'));
    expect(stdout.match(/"n":/g)).toHaveLength(1);
    expect(stdout).toContain('"commands":1');
    expect(code).toBe(2);
  });

  it('accepts a byte order mark and CRLF', () => {
    const { stdout, stderr, code } = workspace.run(['run', '-', '--json'], '\ufeffset x 1\r\nread x\r\n');
    expect(stdout).toContain('"command":"set x 1"');
    expect(stdout).toContain('"value":"1"');
    expect([stderr, code]).toEqual(['', 0]);
  });
});

describe('oversized and malformed lines', () => {
  const megabyte = 1024 * 1024;
  const lines: readonly (readonly [name: string, line: string])[] = [
    ['a megabyte of one word', 'q'.repeat(megabyte)],
    ['a megabyte of a value', `set x ${'v'.repeat(megabyte)}`],
    ['a megabyte of separators', ';'.repeat(megabyte).concat('raed')],
    ['a megabyte of words', 'partition '.concat('a '.repeat(megabyte / 2))],
    ['a missing key', 'read'],
    ['an unknown node', 'read x@z'],
    ['a client at an unknown node', 'as alice@z'],
    ['an excessive duration', 'wait 99999999999d'],
    ['a negative duration', 'wait -3s'],
    ['a duration without a unit', 'wait 12'],
    ['an escape sequence', 'read \u001b[31mx'],
    ['an unterminated quote', 'set x "abc'],
    ['half an emoji', `set x@${'\ud83d'} 1`],
    ['a partition of all nodes', 'partition a b c'],
    ['a loss rate above 100%', 'loss a b 200%'],
    ['a node twice', 'cut a a'],
    ['an unknown system', 'use postgresqI'],
    ['an unknown option value', 'read x level=quorumm'],
    ['a crash of an unknown process', 'crash foo@a'],
    ['an empty expectation', 'expect'],
    ['a missing file', 'load missing.cap'],
  ];

  it('are reported with their location on standard input, and other lines still run', () => {
    const result = workspace.run(['run', '-', '--json'], lines.map(([, line]) => `${line}\nset x 1\n`).join(''));
    expectUsageError(result);
    const reportedLines = [...result.stderr.matchAll(/^-:(\d+):\d+: /gm)].map((match) => Number(match[1]));
    expect(reportedLines).toEqual(lines.map((_, i) => 2 * i + 1));
    expect(result.stdout.match(/"command":"set x 1",.*"outcome":"ok"/g)).toHaveLength(lines.length);
    expect(result.stderr).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f]/);
  });

  it('are reported in order in a file, and nothing runs', () => {
    workspace.writeFile('all.cap', `set x 1\n${lines.map(([, line]) => line).join('\n')}\n`);
    const result = workspace.run(['run', 'all.cap', '--json']);
    expectUsageError(result);
    expect(result.stdout).toBe('');
    const foundOnlyAtRunTime = [
      'an unknown node',
      'a client at an unknown node',
      'a partition of all nodes',
      'a node twice',
      'a crash of an unknown process',
      'a missing file',
    ];
    const reported = [...result.stderr.matchAll(/^all\.cap:(\d+):\d+: /gm)].map(
      (match) => lines[Number(match[1]) - 2]?.[0],
    );
    expect(reported).toEqual(lines.map(([name]) => name).filter((name) => !foundOnlyAtRunTime.includes(name)));
  });
});
