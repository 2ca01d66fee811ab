import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { progressKeysOf } from '../../src/book/exercises/progress-keys.ts';
import { abridge } from '../../src/book/short-course.ts';
import { loadBookFolder } from '../../src/frontends/io/book-folder.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';

const LESSON = `---
title: Shop
slug: shop
---

\`\`\`guess
ask: Who has the **seat**?
choices: [{ value: ana }, { value: ben, text: "=ben" }, { value: cy }]
\`\`\`

\`\`\`cap name=seat
set seat ana
read seat
\`\`\`

\`\`\`exercise
kind: do
slug: buy
title: Buy it
question: Give the seat to ben.
goal: expect seat@a = ben
solution: set seat ben
\`\`\`
`;

let workspace: CliWorkspace;
beforeEach(() => {
  workspace = new CliWorkspace();
  workspace.writeFile('shop.md', LESSON);
  mkdirSync(join(workspace.path, 'class'));
});
afterEach(() => {
  workspace.remove();
});

const run = (...args) => workspace.run(['progress', ...args]);
const report = (...args) => run('class', '--book', 'shop.md', ...args);
const record = (state, fields = {}) => ({ state, attempts: 1, hints: 0, sawSolution: false, ...fields });
const chose = (choice, state = choice === 0 ? 'solved' : 'missed') => record(state, { choice });

function submit(file, exercises, { name, slug = 'shop', title = 'Shop' } = {}) {
  const progress = { version: 1, chapters: { [slug]: { exercises } } };
  const book = { title, chapters: { [slug]: title } };
  mkdirSync(dirname(join(workspace.path, 'class', file)), { recursive: true });
  workspace.writeFile(
    `class/${file}.json`,
    JSON.stringify({ format: 'cap-tutor progress', version: 1, name, book, progress }),
  );
}

