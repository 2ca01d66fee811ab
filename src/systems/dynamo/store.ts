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

/** A value to write, with the version vector from the client's last read. */
export interface DynamoPut {
  readonly value: StoredValue;
  readonly context: VersionVector;
}

/**
 * Version vectors are truncated: "when the number of (node, counter) pairs reaches a threshold (say
 * 10), the oldest pair is removed" (Dynamo paper, section 4.4).
 */
export const MAX_VECTOR_ENTRIES = 10;

export type DynamoSiblings = Siblings<StoredValue>;

/** The versions that are not tombstones. */
export function liveVersions({ versions }: DynamoSiblings): readonly VersionedValue<StoredValue>[] {
  return versions.every(({ value }) => value !== null) ? versions : versions.filter(({ value }) => value !== null);
}

function statusOf(copy: DynamoSiblings, write: VersionedValue<StoredValue>): WriteStatus | undefined {
  if (!copy.versions.some(({ dot }) => dot === write.dot))
    return isSuperseded(write, copy.versions) ? 'superseded' : undefined;
  return write.value === null && liveVersions(copy).length > 0 ? 'superseded' : 'visible';
}

const dialect: QuorumDialect<DynamoSiblings, DynamoPut, DynamoConfig> = {
  process: 'dynamo',
  store: {
    empty: new Siblings<StoredValue>(),
    merge: (a, b) => a.merge(b),
    write: (stored, { value, context }, dot, by) =>
      stored.merge(new Siblings([createVersion(value, context, dot, by, MAX_VECTOR_ENTRIES)])),
    track: (_stored, { value, context }, dot, by) => createVersion(value, context, dot, by, MAX_VECTOR_ENTRIES),
    vectorOf: ({ context }) => context,
    serialize: ({ versions }) => versions.map(versionIdOf).join(' '),
  },
  resolutionOf: (copy) => (liveVersions(copy).length > 1 ? 'siblings' : undefined),
  siblingsOf: liveVersions,
  losersOf: ({ versions }) => findLostDeletes(versions),
  statusOf,
  settings: (config) => config,
  refusal(_config, kind, { all }, available) {
    if (available >= all) return undefined;
    return {
      error: formatQuorumError(kind, all, available, 'up'),
      why: `${all} nodes must respond, but only ${available} ${available === 1 ? 'is' : 'are'} up`,
    };
  },
  quorumError: (kind, { all }, have) => ({
    status: 'unknown',
    error: formatQuorumError(kind, all, have.all, 'answered'),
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
