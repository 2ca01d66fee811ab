import type { Statement } from '../../lang/statement.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { repeatCommand } from './edit-statement.ts';
import { settingsOf } from './variant-runs.ts';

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

/**
 * For an operation that failed inside a transaction, returns the transaction's commands from
 * `begin`, which a retry must all repeat, and the rollback that it needs first if it is still open.
 */
export function findFailedTransaction(
  session: SessionInternals,
  n: number,
  row: ResultRecord | undefined,
): { readonly commands: readonly Statement[]; readonly rollback: readonly Statement[] } | undefined {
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
    commands: since.flatMap((entry) => repeatCommand(session, entry.n)),
    rollback: state.client(row.client).txn === begin.n ? endTransaction(session, begin.n, 'rollback') : [],
  };
}
