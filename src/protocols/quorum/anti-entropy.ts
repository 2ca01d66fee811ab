import type { MachineId } from '../../core/ids.ts';
import { hashText } from '../hash.ts';
import { MerkleTree, merkleLeafOf } from '../merkle-tree.ts';
import { explainMerge } from './explain-merge.ts';
import { primaryReplicasOf } from './preference-list.ts';
import { quorumRules as rule } from './rules.ts';
import { storeReplica } from './storage.ts';
import type {
  QuorumDialect,
  QuorumEffects,
  QuorumEnv,
  QuorumPeerMessage,
  QuorumSettings,
  QuorumState,
} from './types.ts';

/** The nodes that share key ranges with this one. */
export function ringNeighbours({ ring, n }: QuorumSettings, self: MachineId): readonly MachineId[] {
  const { size } = ring;
  const near = Math.min(n, size) - 1;
  const around = Array.from({ length: 2 * near }, (_, i) => (self + (i < near ? i + 1 : near - 1 - i) + size) % size);
  return [...new Set(around)].filter((peer) => peer !== self);
}

/**
 * Anti-entropy (Dynamo, section 4.7): two neighbours compare Merkle trees of their shared keys and
 * exchange the differences. It runs after a restart, when a peer comes back up, and with the other
 * neighbours whenever an exchange brings new data.
 */
export function startAntiEntropy<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  peer: MachineId,
): void {
  effects.send(peer, { kind: 'compare', tree: buildMerkleTree(dialect, env, state, peer) });
}

function buildMerkleTree<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  peer: MachineId,
): MerkleTree {
  const tree = new MerkleTree();
  for (const [key, copy] of sharedRows(dialect, env, state, peer)) {
    const text = dialect.store.serialize(copy);
    tree.add(key, (seed) => hashText(text, hashText(key, seed)));
  }
  return tree.seal();
}

function sharedRows<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  peer: MachineId,
): readonly (readonly [string, K])[] {
  const settings = dialect.settings(env.config);
  return [...state.data.map].filter(([key]) => primaryReplicasOf(settings, key).includes(peer));
}

export function onMerkleTree<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  from: MachineId,
  tree: MerkleTree,
): void {
  const leaves = buildMerkleTree(dialect, env, state, from).differingLeaves(tree);
  effects.send(from, leaves.length === 0 ? { kind: 'equal' } : rowsFor(dialect, env, state, from, leaves, false));
}

function rowsFor<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  peer: MachineId,
  leaves: readonly number[],
  isReply: boolean,
): QuorumPeerMessage<K> {
  return {
    kind: 'rows',
    leaves,
    rows: sharedRows(dialect, env, state, peer).filter(([key]) => leaves.includes(merkleLeafOf(key))),
    isReply,
  };
}

export function onAntiEntropyRows<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  from: MachineId,
  { leaves, rows, isReply }: Extract<QuorumPeerMessage<K>, { kind: 'rows' }>,
): void {
  if (!isReply) {
    state.peersToSync.delete(from);
    effects.because?.(rule.compared, { node: env.self, peer: from, keys: rows.map(([key]) => key).join(', ') });
  }
  if (effects.because !== undefined)
    for (const [key, copy] of rows) explainMerge(dialect, env, state, effects, { key, copy }, rule.caughtUp);
  mergePeerRows(dialect, env, state, rows, from);
  // Reply with the merged rows.
  if (!isReply) effects.send(from, rowsFor(dialect, env, state, from, leaves, true));
}

/**
 * Merges rows from a peer. A change schedules anti-entropy with the key's other replicas, which may
 * also lack it. `upToDatePeer` is a replica that is known to have the rows.
 */
export function mergePeerRows<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  rows: readonly (readonly [string, K])[],
  upToDatePeer?: MachineId,
): void {
  const settings = dialect.settings(env.config);
  for (const [key, copy] of rows) {
    if (!storeReplica(env, dialect.store, state, key, copy, [env.self])) continue;
    for (const peer of primaryReplicasOf(settings, key))
      if (peer !== env.self && peer !== upToDatePeer) state.peersToSync.add(peer);
  }
}

/**
 * Schedules anti-entropy if a write conflicted with local data. Other replicas may have seen the
 * writes in a different order, which without dots yields different siblings.
 */
export function scheduleSyncOnConflict<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  key: string,
  incoming: K,
): void {
  const existing = state.data.get(key);
  if (existing === undefined || existing === incoming) return;
  for (const peer of primaryReplicasOf(dialect.settings(env.config), key))
    if (peer !== env.self) state.peersToSync.add(peer);
}
