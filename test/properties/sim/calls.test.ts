import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NO_MACHINE, NO_OP, type OpId } from '../../../src/core/ids.ts';
import { cloneWorld } from '../../../src/sim/clone-world.ts';
import {
  crashMachine,
  pauseMachine,
  powerOffMachine,
  restartMachine,
  resumeMachine,
  setNetworkRules,
  setProcessingDelay,
} from '../../../src/sim/faults.ts';
import { LATENCIES, roundTripDelayRules } from '../../../src/sim/network/network.ts';
import type { Effects, Process } from '../../../src/sim/process.ts';
import { World } from '../../../src/sim/world.ts';
import { propertyRuns } from '../../harness/run-counts.ts';
import { leaseProgram } from './lease-program.ts';

// Tests what the two ends of a call are told when it ends. Machine 0 calls machine 1, and the call times out after 5 s
// without contact.

const SECOND_US = 1_000_000;
const CALLER = 0;
const CALLEE = 1;
const TIMEOUTS = { silenceUs: 5 * SECOND_US };

/** For each call that a process knows of, the messages that it has received, and then why the call ended. */
type Logs = Map<OpId, string[]>;

const MESSAGES = ['first', 'more'];
/** In a log, marks the point at which the process itself ended the call. */
const OWN_CLOSE = 'done';
const isOpen = (log: readonly string[]): boolean => log.every((entry) => MESSAGES.includes(entry));

function record(logs: Logs, call: OpId, entry: unknown): void {
  logs.set(call, [...(logs.get(call) ?? []), entry as string]);
}

const recorder: Process<Logs, never, string, object> = {
  boot: () => new Map(),
  onCall: (_env, logs, _effects, call, message) => record(logs, call, message),
  onResponse: (_env, logs, _effects, call, message) => record(logs, call, message),
  onClose: (_env, logs, _effects, call, reason) => record(logs, call, reason),
};

const processOn = (world: World, machine: number) => world.machines[machine].process('recorder');
const logsOn = (world: World, machine: number): Logs => (processOn(world, machine).memory as Logs) ?? new Map();

/** Requests effects as a handler of the machine's process would, if that is running. */
function act(world: World, machine: number, action: (effects: Effects<string>, logs: Logs) => void): void {
  const process = processOn(world, machine);
  if (!process.up || process.machine.paused) return;
  const context = world.contextFor(process);
  action(context, logsOn(world, machine));
  context.leave();
}

/** The callee's id for a call is the caller's plus 1. */
const isKnownToKernel = (world: World, machine: number, call: OpId): boolean => world.calls.has(call - machine);

/** Acts on each open call. One that has timed out is left alone, because its `onClose` may be on its way. */
function actOnCalls(world: World, machine: number, action: 'send' | 'reply' | 'close' | 'reset'): void {
  act(world, machine, (effects, logs) => {
    for (const [call, log] of logs) {
      if (!isOpen(log) || !isKnownToKernel(world, machine, call)) continue;
      if (action === 'send') effects.sendOnCall(call, 'more');
      else if (action === 'reply') effects.reply(call, 'reply');
      else effects[action](call);
      if (action !== 'send') record(logs, call, OWN_CLOSE);
    }
  });
}

const wait = (world: World, us: number): void => void world.run(world.nowUs + us, NO_OP, Number.POSITIVE_INFINITY);

const machineSteps = {
  send: (world: World, machine: number) => actOnCalls(world, machine, 'send'),
  close: (world: World, machine: number) => actOnCalls(world, machine, 'close'),
  reset: (world: World, machine: number) => actOnCalls(world, machine, 'reset'),
  pause(world: World, machine: number) {
    if (world.machines[machine].up) pauseMachine(world, machine, undefined, 1);
  },
  resume(world: World, machine: number) {
    if (world.machines[machine].paused) resumeMachine(world, machine, 1);
  },
  crash: (world: World, machine: number) => crashMachine(world, machine, 1),
  powerloss: (world: World, machine: number) => powerOffMachine(world, machine, 1),
  start(world: World, machine: number) {
    if (!world.machines[machine].up) restartMachine(world, machine, 1);
  },
  slow: (world: World, machine: number) => setProcessingDelay(world, machine, 8 * SECOND_US, 1),
  quick: (world: World, machine: number) => setProcessingDelay(world, machine, 0, 1),
};

