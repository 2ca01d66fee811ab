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
import { isMasterDown, isVoteSplit } from './sentinel-failover.ts';
import type { SentinelState } from './sentinel-state.ts';
import type { RedisConfig, RedisState } from './types.ts';

// Tells `why` what keeps a replica from taking over. A process records only what it knows, such as "I have too few
// votes". A probe runs just after such a decision and sees every machine, so it can add "only 1 of the 3 Sentinels was
// up".
//
// A reason's `explains` says when `why` gives it: `unavailable` for an operation that failed or is pending, and
// `leader down` for one that failed for want of a failover, if no recorded decision explains that.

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
  // Take the view of the Sentinel on the deciding node or, if there is none, of the first that is running.
  const sentinels = findRunning<SentinelState>(servers, 'sentinel');
  const up = [...sentinels.keys()];
  const node = up.find((each) => each === facts['node']) ?? up[0];
  const state = node === undefined ? undefined : sentinels.get(node);
  if (node === undefined || state === undefined) return undefined;
  const { master } = state;

  // Votes are lacking if too few Sentinels are running, or if this one has lost contact with too many.
  const counts = countSentinels(node, state, up, servers, config);
  const areTooFewUp = counts.count < counts.need;
  const lacksVotes = areTooFewUp || counts.total - counts.lost.length < counts.need;
  const cause = areTooFewUp ? REASONS.sentinelsDown : REASONS.sentinelsLost;
  const causeWithRule = `${cause}, and a failover needs the votes of {need}`;

  // Only the candidates know of a split vote. It holds until a Sentinel votes again.
  const isSplit = [...sentinels.values()].some(
    (each) => each.stage === 'none' && each.vote.epoch === state.vote.epoch && isVoteSplit(each, counts.need),
  );
  if (isSplit && isMasterDown(state) && [rules.retryDelayed, ...UNEXPLAINED].includes(rule))
    return { template: REASONS.splitVote, facts: counts, explains: ['unavailable'] };

  // A Sentinel has said that a failover needs a majority of votes. Add why they are missing.
  if (rule === rules.tooFewVotes) {
    if (lacksVotes) return { template: cause, facts: counts, explains: ['unavailable'] };
    return probeUndecidedSentinel(sentinels, master, config);
  }

  // A Sentinel blames down-after-milliseconds, but with too few Sentinels, waiting for it would not be enough.
  if (rule === rules.notYetDown)
    return areTooFewUp ? { template: causeWithRule, facts: counts, explains: ['unavailable'] } : undefined;

  // No Sentinel has given a reason. Blame the votes, or else the time that it takes to consider the master down.
  if (!UNEXPLAINED.includes(rule)) return undefined;
  if (lacksVotes) return { template: causeWithRule, facts: counts, explains: ['leader down'] };
  if (isMasterDown(state)) return undefined;
  return {
    template: REASONS.downAfter,
    facts: { unreachable: master, limit: config.downAfterUs },
    explains: ['leader down'],
  };
}

/** The votes that the Sentinel on `node` can get, as facts for the templates. */
type SentinelCounts = {
  readonly node: MachineId;
  /** The Sentinels that are running: `count` of `total`. */
  readonly up: readonly MachineId[];
  readonly count: number;
  readonly total: number;
  /** Those with which it has lost contact. */
  readonly lost: readonly MachineId[];
  /** The votes that a failover needs. */
  readonly need: number;
};

function countSentinels(
  node: MachineId,
  state: SentinelState,
  up: readonly MachineId[],
  servers: readonly Machine[],
  { quorum }: RedisConfig,
): SentinelCounts {
  const lost = servers.map(({ self }) => self).filter((peer) => peer !== node && hasLostContact(state, peer));
  const need = Math.max(quorum, majoritySize(servers.length));
  return { node, up, count: up.length, total: servers.length, lost, need };
}

/** Names the first Sentinel that does not consider the master down yet. */
function probeUndecidedSentinel(
  sentinels: ReadonlyMap<MachineId, SentinelState>,
  master: MachineId,
  config: RedisConfig,
): ProbedReason | undefined {
  const undecided = [...sentinels.keys()].find((peer) => sentinels.get(peer)?.servers.get(master)?.down === false);
  if (undecided === undefined) return undefined;
  const timer = { node: undecided, master, limit: config.downAfterUs };
  return { template: REASONS.stillCounting, facts: timer, explains: ['unavailable'] };
}

/**
 * Infers a lost Sentinel from the lost server on its node. A Sentinel can outlive that server, and is then known by its
 * reports.
 */
function hasLostContact({ servers, downReports }: SentinelState, peer: MachineId): boolean {
  return servers.get(peer)?.disconnected === true && !downReports.has(peer);
}

/** Handles two decisions: a server refused a key because a master is marked FAIL, or the client reached no server. */
function probeShard(
  { rule, facts }: TracedReason,
  servers: readonly Machine[],
  config: RedisConfig,
  key: string | undefined,
): ProbedReason | undefined {
  const isMarkedFailed = rule === rules.slotsUncovered || rule === rules.replicaOutdated;
  if (!isMarkedFailed && rule !== clientRules.noServerAvailable) return undefined;

  // The failed master, or the server that the client tried.
  const master = facts[isMarkedFailed ? 'node' : 'server'] as MachineId;
  // The client merely contacted a node that is down. That node's failover matters only to its own keys.
  if (!isMarkedFailed && key !== undefined && shardForKey(key) !== shardOfNode(master)) return undefined;

  const reason = (template: string, more: RuleFacts = {}): ProbedReason => ({
    template,
    facts: { master, ...more },
    explains: ['unavailable'],
  });

  // For each running node, the masters of the three shards as it knows them. The highest epoch is the latest.
  const running = findRunning<RedisState>(servers, 'redis');
  const views = [...running.values()].map(({ cluster }) => cluster?.owners ?? []);
  const [latest] = views.flatMap((owners) => owners[shardOfNode(master)] ?? []).sort((x, y) => y.epoch - x.epoch);
  if (latest === undefined) return undefined;
  if (latest.node !== master)
    return isMarkedFailed ? reason(REASONS.takeoverUnknown, { successor: latest.node }) : undefined;
  // That rule has already said why the replica does not take over.
  if (rule === rules.replicaOutdated) return undefined;

  const replicas = servers.filter(({ self }) => self !== master && shardOfNode(self) === shardOfNode(master));
  if (replicas.length === 0) return reason(REASONS.noReplica);
  if (!replicas.some(({ self }) => running.has(self)))
    return reason(REASONS.replicasDown, { unreachable: replicas.map(({ self }) => self) });

  const down = (views[0] ?? []).map(({ node }) => node).filter((node) => !running.has(node));
  if (SHARD_COUNT - down.length < MAJORITY)
    return reason(REASONS.mastersDown, { need: MAJORITY, total: SHARD_COUNT, down });
  // A failover is possible. Until the master is marked FAIL, it is the node timeout that holds it back.
  return isMarkedFailed ? undefined : reason(REASONS.nodeTimeout, { limit: config.nodeTimeoutUs });
}
