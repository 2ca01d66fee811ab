import { hasKeyPrefix } from '../../../../src/systems/kubernetes/objects.ts';
import { type Family, isProcess, type Node } from './family.ts';

// "Efficient detection of changes" and "Resource versions" in Kubernetes's API concepts: a cache is the store as of one
// revision, and a client that has seen a revision accepts no older one. The eventual store has no shared revisions.

const usesEtcd = ({ kind }: Node): boolean => kind.config.etcd?.eventual === false;

export const watchCaches: Family = {
  name: 'watch cache',
  includes: (node) => isProcess(node, 'apiserver') && usesEtcd(node),
  createInvariants: (listNodes) => ({
    neverFall: { 'the revision': ({ rv }) => rv },
    sampled: {
      "the cache has the store's objects as of its revision"({ memory: { ready, rv, cache } }) {
        const store = listNodes('etcd').find(({ memory }) => memory?.store.rev === rv)?.memory.store;
        if (!ready || store === undefined) return true;
        return (
          store.keys.size === cache.size && [...store.keys.map].every(([key, { mod }]) => cache.get(key)?.rv === mod)
        );
      },
    },
  }),
};

/** kube-proxy has no other state than its informer. */
const informerOf = (memory) => (memory.prefixes === undefined ? memory.informer : memory);

export const informers: Family = {
  name: 'informer',
  includes: (node) => informerOf(node.memory) !== undefined && usesEtcd(node),
  createInvariants: (listNodes) => ({
    neverFall: { 'the revision': (memory) => informerOf(memory).rv },
    sampled: {
      'the cache has the watched objects as of its revision'({ memory }) {
        const { synced, rv, items, prefixes, node } = informerOf(memory);
        const cache = listNodes('apiserver').find(({ memory: api }) => api?.ready && api.rv === rv)?.memory.cache;
        if (!synced || cache === undefined) return true;

        const isWatched = ({ key, object }): boolean =>
          prefixes.some((prefix) => hasKeyPrefix(key, prefix)) &&
          (node === undefined || !hasKeyPrefix(key, 'pods') || object.at === node);
        const watched = [...cache.map.values()].filter(isWatched);
        return watched.length === items.size && watched.every((item) => items.get(item.key)?.rv === item.rv);
      },
    },
  }),
};
