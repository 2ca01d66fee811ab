import type { Copyable } from '../core/copy.ts';
import type { MachineId, OpId } from '../core/ids.ts';
import { compareCodeUnits, insertSorted } from '../core/order.ts';
import { nodeReference } from '../core/references.ts';

// Version vectors, their text form, and Dynamo's versioned values. A vector such as [(a,2),(b,1)] stands for a's first
// two updates of a key and b's first. A *dot* names a single update. A writer's *context* is the vector of what it has
// read, and its write supersedes the versions in that context. Versions that remain side by side are *siblings*.
//
// Two clients read the version [(a,1)], and both write through a:
//
//   first write    dot (a,2), before 1    printed as [(a,2)]
//   second write   dot (a,3), before 1    printed as [(a,1,3)]
//
// The second vector includes the first, but `before` shows that its writer had not seen (a,2), so both are kept.

/**
 * An entry of a version vector (Parker et al., 1983): a server, its number of updates, and its
 * clock at the last one. Vectors are immutable and sorted by server.
 */
interface VectorEntry {
  /** A node, or one of its later epochs (see `actorId`). */
  readonly server: MachineId;
  readonly count: number;
  readonly atUs: number;
}

export type VersionVector = readonly VectorEntry[];

export const EMPTY_VECTOR: VersionVector = [];

/** Identifies one update by one server, as in dotted version vectors (Preguiça et al., 2012). */
export type Dot = VectorEntry;

/** Greater than any node id. */
const EPOCH_STRIDE = 1024;

/**
 * An actor is a node in one epoch, and has its own vector entry. A node starts a new epoch for a key when it has lost
 * its last update of it. The epoch's number is that update's count. In epoch 0, the actor's id is the node's.
 */
export const actorId = (node: MachineId, epoch: number): MachineId => node + epoch * EPOCH_STRIDE;

export const nodeOfActor = (actor: MachineId): MachineId => actor % EPOCH_STRIDE;

const epochOfActor = (actor: MachineId): number => Math.floor(actor / EPOCH_STRIDE);

/** Formats an actor as `a`, or as `a.2` in epoch 2, with a placeholder for the node's name. */
export function formatActor(actor: MachineId): string {
  const node = nodeReference(nodeOfActor(actor));
  return actor < EPOCH_STRIDE ? node : `${node}.${epochOfActor(actor)}`;
}

export function vectorCountOf(vector: VersionVector, server: MachineId): number {
  for (const entry of vector) if (entry.server === server) return entry.count;
  return 0;
}

/** True if `a` includes every update in `b`. A vector descends from itself. */
export function descendsFrom(a: VersionVector, b: VersionVector): boolean {
  // Both vectors are sorted by server, so one pass over each is enough.
  let at = 0;
  for (const { server, count } of b) {
    while (at < a.length && (a[at] as VectorEntry).server < server) at++;
    if (at === a.length) return false;
    const entry = a[at] as VectorEntry;
    if (entry.server !== server || entry.count < count) return false;
  }
  return true;
}

/** The pointwise maximum of two vectors. */
export function joinVectors(a: VersionVector, b: VersionVector): VersionVector {
  if (descendsFrom(a, b)) return a;
  if (descendsFrom(b, a)) return b;
  let joined = a;
  for (const entry of b) if (entry.count > vectorCountOf(a, entry.server)) joined = advanceVector(joined, entry);
  return joined;
}

/** The pointwise minimum of two vectors. */
export function intersectVectors(a: VersionVector, b: VersionVector): VersionVector {
  return a.flatMap((entry) => {
    const count = Math.min(entry.count, vectorCountOf(b, entry.server));
    return count === 0 ? [] : [{ ...entry, count }];
  });
}

/** Returns the vector with the entry of the dot's server set to `dot`. */
export function advanceVector(vector: VersionVector, dot: Dot): VersionVector {
  const entries = vector.slice();
  const at = vector.findIndex(({ server }) => server === dot.server);
  if (at < 0) return insertSorted(entries, dot, (a, b) => a.server - b.server);
  entries[at] = dot;
  return entries;
}

