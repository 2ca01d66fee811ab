/**
 * Brute-force definitions of the drills' rules. Each reads only the text that a learner sees, and
 * returns every correct answer. None uses the program's own algorithms.
 */
import { expect } from 'vitest';

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const list = (items: readonly unknown[]): string => items.join(', ') || 'none';
const numberAfter = (text: string, pattern: RegExp): number => Number(pattern.exec(text)?.[1]);
const figureOf = (text: string): string[] => text.split('\n\n')[1].split('\n');

// Quorums, by enumerating subsets as bit masks.

const sizeOf = (mask: number): number => mask.toString(2).replaceAll('0', '').length;
const subsets = (n: number, size: number): number[] => range(2 ** n).filter((mask) => sizeOf(mask) === size);

function alwaysOverlap(n: number, first: number, second: number): boolean {
  // By symmetry, one of the two subsets can be fixed.
  return subsets(n, second).every((mask) => (mask & (2 ** first - 1)) !== 0);
}

const majorityOf = (n: number): number => range(n + 1).find((size) => alwaysOverlap(n, size, size));

function smallestQuorum(text: string): string[] {
  const n = numberAfter(text, /N = (\d+)/);
  const given = numberAfter(text, /[RW] = (\d+)/);
  return [String(range(n + 1).find((size) => alwaysOverlap(n, given, size)))];
}

const tolerated = range(16).map((n) => n - majorityOf(n));

function majorityArithmetic(text: string): string[] {
  const failures = numberAfter(text, /with (\d+) nodes? down/);
  return [
    String(
      Number.isNaN(failures)
        ? tolerated[numberAfter(text, /has (\d+) nodes/)]
        : tolerated.findIndex((f) => f >= failures),
    ),
  ];
}

function writeQuorumOverlap(text: string): string[] {
  const w = numberAfter(text, /W = (\d+)/);
  return [
    alwaysOverlap(numberAfter(text, /N = (\d+)/), w, w)
      ? 'yes, they always share a replica'
      : 'no, they may share no replica',
  ];
}

// Consistent hashing, by stepping clockwise from each key through every position.

function consistentHashing(text: string): string[] {
  const [names, positions] = figureOf(text);
  const points = names.match(/[a-z]/g).map((name, i) => ({ name, at: Number(positions.match(/\d+/g)[i]) }));
  const isNode = ({ name }): boolean => names.includes(`[${name}]`);
  const nodes = [...points.filter(isNode), { name: 'new', at: numberAfter(text, /joins at position (\d+)/) }];
  const replicasOf = (key) =>
    range(100)
      .flatMap((step) => nodes.filter(({ at }) => at === (key.at + step) % 100))
      .slice(0, numberAfter(text, /N = (\d+)/));
  return [
    list(points.filter((point) => !isNode(point) && replicasOf(point).includes(nodes.at(-1))).map(({ name }) => name)),
  ];
}

// Clocks, by reachability in the drawn diagram.

function readDiagram(text: string) {
  const rows = figureOf(text);
  const events = rows.flatMap((row, y) => [...row.matchAll(/[A-Z]/g)].map(({ 0: name, index: x }) => ({ name, x, y })));
  const sendsTo = (from, to): boolean =>
    from.x === to.x && rows[to.y + (to.y > from.y ? -1 : 1)]?.[to.x] === (to.y > from.y ? '▼' : '▲');
  const causesOf = (to) =>
    events.filter((from) => from !== to && (from.y === to.y ? from.x < to.x : sendsTo(from, to)));
  return { causesOf, target: events.find(({ name }) => text.includes(`timestamp of ${name}?`)) };
}

/** A Lamport timestamp is the length of the longest causal chain that ends in the event. */
function lamportTimestamp(text: string): string[] {
  const { causesOf, target } = readDiagram(text);
  const longestChain = (event): number => 1 + Math.max(0, ...causesOf(event).map(longestChain));
  return [String(longestChain(target))];
}

/** A vector timestamp counts each node's events in the causal past. */
function vectorTimestamp(text: string): string[] {
  const { causesOf, target } = readDiagram(text);
  const past = new Set([target]);
  for (const event of past) for (const cause of causesOf(event)) past.add(cause);
  return [list([0, 2, 4].map((row) => [...past].filter(({ y }) => y === row).length))];
}

// Version vectors and CRDTs, as sets of individual updates.

const updatesIn = (text: string): string[] =>
  [...text.matchAll(/([a-d])[,=](\d+)/g)].flatMap(([, node, count]) => range(Number(count)).map((i) => `${node}${i}`));
const isSubset = (a: string[], b: string[]): boolean => a.every((item) => b.includes(item));

