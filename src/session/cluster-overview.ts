import { isClient, type MachineId } from '../core/ids.ts';
import { expandNodeReferences } from '../core/references.ts';
import { ReplicatedLog } from '../core/replicated-log.ts';
import { formatDuration } from '../core/units.ts';
import { assertDefined } from '../core/unreachable.ts';
import type { Machine } from '../sim/entities.ts';
import type { NetworkFaultRule } from '../sim/network/network.ts';
import type { KeyFilter, NodeState } from '../systems/index.ts';
import type { ClientOverview, ClusterOverview, CutLink, NodeOverview } from '../view/view-model.ts';
import { listWrites, markLostValues } from './lost-writes.ts';
import { findStaleValues } from './stale-values.ts';
import type { SessionClient, SessionState } from './state.ts';

/** Summarizes the cluster for display. `texts` maps command numbers to their text. */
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
  const cutBy = sides.length > 1 ? latestPartitionCommand(state) : 0;
  return {
    system: state.system.name,
    seed: state.setup.seed,
    nowUs: state.world.nowUs,
    client: state.currentClient,
    settings: state.options,
    clients: [...state.clients.values()].map((client) => clientOverview(state, client)),
    waits: [...state.open.values()].flatMap(({ op, client, waitsFor: what, sinceUs }) =>
      what === undefined ? [] : [{ op, client, what, sinceUs }],
    ),
    sides,
    ...(cutBy === 0 ? {} : { partitionCause: { command: cutBy, text: texts.get(cutBy) ?? '' } }),
    roundTripUs: state.world.network.latency.loUs + state.world.network.latency.hiUs,
    slowLinks: slowLinksOf(state),
    otherFaults: faultsOf(state, texts, cutBy),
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

/** Reads the network's link table, because rules can overlap or be partly healed. */
function cutLinksOf(state: SessionState, sides: ClusterOverview['sides']): readonly CutLink[] {
  const { network } = state.world;
  if (!network.rules.some(isBlockingRule)) return [];
  const sideOf = new Map(sides.flatMap((names, side) => names.map((name) => [name, side] as const)));
  const ids = [...state.nodes.keys(), ...[...state.clients.values()].map(({ machineId }) => machineId)];
  const ends = ids.map((id) => ({ id, name: state.name(id), side: sideOf.get(state.name(id)) }));
  const links: CutLink[] = [];
  for (const from of ends)
    for (const to of ends) {
      if (network.blocked[network.link(from.id, to.id)] === 0 || (isClient(from.id) && isClient(to.id))) continue;
      const oneWay = network.blocked[network.link(to.id, from.id)] === 0;
      const crossesSides = from.side !== undefined && to.side !== undefined && from.side !== to.side;
      if (oneWay || (from.id < to.id && !crossesSides)) links.push({ from: from.name, to: to.name, oneWay });
    }
  return links;
}

/**
 * Lists each pair of nodes with a custom latency once, in node order. Covers both `delay` faults
 * and distances set by `net=`.
 */
function slowLinksOf(state: SessionState): ClusterOverview['slowLinks'] {
  const { network } = state.world;
  const { loUs, hiUs } = network.latency;
  const links = new Map<string, ClusterOverview['slowLinks'][number]>();
  const far = network.distantLinks.map(({ between }) => between);
  const delayed = network.rules.flatMap((rule) => (rule.kind === 'delay' ? [[rule.from, rule.to] as const] : []));
  for (const [from, to] of [...delayed, ...far]) {
    if (isClient(from) || isClient(to)) continue;
    const [a, b] = from < to ? [from, to] : [to, from];
    const roundTripUs = [network.link(a, b), network.link(b, a)].reduce((sum, link) => {
      const delayUs = assertDefined(network.delayUs[link], 'every link has its row');
      return sum + (delayUs < 0 ? (loUs + hiUs) / 2 : delayUs);
    }, 0);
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

/** Leaves the references in `details`, which an overview does not show. */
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
    ...(unread.length === 0 ? {} : { unread: unread.map(({ key, value }) => ({ key, value })) }),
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
  const named = [...state.clients.values()].filter((client) =>
    network.rules.some((rule) => rule.kind === 'partition' && rule.group.has(client.machineId)),
  );
  const members = [...state.nodes.map((_, i) => i), ...named.map((client) => client.machineId)];
  const side = new Map<MachineId, MachineId[]>();
  const unplaced = new Set(members);
  for (const first of members) {
    if (side.has(first) || isClient(first)) continue;
    const component: MachineId[] = [];
    const todo = [first];
    side.set(first, component);
    unplaced.delete(first);
    for (let at = todo.pop(); at !== undefined; at = todo.pop()) {
      component.push(at);
      // Clients do not relay messages, so paths pass only through servers.
      for (const next of unplaced) {
        if (isClient(at) || !network.areConnected(at, next)) continue;
        side.set(next, component);
        unplaced.delete(next);
        todo.push(next);
      }
    }
  }
  const components = [...new Set(side.values())];
  for (const client of named) if (!side.has(client.machineId)) components.push([client.machineId]);
  return components.map((component) => component.sort((a, b) => a - b).map((machineId) => state.name(machineId)));
}

function latestPartitionCommand(state: SessionState): number {
  return state.world.network.rules.find(isBlockingRule)?.command ?? 0;
}

function faultsOf(
  state: SessionState,
  texts: ReadonlyMap<number, string>,
  shown: number,
): ClusterOverview['otherFaults'] {
  const { network, machines } = state.world;
  const commands = new Set<number>();
  for (const rule of network.rules) if (rule.command !== shown) commands.add(rule.command);
  const result = [...commands].reverse().map((command): ClusterOverview['otherFaults'][number] => ({
    command,
    text: texts.get(command) ?? '',
    blocksLinks: network.rules.some((rule) => rule.command === command && isBlockingRule(rule)),
    slowsLink: network.rules.flatMap((rule) =>
      rule.command === command && rule.kind === 'delay' ? [state.name(rule.from), state.name(rule.to)] : [],
    ),
  }));
  for (const node of machines) {
    const name = state.name(node.self);
    if (node.slowUs > 0) result.push({ command: node.slowBy, text: `slow ${name} ${formatDuration(node.slowUs)}` });
    if (node.slowDiskUs > 0)
      result.push({ command: node.slowDiskBy, text: `slow disk ${name} ${formatDuration(node.slowDiskUs)}` });
    if (node.offsetUs !== 0)
      result.push({
        command: node.clockBy,
        isClock: true,
        text: `clock of ${name} ${node.offsetUs > 0 ? '+' : '-'}${formatDuration(Math.abs(node.offsetUs))}`,
      });
    if (node.rate !== 1)
      result.push({ command: node.clockBy, isClock: true, text: `clock of ${name} runs at ${node.rate}x` });
  }
  return result;
}

/** True if the node counts towards the cluster's majority. */
export function isVoter({ system, world }: SessionState, node: MachineId): boolean {
  return world.machines[node]?.removed === false && system.isVoter?.(node, world.config as object) === true;
}
