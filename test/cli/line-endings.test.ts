import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseTranscript, rewriteTranscript } from '../../src/book/transcripts/transcript.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

it.each([
  ['> read x  \r\nok \t\r\n', '> read x  \r\nok \t\r\n'],
  ['> read x\r\nok', '> read x\r\nok'],
  ['> read x\r\nold  \r\n> read x', '> read x\r\nok\r\n> read x\r\nok'],
])('records %j as %j', (before, after) => {
  const transcript = parseTranscript(before, 'a.txt');
  expect(rewriteTranscript(transcript, new Map(transcript.scenarios.flat().map((step) => [step, ['ok']])))).toBe(after);
});

it('author check accepts CJK, emoji, .MD and CRLF', () => {
  const front = '---\ntitle: 一致性 🍎\nslug: cjk\nminutes: 1\nsummary: 概要\n---\n';
  const text = `${front}\n## 分区 🍎\n\n${'网络分区时必须做出选择。\n'.repeat(30)}\n## 复制\n\nDone ✅\n`.replaceAll(
    '\n',
    '\r\n',
  );
  const wrong = text.replace('minutes: 1', 'minutes: soon');
  const { stdout } = workspace.run([
    'author',
    'check',
    workspace.writeFile('01-一致性.MD', text),
    workspace.writeFile('02-wrong.md', wrong),
  ]);
  expect(stdout).toContain('01-一致性.MD: no problems');
  expect(stdout).toContain('minutes: soon\n');
});

it('reads scripts whose lines end in CR', () => {
  const script = '# note\rset x 1\r\rread x\rexpect 1\r';
  const clean = workspace.run(['run', '--json', '-'], script.replaceAll('\r', '\n'));
  expect(workspace.run(['run', '--json', '-'], script)).toEqual(clean);
  expect(workspace.run(['run', '--json', workspace.writeFile('cr.cap', script)])).toEqual(clean);
  expect(workspace.run(['run', '--format', 'tap', '-'], 'load cr.cap').stdout).toContain('\nok 1 - cr.cap:5 expect 1');
});

it('keeps CR line endings when it records a transcript', () => {
  const files = [
    workspace.writeFile('cr.txt', '> set x 1\r> read x\r'),
    workspace.writeFile('lf.txt', '> set x 1\n> read x\n'),
  ];
  expect(workspace.run(['verify', '--update', ...files]).code).toBe(0);
  const [cr, lf] = files.map((file) => readFileSync(join(workspace.path, file), 'utf8'));
  expect(cr).toBe(lf?.replaceAll('\n', '\r'));
});

it('check quotes the right line of a history with CR line endings', () => {
  const rows = [1, 2].map((call) => JSON.stringify({ process: 0, f: 'write', value: call, call, return: 9 }));
  const { stderr } = workspace.run(['check', workspace.writeFile('cr.jsonl', `${rows.join('\r')}\r`)]);
  expect(stderr).toMatch(/^cr\.jsonl:2:1: .*"value":2/s);
  expect(stderr).not.toContain('"value":1');
});
