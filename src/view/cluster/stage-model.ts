import { maxOf } from '../../core/arrays.ts';
import { formatDuration } from '../../core/units.ts';
import type { Value } from '../../sim/process.ts';
import { displayValue } from '../operation-result.ts';
import {
  type ClusterOverview,
  type CutLink,
  type Election,
  isDown,
  type NodeOverview,
  type Pod,
} from '../view-model.ts';
import { buildLogGrid, hasLog, type LogGrid, type LogSelection } from './log-grid.ts';
import {
  findIdleNodes,
  formatStoredValue,
  hasMajority,
  isBlockedLeader,
  isDeposedLeader,
  SLOW_LINK_US,
} from './node-state.ts';
import { listStageClients, type StageClient } from './stage-clients.ts';

// What every picture of the cluster shows, as plain data without any layout.
//
// The book asks questions such as "What will `read x@c` return?". While one is open, the picture must not give the
// answer away. With `{ hidden: new Set(['c']), hiddenKey: 'x' }`, the model masks c's value, which is drawn as `x=?`.
// It also drops other clues: the marks `stale` and `lost` on x, the majority, the logs and most protocol state.
//
// The input is a `ClusterOverview` (view-model.ts). In it, a side is a group of nodes that a partition leaves together,
// and an auxiliary node is a machine outside the cluster, such as the bank that a lock protects.

/** Chooses what a model includes. `logEnd` is the last log position in any step of a play. */
export interface StageContent extends Pick<LogSelection, 'logEnd'> {
  /**
   * The glossary terms that the reader has met. Logs, elections and internal numbers appear only
   * if they are among them, so an empty set gives the plainest picture. If absent, all appear.
   */
  readonly explainedTerms?: ReadonlySet<string> | undefined;
  /** Nodes with a value that would reveal the answer to an open question. */
  readonly hidden?: ReadonlySet<string>;
  /** The key in question. If absent, all values of the `hidden` nodes are masked. */
  readonly hiddenKey?: string | undefined;
  /** The key of the latest operation, which is listed first. */
  readonly lastKey?: string | undefined;
  /** Keys to list directly after `lastKey`, ahead of the remaining keys. */
  readonly keys?: readonly string[];
  /** True to include long values whole, the disks of nodes that are down, and paused nodes' roles. */
  readonly complete?: boolean;
}

export interface StageValue {
  readonly key: string;
  readonly text: string;
  /** The value behind the text, or each of its siblings. Empty if it is masked. */
  readonly versions: readonly Value[];
  /**
   * A `pending` value is not yet readable. A `hint` is held on behalf of another replica. A
   * `masked` value has the text `?`, whether or not the node stores the key. A node shows its
   * `lost` values even while it is down.
   */
  readonly kind: 'stored' | 'pending' | 'hint' | 'desired' | 'pods' | 'masked' | 'lost';
  /** True if an acknowledged write has replaced the value. */
  readonly stale: boolean;
}

export interface StageNode {
  readonly name: string;
  /** In a cluster with workers, the members are its control plane. */
  readonly group: 'member' | 'worker' | 'auxiliary';
  readonly condition: NodeOverview['condition'];
  /**
   * The node's role. Empty if the node is not running, or if the role would reveal the answer to an
   * open question.
   */
  readonly role: string;
  /** A `blocked` leader cannot commit writes. */
  readonly leadership: 'none' | 'leader' | 'blocked';
  /** The node's side of the partition, as an index into `StageModel.sides`. */
  readonly side: number;
  /** True if all of the node's values are masked. `values` and `pods` are then empty. */
  readonly hidden: boolean;
  /**
   * The node's stored values, in the order of `StageModel.keys`. Empty if the node is down, unless
   * the model is `complete`.
   */
  readonly values: readonly StageValue[];
  /** True if the node may store more keys than `values` lists. */
  readonly hasUnlistedKeys: boolean;
  readonly pods: readonly Pod[];
  /** The clock's offset and rate, such as `+5 s`. Empty if the clock is correct. */
  readonly skew: string;
  /**
   * Such as `term 3, voted c`, or `token 2` for the highest fencing token among the node's values. While a question is
   * open, this has at most the token, and the fields below are empty.
   */
  readonly protocolLines: readonly string[];
  /** A running candidate's votes, and the timer of a node that could elect a leader and has none. */
  readonly election: Election;
  /** Such as `term 3`. */
  readonly metrics: readonly string[];
  /** The state of each process, if the machine runs several. */
  readonly processes: readonly (readonly [name: string, state: string])[];
  readonly note: string;
}

