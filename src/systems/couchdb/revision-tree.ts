import type { Copyable } from '../../core/copy.ts';
import { NO_OP, type OpId } from '../../core/ids.ts';
import type { Json } from '../../core/json-value-type.ts';
import { md5, toHex } from '../../core/md5.ts';
import { compareCodeUnits } from '../../core/order.ts';
import type { WriteStatus } from '../../protocols/write-tracking.ts';
import {
  type ErlangTerm,
  encodeAtom,
  encodeBinary,
  encodeInteger,
  encodeList,
  jsonToErlangTerm,
  termToBinary,
} from './erlang-term.ts';

/**
 * A revision id such as `2-92e005650e33e86a6c19137f39b3827e`: the number of edits, and a hash of
 * the body and the parent revision.
 */
export type RevId = string;

export interface Revision {
  readonly id: RevId;
  readonly parent: RevId | null;
  /**
   * The document's value. Null for a deletion, or for an ancestor that was replicated without its
   * body.
   */
  readonly value: string | null;
  readonly bodyMissing?: true;
  /** The client operation that created this revision, for explanations. */
  readonly by: OpId;
}

/**
 * A document's revision tree, sorted by generation and hash so that equal sets of revisions give
 * equal trees. Trees are immutable, so process state, disks, messages and checkpoints share them.
 */
export class RevisionTree implements Copyable {
  /** The last revision in sort order, and the tree without it. Undefined for the empty tree. */
  readonly top: { readonly revision: Revision; readonly rest: RevisionTree } | undefined;
  readonly length: number;
  /** The leaf revisions, with the winner first. */
  readonly leaves: readonly Revision[];

  constructor(top?: RevisionTree['top']) {
    this.top = top;
    this.length = top === undefined ? 0 : top.rest.length + 1;
    this.leaves =
      top === undefined
        ? []
        : [...top.rest.leaves.filter(({ id }) => id !== top.revision.parent), top.revision].sort(byPrecedence);
  }

  copy(): this {
    return this;
  }
}

export const EMPTY_TREE: RevisionTree = new RevisionTree();

/** Yields the revisions in descending order. */
function* descend(tree: RevisionTree): Generator<Revision> {
  for (let { top } = tree; top !== undefined; top = top.rest.top) yield top.revision;
}

export function revisionsOf(tree: RevisionTree): readonly Revision[] {
  return [...descend(tree)].reverse();
}

export function findRevision(tree: RevisionTree, id: RevId): Revision | undefined {
  for (const revision of descend(tree))
    if (byGeneration(revision.id, id) <= 0) return revision.id === id ? revision : undefined;
  return undefined;
}

export function hasBody(tree: RevisionTree, id: RevId): boolean {
  const revision = findRevision(tree, id);
  return revision !== undefined && revision.bodyMissing !== true;
}

/** Builds a revision tree from revisions with distinct ids. */
export function buildRevisionTree(revisions: readonly Revision[]): RevisionTree {
  return revisions.toSorted((a, b) => byGeneration(a.id, b.id)).reduce(extend, EMPTY_TREE);
}

function extend(rest: RevisionTree, revision: Revision): RevisionTree {
  return new RevisionTree({ revision, rest });
}

function byGeneration(a: RevId, b: RevId): number {
  return a === b ? 0 : generationOf(a) - generationOf(b) || compareCodeUnits(a, b);
}

function generationOf(id: RevId): number {
  return Number(id.slice(0, id.indexOf('-')));
}

export function isDeletion({ value, bodyMissing }: Revision): boolean {
  return value === null && bodyMissing !== true;
}

/** couch_db:new_revid: the same edit of the same parent gets the same id on every database. */
export function createChildRevision(parent: RevId | null, value: string | null, by: OpId): Revision {
  const generation = parent === null ? 0 : generationOf(parent);
  const parentHash =
    parent === null ? encodeInteger(0) : encodeBinary(hexToBytes(parent.slice(parent.indexOf('-') + 1)));
  const parts: readonly ErlangTerm[] = [
    encodeAtom(String(value === null)),
    encodeInteger(generation),
    parentHash,
    jsonToErlangTerm(bodyOf(value)),
    encodeList([]),
  ];
  return { id: `${generation + 1}-${toHex(md5(termToBinary(encodeList(parts))))}`, parent, value, by };
}

