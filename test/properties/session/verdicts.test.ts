import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findModel, impliedModels } from '../../../src/checkers/index.ts';
import { checkSessionHistorySync } from '../../../src/commands/check/session-history.ts';
import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { slowPropertyRuns } from '../../harness/run-counts.ts';
import { adaptToSystem, anySeed, executeVerbatim, formatReply } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';

// `check` is compared with what the simulator knows: a judge that takes the setup as the initial state, the marks on
// reads, the anomalies that `why` names, and each system's guarantees. The judges share no code with the checkers.

const SETUP = { x: '0', y: '0' };
const SETUP_LINES = ['set x 0', 'set y 0', 'settle'];
/** More than the session follows. */
const FORTY_WRITES = Array.from({ length: 40 }, (_, i) => `set k${i} 1`);
const anyKey = fc.constantFrom('x', 'y');

function start(cluster, seed, lines) {
  const session = openSession();
  for (const line of [`use ${cluster} seed=${seed}`, ...lines]) executeVerbatim(session, line);
  return session;
}

const verdictOf = (session, name) => checkSessionHistorySync(session.state, { model: findModel(name) }).valid;
const storyOf = (session) => session.operations().filter(({ client, status }) => client !== 'you' && status === 'ok');

function* permutations(items) {
  if (items.length === 0) yield [];
  for (const [i, item] of items.entries())
    for (const rest of permutations(items.toSpliced(i, 1))) yield [item, ...rest];
}

