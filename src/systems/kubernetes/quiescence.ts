import type { MachineId } from '../../core/ids.ts';
import { currentApiServer, type Informer } from './client-go/informer.ts';
import type { KubeEnv, Reachability } from './types.ts';

// `settle` runs the cluster until no process reports pending work. Kubernetes components retry forever, so a retry
// counts as pending work only if it can succeed. These functions predict that from the simulator's view of the network,
// which no real component has. "The caller" is `env.self`, the node whose process is being asked.
//
// `canCommitWrites` and `failsAllWrites` are not opposites. With only the link between cp1 and cp2 cut, neither holds
// for cp1: its writes commit unless cp2 is the etcd leader.

/**
 * Whether this API server can commit writes, whichever member leads. Its etcd member must reach every member that has a
 * quorum, and therefore the leader. With the eventual store, the writes must reach the caller.
 */
export function canCommitWrites(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  if (!isRunning(isReachable, 'apiserver', server)) return false;
  if (env.config.etcd.eventual) return replicatesToCaller(env, isReachable, server);
  return (
    hasQuorum(env, isReachable, server) &&
    env.machinesRunning('etcd').every((member) => isReachable(member, server) || !hasQuorum(env, isReachable, member))
  );
}

/** Whether this API server is certain to fail every write. */
export function failsAllWrites(env: KubeEnv, isReachable: Reachability, server: MachineId): boolean {
  if (env.config.etcd.eventual) return !isRunning(isReachable, 'etcd', server);
  return !isRunning(isReachable, 'apiserver', server) || !hasQuorum(env, isReachable, server);
}

export function isRunning(isReachable: Reachability, process: string, node: MachineId): boolean {
  return isReachable(node, node, process);
}

/** Whether an etcd member is running and reaches a majority, counting itself. */
function hasQuorum(env: KubeEnv, isReachable: Reachability, member: MachineId): boolean {
  if (!isRunning(isReachable, 'etcd', member)) return false;
  const members = env.machinesRunning('etcd');
  return members.filter((other) => isReachable(other, member, 'etcd')).length * 2 > members.length;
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
  if (!isRunning(isReachable, 'etcd', server)) return false;
  if (env.self >= env.config.controlPlaneSize) return true;

  // A breadth-first search: the loop also visits the replicas that it adds.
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
