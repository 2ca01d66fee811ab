import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { prepareBook } from '../../src/book/exercises/prepare.ts';
import { openSession } from '../../src/commands/index.ts';
import { formatExport } from '../../src/reader/progress/transfer.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { answerAll, ESSAY, GUESS, parse, QUIZ, WEEK_1, withFrontMatter } from '../harness/edited-lesson.ts';

// Each row of the table in "Editing a published chapter" has a test here, which follows the printed remedy.

let workspace: CliWorkspace;
beforeEach(() => {
  workspace = new CliWorkspace();
  for (const folder of ['class', 'book']) mkdirSync(join(workspace.path, folder));
});
afterEach(() => {
  workspace.remove();
});

const run = (...args: string[]) => workspace.run(args);

const STUDENTS = { ana: ['1', '1', 'Ana wrote this.'], ben: ['2', '2', 'Ben wrote this.'] };
const MARKS = { ana: ['right', 'right', 'Ana wrote this.'], ben: ['wrong', 'wrong', 'Ben wrote this.'] };

async function handOut(files: Record<string, string> = { 'week1.md': WEEK_1 }, students = STUDENTS): Promise<void> {
  const chapters = Object.entries(files).map(([file, text]) => parse(text, workspace.writeFile(file, text)));
  for (const [name, lines] of Object.entries(students)) {
    const book = { title: chapters.length === 1 ? chapters[0].title : 'book', chapters };
    workspace.writeFile(`class/${name}.json`, formatExport(await answerAll(chapters, lines), book, name));
  }
}

function report(book: string = 'week1.md', ...options: string[]) {
  const { stdout, stderr, code } = run('progress', 'class', '--book', book, '--json', ...options);
  const marksOf = ({ answers }) =>
    Object.values(answers).map(({ result, answer }) => (result === 'not scored' ? answer : result));
  const marks = Object.fromEntries(JSON.parse(stdout).people.map((person) => [person.name, marksOf(person)]));
  return { marks, stderr, code };
}

function reportAfter(edited: string, ...options: string[]) {
  workspace.writeFile('week1.md', edited);
  return report('week1.md', ...options);
}

const QUIET = { marks: MARKS, stderr: '', code: 0 };
const messagesIn = (stderr: string) => stderr.match(/^cap-tutor: /gm)?.length ?? 0;

/** Pastes the line that a message gives. */
const followRemedy = (text: string, stderr: string): string => withFrontMatter(text, /renamed: \{.*\}/.exec(stderr)[0]);

const CORRECTED_KEY = WEEK_1.replace('any two, correct: true', 'any two').replace(
  'all of them',
  'all of them, correct: true',
);

