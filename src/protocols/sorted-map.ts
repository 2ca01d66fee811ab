import type { Copyable } from '../core/copy.ts';
import { hashText } from './hash.ts';

interface TreeNode<V> {
  readonly key: string;
  readonly value: V;
  readonly priority: number;
  readonly left: Tree<V>;
  readonly right: Tree<V>;
}

type Tree<V> = TreeNode<V> | undefined;

/**
 * An immutable map, sorted by key. An update takes O(log n) and shares the rest of the tree, so
 * logs and messages can hold every version. It is a treap whose priorities are hashes of the keys:
 * the shape depends only on the keys, not on the order of the updates.
 */
export class SortedMap<V extends object | string> implements Copyable {
  static readonly EMPTY = new SortedMap<never>(undefined, 0);

  private readonly root: Tree<V>;
  readonly size: number;

  private constructor(root: Tree<V>, size: number) {
    this.root = root;
    this.size = size;
  }

  copy(): this {
    return this;
  }

  get(key: string): V | undefined {
    return find(this.root, key)?.value;
  }

  /** Returns a map with `key` set to `value`, or this same map if nothing changes. */
  with(key: string, value: V): SortedMap<V> {
    const old = this.get(key);
    if (old === value) return this;
    // Keep 30 bits of the hash, so that V8 stores the priority as a small integer.
    const leaf = { key, value, priority: hashText(key, 0) >>> 2, left: undefined, right: undefined };
    return new SortedMap(insert(this.root, leaf), old === undefined ? this.size + 1 : this.size);
  }

  /** Returns a map without `key`, or this same map if the key is absent. */
  without(key: string): SortedMap<V> {
    return this.get(key) === undefined ? this : new SortedMap(remove(this.root, key), this.size - 1);
  }

  /** The values whose keys start with `prefix`, in key order. */
  values(prefix = ''): V[] {
    const out: V[] = [];
    collect(this.root, prefix, out);
    return out;
  }

  /**
   * The values that `other` does not have under the same key, in key order. Subtrees that the maps
   * share are skipped.
   */
  valuesNotIn(other: SortedMap<V>): V[] {
    const out: V[] = [];
    collectDifferent(this.root, other.root, out);
    return out;
  }
}

function find<V>(tree: Tree<V>, key: string): Tree<V> {
  let node = tree;
  while (node !== undefined && node.key !== key) node = key < node.key ? node.left : node.right;
  return node;
}

function branch<V>({ key, value, priority }: TreeNode<V>, left: Tree<V>, right: Tree<V>): TreeNode<V> {
  return { key, value, priority, left, right };
}

/** Of two nodes with equal priorities, the one with the smaller key is the ancestor. */
function insert<V>(tree: Tree<V>, leaf: TreeNode<V>): TreeNode<V> {
  if (tree === undefined) return leaf;
  if (leaf.key === tree.key) return branch(leaf, tree.left, tree.right);
  if (leaf.key < tree.key) {
    const left = insert(tree.left, leaf);
    return left.priority >= tree.priority
      ? branch(left, left.left, branch(tree, left.right, tree.right))
      : branch(tree, left, tree.right);
  }
  const right = insert(tree.right, leaf);
  return right.priority > tree.priority
    ? branch(right, branch(tree, tree.left, right.left), right.right)
    : branch(tree, tree.left, right);
}

function remove<V>(tree: Tree<V>, key: string): Tree<V> {
  if (tree === undefined) return undefined;
  if (key === tree.key) return concat(tree.left, tree.right);
  return key < tree.key
    ? branch(tree, remove(tree.left, key), tree.right)
    : branch(tree, tree.left, remove(tree.right, key));
}

/** Every key of `low` must be smaller than every key of `high`. */
function concat<V>(low: Tree<V>, high: Tree<V>): Tree<V> {
  if (low === undefined || high === undefined) return low ?? high;
  return low.priority >= high.priority
    ? branch(low, low.left, concat(low.right, high))
    : branch(high, concat(low, high.left), high.right);
}

function collect<V>(tree: Tree<V>, prefix: string, out: V[]): void {
  if (tree === undefined) return;
  const matches = prefix === '' || tree.key.startsWith(prefix);
  if (matches || tree.key > prefix) collect(tree.left, prefix, out);
  if (matches) out.push(tree.value);
  if (matches || tree.key < prefix) collect(tree.right, prefix, out);
}

function collectDifferent<V>(tree: Tree<V>, other: Tree<V>, out: V[]): void {
  if (tree === undefined) return;
  const match = find(other, tree.key);
  if (match === tree) return;
  collectDifferent(tree.left, other !== undefined && tree.key <= other.key ? other.left : other, out);
  if (match?.value !== tree.value) out.push(tree.value);
  collectDifferent(tree.right, other !== undefined && tree.key >= other.key ? other.right : other, out);
}
