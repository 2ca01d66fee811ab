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

/** One incarnation of a region server. Of two on the same node, the later has the higher session. */
type ServerIdentity = Omit<RegionAssignment, 'epoch'>;

const NO_SERVER: ServerIdentity = { at: NO_MACHINE, session: 0 };

interface MasterState {
  /** The registered region servers, by connection. */
  readonly servers: Map<OpId, ServerIdentity>;
  /** The call that watches the region owner's ephemeral znode; NO_OP between attempts. */
  watch: OpId;
}

/** The master's one disk record is the region's current assignment. */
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
 * detection to ZooKeeper. Each server reports to it on a call that stays open, and gets every new assignment there.
 * When the owner's znode disappears, the master chooses another owner and watches that one's znode.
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
    state.servers.delete(call);
    if (call !== state.watch) return;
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
  state.watch = NO_OP;
  if (at === NO_MACHINE) return;

  const request = { kind: 'watch', key: serverZnodePath(session) };
  state.watch = effects.call('zookeeper', hostOfProcess(env, 'zookeeper'), request, zkCallTimeouts(env.config, 1));
}

/**
 * Models ServerCrashProcedure. If the next server is dead too, the watch on its znode triggers
 * another reassignment.
 */
function reassign(env: MasterEnv, state: MasterState, effects: HBaseEffects): void {
  const old = currentAssignment(env);
  // The old owner is told too, in case it is still alive.
  const calls = [...state.servers.keys()];
  for (const [call, { session }] of state.servers) if (session === old.session) state.servers.delete(call);

  const nextOwner = chooseNextOwner([...state.servers.values()], old.at);
  env.disk.rewrite([{ ...nextOwner, epoch: old.epoch + 1 }]);
  effects.because?.(nextOwner.at === NO_MACHINE ? rules.unassigned : rules.assigned, { server: nextOwner.at });
  for (const call of calls) effects.sendOnCall(call, { kind: 'assigned', ...currentAssignment(env) });
  watchOwner(env, state, effects);
}

/** The latest incarnation on the next node after the old owner's, wrapping around. */
function chooseNextOwner(servers: readonly ServerIdentity[], oldOwner: MachineId): ServerIdentity {
  const sorted = servers.toSorted((a, b) => a.at - b.at || b.session - a.session);
  return sorted.find(({ at }) => at > oldOwner) ?? sorted[0] ?? NO_SERVER;
}
