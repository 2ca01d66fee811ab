import type { OpId } from '../core/ids.ts';
import type { Json } from '../core/json-value-type.ts';
import type { ReplicatedLog } from '../core/replicated-log.ts';
import type { ResultTable, Value } from '../sim/process.ts';
import type { ResultRow } from './json-types.ts';

// The data that views display: command results, cluster state and checker verdicts. It contains no
// layout.

/** The fields of a JSON row that a record lacks or holds in another form. */
type ConvertedField =
  | 'at'
  | 'took'
  | 'value'
  | 'latest'
  | 'nodes'
  | 'file'
  | 'f'
  | 'stats'
  | 'comparison'
  | 'note'
  | 'cluster'
  | 'steps'
  | 'explanation';

/**
 * The result of one command, and the source of one JSON Lines row (see chapters/reference/cli.md).
 * Fields that do not apply are absent. Times are virtual microseconds, which the JSON output
 * converts to milliseconds. An operation's record is created when it completes.
 *
 * The basic fields, such as `n`, `command`, `kind`, `outcome`, `client`, `node`, `key`, `stale` and `error`, are those
 * of `ResultRow` in json-types.ts.
 */
export interface ResultRecord extends Omit<ResultRow, ConvertedField> {
  readonly atUs: number;
  readonly tookUs: number;
  readonly value?: Value;
  /** Replaces `value` if the response is tabular. */
  readonly table?: ResultTable;
  /** True if `value` is from the response, not the request. Used only in text output. */
  readonly answered?: true;
  /** The latest acknowledged value, or `null` if no write had been acknowledged. */
  readonly latest?: Value;
  /** The staleness measured by a `t-staleness` check. Used only in text output. */
  readonly stalenessUs?: number;
  /**
   * The verdicts of all applicable consistency models, for the JSON output of `check` without
   * arguments. Text output shows only `models`.
   */
  readonly allModels?: ResultRecord['models'];
  readonly nodes?: Readonly<Record<string, Json>>;
  /** True if the request reached the node and the error came from there. Not printed. */
  readonly served?: true;
  /** True if `note` appears only in JSON. */
  readonly hidesNote?: true;
  /** Follows `note` in text output, but is not in the JSON: `direct connection to a secondary`. */
  readonly remark?: string;
  /**
   * The operation's name in the history, if it differs from the verb: `append` to a set is `add`.
   */
  readonly f?: 'add';
  /** Outcomes and latencies by operation, level, node and client. */
  readonly stats?: readonly OperationStats[];
  /** For `compare`, the results of the same commands on several systems. */
  readonly comparison?: readonly CommandComparison[];
  /** The fencing token that the operation obtained. */
  readonly fencingToken?: number;
  /** The number that an increment left, if the reply says so. */
  readonly sum?: number;
  /** How many replicas acknowledged the write, if the reply says so. */
  readonly acks?: number;
  /** As in `Outcome`. Used only by `compare`. */
  readonly shortfall?: string;
  /** True if `compare` has withdrawn the verdict, because the system rejected an earlier command. */
  readonly isUnjudged?: true;
  /** The client library's annotation of the outcome, such as `offset 3` or `fence 1`. */
  readonly note?: string;
  /** The client's own node, if it was down and the client used another. */
  readonly failedOverFrom?: string;
  /**
   * For a stale read, the time from the latest write's acknowledgement to the read's return. Used
   * only in text output.
   */
  readonly staleAgoUs?: number;
  /** True if `value` lists concurrent siblings. Used only in text output. */
  readonly siblings?: true;
  /** The elections, failovers and evictions during a wait. Used only in text output. */
  readonly milestones?: readonly string[];
  /** For a `settle` that gave up, what it was still waiting for. Used only in text output. */
  readonly pendingWork?: string;
  /** True if the client library refused to send the request. Not printed. */
  readonly notSent?: true;
  /** For `expect`, what it examined. Not printed. */
  readonly evidence?: Evidence;
  /** The result of `show`. */
  readonly overview?: ClusterOverview;
  /** The result of `why`. */
  readonly explanation?: ExplanationRecord;
  /** The result of `play`. */
  readonly play?: Play;
}

/** The fields of the same names in `AssertionResult`, from which an exercise words its feedback. */
export interface Evidence {
  readonly op: number | undefined;
  readonly record: ResultRecord | undefined;
  readonly finding: string | undefined;
}

/** One command, presented as steps. Every front end draws the same list. */
export interface Play {
  /** The command's number and text. */
  readonly n: number;
  readonly command: string;
  /** Names the main event of a command that only let time pass. */
  readonly title?: string;
  /** The kind of that event, which does not give its outcome away. */
  readonly topic?: string;
  /** The cluster before the first step. */
  readonly before: ClusterOverview;
  /** At least one step. The last has the cluster as the command, or its operation, left it: in `replayed`, if set. */
  readonly steps: readonly PlayStep[];
}

