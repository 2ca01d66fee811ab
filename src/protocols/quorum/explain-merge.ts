import type { MachineId } from '../../core/ids.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import { descendsFrom, formatVersionVector } from '../version-vector.ts';
import { quorumRules as rule } from './rules.ts';
import type { QuorumDialect, QuorumEffects, QuorumEnv, QuorumState } from './types.ts';

/**
 * Records how a node is about to merge `copy` into its data. `usual` is the caption if there is no
 * conflict to form or resolve.
 */
export function explainMerge<K, W, C>(
  { store, resolutionOf }: QuorumDialect<K, W, C>,
  env: QuorumEnv<K, C>,
  state: QuorumState<K>,
  effects: QuorumEffects<K, W>,
  { key, copy, homes = [env.self] }: { readonly key: string; readonly copy: K; readonly homes?: readonly MachineId[] },
  usual: ExplanationRule,
): void {
  if (effects.because === undefined) return;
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
  if (resolution !== undefined) effects.because(resolution === 'siblings' ? rule.siblingsKept : rule.latestKept, facts);
  else if (resolutionOf(before, env.config) === 'siblings') effects.because(rule.siblingsReplaced, facts);
  else {
    const isMerge = store.usesActorEpochs === true && !descendsFrom(store.vectorOf(copy), store.vectorOf(before));
    effects.because(isMerge ? rule.crdtMerged : usual, facts);
  }
}
