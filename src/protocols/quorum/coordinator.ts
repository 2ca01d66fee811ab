import type { MachineId, OpId } from '../../core/ids.ts';
import { nodeReference } from '../../core/references.ts';
import { joinWithAnd } from '../../core/text.ts';
import { US_PER_S } from '../../core/units.ts';
import { explainMerge, explainNewSibling } from './explain-merge.ts';
import { findFallbackNode, isPeerUp, preferenceListOf } from './preference-list.ts';
import { statusIn } from './probe.ts';
import { quorumRules as rule } from './rules.ts';
import { applyClientUpdate, readWithHints, storeReplica } from './storage.ts';
import { isReapCandidate } from './tombstones.ts';
import type { TrackedWrite } from './types.ts';
import {
  type CoordinatedRequest,
  type QuorumClientMessage,
  type QuorumDialect,
  type QuorumEffects,
  type QuorumEnv,
  type QuorumRequirement,
  type QuorumSettings,
  type QuorumState,
  quorumTimers,
  type ReplicaSlot,
} from './types.ts';

/**
 * Coordinates a client request if this node is in the key's preference list, or forwards it to the
 * first node that is. Some stores coordinate reads on any node.
 */
export function coordinateRequest<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  op: OpId,
  message: QuorumClientMessage<W>,
): void {
  const { key, kind, need, by } = message;
  const precedesWrite = kind === 'get' && message.precedesWrite;
  const settings = dialect.settings(env.config);
  const slots = preferenceListOf(env, state, settings, key);
  let reachable = 0;
  let primaries = 0;
  for (const slot of slots) {
    if (slot.at !== env.self && !env.connected(slot.at)) continue;
    reachable++;
    if (isPrimary(slot)) primaries++;
  }
  const refusal = dialect.refusal(env.config, kind, need, reachable, primaries);
  if (refusal !== undefined) {
    effects.because?.(rule.refused, {
      node: env.self,
      why: refusal.why,
      unreachable: unreachablePrimaries(env, state, slots, need),
    });
    effects.reply(op, { kind: 'error', status: 'fail', error: refusal.error });
    return;
  }
  const isReplica = slots.some(({ at }) => at === env.self);
  if (!isReplica && !(kind === 'get' && dialect.coordinatesAnyRead)) {
    forwardToCoordinator(dialect, env, state, effects, op, (slots[0] as ReplicaSlot<K>).at, message);
    return;
  }
  effects.because?.(rule.coordinates, { node: env.self, key, places: nodesOf(slots), need: need.all });
  const id = state.nextRequestId++;
  const existing = isReplica ? readWithHints(dialect.store, state, key) : dialect.store.empty;
  const copy = kind === 'put' ? applyClientUpdate(env, dialect.store, state, effects, message, existing) : existing;
  if (kind === 'put' && effects.because !== undefined)
    explainMerge(dialect, env, state, effects, { key, copy, put: message }, rule.versioned);
  if (kind === 'get')
    effects.because?.(precedesWrite ? rule.contextRead : rule.readSent, {
      node: env.self,
      key,
      places: nodesOf(slots),
      need: need.all,
    });
  const request: CoordinatedRequest<K> = {
    id,
    op,
    by,
    precedesWrite,
    kind,
    key,
    need,
    slots,
    copy,
    sinceUs: env.activeUs(),
    replied: false,
  };
  state.requests.set(id, request);
  if (settings.replicaTimeoutUs > 0)
    effects.timer(quorumTimers.replicaTimeout, id, settings.replicaTimeoutUs, settings.replicaTimeoutUs);
  effects.timer(quorumTimers.requestTimeout, id, settings.requestTimeoutUs, settings.requestTimeoutUs);
  startRequest(dialect, env, state, effects, request);
}

/**
 * The coordinator makes a write durable before sending it to other replicas, so that it cannot
 * forget a dot that they know (Dynamo, section 4.6; Riak's put FSM waits for the local vnode).
 */
function startRequest<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  const { id, key, kind, copy } = request;
  if (kind === 'put') {
    storeReplica(env, dialect.store, state, key, copy, homesAt(request, env.self));
    effects.flush();
  }
  for (const slot of request.slots)
    if (slot.at !== env.self && isFirstOnNode(request.slots, slot)) sendToReplica(effects, request, slot.at);
  if (kind === 'put')
    for (const { home, at } of request.slots) if (home !== at) effects.because?.(rule.fallbackWrite, { at, home });
  if (kind === 'put') {
    // The other replicas are not waited for until this node has flushed the write.
    effects.send(env.self, { kind: 'stored', id });
    return;
  }
  traceWait(effects, request, dialect.store.empty);
  if (request.slots.some(({ at }) => at === env.self))
    onReplicaResponse(dialect, env, state, effects, request, env.self, copy);
}