describe('transactions after a setup', () => {
  const CLIENTS = ['p', 'q', 'r'];
  const anyStep = fc.record({
    client: fc.constantFrom(...CLIENTS),
    verb: fc.constantFrom('read', 'read', 'read', 'set', 'set', 'commit'),
    key: anyKey,
    value: fc.constantFrom('0', '1', '2', '3', '4'),
  });

  /** All transactions begin first. A write that would wait for a lock is left out. */
  function toLines(steps) {
    const open = new Set(CLIENTS);
    const lockHolders = new Map();
    const lines = CLIENTS.map((client) => `${client}: begin`);
    for (const { client, verb, key, value } of [...steps, ...CLIENTS.map((client) => ({ client, verb: 'commit' }))]) {
      const holder = lockHolders.get(key);
      const isWrite = verb !== 'read' && verb !== 'commit';
      if (!open.has(client) || (isWrite && holder !== client && open.has(holder))) continue;
      if (isWrite) lockHolders.set(key, client);
      if (verb === 'commit') open.delete(client);
      const words = { read: [key], delete: [key], commit: [] }[verb] ?? [key, value];
      lines.push([`${client}:`, verb, ...words].join(' '));
    }
    return lines;
  }

  const anyScene = fc.record({
    cluster: fc.constantFrom('rdbms', 'postgresql', 'postgresql isolation=repeatable-read', 'mysql'),
    lines: fc.array(anyStep, { minLength: 6, maxLength: 14 }).map(toLines),
    seed: anySeed,
  });

  /** The value that a statement read or left, as text. */
  const resultOf = ({ sum, value }) => (sum ?? value)?.toString() ?? null;

  const writesOf = ({ parts }) =>
    Object.fromEntries(parts.filter(({ effect }) => effect !== 'read').map((part) => [part.key, resultOf(part)]));

  function readsFrom(snapshot, { parts }) {
    const view = { ...snapshot };
    return parts.every((part) => {
      const { effect, key, value } = part;
      if (effect === 'write') view[key] = value;
      if (effect === 'add') view[key] = String(Number(view[key]) + Number(value));
      return view[key] === resultOf(part);
    });
  }

  /** Tries every order of commits. A snapshot may be older, if no commit since then wrote a key that it writes. */
  function hasExecution(transactions, allowsOldSnapshots) {
    return [...permutations(transactions)].some((order) =>
      order.every((transaction, position) => {
        const starts = allowsOldSnapshots ? [...Array(position + 1).keys()] : [position];
        return starts.some((from) => {
          const missed = order.slice(from, position).flatMap((other) => Object.keys(writesOf(other)));
          const snapshot = Object.assign({}, SETUP, ...order.slice(0, from).map(writesOf));
          return readsFrom(snapshot, transaction) && missed.every((key) => !(key in writesOf(transaction)));
        });
      }),
    );
  }

  /** True if a transaction wrote a key right after reading a value that a commit has replaced since. */
  function losesAnUpdate(transactions) {
    return transactions.some(({ parts }) =>
      parts.some((write, i) => {
        const read = parts.slice(0, i).findLast(({ key }) => key === write.key);
        if (write.effect !== 'write' || read?.effect !== 'read') return false;
        const committed = transactions.filter(({ returnRank }) => returnRank < write.callRank);
        const before = Object.assign({}, SETUP, ...committed.sort((a, b) => a.returnRank - b.returnRank).map(writesOf));
        const hasWritten = parts.slice(0, i).some(({ effect, key }) => effect !== 'read' && key === write.key);
        return !hasWritten && before[write.key] !== resultOf(read);
      }),
    );
  }

  /** `verbs` replace some of the sets. Each value is written once, and no two sums are equal. */
  const anyDistinctLines = (...verbs) =>
    fc
      .array(fc.tuple(anyStep, fc.constantFrom('set', ...verbs)), { minLength: 6, maxLength: 14 })
      .map((steps) =>
        steps.map(([step, verb], i) => ({ ...step, verb: step.verb === 'set' ? verb : step.verb, value: 2 ** i })),
      )
      .map(toLines);

  const anyReplicated = fc.constantFrom('postgresql', 'postgresql isolation=repeatable-read', 'mysql');
  const withForty = ([lines, at]) => lines.toSpliced(at, 0, ...FORTY_WRITES);
  const vary = (fields) => fc.tuple(anyScene, fc.record(fields)).map(([scene, changes]) => ({ ...scene, ...changes }));

  it.each([
    ['that has settled', 2400, anyScene],
    ['with increments', 600, vary({ lines: anyDistinctLines('add') })],
    ['with deletes', 600, vary({ lines: anyDistinctLines('delete') })],
    [
      'that a distant or crashed replica lacks',
      600,
      vary({
        cluster: anyReplicated.map((name) => `${name} net=wan`),
        setup: fc.constantFrom(['set x 0', 'set y 0'], ['crash b', 'set x 0', 'set y 0']),
        lines: anyDistinctLines('add'),
      }),
    ],
    [
      'and forty unrelated writes',
      300,
      vary({ lines: fc.tuple(anyDistinctLines(), fc.integer({ min: 6, max: 12 })).map(withForty) }),
    ],
  ])('get the verdict of a judge that starts from a setup %s', (_, runs, anyVariant) => {
    const counts = { serializable: 0, snapshotOnly: 0, neither: 0 };
    fc.assert(
      fc.property(anyVariant, ({ cluster, setup = SETUP_LINES, lines, seed }) => {
        const session = start(cluster, seed, [...setup, ...lines]);
        const story = storyOf(session);
        fc.pre(story.length > 0);
        const expected = [false, true].map((allowsOld) => hasExecution(story, allowsOld) && !losesAnUpdate(story));
        expect([verdictOf(session, 'serializable'), verdictOf(session, 'snapshot-isolation')]).toEqual(expected);
        expect(verdictOf(session, 'read-committed')).toBe(true);
        counts[['neither', 'snapshotOnly', 'serializable'][expected.filter(Boolean).length]]++;
      }),
      slowPropertyRuns(runs),
    );
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(anyVariant === anyScene ? 5 : 0);
  });

  it('violate the model that forbids an anomaly which `why` names', () => {
    const FORBIDDEN_BY = { 'is write skew': 'serializable', 'is a lost update': 'snapshot-isolation' };
    const named = new Set();
    fc.assert(
      fc.property(anyScene, ({ cluster, lines, seed }) => {
        const session = start(cluster, seed, SETUP_LINES);
        for (const [i, line] of lines.entries()) {
          // The models compare values, so a write that repeats a value would change nothing.
          executeVerbatim(session, line.replace(/(?<=set \w )\d/, `v${i}`));
          if (!line.endsWith('commit')) continue;
          const explanation = formatReply(executeVerbatim(session, 'why')[0]).replace(/\s+/g, ' ');
          for (const [anomaly, model] of Object.entries(FORBIDDEN_BY)) {
            if (!explanation.includes(anomaly)) continue;
            named.add(anomaly);
            expect(verdictOf(session, model), explanation).toBe(false);
          }
        }
      }),
      slowPropertyRuns(1000),
    );
    expect(named.size).toBe(2);
  });
});

