import { groupBy } from '../core/arrays.ts';
import { isClient, type MachineId } from '../core/ids.ts';
import { compareNumbers } from '../core/order.ts';
import { expandNodeReferences } from '../core/references.ts';
import { ReplicatedLog } from '../core/replicated-log.ts';
import { formatDuration } from '../core/units.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Machine } from '../sim/entities.ts';
import {
  coversLink,
  LATENCIES,
  type LatencyRange,
  type Network,
  type NetworkFaultRule,
} from '../sim/network/network.ts';
import type { KeyFilter, NodeState } from '../systems/index.ts';
import type { ClientOverview, ClusterOverview, CutLink, NodeOverview } from '../view/view-model.ts';
import { listWaits } from './current-waits.ts';
import { listWrites, markLostValues } from './lost-writes.ts';
import { findStaleValues } from './stale-values.ts';
import type { SessionClient, SessionState } from './state.ts';

// Builds the `ClusterOverview`, the plain data from which every picture of the cluster is drawn. It has two parts. The
// node listing has each node's role and values, as its system reports them, with the stale and lost values marked. The
// rest has the clients and the faults: after `partition c`, the `sides` are {a b} and {c}. The listing is the costly
// part, so it can be built separately, or for only some keys.
//
// Throughout, `texts` maps command numbers to their text.

/** The number of no command. The network's `blocked` table has it for each link that is open. */
const NO_COMMAND = 0;

/** `nodes` may be given if they have been listed already. */
export function buildClusterOverview(
  state: SessionState,
  texts: ReadonlyMap<number, string>,
  nodes?: readonly NodeOverview[],
): ClusterOverview {
  return {
    ...overviewWithoutNodes(state, texts),
    ...(nodes === undefined ? listNodes(state) : markValues(state, nodes)),
  };
}

/** The part of an overview that grows with the stored data. */
export type NodeListing = Required<Pick<ClusterOverview, 'nodes' | 'staleValues' | 'writes'>>;

const ALL_KEYS: KeyFilter = (data) => data;

function filterFor(keys: ReadonlySet<string>): KeyFilter {
  return <V>(data: ReadonlyMap<string, V>) =>
    new Map([...keys].filter((key) => data.has(key)).map((key) => [key, data.get(key) as V]));
}

/** With `keys`, only those are looked up, so the cost does not depend on the others. */
export function listNodes(state: SessionState, keys?: ReadonlySet<string>): NodeListing {
  const filter = keys === undefined ? ALL_KEYS : filterFor(keys);
  const nodes = state.nodes.map((name, i) => nodeOverview(state, name, i, filter));
  return markValues(state, nodes, keys);
}

/** Finds the lost and the stale values. If the nodes list only some keys, `keys` names them. */
export function markValues(
  state: SessionState,
  nodes: readonly NodeOverview[],
  keys?: ReadonlySet<string>,
): NodeListing {
  return {
    nodes: markLostValues(state, nodes, keys),
    staleValues: findStaleValues(state, nodes),
    writes: listWrites(state),
  };
}

/** About how many values a brief overview lists on all nodes together, besides the wanted keys. */
const BRIEF_VALUES = 300;
/** The picture of a large cluster has room for this many keys. */
const MIN_WANTED_KEYS = 2;

/** Lists the first few wanted keys and a few others. A key is listed on all of its nodes or on none. */
export function buildBriefOverview(
  state: SessionState,
  texts: ReadonlyMap<number, string>,
  wanted: readonly string[],
): ClusterOverview {
  const share = Math.ceil(BRIEF_VALUES / state.nodes.length);
  const keys = new Set(wanted.slice(0, Math.max(MIN_WANTED_KEYS, share)));
  const limit = keys.size + share;
  let omitsKeys = false;
  // Each node in turn adds its own keys until there are enough, and lists those that have been chosen.
  const filter: KeyFilter = (data) => {
    for (const key of data.keys()) {
      if (keys.size >= limit) break;
      keys.add(key);
    }
    const listed = filterFor(keys)(data);
    omitsKeys ||= listed.size < data.size;
    return listed;
  };
  const nodes = state.nodes.map((name, i) => nodeOverview(state, name, i, filter));
  if (!omitsKeys) return buildClusterOverview(state, texts, nodes);
  return { ...overviewWithoutNodes(state, texts), ...markValues(state, nodes, keys), listedKeys: keys };
}

