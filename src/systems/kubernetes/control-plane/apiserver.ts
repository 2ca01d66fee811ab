import { SharedMap } from '../../../core/copy.ts';
import { NO_OP, type OpId } from '../../../core/ids.ts';
import { readRetryBackoffUs } from '../../../protocols/etcd/client.ts';
import type { EtcdReply, KeyChange } from '../../../protocols/etcd/types.ts';
import type { CloseReason, Process } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import { explainNodeHealth } from '../controllers/explain-node-health.ts';
import { cacheAsOf } from '../copies.ts';
import { errorMessages } from '../errors.ts';
import { decodeObject, hasKeyPrefix, type Pod, type StoredObject } from '../objects.ts';
import { canCommitWrites } from '../quiescence.ts';
import { rules } from '../rules.ts';
import type { ApiReply, ApiRequest, KubeEffects, KubeEnv, KubeMessage } from '../types.ts';
import { handleEtcdReply, isInReadPhase, type StorageOperation, sendToEtcd } from './etcd-storage.ts';

// The API server sits between its clients and the etcd member on its node:
//
//   client --get, put, patch, delete, renew--> storageOps --------------> etcd
//   client <--watch, get with a resourceVersion-- cache <----stream------ etcd
//
// The stream is the server's own list and watch of all of etcd; `watches` are those of its clients. `op` is a client's
// call. It is also the tag of that request's timers, and it is `effects.op` when etcd responds to the request.
//
// The cache is in one of three states:
//
// - Loading, after boot. A `get` goes to etcd, and a watch waits for the cache.
// - `ready`. It is served even while the stream is broken, and may then be stale.
// - Dropped (`cacheDroppedUs`), after etcd has had no leader for 30 s. This is like loading, except that the requests
//   for which `requiresCache` holds are rejected. A successful list makes it ready again.

export const apiServerTimers = timerKinds({
  deadline: 'background',
  storageRetry: 'background',
  cacheWaitTimeout: 'background',
  reconnect: 'background',
});

/** The default of kube-apiserver's --request-timeout. */
const REQUEST_TIMEOUT_US = 60_000_000;
/**
 * Mutating requests have a shorter timeout (requestTimeoutUpperBound in the API server's handlers).
 */
const WRITE_TIMEOUT_US = 34_000_000;
/**
 * How long a read waits for the cache to catch up with a resourceVersion (cacher: blockTimeout).
 */
const CATCH_UP_US = 3_000_000;
/** The Retry-After header of the 504 response that follows this wait. */
const TOO_NEW_RETRY_AFTER_US = 1_000_000;
const RECONNECT_US = 1_000_000;
/**
 * How long the cache outlives a watch that fails with "no leader" (cacher:
 * MaxInternalErrorRetryDuration).
 */
const WATCH_RETRY_US = 30_000_000;
/**
 * Retry-After is e^(0.06 t) seconds after t seconds without a cache; this is its growth per step
 * (cacher: calculateRetryAfterForUnreadyCache).
 */
const RETRY_AFTER_GROWTH = 1.006018;
const RETRY_AFTER_STEP_US = 100_000;
const MAX_RETRY_AFTER_SECONDS = 30;

type WatchRequest = Extract<ApiRequest, { verb: 'watch' }>;
type GetRequest = Extract<ApiRequest, { verb: 'get' }>;
/** A key and its new object, or null if it was deleted. */
type WatchEvent = readonly [key: string, item: StoredObject | null];

export interface ApiServerState {
  /** The watch cache: all objects as of revision `rv` of the local etcd member. */
  cache: SharedMap<string, StoredObject>;
  rv: number;
  /** True once the cache has been filled by an initial list, which needs an etcd quorum. */
  ready: boolean;
  /**
   * When etcd first rejected the watch for lack of a leader. Set only while the cache is still
   * being served.
   */
  watchLostUs: number | undefined;
  /** When the cache was dropped. Set until a new list arrives. */
  cacheDroppedUs: number | undefined;
  /** The open list or watch call to etcd that feeds the cache. */
  stream: OpId;
  readonly watches: Map<OpId, WatchRequest>;
  /** Requests that are waiting for etcd, keyed by the client's call. */
  readonly storageOps: Map<OpId, StorageOperation>;
  /** Reads and watches that are waiting for the cache to reach revision `rv`. */
  readonly awaitingCache: Map<OpId, { readonly request: GetRequest | WatchRequest; readonly rv: number }>;
}