describe('after an edit to a lesson', () => {
  it('prose, headings and the order of sections and choices change nothing', async () => {
    await handOut();
    expect(report()).toEqual(QUIET);
    const guess = GUESS.replace('Isolated', 'Alone\n\nNew prose.').replace(
      '{ outcome: unknown }, { value: old }',
      '{ value: old }, { outcome: unknown }',
    );
    expect(reportAfter(`---\ntitle: Quorms\n---\n\n${QUIZ}\n${guess}\n${ESSAY}`)).toEqual(QUIET);
  });

  it('a reworded question keeps its marks, with one line and no remedy', async () => {
    await handOut();
    const { marks, stderr } = reportAfter(WEEK_1.replace('How large', 'How big'));
    expect(marks).toEqual(MARKS);
    expect(stderr).toMatch(
      /^cap-tutor: warning: "Size" in "Majority": .*ana\.json and .*ben\.json .*another wording.*\n$/,
    );
  });

  it.each([
    ['partition c', 'partition c; wait 1s', /What does c retrun.*other commands/],
    ['all of them', 'all three', /"Size".* in \S*ben\.json name a choice that it no longer has/],
  ])('replacing "%s" with "%s" keeps the marks, with a warning', async (before, after, warning) => {
    await handOut();
    const { marks, stderr } = reportAfter(WEEK_1.replace(before, after));
    expect(marks).toEqual(MARKS);
    expect(stderr).toMatch(warning);
    expect(messagesIn(stderr)).toBe(1);
  });

  it('a corrected key is named, and --regrade applies it without changing a file', async () => {
    await handOut();
    const before = readFileSync(join(workspace.path, 'class/ana.json'), 'utf8');
    const { marks, stderr } = reportAfter(CORRECTED_KEY);
    expect(marks).toEqual(MARKS);
    expect(stderr).toMatch(/"Size".*marked differently.*\n.*add --regrade/);
    const regraded = { ana: ['right', 'wrong', 'Ana wrote this.'], ben: ['wrong', 'right', 'Ben wrote this.'] };
    expect(report('week1.md', '--regrade')).toEqual({ ...QUIET, marks: regraded });
    expect(readFileSync(join(workspace.path, 'class/ana.json'), 'utf8')).toBe(before);
  });

  it("--regrade runs a guess's corrected commands", async () => {
    await handOut();
    const { marks } = reportAfter(WEEK_1.replace('read x@c', 'read x@c level=serializable'), '--regrade');
    expect([marks.ana[0], marks.ben[0]]).toEqual(['wrong', 'right']);
  });

  it.each([
    ['retrun', 'return', 'guess-what-does-c-retrun'],
    ['slug: size', 'slug: majority', 'size'],
    ['slug: why', 'slug: reason', 'why'],
  ])('replacing "%s" with "%s" names the question, and renamed: restores it', async (before, after, name) => {
    await handOut();
    const edited = WEEK_1.replace(before, after);
    const { marks, stderr, code } = reportAfter(edited);
    expect([marks.ana.length, messagesIn(stderr), code]).toEqual([2, 1, 0]);
    expect(stderr).toContain(`warning: ${name}: the answers in`);
    expect(reportAfter(followRemedy(edited, stderr))).toEqual(QUIET);
  });

  it.each(['What does c answer?', `What does c answer ${'after all that has happened '.repeat(3)}?`])(
    'swapped guesses that both ask "%s" are restored by the printed names',
    async (ask) => {
      const first = GUESS.replace('What does c retrun?', ask);
      const second = first.replace('Isolated', 'Stale').replace('read x@c', 'read x@c level=serializable');
      await handOut({ 'week1.md': `# Like\n\n${first}\n${second}` }, { ana: ['1', '1'] });
      const { stderr } = reportAfter(`# Like\n\n${second}\n${first}`);
      const [firstName, secondName] = stderr.match(/name=[\w-]+/g);
      const named = `# Like\n\n${second.replace('~~~cap', `~~~cap ${secondName}`)}\n${first.replace('~~~cap', `~~~cap ${firstName}`)}`;
      expect(reportAfter(named)).toEqual({ ...QUIET, marks: { ana: ['wrong', 'right'] } });
    },
  );

  it.each([
    ['title', 'week1.md', WEEK_1.replace('Quorms', 'Quorums "2"')],
    ['slug', 'week1.md', withFrontMatter(WEEK_1, 'slug: quorums')],
    ['file name', 'quorums.md', WEEK_1],
  ])('a new %s gives the class one refusal, and renamed: lifts it', async (_, file, edited) => {
    await handOut();
    const { marks, stderr, code } = report(workspace.writeFile(file, edited));
    expect([marks, messagesIn(stderr), code]).toEqual([{}, 1, 2]);
    expect(report(workspace.writeFile(file, followRemedy(edited, stderr)))).toEqual(QUIET);
  });

  it.each(['minutes: 5', 'renamed:', 'renamed: yes'])(
    'all printed lines can be pasted together after "%s"',
    async (line) => {
      await handOut();
      run('export', 'week1.md', '-o', 'page.html');
      const edited = withFrontMatter(WEEK_1, line).replace('Quorms', 'Quorums').replace('retrun', 'return');
      const { stderr } = run('export', workspace.writeFile('week1.md', edited), '-o', 'page.html', '--force');
      const remedies = stderr.match(/renamed: \{.*\}/g);
      expect(remedies).toHaveLength(2);
      expect(reportAfter(remedies.reduce(withFrontMatter, edited))).toEqual(QUIET);
    },
  );

  it('a copy for week 2 is named as another version, and inherits nothing once it has its own title', async () => {
    await handOut();
    const renamed = withFrontMatter(WEEK_1, 'renamed: { "file-week1-md/Draft": "file-week1-md/Quorms" }');
    const copy = renamed.replaceAll('etcd', 'cassandra');
    expect(reportAfter(copy).stderr).toMatch(/another version.*\n.*give it its own title/);
    expect(reportAfter(copy.replace('title: Quorms', 'title: Week 2'))).toMatchObject({ marks: {}, code: 2 });
  });

  it('progress moves to a new path through an export', async () => {
    await handOut();
    run('progress', '--book', 'week1.md', '--import', 'class/ana.json');
    run('progress', '--book', 'week1.md', '--export', 'results.json');
    renameSync(join(workspace.path, 'week1.md'), join(workspace.path, 'book/first.md'));
    const importResults = () => run('progress', '--book', 'book/first.md', '--import', 'results.json');
    workspace.writeFile('book/first.md', followRemedy(WEEK_1, importResults().stderr));
    expect(importResults().code).toBe(0);
    expect(run('chapters', '--book', 'book/first.md').stdout).toContain('3 of 3');
  });

  it('export warns of what the replaced page had, until the remedies are followed', () => {
    const exportOver = (old: string, text: string): string => {
      run('export', workspace.writeFile('week1.md', old), '-o', 'page.html', '--force');
      return run('export', workspace.writeFile('week1.md', text), '-o', 'page.html', '--force').stderr;
    };
    const edited = WEEK_1.replace('Quorms', 'Quorums').replace('retrun', 'return');
    const entries = exportOver(WEEK_1, edited).match(/(?<=renamed: \{ ).*(?= \})/g);
    expect(entries).toHaveLength(2);
    expect(exportOver(WEEK_1, CORRECTED_KEY)).toMatch(/"Size".*marked differently.*\n.*--regrade/);
    const correctedCommand = WEEK_1.replace('read x@c', 'read x@c level=serializable');
    expect(exportOver(WEEK_1, correctedCommand)).toMatch(
      /another version.*\n.*changes the right answer, add --regrade/,
    );
    expect(exportOver(WEEK_1, withFrontMatter(edited, `renamed: { ${entries.join(', ')} }`))).toBe('');
  });

  it("export gives the entry that keeps the page's answers after a title's capitals change", () => {
    const exportOver = (text: string): string => {
      run('export', workspace.writeFile('week1.md', WEEK_1), '-o', 'page.html', '--force');
      return run('export', workspace.writeFile('week1.md', text), '-o', 'page.html', '--force').stderr;
    };
    const edited = WEEK_1.replace('Quorms', 'QUORMS');
    const warning = exportOver(edited);
    expect(warning).toContain('renamed: { "file-week1-md/Quorms": "file-week1-md/QUORMS" }');
    expect(exportOver(followRemedy(edited, warning))).toBe('');
  });
});

