import { expect, test, vi } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { runHuntTask } from '../../src/commands/hunt/offloaded-task.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { HuntOffload } from '../../src/session/hunt-offload.ts';
import type { SessionOptions } from '../../src/session/types.ts';
import { loadSystems } from '../../src/systems/index.ts';

await loadSystems('redis');

const start = (script: string, options: SessionOptions) =>
  runLines(openSession(options), [parseGeneratedCommand(script)]);
const lastReply = (script: string, options: SessionOptions = {}) =>
  runToCompletion(start(script, options)).at(-1)?.reply;

const FINDS = 'use redis; hunt stale read ops=6 seed=2 runs=50';
const FINDS_NOTHING = 'use etcd p q r; hunt two leaders runs=2 ops=3 time=2s';

test.each([
  [FINDS, true],
  [FINDS_NOTHING, false],
])('an offloaded hunt gives the same reply: %s', (script, found) => {
  const stop = vi.fn();
  const offloadHunt: HuntOffload = (task) => {
    const statuses = runHuntTask(structuredClone(task));
    return { poll: () => structuredClone(statuses.next().value ?? expect.unreachable()), stop };
  };
  const reply = lastReply(script, { offloadHunt });
  expect(reply).toEqual(lastReply(script));
  expect(reply?.rows[0]?.script !== undefined).toBe(found);
  expect(stop).toHaveBeenCalledOnce();
});

test('the session hunts by itself if the other thread is unavailable', () => {
  const offloadHunt: HuntOffload = () => ({ poll: () => ({ state: 'unavailable' }), stop: vi.fn() });
  expect(lastReply(FINDS_NOTHING, { offloadHunt })).toEqual(lastReply(FINDS_NOTHING));
});

test('an offloaded hunt reports progress, and stops when cancelled', () => {
  const stop = vi.fn();
  const task = start('hunt two leaders', {
    offloadHunt: () => ({ poll: () => ({ state: 'running', progressText: '7 runs' }), stop }),
  });
  expect(task.next().value).toMatchObject({ progressText: '7 runs' });
  expect(stop).not.toHaveBeenCalled();
  task.return([]);
  expect(stop).toHaveBeenCalledOnce();
});

test('an invalid hunt is rejected without starting a thread', () => {
  const offloadHunt = vi.fn();
  expect(lastReply('use etcd a; hunt two leaders', { offloadHunt })?.problem?.what).toContain('single-node');
  expect(offloadHunt).not.toHaveBeenCalled();
});
