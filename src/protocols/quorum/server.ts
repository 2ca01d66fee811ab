import { SharedMap } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { PendingTable } from '../../core/pending-table.ts';
import type { CloseReason, Process } from '../../sim/process.ts';
import {
  mergePeerRows,
  onAntiEntropyRows,
  onMerkleTree,
  ringNeighbours,
  scheduleSyncOnConflict,
  startAntiEntropy,
} from './anti-entropy.ts';
import {
  coordinateRequest,
  finishRequest,
  onReplicaResponse,
  onReplicaTimeout,
  onRequestTimeout,
  traceForwardedWait,
} from './coordinator.ts';
import { explainMerge } from './explain-merge.ts';
import { FailureDetector } from './failure-detector.ts';
import { isPeerUp } from './preference-list.ts';
import { quorumRules as rule } from './rules.ts';
import {
  MIN_COMPACTION_RECORDS,
  onHandoffAck,
  readWithHints,
  restoreFromDisk,
  sendHintedHandoffs,
  storeReplica,
} from './storage.ts';
import { onReapTimer, scheduleReap, scheduleSyncIfReaped, wasReaped } from './tombstones.ts';
import {
  type CoordinatedRequest,
  type QuorumClientMessage,
  type QuorumDialect,
  type QuorumEffects,
  type QuorumEnv,
  type QuorumLogRecord,
  type QuorumMessage,
  type QuorumPeerMessage,
  type QuorumReply,
  type QuorumState,
  quorumTimers,
} from './types.ts';

class QuorumServer<K, W, C> implements Process<QuorumState<K>, QuorumLogRecord<K>, QuorumMessage<K, W>, C> {
  private readonly dialect: QuorumDialect<K, W, C>;

  constructor(dialect: QuorumDialect<K, W, C>) {
    this.dialect = dialect;
  }

  boot(env: QuorumEnv<K, C>, effects: QuorumEffects<K, W>, start: object | undefined): QuorumState<K> {
    const settings = this.dialect.settings(env.config);
    const state: QuorumState<K> = {
      data: new SharedMap(),
      hints: new SharedMap(),
      hintHomes: new SharedMap(),
      dotCounters: new SharedMap(),
      requests: new PendingTable(),
      // Seed ids from the clock, so that replies to requests from before a restart match nothing.
      // Timer tags have 31 bits.
      nextRequestId: 1 + (env.monotonicUs() % 2 ** 30),
      detector: new FailureDetector(env.size, env.activeUs()),
      peersToSync: new Set(),
      forwarded: new PendingTable(),
      pendingReaps: new PendingTable(),
      compactAt: MIN_COMPACTION_RECORDS,
    };
    if (start === undefined) {
      restoreFromDisk(state, env.disk.records);
      effects.because?.(rule.restored, { node: env.self, records: env.disk.length });
      for (const peer of ringNeighbours(settings, env.self)) state.peersToSync.add(peer);
    }
    effects.timer(quorumTimers.tick, 0, 0, start === undefined ? 0 : settings.tickUs);
    return state;
  }

  onCall(
    env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    op: OpId,
    message: QuorumMessage<K, W>,
  ): void {
    coordinateRequest(this.dialect, env, state, effects, op, message as QuorumClientMessage<W>);
  }

  /** Relays the coordinator's reply to a forwarded request. */
  onResponse(
    _env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    call: OpId,
    message: unknown,
  ): void {
    const relayed = state.forwarded.get(call);
    if (relayed === undefined) return;
    state.forwarded.delete(call);
    traceForwardedWait(effects, relayed.op, relayed.at, [relayed.at]);
    effects.reply(relayed.op, message as QuorumReply<K>);
  }

  /**
   * Tries another coordinator only if the request was never delivered; otherwise it may already
   * have taken effect.
   */
  onClose(
    env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    call: OpId,
    reason: CloseReason,
  ): void {
    const relayed = state.forwarded.get(call);
    if (relayed === undefined) return;
    state.forwarded.delete(call);
    const { op, at } = relayed;
    const message = relayed.message as QuorumClientMessage<W>;
    if (reason === 'reset' || reason === 'silent' || reason === 'closed') {
      effects.reply(op, {
        kind: 'error',
        ...this.dialect.quorumError(message.kind, message.need, { all: 0, primary: 0 }, true),
      });
      return;
    }
    state.detector.markDown(at, env.monotonicUs());
    coordinateRequest(this.dialect, env, state, effects, op, message);
  }

