import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';
import { keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

const workspace = new CliWorkspace();
let home: TemporaryHome;
beforeEach(() => {
  home = new TemporaryHome();
});
afterEach(() => {
  TestTerminal.killAll();
  home.remove();
});
afterAll(() => workspace.remove());

const PROGRESS = /time [^\n]*, \d+ events;? +Ctrl-C (cancels|stops)/;

describe.each([
  'use etcd; drift b 1000x; slow c 2m; set x 1; settle',
  'use kubernetes; apply web replicas=2; wait 10s; partition n1 n2; kubectl delete pod web-1; wait 10d',
])('%s shows progress and stops on Ctrl-C', (line) => {
  it.each([
    ['repl', 'etcd 0 s> '],
    ['learn', 'Enter'],
  ])('in %s', async (command, prompt) => {
    const term = startCapTutor([command], home, { cols: 80, rows: 24 });
    await term.waitForText(prompt);
    term.send(line);
    await term.waitForText(line.slice(-10));
    term.send(keys.enter);
    await term.waitUntil((screen) => PROGRESS.test(screen));
    term.send(keys.ctrl('c'));
    await term.waitUntil((screen) => /interrupted .*undone/s.test(screen));
    expect(term.exited).toBeUndefined();
  });

  it.skipIf(lacksPosix)('in run', async () => {
    const term = startCapTutor(['run', `${workspace.path}/${workspace.writeFile('long.cap', line)}`], home, {
      cols: 120,
      rows: 30,
    });
    await term.waitUntil((screen) => PROGRESS.test(screen));
    term.send(keys.ctrl('c'));
    expect(await term.waitForExit()).toMatchObject({ code: 130 });
  });
});

describe("a lesson's own slow line shows progress and stops on Ctrl-C", () => {
  const SLOW_LINE = 'use etcd; drift b 1000x; slow c 2m; set x 1; settle';
  const lessonWith = (fence: string): string => `# Talk\n\n## Slow\n\nText.\n\n\`\`\`${fence}\n\`\`\`\n`;
  const pathOf = (name: string, text: string): string => `${workspace.path}/${workspace.writeFile(name, text)}`;
  const example = (): string => pathOf('slow.md', lessonWith(`cap\n${SLOW_LINE}`));

  async function interrupt(args: readonly string[], progress: RegExp): Promise<void> {
    const term = startCapTutor(args, home, { cols: 80, rows: 24 });
    await term.waitUntil((screen) => progress.test(screen));
    term.send(keys.ctrl('c'));
    const { code, signal } = await term.waitForExit();
    expect(signal ? 128 + signal : code).toBe(130);
  }

  const AT_LINE = /slow\.md: line 8, time [^\n]*, \d+ events; Ctrl-C stops/;

  it.skipIf(lacksPosix).each(['html', 'md', 'cast', 'svg'])(
    'in an export to .%s, which writes nothing',
    async (format) => {
      const output = `${workspace.path}/out.${format}`;
      await interrupt(['export', example(), '-o', output], AT_LINE);
      expect(existsSync(output)).toBe(false);
    },
  );

  it.skipIf(lacksPosix).each(['verify', 'author check'])('in %s', (command) =>
    interrupt([...command.split(' '), example()], AT_LINE),
  );

  it.skipIf(lacksPosix)('in compare', () =>
    interrupt(['compare', pathOf('slow.cap', SLOW_LINE), '--systems', 'etcd,riak'], PROGRESS),
  );

  it.skipIf(lacksPosix).each(['present', 'learn', 'verify'])(
    'while %s prepares an exercise with variants',
    (command) => {
      const values = Array.from({ length: 500 }, (_, i) => i).join(', ');
      const exercise = [
        'exercise\nkind: predict\nslug: slow\ntitle: Slow',
        `vary: { v: [${values}] }`,
        'setup: use etcd; drift b 1000x; set x $v; wait 30s',
        'only: expect fail\nquestion: What is read?\ncommand: read x',
        'choices: [{ outcome: ok, rule: It works. }, { outcome: fail, rule: It fails. }]',
      ];
      return interrupt([command, pathOf('variants.md', lessonWith(exercise.join('\n')))], PROGRESS);
    },
  );

  it.each([
    ['present', keys.right],
    ['learn', keys.enter],
  ])('in %s', async (command, next) => {
    const term = startCapTutor([command, example()], home, { cols: 80, rows: 24 });
    await term.waitForText('Text.');
    term.send(next);
    await term.waitUntil((screen) => /time [^\n]*, \d+ events +Ctrl-C twice quits/.test(screen));
    term.send(keys.ctrl('c'));
    await term.waitForText('Press Ctrl-C again');
    term.send(keys.ctrl('c'));
    expect(await term.waitForExit()).toMatchObject({ code: 0 });
  });
});