describe('cap-tutor progress FILE...', () => {
  it('ranks by the share of those who tried, names the commonest wrong choice, and stores nothing', () => {
    submit('1', { seat: chose(0), buy: record('solved') }, { name: 'Ana' });
    submit('ben', { seat: chose(1), buy: record('solved', { sawSolution: true }) });
    submit('cy', { seat: chose(1), buy: record('skipped', { attempts: 0 }) });
    submit('dee', { seat: chose(2) });
    submit('eve', { seat: chose(2, 'skipped') });
    const { stdout, stderr, code } = report();
    expect([stderr, code]).toEqual(['', 0]);
    expect(stdout).toMatch(/^Ana +1 of 1 +1 of 1\nben +0 of 1 +1 of 1 \(1\)\ncy +0 of 1\n/m);
    expect(stdout).toMatch(
      /███░{7} .*Who has the seat\?\n +1 of 4 right \(25%\)\n +commonest wrong answer \(2\): =ben\n\n█{5}░{5} .*Buy it/,
    );
    expect(stdout).toContain('1 of 2 solved unaided (50%), 1 more after seeing the solution');
    const { tasks, hardest, people } = JSON.parse(report('--json').stdout);
    expect(hardest).toEqual(['shop/seat', 'shop/buy']);
    expect(tasks[0]).toMatchObject({ attempted: 4, right: 1, wrong: 3, notScored: 1, notAttempted: 0 });
    expect(people[3].answers).toEqual({ 'shop/seat': { result: 'wrong', answer: 'cy', attempts: 1, hints: 0 } });
    expect(existsSync(workspace.home.stateFolder)).toBe(false);
  });

  it('reports a quiz and a question on a written history', () => {
    const exercise = (slug, body) =>
      `\n\`\`\`exercise\nslug: ${slug}\ntitle: The ${slug}\nquestion: Which?\n${body}\n\`\`\`\n`;
    const quiz = exercise('quiz', 'kind: quiz\nchoices: [{ text: four }, { text: five, correct: true }]');
    const sheet = exercise('sheet', 'kind: judge\nrecorded: "A: W(x)1 R(x)nil"\nmodels: [causal]');
    workspace.writeFile('shop.md', LESSON + quiz + sheet);
    const answered = (state, text) => record(state, { answer: { text, expect: '' } });
    submit('ana', { quiz: answered('missed', 'four'), sheet: answered('solved', 'no') });
    submit('ben', { quiz: answered('missed', 'four'), sheet: answered('missed', 'yes') });
    const { stdout } = report();
    expect(stdout).toMatch(/The quiz\n +0 of 2 right \(0%\)\n +commonest wrong answer \(2\): four/);
    expect(stdout).toMatch(/The sheet\n +1 of 2 right \(50%\)/);
  });

  it('names each bad file with its cause, and reports the others', () => {
    submit('ana', { seat: chose(0) });
    submit('other', {}, { slug: 'bank', title: 'Bank' });
    workspace.writeFile('class/cut.json', '{"format":');
    workspace.writeFile('class/big.json', ' '.repeat(5 * 1024 * 1024));
    const { stdout, stderr, code } = report('missing.json');
    expect([code, stdout.split('\n')[0]]).toEqual([2, 'Shop: 1 person']);
    for (const cause of [
      /big\.json: it is larger than 4 MB/,
      /cut\.json: it is truncated/,
      /other\.json: .* book "Bank"/,
      /missing\.json: /,
    ])
      expect(stderr).toMatch(cause);
    expect(JSON.parse(report('--json').stdout).errors).toHaveLength(3);
    expect(run('class').stderr).toContain('"Shop", which is not built in');
  });

  it('points out one name in two files, but reads a file that is named twice only once', () => {
    submit('a', { seat: chose(0) }, { name: 'Zoë' });
    submit('b', { seat: chose(1) }, { name: ' ZOE\u0308' });
    const { stdout, stderr, code } = report('class/a.json');
    expect([code, stdout.split('\n')[0]]).toEqual([0, 'Shop: 2 people']);
    expect(stdout).toMatch(/ZOË +class.b\.json +0 of 1/);
    expect(stderr).toMatch(/a\.json and .*b\.json have the same name, "Zoë"/);
  });

  it('keeps names as text, in the terminal and in a spreadsheet', () => {
    submit('a', { seat: chose(1) }, { name: ' =SUM(1,"2")\u001b[2J\nZoë' });
    expect(report().stdout).toContain('=SUM(1,"2")·[2J Zoë');
    const [header, row] = report('--csv').stdout.split('\r\n');
    expect(header).toMatch(/^\ufeffname,file,.*Who has the seat\?$/);
    expect(row).toMatch(/^"'=SUM\(1,""2""\)·\[2J Zoë",class.a\.json,1,0,.*,wrong: =ben$/);
  });

  it("reads every release's exports of the built-in book, with a page of levels among them", () => {
    for (const [i, file] of ['0.4.0', '0.4.0/page', '0.5.0', '0.5.0/page'].entries())
      workspace.writeFile(`class/${i}.json`, readFileSync(`test/compat/${file}/exported-progress.json`));
    submit('4', { replicas: record('solved') }, { slug: 'levels', title: 'Break the cluster' });
    submit('5', {}, { slug: 'cap-60', title: 'CAP in an hour' });
    const { people, errors } = JSON.parse(run('class', '--json').stdout);
    expect(people.map(({ questions, levels, labs }) => [questions.right, levels.solved, labs.length])).toEqual([
      [1, 0, 1],
      [1, 0, 0],
      [1, 2, 1],
      [1, 1, 0],
      [0, 1, 0],
    ]);
    expect(errors).toMatchObject([{ error: expect.stringContaining('"CAP in an hour"') }]);
    expect(run('class/5.json')).toMatchObject({ code: 0, stdout: expect.stringContaining('CAP in an hour: 1 person') });
    expect(run('--book', 'levels', '--import', 'class/4.json').code).toBe(0);
    expect(JSON.parse(run('--json').stdout).levels[0].status).toBe('solved');
  });

  it('reports an export under the name that it was given', () => {
    expect(run('--book', 'cap-60', '--export', 'class/a.json', '--name', 'Ana Silva').code).toBe(0);
    expect(run('class').stdout).toMatch(/^Ana Silva$/m);
    for (const args of [
      ['--name', 'Ana'],
      ['--export', 'b.json', '--name', ' '],
      ['--csv'],
      ['class', '--import', 'class/a.json'],
    ])
      expect(run(...args)).toMatchObject({ code: 2, stdout: '' });
  });
});

