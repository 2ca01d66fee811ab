import type { MachineId, OpId } from '../../core/ids.ts';
import { commandReference } from '../../core/references.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import { type LostConflict, recordLostConflicts, takeUndoneRemovals, watchRemoval } from '../lost-conflicts.ts';
import { descendsFrom, formatVersionVector } from '../version-vector.ts';
import { quorumRules as rule } from './rules.ts';
import { blindWritesAmong, isCart, type Sibling } from './shopping-cart.ts';
import type { QuorumClientMessage, QuorumDialect, QuorumEffects, QuorumEnv, QuorumState } from './types.ts';

interface Incoming<K, W> {
  readonly key: string;
  readonly copy: K;
  readonly homes?: readonly MachineId[];
  /** The client's request, if this node is coordinating it. */
  readonly put?: Extract<QuorumClientMessage<W>, { kind: 'put' }>;
}

/**
 * Records how a node is about to merge `copy` into its data. `usual` is the caption if there is no
 * conflict to form or resolve.
 */
export function explainMerge<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  incoming: Incoming<K, W>,
  usual: ExplanationRule,
): void {
  if (effects.because === undefined) return;
  const { store, resolutionOf } = dialect;
  const { key, copy, homes = [env.self] } = incoming;
  const facts = { node: env.self, key, homes, vector: formatVersionVector(store.vectorOf(copy)) };
  if (!homes.includes(env.self)) {
    effects.because(usual === rule.replicaStored ? rule.hintStored : usual, facts);
    return;
  }
  const before = state.data.get(key) ?? store.empty;
  const after = store.merge(before, copy);
  if (after === before) {
    if (usual === rule.hintApplied) effects.because(rule.hintRedundant, facts);
    return;
  }
  const resolution = resolutionOf(after, env.config);
  if (resolution === 'siblings')
    effects.because(
      blindWritesAmong(dialect.siblingsOf(after, env.config)).length > 0 ? rule.blindSiblingsKept : rule.siblingsKept,
      facts,
    );
  else if (resolution !== undefined) effects.because(rule.latestKept, facts);
  else if (resolutionOf(before, env.config) === 'siblings') effects.because(rule.siblingsReplaced, facts);
  else {
    const isCrdt = store.usesActorEpochs === true && dialect.siblingsOf(after, env.config).length === 0;
    const isMerge = isCrdt && !descendsFrom(store.vectorOf(copy), store.vectorOf(before));
    effects.because(isMerge ? rule.crdtMerged : usual, facts);
  }
  const losses = [
    ...dialect.losersOf(after, env.config),
    ...findUndoneRemovals(dialect, env.config, state, incoming, after),
  ];
  const located = losses.map((loss) => ({ ...loss, facts: { ...loss.facts, node: env.self } }));
  recordLostConflicts(effects, located, dialect.losersOf(before, env.config));
}

/** Records that the acknowledged write `by` has joined other values instead of replacing them. */
export function explainNewSibling<K, W>(
  effects: QuorumEffects<K, W>,
  siblings: readonly Sibling[],
  by: OpId,
  facts: RuleFacts,
): void {
  const others = siblings.filter((sibling) => sibling.by !== by).map((sibling) => sibling.by);
  if (others.length === 0 || others.length === siblings.length) return;
  const why = blindWritesAmong(siblings).includes(by)
    ? 'a write without the causal context of a read replaces nothing'
    : 'the writes were concurrent';
  const rivals = others.length === 1 ? commandReference(others[0] as OpId) : `${others.length} other values`;
  effects.because?.(rule.siblingAdded, { ...facts, rivals, why });
}

/** The removals through this node that `merged` undoes, other than by a later write through it. */
function findUndoneRemovals<K, W, C>(
  dialect: QuorumDialect<K, W, C>,
  config: C,
  state: QuorumState<K>,
  { key, put }: Incoming<K, W>,
  merged: K,
): readonly LostConflict[] {
  if (put !== undefined) {
    const item = put.cart?.action === 'take' ? put.cart.item : dialect.removedElementOf?.(put.change);
    if (item !== undefined) watchRemoval(state, key, item, put.by);
  }
  const siblings = dialect.siblingsOf(merged, config);
  const undone = takeUndoneRemovals(state, key, (item) => {
    const cart = siblings.find(({ value }) => isCart(value) && value.has(item));
    return cart === undefined
      ? dialect.findWinningAdd?.(merged, item)
      : { rule: rule.removalLost, winner: cart.by, facts: { item } };
  });
  // A cart that has replaced the one without the item is no conflict.
  return undone.filter((loss) =>
    loss.rule === rule.removalLost
      ? siblings.some(({ by }) => by === loss.op)
      : put === undefined || put.by === loss.op,
  );
}

/** The tombstones among a key's versions that lose to a live sibling. */
export function findLostDeletes(versions: readonly Sibling[]): readonly LostConflict[] {
  const live = versions.find(({ value }) => value !== null);
  if (live === undefined) return [];
  return versions
    .filter(({ value }) => value === null)
    .map(({ by }) => ({ rule: rule.deleteLost, op: by, winner: live.by }));
}
