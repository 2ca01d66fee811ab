import { formatCount } from '../../core/text.ts';
import { findLostDeletes } from '../../protocols/quorum/explain-merge.ts';
import { createQuorumProbe } from '../../protocols/quorum/probe.ts';
import { createQuorumServer } from '../../protocols/quorum/server.ts';
import type { StoredValue } from '../../protocols/quorum/shopping-cart.ts';
import type { QuorumDialect } from '../../protocols/quorum/types.ts';
import {
  createVersion,
  isSuperseded,
  Siblings,
  type VersionedValue,
  type VersionVector,
  versionIdOf,
} from '../../protocols/version-vector.ts';
import type { WriteStatus } from '../../protocols/write-tracking.ts';
import type { DynamoConfig } from './options.ts';

// Dynamo's part of the quorum server in src/protocols/quorum: its data model and its errors. `QuorumDialect` describes
// the hooks.
//
// A *copy* is one replica's state of a key: the versions of which none has replaced another (siblings). A version has a
// *dot*, which identifies its write, and replaces the versions that its writer had read. If two clients both read x=1
// and then write 2 and 3, the copy ends with the siblings 2 and 3. A delete writes a tombstone, whose value is null.

/** A value to write, with the version vector from the client's last read. */
export interface DynamoPut {
  readonly value: StoredValue;
  readonly context: VersionVector;
}

/**
 * Version vectors are truncated: "when the number of (node, counter) pairs reaches a threshold (say
 * 10), the oldest pair is removed" (Dynamo paper, section 4.4).
 */
export const MAX_VECTOR_NODES = 10;

export type DynamoSiblings = Siblings<StoredValue>;

/** The versions that are not tombstones. */
export function liveVersions({ versions }: DynamoSiblings): readonly VersionedValue<StoredValue>[] {
  return versions.every(({ value }) => value !== null) ? versions : versions.filter(({ value }) => value !== null);
}

/** Whether reads of the copy show a write, or it has been superseded. Undefined if it has not reached the copy. */
function statusOf(copy: DynamoSiblings, write: VersionedValue<StoredValue>): WriteStatus | undefined {
  const isStored = copy.versions.some(({ dot }) => dot === write.dot);
  if (!isStored) return isSuperseded(write, copy.versions) ? 'superseded' : undefined;

  // Reads return a concurrent value and ignore the tombstone beside it.
  const isLostDelete = write.value === null && liveVersions(copy).length > 0;
  return isLostDelete ? 'superseded' : 'visible';
}

const dialect: QuorumDialect<DynamoSiblings, DynamoPut, DynamoConfig> = {
  process: 'dynamo',
  store: {
    empty: new Siblings<StoredValue>(),
    merge: (a, b) => a.merge(b),
    write: (stored, { value, context }, dot, by) =>
      stored.merge(new Siblings([createVersion(value, context, dot, by, MAX_VECTOR_NODES)])),
    // The version that `write` creates, which `statusOf` later looks for.
    track: (_stored, { value, context }, dot, by) => createVersion(value, context, dot, by, MAX_VECTOR_NODES),
    vectorOf: ({ context }) => context,
    serialize: ({ versions }) => versions.map(versionIdOf).join(' '),
  },
  resolutionOf: (copy) => (liveVersions(copy).length > 1 ? 'siblings' : undefined),
  siblingsOf: liveVersions,
  losersOf: ({ versions }) => findLostDeletes(versions),
  statusOf,
  settings: (config) => config,
  refusal(_config, kind, { all: need }, available) {
    if (available >= need) return undefined;
    return {
      error: formatQuorumError(kind, need, available, 'up'),
      why: `${need} nodes must respond, but only ${available} ${available === 1 ? 'is' : 'are'} up`,
    };
  },
  quorumError: (kind, need, have) => ({
    status: 'unknown',
    error: formatQuorumError(kind, need.all, have.all, 'answered'),
  }),
};

export const server = createQuorumServer(dialect);
export const probeCopy = createQuorumProbe(dialect);

/**
 * Formats the error for a missed quorum. The text is invented, since the Dynamo paper specifies
 * none.
 */
function formatQuorumError(kind: 'get' | 'put', need: number, have: number, status: 'up' | 'answered'): string {
  const verb = status === 'answered' ? status : `${have === 1 ? 'is' : 'are'} up`;
  return `${kind === 'get' ? 'R' : 'W'}=${need} cannot be met: ${formatCount(have, 'machine')} ${verb}`;
}
