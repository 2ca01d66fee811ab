import type { Copyable } from '../core/copy.ts';
import { hashText } from './hash.ts';

// An immutable map, sorted by key. An update takes O(log n) and shares the rest of the tree, so logs and messages can
// hold every version: after `b = a.with('x', v)`, `a` is unchanged, and `b.valuesNotIn(a)` finds v without a full scan.
//
// It is a treap: a binary search tree by key, in which no node has a higher priority than its parent. Of two nodes with
// equal priorities, the one with the smaller key is the ancestor. Priorities are hashes of the keys, so the tree is
// balanced on average, and its shape depends only on the keys, not on the order of the updates.

interface TreeNode<V> {
  readonly key: string;
  readonly value: V;
  readonly priority: number;
  readonly left: Tree<V>;
  readonly right: Tree<V>;
}

type Tree<V> = TreeNode<V> | undefined;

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

/** A copy of a node with other children. */
function withChildren<V>({ key, value, priority }: TreeNode<V>, left: Tree<V>, right: Tree<V>): TreeNode<V> {
  return { key, value, priority, left, right };
}

/** Adds or replaces a key. A new node starts as a leaf, and is rotated upwards while it outranks its parent. */
function insert<V>(tree: Tree<V>, leaf: TreeNode<V>): TreeNode<V> {
  if (tree === undefined) return leaf;
  if (leaf.key === tree.key) return withChildren(leaf, tree.left, tree.right);
  if (leaf.key < tree.key) {
    const left = insert(tree.left, leaf);
    return left.priority >= tree.priority ? rotateRight(tree, left) : withChildren(tree, left, tree.right);
  }
  const right = insert(tree.right, leaf);
  return right.priority > tree.priority ? rotateLeft(tree, right) : withChildren(tree, tree.left, right);
}

/** Lifts `left`, which replaces the left subtree of `parent`, above that parent. */
function rotateRight<V>(parent: TreeNode<V>, left: TreeNode<V>): TreeNode<V> {
  return withChildren(left, left.left, withChildren(parent, left.right, parent.right));
}

/** The mirror image of `rotateRight`. */
function rotateLeft<V>(parent: TreeNode<V>, right: TreeNode<V>): TreeNode<V> {
  return withChildren(right, withChildren(parent, parent.left, right.left), right.right);
}

function remove<V>(tree: Tree<V>, key: string): Tree<V> {
  if (tree === undefined) return undefined;
  if (key === tree.key) return concat(tree.left, tree.right);
  return key < tree.key
    ? withChildren(tree, remove(tree.left, key), tree.right)
    : withChildren(tree, tree.left, remove(tree.right, key));
}

/** Joins two trees. Every key of `low` must be smaller than every key of `high`. */
function concat<V>(low: Tree<V>, high: Tree<V>): Tree<V> {
  if (low === undefined || high === undefined) return low ?? high;
  return low.priority >= high.priority
    ? withChildren(low, low.left, concat(low.right, high))
    : withChildren(high, concat(low, high.left), high.right);
}

/** The keys with a prefix are adjacent, so from a node without it, only one side can lead to them. */
function collect<V>(tree: Tree<V>, prefix: string, out: V[]): void {
  if (tree === undefined) return;
  const matches = prefix === '' || tree.key.startsWith(prefix);
  if (matches || tree.key > prefix) collect(tree.left, prefix, out);
  if (matches) out.push(tree.value);
  if (matches || tree.key < prefix) collect(tree.right, prefix, out);
}

/** Appends the values of `tree` that `other` does not have under the same key. */
function collectDifferent<V>(tree: Tree<V>, other: Tree<V>, out: V[]): void {
  if (tree === undefined) return;
  const match = find(other, tree.key);
  const isSharedSubtree = match === tree;
  if (isSharedSubtree) return;

  // Where the order of the keys allows it, descend in `other` too, which shortens the searches further down.
  const otherForLeft = other !== undefined && tree.key <= other.key ? other.left : other;
  const otherForRight = other !== undefined && tree.key >= other.key ? other.right : other;
  collectDifferent(tree.left, otherForLeft, out);
  if (match?.value !== tree.value) out.push(tree.value);
  collectDifferent(tree.right, otherForRight, out);
}