/** The primaries whose absence explains a refusal. None does if the quorum exceeds N. */
function unreachablePrimaries<K, C>(
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  slots: readonly ReplicaSlot<K>[],
  need: QuorumRequirement,
): readonly MachineId[] {
  if (Math.max(need.all, need.primary) > slots.length) return [];
  return slots.map(({ home }) => home).filter((home) => !isPeerUp(env, state, home));
}

function sendToReplica<K, W>(effects: QuorumEffects<K, W>, request: CoordinatedRequest<K>, at: MachineId): void {
  const { id, key, kind, copy } = request;
  effects.send(
    at,
    kind === 'put' ? { kind: 'store', id, key, copy, homes: homesAt(request, at) } : { kind: 'fetch', id, key },
  );
}

function homesAt<K>({ slots }: CoordinatedRequest<K>, peer: MachineId): readonly MachineId[] {
  // The primary replicas that the node stores this value for. Allocated lazily: there is nearly
  // always one, and `push` would over-allocate.
  let homes: readonly MachineId[] | undefined;
  for (const { home, at } of slots) if (at === peer) homes = homes === undefined ? [home] : [...homes, home];
  return homes ?? [];
}

/** The distinct nodes that act as a request's replicas, in preference order. */
function nodesOf<K>(slots: readonly ReplicaSlot<K>[]): readonly MachineId[] {
  return [...new Set(slots.map(({ at }) => at))];
}

function isFirstOnNode<K>(slots: readonly ReplicaSlot<K>[], slot: ReplicaSlot<K>): boolean {
  return slots.find(({ at }) => at === slot.at) === slot;
}

function isPrimary<K>({ home, at }: ReplicaSlot<K>): boolean {
  return home === at;
}

function countResponses<K>({ slots, need }: CoordinatedRequest<K>, empty: K): Required<QuorumRequirement> {
  const have = { all: 0, primary: 0, notFound: 0 };
  for (const slot of slots) {
    if (!slot.done) continue;
    if (need.notFound !== undefined && slot.copy === empty) have.notFound++;
    else {
      have.all++;
      if (isPrimary(slot)) have.primary++;
    }
  }
  return have;
}

function respondedNodes<K>({ slots }: CoordinatedRequest<K>): readonly MachineId[] {
  return nodesOf(slots.filter(({ done }) => done));
}

function pendingNodes<K>({ slots }: CoordinatedRequest<K>): readonly MachineId[] {
  return nodesOf(slots.filter(({ done }) => !done));
}

/** A wait counts nodes, whereas a quorum counts replicas, of which a fallback may hold several. */
function traceWait<K, W>(effects: QuorumEffects<K, W>, request: CoordinatedRequest<K>, empty: K): void {
  if (request.replied || effects.awaits === undefined) return;
  const { op, kind, need, slots } = request;
  const [of, have, counted] = [nodesOf(slots), respondedNodes(request), countResponses(request, empty)];
  const isNotFound = counted.notFound >= (need.notFound ?? Number.POSITIVE_INFINITY);
  const lacking = isNotFound ? 0 : Math.max(0, need.all - counted.all, need.primary - counted.primary);
  const what = kind === 'put' ? 'acknowledgement of the write' : 'responses to the read';
  effects.awaits(op, { need: Math.min(of.length, have.length + lacking), of, have, what, isMajority: false });
}

/** Records that a request has met its quorum, and whether it needed fallbacks for that. */
function explainQuorum<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  config: C,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  const { key, kind, copy, slots } = request;
  const need = Math.max(request.need.all, request.need.primary);
  const facts = { key, have: respondedNodes(request), need };
  const done = slots.filter((slot) => slot.done);
  const standIns = done.filter((slot) => !isPrimary(slot));
  const isSloppy = standIns.length > 0 && done.length - standIns.length < need;
  const isCountedAgain = facts.have.length < need;
  const sloppyQuorum = isCountedAgain
    ? `a sloppy quorum of ${need}, in which one node counted again as a fallback`
    : 'sloppy quorum';
  if (isSloppy) {
    const counted = isCountedAgain ? 'counted again ' : '';
    const replaced = [...new Set(standIns.map(({ home }) => home))];
    effects.because?.(kind === 'put' ? rule.sloppyWrite : rule.sloppyRead, {
      ...facts,
      fallbacks: nodesOf(standIns),
      replaced,
      counted,
    });
    const hasUnheardPrimary = slots.some((slot) => isPrimary(slot) && !slot.done);
    if (kind === 'get' && hasUnheardPrimary && copy === dialect.store.empty)
      effects.because?.(rule.emptyFallback, { key, fallbacks: nodesOf(standIns) });
  } else if (kind === 'put') {
    effects.because?.(rule.writeQuorumReached, facts);
  } else {
    effects.because?.(copy === dialect.store.empty ? rule.keyNotFound : rule.readQuorumReached, facts);
  }
  if (kind === 'get')
    effects.read?.(request.op, {
      replicas: facts.have,
      stateOf: (write: TrackedWrite) => statusIn(dialect, copy, write, config),
    });
  else
    explainNewSibling(effects, dialect.siblingsOf(copy, config), request.by, {
      ...facts,
      quorum: isSloppy ? sloppyQuorum : 'write quorum',
    });
}

