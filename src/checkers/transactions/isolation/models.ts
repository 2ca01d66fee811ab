import type { ConsistencyModel } from '../../model.ts';
import { withConstraints } from '../constraints.ts';
import { withNamedAnomalies, withNamedDirtyReads } from '../explain/named-anomalies.ts';
import { checkIsolationLevel, type IsolationLevel } from './check-level.ts';

// Each level forbids the anomalies that Elle's consistency_model.clj lists for it.

const ADYA = "Adya, Liskov & O'Neil, Generalized isolation level definitions, ICDE 2000";

function isolationModel(level: IsolationLevel, info: Omit<ConsistencyModel, 'dataTypes' | 'check'>): ConsistencyModel {
  const check = withConstraints((recorded, options) => checkIsolationLevel(recorded, options, level));
  const isWeak = level.reads === 'committed' || level.reads === 'uncommitted';
  return {
    ...info,
    source: `${info.source}; as interpreted by Elle`,
    dataTypes: ['list-append', 'rw-register'],
    check: isWeak ? withNamedDirtyReads(check) : withNamedAnomalies(check, level.reads === 'serial'),
  };
}

export const strongSessionSerializable: ConsistencyModel = isolationModel(
  { reads: 'serial', sessions: true },
  {
    name: 'strong-session-serializable',
    aliases: ['strong-session-serializability'],
    says: 'transactions appear to run one at a time, in an order that keeps the order of each session',
    source: 'Daudjee & Salem, Lazy database replication with ordering guarantees, ICDE 2004',
    implies: ['serializable', 'strong-session-snapshot-isolation'],
  },
);

export const strongSessionSnapshotIsolation: ConsistencyModel = isolationModel(
  { reads: 'snapshot', sessions: true },
  {
    name: 'strong-session-snapshot-isolation',
    aliases: ['strong-session-si'],
    says: "snapshot isolation in which each snapshot includes the session's earlier transactions",
    source: 'Daudjee & Salem, Lazy database replication with snapshot isolation, VLDB 2006',
    implies: ['snapshot-isolation'],
  },
);

export const snapshotIsolation: ConsistencyModel = isolationModel(
  { reads: 'snapshot', sessions: false },
  {
    name: 'snapshot-isolation',
    aliases: ['si', 'pl-si'],
    says: 'each transaction reads one snapshot, which may be stale, and commits only if no key that it writes has been written since; write skew is allowed',
    source: 'Cerone & Gotsman, Analysing snapshot isolation, PODC 2016',
    implies: ['read-committed'],
  },
);

export const readCommitted: ConsistencyModel = isolationModel(
  { reads: 'committed', sessions: false },
  {
    name: 'read-committed',
    aliases: ['pl-2'],
    says: 'no transaction reads an aborted or intermediate write of another (G1a, G1b), and information never flows in a cycle (G1c)',
    source: ADYA,
    implies: ['read-uncommitted'],
  },
);

export const readUncommitted: ConsistencyModel = isolationModel(
  { reads: 'uncommitted', sessions: false },
  {
    name: 'read-uncommitted',
    aliases: ['pl-1'],
    says: 'transactions never overwrite each other in a cycle (G0); dirty reads are allowed',
    source: ADYA,
    implies: [],
  },
);

export const isolationLevels: readonly ConsistencyModel[] = [
  strongSessionSerializable,
  strongSessionSnapshotIsolation,
  snapshotIsolation,
  readCommitted,
  readUncommitted,
];