/**
 * kube-apiserver. Writes and linearizable reads go to etcd; other reads and watches are served from
 * the watch cache.
 */
export const apiserver: Process<ApiServerState, never, KubeMessage, KubeEnv['config']> = {
  boot(env, effects) {
    const api: ApiServerState = {
      cache: new SharedMap(),
      rv: 0,
      ready: false,
      watchLostUs: undefined,
      cacheDroppedUs: undefined,
      stream: NO_OP,
      watches: new Map(),
      storageOps: new Map(),
      awaitingCache: new Map(),
    };
    openStream(env, api, effects);
    return api;
  },

  onCall(env, api, effects, op, message) {
    const request = message as ApiRequest;
    if (api.cacheDroppedUs !== undefined && requiresCache(request)) {
      rejectWithoutCache(env, effects, op, api.cacheDroppedUs);
    } else if (request.verb === 'watch') {
      onWatchRequest(env, api, effects, op, request);
    } else if (request.verb === 'get' && request.rv !== undefined && api.ready) {
      serveFromCache(env, api, effects, op, request, request.rv);
    } else {
      forwardToEtcd(env, api, effects, op, request);
    }
  },

  onResponse(env, api, effects, call, message) {
    const reply = message as EtcdReply;
    if (call === api.stream) {
      onStreamResponse(env, api, effects, reply);
      return;
    }

    const storageOp = api.storageOps.get(effects.op);
    if (storageOp?.call !== call) return;
    const result = handleEtcdReply(env, api.cache, effects, storageOp, reply);
    if (result === 'in-progress') return;
    if (result === 'retry-later') {
      const pauseUs = readRetryBackoffUs(storageOp.attempts, env.machinesRunning('etcd').length);
      effects.timer(apiServerTimers.storageRetry, effects.op, ...pauseUs);
    } else if (result.kind === 'items') {
      onEtcdRead(env, api, effects, storageOp, result);
    } else {
      finishRequest(api, effects, effects.op, result);
    }
  },

  onClose(_env, api, effects, call, reason) {
    if (call === api.stream) {
      api.stream = NO_OP;
      api.watchLostUs = undefined;
      effects.timer(apiServerTimers.reconnect, 0, RECONNECT_US, RECONNECT_US);
      return;
    }
    const storageOp = api.storageOps.get(effects.op);
    if (storageOp?.call === call) onEtcdDisconnect(api, effects, storageOp, reason);
    else {
      // The client disconnected.
      api.watches.delete(call);
      api.awaitingCache.delete(call);
      if (api.storageOps.has(call)) discardStorageOp(api, effects, call);
    }
  },

  onTimer(env, api, effects, kind, op) {
    effects.serving(op);
    const storageOp = api.storageOps.get(op);
    switch (kind) {
      case apiServerTimers.reconnect:
        openStream(env, api, effects);
        return;
      case apiServerTimers.cacheWaitTimeout:
        onCacheWaitTimeout(env, api, effects, op);
        return;
      case apiServerTimers.storageRetry:
        if (storageOp !== undefined) sendToEtcd(env, api.cache, effects, storageOp);
        return;
      case apiServerTimers.deadline:
        if (storageOp !== undefined) onRequestTimeout(env, api, effects, op, storageOp);
    }
  },

  pendingWork(env, api, isReachable) {
    if (api.watchLostUs !== undefined) return 'a retry of the etcd watch';
    const isFollowingEtcd = api.ready && api.stream !== NO_OP;
    return !isFollowingEtcd && canCommitWrites(env, isReachable, env.self) ? 'a watch cache update' : undefined;
  },
};