/** Handles a replica's write acknowledgement, or its read response (`copy`). */
export function onReplicaResponse<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
  from: MachineId,
  copy: K | undefined,
): void {
  // The coordinator's own acknowledgement marks the end of its flush, which had held back the messages.
  if (request.kind === 'put' && from === env.self && !request.replied)
    effects.because?.(rule.writeSent, { node: from, places: nodesOf(request.slots), need: request.need.all });
  for (const slot of request.slots) {
    if (slot.at !== from) continue;
    slot.done = true;
    slot.copy = copy;
  }
  if (copy !== undefined) request.copy = dialect.store.merge(request.copy, copy);
  if (!request.replied) replyIfQuorumMet(dialect, env, effects, request);
  if (request.slots.every(({ done }) => done)) finishRequest(dialect, env, state, effects, request);
}

function replyIfQuorumMet<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  const { need, kind, copy } = request;
  const have = countResponses(request, dialect.store.empty);
  const isNotFound = need.notFound !== undefined && have.notFound >= need.notFound;
  traceWait(effects, request, dialect.store.empty);
  if ((have.all >= need.all && have.primary >= need.primary) || (isNotFound && have.all === 0)) {
    if (effects.because !== undefined) explainQuorum(dialect, env.config, effects, request);
    reply(effects, request, kind === 'put' ? { kind: 'done', copy } : { kind: 'got', copy });
  } else if (isNotFound || request.slots.every(({ done }) => done)) failQuorum(dialect, env, effects, request, false);
}

function reply<K, W>(
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
  message: Parameters<QuorumEffects<K, W>['reply']>[1],
): void {
  request.replied = true;
  effects.cancel(quorumTimers.requestTimeout, request.id);
  effects.reply(request.op, message);
}

function failQuorum<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
  timedOut: boolean,
): void {
  const { need, kind, copy } = request;
  const have = countResponses(request, dialect.store.empty);
  if (have.notFound > 0 && !timedOut)
    effects.because?.(rule.tooFewFound, {
      need: Math.max(need.all, need.primary),
      have: have.all,
      unreachable: request.slots.filter((slot) => !isPrimary(slot)).map(({ home }) => home),
    });
  else if (effects.because !== undefined) explainTimeout(env, effects, dialect.settings(env.config), request);
  reply(effects, request, { kind: 'error', ...dialect.quorumError(kind, need, have, timedOut), copy });
}

/** Records who did not respond, and whether a fallback existed. */
function explainTimeout<K, W, C>(
  env: QuorumEnv<K, C>,
  effects: QuorumEffects<K, W>,
  settings: QuorumSettings,
  request: CoordinatedRequest<K>,
): void {
  const { kind, need } = request;
  const [have, missing] = [respondedNodes(request), pendingNodes(request)];
  const peerRule = settings.silenceUs > 0 ? rule.failureUndetected : rule.quorumTimedOut;
  const read = request.precedesWrite ? 'read that precedes the write' : 'read';
  effects.because?.(missing.includes(env.self) ? rule.stillFlushing : peerRule, {
    node: env.self,
    kind: kind === 'put' ? 'write' : 'read',
    request: kind === 'put' ? 'write' : read,
    need: Math.max(need.all, need.primary),
    missing,
    responders: have.length === 0 ? 'none' : `only ${joinWithAnd(have.map(nodeReference))}`,
    // Silence is checked only at each tick.
    silence: `${settings.silenceUs / US_PER_S} to ${(settings.silenceUs + settings.tickUs) / US_PER_S} s`,
    limit: settings.requestTimeoutUs,
    fallback: env.size > settings.n ? ' in time' : ', and no fallback node existed',
  });
}

/** Marks the replicas that have not responded as down and sends the request to fallback nodes. */
export function onReplicaTimeout<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  const settings = dialect.settings(env.config);
  const nowUs = env.monotonicUs();
  for (const peer of pendingNodes(request)) {
    if (!state.detector.isUp(peer)) continue;
    state.detector.markDown(peer, nowUs);
    if (peer !== env.self)
      effects.because?.(rule.markedDown, {
        node: env.self,
        peer,
        silence: settings.replicaTimeoutUs,
        limit: settings.replicaTimeoutUs,
      });
  }
  const fallbacks = new Set<MachineId>();
  for (const slot of request.slots) {
    if (slot.done || isPeerUp(env, state, slot.at)) continue;
    const next = findFallbackNode(env, state, settings, request.key, request.slots);
    if (next === undefined) continue;
    slot.at = next;
    fallbacks.add(next);
    if (request.kind === 'put') effects.because?.(rule.fallbackWrite, { at: next, home: slot.home });
  }
  for (const at of fallbacks) sendToReplica(effects, request, at);
  if (fallbacks.size > 0) {
    traceWait(effects, request, dialect.store.empty);
    effects.timer(quorumTimers.replicaTimeout, request.id, settings.replicaTimeoutUs, settings.replicaTimeoutUs);
  } else if (request.replied) finishRequest(dialect, env, state, effects, request);
}