export interface StageModel extends Pick<ClusterOverview, 'sides' | 'sites' | 'slowLinks' | 'roundTripUs'> {
  /** The cluster's nodes, in the order in which they were declared. */
  readonly nodes: readonly StageNode[];
  /**
   * The index of the side on which a majority of the voters is running. Undefined if there is no
   * partition or no such side, if the system needs no majority, and while a question is open.
   */
  readonly majoritySide: number | undefined;
  /** The keys of all visible values, most relevant first. */
  readonly keys: readonly string[];
  readonly cutLinks: readonly CutLink[];
  readonly clients: readonly StageClient[];
  /** Descriptions of the faults other than partitions, cuts, slow links and wrong clocks. */
  readonly faults: readonly string[];
  /** Undefined unless several nodes have replicas of a log, and while a question is open. */
  readonly logs: LogGrid | undefined;
}

export function buildStageModel(overview: ClusterOverview, content: StageContent = {}): StageModel {
  const { sites, slowLinks, roundTripUs, cutLinks = [], staleValues = [] } = overview;
  // Unused auxiliary nodes are left out, unless the question is about them.
  const idle = content.complete ? [] : findIdleNodes(overview).filter((name) => !content.hidden?.has(name));
  const sides = overview.sides.map((side) => side.filter((name) => !idle.includes(name)));

  // A stale mark on one replica would say something about the masked ones.
  const marked = staleValues.filter(({ key }) => !isInQuestion(key, content));
  const stale: StaleValues = new Set(marked.map(({ node, key }) => `${node} ${key}`));
  const nodes = overview.nodes
    .filter(({ name }) => !idle.includes(name))
    .map((node) => buildNode(node, overview, content, stale));

  const keys = orderKeys(nodes, content);
  const rank = new Map(keys.map((key, i) => [key, i]));
  const byKey = (a: StageValue, b: StageValue): number => (rank.get(a.key) ?? 0) - (rank.get(b.key) ?? 0);
  return {
    nodes: nodes.map((node) => ({ ...node, values: node.values.toSorted(byKey) })),
    keys,
    sides,
    majoritySide: isQuestionOpen(content) ? undefined : findMajoritySide(overview),
    cutLinks,
    clients: listStageClients(overview, isQuestionOpen(content)),
    sites,
    slowLinks,
    roundTripUs,
    faults: overview.otherFaults.filter((fault) => !isDrawn(fault, overview)).map(({ text }) => text),
    logs: showsLogs(overview, content) ? buildLogGrid(overview.nodes, content) : undefined,
  };
}

/** The node and key of each value that is marked as stale, such as `c x`. */
type StaleValues = ReadonlySet<string>;

const isQuestionOpen = ({ hidden }: StageContent): boolean => hidden !== undefined && hidden.size > 0;

/** A question that names no key concerns all of them. */
const isInQuestion = (key: string, content: StageContent): boolean =>
  isQuestionOpen(content) && (content.hiddenKey === undefined || content.hiddenKey === key);

/** The keys that the nodes show, most relevant first. */
function orderKeys(nodes: readonly StageNode[], { hiddenKey, lastKey, keys = [] }: StageContent): readonly string[] {
  const stored = new Set(nodes.flatMap(({ values }) => values.map(({ key }) => key)));
  const preferred = [hiddenKey, lastKey, ...keys].filter((key) => key !== undefined);
  return [...new Set([...preferred.filter((key) => stored.has(key)), ...stored])];
}

/** True if the picture shows the fault's effect, so that it needs no description. */
function isDrawn(
  { blocksLinks, isClock, slowsLink = [] }: ClusterOverview['otherFaults'][number],
  { slowLinks }: ClusterOverview,
): boolean {
  const isLabelled = slowLinks.some(
    ({ between, roundTripUs }) => roundTripUs >= SLOW_LINK_US && between.every((name) => slowsLink.includes(name)),
  );
  return blocksLinks === true || isClock === true || isLabelled;
}

const isExplained = ({ explainedTerms }: StageContent, topic = ''): boolean => explainedTerms?.has(topic) ?? true;

