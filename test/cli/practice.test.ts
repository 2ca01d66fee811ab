import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { startCapTutor, TestTerminal } from '../harness/terminal.ts';

let workspace: CliWorkspace;
beforeEach(() => {
  workspace = new CliWorkspace();
});
afterEach(() => {
  TestTerminal.killAll();
  workspace.remove();
});

const progressFile = (): string => join(workspace.home.stateFolder, 'progress.json');
const run = (...args: string[]) => workspace.run(args);
const rowsOf = ({ stdout }) => stdout.trimEnd().split('\n').map(JSON.parse);

describe('practice --json', () => {
  it('lists a row per skill', () => {
    for (const row of rowsOf(run('practice', '--list', '--json'))) {
      expect(Object.keys(row)).toEqual(['skill', 'title', 'section', 'source']);
      expect(row.section).toMatch(/^\d+(\.\d+)?$/);
    }
  });

  it('prints the same bytes for the same seed, and touches no progress', () => {
    const questions = (seed: string) => run('practice', '3', '--json', '--seed', seed, '--count', '12');
    const first = questions('7');
    expect(rowsOf(first)).toHaveLength(12);
    expect(questions('7').stdout).toBe(first.stdout);
    expect(questions('8').stdout).not.toBe(first.stdout);
    expect(existsSync(workspace.home.stateFolder)).toBe(false);
  });

  it.each([
    [['--json', '--count', '0'], /--count: expected a number from 1/],
    [['--json', '--seed', 'x'], /--seed: "x" is not a whole number/],
    [['--json', 'qourum'], /nothing to practise for "qourum".*did you mean/s],
    [[], /needs an interactive terminal; `cap-tutor practice --json`/],
  ])('refuses %j', (args, message) => {
    expect(run('practice', ...args)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringMatching(message) });
  });
});

describe('practice in a terminal', () => {
  async function answerOnce(): Promise<TestTerminal> {
    const term = startCapTutor(['practice', 'quorum-read', '--seed', '1'], workspace.home, { cols: 80, rows: 24 });
    await term.waitForText('your guess');
    term.send('1\r');
    await term.waitForText('learn opens');
    return term;
  }

  async function quit(term: TestTerminal): Promise<string> {
    term.send('quit\r');
    expect((await term.waitForExit()).code).toBe(0);
    return term.screen();
  }

  it('saves each answer but no bookmark, and progress shows the result', async () => {
    expect(await quit(await answerOnce())).toContain('Practice results saved.');
    expect(Object.keys(JSON.parse(readFileSync(progressFile(), 'utf8')))).toEqual(['version', 'chapters', 'practice']);
    expect(run('progress').stdout).toMatch(/Read and write quorums +(learning|weak) +tomorrow/);
  });

  it('goes on, and does not claim to have saved, if the file cannot be written', async () => {
    mkdirSync(dirname(workspace.home.stateFolder), { recursive: true });
    writeFileSync(workspace.home.stateFolder, 'not a folder');
    expect(await quit(await answerOnce())).toContain('Your progress could not be saved.');
  });
});

describe('a design template', () => {
  const lessonWithGoal = (goal: string): string => `## Levels

~~~exercise
kind: design
slug: level
title: Choose a level
vary: { down: [c, b c] }
question: Which level works while $down is down?
choose: { write: [quorum, all] }
incidents:
  - text: a write works
    run: use cassandra; crash $down; set x 1 level=$write
    goal: ${goal}
~~~
`;

  it.each([
    ['expect ok', 'no choice meets every requirement'],
    ['expect not ok', 'every choice is right'],
  ])('with the goal "%s" fails author check with file and line', (goal, message) => {
    workspace.writeFile('lesson.md', lessonWithGoal(goal));
    const { code, stdout, stderr } = run('author', 'check', 'lesson.md');
    expect((stdout + stderr).replace(/\s+/g, ' ')).toMatch(
      new RegExp(`lesson\\.md:[34]\\b.*with down="b c": ${message}`),
    );
    expect(code).toBe(1);
  });
});