export function onRequestTimeout<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  if (!request.replied) failQuorum(dialect, env, effects, request, true);
  finishRequest(dialect, env, state, effects, request);
}

/**
 * Ends a request and sends read repairs to stale replicas. For a replica that never responded,
 * schedules anti-entropy if this node is a primary for the key, or else stores a hint for the
 * write.
 */
export function finishRequest<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
): void {
  const { store } = dialect;
  const { id, key, copy, kind, slots } = request;
  state.requests.delete(id);
  effects.cancel(quorumTimers.replicaTimeout, id);
  effects.cancel(quorumTimers.requestTimeout, id);

  const isPrimaryReplica = slots.some(({ home }) => home === env.self);
  const repaired: MachineId[] = [];
  for (const slot of slots) {
    if (!slot.done) {
      if (isPrimaryReplica) state.peersToSync.add(slot.home);
      else if (kind === 'put') storeReplica(env, store, state, key, copy, [slot.home]);
    } else if (!repaired.includes(slot.at) && needsReadRepair(dialect, request, slot)) {
      repaired.push(slot.at);
      repairReplica(dialect, env, state, effects, request, slot.at);
    }
  }

  if (repaired.length > 0 || !isReapCandidate(dialect, env.config, request)) return;
  if (kind === 'put') readBackTombstone(dialect, env, state, effects, request);
  else for (const at of nodesOf(slots)) effects.send(at, { kind: 'reap', key, copy });
}

function needsReadRepair<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  request: CoordinatedRequest<K>,
  slot: ReplicaSlot<K>,
): boolean {
  if (request.kind === 'put' || slot.copy === undefined) return false;
  const isStale = dialect.store.merge(slot.copy, request.copy) !== slot.copy;
  return isStale && (isPrimary(slot) || dialect.repairsFallbacks === true);
}

function repairReplica<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  request: CoordinatedRequest<K>,
  at: MachineId,
): void {
  const { key, copy } = request;
  const homes = homesAt(request, at);
  effects.because?.(at === env.self ? rule.ownReadRepair : rule.readRepair, {
    node: env.self,
    peer: at,
    read: request.by,
    preceding: request.precedesWrite ? 'the read that preceded ' : '',
  });

  if (at === env.self) {
    explainMerge(dialect, env, state, effects, { key, copy, homes }, rule.selfRepaired);
    storeReplica(env, dialect.store, state, key, copy, homes);
  } else {
    effects.send(at, { kind: 'repair', key, copy, homes });
  }
}

/**
 * Follows a delete with an internal read, which checks that all primaries agree (riak_kv_delete).
 */
function readBackTombstone<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  deletion: CoordinatedRequest<K>,
): void {
  const request: CoordinatedRequest<K> = {
    ...deletion,
    id: state.nextRequestId++,
    kind: 'get',
    slots: deletion.slots.map((slot) => ({ ...slot, done: false })),
    copy: readWithHints(dialect.store, state, deletion.key),
    sinceUs: env.activeUs(),
  };
  state.requests.set(request.id, request);
  startRequest(dialect, env, state, effects, request);
}

function forwardToCoordinator<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  op: OpId,
  at: MachineId,
  message: QuorumClientMessage<W>,
): void {
  const { replicaTimeoutUs, requestTimeoutUs } = dialect.settings(env.config);
  effects.because?.(rule.relayed, { node: env.self, key: message.key, to: at });
  traceForwardedWait(effects, op, at, []);
  const dialUs = replicaTimeoutUs > 0 ? replicaTimeoutUs : COORDINATOR_TIMEOUT_US;
  state.forwarded.set(effects.call(dialect.process, at, message, { dialUs, silenceUs: requestTimeoutUs }), {
    op,
    at,
    message,
  });
}

export function traceForwardedWait<K, W>(
  effects: QuorumEffects<K, W>,
  op: OpId,
  coordinator: MachineId,
  have: readonly MachineId[],
): void {
  effects.awaits?.(op, { need: 1, of: [coordinator], have, what: 'the result of the forwarded request' });
}

/** put_coordinator_failure_timeout: Riak tries another coordinator after 3 s. */
const COORDINATOR_TIMEOUT_US = 3_000_000;