export interface PlayStep {
  readonly atUs: number;
  /** True if the step sums up the replay. It is no event, so its time is not shown. */
  readonly isConclusion?: boolean;
  /** Full sentences in plain text. Backticks enclose commands. */
  readonly caption: string;
  /** The messages that the caption tells of, or that led to the step, in the order in which they were sent. */
  readonly messages: readonly PlayMessage[];
  /** The cluster to draw: usually the one after this step. */
  readonly cluster: ClusterOverview;
  /**
   * A closing caption may tell of later commands, such as a crash that lost the played write. `cluster` is then the
   * present cluster, to match the caption, and this is the one at the end of the replay, which the JSON reports.
   */
  readonly replayed?: ClusterOverview;
}

export interface KeyedValue {
  readonly key: string;
  readonly value: Value;
}

/** `from` and `to` are different nodes or clients. */
export interface PlayMessage {
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** The values, or elements of collections, that the message carries. Not printed. */
  readonly values?: readonly KeyedValue[];
  /** Set if the message never arrived: the link dropped it, or its receiver was down. */
  readonly lostAt?: 'link' | 'receiver';
}

/** The explanation of command `n`, as plain text. */
export interface ExplanationRecord extends VerifiedSuggestions {
  readonly n: number;
  readonly summary: string;
  readonly causes: readonly CauseRecord[];
  /** For a read or a failed `cas`: the writes that it saw and their rivals, each with what the nodes had of it. */
  readonly history: readonly CauseRecord[];
  /** True if the explanation is based on an incomplete trace. */
  readonly gaps: boolean;
}

export interface CauseRecord {
  readonly text: string;
  readonly children: readonly CauseRecord[];
}

/** What would change an outcome now, and what would have prevented it. */
export interface VerifiedSuggestions {
  readonly remedies: readonly SuggestionRecord[];
  readonly preventions: readonly SuggestionRecord[];
}

export type SuggestionRecord = readonly [command: string, caveat: string | undefined];

/**
 * Outcome counts for one group of operations, and the latencies of the successful ones in virtual
 * microseconds.
 */
export interface OperationStats {
  readonly kind: string;
  readonly level: string | undefined;
  readonly node: string | undefined;
  readonly client: string | undefined;
  readonly ok: number;
  readonly fail: number;
  readonly unknown: number;
  readonly stale: number;
  readonly medianUs: number | undefined;
  /** Undefined with fewer than 100 successful operations, when it would just equal the maximum. */
  readonly p99Us: number | undefined;
  readonly slowestUs: number | undefined;
}

/** The results of one command on several systems. */
export interface CommandComparison {
  readonly command: string;
  readonly differs: boolean;
  readonly results: readonly { readonly system: string; readonly row: ResultRecord }[];
}

/** A snapshot of the cluster for the map, the status line and verdicts. */
export interface ClusterOverview {
  readonly system: string;
  readonly seed: number;
  readonly nowUs: number;
  readonly client: string;
  /** Options that were given to `use` and to `config`, with their canonical names. */
  readonly settings: Readonly<Record<string, string>>;
  readonly nodes: readonly NodeOverview[];
  readonly clients: readonly ClientOverview[];
  /**
   * Operations blocked until a later command, such as a commit whose standby is down or a request
   * for a held lock.
   */
  readonly waits: readonly WaitOverview[];
  /**
   * The network's connected components in node order, given partitions and two-way link cuts. A
   * healthy network has one.
   */
  readonly sides: readonly (readonly string[])[];
  /** The number and text of the command that caused the partition. */
  readonly partitionCause?: { readonly command: number; readonly text: string };
  /** The round-trip time between two nodes, unless they share a site or are in `slowLinks`. */
  readonly roundTripUs: number;
  /** The groups of nodes that are close to each other. Empty if all links are alike. */
  readonly sites: readonly { readonly nodes: readonly string[]; readonly roundTripUs: number }[];
  readonly slowLinks: readonly { readonly between: readonly [string, string]; readonly roundTripUs: number }[];
  /**
   * The active network and node faults other than `partitionCause`, such as `cut a -> b` or
   * `slow c 500ms`, with their command numbers.
   */
  readonly otherFaults: readonly {
    readonly command: number;
    readonly text: string;
    /** True for a partition or a cut, whose effect is in `sides` and `cutLinks`. */
    readonly blocksLinks?: boolean;
    /** True for a skew or drift, whose effect is in a node's `clock`. */
    readonly isClock?: boolean;
    /** For a delay, whose effect is in `slowLinks`: the ends of the link. */
    readonly slowsLink?: readonly string[];
    /** If some of the fault's links have been healed: the others, such as `b–c`. */
    readonly remainingLinks?: readonly string[];
  }[];
  /** Blocked links that `sides` does not imply: those within a side, and all one-way cuts. */
  readonly cutLinks?: readonly CutLink[];
  /** If set, the nodes may store other keys, which they do not list. */
  readonly listedKeys?: ReadonlySet<string>;
  /** The stored values that an acknowledged write has replaced. A read of one would be stale. */
  readonly staleValues?: readonly { readonly node: string; readonly key: string }[];
  /** The recent acknowledged writes, except those that a later write has replaced before they were lost. */
  readonly writes?: readonly WriteOverview[];
}