describe('after an edit that draws another case', () => {
  const FAULTS = [
    '  - { text: c has crashed, commands: crash c, explanation: It refuses. }\n',
    '  - { text: c is partitioned, commands: partition c, explanation: It has no quorum. }\n',
  ];
  const lesson = (yaml: string) => `---\ntitle: Drawn\n---\n\n## One\n\n~~~exercise\nslug: qorum\n${yaml}~~~\n`;
  const DIAGNOSIS = lesson(
    `kind: diagnose\ntitle: Fault\nsetup: use etcd; set x old; settle\nquestion: What is the fault?\nfaults:\n${FAULTS.join('')}probes: read x@c level=serializable\n`,
  );
  const DRILL = lesson('kind: drill\nskill: smallest-quorum\n');
  const VARIED = lesson(
    'kind: predict\ntitle: Level\nvary: { level: [serializable, linearizable] }\nsetup: use etcd; set x old; settle; partition c\n' +
      'question: Does c answer?\ncommand: read x@c level=$level\nchoices:\n' +
      '  - { text: it answers, outcome: ok, rule: It reads its own replica. }\n  - { text: it times out, outcome: unknown, rule: It needs a quorum. }\n',
  );
  const renamed = (text: string) => withFrontMatter(text.replace('qorum', 'quorum'), 'renamed: { qorum: quorum }');

  it.each([
    ['a renamed drill', DRILL, renamed(DRILL), ['3', '4']],
    ['swapped faults', DIAGNOSIS, DIAGNOSIS.replace(FAULTS.join(''), FAULTS.toReversed().join('')), ['1', '2']],
    ['swapped values', VARIED, VARIED.replace('serializable, linearizable', 'linearizable, serializable'), ['1', '2']],
  ])('the marks of %s stay, even with --regrade', async (_, before, after, [first, second]) => {
    const { chapters } = prepareBook({ chapters: [parse(before)], problems: [] }, openSession);
    for (const [name, line] of Object.entries({ ana: first, ben: second })) {
      const progress = await answerAll(chapters, [line]);
      workspace.writeFile(`class/${name}.json`, formatExport(progress, { title: 'Drawn', chapters }, name));
    }
    const { marks } = reportAfter(before);
    expect(Object.values(marks).flat().toSorted()).toEqual(['right', 'wrong']);

    for (const options of [[], ['--regrade']]) {
      const edited = reportAfter(after, ...options);
      expect(edited.marks).toEqual(marks);
      expect(edited.stderr).toContain('another case was drawn, and keep their marks');
      expect(edited.stderr).not.toContain('--regrade');
    }
  });

  it('--regrade warns once if it changes marks on a question with vary:, because only: may be the cause', async () => {
    const drawing = (value: string) =>
      lesson(
        `kind: predict\ntitle: Value\nvary: { value: [old, new] }\nonly: expect x@a = ${value}\nsetup: set x $value; settle\n` +
          'question: What is x?\ncommand: read x\nchoices: [{ value: old }, { value: new }]\n',
      );
    const { chapters } = prepareBook({ chapters: [parse(drawing('old'))], problems: [] }, openSession);
    const progress = await answerAll(chapters, ['old']);
    for (const name of ['ana', 'ben'])
      workspace.writeFile(`class/${name}.json`, formatExport(progress, { title: 'Drawn', chapters }, name));

    const { stderr } = reportAfter(drawing('new'), '--regrade');
    expect(stderr).toMatch(/"Value".* wrong if you edited only:.*\n.*put the old only: back/);
    expect(messagesIn(stderr)).toBe(1);
    expect(reportAfter(drawing('old'), '--regrade')).toEqual({ ...QUIET, marks: { ana: ['right'], ben: ['right'] } });
  });
});