/**
 * Drops the oldest entries until at most `maxNodes` nodes have any. This can later cause false conflicts. A node's
 * epochs count as one, or else a few handoffs would cause such conflicts in a small cluster.
 */
function truncateVector(vector: VersionVector, maxNodes: number): VersionVector {
  if (vector.length <= maxNodes || new Set(vector.map(({ server }) => nodeOfActor(server))).size <= maxNodes)
    return vector;
  const [oldest] = [...vector].sort((a, b) => a.atUs - b.atUs || a.server - b.server);
  return truncateVector(
    vector.filter((entry) => entry !== oldest),
    maxNodes,
  );
}

/**
 * Formats a vector as in the Dynamo paper, `[(a,2),(b,1)]`, with placeholders for the node names.
 */
export function formatVersionVector(vector: VersionVector): string {
  return formatEntries(vector);
}

/**
 * Formats a version's vector. If there is a gap before its dot, both counts appear: `(a,1,3)` is a's third update, by
 * a writer that had seen only the first.
 */
export function formatDottedVector<T>(version: VersionedValue<T>): string {
  // The counts of an epoch begin after its number.
  const hasGap = Math.max(version.before, epochOfActor(version.dot.server)) !== version.dot.count - 1;
  return formatEntries(version.vector, hasGap ? version : undefined);
}

/** With `gap`, the entry of its dot's server shows `gap.before` ahead of its own count. */
function formatEntries(vector: VersionVector, gap?: { readonly dot: Dot; readonly before: number }): string {
  if (vector.length === 0) return '[]';
  let text = '';
  for (const { server, count } of vector) {
    const prefix = cachedEntryPrefix(server);
    text += text === '' ? prefix.first : prefix.later;
    if (gap !== undefined && server === gap.dot.server) text += `${gap.before},`;
    text += count;
  }
  return `${text})]`;
}

/** The text before a server's count: `[(a,` in the first entry, and `),(a,` in a later one. */
interface EntryPrefix {
  readonly first: string;
  readonly later: string;
}

function createEntryPrefix(server: MachineId): EntryPrefix {
  const name = formatActor(server);
  return { first: `[(${name},`, later: `),(${name},` };
}

/** By node id. It exists because every operation's result prints a vector. Actors of later epochs are not cached. */
const entryPrefixCache: EntryPrefix[] = [];

function cachedEntryPrefix(server: MachineId): EntryPrefix {
  if (server >= EPOCH_STRIDE) return createEntryPrefix(server);
  entryPrefixCache[server] ??= createEntryPrefix(server);
  return entryPrefixCache[server];
}

/** A value with its causal history, including the write itself. */
export interface VersionedValue<T> {
  readonly value: T;
  readonly vector: VersionVector;
  /** Identifies this write. */
  readonly dot: Dot;
  /** How many updates of the dot's server the writer had seen. One server can accept concurrent writes. */
  readonly before: number;
  /** The command that wrote this version. */
  readonly by: OpId;
}

/**
 * The concurrent versions of a key on one replica. They are immutable and sorted, so equal states
 * have equal representations.
 */
export class Siblings<T> implements Copyable {
  readonly versions: readonly VersionedValue<T>[];

  constructor(versions: readonly VersionedValue<T>[] = []) {
    this.versions = versions;
  }

  copy(): this {
    return this;
  }

  /** The causal context of all siblings. A write with this context supersedes them all. */
  get context(): VersionVector {
    return this.versions.reduce<VersionVector>((all, { vector }) => joinVectors(all, vector), EMPTY_VECTOR);
  }

