import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { questionsOf } from '../../src/book/exercises/questions.ts';
import { MARKDOWN_STARTER } from '../../src/book/starters.ts';
import { COMMAND_EXERCISE_YAML, codeFence, FRONT_MATTER } from '../book/chapter-fixtures.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { parse } from '../harness/edited-lesson.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

it('verifies a new starter and a script, and runs a lesson on one cluster', () => {
  expect(workspace.run(['author', 'new', 'new.md'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('test it with `cap-tutor author check`'),
  });
  workspace.writeFile('quits.cap', 'set x 1\nexpect ok\nquit\nexpect fail\n');
  workspace.writeFile('separate.md', '## A\n```cap\ncrash b; crash c\n```\n## B\n```cap\nset x 1\nexpect ok\n```\n');
  expect(workspace.run(['verify', 'new.md', 'quits.cap'])).toMatchObject({ code: 0, stderr: '' });
  expect(workspace.run(['verify', 'separate.md']).code).toBe(1);
});

it('advises the cap fence if all commands are in plain or shell blocks', () => {
  const lessons = ['', 'sh', 'yaml', 'cap'].map((info) =>
    workspace.writeFile(`fence-${info}.md`, `# T\n\n## A\n\nText.\n\n${codeFence(info, 'set x 1')}`),
  );
  const { stdout, code } = workspace.run(['author', 'check', ...lessons]);
  expect(code).toBe(0);
  expect(stdout.match(/^.*no example to run/gm)).toEqual(
    lessons.slice(0, 2).map((file) => `${file}:7:1: advice: this lesson has no example to run`),
  );
  expect(stdout).toContain('open it with ```cap');
});

it('writes starters that keep their answers after an edit or a new file name, and share none', () => {
  const [first, second] = ['one.md', 'two.md'].map((file) => {
    workspace.run(['author', 'new', file]);
    return readFileSync(join(workspace.path, file), 'utf8');
  });
  const storedUnder = (text: string, file: string) => {
    const chapter = parse(text, file);
    return [chapter.slug, ...questionsOf(chapter).keys()];
  };
  const reworded = first.replace('What does c answer?', 'What do you get from c?');
  expect(storedUnder(reworded, 'week1.md')).toEqual(storedUnder(first, 'one.md'));
  expect(parse(second, 'one.md').slug).not.toBe(parse(first, 'one.md').slug);
});

it('says which line to change in a copy of a starter', () => {
  mkdirSync(join(workspace.path, 'weeks'));
  workspace.run(['author', 'new', 'weeks/week1.md']);
  const copy = readFileSync(join(workspace.path, 'weeks/week1.md'), 'utf8').replace('My workshop', 'Week 2');
  expect(copy).toMatch(/^# .*Give each copy of the file its own\.\nslug: /m);
  workspace.writeFile('weeks/week2.md', copy);
  const command = ['export', 'weeks', '-o', 'weeks.md'];
  expect(workspace.run(command)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/week2\.md:3:1: week1\.md already has the slug.*change this line/s),
  });
  workspace.writeFile('weeks/week2.md', copy.replace(/^slug: .*/m, 'slug: week-2'));
  expect(workspace.run(command).code).toBe(0);
});

it('never overwrites a file with a starter', () => {
  workspace.writeFile('mine.cap', 'read x\n');
  expect(workspace.run(['author', 'new', 'mine.cap'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('already exists'),
  });
  expect(readFileSync(join(workspace.path, 'mine.cap'), 'utf8')).toBe('read x\n');
});

it('fails on editorial rules only with --strict', () => {
  workspace.writeFile(
    '01-a.md',
    `---\ntitle: My workshop\nslug: a\nminutes: 60\nsummary: A.\n---\n${MARKDOWN_STARTER.replace(/ +feedback.*\n/, '')
      .replace(/ name=\S+/, '')
      .replace(/<!-- note:.*?-->/gs, '')}`,
  );
  const check = ['author', 'check', '01-a.md', '--seeds', '1'];
  expect(workspace.run(check)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/advice: .*no feedback.*advice: minutes/s),
  });
  expect(workspace.run([...check, '--strict'])).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/advice: minutes.*2 to fix/s),
  });
});

