import type { MachineId } from '../../core/ids.ts';
import type { CouchConfig, CouchEnv, CouchState } from './types.ts';

// Cluster mode: which nodes store a document, and which of them are up. coordinator.ts serves requests,
// internal-replication.ts updates the replicas that missed a write, and heartbeats.ts notices nodes that fail or
// return.

/** Erlang's net_ticktime: a node that is silent for this long is considered down. */
export const NET_TICKTIME_US = 60_000_000;

/** The number of possible CRC-32 values. Each shard has an equal range of them. */
const HASH_SPACE = 0x1_0000_0000;
const CRC32_POLYNOMIAL = 0xedb88320;

/**
 * mem3_util:create_partition_map: the key's hash selects a shard, and shard replicas are assigned to the `size` nodes
 * round-robin. With n=3 and five nodes, shard 0 is on nodes 0, 1 and 2, and shard 1 on nodes 3, 4 and 0.
 */
export function replicasOf(key: string, { q, n }: CouchConfig, size: number): readonly MachineId[] {
  const shard = Math.min(q - 1, Math.floor(crc32(key) / Math.ceil(HASH_SPACE / q)));
  const count = Math.min(n, size);
  return Array.from({ length: count }, (_, i) => (shard * count + i) % size).sort((a, b) => a - b);
}

/** CRC-32 as computed by `erlang:crc32`, which CouchDB uses to choose a document's shard. */
function crc32(text: string): number {
  let crc = 0xffffffff;
  for (const byte of new TextEncoder().encode(text)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ ((crc & 1) === 0 ? 0 : CRC32_POLYNOMIAL);
  }
  return (crc ^ 0xffffffff) >>> 0;
}

/** A crash resets the peer's connection at once, but a partition or power loss shows only after net_ticktime. */
export function isPeerUp(env: CouchEnv, { lastContactUs }: CouchState, peer: MachineId): boolean {
  if (peer === env.self) return true;
  return env.connected(peer) && env.activeUs() - (lastContactUs[peer] ?? Number.NEGATIVE_INFINITY) < NET_TICKTIME_US;
}
