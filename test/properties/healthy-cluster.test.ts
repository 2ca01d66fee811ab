import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { anySeed, executeVerbatim } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

// On a healthy, linearizable system, no read is stale and no write is lost, whichever verbs the clients use.

/** A later write could hide a false loss, so this looks after every line. */
function expectNoMarks(setup, seed, lines) {
  const session = openSession();
  const script = [];
  for (const line of [`use ${setup} seed=${seed}`, ...lines]) {
    script.push(line);
    const message = script.join('; ');
    for (const { problem, rows } of executeVerbatim(session, line)) {
      expect(problem, message).toBeUndefined();
      expect(
        rows.filter(({ stale }) => stale),
        message,
      ).toEqual([]);
    }
    for (const { statement, rows } of executeVerbatim(
      session,
      'expect not some read stale; expect not some write lost',
    ))
      expect(rows.at(-1).held, `${message}; ${statement.text}`).toBe(true);
  }
  expect([...session.state.results.map.values()].some(({ outcome }) => outcome === 'ok')).toBe(true);
}

/** Few values, so that conditions hold and a key often returns to an earlier value. */
const COMMANDS = {
  set: ['set x 1', 'set x 2'],
  read: ['read x'],
  delete: ['delete x'],
  cas: ['cas x none 1', 'cas x 1 2', 'cas x 2 1'],
  setIfAbsent: ['cas x none 1'],
  add: ['add x 1', 'add x -1'],
  append: ['append x 1', 'append x 2'],
  remove: ['remove x 1', 'remove x 2'],
  create: ['create x 1', 'create x 2 ephemeral=true'],
  apply: ['apply x replicas=1', 'apply x image=v2'],
  get: ['get deployment x'],
  scale: ['scale x replicas=2'],
  replace: ['replace x image=v1'],
  deleteDeployment: ['delete deployment x'],
};

const anyCommand = (verbs) => fc.oneof(...verbs.map((verb) => fc.constantFrom(...COMMANDS[verb])));
const manyOf = (arbitrary) => fc.array(arbitrary, { minLength: 15, maxLength: 25 });

function dataVerbsOf(setup) {
  const { verbs } = systems.find(({ name }) => name === setup.split(' ')[0]);
  return verbs.filter((verb) => verb in COMMANDS);
}

// The weaker systems are linearizable here because all clients use one node, one at a time.
// Cassandra and Riak allow one data type per key.
it.each(
  [
    ['etcd'],
    ['zookeeper'],
    ['postgresql'],
    ['rdbms'],
    ['mysql'],
    ['mongodb readConcern=linearizable'],
    ['dynamodb ConsistentRead=true'],
    ['dynamodb global=MRSC ConsistentRead=true'],
    ['hbase'],
    ['kubernetes', ['apply', 'get', 'scale', 'replace', 'deleteDeployment']],
    ['redis', ['set', 'read', 'delete', 'setIfAbsent', 'add']],
    ['cops'],
    ['kafka', ['set', 'read', 'delete']],
    ['kafka', ['append', 'read']],
    ['cassandra level=quorum', ['set', 'read', 'delete', 'cas']],
    ['cassandra level=quorum', ['add', 'read']],
    ['cassandra level=quorum', ['append', 'read', 'remove']],
    ['riak datatype=counter', ['add', 'read']],
    ['riak datatype=set', ['append', 'read', 'remove']],
  ].map(([setup, verbs = dataVerbsOf(setup)]) => [setup, verbs]),
)('two clients of %s get no mark with %j', (setup, verbs) => {
  const [firstWrite] = COMMANDS[verbs[0]];
  const anyLine = fc.tuple(fc.constantFrom('ana', 'bo'), anyCommand(verbs)).map((parts) => parts.join(': '));
  fc.assert(
    fc.property(anySeed, manyOf(anyLine), (seed, lines) => expectNoMarks(setup, seed, [firstWrite, ...lines])),
    propertyRuns(80),
  );
});

it.each(['rdbms', 'postgresql', 'mysql'])("one client's transactions get no mark on %s", (system) => {
  const command = anyCommand(dataVerbsOf(system));
  const isolation = fc.constantFrom('read-uncommitted', 'read-committed', 'repeatable-read', 'serializable');
  const transaction = fc
    .tuple(isolation, fc.array(command, { maxLength: 6 }), fc.constantFrom('commit', 'rollback'))
    .map(([level, commands, end]) => [`begin isolation=${level}`, ...commands, 'read x', end]);
  const steps = fc.array(fc.oneof(command, transaction), { maxLength: 6 });
  fc.assert(
    fc.property(anySeed, steps, (seed, lines) => expectNoMarks(system, seed, ['set x 1', ...lines.flat()])),
    propertyRuns(240),
  );
});

/** In its turn, a client joins the queue, releases the lock that it holds, or keeps waiting. */
function takeTurns(clients) {
  const queue = [];
  return clients.map((client) => {
    if (queue[0] === client) return `${queue.shift()}: unlock job`;
    if (queue.includes(client)) return 'read job';
    queue.push(client);
    return `${client}: lock job &`;
  });
}

it("clients that queue for ZooKeeper's lock get no mark", () => {
  fc.assert(
    fc.property(anySeed, manyOf(fc.constantFrom('ana', 'bo', 'cy')), (seed, clients) =>
      expectNoMarks(
        'zookeeper',
        seed,
        takeTurns(clients).flatMap((line) => [line, 'wait 100ms']),
      ),
    ),
    propertyRuns(120),
  );
});