  onMessage(
    env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    from: MachineId,
    received: QuorumMessage<K, W>,
  ): void {
    const message = received as QuorumPeerMessage<K>;
    const dialect = this.dialect;
    if (from !== env.self) this.recordContact(env, state, effects, from);
    switch (message.kind) {
      case 'store':
        explainMerge(dialect, env, state, effects, message, rule.replicaStored);
        scheduleSyncIfReaped(dialect, env, state, message.key);
        storeReplica(env, dialect.store, state, message.key, message.copy, message.homes);
        scheduleSyncOnConflict(dialect, env, state, message.key, message.copy);
        effects.flush();
        effects.send(from, { kind: 'stored', id: message.id });
        return;
      case 'stored':
        this.onReplicaResponse(env, state, effects, state.requests.get(message.id), from, undefined);
        return;
      case 'fetch':
        effects.send(from, { kind: 'fetched', id: message.id, copy: readWithHints(dialect.store, state, message.key) });
        return;
      case 'fetched':
        this.onReplicaResponse(env, state, effects, state.requests.get(message.id), from, message.copy);
        return;
      case 'repair':
        explainMerge(dialect, env, state, effects, message, rule.readRepaired);
        scheduleSyncIfReaped(dialect, env, state, message.key);
        storeReplica(env, dialect.store, state, message.key, message.copy, message.homes);
        return;
      case 'reap':
        scheduleReap(dialect, env, state, effects, message.key, message.copy);
        return;
      case 'handoff':
        if (wasReaped(state, message.key) && dialect.isTombstone?.(message.copy, env.config) === false)
          effects.because?.(rule.resurrected, { from, node: env.self, key: message.key });
        explainMerge(dialect, env, state, effects, message, rule.hintApplied);
        // Sync with the sender too: it may be a primary that has deleted the key but kept the hint.
        mergePeerRows(dialect, env, state, [[message.key, message.copy]]);
        effects.flush();
        effects.send(from, { kind: 'handoff-ack', key: message.key, copy: message.copy });
        return;
      case 'handoff-ack':
        onHandoffAck(env, state, from, message.key, message.copy);
        return;
      case 'tick':
        effects.heartbeat(from, { kind: 'tock' });
        return;
      case 'tock':
        return;
      case 'compare':
        onMerkleTree(dialect, env, state, effects, from, message.tree);
        return;
      case 'equal':
        state.peersToSync.delete(from);
        return;
      case 'rows':
        onAntiEntropyRows(dialect, env, state, effects, from, message);
        return;
    }
  }

  private onReplicaResponse(
    env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    request: CoordinatedRequest<K> | undefined,
    from: MachineId,
    copy: K | undefined,
  ): void {
    if (request !== undefined) onReplicaResponse(this.dialect, env, state, effects, request, from, copy);
  }

  /**
   * Marks a peer as up. If it was down, either side may have missed writes, so anti-entropy is
   * scheduled.
   */
  private recordContact(
    env: QuorumEnv<K, C>,
    state: QuorumState<K>,
    effects: QuorumEffects<K, W>,
    peer: MachineId,
  ): void {
    const sinceUs = state.detector.downSinceUs[peer] as number;
    if (!state.detector.markUp(peer, env.activeUs())) return;
    effects.because?.(rule.markedUp, { node: env.self, peer, down: env.monotonicUs() - sinceUs });
    if (ringNeighbours(this.dialect.settings(env.config), env.self).includes(peer)) state.peersToSync.add(peer);
  }

  onTimer(env: QuorumEnv<K, C>, state: QuorumState<K>, effects: QuorumEffects<K, W>, kind: number, tag: number): void {
    const request = state.requests.get(tag);
    if (kind === quorumTimers.tick) this.tick(env, state, effects);
    else if (kind === quorumTimers.tombstoneRemoval) onReapTimer(this.dialect, env, state, effects, tag);
    else if (request !== undefined)
      (kind === quorumTimers.replicaTimeout ? onReplicaTimeout : onRequestTimeout)(
        this.dialect,
        env,
        state,
        effects,
        request,
      );
  }

  private tick(env: QuorumEnv<K, C>, state: QuorumState<K>, effects: QuorumEffects<K, W>): void {
    const settings = this.dialect.settings(env.config);
    effects.timer(quorumTimers.tick, 0, settings.tickUs, settings.tickUs);
    const nowUs = env.activeUs();
    for (const peer of env.peers) {
      if (peer === env.self || (settings.silenceUs === 0 && state.detector.isUp(peer))) continue;
      effects.heartbeat(peer, { kind: 'tick' });
      const silence = nowUs - (state.detector.lastContactUs[peer] as number);
      if (settings.silenceUs === 0 || silence < settings.silenceUs || !state.detector.isUp(peer)) continue;
      state.detector.markDown(peer, env.monotonicUs());
      effects.because?.(rule.markedDown, { node: env.self, peer, silence, limit: settings.silenceUs });
    }
    for (const request of state.requests.values()) {
      if (request.replied && nowUs - request.sinceUs >= settings.requestTimeoutUs)
        finishRequest(this.dialect, env, state, effects, request);
    }
    if (state.hints.size > 0) sendHintedHandoffs(env, state, effects, (home) => isPeerUp(env, state, home));
    for (const peer of state.peersToSync)
      if (isPeerUp(env, state, peer)) startAntiEntropy(this.dialect, env, state, effects, peer);
  }

  pendingWork(env: QuorumEnv<K, C>, state: QuorumState<K>, canReach: (peer: MachineId) => boolean): string | undefined {
    for (const request of state.requests.values())
      if (request.slots.some(({ at, done }) => !done && (at === env.self || canReach(at))))
        return 'a response from a replica';
    for (const { home } of state.hints.map.values()) if (canReach(home)) return 'hinted handoff';
    for (const peer of state.peersToSync) if (canReach(peer)) return 'an anti-entropy exchange';
    const { silenceUs } = this.dialect.settings(env.config);
    for (const peer of env.peers) {
      if (peer === env.self) continue;
      if (!state.detector.isUp(peer) && canReach(peer)) return 'a response from a node marked down';
      if (silenceUs > 0 && state.detector.isUp(peer) && !canReach(peer) && env.connected(peer))
        return 'the detection of an unreachable node';
    }
    return undefined;
  }

  busy(_env: QuorumEnv<K, C>, state: QuorumState<K>): boolean {
    return state.requests.size > 0;
  }
}

export function createQuorumServer<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
): Process<QuorumState<K>, QuorumLogRecord<K>, QuorumMessage<K, W>, C> {
  return new QuorumServer(dialect);
}
