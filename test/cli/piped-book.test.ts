import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { listCoursePlaces } from '../../src/book/short-course.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { WEEK_1 } from '../harness/edited-lesson.ts';
import { TemporaryHome } from '../harness/terminal.ts';

let workspace: CliWorkspace;
let home: TemporaryHome;
beforeEach(() => {
  workspace = new CliWorkspace();
  home = new TemporaryHome();
});
afterEach(() => {
  workspace.remove();
  home.remove();
});

const run = (line: string, input: string = '') => workspace.run(line.split(' ').filter(Boolean), input, home.env);
const withoutFrontMatter = (text: string): string => text.replace(/^---\n.*?\n---\n\n/s, '');

describe('without a full-screen terminal, learn', () => {
  it.each([
    ['learn one-seat', '1'],
    ['learn 1.3', '1 --scene 1.3'],
    ['learn two-receipts', '1 --scene 1.3'],
    ['learn week1.md', 'week1.md'],
    ['learn full --book week1.md', 'week1.md'],
    ['learn why --book book', 'book/02-b.md --scene essay'],
    ['levels 3', 'levels --scene stale-read'],
    ['levels', 'levels'],
  ])('prints `%s` as `export %s` does, and stores nothing', (line, source) => {
    mkdirSync(join(workspace.path, 'book'));
    workspace.writeFile('book/01-a.md', '# A\n\nText.\n');
    for (const file of ['week1.md', 'book/02-b.md']) workspace.writeFile(file, WEEK_1);
    const exported = run(`export ${source} --answers inline -o -`);
    expect([exported.code, exported.stderr]).toEqual([0, '']);
    expect(exported.stdout).toMatch(/^(---|# )/);
    expect(run(line)).toEqual({ code: 0, stderr: '', stdout: withoutFrontMatter(exported.stdout) });
    expect([existsSync(home.stateFolder), existsSync(join(workspace.path, '-'))]).toEqual([false, false]);
  });

  it("prints the short course's sections", () => {
    const { stdout, code } = run('learn short');
    const sections = stdout.match(/^(#{2,3} \d+\.\d+ |# \d+\. )/gm);
    expect([code, stdout.includes(' 1.3 '), stdout.includes('## 2.4 ')]).toEqual([0, true, false]);
    expect(sections.length).toBeGreaterThanOrEqual(listCoursePlaces().length);
    expect(sections.length).toBeLessThanOrEqual(listCoursePlaces().length + 7);
  });

  it('prints the contents, and commands that work', () => {
    const { stdout, code } = run('learn');
    expect([code, stdout.match(/^\d+\. /gm).length]).toEqual([0, 12]);
    expect(stdout).toContain('`cap-tutor learn 1` prints a chapter');
    expect(run('', /echo "(.*)" \|/.exec(stdout)[1])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('majority'),
    });
  });

  it('obeys --ascii', () => {
    const { stdout } = run('--ascii learn 1.3');
    expect(stdout).toContain('use cassandra');
    expect(stdout).toMatch(/^[\n -~]+$/);
  });

  it.each([
    ['learn 1.33', 'did you mean 1.3?'],
    ['learn 01-seat', 'did you mean 01-cap-theorem?'],
    ['learn 04-saved', 'did you mean 04-replication?'],
    ['learn 99-seat', 'lists the chapters'],
    ['levels 99', 'there is no level'],
    ['learn short --book split', 'no short course'],
  ])('refuses `%s`', (line, message) => {
    expect(run(line)).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  });

  it('ends quietly when the pipe closes', async () => {
    const program = workspace.start(['learn', '1.3']);
    program.closeStdout();
    expect(await program.ended).toMatchObject({ code: 0, stderr: '' });
  });
});

describe('bare cap-tutor', () => {
  it.each(['set x apple\nread x', 'set x 1; expect unknown\n', 'raed x\nset x 1\n'])(
    'runs %j as repl does',
    (input) => {
      const [bare, repl] = [run('', input), run('repl', input)];
      expect([bare.stdout, bare.code]).toEqual([repl.stdout, repl.code]);
      expect(bare.stdout).toContain('✓');
      expect(bare.stderr.endsWith(repl.stderr)).toBe(true);
    },
  );

  it('says what it does before any input arrives', async () => {
    const program = workspace.start([]);
    await expect
      .poll(() => program.stderr, { timeout: 60_000 })
      .toMatch(/standard input.*`quit`.*`cap-tutor learn 1`/s);
    program.write('set x 1\n');
    await program.waitForOutput('✓ ok');
    program.write('quit\n');
    expect((await program.ended).code).toBe(0);
  });

  it('prints the contents for empty input, or with --book', () => {
    expect(run('')).toMatchObject({ code: 0, stdout: run('learn').stdout });
    expect(run('--book split', 'set x 1')).toEqual(run('--book split learn'));
    expect(run('--book split').stdout).toContain('`cap-tutor --book split learn 1`');
  });
});
