import type { SharedMap } from '../../../core/copy.ts';
import { NO_MACHINE, type OpId } from '../../../core/ids.ts';
import type { EtcdReply, EtcdRequest } from '../../../protocols/etcd/types.ts';
import { eventualStoreRules } from '../eventual-store/rules.ts';
import { decodeObject, hasKeyPrefix, type Pod, type StoredObject } from '../objects.ts';
import { rules } from '../rules.ts';
import type { ApiReply, ApiRequest, KubeEffects, KubeEnv } from '../types.ts';

// How an API request becomes requests to etcd:
//
// - `get` is a linearizable read.
// - `put` and `renew` are a compare-and-set on the revision or version that the client gave. A `renew` without one uses
//   the last known version, and is repeated if that is outdated.
// - `patch` and `delete` need the current object, from which the new value is computed. They read it (the read phase),
//   then write on condition that it is unchanged, and repeat the write if it has changed. `patch` skips the read if the
//   watch cache has the object.

/** An API request that is being executed against etcd (apiserver/pkg/storage/etcd3/store.go). */
export interface StorageOperation {
  /** `command` is set on requests from kubectl. */
  readonly request: Exclude<ApiRequest, { verb: 'watch' }> & { readonly command?: OpId };
  /** If set, the operation only reads the current revision, from which this watch will start. */
  readonly pendingWatch: Extract<ApiRequest, { verb: 'watch' }> | undefined;
  /** The latest call to etcd, or NO_OP if its connection failed. */
  call: OpId;
  attempts: number;
  /** True if etcd refused the last connection. */
  refused: boolean;
  /** The last known version of the object being modified, or undefined if it has not been read. */
  item: StoredObject | undefined;
}

type Cache = SharedMap<string, StoredObject>;

/**
 * The reply for the client, if the operation has ended. After `retry-later`, the caller must call `sendToEtcd` again
 * after a delay. After `in-progress`, it waits for etcd's next reply.
 */
type StorageResult = ApiReply | 'retry-later' | 'in-progress';

/**
 * Sends the next attempt, as in GuaranteedUpdate: the update is applied to the cached object,
 * conditional on its revision. If the cache was stale, etcd returns the current object and the
 * update is retried.
 */
export function sendToEtcd(env: KubeEnv, cache: Cache, effects: KubeEffects, storageOp: StorageOperation): void {
  const { request } = storageOp;
  storageOp.attempts++;
  storageOp.refused = false;

  // Start from the cached object. A deletion does not: it begins with a linearizable read (Store.Delete in the
  // registry).
  if (request.verb === 'patch' || request.verb === 'renew') {
    storageOp.item ??= cache.get(request.key);
    // Ignore a cached object that has the same name but a different UID.
    if ('uid' in request && request.uid !== undefined && storageOp.item?.uid !== request.uid)
      storageOp.item = undefined;
  }

  const message = buildEtcdRequest(storageOp);
  if (env.config.etcd.eventual) {
    effects.because?.(eventualStoreRules.storeRequestSent, { node: env.self });
    storageOp.call = effects.call('etcd', env.self, { ...message, command: request.command });
    return;
  }
  if (message.kind === 'range') effects.because?.(rules.etcdReadSent, { node: env.self, all: env.peers });
  else effects.because?.(rules.etcdWriteSent, { node: env.self, key: request.key, all: env.peers });
  storageOp.call = effects.call('etcd', env.self, message);
}

function buildEtcdRequest({ request, item }: StorageOperation): EtcdRequest {
  const { key } = request;
  if (request.verb === 'put') return buildConditionalWrite(key, 'mod', request.rv, JSON.stringify(request.object));
  if (request.verb === 'renew')
    return buildConditionalWrite(key, 'version', request.version ?? item?.version ?? 0, `{"holder":${request.holder}}`);
  if (request.verb !== 'get' && item !== undefined)
    return buildConditionalWrite(key, 'mod', item.rv, computeNewValue(request, item));
  return { kind: 'range', key, prefix: true, serializable: false, timeoutUs: 0, repeats: true };
}