/**
 * A JSON object is stored as the whole document, and any other value in the field `v`. The `_id` is
 * not part of the body, so it does not affect the revision id.
 */
export function bodyOf(value: string | null): Readonly<Record<string, Json>> {
  if (value === null) return {};
  if (!value.startsWith('{')) return { v: value };
  try {
    const { _id, ...body } = JSON.parse(value) as Record<string, Json>;
    return body;
  } catch {
    return { v: value };
  }
}

function hexToBytes(hex: string): Uint8Array {
  return Uint8Array.from({ length: hex.length / 2 }, (_, i) => Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16));
}

/**
 * Orders leaves as couch_doc:to_doc_info does: live before deleted, then the longer history, then
 * the larger hash. Timestamps are not used.
 */
function byPrecedence(a: Revision, b: Revision): number {
  return Number(isDeletion(a)) - Number(isDeletion(b)) || byGeneration(b.id, a.id);
}

export function winningRevision(tree: RevisionTree): Revision | undefined {
  return tree.leaves[0];
}

/** CouchDB's `_conflicts`: the live leaves other than the winner. */
export function conflictingRevisions(tree: RevisionTree): readonly Revision[] {
  return tree.leaves.slice(1).filter((leaf) => !isDeletion(leaf));
}

/** Explains why one live leaf revision wins over another. */
export function describeWinReason(winner: Revision, loser: Revision): string {
  return generationOf(winner.id) > generationOf(loser.id) ? 'has the longer history' : 'has the larger hash';
}

/** Abbreviates a revision id to its generation and four hash digits: `2-92e0`. */
export function abbreviateRevId(rev: RevId): string {
  return rev.slice(0, rev.indexOf('-') + 5);
}

/**
 * Maps each tree to the trees that it is known to contain. This cache lets a merge of two replicas
 * skip the revisions that they merged before.
 */
const subsumed = new WeakMap<RevisionTree, WeakSet<RevisionTree>>();

/**
 * Merges two trees, preferring revisions that have their body. Returns `tree` itself if `others`
 * adds nothing.
 */
export function mergeTrees(tree: RevisionTree, others: RevisionTree): RevisionTree {
  if (tree.length === 0) return others;
  const merged: Revision[] = [];
  // The result is `base` extended by the first `changed` revisions of `merged`.
  let base = tree;
  let changed = 0;
  let ours = tree;
  let theirs = others;
  while (theirs.top !== undefined && ours !== theirs && !subsumed.get(ours)?.has(theirs)) {
    const own = ours.top;
    const other = theirs.top;
    const order = own === undefined ? -1 : byGeneration(own.revision.id, other.revision.id);
    if (own !== undefined && order >= 0) ours = own.rest;
    if (order <= 0) theirs = other.rest;
    if (own === undefined || order < 0 || (order === 0 && own.revision.bodyMissing && !other.revision.bodyMissing)) {
      changed = merged.push(other.revision);
      base = ours;
    } else merged.push(own.revision);
  }
  const joined = merged.slice(0, changed).reduceRight(extend, base);
  if (others.length > 1) subsumed.set(joined, (subsumed.get(joined) ?? new WeakSet()).add(others));
  return joined;
}

/**
 * The subtree that the replicator sends: the given leaves with their bodies, and only the ids of
 * their ancestors.
 */
export function leavesWithAncestors(tree: RevisionTree, leaves: readonly RevId[]): RevisionTree {
  const known = new Map(revisionsOf(tree).map((revision) => [revision.id, revision]));
  const out = new Map<RevId, Revision>();
  for (const leaf of leaves) {
    for (
      let current = known.get(leaf);
      current !== undefined;
      current = current.parent === null ? undefined : known.get(current.parent)
    ) {
      if (current.id === leaf) out.set(current.id, current);
      else if (!out.has(current.id))
        out.set(current.id, { id: current.id, parent: current.parent, value: null, bodyMissing: true, by: NO_OP });
    }
  }
  return buildRevisionTree([...out.values()]);
}

/** A losing conflict is superseded, as reads do not return it. */
export function revisionStatus(tree: RevisionTree, id: RevId): WriteStatus | undefined {
  if (findRevision(tree, id) === undefined) return undefined;
  return winningRevision(tree)?.id === id ? 'visible' : 'superseded';
}
