import type { MachineId, OpId } from '../../src/core/ids.ts';
import { defineRules } from '../../src/sim/explanation-rules.ts';
import type { ClientInvocation, Effects, Env, Outcome, Process } from '../../src/sim/process.ts';
import { type Program, timerKinds } from '../../src/sim/program.ts';

/**
 * A minimal quorum register. Writes go to every node, and reads to `need` consecutive nodes
 * starting at the coordinator. An operation finishes after `need` responses, and the highest
 * version wins.
 */
export const registerRules = defineRules({
  asked: { template: '{node:node} asked {of:nodes} and waits for {need}', effect: 'waited' },
  older: { template: '{node:each} ignored version {version}: it holds {held}', effect: 'dropped' },
  tooMany: { template: '{node:node} refused: {need} answers cannot come from {size} nodes', effect: 'refused' },
  answered: { template: '{node:node} answered after {have:nodes} had', effect: 'answered' },
  timedOut: { template: '{node:node} gave up after {limit:time}', effect: 'waited' },
});

export interface RegisterRequest {
  readonly write?: string;
  readonly version?: number;
  readonly need: number;
}

type Message =
  | { readonly kind: 'request'; readonly request: RegisterRequest }
  | { readonly kind: 'store'; readonly op: OpId; readonly value: string; readonly version: number }
  | { readonly kind: 'fetch'; readonly op: OpId }
  | { readonly kind: 'has'; readonly op: OpId; readonly value: string | null; readonly version: number }
  | { readonly kind: 'answer'; readonly outcome: Outcome };

interface PendingRequest {
  readonly of: MachineId[];
  readonly have: MachineId[];
  readonly need: number;
  value: string | null;
  version: number;
}

export interface RegisterState {
  value: string | null;
  version: number;
  pending: Map<OpId, PendingRequest>;
}

type Disk = { readonly value: string; readonly version: number };
const timers = timerKinds({ requestTimeout: 'once' });
const clientTimers = timerKinds({ clientTimeout: 'once' });
const TIMEOUT_US = 2_000_000;
type ServerEnv = Env<Disk, unknown>;

function store(env: ServerEnv, state: RegisterState, effects: Effects<Message>, value: string, version: number): void {
  if (version < state.version) {
    effects.because?.(registerRules.older, { node: env.self, version, held: state.version });
    return;
  }
  state.value = value;
  state.version = version;
  env.disk.write({ value, version });
}

function handleRequest(
  env: ServerEnv,
  state: RegisterState,
  effects: Effects<Message>,
  op: OpId,
  request: RegisterRequest,
): void {
  if (request.need > env.size) {
    effects.because?.(registerRules.tooMany, { node: env.self, need: request.need, size: env.size });
    effects.reply(op, { kind: 'answer', outcome: { status: 'fail', error: 'too many', node: env.self } });
    return;
  }
  const order = Array.from({ length: env.size }, (_, i) => (env.self + i) % env.size);
  const of = request.write === undefined ? order.slice(0, request.need) : order;
  const pending: PendingRequest = { of, have: [], need: request.need, value: null, version: 0 };
  state.pending.set(op, pending);
  effects.because?.(registerRules.asked, {
    node: env.self,
    of: of.filter((node) => node !== env.self),
    need: request.need,
  });
  effects.awaits?.(op, {
    need: pending.need,
    of,
    have: [],
    what: 'copies counted by {node:node}',
    facts: { node: env.self },
  });
  effects.timer(timers.requestTimeout, op, TIMEOUT_US, TIMEOUT_US);
  if (request.write !== undefined) effects.flush();
  for (const to of of)
    effects.send(
      to,
      request.write === undefined
        ? { kind: 'fetch', op }
        : { kind: 'store', op, value: request.write, version: request.version ?? op },
    );
}

function handleResponse(
  env: ServerEnv,
  state: RegisterState,
  effects: Effects<Message>,
  from: MachineId,
  message: Extract<Message, { kind: 'has' }>,
): void {
  const pending = state.pending.get(message.op);
  if (pending === undefined) return;
  pending.have.push(from);
  if (message.version > pending.version) {
    pending.version = message.version;
    pending.value = message.value;
  }
  effects.awaits?.(message.op, {
    need: pending.need,
    of: pending.of,
    have: pending.have.slice(),
    what: 'copies counted by {node:node}',
    facts: { node: env.self },
  });
  if (pending.have.length < pending.need) return;
  state.pending.delete(message.op);
  effects.cancel(timers.requestTimeout, message.op);
  effects.because?.(registerRules.answered, { node: env.self, have: pending.have.slice() });
  effects.reply(message.op, { kind: 'answer', outcome: { status: 'ok', value: pending.value, node: env.self } });
}

const server: Process<RegisterState, Disk, Message, unknown> = {
  boot(env) {
    const last = env.disk.records.at(-1);
    return { value: last?.value ?? null, version: last?.version ?? 0, pending: new Map() };
  },
  onCall(env, state, effects, op, message) {
    if (message.kind === 'request') handleRequest(env, state, effects, op, message.request);
  },
  onMessage(env, state, effects, from, message) {
    switch (message.kind) {
      case 'store':
        store(env, state, effects, message.value, message.version);
        effects.flush();
        effects.send(from, { kind: 'has', op: message.op, value: message.value, version: message.version });
        return;
      case 'fetch':
        effects.send(from, { kind: 'has', op: message.op, value: state.value, version: state.version });
        return;
      case 'has':
        handleResponse(env, state, effects, from, message);
        return;
      case 'request':
      case 'answer':
        return;
    }
  },
  onTimer(env, state, effects, _kind, op) {
    if (!state.pending.delete(op)) return;
    effects.because?.(registerRules.timedOut, { node: env.self, limit: TIMEOUT_US });
    effects.reply(op, { kind: 'answer', outcome: { status: 'unknown', error: 'timed out', node: env.self } });
  },
  pendingWork: (_env, state) => (state.pending.size > 0 ? 'an operation' : undefined),
};

/** The client's state is the call of each operation. */
const client: Process<Map<OpId, OpId>, never, ClientInvocation<RegisterRequest> | Outcome, unknown> = {
  boot: () => new Map(),
  onCall(_env, calls, effects, op, invocation) {
    const { request, at } = invocation as ClientInvocation<RegisterRequest>;
    calls.set(op, effects.call('register', at, { kind: 'request', request }));
    effects.timer(clientTimers.clientTimeout, op, 3_000_000, 3_000_000);
  },
  onResponse(_env, _state, effects, _call, message) {
    effects.cancel(clientTimers.clientTimeout, effects.op);
    effects.reply(effects.op, (message as Extract<Message, { kind: 'answer' }>).outcome);
  },
  onTimer(_env, calls, effects, _kind, op) {
    // A late answer would otherwise end the operation a second time.
    effects.close(calls.get(op) as OpId);
    effects.reply(op, { status: 'unknown', error: 'no answer' });
  },
  onClose(_env, _state, effects, _call, reason) {
    effects.cancel(clientTimers.clientTimeout, effects.op);
    effects.reply(
      effects.op,
      reason === 'refused'
        ? { status: 'fail', error: 'connection refused' }
        : { status: 'unknown', error: 'connection reset' },
    );
  },
};

export const registerProgram: Program = {
  processes: [{ name: 'register', process: server, timers }],
  client: { name: 'client', process: client, timers: clientTimers },
  periodUs: 1000,
  describe: (message) => (message as Message).kind,
};