export function overviewWithoutNodes(
  state: SessionState,
  texts: ReadonlyMap<number, string>,
): Omit<ClusterOverview, keyof NodeListing> {
  const sides = partitionSidesOf(state);
  const partitionCommand = sides.length > 1 ? latestPartitionCommand(state) : NO_COMMAND;
  return {
    system: state.system.name,
    seed: state.setup.seed,
    nowUs: state.world.nowUs,
    client: state.currentClient,
    settings: state.options,
    clients: [...state.clients.values()].map((client) => clientOverview(state, client)),
    waits: listWaits(state),
    sides,
    ...(partitionCommand === NO_COMMAND
      ? {}
      : { partitionCause: { command: partitionCommand, text: texts.get(partitionCommand) ?? '' } }),
    roundTripUs: meanRoundTripUs(state.world.network.latency),
    sites: sitesOf(state),
    slowLinks: slowLinksOf(state),
    otherFaults: [...networkFaultsOf(state, texts, partitionCommand), ...nodeFaultsOf(state)],
    cutLinks: cutLinksOf(state, sides),
  };
}

function clientOverview(state: SessionState, { name, home, machineId, locks }: SessionClient): ClientOverview {
  return {
    name,
    home: state.name(home),
    ...(state.world.at(machineId)?.paused && { isPaused: true }),
    ...(locks && { locks }),
  };
}

const isBlockingRule = ({ kind }: NetworkFaultRule): boolean => kind === 'partition' || kind === 'cut';

/**
 * The blocked links that the `sides` do not show already. It reads the network's link table, because rules can overlap
 * or be partly healed.
 */
function cutLinksOf(state: SessionState, sides: ClusterOverview['sides']): readonly CutLink[] {
  const { network } = state.world;
  if (!network.rules.some(isBlockingRule)) return [];
  const sideOf = new Map(sides.flatMap((names, side) => names.map((name) => [name, side] as const)));
  const ids = [...state.nodes.keys(), ...[...state.clients.values()].map(({ machineId }) => machineId)];
  const ends = ids.map((id) => ({ id, name: state.name(id), side: sideOf.get(state.name(id)) }));
  const isOpen = (from: MachineId, to: MachineId): boolean => network.blocked[network.link(from, to)] === NO_COMMAND;

  const links: CutLink[] = [];
  for (const from of ends)
    for (const to of ends) {
      if (isOpen(from.id, to.id) || (isClient(from.id) && isClient(to.id))) continue;
      const oneWay = isOpen(to.id, from.id);
      const crossesSides = from.side !== undefined && to.side !== undefined && from.side !== to.side;
      // A link that is blocked in both directions is listed once.
      if (oneWay || (from.id < to.id && !crossesSides)) links.push({ from: from.name, to: to.name, oneWay });
    }
  return links;
}

const meanRoundTripUs = ({ loUs, hiUs }: LatencyRange): number => loUs + hiUs;

export function sitesOf(state: SessionState): ClusterOverview['sites'] {
  const { siteOf } = state.world.network;
  if (siteOf === undefined) return [];
  return [...groupBy(state.nodes.keys(), (node) => siteOf.get(node)).values()].map((site) => ({
    nodes: site.map((node) => state.name(node)),
    roundTripUs: meanRoundTripUs(LATENCIES.lan),
  }));
}

/**
 * Lists each pair of nodes with a custom latency once, in node order. Covers both `delay` faults
 * and distances set by `net=`.
 */
function slowLinksOf(state: SessionState): ClusterOverview['slowLinks'] {
  const { network } = state.world;
  const oneWayUs = (from: MachineId, to: MachineId): number => {
    const delayUs = assertDefined(network.delayUs[network.link(from, to)], 'every link has its row');
    const hasDefaultLatency = delayUs < 0;
    return hasDefaultLatency ? meanRoundTripUs(network.latencyBetween(from, to)) / 2 : delayUs;
  };

  const links = new Map<string, ClusterOverview['slowLinks'][number]>();
  const far = network.distantLinks.map(({ between }) => between);
  const delayed = network.rules.flatMap((rule) => (rule.kind === 'delay' ? [[rule.from, rule.to] as const] : []));
  for (const [from, to] of [...delayed, ...far]) {
    if (isClient(from) || isClient(to)) continue;
    const [a, b] = from < to ? [from, to] : [to, from];
    const roundTripUs = oneWayUs(a, b) + oneWayUs(b, a);
    links.set(`${a} ${b}`, { between: [state.name(a), state.name(b)], roundTripUs });
  }
  return [...links.values()];
}

function machineOf(state: SessionState, machineId: MachineId): Machine {
  return assertDefined(state.world.machines[machineId], 'every name has a machine');
}