function onWatchRequest(
  env: KubeEnv,
  api: ApiServerState,
  effects: KubeEffects,
  op: OpId,
  request: WatchRequest,
): void {
  if (request.rv === undefined) {
    // The watch must start from a consistent list, so first read the current revision from etcd. Any key would do.
    forwardToEtcd(env, api, effects, op, { verb: 'get', key: 'services' }, request);
    return;
  }
  // A replica of the eventual store may never reach a revision that came from another one.
  serveFromCache(env, api, effects, op, request, env.config.etcd.eventual ? 0 : request.rv);
}

/** Handles the result of a `get` that went to etcd. */
function onEtcdRead(
  env: KubeEnv,
  api: ApiServerState,
  effects: KubeEffects,
  storageOp: StorageOperation,
  result: Extract<ApiReply, { kind: 'items' }>,
): void {
  const { op } = effects;
  if (storageOp.pendingWatch !== undefined) {
    discardStorageOp(api, effects, op);
    serveFromCache(env, api, effects, op, storageOp.pendingWatch, result.rv);
    return;
  }

  const request = storageOp.request as GetRequest;
  if (request.rv !== undefined && request.rv > result.rv) {
    // etcd has not reached the requested revision either, so the read is treated like any other
    // that is ahead of the cache.
    discardStorageOp(api, effects, op);
    serveFromCache(env, api, effects, op, request, request.rv);
    return;
  }

  if (request.isShown === true) explainNodeHealth(env, effects, api.cache.map, result.items);
  finishRequest(api, effects, op, result);
}

const requestTimeoutOf = ({ request }: StorageOperation): number =>
  request.verb === 'get' ? REQUEST_TIMEOUT_US : WRITE_TIMEOUT_US;

function forwardToEtcd(
  env: KubeEnv,
  api: ApiServerState,
  effects: KubeEffects,
  op: OpId,
  request: Exclude<ApiRequest, WatchRequest>,
  pendingWatch?: WatchRequest,
): void {
  const storageOp: StorageOperation = {
    request,
    pendingWatch,
    call: NO_OP,
    attempts: 0,
    refused: false,
    item: undefined,
  };
  api.storageOps.set(op, storageOp);
  if (bypassesCache(api, storageOp)) effects.because?.(rules.passedToEtcd, { node: env.self });
  effects.timer(apiServerTimers.deadline, op, requestTimeoutOf(storageOp), requestTimeoutOf(storageOp));
  sendToEtcd(env, api.cache, effects, storageOp);
}

/** True for a read that the watch cache would have served if it had not been dropped. */
function bypassesCache(api: ApiServerState, { request }: StorageOperation): boolean {
  return api.cacheDroppedUs !== undefined && request.verb === 'get' && request.rv !== undefined;
}

/** The cache has not reached the resourceVersion that a read asked for. */
function onCacheWaitTimeout(env: KubeEnv, api: ApiServerState, effects: KubeEffects, op: OpId): void {
  const waiting = api.awaitingCache.get(op);
  if (waiting === undefined) return;

  api.awaitingCache.delete(op);
  effects.because?.(rules.tooNew, { node: env.self, rv: waiting.rv, has: api.rv });
  effects.reply(op, {
    kind: 'failed',
    reason: 'Timeout',
    text: errorMessages.tooNew(waiting.rv, api.rv),
    definite: true,
    retryAfterUs: TOO_NEW_RETRY_AFTER_US,
  });
}

function onRequestTimeout(
  env: KubeEnv,
  api: ApiServerState,
  effects: KubeEffects,
  op: OpId,
  storageOp: StorageOperation,
): void {
  if (storageOp.refused) {
    effects.because?.(rules.etcdDown, { node: env.self });
  } else if (bypassesCache(api, storageOp)) {
    effects.because?.(rules.cacheBypassed, { node: env.self, all: env.peers });
  } else if (!env.config.etcd.eventual) {
    effects.because?.(rules.deadline, { node: env.self, all: env.peers, limit: requestTimeoutOf(storageOp) });
  }

  // For a read, the text is empty, and kubectl words the error itself.
  const text = storageOp.request.verb === 'get' ? '' : errorMessages.writeDeadline;
  finishRequest(api, effects, op, { kind: 'failed', reason: 'Timeout', text, definite: false });
}

