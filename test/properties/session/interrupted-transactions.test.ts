import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../../src/commands/index.ts';
import { withStaleness } from '../../../src/session/missed-writes.ts';
import { slowPropertyRuns } from '../../harness/run-counts.ts';
import { anySeed, executeVerbatim } from '../../harness/session-scripts.ts';

// On one durable SQL server, statements in any order, with crashes, pauses and partitions, give no false stale read,
// lost write or violation. The server keeps its guarantees, so any such verdict means that the history is wrong.

/** Each isolation level, the strongest model that it guarantees, and whether a transaction reads one snapshot. */
const POSTGRESQL_LEVELS = [
  { isolation: 'serializable', model: 'strict-serializable', readsSnapshot: true },
  // An upsert after a concurrent delete inserts a new row, and so does not conflict as snapshot isolation requires.
  {
    isolation: 'repeatable-read',
    model: 'snapshot-isolation',
    modelWithDeletes: 'read-committed',
    readsSnapshot: true,
  },
  { isolation: 'read-committed', model: 'read-committed', readsSnapshot: false },
];
const MYSQL_LEVELS = [
  { isolation: 'serializable', model: 'strict-serializable', readsSnapshot: false },
  { isolation: 'repeatable-read', model: 'read-committed', readsSnapshot: true },
  { isolation: 'read-committed', model: 'read-committed', readsSnapshot: false },
  { isolation: 'read-uncommitted', model: 'read-uncommitted', readsSnapshot: false },
];

/** Node b stays down. It is only an address to which a transaction has no connection. */
const SERVERS = [
  { system: 'rdbms', levels: POSTGRESQL_LEVELS, hasNodeB: false },
  { system: 'postgresql a b', levels: POSTGRESQL_LEVELS, hasNodeB: true },
  { system: 'mysql a b', levels: MYSQL_LEVELS, hasNodeB: true },
];

const weighted = (...choices) => fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));

/** Few values, so that conditions hold and a write often changes no row. */
const anyRowStatement = fc
  .tuple(
    fc.constantFrom('read #', 'read #', 'set # $', 'set # $', 'add # 1', 'cas # 1 $', 'delete #'),
    fc.constantFrom('x', 'y'),
    fc.constantFrom('1', '2', '3'),
  )
  .map(([words, key, value]) => words.replace('#', key).replace('$', value));

function anyStatement(clients, hasNodeB) {
  return fc
    .tuple(
      fc.constantFrom(...clients),
      weighted(
        [8, anyRowStatement],
        [3, fc.constant('begin')],
        [3, fc.constant('commit')],
        [1, fc.constant('rollback')],
      ),
      weighted([7, fc.constant('')], [1, fc.constant(hasNodeB ? ' @b' : '')]),
      weighted([3, fc.constant('')], [1, fc.constant(' timeout=1s')]),
      weighted([3, fc.constant('')], [1, fc.constant(' &')]),
    )
    .map(([client, ...words]) => `${client}: ${words.join('')}`);
}

/** The second statement is issued before the client learns the result of the first. */
const anyOverlappingPair = fc
  .tuple(anyRowStatement, anyRowStatement)
  .map(([first, second]) => `ana: ${first} & ana: ${second}`);

const anyFaultOrRepair = fc.constantFrom(
  'crash a; restart a',
  'powerloss a; restart a',
  'crash a',
  'restart a',
  'pause a 2s',
  'partition ana | a',
  'heal',
  'wait 3s',
);

function anyScene({ system, levels, hasNodeB }) {
  const anySteps = (clients) =>
    fc.array(weighted([9, anyStatement(clients, hasNodeB)], [1, anyOverlappingPair], [2, anyFaultOrRepair]), {
      minLength: 8,
      maxLength: 20,
    });
  return fc
    .tuple(fc.constantFrom(...levels), anySeed, fc.oneof(anySteps(['ana']), anySteps(['ana', 'ben'])))
    .map(([level, seed, steps]) => ({
      level,
      lines: [
        `use ${system} isolation=${level.isolation} seed=${seed}`,
        ...(hasNodeB ? ['crash b'] : []),
        'ana: begin; ana: set x 1; ana: commit; ana: begin',
        ...steps,
        'heal; restart a; wait 5s',
        'cy: read x; cy: read y',
      ],
    }));
}

const holds = (session, assertion) => executeVerbatim(session, `expect ${assertion}`).at(-1).rows.at(-1).held;

