import { majoritySize } from '../../../../src/core/majority.ts';
import type { Disk } from '../../../../src/sim/disk.ts';
import type { ProcessInstance } from '../../../../src/sim/entities.ts';
import type { World } from '../../../../src/sim/world.ts';

// The invariants of a protocol family are predicates on the state of its processes, by name. monitor.ts calls them.

/** A process, with its `memory` and `disk`. Its memory is undefined while it is down. */
export type Node = ProcessInstance;

/** A message that a node has just sent. */
export interface Sent {
  readonly message: { readonly kind: string };
  readonly to: Node;
  /** True if the message has waited for a flush, or the node has nothing to flush. */
  readonly isAfterFlush: boolean;
}

export interface Invariants {
  /** Numbers that never fall while a process runs. Undefined stands for a number that the process does not know yet. */
  readonly neverFall?: Readonly<Record<string, (memory) => number | undefined>>;
  /** Checked after each event at the node, except periodic work that leaves its disk alone. */
  readonly always?: Readonly<Record<string, (node: Node) => boolean>>;
  /** Too slow for each event. Checked after some, and whenever the node has restarted or rewritten its log. */
  readonly sampled?: Readonly<Record<string, (node: Node) => boolean>>;
  /** Checked for each message. */
  readonly onSend?: Readonly<Record<string, (node: Node, sent: Sent) => boolean>>;
}

/** The process with this name on each machine. By default, it is the process that the invariants are about. */
export type ListNodes = (process?: string) => readonly Node[];

export interface Family {
  readonly name: string;
  includes(node: Node): boolean;
  /** Called once in a run for each kind of process, so that the invariants can remember what has happened. */
  createInvariants(listNodes: ListNodes, world: World): Invariants;
}

export const isProcess = (node: Node, ...names: readonly string[]): boolean => names.includes(node.kind.spec.name);

/** Returns a predicate that fails if a key comes with another value than the first time. */
export function oneValuePerKey(isSame = Object.is): (key: unknown, value: unknown) => boolean {
  const values = new Map<unknown, unknown>();
  return (key, value) => {
    if (!values.has(key)) values.set(key, value);
    return isSame(values.get(key), value);
  };
}

/** Returns a predicate that fails if an entry of a node's map has changed, other than as `mayFollow` allows. */
export function entriesOnlyAdvance<V>(
  mapOf: (memory) => ReadonlyMap<string, V>,
  mayFollow: (before: V, after: V | undefined, node: Node, key: string) => boolean,
): (node: Node) => boolean {
  const earlier = new WeakMap<object, Map<string, V>>();
  return (node) => {
    const [before, after] = [earlier.get(node.memory) ?? new Map(), mapOf(node.memory)];
    let hasChanged = before.size !== after.size;
    for (const [key, value] of before) {
      if (after.get(key) === value) continue;
      if (!mayFollow(value, after.get(key), node, key)) return false;
      hasChanged = true;
    }
    if (hasChanged) earlier.set(node.memory, new Map(after));
    return true;
  };
}

/** The invariant that messages of these kinds leave a node only once its writes are durable. */
export const waitForFlush =
  (...kinds: readonly string[]) =>
  (_node: Node, { message, isAfterFlush }: Sent): boolean =>
    isAfterFlush || !kinds.includes(message.kind);

/** The newest record that would survive a power loss and matches. */
export function findDurable<R>({ records, durable }: Disk<R>, matches: (record: R) => boolean): R | undefined {
  for (let i = durable - 1; i >= 0; i--) if (matches(records[i])) return records[i];
  return undefined;
}

export function afterPowerLoss<R>(disk: Disk<R>): Disk<R> {
  const copy = disk.copy();
  copy.loseUnflushed();
  return copy;
}

/** The voters that a majority would vote for. Each votes for a log that ends at the same `[term, index]` or later. */
export function listElectable(voters: readonly Node[], endOf: (node: Node) => readonly [number, number]): Node[] {
  const ends = voters.map(endOf);
  return voters.filter((_, i) => {
    const [term, index] = ends[i];
    const votes = ends.filter((other) => other[0] < term || (other[0] === term && other[1] <= index));
    return votes.length >= majoritySize(voters.length);
  });
}