describe('after an edit to a folder', () => {
  const chapter = (title: string, body: string) => `---\ntitle: ${title}\n---\n\n${body}`;
  const FILES = {
    'book/01-a.md': chapter('A', GUESS),
    'book/02-b.md': chapter('B', QUIZ),
    'book/03-c.md': chapter('C', ESSAY),
  };
  const students = Object.fromEntries(
    Object.entries(STUDENTS).map(([name, [a, b, c]]) => [name, [a, 'next chapter', b, 'next chapter', c]]),
  );

  it("a renamed chapter's answers are named, and renamed: restores them", async () => {
    await handOut(FILES, students);
    expect(report('book')).toEqual(QUIET);
    renameSync(join(workspace.path, 'book/02-b.md'), join(workspace.path, 'book/02-majority.md'));
    const { marks, stderr } = report('book');
    expect([marks.ana.length, messagesIn(stderr)]).toEqual([2, 1]);
    expect(stderr).toContain('front matter of 02-majority.md');
    workspace.writeFile('book/02-majority.md', followRemedy(FILES['book/02-b.md'], stderr));
    expect(report('book')).toEqual(QUIET);
  });

  it('new titles for most chapters are named by export, and renamed: keeps the results', async () => {
    await handOut(FILES, students);
    run('export', 'book', '-o', 'page.html');
    const retitled = Object.entries(FILES).map(([file, text]) => [file, text.replace('title: ', 'title: Part ')]);
    for (const [file, text] of retitled) workspace.writeFile(file, text);
    const messages = run('export', 'book', '-o', 'page.html', '--force').stderr.split('cap-tutor: ').slice(1);
    expect(report('book').code).toBe(2);
    for (const [i, [file, text]] of retitled.entries()) workspace.writeFile(file, followRemedy(text, messages[i]));
    expect(report('book')).toEqual(QUIET);
  });

  it('export accepts a new first chapter, and says that a renamed folder needs its old name', () => {
    for (const [file, text] of Object.entries(FILES)) workspace.writeFile(file, text);
    const exportFolder = (folder: string) => run('export', folder, '-o', 'page.html', '--force').stderr;
    exportFolder('book');
    workspace.writeFile('book/00-intro.md', chapter('Intro', 'Welcome.'));
    expect(exportFolder('book')).toBe('');
    const page = readFileSync(join(workspace.path, 'page.html'));

    renameSync(join(workspace.path, 'book'), join(workspace.path, 'course'));
    expect(exportFolder('course')).toMatch(/was "book", but this is "course"\n.*give the folder its old name/);
    renameSync(join(workspace.path, 'course'), join(workspace.path, 'book'));
    workspace.writeFile('page.html', page);
    expect(exportFolder('book')).toBe('');
  });
});