/** A later write could hide a false loss, so this looks after every line. Returns what the scene exercised. */
function expectNoFalseVerdict({ level, lines }) {
  const session = openSession();
  const listResults = () => [...session.state.results.map.values()];
  const script = [];
  for (const line of lines) {
    script.push(line);
    const message = script.join('\n');
    // A fault may be refused, as when the server is already down.
    const refused = executeVerbatim(session, line).filter(({ problem, statement }) => problem && statement.client);
    expect(refused, message).toEqual([]);

    const results = listResults();

    // A snapshot can be truly stale.
    const falselyStale = results.filter(({ stale, txn }) => stale && (txn === undefined || !level.readsSnapshot));
    expect(falselyStale, message).toEqual([]);

    // A crash can truly erase a write that is not yet acknowledged.
    const lostAcknowledged = session.overview().writes.filter(({ isLost }) => isLost);
    expect(lostAcknowledged, message).toEqual([]);
    const hasUnknownOutcome = results.some(({ outcome }) => outcome === 'unknown');
    if (!hasUnknownOutcome) expect(holds(session, 'not some write lost'), message).toBe(true);
  }

  // A counter has no stale mark, but `why` reports an update that its read lacks.
  // A dirty read can truly lack one, because an uncommitted write hides it.
  const message = script.join('\n');
  const lackingUpdates = listResults().filter(
    (row) => row.txn === undefined && withStaleness(session.state, row).stale,
  );
  if (level.isolation !== 'read-uncommitted') expect(lackingUpdates, message).toEqual([]);

  const hasDelete = listResults().some(({ kind }) => kind === 'delete');
  const { model, modelWithDeletes = model } = level;
  const check = `check ${hasDelete ? modelWithDeletes : model}`;
  expect(holds(session, check), `${message}\n${check}`).toBe(true);
  return listFeatures(session.state.history.slice(0), listResults());
}

function listFeatures(history, results) {
  const [, ...transactions] = history.filter(({ parts }) => parts?.some(({ effect }) => effect !== 'read'));
  const hasError = (pattern) => results.some(({ error = '', txn }) => txn !== undefined && pattern.test(error));
  const features = {
    committed: transactions.some(({ status }) => status === 'ok'),
    aborted: transactions.some(({ status }) => status === 'fail'),
    brokenConnection: hasError(/closed the connection|Lost connection|gone away/),
    unsentStatement: hasError(/already in progress|out of sync|another server/),
    unknownOutcome: results.some(({ outcome }) => outcome === 'unknown'),
  };
  return Object.keys(features).filter((name) => features[name]);
}

it.each(SERVERS)('statements and faults in any order give no false verdict on $system', (server) => {
  const { numRuns } = slowPropertyRuns(1600);
  const seen = [];
  fc.assert(
    fc.property(anyScene(server), (scene) => void seen.push(...expectNoFalseVerdict(scene))),
    { numRuns },
  );

  const shareOf = (feature) => seen.filter((name) => name === feature).length / numRuns;
  for (const feature of ['committed', 'aborted', 'brokenConnection', 'unsentStatement', 'unknownOutcome'])
    expect(shareOf(feature), feature).toBeGreaterThan(0.05);
});

// What `why` says about a statement that timed out is true, and its advice applies no change twice. In these scenes
// node b runs, and a can be made its replica, which discards a's open transactions and waiting statements.

const EXPLAINED_SERVERS = [
  { system: 'rdbms', levels: POSTGRESQL_LEVELS, resets: ['crash a; restart a'] },
  { system: 'postgresql a b', levels: POSTGRESQL_LEVELS, resets: ['promote b; follow a b'] },
  { system: 'mysql a b', levels: MYSQL_LEVELS, resets: ['promote b; clone a b', 'promote b; follow a b'] },
];
const CLIENTS = ['ana', 'ben', 'cy'];

/** In the scene, each `#` becomes another power of 4, so a row's value shows how often each write has been applied. */
function anyContendedScene({ system, levels, resets }) {
  const statement = weighted(
    [6, fc.constantFrom('add x #', 'add x #', 'add y #')],
    [2, fc.constantFrom('set x #', 'cas x 0 #', 'delete x', 'read x')],
    [2, fc.constant('begin')],
    [2, fc.constantFrom('commit', 'commit', 'rollback')],
  );
  const limit = fc.constantFrom(' timeout=1s', ' timeout=1s', ' timeout=1s', ' timeout=1s &', ' &; cancel');
  const client = fc.constantFrom(...CLIENTS);
  const step = weighted(
    [8, fc.tuple(client, statement, limit).map(([name, ...words]) => `${name}: ${words.join('')}`)],
    [
      2,
      client.map((name) => ['ana: commit timeout=1s', `partition ${name} | a`, `${name}: add x # timeout=1s`, 'heal']),
    ],
    [1, client.map((name) => [`partition ${name} | a`, `${name}: commit timeout=1s`, 'heal'])],
    [2, fc.oneof(anyFaultOrRepair, fc.constantFrom('partition ben | a', 'wait 1m'))],
    [1, fc.constantFrom(...resets)],
  );
  const steps = fc.array(step, { minLength: 5, maxLength: 8 }).map((lines) => lines.flat().slice(0, 20));
  return fc.tuple(fc.constantFrom(...levels), anySeed, steps).map(([{ isolation }, seed, lines]) => {
    const start = [`use ${system} isolation=${isolation} seed=${seed}`, 'set x 0; set y 0', 'ana: begin; ana: add x #'];
    return [...start, 'ben: begin; ben: add y #', ...lines].map((line, i) => line.replace('#', `${4 ** i}`));
  });
}

