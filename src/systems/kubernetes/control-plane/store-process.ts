import { etcdServer } from '../../../protocols/etcd/server.ts';
import type { Env, Process } from '../../../sim/process.ts';
import { eventualReplica } from '../eventual-store/replica.ts';
import type { StoreConfig } from '../eventual-store/types.ts';

type StoreProcess = Process<unknown, unknown, unknown, StoreConfig>;

/** The store cannot change after `use`, so each implementation only ever sees its own state. */
function storeOf({ config }: Env<unknown, StoreConfig>): StoreProcess {
  return config.eventual ? eventualReplica : etcdServer;
}

/** The process named `etcd`. It runs the implementation that the `store` option selects. */
export const storeProcess: Required<StoreProcess> = {
  boot: (env, effects, start) => storeOf(env).boot(env, effects, start),
  onCall: (env, state, effects, call, message) => storeOf(env).onCall(env, state, effects, call, message),
  onResponse: (env, state, effects, call, message) => storeOf(env).onResponse?.(env, state, effects, call, message),
  onClose: (env, state, effects, call, reason) => storeOf(env).onClose?.(env, state, effects, call, reason),
  onMessage: (env, state, effects, from, message) => storeOf(env).onMessage?.(env, state, effects, from, message),
  onTimer: (env, state, effects, kind, tag) => storeOf(env).onTimer?.(env, state, effects, kind, tag),
  onConfig: (env, state, effects) => storeOf(env).onConfig?.(env, state, effects),
  pendingWork: (env, state, isReachable) => storeOf(env).pendingWork?.(env, state, isReachable),
  scheduledWork: (env, state) => storeOf(env).scheduledWork?.(env, state),
  busy: (env, state, canReach) => storeOf(env).busy?.(env, state, canReach) ?? false,
};