/**
 * Returns a node's role, data and internal state as reported by its system, with node names filled
 * in.
 */
export function inspectNode(state: SessionState, machineId: MachineId): NodeState {
  const found = inspectExceptDetails(state, machineId, ALL_KEYS);
  return {
    ...found,
    details: found.details.map(([name, value]) => [
      substituteNodeNames(state, name),
      substituteNodeNames(state, value),
    ]),
  };
}

/** Like `inspectNode`, but does not fill in the node names in `details`, which an overview does not show. */
function inspectExceptDetails(state: SessionState, machineId: MachineId, filter: KeyFilter): NodeState {
  const found = state.system.inspect(
    machineOf(state, machineId),
    state.world.config as object,
    state.world.machines,
    state.world.nowUs,
    filter,
  );
  const { note } = found;
  return {
    ...found,
    entries: found.entries.map((entry) =>
      entry.version === undefined ? entry : { ...entry, version: substituteNodeNames(state, entry.version) },
    ),
    stats: found.stats.map(([name, value, label = name]) => [name, substituteNodeNames(state, value), label]),
    ...(note === undefined ? {} : { note: substituteNodeNames(state, note) }),
  };
}

/** Replaces node references with node names. */
export function substituteNodeNames(state: SessionState, text: string): string {
  return expandNodeReferences(text, (node) => state.name(node));
}

export function nodeConditionOf(node: Machine): NodeOverview['condition'] {
  if (node.removed && !node.up) return 'removed';
  if (!node.up && node.isWiped) return 'wiped';
  if (!node.up) return node.power ? 'crashed' : 'powered off';
  return node.paused ? 'paused' : 'up';
}

export function nodeOverview(
  state: SessionState,
  name: string,
  machineId: MachineId,
  filter: KeyFilter = ALL_KEYS,
): NodeOverview {
  const node = machineOf(state, machineId);
  const nodeState = inspectExceptDetails(state, machineId, filter);
  const unread = nodeState.entries.filter((held) => held.notYetVisible === true);
  // A fallback node may hold the same value for several replicas.
  const hints = [...new Map(nodeState.hints?.map((hint) => [JSON.stringify(hint), hint])).values()];
  const { internals, election, logTopic, commitQuorum } = nodeState;
  const log = logTopic === undefined ? undefined : nodeState.log?.(false);
  return {
    name,
    condition: nodeConditionOf(node),
    role: nodeState.role,
    leads: nodeState.leaderTerm !== undefined,
    term: nodeState.leaderTerm,
    ...(commitQuorum && { commitQuorum: { need: commitQuorum.need, of: commitQuorum.of.map((id) => state.name(id)) } }),
    metrics: nodeState.stats,
    values: nodeState.entries.filter((held) => held.hidden !== true),
    ...(unread.length === 0
      ? {}
      : { unread: unread.map(({ key, value, siblings }) => ({ key, value, ...(siblings && { siblings }) })) }),
    ...(hints.length === 0 ? {} : { hints }),
    ...(node.offsetUs === 0 && node.rate === 1 ? {} : { clock: { offsetUs: node.offsetUs, rate: node.rate } }),
    ...(nodeState.part === undefined ? {} : { part: nodeState.part }),
    ...(nodeState.programs === undefined ? {} : { programs: nodeState.programs }),
    ...(nodeState.protocolLines === undefined
      ? {}
      : { protocolLines: nodeState.protocolLines.map((line) => substituteNodeNames(state, line)) }),
    ...(internals === undefined
      ? {}
      : { internals: { ...internals, lines: internals.lines.map((line) => substituteNodeNames(state, line)) } }),
    ...(election === undefined ? {} : { election }),
    ...(log instanceof ReplicatedLog ? { log, logTopic } : {}),
    ...(nodeState.pods === undefined ? {} : { pods: nodeState.pods }),
    ...(isVoter(state, machineId) ? { votes: true } : {}),
    ...(nodeState.note === undefined ? {} : { note: nodeState.note }),
    ...(nodeState.isUnused ? { isUnused: true } : {}),
    ...(machineId >= state.servers.length ? { auxiliary: true } : {}),
  };
}

/**
 * The connected components of the network, in node order. Only links that work in both directions
 * count. Clients named in a partition are listed with their side.
 */
