import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { countRemovedLines } from '../../src/frontends/verify/backups.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';

// failed-saves.test.ts covers a backup that cannot be made.

let workspace: CliWorkspace;
beforeEach(() => {
  workspace = new CliWorkspace();
});
afterEach(() => workspace.remove());

const pathOf = (name: string): string => join(workspace.path, name);
const read = (name: string): string => readFileSync(pathOf(name), 'utf8');
const listFiles = (): string[] => readdirSync(workspace.path).sort();
const modeOf = (name: string): number => statSync(pathOf(name)).mode & 0o777;

const NOTES = 'Notes\n\n> partition c\n\nMy own paragraph.\n';

describe('verify --update', () => {
  const update = (...args: string[]) => workspace.run(['verify', '--update', ...args]);
  const notice = (file: string, lines: string, backup: string): string =>
    `cap-tutor: ${file}: ${lines} removed or replaced; the previous content is in the backup ${backup}\n`;
  const skipped = (backup: string, original: string): string =>
    `cap-tutor: ${backup}: skipped, because it is a backup of ${original}\n`;

  it.each([
    {
      mistake: 'a script with one pasted prompt',
      file: 'talk.cap',
      text: 'use etcd\n> set x 1\npartition c\n# my comment\nset x 2\nread x@c\nexpect unknown\n',
      lost: '# my comment',
      lines: '5 non-blank lines',
    },
    {
      mistake: 'notes that quote a command',
      file: 'notes.txt',
      text: NOTES,
      lost: 'My own',
      lines: '1 non-blank line',
    },
    {
      mistake: 'a README without an extension',
      file: 'README',
      text: 'Install:\n\n> npm install\n\nThen ask.\n\n> help\n\nThat is all.\n',
      lost: 'Then ask.',
      lines: '2 non-blank lines',
    },
    {
      mistake: 'a forgotten closing fence',
      file: 't.md',
      text: '# T\n\n```cap transcript\n> set x 1\n\nMy prose\n\n## B\n\nMore of my prose\n\n```\nplain\n```\n\nEnd\n\n```cap\nread x\n```\n',
      lost: '## B',
      lines: '3 non-blank lines',
    },
    {
      mistake: 'a forgotten closing fence before the last block',
      file: 't.md',
      text: '# T\n\n```cap transcript\n> set x 1\n\nMy prose\n\n## B\n\nMore of my prose\n\n```\nplain\n```\n\nEnd\n',
      lost: '## B',
      lines: '3 non-blank lines',
    },
    {
      mistake: 'forgotten prompts',
      file: 't.md',
      text: '```cap transcript\n> use etcd\nset x 1\n# my comment\n>set x 2\n```\n',
      lost: '# my comment',
      lines: '3 non-blank lines',
    },
    {
      mistake: 'a quotation in a Quarto file',
      file: 'n.qmd',
      text: '# Notes\n\n> Partition tolerance is not optional.\n\nMy paragraph.\n',
      lost: 'My paragraph.',
      lines: '1 non-blank line',
    },
  ])('records $mistake, keeps a backup, and names it with the count', ({ file, text, lost, lines }) => {
    workspace.writeFile(file, text);
    expect(update(file)).toEqual({
      code: 0,
      stdout: `${file}: recorded\n`,
      stderr: expect.stringContaining(notice(file, lines, `${file}.bak`)),
    });
    expect(read(file)).not.toContain(lost);
    expect(read(`${file}.bak`)).toBe(text);
  });

  it('keeps no backup if it only adds output, or removes only blank lines', () => {
    const recordedQuietly = { code: 0, stdout: 't.txt: recorded\n', stderr: '' };
    workspace.writeFile('t.txt', '> set x 1\n> read x\n');
    expect(update('t.txt')).toEqual(recordedQuietly);

    const recorded = read('t.txt');
    workspace.writeFile('t.txt', recorded.replace('\n', '\n\n \t\n'));
    expect(update('t.txt')).toEqual(recordedQuietly);
    expect(read('t.txt')).toBe(recorded);
    expect(listFiles()).toEqual(['t.txt']);
  });

  it('keeps no backup of a file that it does not record', () => {
    const text = '> set x 1\nMy own paragraph.\n> expect fail\n';
    workspace.writeFile('t.txt', text);
    expect(update('t.txt').code).toBe(1);
    expect(read('t.txt')).toBe(text);
    expect(listFiles()).toEqual(['t.txt']);
  });

  it('records the same text without a backup or a notice under --no-backup', () => {
    for (const name of ['kept.txt', 'notes.txt']) workspace.writeFile(name, NOTES);
    update('kept.txt');
    expect(update('--no-backup', 'notes.txt')).toEqual({ code: 0, stdout: 'notes.txt: recorded\n', stderr: '' });
    expect(read('notes.txt')).toBe(read('kept.txt'));
    expect(listFiles()).toEqual(['kept.txt', 'kept.txt.bak', 'notes.txt']);
  });

  it.each([[['*']], [['--no-backup', '*']], [['notes.txt.bak', './notes.txt']]])(
    'skips the backup in a second run on %j',
    (args) => {
      workspace.writeFile('notes.txt', NOTES);
      update('*');
      expect(update(...args)).toEqual({ code: 0, stdout: '', stderr: skipped('notes.txt.bak', 'notes.txt') });
      expect(read('notes.txt.bak')).toBe(NOTES);
      expect(listFiles()).toEqual(['notes.txt', 'notes.txt.bak']);
    },
  );

  it('keeps every version through repeated edits and runs', () => {
    const versions = ['First', 'Second', 'Third'].map((word) => `> partition c\n${word} paragraph.\n`);
    const results = versions.map((text) => {
      workspace.writeFile('t.txt', text);
      return update('*');
    });
    expect(results.at(-1)).toEqual({
      code: 0,
      stdout: 't.txt: recorded\n',
      stderr:
        notice('t.txt', '1 non-blank line', 't.txt.bak.3') +
        skipped('t.txt.bak', 't.txt') +
        skipped('t.txt.bak.2', 't.txt'),
    });
    expect(['t.txt.bak', 't.txt.bak.2', 't.txt.bak.3'].map(read)).toEqual(versions);
  });

  it('records a backup whose original is not an argument, and keeps a backup of that', () => {
    for (const name of ['notes.txt', 'notes.txt.bak']) workspace.writeFile(name, NOTES);
    expect(update('notes.txt.bak')).toMatchObject({ code: 0, stdout: 'notes.txt.bak: recorded\n' });
    expect(read('notes.txt.bak.bak')).toBe(NOTES);
  });

  it('still reports a missing backup, and does not take a folder for an original', () => {
    workspace.writeFile('t.txt', '> read x\n');
    expect(update('t.txt', 't.txt.bak').code).toBe(2);
    mkdirSync(pathOf('notes'));
    workspace.writeFile('notes.bak', NOTES);
    expect(update('notes', 'notes.bak').stdout).toBe('notes.bak: recorded\n');
  });

  it('leaves a backup that verify without --update compares like any file', () => {
    workspace.writeFile('notes.txt', NOTES);
    update('notes.txt');
    expect(workspace.run(['verify', '*'])).toEqual({
      code: 1,
      stdout: expect.stringContaining('-My own paragraph.'),
      stderr: '',
    });
  });

  it.each([
    ['CRLF', (text: string) => Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['CR', (text: string) => Buffer.from(text.replaceAll('\n', '\r'))],
    ['UTF-8 with a BOM', (text: string) => Buffer.from(`\ufeff${text}`)],
    ['UTF-16 with CRLF', (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ])('keeps %s in both files, and counts the same lines', (_, encode) => {
    workspace.writeFile('plain.txt', NOTES);
    workspace.writeFile('t.txt', encode(NOTES));
    expect(update('plain.txt', 't.txt').stderr).toContain(notice('t.txt', '1 non-blank line', 't.txt.bak'));
    expect(readFileSync(pathOf('t.txt.bak'))).toEqual(encode(NOTES));
    expect(readFileSync(pathOf('t.txt'))).toEqual(encode(read('plain.txt')));
  });

  it.skipIf(lacksPosix)("keeps the backup beside a link's target, with its mode, and skips it later", () => {
    workspace.writeFile('real.txt', NOTES);
    chmodSync(pathOf('real.txt'), 0o600);
    symlinkSync('real.txt', pathOf('link.txt'));
    expect(update('link.txt').stderr).toBe(notice('link.txt', '1 non-blank line', './real.txt.bak'));
    expect(lstatSync(pathOf('link.txt')).isSymbolicLink()).toBe(true);
    expect(['real.txt', 'real.txt.bak'].map(modeOf)).toEqual([0o600, 0o600]);

    expect(update('link.txt', 'real.txt.bak').stderr).toBe(skipped('real.txt.bak', 'real.txt'));
    expect(read('real.txt.bak')).toBe(NOTES);
  });

  it.skipIf(lacksPosix || process.getuid?.() === 0)('leaves a read-only file unchanged, without a backup', () => {
    workspace.writeFile('notes.txt', NOTES);
    chmodSync(pathOf('notes.txt'), 0o444);
    expect(update('notes.txt')).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining('cannot be written') });
    expect(read('notes.txt')).toBe(NOTES);
    expect(listFiles()).toEqual(['notes.txt']);
  });
});

it.each([
  ['a changed line', 'a\nb\n', 'a\nc\n', 1],
  ['one of two equal lines', 'a\na\n', 'a\n', 1],
  ['a changed indent', '  a\n', 'a\n', 1],
  ['moved lines', 'a\nb\n', 'b\na\n', 0],
  ['a changed line ending', 'a\r\nb', 'a\nb\n', 0],
  ['thousands of added lines', 'a\nb\nc\n', `a\n${'x\n'.repeat(2000)}b\n${'x\n'.repeat(2000)}c\n`, 0],
])('counts the lines that are removed with %s', (_, before, after, count) => {
  expect(countRemovedLines(before, after)).toBe(count);
});

describe('export --force', () => {
  const exportTo = (output: string, ...flags: string[]) =>
    workspace.run(['export', 'lesson.cap', '--force', '-o', output, ...flags]);
  const success = (stderr: string = '') => ({
    code: 0,
    stdout: expect.stringMatching(/^Wrote \S+ \(\d+ kB\)\.\n$/),
    stderr,
  });
  const notice = (backup: string): string =>
    `cap-tutor: a file was replaced; its previous content is in the backup ${backup}\n`;

  beforeEach(() => {
    workspace.writeFile('lesson.cap', 'set x apple\n');
  });

  it('keeps a lesson that was given as the output of the whole book, whose handout passes verify', () => {
    workspace.run(['author', 'new', 'talk.md']);
    const lesson = read('talk.md');
    expect(workspace.run(['export', '-o', 'talk.md', '--force'])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(notice('talk.md.bak')),
    });
    expect(read('talk.md.bak')).toBe(lesson);
    expect(read('talk.md')).toMatch(/^`{3,}cap transcript/m);
    expect(workspace.run(['verify', 'talk.md'])).toMatchObject({ code: 0, stderr: '' });
  });

  it.each(['out.md', 'OUT.MD'])('keeps each version of %s that differs, and none that is identical', (name) => {
    workspace.writeFile(name, NOTES);
    expect(exportTo(name)).toEqual(success(notice(`${name}.bak`)));
    expect(exportTo(name)).toEqual(success());

    const edited = `${read(name)}A remark of mine.\n`;
    workspace.writeFile(name, edited);
    expect(exportTo(name)).toEqual(success(notice(`${name}.bak.2`)));
    expect([`${name}.bak`, `${name}.bak.2`].map(read)).toEqual([NOTES, edited]);
  });

  it.each([
    ['a new file', 'out.md', undefined, []],
    ['an empty file', 'out.md', '', []],
    ['another format', 'out.cast', NOTES, []],
    ['Markdown under --no-backup', 'out.md', NOTES, ['--no-backup']],
  ])('keeps no backup of %s', (_, name, text, flags) => {
    if (text !== undefined) workspace.writeFile(name, text);
    expect(exportTo(name, ...flags)).toEqual(success());
    expect(read(name)).toContain('apple');
    expect(listFiles()).toEqual(['lesson.cap', name]);
  });

  it.skipIf(lacksPosix)("keeps the bytes and the mode of a link's target", () => {
    const bytes = Buffer.from(`\ufeff${NOTES.replaceAll('\n', '\r\n')}`, 'utf16le');
    workspace.writeFile('real.md', bytes);
    chmodSync(pathOf('real.md'), 0o600);
    symlinkSync('real.md', pathOf('link.md'));
    expect(exportTo('link.md')).toEqual(success(notice('./real.md.bak')));
    expect(read('real.md')).toContain('apple');
    expect(readFileSync(pathOf('real.md.bak'))).toEqual(bytes);
    expect(['real.md', 'real.md.bak'].map(modeOf)).toEqual([0o600, 0o600]);
  });
});
