import type { MachineId } from '../../core/ids.ts';
import { currentApiServer, type Informer } from './client-go/informer.ts';
import type { KubeEnv, Reachability } from './types.ts';

// Kubernetes components retry forever, so a retry counts as pending work only if it can succeed.

/**
 * Whether this API server can commit writes. Its etcd member must reach every member that has a
 * quorum, and therefore the leader.
 */
export function canCommitWrites(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  if (env.config.etcd.eventual)
    return isReachable(server, server, 'apiserver') && replicatesToCaller(env, isReachable, server);
  const members = env.machinesRunning('etcd');
  const hasMajority = (member: MachineId): boolean =>
    isReachable(member, member, 'etcd') &&
    members.filter((other) => isReachable(other, member, 'etcd')).length * 2 > members.length;
  return (
    isReachable(server, server, 'apiserver') &&
    hasMajority(server) &&
    members.every((member) => isReachable(member, server) || !hasMajority(member))
  );
}

/** Whether this API server is certain to fail every write. */
export function failsAllWrites(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  if (env.config.etcd.eventual) return !isReachable(server, server, 'etcd');
  if (!isReachable(server, server, 'apiserver')) return true;
  if (canCommitWrites(env, isReachable, server)) return false;
  const members = env.machinesRunning('etcd');
  return (
    !isReachable(server, server, 'etcd') ||
    members.filter((member) => isReachable(member, server, 'etcd')).length * 2 <= members.length
  );
}

/** Whether a write through this API server may reach the caller. */
export function mayPassOnWrites(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  return env.config.etcd.eventual
    ? replicatesToCaller(env, isReachable, server)
    : !failsAllWrites(env, isReachable, server);
}

/**
 * Whether the caller will see writes to the eventual store on `server`. A worker reads them there,
 * whereas a control plane node needs a path from that replica to its own.
 */
function replicatesToCaller(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  if (!isReachable(server, server, 'etcd')) return false;
  if (env.self >= env.config.controlPlaneSize) return true;
  const reached = new Set([server]);
  for (const from of reached)
    for (const to of env.machinesRunning('etcd')) if (isReachable(to, from, 'etcd')) reached.add(to);
  return reached.has(env.self);
}

/** Describes the reconnection of a disconnected informer, if it can be expected to succeed. */
export function describePendingWatch(env: KubeEnv, informer: Informer, isReachable: Reachability): string | undefined {
  const current = currentApiServer(informer);
  const canConnect = (server: MachineId): boolean => isReachable(server, env.self, 'apiserver');
  // An API server without a quorum may still have a newer cache, so wait for its first answer.
  const isPending = canConnect(current)
    ? informer.watch === 'connecting' || (informer.watch === 'rejected' && canCommitWrites(env, isReachable, current))
    : informer.servers.some(canConnect);
  return isPending ? 'the reconnection of a watch' : undefined;
}