export function partitionSidesOf(state: SessionState): readonly (readonly string[])[] {
  const { network } = state.world;
  const isNamedInPartition = (client: MachineId): boolean =>
    network.rules.some((rule) => rule.kind === 'partition' && rule.group.has(client));
  const clients = [...state.clients.values()].map(({ machineId }) => machineId).filter(isNamedInPartition);

  const unplaced = new Set([...state.nodes.keys(), ...clients]);
  const sides: MachineId[][] = [];
  for (const node of state.nodes.keys()) if (unplaced.has(node)) sides.push(takeComponent(network, node, unplaced));
  // What remains are clients that reach no node.
  for (const client of unplaced) sides.push([client]);
  return sides.map((side) => side.sort((a, b) => a - b).map((machineId) => state.name(machineId)));
}

/** Removes `start` and all that it is connected to from `unplaced`, and returns them. */
function takeComponent(network: Network, start: MachineId, unplaced: Set<MachineId>): MachineId[] {
  const component: MachineId[] = [];
  const todo = [start];
  unplaced.delete(start);
  for (let at = todo.pop(); at !== undefined; at = todo.pop()) {
    component.push(at);
    // Clients do not relay messages, so paths pass only through servers.
    if (isClient(at)) continue;
    for (const next of unplaced) {
      if (!network.areConnected(at, next)) continue;
      unplaced.delete(next);
      todo.push(next);
    }
  }
  return component;
}

function latestPartitionCommand(state: SessionState): number {
  // The network's rules are newest first.
  return state.world.network.rules.find(isBlockingRule)?.command ?? NO_COMMAND;
}

type Fault = ClusterOverview['otherFaults'][number];

/** One entry for each command with network rules, oldest first, except for the one shown as the partition's cause. */
function networkFaultsOf(
  state: SessionState,
  texts: ReadonlyMap<number, string>,
  partitionCommand: number,
): readonly Fault[] {
  const rulesByCommand = groupBy(state.world.network.rules, ({ command }) => command);
  rulesByCommand.delete(partitionCommand);
  const faults = [...rulesByCommand].reverse().map(
    ([command, rules]): Fault => ({
      command,
      text: texts.get(command) ?? '',
      blocksLinks: rules.some(isBlockingRule),
      slowsLink: rules.flatMap((rule) => (rule.kind === 'delay' ? [state.name(rule.from), state.name(rule.to)] : [])),
      ...(rules.some(({ isPartlyHealed }) => isPartlyHealed) && { remainingLinks: listLinks(state, rules) }),
    }),
  );
  return faults.filter(({ remainingLinks }) => remainingLinks?.length !== 0);
}

/** The links that the rules cover, as `a–b` or, in one direction only, `a→b`. */
function listLinks(state: SessionState, rules: readonly NetworkFaultRule[]): readonly string[] {
  const ends = new Set(
    rules.flatMap((rule) => (rule.kind === 'partition' ? [...rule.group.keys()] : [rule.from, rule.to])),
  );
  const ids = [...ends].sort(compareNumbers);
  const isCovered = (from: MachineId, to: MachineId): boolean => rules.some((rule) => coversLink(rule, from, to));
  return ids.flatMap((from) =>
    ids.flatMap((to) => {
      if (!isCovered(from, to)) return [];
      if (!isCovered(to, from)) return `${state.name(from)}→${state.name(to)}`;
      return from < to ? `${state.name(from)}–${state.name(to)}` : [];
    }),
  );
}

/** The slow nodes, slow disks and wrong clocks. */
function nodeFaultsOf(state: SessionState): readonly Fault[] {
  const faults: Fault[] = [];
  for (const node of state.world.machines) {
    const name = state.name(node.self);
    if (node.slowUs > 0) faults.push({ command: node.slowBy, text: `slow ${name} ${formatDuration(node.slowUs)}` });
    if (node.slowDiskUs > 0)
      faults.push({ command: node.slowDiskBy, text: `slow disk ${name} ${formatDuration(node.slowDiskUs)}` });
    if (node.offsetUs !== 0) {
      const offset = `${node.offsetUs > 0 ? '+' : '-'}${formatDuration(Math.abs(node.offsetUs))}`;
      faults.push({ command: node.clockBy, isClock: true, text: `clock of ${name} ${offset}` });
    }
    if (node.rate !== 1)
      faults.push({ command: node.clockBy, isClock: true, text: `clock of ${name} runs at ${node.rate}x` });
  }
  return faults;
}

/** True if the node counts towards the cluster's majority. */
export function isVoter({ system, world }: SessionState, node: MachineId): boolean {
  return world.machines[node]?.removed === false && system.isVoter?.(node, world.config as object) === true;
}
