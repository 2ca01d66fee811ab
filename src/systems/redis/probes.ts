import type { MachineId } from '../../core/ids.ts';
import { majoritySize } from '../../core/majority.ts';
import { clientRules } from '../../protocols/client-library.ts';
import type { Machine } from '../../sim/entities.ts';
import type { ExplanationRule, RuleFacts } from '../../sim/explanation-rules.ts';
import type { TracedReason } from '../../sim/trace.ts';
import type { ProbedReason } from '../system.ts';
import { MAJORITY } from './cluster.ts';
import { SHARD_COUNT, shardForKey, shardOfNode } from './hash-slots.ts';
import { REASONS, rules } from './rules.ts';
import type { SentinelState } from './sentinel-state.ts';
import type { RedisConfig, RedisState } from './types.ts';

/** The decisions after which an operation can fail, although no Sentinel has said what holds back the failover. */
const UNEXPLAINED: readonly ExplanationRule[] = [
  rules.located,
  rules.readOnly,
  rules.readOnlyWithoutMaster,
  clientRules.noServerAvailable,
];

/** The state of a process on each node where it is running. */
function findRunning<S>(servers: readonly Machine[], process: string): ReadonlyMap<MachineId, S> {
  const states = servers.map((machine) => [machine.self, machine.process(process).memory as S | undefined] as const);
  return new Map(states.flatMap(([node, state]) => (state === undefined ? [] : [[node, state]])));
}

/** Says what keeps a replica from taking over. */
export function probeDecision(
  decision: TracedReason,
  machines: readonly Machine[],
  config: RedisConfig,
  key?: string,
): ProbedReason | undefined {
  const servers = machines.slice(0, config.names.length);
  if (config.cluster) return probeShard(decision, servers, config, key);
  return config.sentinel ? probeSentinels(decision, servers, config) : undefined;
}

function probeSentinels(
  { rule, facts }: TracedReason,
  servers: readonly Machine[],
  config: RedisConfig,
): ProbedReason | undefined {
  const sentinels = findRunning<SentinelState>(servers, 'sentinel');
  const up = [...sentinels.keys()];
  const node = up.find((each) => each === facts['node']) ?? up[0];
  const state = node === undefined ? undefined : sentinels.get(node);
  if (node === undefined || state === undefined) return undefined;

  // A Sentinel can outlive the server beside it, and then still reports.
  const isLost = (peer: MachineId): boolean =>
    state.servers.get(peer)?.disconnected === true && !state.downReports.has(peer);
  const lost = servers.map(({ self }) => self).filter((peer) => peer !== node && isLost(peer));
  const need = Math.max(config.quorum, majoritySize(servers.length));
  const areTooFewUp = up.length < need;
  const lacksVotes = areTooFewUp || servers.length - lost.length < need;
  const shortage = areTooFewUp ? REASONS.sentinelsDown : REASONS.sentinelsLost;
  const counts = { node, up, count: up.length, total: servers.length, lost, need };
  const lackOfVotes = { template: `${shortage}, and a failover needs the votes of {need}`, facts: counts };

  if (rule === rules.tooFewVotes) {
    if (lacksVotes) return { template: shortage, facts: counts, explains: ['unavailable'] };

    const { master } = state;
    const undecided = up.find((peer) => sentinels.get(peer)?.servers.get(master)?.down === false);
    if (undecided === undefined) return undefined;
    const timer = { node: undecided, master, limit: config.downAfterUs };
    return { template: REASONS.stillCounting, facts: timer, explains: ['unavailable'] };
  }
  // Waiting for this timer would not be enough.
  if (rule === rules.notYetDown) return areTooFewUp ? { ...lackOfVotes, explains: ['unavailable'] } : undefined;
  if (!UNEXPLAINED.includes(rule)) return undefined;

  if (lacksVotes) return { ...lackOfVotes, explains: ['leader down'] };
  if (state.servers.get(state.master)?.down === true) return undefined;
  return {
    template: REASONS.downAfter,
    facts: { unreachable: state.master, limit: config.downAfterUs },
    explains: ['leader down'],
  };
}

function probeShard(
  { rule, facts }: TracedReason,
  servers: readonly Machine[],
  config: RedisConfig,
  key: string | undefined,
): ProbedReason | undefined {
  const isDetected = rule === rules.slotsUncovered;
  if (!isDetected && rule !== clientRules.noServerAvailable) return undefined;

  const master = facts[isDetected ? 'node' : 'server'] as MachineId;
  // The client merely contacted a node that is down. That node's failover matters only to its own keys.
  if (!isDetected && key !== undefined && shardForKey(key) !== shardOfNode(master)) return undefined;
  const running = findRunning<RedisState>(servers, 'redis');
  const views = [...running.values()].flatMap(({ cluster }) =>
    cluster === undefined ? [] : [cluster.owners.map(({ node }) => node)],
  );
  const [masters] = views;
  const isStillMaster = views.every((owners) => owners.includes(master));
  if (masters === undefined || !isStillMaster) return undefined;

  const say = (template: string, more: RuleFacts = {}): ProbedReason => ({
    template,
    facts: { master, ...more },
    explains: ['unavailable'],
  });
  const replicas = servers.filter(({ self }) => self !== master && shardOfNode(self) === shardOfNode(master));
  if (replicas.length === 0) return say(REASONS.noReplica);
  if (!replicas.some(({ self }) => running.has(self)))
    return say(REASONS.replicasDown, { unreachable: replicas.map(({ self }) => self) });

  const down = masters.filter((node) => !running.has(node));
  if (SHARD_COUNT - down.length < MAJORITY)
    return say(REASONS.mastersDown, { need: MAJORITY, total: SHARD_COUNT, down });
  return isDetected ? undefined : say(REASONS.nodeTimeout, { limit: config.nodeTimeoutUs });
}