describe('reads and writes in a partition that follows a setup', () => {
  const anyStep = fc.record({
    client: fc.constantFrom('ana', 'bo'),
    isWrite: fc.constantFrom(false, false, true),
    key: fc.constantFrom('x', 'x', 'x', 'y'),
    node: fc.constantFrom('a', 'b', 'c'),
  });
  const anyScene = fc.record({
    cluster: fc.constantFrom('async', 'ap', 'cops', 'riak r=1 w=1', 'redis-active-active'),
    steps: fc.array(anyStep, { minLength: 3, maxLength: 7 }),
    seed: anySeed,
  });

  /** Each value is written once. `isLegal` gets one client's operations on a key, and the age of each value. */
  function holdsForEachClient(story, isLegal) {
    return ['ana', 'bo'].every((client) =>
      ['x', 'y'].every((key) => {
        const ofKey = story.filter((operation) => operation.key === key);
        const own = ofKey.filter((operation) => operation.client === client);
        return [...permutations(ofKey.filter(({ effect }) => effect === 'write'))].some((order) =>
          isLegal(own, (value) => (value === SETUP[key] ? -1 : order.findIndex((w) => w.value === value)), order),
        );
      }),
    );
  }

  const everyPair = (operations, holds) =>
    operations.every((a, i) => operations.slice(i + 1).every((b) => holds(a, b)));

  /** A write is newer than whatever its client has read or written, and the client's later reads are no older. */
  const readsOwnWrites = (own, age) =>
    everyPair(own, (a, b) => {
      if (b.effect === 'write') return age(a.value) < age(b.value);
      return a.effect === 'read' || age(a.value) <= age(b.value);
    });

  const readsMonotonically = (own, age, order) =>
    everyPair(order, (a, b) => a.client !== b.client || a.id < b.id) &&
    everyPair(
      own.filter(({ effect }) => effect === 'read'),
      (a, b) => age(a.value) <= age(b.value),
    );

  it('get the verdict of a judge that starts from the setup', () => {
    const violated = { ownWrites: 0, monotonic: 0 };
    fc.assert(
      fc.property(anyScene, ({ cluster, steps, seed }) => {
        const lines = steps.map(({ client, isWrite, key, node }, i) =>
          isWrite ? `${client}@${node}: set ${key} ${i + 1}` : `${client}@${node}: read ${key}`,
        );
        const session = start(cluster, seed, [...SETUP_LINES, 'partition c', ...lines]);
        const story = storyOf(session);
        fc.pre(story.every(({ siblings }) => siblings !== true));
        fc.pre(session.operations().every(({ status }) => status !== 'unknown'));
        const expected = [holdsForEachClient(story, readsOwnWrites), holdsForEachClient(story, readsMonotonically)];
        expect([verdictOf(session, 'read-your-writes'), verdictOf(session, 'monotonic-reads')]).toEqual(expected);
        if (!expected[0]) violated.ownWrites++;
        if (!expected[1]) violated.monotonic++;
      }),
      slowPropertyRuns(2400),
    );
    expect(Math.min(...Object.values(violated))).toBeGreaterThan(5);
  });
});

describe('reads and writes under one leader, while a replica lacks the setup', () => {
  const anyStep = fc.record({
    client: fc.constantFrom('ana', 'bo'),
    node: fc.constantFrom('a', 'c', 'c', undefined, undefined),
  });
  const anyScene = fc.record({
    cluster: fc.constantFrom('postgresql', 'mysql', 'redis'),
    fault: fc.constantFrom('crash b', 'delay a b 9s'),
    steps: fc.array(anyStep, { minLength: 3, maxLength: 8 }),
    partitionAt: fc.nat(3),
    ending: fc.constantFrom([], ['cy: delete x', 'cy: read x'], ['cy: set x 0', 'cy: read x']),
    seed: anySeed,
  });

  /** The values rise with each write, so a smaller one is older. */
  const goesBackAfter = (story, effect) =>
    story.some((read, i) =>
      story
        .slice(0, i)
        .some(
          (earlier) =>
            earlier.client === read.client && earlier.effect === effect && Number(earlier.value) > Number(read.value),
        ),
    );

  it("get the verdict of a judge that knows the leader's order", () => {
    const violated = { ownWrites: 0, monotonic: 0 };
    fc.assert(
      fc.property(anyScene, ({ cluster, fault, steps, partitionAt, ending, seed }) => {
        const lines = steps.map(({ client, node }, i) => `${client}: ${node ? `read x@${node}` : `set x ${i + 1}`}`);
        const story = lines.toSpliced(partitionAt, 0, 'partition c');
        const session = start(cluster, seed, [fault, 'set x 0', ...story, ...ending]);
        const judged = storyOf(session).filter(({ client }) => client !== 'cy');
        const expected = [!goesBackAfter(judged, 'write'), !goesBackAfter(judged, 'read')];
        expect([verdictOf(session, 'read-your-writes'), verdictOf(session, 'monotonic-reads')]).toEqual(expected);
        if (!expected[0]) violated.ownWrites++;
        if (!expected[1]) violated.monotonic++;
      }),
      slowPropertyRuns(1200),
    );
    expect(Math.min(...Object.values(violated))).toBeGreaterThan(5);
  });
});