export interface WaitOverview {
  readonly op: OpId;
  readonly client: string;
  readonly what: string;
  readonly sinceUs: number;
  /** The client that holds the lock which the operation is waiting for. */
  readonly holder?: string;
  /** True if the operation is no longer waiting for its lock, and continues when time passes. */
  readonly isUnblocked?: boolean;
}

export interface WriteOverview {
  /** The number of the write's command. */
  readonly n: number;
  readonly isLost: boolean;
  /** The nodes that have this very write, not just an equal value. They need not be running. */
  readonly holders: readonly string[];
}

export interface ClientOverview {
  readonly name: string;
  /** The node that the client calls by default. */
  readonly home: string;
  readonly isPaused?: boolean;
  /** The locks that the client obtained and has not released, oldest first. They may have expired. */
  readonly locks?: readonly { readonly key: string; readonly token: number }[];
}

/** A link that drops messages from `from` to `to` and, unless it is `oneWay`, also back. */
export interface CutLink {
  readonly from: string;
  readonly to: string;
  readonly oneWay: boolean;
}

export interface NodeOverview {
  readonly name: string;
  readonly condition: 'up' | 'crashed' | 'powered off' | 'wiped' | 'removed' | 'paused';
  readonly role: string;
  readonly leads: boolean;
  /** The term or epoch in which the node is leader. */
  readonly term?: number | undefined;
  /**
   * A leader commits once `need` of the nodes in `of` have acknowledged, as with PostgreSQL's synchronous standbys. If
   * absent, it needs the latest term, and a majority if the system has voters.
   */
  readonly commitQuorum?: { readonly need: number; readonly of: readonly string[] };
  readonly metrics: readonly (readonly [name: string, value: string, label?: string])[];
  /** The node's stored values. `siblings` is true if a key has unresolved concurrent values. */
  readonly values: readonly {
    readonly key: string;
    readonly value: Value;
    readonly version?: string;
    readonly siblings?: boolean;
    readonly fencingToken?: number;
  }[];
  /** Values that are on the node's disk but not yet visible to reads: `pending` in pictures, `unapplied` in JSON. */
  readonly unread?: NodeOverview['values'];
  /** Values that a fallback node holds for an unreachable replica. */
  readonly hints?: NodeOverview['values'];
  /** Present if the node's clock is skewed or drifts. */
  readonly clock?: { readonly offsetUs: number; readonly rate: number };
  /**
   * On Kubernetes, the part of the cluster that the node is in: `desired` for the control plane, whose `values` are the
   * desired pod counts, or `running` for a worker.
   */
  readonly part?: string;
  /** A one-word status for each process, if the machine runs several. */
  readonly programs?: readonly (readonly [name: string, state: string])[];
  /** The protocol state that `play` shows under the role, such as `1 hint for c`. */
  readonly protocolLines?: readonly string[];
  /** Lines with internal numbers, such as `term 3`, and the glossary term that explains them. */
  readonly internals?: { readonly topic: string; readonly lines: readonly string[] };
  readonly election?: Election;
  /** The node's replica of the log, and the glossary term that explains it. */
  readonly log?: ReplicatedLog | undefined;
  readonly logTopic?: string | undefined;
  /** The pods on a worker. `values` counts those that have started. */
  readonly pods?: readonly Pod[];
  /** True if the node counts towards the cluster's majority. */
  readonly votes?: true;
  readonly note?: string;
  /** True for an auxiliary machine, which is not a member of the cluster. */
  readonly auxiliary?: true;
  /** True for an auxiliary node to which nothing has been written, so that pictures may leave it out. */
  readonly isUnused?: boolean;
  /** The values, elements and increments that the node stored, and that the cluster has lost. A key may have several. */
  readonly lostValues?: NodeOverview['values'];
  /** In a step of `play`, the node's earlier log, and the position from which it has discarded that. */
  readonly lostEntries?: { readonly log: ReplicatedLog; readonly from: number } | undefined;
}

export interface Election {
  /** The time until the node starts an election, and the whole timeout. */
  readonly timer?: { readonly leftUs: number; readonly timeoutUs: number } | undefined;
  /** A candidate's votes, including its own. A trial is a pre-vote. */
  readonly votes?: { readonly granted: number; readonly needed: number; readonly isTrial: boolean } | undefined;
}

export interface Pod {
  readonly name: string;
  /** The name of the pod's workload. */
  readonly key: string;
  readonly status: 'starting' | 'running' | 'terminating';
}

/** True if the node has crashed, lost its power or disk, or been removed. */
export function isDown({ condition }: Pick<NodeOverview, 'condition'>): boolean {
  return condition !== 'up' && condition !== 'paused';
}

/** True if there is no partition, no node is down, and all nodes store the same values. */
export function isConverged({ nodes, sides }: ClusterOverview): boolean {
  const stored = nodes
    .filter(({ auxiliary }) => auxiliary !== true)
    .map(({ values }) => JSON.stringify(values.map(({ key, value }) => [key, value])));
  return sides.length === 1 && !nodes.some(isDown) && new Set(stored).size === 1;
}