/** Ends every fault and transaction, so that each statement that can still take effect does. */
const FINISH = `heal; restart a; resume a; wait 5s; ${CLIENTS.map((client) => `${client}: commit timeout=1s`).join('; ')}; wait 3h`;

/** The most often that any node shows the write of this amount in a committed row. */
function timesCommitted(session, amount) {
  const values = session.overview().nodes.flatMap(({ values }) => values.map(({ value }) => Number(value)));
  return Math.max(0, ...values.map((value) => Math.floor(value / amount) % 4));
}

const amountOf = ({ command }) => Number(/(?:add|set|cas) [xy](?: 0)? ([1-9]\d*)/.exec(command)?.[1]);
const waitingStatementsOf = ({ state }) =>
  state.world.machines.flatMap(({ processes }) => processes.flatMap(({ memory }) => memory?.blocked ?? []));

/** Returns what the scene exercised. */
function expectTrueExplanations(lines) {
  const session = openSession();
  const seen = new Set();
  const doomedAmounts = [];
  const saidToWait = new Set();
  const explain = (n = '') => executeVerbatim(session.fork(), `why ${n}`)[0].rows.at(-1)?.explanation;

  function expectTrueSummary({ n, summary }, message) {
    const results = [...session.state.results.map.values()];
    if (summary.includes('its transaction cannot commit')) {
      seen.add('lostTransaction');
      const { txn } = session.state.results.get(n);
      doomedAmounts.push(
        ...results
          .filter((row) => row.txn === txn)
          .map(amountOf)
          .filter(Number.isInteger),
      );
    }

    if (summary.includes('is still waiting at')) {
      seen.add('stillWaiting');
      saidToWait.add(n);
      expect(
        waitingStatementsOf(session).map(({ query }) => query.op),
        `${message}\nwhy ${n}`,
      ).toContain(n);
      expect(summary, message).not.toContain('cannot commit');
    } else if (saidToWait.delete(n)) seen.add('noLongerWaiting');
  }

  function expectSafeRemedies({ n, remedies }, message) {
    const amount = amountOf(session.state.results.get(n));
    for (const [commands, warning] of remedies) {
      if (warning !== undefined && !warning.includes('works now')) continue;
      if (!new RegExp(`add [xy]\\S* ${amount}\\b`).test(commands)) continue;
      seen.add('repeatedAdd');
      const followed = session.fork();
      executeVerbatim(followed, `${commands}; ${FINISH}`);
      expect(timesCommitted(followed, amount), `${message}\nwhy\n${commands}`).toBeLessThan(2);
    }
  }

  const script = [];
  for (const written of [...lines, FINISH]) {
    const n = session.commands + 1;
    const line = written.replace('cancel', `cancel ${n}`);
    script.push(line);
    const message = script.join('\n');
    executeVerbatim(session, line);
    const isUnknown = session.state.results.get(n)?.outcome === 'unknown';
    const explanation = isUnknown && line !== FINISH ? explain() : undefined;
    if (explanation !== undefined) {
      expectTrueSummary(explanation, message);
      expectSafeRemedies(explanation, message);
    } else {
      // Anything but another timeout may have ended a wait.
      for (const waiting of [...saidToWait].slice(-1)) expectTrueSummary(explain(waiting), message);
    }
    expect(
      doomedAmounts.filter((amount) => timesCommitted(session, amount) > 0),
      message,
    ).toEqual([]);
  }
  return seen;
}

it.each(EXPLAINED_SERVERS)('`why` says truly what a timeout has left behind on $system', (server) => {
  const { numRuns } = slowPropertyRuns(240);
  const seen = [];
  fc.assert(
    fc.property(anyContendedScene(server), (lines) => void seen.push(...expectTrueExplanations(lines))),
    { numRuns, unbiased: true },
  );

  for (const feature of ['lostTransaction', 'stillWaiting', 'noLongerWaiting', 'repeatedAdd'])
    expect(seen.filter((name) => name === feature).length / numRuns, feature).toBeGreaterThan(0.05);
});

it.each(EXPLAINED_SERVERS)('no lock is left standing after timeouts on $system', (server) => {
  let waitedWithoutClient = 0;
  fc.assert(
    fc.property(anyContendedScene({ ...server, resets: ['wait 2s'] }), (lines) => {
      const session = openSession();
      const script = [];
      let hasWaited = false;
      for (const line of [...lines, FINISH]) {
        script.push(line.replace('cancel', `cancel ${session.commands + 1}`));
        executeVerbatim(session, script.at(-1));
        const { txns, blocked = [] } = session.state.world.machines[0].processes[0].memory ?? {};
        hasWaited ||= blocked.some(({ txn }) => txns.get(txn).isDisconnected);
      }
      if (hasWaited) waitedWithoutClient++;

      const writes = executeVerbatim(session, 'di: set x 0 @a timeout=1s; di: set y 0 @a timeout=1s');
      expect(
        writes.map(({ rows }) => rows.at(-1).outcome),
        script.join('\n'),
      ).toEqual(['ok', 'ok']);
    }),
    slowPropertyRuns(400),
  );
  expect(waitedWithoutClient).toBeGreaterThan(10);
});
