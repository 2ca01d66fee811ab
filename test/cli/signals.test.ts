import { afterAll, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';
import { keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';

const workspace = new CliWorkspace();
afterAll(() => {
  TestTerminal.killAll();
  workspace.remove();
});

// Such slow nodes hold elections forever, and message loss makes every round different. The
// simulator cannot skip idle time, so the wait outlasts any test.
const endlessScript = 'set x 1\nslow b 3s; slow c 3s; loss a b 50%\nwait 9000d\nset x 2\n';

describe('signals', () => {
  it.skipIf(lacksPosix).each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const)('%s cancels the running command and exits with %d', async (signal, code) => {
    workspace.writeFile('long.cap', endlessScript);
    const child = workspace.start(['run', 'long.cap', '--json']);
    await child.waitForOutput('"n":4');
    child.kill(signal);
    const result = await child.ended;
    expect(result.code).toBe(code);
    expect(result.stderr).toBe('cap-tutor: interrupted; the command on long.cap:3 was cancelled: wait 9000d\n');
    expect(result.stdout).not.toContain('"n":5');
    expect(result.stdout).not.toContain('summary');
  });

  it.skipIf(lacksPosix)('exits while waiting for input', async () => {
    const child = workspace.start(['run', '-', '--json']);
    child.write('set x 1\n');
    await child.waitForOutput('"n":1');
    child.kill('SIGINT');
    expect((await child.ended).code).toBe(130);
  });

  it.skipIf(lacksPosix)('ends an interrupted TAP report with a bail-out', async () => {
    workspace.writeFile('tap.cap', `expect no leader\n${endlessScript}`);
    const child = workspace.start(['run', 'tap.cap', '--format', 'tap']);
    await child.waitForOutput('not ok 1');
    child.kill('SIGTERM');
    expect(await child.ended).toMatchObject({ stdout: expect.stringMatching(/\nBail out! interrupted\n$/), code: 143 });
  });
});

// How far a script gets before the limit depends on the machine, so these tests do not assert it.
describe('--limit', () => {
  it('stops a script during a command and keeps earlier output', () => {
    workspace.writeFile('long.cap', endlessScript);
    const { stdout, stderr, code } = workspace.run(['run', 'long.cap', '--limit', '2s', '--json']);
    expect(stdout).toMatch(/^(\{"n":[1-4],.*\n)*\{"summary":true,.*"format":1,"limit":true\}\n$/);
    expect(stderr).toMatch(/^long\.cap:\d:\d+: the time limit of 2 s was reached; cancelled: .*\n {2}.*\n +\^+\n$/);
    expect(code).toBe(3);
    const tap = workspace.run(['run', 'long.cap', '--limit', '1s', '--format', 'tap']).stdout;
    expect(tap).toMatch(/\nnot ok 1 - long\.cap:\d .*\n[\s\S]* was reached; [\s\S]*\n1\.\.1\n$/);
  });

  it('stops a script that is waiting for input', async () => {
    const child = workspace.start(['run', '-', '--json', '--limit', '1s']);
    child.write('set x 1\n');
    const { stdout, code } = await child.ended;
    expect(stdout).toContain('"limit":true');
    expect(code).toBe(3);
  });

  it('is silent if not reached, and rejects an invalid duration', () => {
    const { stdout, code } = workspace.run(['run', '-', '--json', '--limit', '10m'], 'set x 1\n');
    expect([stdout.includes('limit'), code]).toEqual([false, 0]);
    expect(workspace.run(['run', '-', '--limit', 'soon']).stderr).toContain('--limit: "soon" is not a duration');
  });
});

describe('a long check', () => {
  it('shows progress and exits on Ctrl-C', async () => {
    // Forty concurrent additions have about 10^12 subset sums, none of which equals the value read.
    const adds = Array.from(
      { length: 40 },
      (_, p) => `{"process":${p},"f":"add","value":${2 ** (p + 1)},"call":${p + 1},"return":50}\n`,
    );
    workspace.writeFile(
      'sums.jsonl',
      `${adds.join('')}{"process":40,"f":"read","value":${2 ** 40 + 1},"call":51,"return":52}\n`,
    );
    const home = new TemporaryHome();
    const term = startCapTutor(['check', 'sums.jsonl', '--model', 'sequential'], home, { cwd: workspace.path });
    await term.waitUntil((screen) => /sequential: [1-9]\d* %/.test(screen));
    term.send(keys.ctrl('c'));
    expect((await term.waitForExit()).code).toBe(130);
    home.remove();
  });
});

describe('a closed pipe', () => {
  it('ends the program quietly', async () => {
    const child = workspace.start(['run', '-']);
    child.write('set x 1\n');
    await child.waitForOutput('ok');
    child.closeStdout();
    // Standard input stays open, so only the broken pipe can end the program.
    child.write('read x\n'.repeat(2000));
    expect(await child.ended).toMatchObject({ stderr: '', code: 141 });
  });

  const staleReads = Array.from({ length: 3000 }, (_, key) =>
    [1, null].map((value, i) =>
      JSON.stringify({ f: i ? 'read' : 'write', key, value, call: 2 * i, return: 2 * i + 1 }),
    ),
  );
  it.each([
    ['a script that would fail later', 141, ['run'], `set x 1\n${'read x\n'.repeat(3000)}expect 2\n`],
    ['a script that has failed', 1, ['run'], `set x 1; expect fail\n${'read x\n'.repeat(3000)}`],
    ['an invalid history', 1, ['check', '--json'], staleReads.flat().join('\n')],
    ['help', 0, ['run', '--help'], undefined],
    ['a list', 0, ['lab'], undefined],
  ])('ends %s with the exit code %i', async (_, code, args, input) => {
    const child = workspace.start(input === undefined ? args : [...args, workspace.writeFile('input', input)]);
    // Only a failure must come first. Any other script could reach its end while this process waits.
    if (args[0] === 'run' && code === 1) await child.waitForOutput('x=1');
    child.closeStdout();
    expect((await child.ended).code).toBe(code);
  });
});