function discardStorageOp(api: ApiServerState, effects: KubeEffects, op: OpId): void {
  const call = api.storageOps.get(op)?.call ?? NO_OP;
  api.storageOps.delete(op);
  effects.cancel(apiServerTimers.deadline, op);
  effects.cancel(apiServerTimers.storageRetry, op);
  if (call !== NO_OP) effects.close(call);
}

function finishRequest(api: ApiServerState, effects: KubeEffects, op: OpId, reply: ApiReply): void {
  discardStorageOp(api, effects, op);
  effects.reply(op, reply);
}

/**
 * Handles a broken connection to etcd. Reads are retried, and unsent requests wait for a connection
 * (gRPC's WaitForReady). A write that was already sent has an unknown outcome.
 */
function onEtcdDisconnect(
  api: ApiServerState,
  effects: KubeEffects,
  storageOp: StorageOperation,
  reason: CloseReason,
): void {
  storageOp.call = NO_OP;
  storageOp.refused = reason === 'refused';
  if (storageOp.refused || isInReadPhase(storageOp))
    effects.timer(apiServerTimers.storageRetry, effects.op, RECONNECT_US, RECONNECT_US);
  else
    finishRequest(api, effects, effects.op, {
      kind: 'failed',
      reason: 'InternalError',
      text: errorMessages.etcdDisconnected,
      definite: false,
    });
}

/**
 * Lists all keys if the cache is not ready, which needs an etcd quorum. Otherwise watches from the
 * cached revision.
 */
function openStream(env: KubeEnv, api: ApiServerState, effects: KubeEffects): void {
  effects.serving(NO_OP);
  const list = { kind: 'range', key: '', prefix: true, serializable: false, timeoutUs: 0, repeats: true } as const;
  api.stream = effects.call('etcd', env.self, api.ready ? { kind: 'watch', after: api.rv } : list);
}

function onStreamResponse(env: KubeEnv, api: ApiServerState, effects: KubeEffects, reply: EtcdReply): void {
  if (reply.kind === 'error') {
    onStreamError(env, api, effects);
    return;
  }
  if (reply.kind !== 'listed' && reply.kind !== 'changes') return;
  api.watchLostUs = undefined;
  // Ignore old revisions: after a power loss, the etcd member applies its log again.
  if (reply.rev < api.rv) return;

  applyChanges(api, effects, reply.items, reply.rev);
  if (!api.ready) {
    // That was the list, so watch from its revision.
    api.ready = true;
    api.cacheDroppedUs = undefined;
    openStream(env, api, effects);
  }
  serveAwaitingRequests(env, api, effects);
}

/** Retries every second. The cache is served meanwhile, although it may be stale, until `WATCH_RETRY_US` has passed. */
function onStreamError(env: KubeEnv, api: ApiServerState, effects: KubeEffects): void {
  if (api.ready) {
    api.watchLostUs ??= env.monotonicUs();
    if (env.monotonicUs() - api.watchLostUs >= WATCH_RETRY_US) dropCache(env, api, effects);
  }
  effects.timer(apiServerTimers.reconnect, 0, RECONNECT_US, RECONNECT_US);
}

function applyChanges(api: ApiServerState, effects: KubeEffects, changes: readonly KeyChange[], rv: number): void {
  const events = changes.map(([key, kv]): WatchEvent => [key, kv === null ? null : decodeObject(key, kv)]);
  // Watchers come first, because `notifyWatcher` needs the old objects.
  for (const op of api.watches.keys()) notifyWatcher(api, effects, op, events, rv);
  for (const [key, item] of events) {
    if (item === null) api.cache.delete(key);
    else api.cache.set(key, item);
  }
  api.rv = rv;
}

function serveAwaitingRequests(env: KubeEnv, api: ApiServerState, effects: KubeEffects): void {
  for (const [op, { request, rv }] of api.awaitingCache) {
    if (rv > api.rv) continue;
    api.awaitingCache.delete(op);
    effects.serving(op);
    effects.cancel(apiServerTimers.cacheWaitTimeout, op);
    serveFromCache(env, api, effects, op, request, rv);
  }
}

