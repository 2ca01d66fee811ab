import type { MachineId } from '../core/ids.ts';

// A system explains itself with rules. A rule is the wording of one decision that a handler can make, and its facts are
// the values for the placeholders. For example, a system could declare
//
//   const rules = defineRules({ voted: { effect: 'noted', template: '{node:node} voted in term {term}' } });
//
// and a handler call `effects.because?.(rules.voted, { node: env.self, term: 2 })`. That adds a row to the trace, which
// three commands read. `why` may use it to explain an operation ("b voted in term 2"), `diagram` may draw it, and
// `play`, which replays a command step by step, may make it a caption. Only `effect` and `template` are required. The
// other fields adjust how these commands treat the rule.

/**
 * Explains one protocol decision. `template` is a sentence with placeholders such as `{x}`,
 * `{x:node}` and `{x:time}`; src/why/text/template.ts lists them. A text may say only what its node
 * did or knew: whether the write survived elsewhere is for `why` to find out. Every rule must appear
 * in at least one transcript.
 */
export interface ExplanationRule {
  readonly id: string;
  readonly template: string;
  /**
   * A simpler wording of the explanation, as a clause without a full stop. The `why` command shows
   * it first.
   */
  readonly summary?: string;
  /**
   * Replaces `template` in the captions of `play`. Null if the decision is only noise there.
   * `{change}` stands for the data that the handler stored, such as "x = 2". If there is none,
   * `template` is used, and a caption-only rule is left out.
   */
  readonly caption?: string | null;
  /**
   * How readily `play` keeps the caption when it shortens a replay.
   *
   * - `major`: kept if there is room.
   * - `minor`: kept only if the decision led to a change.
   * - `background`: major in the replay of a wait, and left out in that of a read or write.
   */
  readonly prominence?: 'major' | 'minor' | 'background';
  /**
   * The ids of rules whose captions add nothing when the same handler records this one, and are left out. Two values of
   * `effect` reach further. In the replay of a read or write, an `elected` rule replaces those captions throughout. In
   * the summary of a wait, a `progressed` rule replaces their earlier records.
   */
  readonly replaces?: readonly string[];
  /**
   * Set if the node only asks whether an attempt would succeed, as in a Raft pre-vote. `play` narrates the answers only
   * if no attempt follows.
   */
  readonly isTrial?: true;
  /** For a `dropped` rule that does not resolve a conflict: the topic of a replay in which it is the main event. */
  readonly playTopic?: 'expiry' | 'tombstone removal' | 'lost data' | 'failure detection';
  /** Whether `diagram` shows the rule. By default, that depends on `effect`. */
  readonly isDrawn?: boolean;
  /** Set if only `play` shows the rule. */
  readonly isCaptionOnly?: true;
  /** Replaces `summary` if the operation never received a response. */
  readonly unansweredSummary?: string;
  /** Replaces `unansweredSummary` if the client gave up on a write that needed only more time. */
  readonly earlySummary?: string;
  /**
   * Replaces `summary` if the decision answered a read that was stale, or acknowledged a write that a read then missed.
   */
  readonly staleSummary?: string;
  /** Replaces `summary` when the decision explains a later operation. See `decides`. */
  readonly decisionSummary?: string;
  /**
   * The decision's effect, which determines what `why` emphasises. `repaired` copies data to a
   * replica; `progressed` is a stage of other background work, such as a rollout or an eviction.
   */
  readonly effect:
    | 'refused'
    | 'waited'
    | 'answered'
    | 'elected'
    | 'stepped-down'
    | 'stored'
    | 'dropped'
    | 'repaired'
    | 'progressed'
    | 'detected'
    | 'noted';
  /** The name of the fact that lists the nodes which, according to the text, have stored the write. */
  readonly holders?: string;
  /** If the decision copies data other than by ordinary replication, the name of the mechanism: `read repair`. */
  readonly route?: string;
  /**
   * For a refusal whose text cites no command: the name of the fact that holds the earlier request whose failure led to
   * it, such as the statement that aborted a PostgreSQL transaction.
   */
  readonly earlierRequest?: string;
  /** Set if the decision removes or ignores a tombstone, which lets a deleted value return. */
  readonly purgesTombstone?: true;
  /** Set if an operation succeeded without the replicas that were asked for. */
  readonly weakensAcknowledgement?: true;
  /** Set if the decision kept a node that might lack writes from deciding an election. */
  readonly protectsWrites?: true;
  /** Set if the rule that answered the operation makes no sense without this one, so that `why` states this first. */
  readonly comesFirst?: true;
  /** Set if `unansweredSummary` does not say what the operation lacked, so that `why` states it after the cause. */
  readonly comesLast?: true;
  /** Set if the decision can determine the results of later operations. */
  readonly decides?: DecisionScope;
}

