import { SharedMap } from '../../core/copy.ts';
import type { EtcdStore, KeyValue } from './types.ts';

// Lets a prefix read avoid a scan of all keys. The index, `store.trie`, maps each proper prefix of a key, except the
// empty one, to the characters that can follow it. For the keys `ab`, `abc` and `ad`, it maps `a` to `bd` and `ab` to
// `c`. A store has no index until a prefix read needs it, and from then on store.ts keeps it up to date.

/** The entries whose keys start with `prefix`, in order of creation. */
export function entriesWithPrefix(store: EtcdStore, prefix: string): (readonly [string, KeyValue])[] {
  if (prefix === '') return [...store.keys.map];
  if (store.trie === undefined) {
    store.trie = new SharedMap();
    for (const key of store.keys.map.keys()) indexKey(store, key);
  }

  // Search breadth first. The loop also visits the strings that it appends to the queue.
  const found: (readonly [string, KeyValue])[] = [];
  const queue = [prefix];
  for (const candidate of queue) {
    const value = store.keys.get(candidate);
    if (value !== undefined) found.push([candidate, value]);
    const following = store.trie.get(candidate) ?? '';
    for (let i = 0; i < following.length; i++) queue.push(candidate + following.charAt(i));
  }
  return found.sort(([, a], [, b]) => a.create - b.create);
}

/** Adds a new key's prefixes, longest first. */
export function indexKey({ trie }: EtcdStore, key: string): void {
  if (trie === undefined) return;
  for (let length = key.length - 1; length > 0; length--) {
    const prefix = key.slice(0, length);
    const next = key.charAt(length);
    const following = trie.get(prefix) ?? '';
    // If another key has added this step, it has added those of the shorter prefixes too.
    if (following.includes(next)) return;
    trie.set(prefix, following + next);
  }
}

/** Prunes the branch of a key that has been deleted from the store, back to a prefix that another key needs. */
export function unindexKey({ trie, keys }: EtcdStore, key: string): void {
  if (trie === undefined) return;
  let leaf = key;
  while (leaf.length > 1) {
    const isNeeded = trie.has(leaf) || keys.has(leaf);
    if (isNeeded) return;

    const parent = leaf.slice(0, -1);
    const following = trie.get(parent)?.replace(leaf.slice(-1), '') ?? '';
    if (following === '') trie.delete(parent);
    else trie.set(parent, following);
    leaf = parent;
  }
}
