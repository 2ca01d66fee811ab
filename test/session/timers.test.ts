import { describe, expect, it } from 'vitest';
import { NO_OP } from '../../src/core/ids.ts';
import { setDiskLatency } from '../../src/sim/faults.ts';
import { LATENCIES } from '../../src/sim/network/network.ts';
import { timerKinds } from '../../src/sim/program.ts';
import { World } from '../../src/sim/world.ts';

const FLUSH_US = 100_000;
const TIMER_US = 500_000;
const BETWEEN_HANDLERS_US = 10_000;
const { alarm } = timerKinds({ alarm: 'once' });

/** Each argument lists the effects of one handler. They all run before the first flush ends. */
function countFirings(...handlers: readonly string[]): number {
  let firings = 0;
  const server = {
    boot: () => ({}),
    onCall(env, _state, effects, call, request) {
      env.disk.write(request);
      effects.reply(call, { status: 'ok' });
      for (const effect of request.split(' ')) {
        if (effect === 'flush') effects.flush();
        if (effect === 'set') effects.timer(alarm, 0, TIMER_US, TIMER_US);
        if (effect === 'cancel') effects.cancel(alarm, 0);
      }
    },
    onTimer: () => firings++,
  };
  const client = {
    boot: () => ({}),
    onCall: (_env, _state, effects, _op, { at, request }) => effects.call('server', at, request),
    onResponse: (_env, _state, effects, _call, outcome) => effects.reply(effects.op, outcome),
  };
  const program = {
    processes: [{ name: 'server', process: server }],
    client: { name: 'client', process: client },
    periodUs: 1_000_000,
  };

  const start = { leader: 0, cold: false };
  const world = World.start(program, { size: 1, seed: 1, latency: LATENCIES.lan, config: {}, start });
  const you = world.addClient(0);
  setDiskLatency(world, 0, FLUSH_US, 1);
  for (const [i, effects] of handlers.entries()) {
    world.call(i + 2, you, effects, 0, true);
    world.run(world.nowUs + BETWEEN_HANDLERS_US, NO_OP, 100);
  }
  world.run(world.nowUs + 10 * TIMER_US, NO_OP, 100);
  return firings;
}

describe('a cancellation that waits for a flush', () => {
  it.each([[['set', 'flush cancel']], [['set flush cancel']], [['flush set cancel']], [['flush set', 'flush cancel']]])(
    'removes a timer that was requested before it: %j',
    (handlers) => expect(countFirings(...handlers)).toBe(0),
  );

  it.each([
    [['flush cancel', 'set']],
    [['set', 'flush cancel', 'set']],
    [['flush cancel', 'flush set']],
    [['flush cancel set']],
  ])('spares a timer that was requested after it: %j', (handlers) => expect(countFirings(...handlers)).toBe(1));
});

it('a timer that waits for a flush is set even if it was cancelled meanwhile', () => {
  expect(countFirings('flush set', 'cancel')).toBe(1);
});