/**
 * Drops the watch cache and closes the clients' watches. Their informers keep the objects they
 * already have.
 */
function dropCache(env: KubeEnv, api: ApiServerState, effects: KubeEffects): void {
  effects.because?.(rules.cacheDropped, { node: env.self, limit: WATCH_RETRY_US });
  api.cache = new SharedMap();
  api.ready = false;
  api.watchLostUs = undefined;
  api.cacheDroppedUs = env.monotonicUs();
  for (const op of api.watches.keys()) effects.close(op);
  api.watches.clear();
}

/**
 * Watches and unpaginated lists are too expensive to pass on to etcd, unlike a read of one object
 * (cacher/delegator.go).
 */
function requiresCache(request: ApiRequest): boolean {
  if (request.verb !== 'get') return request.verb === 'watch';
  const isList = !request.key.includes('/');
  return isList && request.rv !== undefined;
}

function rejectWithoutCache(env: KubeEnv, effects: KubeEffects, op: OpId, droppedUs: number): void {
  effects.because?.(rules.noCache, { node: env.self });
  effects.reply(op, {
    kind: 'too-many-requests',
    retryAfterUs: retryAfterUs(env.config.retryAfterGrows ? env.monotonicUs() - droppedUs : 0),
  });
}

/**
 * Computes the exponential Retry-After delay by repeated multiplication, because Math.exp can
 * differ between JavaScript engines.
 */
function retryAfterUs(downUs: number): number {
  let seconds = 1;
  for (let us = RETRY_AFTER_STEP_US; us <= downUs && seconds < MAX_RETRY_AFTER_SECONDS; us += RETRY_AFTER_STEP_US)
    seconds *= RETRY_AFTER_GROWTH;
  return Math.floor(seconds) * 1_000_000;
}

/** Sends a watcher the events that match its watch, if there are any. */
function notifyWatcher(
  api: ApiServerState,
  effects: KubeEffects,
  op: OpId,
  events: readonly WatchEvent[],
  rv: number,
): void {
  const request = api.watches.get(op) as WatchRequest;
  const items: WatchEvent[] = [];
  for (const event of events) {
    const [key, item] = event;
    if (matchesWatch(request, item ?? api.cache.get(key), key)) items.push(event);
    // A pod that no longer matches the watch's node is reported as deleted.
    else if (request.at !== undefined && matchesWatch(request, api.cache.get(key), key)) items.push([key, null]);
  }
  if (items.length > 0) effects.sendOnCall(op, { kind: 'news', items, rv });
}

function matchesWatch({ of, at }: WatchRequest, item: StoredObject | undefined, key: string): boolean {
  if (!of.some((prefix) => hasKeyPrefix(key, prefix))) return false;
  return at === undefined || !key.startsWith('pods/') || (item?.object as Pod | undefined)?.at === at;
}

/** Serves a read or watch from the cache, first waiting for the cache to reach revision `rv`. */
function serveFromCache(
  env: KubeEnv,
  api: ApiServerState,
  effects: KubeEffects,
  op: OpId,
  request: GetRequest | WatchRequest,
  rv: number,
): void {
  if (!api.ready || api.rv < rv) {
    api.awaitingCache.set(op, { request, rv });
    effects.timer(apiServerTimers.cacheWaitTimeout, op, CATCH_UP_US, CATCH_UP_US);
    return;
  }

  const all = [...api.cache.map.values()];
  if (request.verb === 'get') {
    effects.because?.(rules.fromCache, { node: env.self, rv: api.rv });
    const items = all.filter(({ key }) => hasKeyPrefix(key, request.key));
    if (!env.config.etcd.eventual) effects.read?.(op, cacheAsOf(api.rv, items));
    if (request.isShown === true) explainNodeHealth(env, effects, api.cache.map, items);
    effects.reply(op, { kind: 'items', items, rv: api.rv });
    return;
  }

  api.watches.set(op, request);
  effects.sendOnCall(op, {
    kind: 'items',
    items: all.filter((item) => matchesWatch(request, item, item.key)),
    rv: api.rv,
  });
}