describe('the handout in a class report', () => {
  const LEVELS = { slug: 'levels', title: 'Break the cluster' };
  const ONE_LEVEL = { replicas: record('solved') };
  const ONE_QUESTION = { 'one-seat': { exercises: { 'c-answers': record('solved') } } };

  function submitFromTerminal(file, chapters, at) {
    mkdirSync(workspace.home.stateFolder, { recursive: true });
    writeFileSync(join(workspace.home.stateFolder, 'progress.json'), JSON.stringify({ version: 1, chapters, at }));
    expect(run('--export', `class/${file}.json`).code).toBe(0);
  }

  it("has the page's scene numbers, beside the released section numbers", () => {
    const lesson = LESSON.replace('```guess', 'Welcome.\n\n## 7. Seats\n\n```guess');
    workspace.writeFile('shop.md', lesson);
    submit('ana', { seat: chose(1) });
    expect(report().stdout).toContain('  2 Seats: Who has the seat?');
    expect(JSON.parse(report('--json').stdout).tasks[0]).toMatchObject({
      section: '1.1',
      scene: '2',
      sceneTitle: 'Seats',
    });
    expect(report('--csv').stdout).toMatch(
      /labs passed,1\.1 Who has the seat\?,scenes with mistakes\r\n.*,wrong: =ben,2 Seats\r\n$/,
    );
    workspace.writeFile('04-shop.md', lesson);
    expect(run('class', '--book', './04-shop.md').stdout).toContain('  4.1 Seats: Who');
  });

  it('is the levels, from a terminal or a page, and keeps the results from elsewhere', () => {
    submitFromTerminal('ana', { levels: { exercises: ONE_LEVEL } });
    expect(run('class').stdout).toMatch(/^Break the cluster: 1 person.*Level 1 Replicas\n.*the other 14\./s);
    submit('ben', ONE_LEVEL, LEVELS);
    submitFromTerminal('cy', ONE_QUESTION);
    submit('di', {}, { slug: 'cap-60', title: 'CAP in an hour' });
    const { stdout, stderr, code } = run('class');
    expect(stdout).toMatch(/^Break the cluster: 3 people.*\ncy +1 of 1.*a task from elsewhere.*the other 14\./s);
    expect([code, stderr]).toEqual([2, expect.stringContaining('those of "Break the cluster"')]);
  });

  it('is one chapter if its page was handed out', () => {
    submit('ana', {}, { slug: 'one-seat', title: 'Week 1' });
    submitFromTerminal('ben', ONE_QUESTION);
    const { book, handout, tasks } = JSON.parse(run('class', '--json').stdout);
    expect([book, handout]).toEqual(['cap-tutor', 'Week 1']);
    for (const { id, inHandout } of tasks) expect(inHandout).toBe(id.startsWith('one-seat/'));
  });

  it('is the short course for a class that follows it', () => {
    submitFromTerminal('ana', ONE_QUESTION, {
      chapter: 'one-seat',
      section: 'start',
      shortCourse: { active: true, place: 'one-seat/start' },
    });
    const { handout, tasks } = JSON.parse(run('class', '--json').stdout);
    expect(handout).toBe('cap-tutor, short course');
    const onCourse = loadBookFolder(undefined).chapters.flatMap((chapter) => {
      const keys = abridge(chapter).sections.flatMap(progressKeysOf);
      return keys.map((key) => `${chapter.slug}/${key}`);
    });
    for (const { id, inHandout } of tasks) expect(inHandout, id).toBe(onCourse.includes(id));
  });

  it('is not decided by subfolders', () => {
    submit('ana', {}, { slug: 'cap-60', title: 'CAP in an hour' });
    for (const file of ['old/ben', 'old/cy']) submit(file, ONE_LEVEL, LEVELS);
    const { stdout, stderr, code } = run('class');
    expect([code, stdout.split('\n')[0]]).toEqual([0, 'CAP in an hour: 1 person']);
    expect(stderr.match(/warning: skipped .*"Break the cluster"/g)).toHaveLength(2);
  });
});