function compareVectors(text: string): string[] {
  const [x, y] = figureOf(text).map(updatesIn);
  if (isSubset(x, y)) return [isSubset(y, x) ? 'X and Y are equal' : 'X happens before Y'];
  return [isSubset(y, x) ? 'Y happens before X' : 'X and Y are concurrent'];
}

function mergeVectors(text: string): string[] {
  const [x, y] = figureOf(text).map(updatesIn);
  expect([isSubset(x, y), isSubset(y, x)], 'siblings are concurrent').toEqual([false, false]);
  const updates = [...new Set([...x, ...y]), /through node (\w)/.exec(text)?.[1] ?? ''];
  return [list([...'abc'].map((node) => updates.filter((update) => update.startsWith(node)).length))];
}

function counterMerge(text: string): string[] {
  const [a, c] = figureOf(text)
    .slice(1)
    .map((row) => row.match(/a=\d+ b=\d+ c=\d+/g).map(updatesIn));
  const knowsAllOf = (node: string, ours, theirs): boolean =>
    theirs.every((updates, i) => updates.every((update) => !update.startsWith(node) || ours[i].includes(update)));
  expect(knowsAllOf('a', a, c) && knowsAllOf('c', c, a), 'a node knows its own updates').toBe(true);
  expect(knowsAllOf('b', a, c) || knowsAllOf('b', c, a), "both know a prefix of b's updates").toBe(true);
  const [increments, decrements = 0] = a.map((updates, i) => new Set([...updates, ...c[i]]).size);
  return [String(increments - decrements)];
}

