import {
  type ExplanationClause,
  formatKey,
  formatMicroOpValue,
  formatRowId,
  formatTxnId,
  microOpsOf,
} from '../explain/format.ts';
import { RW, RW_REAL_TIME, WR, WW, WW_REAL_TIME } from '../graph/dependency-graph.ts';
import type { Dependency } from '../graph/shortest-paths.ts';
import { isUpdate, type TransactionHistory, transactionOf } from '../transaction-history.ts';
import type { RegisterVersions } from './edges.ts';
import { INITIAL_VERSION, type RegisterReadsFrom } from './reads-from.ts';
import { findRealTimeEvidence, type RealTimeEvidence, type VersionSpans } from './real-time-version-order.ts';

// Words the edge from one transaction to another: `to` read a value that `from` wrote (wr), overwrote it (ww), or
// overwrote a value that `from` read (rw). `m` and `r` are micro-operations: single reads or writes of a transaction. A
// version is a transaction's last write to a key.
//
// `registers` (reads-from.ts) describes each read that is its transaction's first access to a key. `source` is the
// version that it saw, or `INITIAL_VERSION`, and `overwrite` is that transaction's own last write to the key. Each is
// negative if there is none. `includesKey` is 0 for a list, and for a register whose values repeat.

/** Explains an edge by register reads, or returns undefined if they do not imply it. */
export function explainRegisterDependency(
  history: TransactionHistory,
  registers: RegisterReadsFrom,
  { from, to, kind }: Dependency,
): ExplanationClause | undefined {
  const { includesKey, source, overwrite } = registers;
  if (kind === RW) return explainAntiDependency(history, registers, from, to);
  for (const m of microOpsOf(history, to)) {
    const writer = source[m];
    if (includesKey[history.txns.key[m]] === 0 || writer < 0 || transactionOf(history, writer) !== from) continue;
    const read = `${formatRowId(history, history.row[to])} read ${formatMicroOpValue(history, writer)} from ${formatKey(history, m)}`;
    if (kind === WR) return { text: `${read}, which ${formatTxnId(history, writer)} wrote`, rows: [] };
    if (kind === WW && overwrite[m] >= 0)
      return {
        text: `${read}, which ${formatTxnId(history, writer)} wrote, and overwrote it with ${formatMicroOpValue(history, overwrite[m])}`,
        rows: [],
      };
  }
  return undefined;
}

/** Either `from` read the initial state of a key that `to` wrote, or both read one version and `to` overwrote it. */
function explainAntiDependency(
  history: TransactionHistory,
  { includesKey, source, overwrite: wrote }: RegisterReadsFrom,
  from: number,
  to: number,
): ExplanationClause | undefined {
  for (const m of microOpsOf(history, to)) {
    const key = history.txns.key[m];
    if (includesKey[key] === 0) continue;
    for (const r of microOpsOf(history, from)) {
      if (history.txns.key[r] !== key) continue;
      const read = `${formatTxnId(history, r)} read ${formatMicroOpValue(history, r)} from ${formatKey(history, r)}`;
      const writer = source[r];
      if (writer === INITIAL_VERSION && isUpdate(history, m))
        return {
          text: `${read}, to which ${formatTxnId(history, m)} wrote ${formatMicroOpValue(history, m)}`,
          rows: [],
        };
      const overwrite = wrote[m];
      if (writer >= 0 && overwrite >= 0 && source[m] === writer)
        return {
          text: `${read}, which ${formatTxnId(history, m)} overwrote with ${formatMicroOpValue(history, overwrite)}`,
          rows: [history.rowOf[writer]],
        };
    }
  }
  return undefined;
}

/** Explains an edge that follows from the real-time order of two versions. */
export function explainRealTimeDependency(
  history: TransactionHistory,
  registers: RegisterReadsFrom,
  versions: RegisterVersions,
  spans: VersionSpans,
  { from, to, kind }: Dependency,
): ExplanationClause | undefined {
  if (kind !== WW_REAL_TIME && kind !== RW_REAL_TIME) return undefined;
  for (const write of microOpsOf(history, to)) {
    if (!isUpdate(history, write)) continue;
    for (const m of microOpsOf(history, from)) {
      if (history.txns.key[m] !== history.txns.key[write]) continue;
      const access = findEarlierAccess(history, registers, m, kind);
      if (access === undefined) continue;
      const proof = findRealTimeEvidence(history, versions, spans, access.version, write);
      if (proof === undefined) continue;

      const earlier = `${formatTxnId(history, m)} ${access.verb} ${formatMicroOpValue(history, access.shown)}`;
      const later = `${formatTxnId(history, write)} wrote ${formatMicroOpValue(history, write)}`;
      return {
        text: `${earlier} in ${formatKey(history, write)} before ${later}, since ${describeEvidence(history, proof)}`,
        rows: [history.row[proof.ended], history.row[proof.began], history.rowOf[proof.earlier]],
      };
    }
  }
  return undefined;
}

/** How the first transaction of a real-time edge used the key. */
interface EarlierAccess {
  readonly verb: 'read' | 'wrote';
  /** The micro-operation whose value was read or written. */
  readonly shown: number;
  /** The version that real time puts before the second transaction's write. */
  readonly version: number;
}

/** The version behind a real-time edge of this `kind`, if `m` can start one: the version that it wrote or read. */
function findEarlierAccess(
  history: TransactionHistory,
  { source, overwrite }: RegisterReadsFrom,
  m: number,
  kind: number,
): EarlierAccess | undefined {
  if (kind === WW_REAL_TIME && isUpdate(history, m)) return { verb: 'wrote', shown: m, version: m };

  const version = source[m];
  if (version < 0) return undefined;
  if (kind === RW_REAL_TIME) return { verb: 'read', shown: m, version };
  // A write that directly overwrote a version precedes that version's other successors.
  return overwrite[m] >= 0 ? { verb: 'wrote', shown: overwrite[m], version } : undefined;
}

function describeEvidence(history: TransactionHistory, { ended, earlier, began, later }: RealTimeEvidence): string {
  const describe = (t: number, version: number): string => {
    const verb = transactionOf(history, version) === t ? 'wrote' : 'read';
    return `${formatRowId(history, history.row[t])} (${verb} ${formatMicroOpValue(history, version)})`;
  };
  return `${describe(ended, earlier)} had ended before ${describe(began, later)} began`;
}
