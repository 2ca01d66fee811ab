import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { WorkerPool } from '../../src/frontends/hunt/worker-pool.ts';
import { RunResultCollector } from '../../src/hunt/result-collector.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lacksPosix } from '../harness/platform.ts';
import { createHunt } from './helpers.ts';

const place = new CliWorkspace();
afterAll(() => place.remove());

const hunt = (...args: readonly string[]) => place.run(['hunt', ...args]);

describe('cap-tutor hunt', () => {
  it('prints the same counterexample for any number of jobs', () => {
    const args = ['not linearizable', '--system', 'etcd bug=skip-log-check', '--runs', '600'];
    const one = hunt(...args, '--jobs', '1');
    expect(one).toMatchObject({ stderr: '', code: 1 });
    expect(hunt(...args, '--jobs', '2')).toEqual(one);
    // The output is a runnable script whose expectation confirms the violation.
    place.writeFile('found.cap', one.stdout);
    const replay = place.run(['run', '--json', 'found.cap']);
    const rows = replay.stdout.trimEnd().split('\n');
    expect(replay.code).toBe(0);
    expect(rows.at(-2)).toContain('"expected":"check linearizable violated"');
    expect(rows.at(-1)).toContain('"expectations":{"held":1,"failed":0}');
  });

  it('prints the same summary for any number of jobs when it reaches the run or event limit', () => {
    for (const bound of [
      ['--runs', '20'],
      ['--events', '4000'],
    ]) {
      const one = hunt('two leaders', ...bound, '--jobs', '1');
      expect(one).toMatchObject({ stderr: '', code: 0 });
      expect(one.stdout).toContain('that is not a proof');
      expect(hunt('two leaders', ...bound, '--jobs', '2')).toEqual(one);
    }
  });

  it('supports -o and --json', () => {
    const args = ['stale read', '--system', 'etcd bug=local-read', '--nodes', '3', '--faults', 'network'];
    const text = hunt(...args, '-o', 'stale.cap');
    expect(text.stdout).toContain('cap-tutor run stale.cap');
    const script = readFileSync(join(place.path, 'stale.cap'), 'utf8');
    expect(text.stdout).toContain(script);
    expect(place.run(['run', 'stale.cap']).stdout).toContain('✓ stale');
    const object = JSON.parse(hunt(...args, '--json').stdout) as { readonly script: readonly string[] };
    expect(object).toMatchObject({ hunt: 'stale read', system: 'etcd', seed: 1, found: true, format: 1 });
    expect(script).toContain(object.script.join('\n'));
    // An unwritable path is reported before the search starts.
    expect(hunt(...args, '-o', 'no/such/place.cap')).toMatchObject({ stdout: '', code: 2 });
  });

  it.skipIf(lacksPosix).each([['SIGINT', 130] as const, ['SIGTERM', 143] as const])(
    'reports the completed runs when stopped by %s',
    async (signal, code) => {
      const running = place.start(['hunt', 'two leaders', '--runs', '1000000000', '--jobs', '2']);
      await running.waitForOutput('# hunting');
      running.kill(signal);
      const ended = await running.ended;
      expect(ended.code).toBe(code);
      expect(ended.stdout).toMatch(
        /# stopped( before the first run finished|: [\d,]+ runs? did not produce two leaders)/,
      );
    },
  );

  it.each([
    [['stale read', '--runs', '0'], /--runs: "0"/],
    [['stale read', '--jobs', '99'], /from 1 to 64/],
    [['stale read', '--faults', 'crsh'], /did you mean crash/],
    [['two leaders', '--system', 'cassandra'], /has no leader/],
    [['stale read', '--format', 'xml'], /unknown option/],
    [[], /missing required argument/],
  ])('rejects %j', (args, message) => {
    const { stdout, stderr, code } = hunt(...args);
    expect({ stdout, code }).toEqual({ stdout: '', code: 2 });
    expect(stderr).toMatch(message);
  });

  it('rejects hunt-worker outside a worker thread', () => {
    expect(place.run(['hunt-worker'])).toMatchObject({ stdout: '', code: 2 });
  });
});

describe('a failing worker thread', () => {
  /** A fake worker that accepts a batch, records a run number and then executes `ending`. */
  const entry = (ending: string) => ({
    file: new URL(
      `data:text/javascript,${encodeURIComponent(
        `import { parentPort, workerData } from 'node:worker_threads';
         parentPort.on('message', ({ from }) => { Atomics.store(workerData.currentRuns, workerData.index, from + 3); ${ending} });
         parentPort.postMessage({ from: -1, results: [] });`,
      )}`,
    ),
    argv: [],
  });

  it.each([
    ['process.exit(9)', /exited unexpectedly \(9\)/],
    ['throw new Error("out of luck")', /out of luck/],
  ])('is reported as an internal error with its run number: %s', async (ending, message) => {
    const request = { property: 'two leaders', cluster: 'etcd', bounds: {} };
    const one = createHunt(request.property, request.cluster);
    const results = new RunResultCollector(one.bounds);
    await new WorkerPool(one, results, 1).run({ request }, entry(ending));
    expect(results.end).toMatchObject({ kind: 'broken', at: 4, error: expect.stringMatching(message) });
  });

  // If stopping blocks, only the timeout can fail this test.
  it('does not block stopping the hunt if it hangs', { timeout: 30_000 }, async () => {
    const request = { property: 'two leaders', cluster: 'etcd', bounds: {} };
    const one = createHunt(request.property, request.cluster);
    const pool = new WorkerPool(one, new RunResultCollector(one.bounds), 1);
    const channel = new BroadcastChannel('at work');
    const started = new Promise((resolve) => channel.addEventListener('message', resolve, { once: true }));
    const finished = pool.run({ request }, entry('new BroadcastChannel("at work").postMessage(from); for (;;);'));
    await started;
    channel.close();
    pool.stop();
    await expect(finished).resolves.toBeUndefined();
  });
});