function setMerge(text: string): string[] {
  const [heading, ...rows] = figureOf(text);
  const split = heading.indexOf('removed');
  const tagsIn = (cell: string): string[] => cell.match(/\w+#\d/g) ?? [];
  const replicas = rows.map((row) => ({ added: tagsIn(row.slice(0, split)), removed: tagsIn(row.slice(split)) }));
  const itemOf = (tag: string): string => tag.split('#')[0];
  for (const { added, removed } of replicas)
    expect(isSubset(removed, added), 'only observed tags are removed').toBe(true);
  const live = replicas
    .flatMap(({ added }) => added)
    .filter((tag) => replicas.every(({ removed }) => !removed.includes(tag)));
  return [list([...new Set(live.map(itemOf))].sort())];
}

/** Builds both trees, with concatenation as the hash, and counts the steps of a descent. */
function merkleComparison(text: string): string[] {
  const [a, b] = figureOf(text)
    .slice(-2)
    .map((row) => row.trim().split(/ +/).slice(1));
  const compare = (from: number, to: number): number => {
    if (to - from === 1 || a.slice(from, to).join() === b.slice(from, to).join()) return 1;
    return 1 + compare(from, (from + to) / 2) + compare((from + to) / 2, to);
  };
  return [String(compare(0, a.length))];
}

// Raft, from the paper's statements.

const prefixOf = (log: number[], length: number): string => log.slice(0, length).join();
const isAtLeastAsNew = (a: number[], b: number[]): boolean =>
  100 * (a.at(-1) ?? 0) + a.length >= 100 * (b.at(-1) ?? 0) + b.length;

function readLogs(text: string) {
  const nodes = figureOf(text)
    .slice(1)
    .map((row) => ({ name: row[0], role: /\((\w+)\)/.exec(row)?.[1], log: row.match(/\d+/g).map(Number) }));
  for (const { log } of nodes) {
    expect(log, 'terms never decrease').toEqual(log.toSorted((a, b) => a - b));
    for (const other of nodes) {
      for (const [i, term] of log.entries()) {
        if (other.log[i] === term) expect(prefixOf(other.log, i), 'log matching').toBe(prefixOf(log, i));
        if (other.log.includes(term)) expect(other.log.indexOf(term), 'one leader per term').toBe(log.indexOf(term));
      }
    }
  }
  if (nodes.length > 2) {
    const latest = Math.max(...nodes.flatMap(({ log }) => log));
    const before = (log: number[]): number[] => log.filter((term) => term < latest);
    const leader = nodes.find(({ log }) => log.includes(latest));
    const voters = nodes.filter(({ log }) => isAtLeastAsNew(before(leader.log), before(log)));
    expect(2 * voters.length, 'the latest leader had a majority of votes').toBeGreaterThan(nodes.length);
  }
  return nodes;
}

function raftVotes(text: string): string[] {
  const nodes = readLogs(text);
  const majorities = subsets(nodes.length, majorityOf(nodes.length)).map((mask) =>
    nodes.filter((_, i) => mask & (1 << i)),
  );
  const canWin = (candidate): boolean =>
    majorities.some(
      (voters) =>
        voters.includes(candidate) &&
        voters.every(({ role, log }) => role !== 'down' && isAtLeastAsNew(candidate.log, log)),
    );
  return [list(nodes.filter(canWin).map(({ name }) => name))];
}

/** The last rule for leaders in figure 2 of the paper. */
function raftCommitIndex(text: string): string[] {
  const nodes = readLogs(text);
  const own = nodes.find(({ role }) => role === 'leader').log;
  const isOnMajority = (n: number): boolean =>
    2 * nodes.filter(({ log }) => prefixOf(log, n) === prefixOf(own, n)).length > nodes.length;
  const commit = numberAfter(text, /commit index (\d+)/);
  expect(isOnMajority(commit), 'committed entries are on a majority').toBe(true);
  const committable = range(own.length + 1).filter(
    (n) => isOnMajority(n) && own[n - 1] === numberAfter(text, /leads term (\d+)/),
  );
  return [String(Math.max(commit, ...committable))];
}

function raftLogRepair(text: string): string[] {
  const [leader, follower] = readLogs(text).map(({ log }) => log);
  expect(leader.at(-1)).toBe(numberAfter(text, /leader of term (\d+)/));
  return [list(follower.map((_, i) => i + 1).filter((n) => prefixOf(follower, n) !== prefixOf(leader, n)))];
}

/** A winner's log replaces the others, so any winner without the entry can overwrite it. */
function raftOldTerm(text: string): string[] {
  const nodes = readLogs(text);
  const index = numberAfter(text, /has at index (\d+)/);
  const own = nodes.find(({ role }) => role === 'down').log;
  const holders = nodes.filter(({ log }) => log[index - 1] === own[index - 1]);
  expect(own[index - 1], 'the entry is from an earlier term').toBeLessThan(numberAfter(text, /led term (\d+)/));
  expect(2 * holders.length, 'the entry is on a majority').toBeGreaterThan(nodes.length);
  const winners = raftVotes(text)[0].split(', ');
  return [list(nodes.filter((node) => winners.includes(node.name) && !holders.includes(node)).map(({ name }) => name))];
}

// Paxos, by listing the values that a lower ballot may have chosen, or may still choose.

function paxos(text: string): string[] {
  const ballot = numberAfter(text, /prepare with ballot (\d+)/);
  const acceptors = figureOf(text)
    .slice(1)
    .map((row) => row.trim().split(/ {2,}/))
    .map(([, promised, accepted, reached]) => ({
      promised: Number(promised) || 0,
      acceptedIn: numberAfter(accepted, /(\d+)/) || 0,
      value: /[A-Z]\w+/.exec(accepted)?.[0],
      isReached: reached === 'yes',
    }));
  const majorities = subsets(acceptors.length, majorityOf(acceptors.length)).map((mask) =>
    acceptors.filter((_, i) => mask & (1 << i)),
  );
  for (const { promised, acceptedIn, value } of acceptors) {
    expect(promised, 'ballots are unique').not.toBe(ballot);
    expect(acceptedIn).toBeLessThanOrEqual(promised);
    const couldPromise = (other): boolean =>
      other.promised >= acceptedIn && (other.acceptedIn !== acceptedIn || other.value === value);
    expect(
      majorities.some((quorum) => quorum.every(couldPromise)),
      'a proposal had a majority of promises',
    ).toBe(true);
    if (majorities.some((quorum) => quorum.every((other) => other.acceptedIn === acceptedIn)) && acceptedIn > 0)
      for (const later of acceptors)
        if (later.acceptedIn > acceptedIn) expect(later.value, 'a chosen value stays').toBe(value);
  }
  const promises = acceptors.filter(({ isReached, promised }) => isReached && promised < ballot);
  expect(promises.length, 'the proposer has no choice of majority').toBeLessThanOrEqual(majorityOf(acceptors.length));
  // Half steps stand for the ballots of proposers that the table does not show.
  const lowerBallots = range(2 * ballot - 1).map((i) => (i + 1) / 2);
  const mayBeChosen = (value: string): boolean =>
    lowerBallots.some(
      (lower) =>
        majorities.some((quorum) =>
          quorum.every((acceptor) => !promises.includes(acceptor) || acceptor.acceptedIn >= lower),
        ) && promises.every((acceptor) => acceptor.acceptedIn < lower || acceptor.value === value),
    );
  const values = ['Ana', 'Ben', 'Eve'];
  const safe = values.filter((value) => values.every((other) => other === value || !mayBeChosen(other)));
  return [safe.length === values.length ? /own value is (\w+)/.exec(text)[1] : (safe[0] ?? 'no value')];
}

// Two-phase commit, by listing the decisions that fit what a participant can see.

function twoPhaseCommit(text: string): string[] {
  const rows = figureOf(text)
    .slice(1)
    .map((row) => row.trim().split(/ {2,}/));
  const statesAfter = {
    commit: ['voted yes', 'applied its writes'],
    abort: ['has not voted', 'voted no', 'voted yes', 'undid its writes'],
  };
  const decisionsFor = (seen: string[][]): string[] =>
    Object.keys(statesAfter).filter((decision) => seen.every(([, state]) => statesAfter[decision].includes(state)));
  expect(decisionsFor(rows), 'the states can occur together').not.toEqual([]);
  const possible = decisionsFor(rows.filter(([, , reachable]) => reachable === 'yes'));
  return [possible.length === 1 ? `${possible[0]} its changes` : 'wait, with its locks'];
}

// Histories, by trying every permutation of the drawn operations.

function readHistory(text: string) {
  const operations = figureOf(text).map((row) => {
    const [id, client] = row.split(/ +/);
    const [, effect, key, written] = /(read|write) ([xy])(?:=([a-z]+))?/.exec(row);
    return {
      id,
      client,
      effect,
      key,
      value: written ?? /ok (\w+)$/.exec(row)[1],
      start: row.indexOf('├'),
      end: row.indexOf('┤'),
    };
  });
  const columns = operations.flatMap(({ start, end }) => [start, end]).sort((a, b) => a - b);
  expect(
    Math.min(...columns.slice(1).map((column, i) => column - columns[i])),
    'no two ends are hard to tell apart',
  ).toBeGreaterThan(2);
  for (const a of operations)
    for (const b of operations) if (clientOrder(a, b)) expect(a.end, 'one operation at a time').toBeLessThan(b.start);
  return operations;
}

const realTime = (a, b): boolean => a.end < b.start;
const clientOrder = (a, b): boolean => a.client === b.client && a.start < b.start;

export const permutations = <T>(items: readonly T[]): T[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]));

