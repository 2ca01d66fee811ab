import { NEVER } from '../../../history/columns.ts';
import type { CheckProgress } from '../../model.ts';
import type { TransactionHistory } from '../transaction-history.ts';

/**
 * Visits enough pairs to generate session order: one transaction precedes another of the same
 * process if it committed before the other began. One of unknown outcome precedes nothing, because
 * it may commit at any later time.
 *
 * If a process runs A, B and C one after another, the pairs are (A, B) and (B, C).
 */
export function* visitSessionOrder(
  history: TransactionHistory,
  visit: (earlier: number, later: number) => void,
): Generator<CheckProgress, void> {
  // For each process, the acknowledged transactions that may still directly precede a later one, in call order. After
  // A and B, it holds both: the next transaction may have begun before B returned.
  const frontiers = new Map<number, readonly number[]>();
  for (let t = 0; t < history.count; t++) {
    if ((t & 0xfff) === 0) yield { done: t, of: history.count };
    const process = history.columns.process[history.row[t]];
    const previous = frontiers.get(process) ?? [];

    const latest = previous.findLast((u) => history.ret[u] < history.call[t]);
    // Drop the transactions that ended before `latest` began: they precede the current transaction
    // by transitivity.
    const frontier = previous.filter((u) => latest === undefined || history.ret[u] > history.call[latest]);
    for (const u of frontier) if (history.ret[u] < history.call[t]) visit(u, t);

    if (history.ret[t] !== NEVER) frontier.push(t);
    frontiers.set(process, frontier);
  }
}
