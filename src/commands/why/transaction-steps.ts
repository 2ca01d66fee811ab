import { deepEqual } from '../../core/copy.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { repeatCommand } from './edit-statement.ts';
import { settingsOf } from './variant-runs.ts';
import { isWrite } from './write-risks.ts';

// The commands that end or repeat a transaction. Remedies are built from them.

/** Commits or rolls back the transaction that command `begin` opened, as its own client. */
export function endTransaction(session: SessionInternals, begin: number, verb: string): readonly Statement[] {
  const entry = session.path().find(({ n }) => n === begin);
  const settings = entry === undefined ? [] : settingsOf(session, entry);
  return repeatCommand(session, begin, {
    verb,
    words: [],
    options: Object.fromEntries(settings.map(([name]) => [name, undefined])),
  });
}

interface FailedTransaction {
  readonly entries: readonly TimelineEntry[];
  readonly commands: readonly Statement[];
  readonly rollback: readonly Statement[];
}

/**
 * For an operation that failed inside a transaction, returns the transaction's commands from
 * `begin`, which a retry must all repeat, and the rollback that it needs first if it is still open.
 */
export function findFailedTransaction(
  session: SessionInternals,
  n: number,
  row: ResultRecord | undefined,
): FailedTransaction | undefined {
  const { state } = session;
  if (row?.outcome !== 'fail' || row.client === undefined) return undefined;
  const role = (entry: TimelineEntry): string =>
    state.system.operations.find(({ verb }) => verb === entry.statement.verb)?.transaction ?? '';
  const begins = (entry: TimelineEntry): boolean => role(entry) !== '' && role(entry) !== 'ends';
  const clientEntries = session
    .path()
    .filter((other) => other.n <= n && state.results.get(other.n)?.client === row.client);
  const since = clientEntries.slice(clientEntries.findLastIndex(begins));
  const [begin] = since;
  if (begin === undefined || !begins(begin) || since.slice(0, -1).some((entry) => role(entry) === 'ends'))
    return undefined;
  return {
    entries: since,
    commands: since.flatMap((entry) => repeatCommand(session, entry.n)),
    rollback: state.client(row.client).txn === begin.n ? endTransaction(session, begin.n, 'rollback') : [],
  };
}

/**
 * True if `branch` has just repeated the transaction in which operation `n` failed, and a read before one of its writes
 * returned another value. The client chose those writes for the old value, so it must decide again.
 */
export function hasChangedReads(session: SessionInternals, n: number, branch: SessionInternals): boolean {
  const { calls, results } = session.state;
  const entries = findFailedTransaction(session, n, results.get(n))?.entries ?? [];
  const kinds = entries.map((entry) => calls.get(entry.n)?.kind ?? 'admin');
  const lastWrite = kinds.findLastIndex((kind) => isWrite({ kind }));
  const repeated = branch
    .path()
    .filter((entry) => entry.n > session.commands)
    .slice(-entries.length);
  if (repeated.length !== entries.length) return false;

  return entries.some((entry, i) => {
    const [before, after] = [results.get(entry.n), branch.state.results.get(repeated[i]?.n ?? 0)];
    return i < lastWrite && kinds[i] === 'read' && before?.outcome === 'ok' && !deepEqual(before.value, after?.value);
  });
}