type Step = (world: World) => void;

const steps: Record<string, Step> = {
  call: (world) =>
    act(world, CALLER, (effects, logs) => logs.set(effects.call('recorder', CALLEE, 'first', TIMEOUTS), [])),
  reply: (world) => actOnCalls(world, CALLEE, 'reply'),
  delay: (world) => setNetworkRules(world, roundTripDelayRules([CALLER, CALLEE], 20 * SECOND_US, 1), 1, []),
  cut: (world) => setNetworkRules(world, [{ kind: 'cut', from: CALLER, to: CALLEE, command: 1 }], 1, []),
  heal: (world) => setNetworkRules(world, [], 1, []),
};
for (const [name, step] of Object.entries(machineSteps)) {
  steps[`caller ${name}`] = (world) => step(world, CALLER);
  steps[`callee ${name}`] = (world) => step(world, CALLEE);
}
for (const seconds of [1, 3, 6, 11]) steps[`wait ${seconds}s`] = (world) => wait(world, seconds * SECOND_US);

function play(world: World, script: string): World {
  for (const name of script.split('; ')) steps[name](world);
  return world;
}

function start(script: string, seed = 1): World {
  const program = { ...leaseProgram, processes: [{ name: 'recorder', process: recorder }] };
  const options = { size: 2, seed, latency: LATENCIES.lan, config: {}, start: { leader: NO_MACHINE, cold: false } };
  return play(World.start(program, options), script);
}

/** Lets the faults take their course, repairs them, and runs until nothing is left to do. */
function finish(world: World): World {
  wait(world, 60 * SECOND_US);
  play(world, 'heal; caller resume; callee resume; caller start; callee start');
  wait(world, 600 * SECOND_US);
  return world;
}

describe('the callee of a call that ends while messages are on their way', () => {
  // With `delay`, a message takes 10 s. A pause of the caller starts the timeout, and stops no message.
  it.each([
    ['is told of an earlier timeout', 'delay; call; caller pause', 'first silent'],
    ['is told when it resumes', 'delay; call; callee pause', 'first silent'],
    ['is told after the message if it is slow', 'callee slow; delay; call; caller pause', 'first silent'],
    ['is told after a message that it was slow to handle', 'callee slow; call; caller pause', 'first silent'],
    ['gets the messages that arrived during its pause', 'callee pause; call; caller send', 'first more silent'],
    ['gets no message after the timeout', 'delay; call; wait 1s; caller send; caller pause', 'first silent'],
    ['gets no close after the timeout', 'delay; call; wait 1s; caller close; caller pause', 'first silent'],
    ['gets no message after its own close', 'call; wait 1s; caller send; callee close', 'first done'],
    ['gets no close after its own reply', 'call; wait 1s; caller close; reply', 'first done'],
    [
      'gets no message after it has refused the first',
      'callee crash; delay; call; wait 3s; caller send; wait 6s; wait 1s; callee start',
      undefined,
    ],
  ])('%s', (_name, script, expected) => {
    const [log] = logsOn(finish(start(script)), CALLEE).values();
    expect(log?.join(' ')).toBe(expected);
  });
});

it('no end keeps a forgotten call open, and a callee learns of the end once and last, despite faults', () => {
  const names = fc.oneof(
    { arbitrary: fc.constantFrom(...Object.keys(steps)), weight: 2 },
    { arbitrary: fc.constantFrom('call', 'caller send', 'delay', 'wait 3s', 'wait 6s'), weight: 1 },
  );
  const scripts = fc.array(names, { minLength: 1, maxLength: 25, size: 'max' }).map((list) => list.join('; '));
  fc.assert(
    fc.property(fc.nat(99), scripts, (seed, script) => {
      const world = start(script, seed);
      const clone = finish(cloneWorld(world));
      finish(world);

      for (const machine of [CALLER, CALLEE]) {
        expect(logsOn(clone, machine)).toEqual(logsOn(world, machine));
        for (const [call, log] of logsOn(world, machine)) {
          if (isOpen(log)) expect(isKnownToKernel(world, machine, call), log.join(' ')).toBe(true);
          if (machine === CALLEE) expect(log.join(' ')).toMatch(/^first( more)*( \w+)?$/);
        }
      }
    }),
    propertyRuns(40_000),
  );
});