it('reports a shortcut through an exercise as advice, even with --strict', () => {
  const question = 'Type `partition c`, `set x apple @a` and `read x@c level=serializable`.';
  const exercise = COMMAND_EXERCISE_YAML.replace('Bring about a stale read.', question);
  workspace.writeFile('01-b.md', FRONT_MATTER.replace('minutes: 1', 'minutes: 2') + codeFence('exercise', exercise));
  expect(workspace.run(['author', 'check', '01-b.md', '--seeds', '1', '--strict'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('advice: exercise make-it-stale: the commands in its question solve it'),
  });
});

const TRANSCRIPT = '```cap transcript\n> crash c\n';
const NEXT_BLOCK = '\nSome text.\n\n```cap\nread x\n```\n';

it('reports a fence that runs into the next one, although the lesson still loads', () => {
  const broken = [
    ...['', '``\n', '``` end\n', '```cap\n', '~~~\n', '    ```\n', 'done```\n'].map(
      (closing) => TRANSCRIPT + closing + NEXT_BLOCK,
    ),
    `\`\`\`cap\nread x\n${NEXT_BLOCK}`,
    '~~~cap transcript\n> crash c\n```\n~~~cap\nread x\n~~~\n',
  ];
  const files = broken.map((text, i) => workspace.writeFile(`fence-${i}.md`, `Intro.\n\n${text}`));
  const { code, stdout } = workspace.run(['author', 'check', '--seeds', '1', ...files]);
  for (const file of files) expect(stdout).toContain(`${file}:3:1: this fence is not closed before the one on line `);
  expect(stdout).toContain('end it with a line ```');
  expect(code).toBe(1);
  expect(workspace.run(['export', 'fence-0.md', '-o', 'fence.html']).code).toBe(0);
});

it.each(['text', ''])(
  'only advises if a fence of plain text ("%s") holds the start of another, which may be intended',
  (info) => {
    workspace.writeFile('plain.md', `\`\`\`${info}\nA picture\n${NEXT_BLOCK}${NEXT_BLOCK}`);
    expect(workspace.run(['author', 'check', '--seeds', '1', 'plain.md'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('plain.md:1:1: advice: this fence is not closed before the one on line '),
    });
  },
);

it('accepts a block that is shown inside a longer or different fence', () => {
  workspace.writeFile('shown.md', `\`\`\`\`md${NEXT_BLOCK}\`\`\`\`\n~~~md${NEXT_BLOCK}~~~\n${NEXT_BLOCK}`);
  expect(workspace.run(['author', 'check', '--seeds', '1', 'shown.md']).code).toBe(0);
});

it.each([NEXT_BLOCK, '\nSome text.\n'])('does not record over the text after an unclosed transcript', (rest) => {
  workspace.writeFile('open.md', TRANSCRIPT + rest);
  expect(workspace.run(['verify', '--update', 'open.md'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('open.md:1:1: this fence'),
  });
  expect(readFileSync(join(workspace.path, 'open.md'), 'utf8')).toBe(TRANSCRIPT + rest);
});

it('only advises about a rejected command in a picture, which may show the error on purpose', () => {
  workspace.writeFile('picture.md', codeFence('cap picture', '> state z'));
  expect(workspace.run(['author', 'check', 'picture.md'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('picture.md:2:3: advice: this command was rejected'),
  });
});

it('warns of a picture until its output has been recorded', () => {
  workspace.writeFile(
    'blank.md',
    `## Blank\n${codeFence('cap', 'use etcd; set x 1')}${codeFence('cap picture', '> diagram compact')}`,
  );
  const warning = (kind: string): string => `blank.md:6:3: ${kind}: this picture has no recorded output`;
  expect(workspace.run(['author', 'check', 'blank.md'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(warning('advice')),
  });
  expect(workspace.run(['export', 'blank.md', '-o', 'sheet.md'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(warning('warning')),
  });
  workspace.run(['verify', '--update', 'blank.md']);
  expect(workspace.run(['export', 'blank.md', '-o', 'sheet.md', '--force', '--no-backup'])).toMatchObject({
    code: 0,
    stderr: '',
  });
});

it('names the right command for a file', () => {
  workspace.writeFile('talk.md', MARKDOWN_STARTER);
  expect(workspace.run(['run', 'talk.md'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('cap-tutor verify talk.md'),
  });
  expect(workspace.run(['talk.cap'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('cap-tutor run talk.cap'),
  });
});

it('keeps the name order of lessons, but warns if their numbers suggest another', () => {
  const write = (folder: string, weeks: readonly string[]): readonly string[] => {
    mkdirSync(join(workspace.path, folder));
    for (const week of weeks) workspace.writeFile(`${folder}/Week ${week}.md`, `# Topic ${week}\n\nText.\n`);
    return weeks.map((week) => `${folder}/Week ${week}.md`);
  };
  const commands = (folder: string, files: readonly string[]): readonly string[][] => [
    ['chapters', '--book', folder],
    ['progress', '--json', '--book', folder],
    ['export', '--book', folder, '-o', `${folder}.html`],
    ['author', 'check', ...files],
  ];
  const results = commands('plain', write('plain', ['1', '2', '10'])).map((args) => workspace.run(args));
  for (const { code, stdout, stderr } of results) {
    expect(stderr).toMatch(/warning: "Week 10\.md" comes before "Week 2\.md"\n.*"Week 02\.md"/);
    expect([code, stdout.includes('warning')]).toEqual([0, false]);
  }
  expect(results[0]?.stdout).toMatch(/Topic 1 .*Topic 10 .*Topic 2 /s);
  const [listing = []] = commands('padded', write('padded', ['01', '02', '10']));
  expect(workspace.run(listing).stderr).toBe('');
});

it('gives one error for an exported page in place of a lesson or a script', () => {
  workspace.writeFile('source.cap', 'set x 1\n');
  workspace.run(['export', 'source.cap', '-o', 'page.html']);
  const error = /^\S*\s?page\.html\S* this is an exported web page\n/;
  for (const command of [['run'], ['present'], ['export', '-o', 'out.md']])
    expect(workspace.run([...command, 'page.html'])).toMatchObject({ code: 2, stderr: expect.stringMatching(error) });

  const { code, stdout } = workspace.run(['author', 'check', 'page.html']);
  expect(stdout).toMatch(error);
  expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([1, 'page.html: 1 to fix']);
});
