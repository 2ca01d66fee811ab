import fc from 'fast-check';
import { describe } from 'vitest';
import type { Operation } from '../../../src/history/operation.ts';
import type { ResultRecord } from '../../../src/view/view-model.ts';
import {
  type Level,
  mysqlRepeatableRead,
  mysqlSerializable,
  postgresRepeatableRead,
  postgresSerializable,
} from '../isolation/levels.ts';
import {
  formatStatement,
  isError,
  type ObservedTransaction,
  overlaps,
  ROUND_TRIP,
  summarize,
} from '../isolation/run-schedule.ts';
import { anySchedule, KEYS, type Rows, type Transaction } from '../isolation/schedule.ts';
import { isDelete, type Workload } from './clients.ts';
import { testInScenarios } from './law.ts';
import type { Run } from './run.ts';

// What an SQL transaction guarantees, whatever faults hit it.

const writesOf = ({ parts = [] }: Operation): readonly Operation[] => parts.filter(({ effect }) => effect === 'write');

/** The keys that a transaction has tried to delete. */
const listDoomedKeys = (run: Run): readonly string[] =>
  run.script.flatMap((line) => line.match(/: delete (\w+)/)?.[1] ?? []);

/**
 * A transaction writes two new keys, and may delete one that another has committed. Only its commit runs in the
 * background, so that is what the faults hit.
 */
const twoKeys: Workload = (run, client, history) => {
  const pair = run.session.commands;
  const statements = ['begin', `set left${pair} 1`, `set right${pair} 1`];
  const committed = history.findLast((op) => op.status === 'ok' && writesOf(op).length > 0);
  const old = committed && writesOf(committed)[0].key;
  if (old !== undefined && run.chance(50) && !listDoomedKeys(run).includes(old)) statements.push(`delete ${old}`);
  const isReady = statements.every((line) => run.request(`${client}: ${line} @a timeout=5ms`)?.outcome === 'ok');
  return isReady ? 'commit @a' : 'rollback @a';
};

function commitsAtomically(run: Run): boolean {
  run.assertConverged();
  const stored = new Set(run.nodes[0].values.map(({ key }) => key));
  const doomed = listDoomedKeys(run);
  for (const transaction of run.operations) {
    const { id, status } = transaction;
    const writes = writesOf(transaction).filter((write) => isDelete(write) || !doomed.includes(write.key));
    const kept = writes.filter((write) => stored.has(write.key) !== isDelete(write)).length;
    const allowed = { ok: [writes.length], fail: [0], unknown: [0, writes.length] }[status];
    if (!allowed.includes(kept)) run.fail(`transaction ${id} ended as ${status}, and ${kept} of its writes remain`);
  }
  return true;
}

describe.each(['postgresql', 'mysql super_read_only=ON'])('%s keeps all of a transaction or none', (setup) =>
  testInScenarios({ setup, workloads: [twoKeys], scenarios: [], storms: 100 }, commitsAtomically),
);

// The isolation levels are tested in *rounds*. A round is a schedule from `isolation/` with its own clients and rows,
// so its history is small enough to be judged by brute force. Round 7 has the rows x7, y7 and z7, absent at first.

interface Client {
  readonly name: string;
  readonly transaction: Transaction;
  /** Its statements, between `begin` and its ending unless it uses autocommit. */
  readonly lines: readonly string[];
  /** The command number of each line that it has sent. */
  readonly commands: number[];
}

interface Rounds {
  /** The clients of each round. */
  readonly clients: (readonly Client[])[];
  /** The turns that are yet to be taken, in all rounds. */
  turns: readonly Client[];
}

const roundsOfRun = new WeakMap<Run, Rounds>();

const resultsOf = (run: Run, { commands }: Client): readonly ResultRecord[] =>
  commands.flatMap((command) => run.session.state.results.get(command) ?? []);

function addRound(run: Run, rounds: Rounds, { patterns }: Level): void {
  const round = String(rounds.clients.length);
  const [schedule] = fc.sample(anySchedule(patterns), { numRuns: 1, unbiased: true, seed: run.between(0, 1e9) });
  const clients = schedule.transactions.map((transaction): Client => {
    const { client, statements, ending } = transaction;
    const body = statements.map((statement) => formatStatement(statement, round));
    const lines = ending === 'autocommit' ? body : ['begin', ...body, ending];
    return { name: client + round, transaction, lines, commands: [] };
  });
  const beginning = clients.filter(({ lines }) => lines[0] === 'begin');
  rounds.clients.push(clients);
  rounds.turns = [...rounds.turns, ...beginning, ...schedule.turns.map((index) => clients[index])];
}

