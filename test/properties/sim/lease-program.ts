import type { OpId } from '../../../src/core/ids.ts';
import { clientTimers, createClientLibrary } from '../../../src/protocols/client-library.ts';
import type { Process } from '../../../src/sim/process.ts';
import { type Program, timerKinds } from '../../../src/sim/program.ts';

/**
 * A minimal system for simulator tests: a keeper on machine 0 grants leases, and a worker on every
 * other machine keeps renewing one.
 */
interface Config {
  readonly leaseUs: number;
}

type ToKeeper = { readonly kind: 'renew'; readonly worker: number } | { readonly kind: 'holders' };
type FromKeeper = { readonly kind: 'renewed' } | { readonly kind: 'held'; readonly by: readonly number[] };

interface Keeper {
  /** The time of each worker's last renewal. */
  readonly renewedUs: Map<number, number>;
}

const keeperTimers = timerKinds({ look: 'background' });
const workerTimers = timerKinds({ renew: 'background' });

const keeper: Process<Keeper, never, ToKeeper | FromKeeper, Config> = {
  boot(_env, effects) {
    effects.timer(keeperTimers.look, 0, 1_000_000, 1_000_000);
    return { renewedUs: new Map() };
  },
  onCall(env, memory, effects, call, message) {
    if (message.kind === 'renew') {
      memory.renewedUs.set(message.worker, env.activeUs());
      effects.reply(call, { kind: 'renewed' });
    } else effects.reply(call, { kind: 'held', by: [...memory.renewedUs.keys()].sort() });
  },
  onTimer(env, memory, effects, kind) {
    effects.timer(kind, 0, 1_000_000, 1_000_000);
    for (const [worker, renewedUs] of memory.renewedUs)
      if (env.activeUs() - renewedUs > env.config.leaseUs) memory.renewedUs.delete(worker);
  },
};

interface Worker {
  /** The renewal in progress. */
  call: OpId | undefined;
}

const worker: Process<Worker, never, never, Config> = {
  boot(env, effects) {
    effects.timer(workerTimers.renew, 0, 0, env.config.leaseUs / 3);
    return { call: undefined };
  },
  onCall() {},
  onResponse(_env, memory) {
    memory.call = undefined;
  },
  onClose(_env, memory) {
    memory.call = undefined;
  },
  onTimer(env, memory, effects, kind) {
    effects.timer(kind, 0, env.config.leaseUs / 3, env.config.leaseUs / 3);
    if (memory.call !== undefined) return;
    const [at] = env.machinesRunning('keeper') as [number];
    memory.call = effects.call(
      'keeper',
      at,
      { kind: 'renew', worker: env.self },
      { dialUs: 1_000_000, silenceUs: 5_000_000 },
    );
  },
};

const client = createClientLibrary<object, FromKeeper, Config, null>({
  server: 'keeper',
  callTimeouts: { dialUs: 1_000_000 },
  session: () => null,
  timeoutUs: () => 3_000_000,
  isRetryable: () => true,
  errorText: (reason) => reason,
  message: () => ({ kind: 'holders' }),
  handleReply: (reply) => (reply.kind === 'held' ? { status: 'ok', value: reply.by.join(' ') } : undefined),
});

export const leaseProgram: Program = {
  processes: [
    { name: 'keeper', process: keeper, timers: keeperTimers, runsOn: (machine) => machine === 0 },
    { name: 'worker', process: worker, timers: workerTimers, runsOn: (machine) => machine !== 0 },
  ],
  client: { name: 'client', process: client, timers: clientTimers },
  periodUs: 10_000_000,
  describe: (message) => (message as ToKeeper | FromKeeper).kind,
};