function legalOrders(operations, mustPrecede) {
  const valueBefore = (order, i): string =>
    order.slice(0, i).findLast((w) => w.effect === 'write' && w.key === order[i].key)?.value ?? 'red';
  return permutations(operations).filter((order) =>
    order.every(
      (a, i) =>
        !order.slice(i + 1).some((b) => mustPrecede(b, a)) &&
        (a.effect === 'write' || a.value === valueBefore(order, i)),
    ),
  );
}

const linearizableOrders = (text: string): string[] =>
  legalOrders(readHistory(text), realTime).map((order) => list(order.map(({ id }) => id)));

/** The first read to return after which the history so far has no legal order. */
function linearizabilityViolation(text: string): string[] {
  const operations = readHistory(text);
  const soFar = (time: number) =>
    operations.filter(({ effect, start, end }) => (effect === 'write' ? start : end) <= time);
  const reads = operations.filter(({ effect }) => effect === 'read').sort((a, b) => a.end - b.end);
  return [reads.find(({ end }) => legalOrders(soFar(end), realTime).length === 0).id];
}

/** Causal memory: each client can order all writes and its own reads by happens-before. */
function isCausal(operations): boolean {
  const step = (a, b): boolean =>
    clientOrder(a, b) || (a.effect === 'write' && b.effect === 'read' && a.value === b.value);
  const happensBefore = (a, b): boolean =>
    operations.some((next) => step(a, next) && (next === b || happensBefore(next, b)));
  const viewOf = (client: string) => operations.filter((other) => other.effect === 'write' || other.client === client);
  return operations.every(({ client }) => legalOrders(viewOf(client), happensBefore).length > 0);
}

function strongestModel(text: string): string[] {
  const operations = readHistory(text);
  if (legalOrders(operations, realTime).length > 0) return ['linearizability'];
  if (legalOrders(operations, clientOrder).length > 0) return ['sequential consistency'];
  return [isCausal(operations) ? 'causal consistency' : 'none of these'];
}

export const DEFINITIONS: Record<string, (text: string) => string[]> = {
  'smallest-quorum': smallestQuorum,
  'consistent-hashing': consistentHashing,
  'majority-arithmetic': majorityArithmetic,
  'write-quorum-overlap': writeQuorumOverlap,
  'lamport-timestamps': lamportTimestamp,
  'vector-timestamps': vectorTimestamp,
  'compare-vectors': compareVectors,
  'merge-vectors': mergeVectors,
  'crdt-counter-merge': counterMerge,
  'crdt-set-merge': setMerge,
  'merkle-comparison': merkleComparison,
  'raft-votes': raftVotes,
  'raft-commit-index': raftCommitIndex,
  'raft-log-repair': raftLogRepair,
  'raft-old-term': raftOldTerm,
  paxos,
  'two-phase-commit': twoPhaseCommit,
  'linearizable-order': linearizableOrders,
  'linearizability-violation': linearizabilityViolation,
  'strongest-model': strongestModel,
};
