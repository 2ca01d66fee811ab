import { NO_OP, type OpId } from '../../core/ids.ts';
import { listGtids } from './binlog.ts';
import { rules } from './rules.ts';
import type { Gtid, MysqlEffects, MysqlEnv, MysqlState } from './types.ts';

// A replica that connects with SOURCE_AUTO_POSITION sends its GTIDs, and the source refuses it with error 1236 in two
// cases (Binlog_sender::check_start_file). Here both follow from a clone, which copies data but no binlog. If b
// replicates from a, and a is cloned from c, then b may have transactions of a that a has now lost, or lack some that a
// got with the clone and so cannot send.

const PURGED_FILE = 'gtid_purged';

// The real texts go on with advice.
const REPLICA_AHEAD_ERROR = "Replica has more GTIDs than the source has, using the source's SERVER_UUID.";
const PURGED_ERROR = 'Cannot replicate because the source purged required binary logs.';

/** Records that this server's binlog has none of the transactions that it has executed so far. */
export function markAllPurged(env: MysqlEnv, state: MysqlState): void {
  env.disk.saveAndSync(PURGED_FILE, listGtids(state));
}

function isSubset(gtids: readonly Gtid[], of: readonly Gtid[]): boolean {
  if (gtids.length === 0) return true;
  const keyOf = ({ server, number }: Gtid): string => `${server}:${number}`;
  const known = new Set(of.map(keyOf));
  return gtids.every((gtid) => known.has(keyOf(gtid)));
}

/** On the source: refuses a replica that has these GTIDs, if it must. Returns true if it did. */
export function refuseReplica(
  env: MysqlEnv,
  state: MysqlState,
  effects: MysqlEffects,
  call: OpId,
  replicaGtids: readonly Gtid[],
): boolean {
  const purged = env.disk.read<readonly Gtid[]>(PURGED_FILE);
  if (purged === undefined) return false;

  const fromThisServer = replicaGtids.filter(({ server }) => server === env.self);
  const isAhead = !isSubset(fromThisServer, listGtids(state));
  if (!isAhead && isSubset(purged, replicaGtids)) return false;
  effects.reply(call, { kind: 'forked', text: isAhead ? REPLICA_AHEAD_ERROR : PURGED_ERROR });
  return true;
}

/** On the replica: the error is fatal, so the I/O thread stops and does not retry. */
export function onRefusedBySource(env: MysqlEnv, state: MysqlState, effects: MysqlEffects, text: string): void {
  state.stream = NO_OP;
  state.ioStopped = true;
  state.failedConnects = 0;
  state.sourceError = `Got fatal error 1236 from source when reading data from binary log: '${text}'`;
  effects.because?.(text === PURGED_ERROR ? rules.binlogPurged : rules.aheadOfSource, {
    node: env.self,
    source: state.source,
  });
}