describe('a random scene with faults', () => {
  const HOMES = { ana: 'a', bo: 'b', cy: 'c' };
  const anyNode = fc.constantFrom('a', 'b', 'c');
  const anyValue = fc.constantFrom('0', '1', '2');

  function anyLines({ verbs, isSticky, unless }) {
    const anyCommand = fc.oneof(
      ...verbs.map((verb) => fc.tuple(anyKey, anyValue).map(([key, value]) => verb(key, value))),
    );
    const anyOperation = fc
      .tuple(fc.constantFrom('ana', 'bo', 'cy'), anyNode, anyCommand, fc.constantFrom('', '', '', '', ' &'))
      .map(([client, node, command, end]) => `${client}@${isSticky ? HOMES[client] : node}: ${command}${end}`);
    const anyFault = fc
      .tuple(
        fc.constantFrom('partition N', 'skew N +9s', 'delay N M 2s', 'crash N', 'heal', 'restart', 'wait 20s'),
        anyNode,
      )
      .map(([fault, node]) => fault.replace('N', node).replace('M', node === 'a' ? 'c' : 'a'))
      .filter((line) => !unless.includes(line.split(' ')[0]));
    return fc.array(fc.oneof({ weight: 3, arbitrary: anyOperation }, { weight: 1, arbitrary: anyFault }), {
      minLength: 8,
      maxLength: 18,
    });
  }

  const read = (key) => `read ${key}`;
  const REGISTER_VERBS = [read, read, (key, value) => `set ${key} ${value}`];

  /** A line that the system's parser rejects is left out. */
  function playOn(session, typed) {
    const line = adaptToSystem(session, typed);
    if (!isProblem(session.parse(line))) executeVerbatim(session, line);
  }

  function play(cluster, seed, lines) {
    const session = start(cluster, seed, []);
    for (const line of lines) playOn(session, line);
    return session;
  }

  it('is not called linearizable if a read is marked stale or returned siblings', () => {
    const counts = { stale: 0, siblings: 0 };
    const cartVerbs = [read, (key, value) => `append ${key} ${value}`];
    const cases = [
      ...systems.map(({ name }) => ({ cluster: name, verbs: REGISTER_VERBS, setup: SETUP_LINES })),
      { cluster: 'dynamo merge=none r=1 w=1', verbs: cartVerbs, setup: ['partition c'] },
    ];
    for (const { cluster, verbs, setup } of cases) {
      fc.assert(
        fc.property(anyLines({ verbs, isSticky: false, unless: [] }), anySeed, (lines, seed) => {
          const session = play(cluster, seed, [...setup, ...lines]);
          const results = [...session.state.results.map.values()];
          const marks = Object.keys(counts).filter((mark) => results.some((result) => result[mark] === true));
          for (const mark of marks) counts[mark]++;
          if (marks.length > 0) expect(verdictOf(session, 'linearizable'), cluster).not.toBe(true);
        }),
        slowPropertyRuns(100),
      );
    }
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(5);
  });

  const WEAK_CLUSTERS = ['postgresql', 'redis', 'cassandra', 'cops', 'couchdb', 'etcd level=serializable'];
  const anyWeakScene = fc.record({
    cluster: fc.constantFrom(...WEAK_CLUSTERS),
    setup: fc.constantFrom([], SETUP_LINES, ['crash b', 'set x 0']),
    lines: anyLines({
      verbs: [...REGISTER_VERBS, read, REGISTER_VERBS[2], (key) => `delete ${key}`],
      isSticky: false,
      unless: [],
    }),
    seed: anySeed,
  });

  it('never makes a violated session guarantee valid, nor a model that implies one', () => {
    const SESSION_GUARANTEES = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'];
    const names = [...SESSION_GUARANTEES, 'pram', 'causal', 'sequential'];
    let violations = 0;
    fc.assert(
      fc.property(anyWeakScene, ({ cluster, setup, lines, seed }) => {
        const session = play(cluster, seed, [...setup, 'partition c']);
        const violated = new Set();
        for (const line of lines) {
          playOn(session, line);
          const verdicts = new Map(names.map((name) => [name, verdictOf(session, name)]));
          expect(
            [...violated].filter((name) => verdicts.get(name) === true),
            line,
          ).toEqual([]);
          for (const [name, valid] of verdicts) if (valid === false) violated.add(name);
        }
        if (violated.has('read-your-writes')) violations++;
      }),
      slowPropertyRuns(800),
    );
    expect(violations).toBeGreaterThan(10);
  });

  it('gives a model the same verdict whether it is named, and so shows an order, or not', () => {
    let violations = 0;
    fc.assert(
      fc.property(anyWeakScene, ({ cluster, setup, lines, seed }) => {
        const session = play(cluster, seed, [...setup, 'partition c', ...lines]);
        for (const name of ['sequential', 'causal', 'causal-convergent', 'weak-causal', 'pram']) {
          const [reply] = executeVerbatim(session, `check ${name}`);
          expect(formatReply(reply).includes('✗ violated'), name).toBe(verdictOf(session, name) === false);
        }
        if (verdictOf(session, 'weak-causal') === false) violations++;
      }),
      slowPropertyRuns(800),
    );
    expect(violations).toBeGreaterThan(10);
  });

  it('has one verdict on each eventual model, which agrees with the nodes and outlasts forty unrelated writes', () => {
    const badgeOf = (session, command, name) =>
      formatReply(executeVerbatim(session, command)[0])
        .split(/^(?=\S)/m)
        .find((line) => line.includes(name) && !line.startsWith('>'))
        .match(/valid|violated|not yet|undecided/)[0];
    const seen = new Set();
    fc.assert(
      fc.property(anyWeakScene, fc.constantFrom('wait 1ms', 'wipe a'), ({ cluster, setup, lines, seed }, last) => {
        const session = play(cluster, seed, [
          ...setup,
          'partition c',
          ...lines,
          last,
          'restart',
          'read x@c',
          'read x@a',
        ]);
        const [convergence, durability] = ['convergence', 'no-lost-write'].map((name) => {
          const badge = badgeOf(session, `check ${name}`, name);
          expect(badgeOf(session, 'check all', name)).toBe(badge);
          seen.add(`${name} ${badge}`);
          return badge;
        });
        expect(convergence === 'valid').toBe(executeVerbatim(session, 'expect converged')[0].rows[0].held);
        expect(convergence).not.toBe('violated');

        if (durability !== 'violated') return;
        for (const line of FORTY_WRITES) playOn(session, line);
        expect(badgeOf(session, 'check no-lost-write', 'no-lost-write')).toBe('violated');
      }),
      slowPropertyRuns(400),
    );
    const badges = ['convergence valid', 'convergence not yet', 'no-lost-write not yet', 'no-lost-write violated'];
    expect([...seen]).toEqual(expect.arrayContaining(badges));
  });

  const guarantees = systems.flatMap(({ name, guarantees }) => guarantees.map((each) => ({ system: name, ...each })));
  /** An eventual model goes by the last reads, after the faults have ended. */
  const ENDING = [
    'heal',
    'restart',
    'wait 1m',
    'settle',
    ...['ana@a', 'bo@b', 'cy@c'].flatMap((who) => [`${who}: read x`, `${who}: read y`]),
  ];

  it.each(guarantees)('does not blame $system $with for $model, which it guarantees', (guarantee) => {
    const { system, model, with: options, unless = '', requiresStickyClients: isSticky } = guarantee;
    const names = [findModel(model), ...impliedModels(findModel(model))].map(({ name }) => name);
    const ending = findModel(model).eventual === true ? ENDING : [];
    const anyScene = anyLines({ verbs: REGISTER_VERBS, isSticky, unless: unless.split(' ') });
    fc.assert(
      fc.property(anyScene, anySeed, (lines, seed) => {
        const session = play(`${system} ${options}`, seed, [...SETUP_LINES, ...lines, ...ending]);
        // Until the faults have ended, "not yet" on an eventual model is no blame.
        const judged = names.filter((name) => ending.length > 0 || findModel(name).eventual !== true);
        expect(judged.filter((name) => verdictOf(session, name) === false)).toEqual([]);
      }),
      slowPropertyRuns(100),
    );
  });
});