/** The rounds advance by a few turns before each operation of the storm's own clients, which only read another row. */
function playRounds(level: Level): Workload {
  return (run) => {
    const rounds = roundsOfRun.get(run) ?? { clients: [], turns: [] };
    roundsOfRun.set(run, rounds);
    const isIdle = (client: Client): boolean => resultsOf(run, client).length === client.commands.length;
    // No round begins while a is down or paused. It would only add clients, which slow the simulation.
    const { up, paused } = run.session.state.world.machines[0];

    for (let left = run.between(1, 6); left > 0; left--) {
      run.execute(`wait ${ROUND_TRIP}`);
      rounds.turns = rounds.turns.filter((client) => !resultsOf(run, client).some(isError));
      if (up && !paused && !rounds.turns.some(isIdle)) addRound(run, rounds, level);
      const next = rounds.turns.findIndex(isIdle);
      if (next < 0) break;

      const { name, lines, commands } = rounds.turns[next];
      rounds.turns = rounds.turns.toSpliced(next, 1);
      // A timeout closes the connection, perhaps during a lock wait or a commit.
      run.execute(`${name}: ${lines[commands.length]} @a timeout=${run.pick(['20ms', '3s', '3s'])} &`);
      commands.push(run.session.commands);
    }
    return 'read other @a';
  };
}

/** What may have become of a transaction. A commit with an unknown outcome failed, or succeeded at any later time. */
function listOutcomes(run: Run, client: Client): readonly ObservedTransaction[] {
  const results = resultsOf(run, client).slice(client.lines[0] === 'begin' ? 1 : 0);
  const last = results.at(-1);
  if (last === undefined) return [];

  const observed = summarize(client.transaction, results);
  if (last.outcome !== 'unknown') return [observed];
  const late = summarize(client.transaction, results.with(-1, { ...last, outcome: 'ok', tookUs: Infinity }));
  return late.committed ? [observed, late] : [observed];
}

/** Every way to choose one item from each list. */
const combine = <T>(lists: readonly (readonly T[])[]): readonly T[][] =>
  lists.reduce<T[][]>((chosen, list) => chosen.flatMap((items) => list.map((item) => [...items, item])), [[]]);

/** Returns whether a commit with an unknown outcome overlapped another transaction of its round. */
function keepsLevel(run: Run, level: Level): boolean {
  run.assertConverged();
  const stored = new Map(run.nodes[0].values.map(({ key, value }) => [key, Number(value)]));
  const initial = { x: null, y: null, z: null };
  let isReached = false;

  for (const [round, clients] of roundsOfRun.get(run)?.clients.entries() ?? []) {
    const final = Object.fromEntries(KEYS.map((key) => [key, stored.get(key + round) ?? null])) as Rows;
    const outcomes = clients.map((client) => listOutcomes(run, client)).filter(({ length }) => length > 0);
    if (!combine(outcomes).some((transactions) => level.allows({ initial, transactions, final })))
      run.fail(`the results on x${round}, y${round} and z${round} are not allowed at ${level.name}`);

    const inDoubt = outcomes.filter(({ length }) => length > 1);
    isReached ||= inDoubt.some(([a]) => outcomes.some(([b]) => overlaps(a, b)));
  }
  return isReached;
}

// Commits wait for a replica, so a fault of any node or link can leave them in doubt.
const POSTGRESQL = 'postgresql a b synchronous_standby_names=b';
const MYSQL = 'mysql a b rpl_semi_sync_source_enabled=true';

for (const [system, level] of [
  [POSTGRESQL, postgresRepeatableRead],
  [POSTGRESQL, postgresSerializable],
  [MYSQL, mysqlRepeatableRead],
  [MYSQL, mysqlSerializable],
] as const) {
  const setup = `${system} isolation=${level.name}`;
  describe(`${setup} keeps its isolation level`, () =>
    testInScenarios({ setup, workloads: [playRounds(level)], scenarios: [], storms: 60 }, (run) =>
      keepsLevel(run, level),
    ));
}
