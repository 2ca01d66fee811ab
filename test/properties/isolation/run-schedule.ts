import type { Session } from '../../../src/session/session.ts';
import type { CommandReply } from '../../../src/session/types.ts';
import type { ResultRecord } from '../../../src/view/view-model.ts';
import { executeVerbatim, openSeededSession } from '../../harness/session-scripts.ts';
import { KEYS, type Rows, type RowValue, type Schedule, type Statement, type Transaction } from './schedule.ts';

// Runs a schedule on a simulated server, with no faults, and records what the clients observed. A client that is
// waiting for a result takes its turns later, and one whose transaction was aborted stops.

export interface Server {
  readonly system: 'rdbms' | 'postgresql' | 'mysql';
  /** The options of `use`, apart from the isolation level. */
  readonly options: string;
  /** True if the options make commits wait for b. */
  readonly waitsForReplica: boolean;
}

/** When a request was sent, and when its result arrived, in microseconds. */
export interface Interval {
  readonly start: number;
  readonly end: number;
}

export type ObservedStatement = Statement &
  Interval & {
    /** False for a `cas` that found another value, and for a `delete` that found no row. */
    readonly matched: boolean;
    /** The value that a `read` returned. */
    readonly returned: RowValue;
  };

export interface ObservedTransaction {
  /** The statements that gave no error. */
  readonly statements: readonly ObservedStatement[];
  readonly committed: boolean;
  /** The error that aborted it. */
  readonly error: string | undefined;
  /** The start of its first statement. */
  readonly start: number;
  /** Its last request: the commit, the rollback, an autocommit statement, or the statement that failed. */
  readonly last: Interval;
}

export interface History {
  readonly initial: Rows;
  readonly transactions: readonly ObservedTransaction[];
  readonly final: Rows;
}

export interface Run {
  readonly history: History;
  /** The session after the final reads. */
  readonly session: Session;
}

/** Enough for a statement's round trip, but not for a flush. */
export const ROUND_TRIP = '120us';
/** Enough for a flush, but not for an acknowledgement from a distant replica. */
const FLUSH = '1ms';
/** Enough for a commit on any server. */
const COMMIT = '20ms';
/** PostgreSQL looks for a deadlock after a lock wait of 1 s. MySQL does so at once. */
const DEADLOCK_TIMEOUT = '1s';

interface Client {
  readonly transaction: Transaction;
  /** The command number of each turn so far. */
  readonly commands: number[];
}

export const isError = ({ outcome, compared }: ResultRecord): boolean => outcome !== 'ok' && compared !== true;
const toRowValue = ({ value }: ResultRecord): RowValue =>
  value === undefined || value === null ? null : Number(value);

/** `keySuffix` keeps apart the rows of schedules that run on the same server. */
export function formatStatement(statement: Statement, keySuffix = ''): string {
  const expected = 'expected' in statement ? [statement.expected ?? 'none'] : [];
  const value = 'value' in statement ? [statement.value] : [];
  const options = 'forUpdate' in statement ? ['for=update'] : [];
  return [statement.verb, statement.key + keySuffix, ...expected, ...value, ...options].join(' ');
}

/** Throws if the clients are left waiting for each other. */
export function runSchedule(schedule: Schedule, { system, options, waitsForReplica }: Server, level: string): Run {
  const session = openSeededSession('rdbms', schedule.seed);
  const clients = schedule.transactions.map((transaction): Client => ({ transaction, commands: [] }));

  const resultsOf = ({ commands }: Client): readonly ResultRecord[] =>
    commands.flatMap((command) => session.state.results.get(command) ?? []);
  const isWaiting = (client: Client): boolean => resultsOf(client).length < client.commands.length;

  function execute(line: string): CommandReply {
    const [reply] = executeVerbatim(session, line);
    if (reply.problem !== undefined) throw new Error(`${line}: ${reply.problem}`);
    return reply;
  }

  function takeTurn({ transaction, commands }: Client): void {
    const { client, statements, ending, overlapsCommit, synchronousCommit } = transaction;
    if (commands.length === 0 && ending !== 'autocommit') execute(`${client}: begin`);

    const statement = statements.at(commands.length);
    const words = statement === undefined ? ending : formatStatement(statement);
    const isPlainRead = statement?.verb === 'read' && statement.forUpdate !== true;
    const commits = words === 'commit' || (ending === 'autocommit' && !isPlainRead);
    if (commits && system === 'postgresql') execute(`config synchronous_commit=${synchronousCommit}`);
    commands.push(execute(`${client}: ${words} &`).n);
    execute(`wait ${commits && !overlapsCommit ? FLUSH : ROUND_TRIP}`);
  }

  function awaitAnyResult(): void {
    const waiting = clients.filter(isWaiting);
    for (const time of system === 'mysql' ? [COMMIT] : [COMMIT, DEADLOCK_TIMEOUT]) {
      execute(`wait ${time}`);
      if (!waiting.every(isWaiting)) return;
    }
    throw new Error(`A deadlock was left standing:\n${session.script()}`);
  }

  execute(`use ${system} ${options} isolation=${level} seed=${schedule.seed}`);
  for (const key of KEYS) if (schedule.initial[key] !== null) execute(`set ${key} ${schedule.initial[key]}`);
  if (waitsForReplica) execute(`delay a b ${schedule.replicaDelay}`);

  let turns = schedule.turns.map((index) => clients[index]);
  while (turns.length > 0 || clients.some(isWaiting)) {
    const next = turns.findIndex((client) => !isWaiting(client));
    if (next < 0) awaitAnyResult();
    else takeTurn(turns[next]);
    turns = turns.filter((client, i) => i !== next && !resultsOf(client).some(isError));
  }

  const transactions = clients.map((client) => summarize(client.transaction, resultsOf(client)));
  // `check serializable` accepts only a history that has a committed transaction.
  execute('begin');
  const final = Object.fromEntries(KEYS.map((key) => [key, toRowValue(execute(`read ${key}`).rows[0])])) as Rows;
  execute('commit');
  return { history: { initial: schedule.initial, transactions, final }, session };
}

const intervalOf = ({ atUs, tookUs }: ResultRecord): Interval => ({ start: atUs, end: atUs + tookUs });

/** `results` has one entry for each turn that the client took. */
export function summarize(transaction: Transaction, results: readonly ResultRecord[]): ObservedTransaction {
  const statements = transaction.statements.flatMap((statement, i): ObservedStatement[] => {
    const result = results.at(i);
    if (result === undefined || isError(result)) return [];
    const foundNoRow = result.note === 'DELETE 0' || result.note === '0 rows affected';
    const matched = result.outcome === 'ok' && !foundNoRow;
    return [{ ...statement, ...intervalOf(result), matched, returned: toRowValue(result) }];
  });

  const last = results[results.length - 1];
  const error = isError(last) ? (last.error ?? last.outcome) : undefined;
  const hasEnded = transaction.ending === 'autocommit' || results.length > transaction.statements.length;
  const committed = hasEnded && error === undefined && transaction.ending !== 'rollback';
  return { statements, committed, error, start: results[0].atUs, last: intervalOf(last) };
}

export function overlaps(a: ObservedTransaction, b: ObservedTransaction): boolean {
  return a !== b && a.start <= b.last.end && b.start <= a.last.end;
}
