import glossary from '#data/glossary';
import { withEmptySets, withInitialCounterValues } from '../commands/check/session-history.ts';
import { openSession } from '../commands/index.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { provideData } from '../core/shipped-data.ts';
import { sanitizeForTerminal } from '../core/text.ts';
import { formatJsonHistory } from '../history/serialize.ts';
import { originalTextOf, type Statement } from '../lang/statement.ts';
import { runStatement } from '../session/run-statement.ts';
import { checkScriptVersion } from '../session/script.ts';
import { Session } from '../session/session.ts';
import type { CommandReply } from '../session/types.ts';
import { loadSystems } from '../systems/index.ts';
import type { ClusterState, ResultRow } from '../view/json-types.ts';
import { render } from '../view/render.ts';
import { clusterToJson, resultToJson, toPlainJson } from '../view/result-json.ts';
import type { ResultRecord } from '../view/view-model.ts';
import type { Cluster, ClusterOperation, RunResult } from './cluster-types.ts';
import { CommandError, ExpectationError } from './errors.ts';

interface InputStatement {
  readonly statement: Statement;
  readonly source: string;
  readonly line: number;
}

/** Loads every system, because `run` is synchronous and `use` or `compare` may name any of them. */
export async function startCluster(setup: string): Promise<Cluster> {
  if (typeof setup !== 'string') throw new TypeError("cluster() takes a string, for example cluster('etcd seed=7')");
  provideData('glossary', () => glossary);
  await loadSystems();
  const cluster = wrapSession(openSession());
  cluster.run(`use ${setup}`);
  return cluster;
}

function wrapSession(session: Session): Cluster {
  return {
    run: (commands, options) => runCommands(session, commands, options?.shouldCancel ?? (() => false)),
    // Unlike `session.fork()`, this copy still explains failed expectations.
    fork: () =>
      wrapSession(
        new Session(session.commandTable, session.state.setup, session.capabilities, {
          parent: session,
          at: session.head,
        }),
      ),
    history: () => historyOf(session),
    state: () => toPlainJson<ClusterState>(clusterToJson(session.overview())),
    script: () => session.script(),
  };
}

function runCommands(session: Session, commands: string, shouldCancel: () => boolean): RunResult {
  if (typeof commands !== 'string') throw new TypeError("run() takes a string, for example run('set x 1; read x')");
  if (typeof shouldCancel !== 'function')
    throw new TypeError('shouldCancel must be a function, for example () => Date.now() > deadline');
  let result: RunResult | undefined;
  for (const { statement, source, line } of parseCommands(session, commands)) {
    const reply = runUnlessCancelled(runStatement(session, statement, line), shouldCancel);
    if (reply === undefined) throw toCommandError(CANCELLED.withSpan(statement.place), source, line);
    if (reply.problem !== undefined) throw toCommandError(reply.problem.withSpan(statement.place), source, line);
    const row = reply.rows.findLast(({ n }) => n === reply.n) ?? pendingRecord(session, reply, line);
    const text = render(reply.blocks, { width: 80, colour: false, ascii: false }).join('\n');
    result = { ...toPlainJson<ResultRow>(resultToJson(row, undefined)), text };
    if (result.held === false) throw new ExpectationError(`line ${line}: ${text}`, result);
    if (reply.quit === true) break;
  }
  if (result === undefined)
    throw toCommandError(new Problem('there is no command to run', 'for example: set x 1'), '', 1);
  return result;
}

const CANCELLED = new Problem('the command was cancelled and undone', 'shouldCancel returned true');

function runUnlessCancelled(
  task: Generator<unknown, CommandReply | undefined>,
  shouldCancel: () => boolean,
): CommandReply | undefined {
  try {
    while (!shouldCancel()) {
      const step = task.next();
      if (step.done === true) return step.value;
    }
    return undefined;
  } finally {
    task.return(undefined);
  }
}

function parseCommands(session: Session, commands: string): readonly InputStatement[] {
  const lines = commands.split(/\r?\n/);
  const newer = checkScriptVersion(commands, 'commands');
  if (newer !== undefined) throw toCommandError(newer, lines[0] ?? '', 1);
  const scope = { system: session.system };
  return lines.flatMap((source, index) => {
    const line = index + 1;
    const statements = session.parse(source, scope, { line });
    if (isProblem(statements)) throw toCommandError(statements, source, line);
    return statements.map((statement) => ({ statement, source, line }));
  });
}

/** A background or blocked operation has no result record of its own until it finishes. */
function pendingRecord(session: Session, { n, statement, elapsedUs = 0 }: CommandReply, line: number): ResultRecord {
  const command = originalTextOf(statement);
  return {
    n,
    line,
    command,
    kind: statement.verb,
    atUs: session.nowUs - elapsedUs,
    tookUs: elapsedUs,
    outcome: 'unknown',
    pending: true,
  };
}

function toCommandError(problem: Problem, source: string, line: number): CommandError {
  const column = (problem.at?.from ?? 0) + 1;
  return new CommandError(
    `line ${line}, column ${column}: ${sanitizeForTerminal(problem.toString())}`,
    source,
    line,
    column,
  );
}

export function historyOf(session: Session): ClusterOperation[] {
  const operations = withInitialCounterValues(session.state, withEmptySets(session.state, session.operations()));
  return formatJsonHistory(operations, (node) => session.state.name(node)).map((line, index) => ({
    ...JSON.parse(line),
    ...(operations[index]?.siblings === true ? { siblings: true } : {}),
  }));
}
