import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const BIN = fileURLToPath(new URL('../../bin/cap-tutor.js', import.meta.url));

/** 100 enqueues, two of them of the same value, and then 100 dequeues. Neighbours overlap. */
function queueHistory(): string {
  let seed = 1;
  const jitter = (): number => {
    seed = (seed * 48271) % 2147483647;
    return Math.floor((seed / 2147483647) * 24);
  };
  const operations = Array.from({ length: 200 }, (_, i) => ({
    process: i % 5,
    f: i < 100 ? 'enqueue' : 'dequeue',
    value: (i % 100) % 99,
    call: 100 + i * 10 - jitter(),
    return: 101 + i * 10 + jitter(),
  }));
  return operations.map((operation) => JSON.stringify(operation)).join('\n');
}

it('gives up on a hard queue at the memory limit, without filling the heap', { timeout: 600_000 }, () => {
  const { stdout, stderr, status } = spawnSync(process.execPath, ['--max-old-space-size=256', BIN, 'check', '-'], {
    input: queueHistory(),
    encoding: 'utf8',
  });
  expect(stdout).toContain(
    'the search reached its memory limit (900 MB at this step budget)\nraise the budget with --steps\n',
  );
  expect([stderr, status]).toEqual(['', 3]);
});
