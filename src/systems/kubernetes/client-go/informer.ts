import { type MachineId, NO_OP, type OpId } from '../../../core/ids.ts';
import type { CloseReason } from '../../../sim/process.ts';
import { hasKeyPrefix, type KubeObject, type StoredObject } from '../objects.ts';
import { type ApiReply, type ApiRequest, HTTP2_TIMEOUTS, type KubeEffects, type KubeEnv } from '../types.ts';
import { type Indexer, newIndexer, updateItem } from './indexer.ts';

/**
 * client-go's reflector and store: an in-memory cache filled by a list and updated by a watch.
 * Controllers, schedulers, kubelets, kube-proxy and CoreDNS act on it without checking whether it
 * is stale.
 *
 * The process that owns it calls `startWatch` at boot, and passes each response on `call` to
 * `applyWatchResponse`. If that fails or the call is closed, it calls `retryWatch` or
 * `retryElectionWatch`, and `startWatch` again when their timer fires. The cache is kept meanwhile.
 */
export interface Informer extends Indexer {
  readonly prefixes: readonly string[];
  /** If set, only pods bound to this node are watched. */
  readonly node: MachineId | undefined;
  /** The API servers this informer may use. Several servers model a load balancer. */
  readonly servers: readonly MachineId[];
  serverIndex: number;
  /** The watch, or NO_OP while waiting to retry. */
  call: OpId;
  /** The revision that the cache reflects. */
  rv: number;
  /** True once the initial list has arrived. */
  synced: boolean;
  /**
   * Whether the current API server has yet to answer, has sent its list, or has rejected or closed the watch.
   * `retryElectionWatch` goes straight back to `connecting`.
   */
  watch: 'connecting' | 'open' | 'rejected';
  /** API servers that have refused the connection during the current attempt. */
  refusals: number;
  /** The last backoff before jitter. */
  backoffUs: number;
  lastAttemptUs: number;
}

/** The reflector's backoff doubles from 0.8 s to 30 s, and jitter adds up to 100%. */
const INITIAL_BACKOFF_US = 800_000;
const MAX_BACKOFF_US = 30_000_000;
const BACKOFF_RESET_US = 120_000_000;
const ELECTION_RETRY_US = 1_000_000;

/** An informer of a controller manager or scheduler, which uses the API server on its own node. */
export function newLocalInformer(env: KubeEnv, prefixes: readonly string[]): Informer {
  return newInformer(prefixes, [env.self], 0, undefined);
}

/** An informer behind the load balancer. The first worker starts with the first API server, and so on in rotation. */
export function newWorkerInformer(env: KubeEnv, prefixes: readonly string[], node?: MachineId): Informer {
  const servers = env.machinesRunning('apiserver');
  const workerIndex = env.self - env.config.controlPlaneSize;
  return newInformer(prefixes, servers, workerIndex % servers.length, node);
}

function newInformer(
  prefixes: readonly string[],
  servers: readonly MachineId[],
  serverIndex: number,
  node: MachineId | undefined,
): Informer {
  return {
    prefixes,
    node,
    servers,
    serverIndex,
    call: NO_OP,
    ...newIndexer(),
    rv: 0,
    synced: false,
    watch: 'connecting',
    refusals: 0,
    backoffUs: 0,
    lastAttemptUs: 0,
  };
}

export function currentApiServer({ servers, serverIndex }: Informer): MachineId {
  return servers[serverIndex] as MachineId;
}

/**
 * Opens the watch. A newly started process accepts an arbitrarily stale list (`resourceVersion=0`,
 * Kubernetes issue 59848), unless WatchListClient makes it request a consistent one. A synced
 * informer accepts nothing older than its cache.
 */
export function startWatch(env: KubeEnv, effects: KubeEffects, informer: Informer): void {
  const { prefixes, node, synced, rv } = informer;
  effects.serving(NO_OP);
  informer.lastAttemptUs = env.monotonicUs();
  const initialRv = env.config.watchList ? undefined : 0;
  const from = synced ? rv : initialRv;
  const request: ApiRequest = { verb: 'watch', of: prefixes, rv: from, ...(node === undefined ? {} : { at: node }) };
  informer.call = effects.call('apiserver', currentApiServer(informer), request, HTTP2_TIMEOUTS);
}

/**
 * Applies a list or watch events to the cache. Returns the changed keys, or undefined if the
 * response is an error.
 */
export function applyWatchResponse(informer: Informer, reply: ApiReply): readonly string[] | undefined {
  if (reply.kind === 'items') {
    Object.assign(informer, newIndexer(reply.items));
    informer.synced = true;
    informer.watch = 'open';
    informer.refusals = 0;
    informer.rv = reply.rv;
    return reply.items.map(({ key }) => key);
  }
  if (reply.kind !== 'news') return undefined;
  for (const [key, item] of reply.items) updateItem(informer, key, item);
  informer.rv = reply.rv;
  return reply.items.map(([key]) => key);
}

/** Opens a new connection, which the load balancer sends to the next API server. */
export function switchApiServer(informer: Informer): void {
  informer.serverIndex = (informer.serverIndex + 1) % informer.servers.length;
  informer.watch = 'connecting';
}

/**
 * Schedules a new watch on a worker. If the server closed or rejected the watch, the HTTP/2
 * connection is intact and the retry goes to the same server.
 */
export function retryWatch(
  env: KubeEnv,
  effects: KubeEffects,
  informer: Informer,
  timer: number,
  reason: CloseReason | 'rejected',
): void {
  const resetsBackoff = informer.watch === 'open' && env.monotonicUs() - informer.lastAttemptUs > BACKOFF_RESET_US;
  informer.call = NO_OP;
  effects.serving(NO_OP);
  if (reason === 'closed' || reason === 'rejected') informer.watch = 'rejected';
  else switchApiServer(informer);

  // The load balancer skips servers that are down, so the client sees a failure only if all are.
  if (reason === 'refused' && ++informer.refusals < informer.servers.length) {
    startWatch(env, effects, informer);
    return;
  }

  informer.refusals = 0;
  const previousUs = resetsBackoff ? 0 : informer.backoffUs;
  informer.backoffUs = Math.min(MAX_BACKOFF_US, Math.max(INITIAL_BACKOFF_US, 2 * previousUs));
  effects.timer(timer, 0, informer.backoffUs, 2 * informer.backoffUs);
}

/** True while failures still lengthen the backoff, so that idle time must not be skipped. */
export function isBackoffGrowing({ watch, backoffUs }: Informer): boolean {
  return watch !== 'open' && backoffUs < MAX_BACKOFF_US;
}

/**
 * Schedules a new watch for a controller manager or scheduler. This watch also stands in for the
 * polling of the leader lease, which does not back off.
 */
export function retryElectionWatch(effects: KubeEffects, informer: Informer, timer: number): void {
  informer.call = NO_OP;
  informer.watch = 'connecting';
  effects.serving(NO_OP);
  effects.timer(timer, 0, ELECTION_RETRY_US, ELECTION_RETRY_US);
}

/** Returns the cached objects under a key prefix, in order of arrival. */
export function listCached<O extends KubeObject>({ items }: Informer, prefix: string): readonly StoredObject<O>[] {
  const found: StoredObject<O>[] = [];
  for (const item of items.map.values()) if (hasKeyPrefix(item.key, prefix)) found.push(item as StoredObject<O>);
  return found;
}

export function getCached<O extends KubeObject>({ items }: Informer, key: string): StoredObject<O> | undefined {
  return items.get(key) as StoredObject<O> | undefined;
}
