import { NO_OP } from '../../core/ids.ts';
import { US_PER_S } from '../../core/units.ts';
import type { MysqlConfig, MysqlState } from './types.ts';

/** True if the replica has a connection to its source, and the source has responded on it. */
export function isConnected({ stream, confirmedStream }: MysqlState): boolean {
  return stream !== NO_OP && stream === confirmedStream;
}

/**
 * Computes Seconds_Behind_Source, the age of the transaction being applied
 * (show_slave_status_send_data in rpl_replica.cc). With nothing to apply it is 0 while the
 * connection appears open, however far ahead the source is.
 */
export function secondsBehindSource(state: MysqlState, nowUs: number): number | null {
  if (state.sqlStopped) return null;
  const next = state.log.at(state.applied);
  if (next === undefined) return isConnected(state) ? 0 : null;
  return Math.max(0, Math.floor((nowUs - next.change.atUs) / US_PER_S));
}

export type StatusFields = Readonly<Record<string, string | number | null>>;

/** Returns the fields of SHOW REPLICA STATUS. */
export function replicaStatus(state: MysqlState, { names, retryCount }: MysqlConfig, nowUs: number): StatusFields {
  const sourceName = names[state.source];
  const fields: Record<string, string | number | null> = {
    Source_Host: sourceName ?? null,
    Replica_IO_Running: ioThreadStatus(state),
    Replica_SQL_Running: state.sqlStopped ? 'No' : 'Yes',
    Seconds_Behind_Source: secondsBehindSource(state, nowUs),
  };
  if (state.failedConnects > 0) {
    const action = state.confirmedStream === NO_OP ? 'connecting' : 'reconnecting';
    fields['Last_IO_Error'] =
      `Error ${action} to source 'repl@${sourceName}:3306'. This was attempt ${state.failedConnects}/${retryCount}, with a delay of 60 seconds between attempts.`;
  }
  if (state.sourceError !== undefined) fields['Last_IO_Error'] = state.sourceError;
  if (state.applyError !== undefined) {
    const { gtid } = state.applyError;
    // The real text also gives a binlog file and offset.
    fields['Last_SQL_Error'] =
      `Coordinator stopped because there were error(s) in the worker(s). The most recent failure being: Worker 1 failed executing transaction '${names[gtid.server]}:${gtid.number}'. See error log and/or performance_schema.replication_applier_status_by_worker table for more details about this failure or others, if any.`;
  }
  return fields;
}

function ioThreadStatus(state: MysqlState): string {
  if (state.ioStopped) return 'No';
  return isConnected(state) ? 'Yes' : 'Connecting';
}

/** Returns the fields of SHOW STATUS LIKE 'Rpl_semi_sync_source%'. */
export function sourceStatus(state: MysqlState, { requiredAcks }: MysqlConfig): StatusFields {
  return requiredAcks === 0
    ? { replicas: state.replicas.size }
    : {
        Rpl_semi_sync_source_status: state.semiSyncActive ? 'ON' : 'OFF',
        Rpl_semi_sync_source_clients: state.replicas.size,
        Rpl_semi_sync_source_yes_tx: state.ackedCommits,
        Rpl_semi_sync_source_no_tx: state.unackedCommits,
      };
}
