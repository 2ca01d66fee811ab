import fc from 'fast-check';
import { EMPTY_LWW_ROW, type LwwRow, mergeLwwRows } from '../../../src/protocols/last-write-wins.ts';
import type { Session } from '../../../src/session/session.ts';
import type { CassandraState, CommitLogRecord } from '../../../src/systems/cassandra/state.ts';
import type { ResultRecord as ReplyRow } from '../../../src/view/view-model.ts';
import { executeLine, openSeededSession } from '../../harness/session-scripts.ts';

// Helpers that drive a Cassandra cluster through the command language and the client driver.

export const NODES = ['a', 'b', 'c'] as const;
export const anyNode = fc.constantFrom(...NODES);
const pair = fc.tuple(anyNode, anyNode).filter(([p, q]) => p !== q);

/**
 * Random faults and repairs. Power loss is excluded, because with commitlog_sync=periodic it can
 * lose acknowledged writes.
 */
export const anyFault = fc.oneof(
  anyNode.map((n) => `partition ${n}`),
  fc.constant('heal'),
  pair.map(([p, q]) => `cut ${p} -> ${q}`),
  anyNode.map((n) => `crash ${n}`),
  fc.constant('restart'),
  fc.tuple(anyNode, fc.constantFrom('300ms', '3s', '25s')).map(([n, t]) => `pause ${n} ${t}`),
  fc.tuple(pair, fc.constantFrom(20, 60)).map(([[p, q], share]) => `loss ${p} ${q} ${share}%`),
  fc.tuple(anyNode, fc.constantFrom('0ms', '700ms')).map(([n, t]) => `slow ${n} ${t}`),
  fc.tuple(anyNode, fc.constantFrom('+60s', '-3s', '0s')).map(([n, t]) => `skew ${n} ${t}`),
  fc.tuple(anyNode, fc.constantFrom('0.5x', '1.1x', '1x')).map(([n, t]) => `drift ${n} ${t}`),
);

export const anyWait = fc.constantFrom('wait 1ms', 'wait 900ms', 'wait 2500ms', 'wait 12s', 'wait 25s');

export function startCassandra(seed: number, options: string): Session {
  const session = openSeededSession('cassandra', seed);
  executeLine(session, `use cassandra a b c seed=${seed} ${options}`);
  return session;
}

/** Runs the lines, some of which may be rejected, and returns their result rows. */
export function runLines(session: Session, lines: readonly string[]): ReplyRow[] {
  return lines.flatMap((line) => executeLine(session, line).flatMap((reply) => reply.rows));
}

/**
 * Clears the faults and waits for quiescence. Clock skew remains, because Cassandra must tolerate
 * it.
 */
export function healAndSettle(session: Session): void {
  runLines(session, [
    'heal',
    'restart',
    ...NODES.flatMap((n) => [`resume ${n}`, `slow ${n} 0ms`, `drift ${n} 1x`]),
    'wait',
    'settle',
  ]);
}

/** A node's row for a key, from memory or, if the node is down, from its disk. */
export function storedRow(session: Session, node: number, key: string): LwwRow {
  const process = session.state.world.machines[node]?.process('cassandra');
  if (process?.up === true) return (process.memory as CassandraState).table.get(key) ?? EMPTY_LWW_ROW;
  const records = (process?.disk.records ?? []) as readonly CommitLogRecord[];
  return records.reduce<LwwRow>(
    (all, record) => ('row' in record && record.key === key ? mergeLwwRows(all, record.row) : all),
    EMPTY_LWW_ROW,
  );
}
