import { describe, it } from 'vitest';
import { majoritySize } from '../../../src/core/majority.ts';
import { SHARD_COUNT } from '../../../src/systems/redis/hash-slots.ts';
import type { SentinelState } from '../../../src/systems/redis/sentinel-state.ts';
import { assertLaw, FAULTS, formatSites } from './law.ts';
import type { Run } from './run.ts';
import type { Fault } from './scenarios.ts';

// If a system fails over by itself and keeps its majority, a client on the surviving side can write again within a
// bound, while the fault is still in place.

interface Recovery {
  readonly setup: string;
  /** The bound, in seconds from the fault, with the system's default timeouts. */
  readonly withinS: number;
  /** Set if a split vote delays the failover. Each repeated election adds `delayS` to the bound. */
  readonly retries?: { readonly delayS: number; readonly count: (run: Run) => number };
  /** Chooses the nodes of the site that is lost. By default, the first leader and any minority around it. */
  readonly pickLost?: (run: Run) => readonly string[];
}

function pickMinority(run: Run, [leader, ...others] = run.servers): readonly string[] {
  const spare = 1 + others.length - majoritySize(1 + others.length);
  return [leader, ...run.shuffle(others).slice(0, run.between(0, spare - 1))];
}

/** A Sentinel election is split about one time in five, so a run needs more retries less than once in a million. */
const MAX_RETRIES = 9;

// Sentinel's defaults, and how long a client waits for a paused master.
const DOWN_AFTER_S = 30;
const FAILOVER_TIMEOUT_S = 180;
const CLIENT_TIMEOUT_S = 60;
/** For detection, an election, a promotion and the client's pause between attempts. */
const MARGIN_S = 10;

/** Each election starts an epoch. */
function countSentinelRetries({ session, servers }: Run): number {
  const machines = session.state.world.machines.slice(0, servers.length);
  const epochs = machines.map(
    (machine) => (machine.process('sentinel').memory as SentinelState | undefined)?.epoch ?? 0,
  );
  return Math.max(1, ...epochs) - 1;
}

const SENTINEL_BOUND = {
  withinS: DOWN_AFTER_S + CLIENT_TIMEOUT_S + MARGIN_S,
  retries: { delayS: 2 * FAILOVER_TIMEOUT_S + MARGIN_S, count: countSentinelRetries },
} as const;

const RECOVERIES: readonly Recovery[] = [
  { setup: 'etcd nodes=5', withinS: 20 },
  { setup: 'zookeeper nodes=5', withinS: 60 },
  { setup: 'mongodb nodes=5', withinS: 60 },
  { setup: 'dynamodb', withinS: 90 },
  { setup: 'dynamodb global=MRSC', withinS: 90 },
  { setup: 'kubernetes', withinS: 90, pickLost: (run) => ['cp1', ...(run.chance(50) ? ['n1'] : [])] },
  {
    setup: 'kafka nodes=5',
    withinS: 150,
    pickLost: (run) => [...pickMinority(run), ...(run.chance(75) ? [run.pick(['k1', 'k2', 'k3'])] : [])],
  },
  // The model has one ZooKeeper node, one HMaster and one NameNode, so these must survive.
  { setup: 'hbase', withinS: 300, pickLost: (run) => ['a', ...(run.chance(50) ? ['dn1'] : [])] },
  { setup: 'redis sentinel=true nodes=3', ...SENTINEL_BOUND },
  { setup: 'redis sentinel=true nodes=5', ...SENTINEL_BOUND },
  {
    setup: 'redis cluster-enabled=yes nodes=6',
    withinS: 120,
    // One master, and perhaps the replica of another.
    pickLost(run) {
      const shard = run.between(0, SHARD_COUNT - 1);
      const replica = run.servers[SHARD_COUNT + ((shard + 1) % SHARD_COUNT)];
      return [run.servers[shard], ...(run.chance(50) ? [replica] : [])];
    },
  },
];

/** Returns whether the fault took the leader. */
function loseSite(run: Run, { setup, withinS, retries, pickLost = pickMinority }: Recovery, fault: Fault): boolean {
  const lost = pickLost(run);
  const survivors = run.shuffle(run.members.filter((node) => !lost.includes(node)));
  const border = run.between(0, survivors.length - 1);
  const sites = [lost, survivors.slice(0, border), survivors.slice(border)].filter((site) => site.length > 0);
  const home = survivors.find((node) => run.servers.includes(node));
  run.execute(`use ${setup} ${formatSites(sites)} seed=${run.between(0, 100_000)}`);

  const write = run.session.system === 'kafka' ? 'append log' : 'set x';
  run.execute(`as ana@${home}; ${write} before; wait ${run.between(1000, 3000)}ms`);
  const losesLeader = run.nodes.some(({ name, leads }) => leads && lost.includes(name));
  run.execute(`${fault} ${lost.join(' ')}`);

  const startUs = run.session.nowUs;
  const retryDelayS = retries?.delayS ?? 0;
  const deadlineUs = startUs + (withinS + MAX_RETRIES * retryDelayS) * 1e6;
  while (run.request(`${write} after`).outcome !== 'ok' && run.session.nowUs < deadlineUs)
    run.execute(`wait ${withinS * 50}ms`);

  const boundS = withinS + Math.min(retries?.count(run) ?? 0, MAX_RETRIES) * retryDelayS;
  if (run.session.nowUs >= startUs + boundS * 1e6) run.fail(`ana could not write within ${boundS} s`);
  return losesLeader;
}

describe.each(RECOVERIES)('$setup accepts writes within $withinS s of losing a minority site', (recovery) => {
  it.each(FAULTS)('to a %s', (fault) => assertLaw(recovery.setup, 12, (run) => loseSite(run, recovery, fault)));
});