/** What a client saw. `unavailable` covers failed, indeterminate and pending operations. */
export type Symptom = 'unavailable' | 'stale' | 'lost' | 'slow' | 'ok';

/**
 * Selects the operations whose explanation includes a decision, such as a failed election. Three
 * optional facts refine it: `key` limits it to operations on that key, `unreachable` lists the nodes
 * whose faults caused it, and `causedBy` is the number of another command that caused it.
 */
export interface DecisionScope {
  /** A decision holds until the next decision on the same topic. */
  readonly topic: string;
  /** Omitted for a decision that only ends the previous one. */
  readonly explains?: readonly Symptom[];
  /** Tracks the topic per node, for the operations in which that node took part. */
  readonly local?: true;
  /** The name of a fact. Limits the decision to operations that recorded the same value for it. */
  readonly sharedFact?: string;
}

/**
 * The value of a placeholder in an explanation template. Facts with these names have a meaning of their own:
 *
 * - `op`: the write that a `dropped` rule concerns, if that is not the operation being served.
 * - `replaces`: the writes that the operation's client had seen and has now overwritten.
 * - `level`, `replicas`: with an answer, its consistency level, and the key's replicas at that time.
 * - `dc`: with an answer, the only data centre whose replicas counted.
 * - `timedWrite`: the write whose TTL the node compared with its wall clock.
 * - `graceUs`: with a detection, how long the `unreachable` node may be down before the text is outdated.
 */
export type RuleFact = string | number | readonly number[];
export type RuleFacts = Readonly<Record<string, RuleFact>>;

/** Builds a typed table of explanation rules, using each key as the rule's id. */
export function defineRules<K extends string>(
  rules: Record<K, Omit<ExplanationRule, 'id'>>,
): Readonly<Record<K, ExplanationRule>> {
  const out = {} as Record<K, ExplanationRule>;
  for (const id of Object.keys(rules) as K[]) out[id] = { id, ...rules[id] };
  return out;
}

/** A rule for a step that `play` narrates, but that would only lengthen `why` and `diagram`. */
export const captionOnly = (
  template: string,
  effect: ExplanationRule['effect'] = 'stored',
): Omit<ExplanationRule, 'id'> => ({
  template,
  effect,
  isCaptionOnly: true,
});

/** The responses that an operation is waiting for. It is recorded again whenever it changes. */
export interface WaitCondition {
  /** The number of responses required. */
  readonly need: number;
  /** The nodes that were asked, including the requester if its own response counts. */
  readonly of: readonly MachineId[];
  /** The nodes that have responded. */
  readonly have: readonly MachineId[];
  /**
   * A noun phrase for the awaited response, such as `acknowledgement of the write`. It may use
   * placeholders from `facts`.
   */
  readonly what: string;
  /**
   * Whether the operation cannot succeed without a majority of the key's replicas. By default, that is so
   * if `need` is their majority.
   */
  readonly isMajority?: boolean;
  /** Set if the responses are the votes that would elect a leader. The operation did not ask for them itself. */
  readonly isElection?: true;
  readonly facts?: RuleFacts;
}
