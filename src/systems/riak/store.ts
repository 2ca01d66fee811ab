import { DottedCrdt } from '../../protocols/crdt.ts';
import { createQuorumServer } from '../../protocols/quorum/server.ts';
import type { QuorumRequirement } from '../../protocols/quorum/types.ts';
import { formatVersionVector } from '../../protocols/version-vector.ts';
import type { RiakConfig } from './options.ts';
import { applyPut, isTombstone, type RiakPut, siblingsOf } from './riak-object.ts';

const EMPTY_OBJECT = new DottedCrdt();

export const server = createQuorumServer<DottedCrdt, RiakPut, RiakConfig>({
  process: 'riak',
  store: {
    empty: EMPTY_OBJECT,
    merge: (a, b) => (a === EMPTY_OBJECT ? b : a.merge(b)),
    write: applyPut,
    vectorOf: ({ clock }) => clock,
    usesActorEpochs: true,
    serialize: ({ clock, items }) =>
      `${formatVersionVector(clock)} ${items.map(({ path, value, dot }) => JSON.stringify([path, value, dot.count])).join(' ')}`,
  },
  resolutionOf(object, { allowMult }) {
    if (siblingsOf(object).length < 2) return undefined;
    return allowMult ? 'siblings' : 'last write wins';
  },
  settings: (config) => config,
  coordinatesAnyRead: true,
  repairsFallbacks: true,
  isTombstone,

  /**
   * Rejects an unsatisfiable quorum up front (validate/2 in riak_kv_put_fsm.erl and
   * riak_kv_get_fsm.erl).
   */
  refusal({ n }, kind, { all, primary }, _available, livePrimaries) {
    const name = quorumOptionNames(kind)[1];
    const required = Math.max(all, primary);
    if (required > n) return { error: `{error,{n_val_violation,${n}}}`, why: `${required} replicas must respond, but n_val is ${n}` };
    if (primary > livePrimaries) {
      const why = `${primary} of the key's primary replicas must respond, but ${livePrimaries} ${livePrimaries === 1 ? 'is' : 'are'} up`;
      return { error: `{error,{${name}_val_unsatisfied,${primary},${livePrimaries}}}`, why };
    }
    // A sloppy quorum is always possible, since one node can be the fallback for all the others.
    return undefined;
  },

  /**
   * Builds the error for a missed quorum (response/1 in riak_kv_put_core.erl and
   * riak_kv_get_core.erl).
   */
  quorumError(kind, need: QuorumRequirement, have: QuorumRequirement, timedOut) {
    const [quorumOption, primaryOption] = quorumOptionNames(kind);
    if (timedOut) return { status: 'unknown', error: '{error,timeout}' };
    const [name, wanted, got] =
      have.primary < need.primary ? [primaryOption, need.primary, have.primary] : [quorumOption, need.all, have.all];
    return { status: 'unknown', error: `{error,{${name}_val_unsatisfied,${wanted},${got}}}` };
  },
});

function quorumOptionNames(kind: 'get' | 'put'): readonly [string, string] {
  return kind === 'get' ? ['r', 'pr'] : ['w', 'pw'];
}
