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
import { findRealTimeEvidence, type VersionSpans } from './real-time-version-order.ts';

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
          rows: [writer].map((w) => history.rowOf[w]),
        };
    }
  }
  return undefined;
}

/** Explains an edge that follows from the real-time order of two versions. */
export function explainRealTimeDependency(
  history: TransactionHistory,
  { source, overwrite }: RegisterReadsFrom,
  versions: RegisterVersions,
  spans: VersionSpans,
  { from, to, kind }: Dependency,
): ExplanationClause | undefined {
  if (kind !== WW_REAL_TIME && kind !== RW_REAL_TIME) return undefined;
  for (const m of microOpsOf(history, to)) {
    if (!isUpdate(history, m)) continue;
    for (const access of microOpsOf(history, from)) {
      if (history.txns.key[access] !== history.txns.key[m]) continue;
      const read = source[access];
      const earlier =
        kind === RW_REAL_TIME
          ? [read]
          : isUpdate(history, access)
            ? [access]
            : read >= 0 && overwrite[access] >= 0
              ? [read]
              : [];
      const proof =
        earlier[0] === undefined || earlier[0] < 0
          ? undefined
          : findRealTimeEvidence(history, versions, spans, earlier[0], m);
      if (proof === undefined) continue;
      const action = `${formatTxnId(history, access)} ${kind === RW_REAL_TIME ? 'read' : 'wrote'} ${formatMicroOpValue(history, kind === WW_REAL_TIME && !isUpdate(history, access) ? overwrite[access] : access)}`;
      const rows = [proof.ended, proof.began].map((t) => history.row[t]);
      const describeAccess = (t: number, v: number): string =>
        `${formatRowId(history, history.row[t])} (${transactionOf(history, v) === t ? 'wrote' : 'read'} ${formatMicroOpValue(history, v)})`;
      const since = `${describeAccess(proof.ended, proof.earlier)} had ended before ${describeAccess(proof.began, proof.later)} began`;
      return {
        text: `${action} in ${formatKey(history, m)} before ${formatTxnId(history, m)} wrote ${formatMicroOpValue(history, m)}, since ${since}`,
        rows: [...rows, history.rowOf[proof.earlier]],
      };
    }
  }
  return undefined;
}