  /**
   * Syntactic reconciliation (Dynamo, section 4.4): drops superseded versions. Different values
   * with the same vector, which a server can create after losing its data, are both kept. If one
   * side subsumes the other, usually returns that same object.
   */
  merge(other: Siblings<T>): Siblings<T> {
    if (other === this || other.versions.length === 0) return this;
    if (covers(this.versions, other.versions)) return this;
    if (covers(other.versions, this.versions)) {
      // Return `other` itself only if it replaces all of our versions. A new object tells the caller that some of its
      // own remain, which triggers anti-entropy.
      const keepsSomeOfOurs = this.versions.some((ours) => other.versions.includes(ours));
      return keepsSomeOfOurs ? new Siblings(other.versions) : other;
    }

    const surviving = this.versions.filter((ours) => !isSuperseded(ours, other.versions));
    const added = other.versions.filter(
      (theirs) => !isSuperseded(theirs, this.versions) && !surviving.some((ours) => versionsEqual(ours, theirs)),
    );
    if (added.length === 0 && surviving.length === this.versions.length) return this;
    return new Siblings(added.reduce((all, version) => insertSorted(all, version, compareVersions), surviving));
  }
}

/** Creates the version for a write with the given causal context. Its vector names at most `maxNodes` nodes. */
export function createVersion<T>(
  value: T,
  context: VersionVector,
  dot: Dot,
  by: OpId,
  maxNodes: number,
): VersionedValue<T> {
  return {
    value,
    vector: truncateVector(advanceVector(context, dot), maxNodes),
    dot,
    before: vectorCountOf(context, dot.server),
    by,
  };
}

/** The context that a version's writer had read: its vector without the write itself. */
export function writerContextOf<T>({ vector, dot, before }: VersionedValue<T>): VersionVector {
  return advanceVector(vector, { ...dot, count: before }).filter(({ count }) => count > 0);
}

/** Whether the writer of `a` has seen `b`. */
function supersedes<T>(a: VersionedValue<T>, b: VersionedValue<T>): boolean {
  // The vectors cannot show that two writes through one server were concurrent, but `before` can.
  if (a.dot.server === b.dot.server && a.before < b.dot.count) return false;
  return descendsFrom(a.vector, b.vector) && !descendsFrom(b.vector, a.vector);
}

/** True if merging `b` into `a` neither adds nor removes a version. */
function covers<T>(a: readonly VersionedValue<T>[], b: readonly VersionedValue<T>[]): boolean {
  for (const theirs of b) {
    let isKnown = false;
    for (const ours of a) {
      if (ours === theirs || supersedes(ours, theirs)) isKnown = true;
      else if (supersedes(theirs, ours)) return false;
    }
    if (!isKnown) return false;
  }
  return true;
}

export function isSuperseded<T>(version: VersionedValue<T>, others: readonly VersionedValue<T>[]): boolean {
  return others.some((other) => supersedes(other, version));
}

function versionsEqual<T>(a: VersionedValue<T>, b: VersionedValue<T>): boolean {
  if (a === b) return true;
  return descendsFrom(a.vector, b.vector) && descendsFrom(b.vector, a.vector) && versionIdOf(a) === versionIdOf(b);
}

function compareVersions<T>(a: VersionedValue<T>, b: VersionedValue<T>): number {
  return (
    compareJson(a.value, b.value) || compareCodeUnits(formatVersionVector(a.vector), formatVersionVector(b.vector))
  );
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const FIRST_SURROGATE = 0xd800;

/**
 * Orders values by their JSON text. Two strings that differ before any character that JSON may treat specially are
 * compared directly, which saves encoding them.
 */
function compareJson(a: unknown, b: unknown): number {
  if (a === b) return 0;
  if (typeof a === 'string' && typeof b === 'string') {
    for (let i = 0; i < a.length && i < b.length; i++) {
      const x = a.charCodeAt(i);
      const y = b.charCodeAt(i);
      if (!isUnescaped(x) || !isUnescaped(y)) break;
      if (x !== y) return x - y;
    }
  }
  return compareCodeUnits(JSON.stringify(a), JSON.stringify(b));
}

/** True only for UTF-16 units that JSON writes unchanged. It errs towards false, as for a space. */
function isUnescaped(unit: number): boolean {
  return unit > QUOTE && unit !== BACKSLASH && unit < FIRST_SURROGATE;
}

/** A string that identifies a version by its value and vector. */
export function versionIdOf<T>({ value, vector }: VersionedValue<T>): string {
  return `${JSON.stringify(value)} ${formatVersionVector(vector)}`;
}