/**
 * Builds a compare-and-set on the key's last revision (`mod`) or its number of writes (`version`).
 * Both are 0 for a missing key. A lease renewal is `quiet`: it does not advance the revision, or
 * resourceVersions would depend on how much idle time the simulator skipped.
 */
function buildConditionalWrite(
  key: string,
  compare: 'mod' | 'version',
  expected: number,
  value: string | null,
): EtcdRequest {
  const isRenewal = compare === 'version' && expected > 0;
  return { kind: 'txn', key, compare, is: expected, value, quiet: isRenewal, timeoutUs: 0 };
}

/**
 * Returns the JSON to store, or null to delete the key. A bound pod is only marked for deletion:
 * its kubelet stops it and then removes it.
 */
function computeNewValue(
  request: Extract<ApiRequest, { verb: 'patch' | 'delete' }>,
  { object }: StoredObject,
): string | null {
  if (request.verb === 'patch') return JSON.stringify({ ...object, ...request.fields });
  const bound = request.key.startsWith('pods/') && (object as Pod).at !== NO_MACHINE;
  return bound && request.force !== true ? JSON.stringify({ ...object, deleting: true }) : null;
}

export function handleEtcdReply(
  env: KubeEnv,
  cache: Cache,
  effects: KubeEffects,
  storageOp: StorageOperation,
  reply: EtcdReply,
): StorageResult {
  const { request } = storageOp;
  switch (reply.kind) {
    case 'error':
      // The etcd client retries only reads (client/v3/retry.go), because a write may have taken
      // effect.
      if (isInReadPhase(storageOp)) return 'retry-later';
      effects.because?.(rules.etcdError, { node: env.self, all: env.peers, error: reply.text });
      return { kind: 'failed', reason: 'InternalError', text: reply.text, definite: reply.definite };
    case 'listed': {
      const items = reply.items.flatMap(([key, current]) =>
        current !== null && hasKeyPrefix(key, request.key) ? [decodeObject(key, current)] : [],
      );
      if (request.verb === 'get') return { kind: 'items', items, rv: reply.rev };
      const current = items.find(({ key }) => key === request.key);
      return continueWithCurrent(env, cache, effects, storageOp, current);
    }
    case 'written':
      if (!env.config.etcd.eventual)
        effects.because?.(rules.etcdCommitted, { node: env.self, rv: reply.rev, object: request.key });
      return { kind: 'written', rv: reply.rev };
    case 'differs': {
      // The comparison failed. If the client set the condition, it gets an error.
      const current = reply.now === null ? undefined : decodeObject(request.key, reply.now);
      if (request.verb === 'put') {
        if (current === undefined) return { kind: 'not-found' };
        const isCreation = request.rv === 0;
        return { kind: isCreation ? 'exists' : 'conflict' };
      }
      if (request.verb === 'renew' && request.version !== undefined) return { kind: 'conflict' };
      return continueWithCurrent(env, cache, effects, storageOp, current);
    }
    default:
      return 'in-progress';
  }
}

export function isInReadPhase({ request, item }: StorageOperation): boolean {
  return request.verb === 'get' || ((request.verb === 'patch' || request.verb === 'delete') && item === undefined);
}

/** Sends the write that follows from the object as etcd has just reported it. A missing lease is created. */
function continueWithCurrent(
  env: KubeEnv,
  cache: Cache,
  effects: KubeEffects,
  storageOp: StorageOperation,
  current: StoredObject | undefined,
): StorageResult {
  const { request } = storageOp;
  const uid = 'uid' in request ? request.uid : undefined;
  if (current === undefined && request.verb !== 'renew') return { kind: 'not-found' };
  if (uid !== undefined && uid !== current?.uid) return { kind: 'conflict' };
  storageOp.item = current;
  sendToEtcd(env, cache, effects, storageOp);
  return 'in-progress';
}