export function showsLogs({ nodes }: ClusterOverview, content: StageContent): boolean {
  const holders = nodes.filter(hasLog);
  return holders.length > 1 && !isQuestionOpen(content) && isExplained(content, holders[0]?.logTopic);
}

/** Leaves out a timer that decides nothing: while a leader's heartbeats reset it, or on a side without a majority. */
function electionOf(
  { name, condition, election }: NodeOverview,
  { nodes, sides, cutLinks = [] }: ClusterOverview,
): Election {
  if (condition !== 'up' || election === undefined) return {};
  const side = new Set(sides.find((names) => names.includes(name)));
  const running = nodes.filter((node) => node.condition === 'up' && (sides.length === 1 || side.has(node.name)));
  const isCutFrom = (leader: string): boolean =>
    cutLinks.some(
      ({ from, to, oneWay }) => (from === leader && to === name) || (!oneWay && from === name && to === leader),
    );
  const isLed = running.some((node) => node.leads && !isCutFrom(node.name));
  const names = running.map((node) => node.name);
  return isLed || !hasMajority(names, nodes) ? { votes: election.votes } : election;
}

function findMajoritySide({ nodes, sides }: ClusterOverview): number | undefined {
  if (sides.length < 2) return undefined;
  const down = new Set(nodes.filter(isDown).map(({ name }) => name));
  const running = sides.map((side) => side.filter((name) => !down.has(name)));
  const index = running.findIndex((side) => hasMajority(side, nodes));
  return index < 0 ? undefined : index;
}

function buildNode(
  node: NodeOverview,
  overview: ClusterOverview,
  content: StageContent,
  stale: StaleValues,
): StageNode {
  const { name, condition } = node;
  const { hiddenKey, complete = false } = content;
  const isAskedAbout = content.hidden?.has(name) === true;

  const isVisible = ({ key }: { readonly key: string }): boolean => !(isAskedAbout && isInQuestion(key, content));
  const values = valuesOf(node, stale, content).filter(isVisible);
  // A `?` stands for one key or for all of a node's data. An auxiliary node that stores nothing gets none.
  const masksData = isAskedAbout && (node.auxiliary !== true || node.values.length > 0);
  if (masksData && hiddenKey !== undefined)
    values.unshift({ key: hiddenKey, text: '?', versions: [], kind: 'masked', stale: false });
  const showsOnlyLosses = isDown(node) && !complete;

  // While a question is open, no node shows these details, whether or not it is asked about.
  const details: Partial<NodeOverview> = isQuestionOpen(content) ? {} : node;
  const { protocolLines = [], internals, metrics = [], programs = [], note = '' } = details;
  const internalLines = isExplained(content, internals?.topic) ? (internals?.lines ?? []) : [];
  const tokens = node.values.filter(isVisible).flatMap(({ fencingToken }) => fencingToken ?? []);
  const tokenLines = tokens.length === 0 || isDown(node) ? [] : [`token ${maxOf(tokens)}`];
  const showsElection = !isQuestionOpen(content) && isExplained(content, 'election timeout');

  return {
    name,
    group: groupOf(node),
    condition,
    ...roleOf(node, overview, content),
    side: overview.sides.findIndex((side) => side.includes(name)),
    hidden: masksData && hiddenKey === undefined,
    values: showsOnlyLosses ? values.filter(({ kind }) => kind === 'lost') : values,
    // `listedKeys` is set if the overview has only some keys. That does not apply to pod counts (`part`).
    hasUnlistedKeys: overview.listedKeys !== undefined && node.values.length > 0 && node.part === undefined,
    pods: (node.pods ?? []).filter(isVisible),
    skew: formatSkew(node),
    protocolLines: [...internalLines, ...protocolLines, ...tokenLines],
    election: showsElection ? electionOf(node, overview) : {},
    metrics: metrics.map(([name, value, label = name]) => `${label} ${value}`),
    processes: programs,
    note,
  };
}

/**
 * After `partition a; promote b` on PostgreSQL, a still calls itself primary. If the question is about such a deposed
 * leader, its role would give the answer away, so it shows none.
 */