describe('author check', () => {
  const check = (text: string, file = 'week1.md', ...options: string[]) =>
    run('author', 'check', workspace.writeFile(file, text), ...options);
  const adviceOn = (stdout: string, words: string) =>
    stdout.split('\n').filter((line) => line.includes('advice:') && line.includes(words));

  it('advises on like guesses until they are named', () => {
    const text = `# Like\n\n${GUESS}\n${GUESS.replace('Isolated', 'Again')}`;
    const { stdout, code } = check(text);
    expect([adviceOn(stdout, 'only its position').length, code]).toEqual([2, 0]);
    const names = stdout.match(/name=[\w-]+/g);
    expect(
      adviceOn(check(text.replaceAll('~~~cap', () => `~~~cap ${names.shift()}`)).stdout, 'only its position'),
    ).toEqual([]);
  });

  it('advises on a file name that gives no slug, until there is one', () => {
    expect(adviceOn(check(WEEK_1, 'Übung 1.md').stdout, 'no slug of its own')).toHaveLength(1);
    expect(adviceOn(check(withFrontMatter(WEEK_1, 'slug: first'), 'Übung 1.md').stdout, 'no slug')).toEqual([]);
  });

  it('gives advice at the line of each renamed: entry or # that does not do what it seems to', () => {
    const front = [
      'title: T\nslug: t\nminutes: 2\nsummary: S\nrenamed:',
      '  older: old\n  old: size\n  "x/Old": "t/T"',
      '  lost: nowhere\n  list: [a]\n  why: size\n  "x/Other": "t/Copy"\n  Old title: t/T',
    ];
    const essay = ESSAY.replace('refuse?', 'refuse order #17?').replace('slug: why', 'slug: why # stays');
    const text = `---\n${front.join('\n')}\n---\n\n${QUIZ}\n${essay}`;
    const cutLine = text.split('\n').findIndex((line) => line.includes('#17')) + 1;
    const lenient = check(text, '01-t.md');
    expect(lenient.code).toBe(0);
    for (const { stdout } of [lenient, check(text, '01-t.md', '--strict')]) {
      const linesOf = (words: string) => adviceOn(stdout, words).map((line) => Number(line.split(':')[1]));
      expect(linesOf('renamed:')).toEqual([10, 11, 12, 13, 14]);
      expect(linesOf('starts a YAML comment')).toEqual([cutLine]);
    }
  });

  it('ignores a renamed: that is no mapping, with advice', () => {
    const { stdout, code } = check(withFrontMatter(WEEK_1, 'renamed: 2026-01-01'));
    expect([adviceOn(stdout, 'week1.md:3:').length, code]).toEqual([1, 0]);
  });
});
