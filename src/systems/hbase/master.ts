import { type MachineId, NO_MACHINE, NO_OP, type OpId } from '../../core/ids.ts';
import { zkCallTimeouts } from '../../protocols/zookeeper/session-connection.ts';
import type { ZkMessage } from '../../protocols/zookeeper/types.ts';
import type { Env, Process } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import { rules } from './rules.ts';
import {
  type HBaseConfig,
  type HBaseEffects,
  type HBaseMessage,
  hostOfProcess,
  RETRY_DELAY_US,
  type RegionAssignment,
  serverZnodePath,
  zkSessionId,
} from './types.ts';

interface MasterState {
  /** The registered region servers, by connection. */
  readonly servers: Map<OpId, Omit<RegionAssignment, 'epoch'>>;
  /** The call that watches the region owner's ephemeral znode; NO_OP between attempts. */
  watch: OpId;
}

type MasterEnv = Env<RegionAssignment, HBaseConfig>;

export const masterTimers = timerKinds({ watchRetry: 'background' });

/**
 * The explanation for each reason why a region server's znode can disappear. The master acts the
 * same for all, since a real watch event carries no reason.
 */
const RULE_BY_CAUSE = {
  expired: rules.sessionExpired,
  deleted: rules.znodeDeleted,
  missing: rules.znodeMissing,
} as const;

export const initialAssignment = (at: MachineId): RegionAssignment => ({ at, epoch: 1, session: zkSessionId(at, 0) });

const currentAssignment = ({ disk }: MasterEnv): RegionAssignment => disk.records[0] as RegionAssignment;

/**
 * The HMaster assigns the region to a server. It is not on the request path, and it leaves failure
 * detection to ZooKeeper.
 */
export const master: Process<MasterState, RegionAssignment, HBaseMessage, HBaseConfig> = {
  boot(env, effects, start) {
    if (start !== undefined) env.disk.rewrite([initialAssignment(start.leader)]);
    const state: MasterState = { servers: new Map(), watch: NO_OP };
    watchOwner(env, state, effects);
    return state;
  },

  onCall(env, state, effects, call, message) {
    if (message.kind !== 'report') return;
    const { at, session } = currentAssignment(env);
    state.servers.set(call, { at: message.at, session: message.session });
    effects.serving(NO_OP);
    // ServerManager.checkAndRecordNewServer: a newer server on the same port proves that the old
    // one is dead.
    const replacesOwner = message.at === at && message.session > session;
    if (replacesOwner) effects.because?.(rules.serverReplaced, { server: at });
    if (replacesOwner || at === NO_MACHINE) reassign(env, state, effects);
    else effects.sendOnCall(call, { kind: 'assigned', ...currentAssignment(env) });
  },

  onResponse(env, state, effects, call, response) {
    if (call !== state.watch) return;
    const { cause } = response as Extract<ZkMessage, { kind: 'gone' }>;
    const { at } = currentAssignment(env);
    effects.because?.(RULE_BY_CAUSE[cause], { server: at, unreachable: [at], limit: env.config.sessionUs });
    reassign(env, state, effects);
  },

  onClose(_env, state, effects, call) {
    if (state.servers.delete(call) || call !== state.watch) return;
    state.watch = NO_OP;
    effects.timer(masterTimers.watchRetry, 0, RETRY_DELAY_US, RETRY_DELAY_US);
  },

  onTimer: watchOwner,

  pendingWork(env, _state, reach) {
    const { at } = currentAssignment(env);
    const zk = hostOfProcess(env, 'zookeeper');
    return at !== NO_MACHINE && reach(zk) && !reach(at, zk) ? 'detection of a failed region server' : undefined;
  },
};

function watchOwner(env: MasterEnv, state: MasterState, effects: HBaseEffects): void {
  const { at, session } = currentAssignment(env);
  if (state.watch !== NO_OP) effects.close(state.watch);
  const request = { kind: 'watch', key: serverZnodePath(session) };
  state.watch =
    at === NO_MACHINE
      ? NO_OP
      : effects.call('zookeeper', hostOfProcess(env, 'zookeeper'), request, zkCallTimeouts(env.config, 1));
}

/**
 * Models ServerCrashProcedure. If the next server is dead too, the watch on its znode triggers
 * another reassignment.
 */
function reassign(env: MasterEnv, state: MasterState, effects: HBaseEffects): void {
  const old = currentAssignment(env);
  const calls = [...state.servers.keys()];
  for (const [call, { session }] of state.servers) if (session === old.session) state.servers.delete(call);
  const servers = [...state.servers.values()].sort((a, b) => a.at - b.at || b.session - a.session);
  const nextOwner = servers.find(({ at }) => at > old.at) ?? servers[0] ?? { at: NO_MACHINE, session: 0 };
  env.disk.rewrite([{ ...nextOwner, epoch: old.epoch + 1 }]);
  effects.because?.(nextOwner.at === NO_MACHINE ? rules.unassigned : rules.assigned, { server: nextOwner.at });
  for (const call of calls) effects.sendOnCall(call, { kind: 'assigned', ...currentAssignment(env) });
  watchOwner(env, state, effects);
}
