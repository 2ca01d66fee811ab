import { describe } from 'vitest';
import { termNumberOf } from '../../../src/protocols/log-shipping/log.ts';
import type { PgState } from '../../../src/systems/postgresql/server/types.ts';
import { SHARD_COUNT, shardForKey, shardOfNode } from '../../../src/systems/redis/hash-slots.ts';
import { newKeys } from './clients.ts';
import { type Conditions, type Judge, testInScenarios } from './law.ts';
import { manualFailovers, type Operator, redisByHand, redisFailovers, startCommand } from './operators.ts';
import type { Run } from './run.ts';

// With asynchronous replication, a change of roles can lose writes. But afterwards there is one primary, and its replicas
// have its data and receive its new writes.

function testRoleChanges(law: string, conditions: Omit<Conditions, 'workloads' | 'scenarios'>, judge: Judge): void {
  describe(`${conditions.setup} ${law}`, () =>
    testInScenarios({ workloads: [newKeys('set')], scenarios: [], storms: 100, ...conditions }, judge));
}

const listPrimaries = (run: Run): string[] => run.nodes.filter(({ leads }) => leads).map(({ name }) => name);

function assertReplicates(run: Run, primary: string, key: string): void {
  if (run.request(`set ${key} 1 @${primary}`).outcome !== 'ok') run.fail(`${primary} accepts no write`);
  run.execute('settle');
  run.assertConverged();
}

/** Returns whether the primary is another node than at first. */
function hasOnePrimary(run: Run): boolean {
  run.assertConverged();
  const primaries = listPrimaries(run);
  if (primaries.length !== 1) run.fail(`the primaries are [${primaries}]`);
  assertReplicates(run, primaries[0], 'last');
  return primaries[0] !== 'a';
}

// Failover by hand

/**
 * pg_rewind finds nothing to do if two standbys that were promoted separately chose the same timeline number ("source and
 * target cluster are on the same timeline", pg_rewind.c). Such a node needs a base backup.
 */
function rejoinPostgres(run: Run, node: string, primary: string): void {
  const lastTermOf = (server: string): number =>
    (run.machineOf(server).process('postgres').memory as PgState).log.items.at(-1)?.term ?? 0;
  const [own, theirs] = [lastTermOf(node), lastTermOf(primary)];
  if (own !== theirs && termNumberOf(own) === termNumberOf(theirs)) run.execute(`wipe ${node}`);
  run.execute(`follow ${node} ${primary}; settle`);
}

const postgresByHand = manualFailovers(
  (node, other) => [`follow ${node} ${other}`],
  (node) => `promote ${node}`,
  rejoinPostgres,
);

// `follow` would keep a node's errant transactions.
const mysqlByHand = manualFailovers(
  (node, other) => [`follow ${node} ${other}`, `clone ${node} ${other}`],
  (node) => `promote ${node}`,
  (run, node, primary) => run.execute(`clone ${node} ${primary}`),
);

for (const conditions of [
  { setup: 'redis', operator: redisByHand },
  { setup: 'postgresql', operator: postgresByHand },
  { setup: 'mysql', operator: mysqlByHand },
])
  testRoleChanges('makes the nodes that rejoin equal to the primary', conditions, hasOnePrimary);

// Automatic failover

const listSentinelViews = (run: Run) => Object.values(run.request('state').nodes).map(({ sentinel }) => sentinel);

const forcedFailovers: Operator = {
  ...redisFailovers,
  restore(run) {
    // Messages that were delayed before the repair can still start a failover.
    run.execute('wait 1m');

    // SENTINEL FAILOVER takes an epoch without a vote, so two failovers can share one. Neither then replaces the other
    // (`sentinelProcessHelloMessage`, and seen on Redis 7.0.15), until a further failover.
    const views = listSentinelViews(run);
    const isTied = views.some(({ epoch, master }) => epoch === views[0].epoch && master !== views[0].master);
    const wasForced = run.results.some(({ kind, outcome }) => kind === 'failover' && outcome !== 'fail');
    if (isTied && wasForced) run.execute(`failover @${run.pick(run.servers)}; wait 1m`);
  },
};

function sentinelsNameTheMaster(run: Run): boolean {
  const views = listSentinelViews(run);
  const hasMoved = hasOnePrimary(run);
  const master = run.servers.indexOf(listPrimaries(run)[0]);
  if (views.some((view) => view.master !== master)) run.fail('not every Sentinel names the master');
  return hasMoved;
}

testRoleChanges(
  'ends with one master, which every Sentinel names',
  {
    setup: 'redis sentinel=true down-after-milliseconds=2000 failover-timeout=5000',
    failoverMs: 5000,
    operator: forcedFailovers,
  },
  sentinelsNameTheMaster,
);

const takeovers: Operator = {
  act(run) {
    const node = run.pick(run.servers);
    if (run.chance(30)) startCommand(run, node, `failover @${node} takeover=true`);
  },
};

/** A key of each shard. */
const SHARD_KEYS = Array.from({ length: SHARD_COUNT }, (_, shard) =>
  [...'abcdefgh'].find((key) => shardForKey(key) === shard),
);

function hasOneMasterPerShard(run: Run): boolean {
  run.assertConverged();
  const primaries = listPrimaries(run);
  for (const [shard, key] of SHARD_KEYS.entries()) {
    const masters = primaries.filter((node) => shardOfNode(run.servers.indexOf(node)) === shard);
    if (masters.length !== 1) run.fail(`the masters of shard ${shard} are [${masters}]`);
    assertReplicates(run, masters[0], key);
  }
  return primaries.join(' ') !== 'a b c';
}

testRoleChanges(
  'ends with one master in each shard',
  { setup: 'redis cluster-enabled=yes nodes=6 cluster-node-timeout=2000', failoverMs: 5000, operator: takeovers },
  hasOneMasterPerShard,
);