describe('a folder from a learning platform', () => {
  it.each([
    [['hw/Ana/files/Shop-progress', 'hw/Ben/files/Shop-progress'], ['Ana', 'Ben'], []],
    [['Ana/results', 'Ben/results'], ['Ana', 'Ben'], []],
    [['Ana/Shop-progress(1)', 'Ana/Shop-progress'], ['Ana', 'Ana'], ['Ana']],
    [['ana (1)', 'ana'], ['ana (1)', 'ana'], ['ana']],
    [['zoe', 'late/ben', 'late/zoe'], ['zoe', 'late/ben', 'late/zoe'], ['zoe']],
  ])('names the people in %j', (files, names, duplicates) => {
    for (const file of files) submit(file, {});
    const { stdout, code } = report('--json');
    const { people, duplicateNames } = JSON.parse(stdout);
    expect([code, people.map(({ name }) => name), duplicateNames.map(({ name }) => name)]).toEqual([
      0,
      names,
      duplicates,
    ]);
  });

  it('names each skipped file in a warning', () => {
    for (const file of ['ana', '.hidden', '1/2/3/4/ben', '1/2/3/4/5/cy', '__MACOSX/._ana']) submit(file, {});
    for (const file of ['1/cut.json', 'di.json.txt', 'ed.zip', '.DS_Store']) workspace.writeFile(`class/${file}`, '{');
    mkdirSync(join(workspace.path, 'class/flo'));
    const { stdout, stderr, code } = report('--json');
    const { people, errors, skipped } = JSON.parse(stdout);
    expect([code, people.length, errors]).toEqual([0, 2, []]);
    const causes = [
      /cut\.json: it is truncated/,
      /is hidden/,
      /5: .* 4 folders deep/,
      /txt: its name/,
      /zip: .*archive/,
      /flo: .*no \.json/,
    ];
    expect(skipped).toMatchObject(
      causes.map((cause) => ({ error: expect.stringMatching(cause), remedy: expect.any(String) })),
    );
    expect(stderr.match(/warning: skipped/g)).toHaveLength(causes.length);
    expect(run('class/ed.zip')).toMatchObject({ code: 2, stderr: expect.stringContaining('unpack it') });
    expect(report('class/1/cut.json').code).toBe(2);
  });

  it('fails if nothing in it can be reported', () => {
    submit('old/ana', {}, { slug: 'bank' });
    expect(report()).toMatchObject({ code: 2, stdout: '' });
  });

  it.skipIf(lacksPosix)('counts nobody twice through a link', () => {
    submit('ana/ana', {});
    for (const [name, target] of Object.entries({ loop: '..', up: '../..', self: 'self', 'copy.json': 'ana.json' }))
      symlinkSync(target, join(workspace.path, 'class/ana', name));
    const { stdout, code } = report('--json');
    const { people, skipped } = JSON.parse(stdout);
    expect([code, people.length, skipped.length]).toEqual([0, 1, 2]);
  });
});

describe('cap-tutor author check', () => {
  const check = (...args) => workspace.run(['author', 'check', '--seeds', '1', ...args]);

  it('checks a folder, and warns like export about a lesson that is left out', () => {
    workspace.writeFile('class/01-shop.md', LESSON);
    workspace.writeFile('class/03-demo.cap', 'set x 1\n');
    const result = check('class');
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining('01-shop.md: no problems') });
    expect(result.stderr).toContain('"03-demo.cap" is not part of the book');
    expect(workspace.run(['export', 'class', '-o', 'kit.md']).stderr).toBe(result.stderr);
    workspace.writeFile('class/02-again.md', LESSON);
    expect(check('class')).toMatchObject({ code: 1, stdout: expect.stringContaining('slug shop') });
  });

  it('prefers a folder of lessons to a built-in name, as export does, but not another folder', () => {
    mkdirSync(join(workspace.path, 'levels'));
    const exportLevels = (file) => {
      expect(workspace.run(['export', 'levels', '-o', file]).code).toBe(0);
      return readFileSync(join(workspace.path, file), 'utf8');
    };
    expect(exportLevels('built-in.md')).toContain('Break the cluster');
    workspace.writeFile('levels/01-shop.md', LESSON);
    expect(exportLevels('own.md')).toContain('# Shop');
    expect(check('levels').stdout).toContain('01-shop.md: no problems');
  });

  it('points out hidden terms only where they are hidden', () => {
    const summarized = LESSON.replace('slug: shop', 'slug: shop\nsummary: A seat.');
    expect(check(workspace.writeFile('01-shop.md', summarized)).stdout).toContain('is numbered and has a summary');
    expect(check(workspace.writeFile('shop.md', summarized)).stdout).not.toContain('★');
  });

  it("warns about remark's notes, except in code", () => {
    const { stdout } = check(
      workspace.writeFile('deck.md', '# One\n\n```text\n???\n```\n\n# Two\n\nText.\n???\nThe answer.\n'),
    );
    expect(stdout.match(/:\d+:1: advice: this \?{3}/g)).toEqual([':10:1: advice: this ???']);
  });

  it('lists the answers that a design accepts', () => {
    expect(check('cap-60').stdout).toContain('exercise levels accepts\n  write: quorum, read: quorum\n');
  });
});

it('keeps the part of a file name that tells people apart', () => {
  const ends = ['', '(1)', ' - Ana Núñez', ' (1) - Cy Lo'];
  for (const end of ends) submit(`cap-tutor-progress${end}`, { seat: chose(0) });
  expect(report().stdout).toMatch(/…Ana Núñez/);
  expect(report().stdout).toMatch(/….*Cy Lo/);
  expect(report('--csv').stdout).toContain('cap-tutor-progress - Ana Núñez,');
});
