import type { MachineId } from '../../src/core/ids.ts';
import { defineRules } from '../../src/sim/explanation-rules.ts';
import type { ClientInvocation, Outcome, Process } from '../../src/sim/process.ts';
import { type Program, timerKinds } from '../../src/sim/program.ts';

/**
 * A minimal leader election: heartbeats, majority votes, and a leader that steps down without a
 * quorum. Only the leader accepts writes.
 */
export const leaderRules = defineRules({
  silence: {
    template: '{node:node} heard nothing for {waited:time} and asks for votes in term {term}',
    effect: 'detected',
  },
  elected: { template: '{node:node} leads term {term}', effect: 'elected' },
  alone: {
    template: '{node:node} stepped down: within {waited:time} only {heard:nodes} answered',
    effect: 'stepped-down',
  },
  notLeader: { template: '{node:node} does not lead', effect: 'refused' },
});

interface NodeState {
  term: number;
  leads: boolean;
  votes: MachineId[];
  heard: MachineId[];
}

type Message =
  | { readonly kind: 'write' | 'ok' | 'not leader' }
  | { readonly kind: 'beat' | 'ack' | 'ask vote' | 'vote'; readonly term: number };

const SILENCE_US: readonly [number, number] = [300_000, 600_000];

const timers = timerKinds({ heartbeat: 'background', silence: 'background' });

const server: Process<NodeState, never, Message, unknown> = {
  boot(env, effects, start) {
    const leads = start?.leader === env.self;
    effects.timer(timers.heartbeat, 0, 100_000, 100_000);
    effects.timer(timers.silence, 0, ...SILENCE_US);
    return { term: 1, leads, votes: [], heard: [] };
  },
  onCall(env, state, effects, op) {
    if (state.leads) effects.reply(op, { kind: 'ok' });
    else {
      effects.because?.(leaderRules.notLeader, { node: env.self });
      effects.reply(op, { kind: 'not leader' });
    }
  },
  onMessage(env, state, effects, from, message) {
    if (!('term' in message)) return;
    if (message.term > state.term || (message.kind === 'beat' && message.term === state.term)) {
      state.leads = state.leads && message.term === state.term;
      state.term = message.term;
      if (!state.leads) effects.timer(timers.silence, 0, ...SILENCE_US);
      if (message.kind === 'ask vote') effects.send(from, { kind: 'vote', term: message.term });
      else effects.heartbeat(from, { kind: 'ack', term: message.term });
      return;
    }
    if (message.kind === 'ack') state.heard.push(from);
    if (message.kind !== 'vote' || message.term !== state.term || state.leads) return;
    state.votes.push(from);
    effects.awaits?.(0, {
      need: (env.size >> 1) + 1,
      of: allNodes(env.size),
      have: state.votes.slice(),
      what: 'votes for {node:node}',
      facts: { node: env.self },
    });
    if (state.votes.length !== (env.size >> 1) + 1) return;
    state.leads = true;
    effects.because?.(leaderRules.elected, { node: env.self, term: state.term });
  },
  onTimer(env, state, effects, kind) {
    if (kind === timers.heartbeat) {
      effects.timer(timers.heartbeat, 0, 100_000, 100_000);
      if (state.leads)
        for (const to of allNodes(env.size))
          if (to !== env.self) effects.heartbeat(to, { kind: 'beat', term: state.term });
      return;
    }
    effects.timer(timers.silence, 0, ...SILENCE_US);
    if (state.leads) {
      const heard = [...new Set(state.heard)];
      state.heard = [];
      if (heard.length >= env.size >> 1) return;
      state.leads = false;
      effects.because?.(leaderRules.alone, { node: env.self, heard, waited: SILENCE_US[1] });
      return;
    }
    state.term++;
    state.votes = [env.self];
    effects.because?.(leaderRules.silence, { node: env.self, waited: SILENCE_US[0], term: state.term });
    effects.awaits?.(0, {
      need: (env.size >> 1) + 1,
      of: allNodes(env.size),
      have: [env.self],
      what: 'votes for {node:node}',
      facts: { node: env.self },
    });
    for (const to of allNodes(env.size)) if (to !== env.self) effects.send(to, { kind: 'ask vote', term: state.term });
  },
};

const client: Process<undefined, never, ClientInvocation<object> | Outcome, unknown> = {
  boot: () => undefined,
  onCall(_env, _state, effects, _op, invocation) {
    effects.call('leadership', (invocation as ClientInvocation<object>).at, { kind: 'write' });
  },
  onResponse(_env, _state, effects, _call, message) {
    const { kind } = message as Message;
    effects.reply(effects.op, kind === 'ok' ? { status: 'ok' } : { status: 'fail', error: 'not leader' });
  },
  onClose(_env, _state, effects) {
    effects.reply(effects.op, { status: 'fail', error: 'connection refused' });
  },
};

export const leaderElectionProgram: Program = {
  processes: [{ name: 'leadership', process: server, timers }],
  client: { name: 'client', process: client },
  periodUs: 100_000,
  describe: (message) => (message as Message).kind,
};

function allNodes(size: number): readonly MachineId[] {
  return Array.from({ length: size }, (_, i) => i);
}
