import '../../harness/systems.ts';
import { openSession } from '../../../src/commands/index.ts';
import { explainEntry } from '../../../src/commands/why/explain-entry.ts';
import { suggestWaiting } from '../../../src/commands/why/verified-remedies.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { assertDefined } from '../../../src/core/unreachable.ts';
import type { TimelineEntry } from '../../../src/session/command.ts';
import { ExecutionContext } from '../../../src/session/execution-context.ts';
import { pendingOperationRecord } from '../../../src/session/result-records.ts';
import type { Session } from '../../../src/session/session.ts';
import type { ClusterOverview, ResultRecord, SuggestionRecord } from '../../../src/view/view-model.ts';
import type { Clause } from '../../../src/why/text/clause.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';

/** What `why` answers, before it becomes text. */
interface Answer {
  readonly sentences: readonly Clause[];
  /** The command numbers of the faults that it holds responsible. */
  readonly blamed: readonly number[];
  readonly remedies: readonly SuggestionRecord[];
}

/** A script that has been run and explained. Further commands must run on a fork of its session. */
export interface Scene extends Answer {
  readonly session: Session;
  readonly overview: ClusterOverview;
  /** The result of each command, as of the end of the script. */
  readonly rows: readonly ResultRecord[];
  readonly fault: ResultRecord;
  /** The result that `why` explains. */
  readonly result: ResultRecord;
}

/** Runs a line, and returns one result per command. A pending operation's outcome is unknown. */
export function runCommands(session: Session, line: string): readonly ResultRecord[] {
  return executeVerbatim(session, line).map(({ n, rows, statement }) => {
    const { state } = session;
    const open = state.open.get(n);
    const operation = open === undefined ? state.results.get(n) : pendingOperationRecord(state, open);
    return assertDefined(operation ?? rows.findLast((row) => row.n === n), `${statement.text} has a result`);
  });
}

/** Like a bare `why`, prefers an operation that finished during the last command. */
function findEntryToExplain(session: Session): TimelineEntry {
  const head = assertDefined(session.head, 'the scene has commands');
  const last = session.state.lastResult;
  const hasJustFinished = last !== undefined && last.atUs + last.tookUs > (head.prev?.endUs ?? 0);
  return session.path().find(({ n }) => hasJustFinished && n === last.n) ?? head;
}

function explain(session: Session, entry: TimelineEntry): Answer {
  const context = new ExecutionContext(session, session.state, session.commands + 1, entry.statement);
  const { explanation, suggestions } = runToCompletion(explainEntry(context, entry));
  const waiting = session.state.open.has(entry.n) ? runToCompletion(suggestWaiting(session, entry.n)) : undefined;
  return {
    sentences: explanation.sentences,
    blamed: explanation.blamed.map(({ command }) => command),
    remedies: waiting === undefined ? suggestions.remedies : [waiting],
  };
}

/** Runs and explains a script. Its `fault` is the first `crash` or `partition`. */
export function runScene(script: string): Scene {
  const session = openSession();
  const rows = runCommands(session, script);
  const invalid = rows.find(({ outcome }) => outcome === 'invalid');
  if (invalid !== undefined) throw new Error(`${script}: ${invalid.error}`);
  const fault = rows.find(({ kind }) => kind === 'crash' || kind === 'partition');
  const entry = findEntryToExplain(session);
  return {
    session,
    overview: session.overview(),
    rows,
    fault: assertDefined(fault, `${script} has a fault`),
    result: rows[entry.n - 1],
    ...explain(session, entry),
  };
}