function roleOf(
  node: NodeOverview,
  overview: ClusterOverview,
  { hidden, complete = false }: StageContent,
): Pick<StageNode, 'role' | 'leadership'> {
  const isRunning = complete ? !isDown(node) : node.condition === 'up';
  const isAskedAbout = hidden?.has(node.name) === true;
  if (!isRunning || (isAskedAbout && isDeposedLeader(node, overview))) return { role: '', leadership: 'none' };
  if (!node.leads) return { role: node.role, leadership: 'none' };
  return { role: node.role, leadership: isBlockedLeader(node, overview) ? 'blocked' : 'leader' };
}

function groupOf({ auxiliary, part }: NodeOverview): StageNode['group'] {
  if (auxiliary === true) return 'auxiliary';
  return part === 'running' ? 'worker' : 'member';
}

/** Longer values are truncated. No terminal is wider than the limit of a complete model. */
const MAX_VALUE_WIDTH = 40;
const MAX_COMPLETE_VALUE_WIDTH = 1000;

export const formatStageValue = (entry: NodeOverview['values'][number]): string =>
  formatStoredValue(entry, MAX_VALUE_WIDTH) || 'empty';

function valuesOf(
  { name, values, unread = [], hints = [], lostValues = [], part }: NodeOverview,
  stale: StaleValues,
  content: StageContent,
): readonly StageValue[] {
  const { complete = false } = content;
  const convert = (entry: NodeOverview['values'][number], kind: StageValue['kind'], isStale = false): StageValue => ({
    key: entry.key,
    text: complete ? formatCompleteValue(entry) : formatStageValue(entry),
    versions: versionsOf(entry),
    kind,
    stale: isStale,
  });

  // `unread` values are on disk, but not yet visible to reads. The map keeps the last one of each key.
  const latestUnread = [...new Map(unread.map((entry) => [entry.key, entry])).values()];
  // A complete model lists what is stored. A lost mark on one replica would say something about the masked ones.
  const lost = complete ? [] : lostValues.filter(({ key }) => !isInQuestion(key, content));
  return [
    ...values.map((entry) => convert(entry, storedKindOf(part), stale.has(`${name} ${entry.key}`))),
    ...latestUnread.map((entry) => convert(entry, 'pending')),
    ...hints.map((entry) => convert(entry, 'hint')),
    ...lost.map((entry) => convert(entry, 'lost')),
  ];
}

/** On Kubernetes, a worker's values count its pods, and those of a control-plane node are the desired counts. */
function storedKindOf(part: NodeOverview['part']): StageValue['kind'] {
  if (part === 'running') return 'pods';
  return part === 'desired' ? 'desired' : 'stored';
}

const versionsOf = ({ value, siblings }: NodeOverview['values'][number]): readonly Value[] =>
  siblings === true && Array.isArray(value) ? value : [value];

/** Keeps the brackets of a collection, which tell it from a text with commas. */
const formatCompleteValue = (entry: NodeOverview['values'][number]): string =>
  versionsOf(entry)
    .map((version) => displayValue(version, MAX_COMPLETE_VALUE_WIDTH))
    .join(' | ');

function formatSkew({ clock }: NodeOverview): string {
  if (clock === undefined) return '';
  const { offsetUs, rate } = clock;
  const parts: string[] = [];
  if (offsetUs !== 0) parts.push(`${offsetUs > 0 ? '+' : '-'}${formatDuration(Math.abs(offsetUs))}`);
  if (rate !== 1) parts.push(`${rate}x`);
  return parts.join(' ');
}

export interface LinkState {
  /** Whether messages pass from the first node to the second. */
  readonly forward: boolean;
  readonly backward: boolean;
  readonly roundTripUs: number;
}

/** A node or a client. */
export type LinkEnd = Pick<StageNode, 'name' | 'side'>;

/** The state of the direct link between any two nodes. */
export function linkBetween(model: StageModel, a: LinkEnd, b: LinkEnd): LinkState {
  const joins = (ends: readonly string[]): boolean => ends.includes(a.name) && ends.includes(b.name);
  const cut = model.cutLinks.find(({ from, to }) => joins([from, to]));
  // `cutLinks` also lists a link between sides if it is blocked in only one direction, so a cut takes precedence.
  const canSend = ({ name }: LinkEnd): boolean =>
    cut === undefined ? a.side === b.side : cut.oneWay && cut.from !== name;
  const site = model.sites.find(({ nodes }) => joins(nodes));
  const { roundTripUs } = model.slowLinks.find(({ between }) => joins(between)) ?? site ?? model;
  return { forward: canSend(a), backward: canSend(b), roundTripUs };
}
