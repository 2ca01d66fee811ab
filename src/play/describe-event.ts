import { isClient, type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import {
  TRACE_AWAITS,
  TRACE_CAPTION,
  TRACE_FAULT,
  TRACE_FINISHED,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_REASON,
  TRACE_SENT,
  type Trace,
  type TracedFault,
  type TracedReason,
} from '../sim/trace.ts';
import { clause } from '../why/index.ts';
import { type Moment, RANKS } from './moment.ts';
import { condense, type Sentence } from './sentence.ts';

// Describes the event that has just run, for the recorder. The event's rows are those from `first` to the end of the
// trace. `first` is the handler's invocation or the fault, and the others are its effects:
//
//   TRACE_REQUEST   a receives `set x 1`
//   TRACE_REASON    a decision, as an explanation rule with its facts. A `TRACE_CAPTION` is one that only `play` shows.
//   TRACE_SENT      a sends the entry to b
//   TRACE_AWAITS    a has 1 of the 2 replies that it needs
//
// Requests, results and faults are always described, and so are the main decisions that are worth telling. An event
// with none of these may still be described as progress: it completed a quorum, or lost a message.
//
// A rule (sim/explanation-rules.ts) has an `effect`, such as `waited`, and may have a `prominence`, such as `major`.
// They give the event its rank, by which it is kept or left out later: `detail`, `progress`, `setback`, `decision` or
// `essential`, in rising order. A rule's `caption` is its wording here, or null if it is noise. `replaces` names the
// rules that add nothing beside it.
//
// A lower layer is one that the system is built on, such as the etcd in Kubernetes. Its decisions are told only if
// they are major or show a disruption.

/** What the trace says about one event. */
export interface EventDescription extends Pick<Moment, 'rank' | 'sentences' | 'request' | 'result'> {
  /** True if a sentence names the data that the node stored. */
  readonly namesChange?: boolean;
  /** The operations that the decisions are about. A handler may serve others than its message did. */
  readonly ops?: readonly OpId[];
  /** Says that the node began to wait for its slow disk. */
  readonly diskWait?: Sentence;
  /** The effect of the first decision. */
  readonly effect?: ExplanationRule['effect'] | undefined;
}

/** What is known about an event, apart from its rows in the trace. */
export interface EventContext {
  /** The name of the process, if it belongs to a lower layer. */
  readonly lowerLayer: string | undefined;
  /** True if the event is a message that a fault held up for long. */
  readonly isOverdue: boolean;
  /** The data that the event stored. */
  readonly findChange: () => readonly string[];
  /** The waits that have been described, by `waitKeyOf`. Describing an event adds its new ones. */
  readonly describedWaits: Set<string>;
  /** The rows of the unfinished major waits from before the command, by `waiterOf`. `recallWait` removes them. */
  readonly openWaits: Map<string, number>;
  /** A node with a higher id is new. */
  readonly lastNode: MachineId;
}

interface Decision {
  readonly rule: ExplanationRule;
  readonly op: OpId;
  readonly rank: number;
  readonly sentence: Sentence;
  readonly namesChange: boolean;
}

const RANK_BY_EFFECT: Readonly<Record<ExplanationRule['effect'], number>> = {
  elected: RANKS.decision,
  'stepped-down': RANKS.decision,
  detected: RANKS.decision,
  dropped: RANKS.decision,
  repaired: RANKS.decision,
  progressed: RANKS.decision,
  answered: RANKS.setback,
  refused: RANKS.setback,
  waited: RANKS.detail,
  stored: RANKS.detail,
  noted: RANKS.detail,
};

const RANK_BY_PROMINENCE = { major: RANKS.decision, background: RANKS.decision, minor: RANKS.detail } as const;

/** A caption has room for this many kinds of decision. */
const MAX_RULES = 2;
/** A rule may be recorded several times with different facts, so there can be more sentences than rules. */
const MAX_DECISION_SENTENCES = MAX_RULES + 1;

const DESCRIBED_KINDS = new Set([
  TRACE_INVOKED,
  TRACE_FINISHED,
  TRACE_FAULT,
  TRACE_CAPTION,
  TRACE_REASON,
  TRACE_AWAITS,
  TRACE_LOST,
]);

/** A quick test that `describeEvent` would find nothing, as it does for most events. */
export function isRoutine(trace: Trace, first: number): boolean {
  for (let row = first; row <= trace.length; row++) if (DESCRIBED_KINDS.has(trace.kind(row))) return false;
  return true;
}

/** Describes the trace rows from `first` on, or returns undefined if they are routine. */
export function describeEvent(trace: Trace, first: number, context: EventContext): EventDescription | undefined {
  const essential = describeEssentials(trace, first, context);
  const { decisions, recalled } = collectDecisions(trace, first, context);
  const main = selectDecisions(decisions);
  if (main.length === 0) return essential ?? describeProgress(trace, first, context);

  return {
    rank: Math.max(...main.map(({ rank }) => rank)),
    // If the event is essential, this replaces the rank.
    ...essential,
    sentences: [
      ...(essential?.sentences ?? []),
      ...recalled.slice(0, 1),
      ...condense(main.map(({ sentence }) => sentence)).slice(0, MAX_DECISION_SENTENCES),
    ],
    namesChange: main.some(({ namesChange }) => namesChange),
    effect: main[0]?.rule.effect,
    // Dropping a write, as in a rollback, is no service to that write's operation.
    ops: main.filter(({ rule }) => rule.effect !== 'dropped').map(({ op }) => op),
  };
}

/** Describes the requests, results and faults, which are always shown. */
function describeEssentials(trace: Trace, first: number, context: EventContext): EventDescription | undefined {
  const empty: EventDescription = { rank: RANKS.essential, sentences: [] };
  let found: EventDescription | undefined;
  for (let row = first; row <= trace.length; row++) {
    const kind = trace.kind(row);
    const before = found ?? empty;
    if (kind === TRACE_INVOKED) found = { ...empty, request: trace.op(row) };
    if (kind === TRACE_FINISHED) found = { ...before, result: trace.op(row) };
    if (kind === TRACE_FAULT)
      found = { ...before, sentences: [...before.sentences, describeFault(trace.fault(row), context)] };
  }
  return found;
}

/** The decisions that no other rule of the event replaces, and the earlier waits that they end. */
function collectDecisions(
  trace: Trace,
  first: number,
  context: EventContext,
): { readonly decisions: readonly Decision[]; readonly recalled: readonly Sentence[] } {
  const decisions: Decision[] = [];
  const replaced: string[] = [];
  const recalled: Sentence[] = [];
  for (let row = first; row <= trace.length; row++) {
    const kind = trace.kind(row);
    if (kind !== TRACE_CAPTION && kind !== TRACE_REASON) continue;

    // A caption-only decision is taken to be about the operation of the handler's own message.
    const op = trace.op(kind === TRACE_CAPTION ? first : row);
    const reason = trace.because(row);
    const decision = isWorthTelling(trace, row, op, context) ? describeDecision(reason, op, context) : undefined;
    if (decision !== undefined) decisions.push(decision);

    // A caption-only rule replaces others only if it is told itself.
    const { replaces = [], isCaptionOnly } = reason.rule;
    if (decision !== undefined || !isCaptionOnly) replaced.push(...replaces);
    recalled.push(...recallWait(trace, row, context));
  }
  return { decisions: decisions.filter(({ rule }) => !replaced.includes(rule.id)), recalled };
}

/** Describes how an operation's quorum grows, or that one of its messages was lost. */
function describeProgress(trace: Trace, first: number, { lowerLayer }: EventContext): EventDescription | undefined {
  if (lowerLayer !== undefined) return undefined;
  let progress: EventDescription | undefined;
  for (let row = first; row <= trace.length; row++) {
    if (trace.op(row) === NO_OP) continue;
    const kind = trace.kind(row);
    if (kind === TRACE_AWAITS) progress = describeQuorum(trace, row) ?? progress;
    if (kind === TRACE_LOST) progress = { rank: RANKS.setback, sentences: progress?.sentences ?? [] };
  }
  return progress;
}

/** Decides whether the decision in `row` gets a sentence. If it is a new wait, this adds it to `describedWaits`. */
function isWorthTelling(
  trace: Trace,
  row: number,
  op: OpId,
  { lowerLayer, isOverdue, describedWaits }: EventContext,
): boolean {
  const { rule, facts } = trace.because(row);
  const { caption, effect, prominence, isCaptionOnly } = rule;
  if (caption === null) return false;

  // An overdue vote would read as a new election, and an overdue refusal as news about its sender.
  // If the vote does count, the winner's caption names the voter.
  const isVote = 'candidate' in facts;
  if (isOverdue && (isVote || (effect === 'refused' && op === NO_OP))) return false;

  // Components also answer and wait for each other, which concerns no client. A caption-only rule was written for
  // `play`, so it is exempt from this test and from the one for repeated waits.
  const isInternalRequest = op === NO_OP && (effect === 'answered' || effect === 'waited');
  if (isInternalRequest && !isCaptionOnly) return false;
  if (lowerLayer !== undefined) return prominence === 'major' || isDisruption(effect, op);
  if (effect !== 'waited' || isCaptionOnly) return true;

  // Handlers record a wait whenever they check it, so only its first record is told.
  const wait = waitKeyOf(trace, row);
  const isNew = !describedWaits.has(wait);
  describedWaits.add(wait);
  return isNew;
}

/** Identifies an operation at a node. With the rule that it waits under, that identifies a wait. */
const waiterOf = (trace: Trace, row: number): string => `${trace.op(row)} ${trace.machine(row)}`;
const waitKeyOf = (trace: Trace, row: number): string => `${waiterOf(trace, row)} ${trace.because(row).rule.id}`;

/**
 * The initial `describedWaits` and `openWaits`, from the trace before the played command. A major wait is open until
 * its node decides something else for the operation.
 */
export function findWaits(trace: Trace): { readonly begun: Set<string>; readonly open: Map<string, number> } {
  const begun = new Set<string>();
  const open = new Map<string, number>();
  for (let row = 1; row <= trace.length; row++) {
    if (trace.kind(row) !== TRACE_REASON || trace.op(row) === NO_OP) continue;
    const { effect, prominence } = trace.because(row).rule;
    if (effect === 'waited') begun.add(waitKeyOf(trace, row));
    if (effect === 'waited' && prominence === 'major') open.set(waiterOf(trace, row), row);
    else open.delete(waiterOf(trace, row));
  }
  return { begun, open };
}

/** If the decision in `row` ends a wait from before the command, says what that was for: "earlier, a waited for …". */
function recallWait(trace: Trace, row: number, { openWaits }: EventContext): readonly Sentence[] {
  const wait = openWaits.get(waiterOf(trace, row));
  if (wait === undefined || trace.because(row).rule.effect === 'waited') return [];
  openWaits.delete(waiterOf(trace, row));
  const { rule, facts } = trace.because(wait);
  return [{ template: rule.caption ?? rule.template, facts, rule, opening: clause('earlier'), isRecalled: true }];
}

/** The node whose trial, such as a pre-vote, the handler in `row` answers. */
export function findTrialAnswered(trace: Trace, row: number): MachineId | undefined {
  const message = trace.cause(row);
  if (trace.kind(message) !== TRACE_SENT) return undefined;

  // Search the effects of the handler that sent the message. They follow it, up to the next handler's invocation.
  const sender = trace.cause(message);
  for (let effect = sender + 1; effect <= trace.length; effect++) {
    // The kinds of invocation are numbered below `TRACE_SENT`. A row with an older cause is another handler's effect.
    const isInvocation = trace.kind(effect) < TRACE_SENT;
    if (isInvocation || trace.cause(effect) < sender) break;
    if (trace.kind(effect) === TRACE_REASON && trace.because(effect).rule.isTrial) return trace.machine(effect);
  }
  return undefined;
}

/** A lower layer is shown when it changes its leader or turns down a client's request. */
const isDisruption = (effect: ExplanationRule['effect'], op: OpId): boolean =>
  ['detected', 'stepped-down', 'elected'].includes(effect) ||
  (op !== NO_OP && (effect === 'refused' || effect === 'dropped'));

/** Words a decision. Undefined if its rule is caption-only and needs stored data, but the event stored none. */
function describeDecision({ rule, facts }: TracedReason, op: OpId, context: EventContext): Decision | undefined {
  // In a caption, `{change}` stands for the data that the event stored. Without any, the rule's template is used.
  const caption = rule.caption ?? rule.template;
  const change = caption.includes('{change}') ? context.findChange() : undefined;
  const lacksChange = change?.length === 0;
  if (lacksChange && rule.isCaptionOnly) return undefined;
  const template = lacksChange ? rule.template : caption.replace('{change}', '{change:item}');
  let sentence: Sentence = { template, facts: change === undefined ? facts : { ...facts, change }, rule, op };

  // A caption that begins with words names its own subject, such as a store or a kubelet. Others get "in etcd".
  const { lowerLayer: layer } = context;
  if (layer !== undefined && template.startsWith('{'))
    sentence = { ...sentence, opening: clause('in {layer}', { layer }) };

  return { rule, op, rank: rankOfDecision(rule, op), sentence, namesChange: change !== undefined && !lacksChange };
}

function rankOfDecision({ prominence, effect }: ExplanationRule, op: OpId): number {
  if (prominence !== undefined) return RANK_BY_PROMINENCE[prominence];
  // A decision for a client's operation is more than a detail.
  return op === NO_OP ? RANK_BY_EFFECT[effect] : Math.max(RANK_BY_EFFECT[effect], RANKS.setback);
}

/** The decisions of the highest-ranking rules, in their original order. */
function selectDecisions(decisions: readonly Decision[]): readonly Decision[] {
  const ranked = decisions.toSorted((a, b) => b.rank - a.rank);
  const ids = [...new Set(ranked.map(({ rule }) => rule.id))].slice(0, MAX_RULES);
  return decisions.filter(({ rule }) => ids.includes(rule.id));
}

/** Of a wait, only the moment at which it reaches a quorum is of interest. */
function describeQuorum(trace: Trace, row: number): EventDescription | undefined {
  const { need, have } = trace.need(row);
  if (need < 2 || have.length !== need) return undefined;
  const self = trace.machine(row);
  const own = have.includes(self) ? ', counting its own' : '';
  const facts = { self, others: have.filter((node) => node !== self), need };
  const sentence = clause(
    `{self:node} received replies from {others:nodes}, which made the {need} that it needed${own}`,
    facts,
  );
  return { rank: RANKS.progress, sentences: [sentence] };
}

function describeFault(
  { command, what, nodes, process, amount, rules, isExit }: TracedFault,
  { lastNode }: EventContext,
): Sentence {
  const subject = process === undefined ? '{nodes:each}' : 'the {process} {nodes?process|processes} on {nodes:each}';
  const ofNodes = (predicate: string): Sentence => clause(`${subject} ${predicate}`, { nodes, process: process ?? '' });
  const ofCommand = (predicate: string): Sentence => clause(`{command:quote} ${predicate}`, { command, nodes });
  const sentences: Record<TracedFault['what'], Sentence> = {
    crash: ofNodes(isExit === true ? 'exited' : 'crashed'),
    'power loss': ofNodes('lost power'),
    wipe: ofNodes('went down and lost everything on disk'),
    'refused start': ofNodes('tried to start'),
    restart: ofNodes(nodes.some((node) => node > lastNode && !isClient(node)) ? 'started' : 'restarted'),
    pause: ofNodes('paused'),
    resume: ofNodes('resumed'),
    network: ofCommand(rules?.length === 0 ? 'restored every link' : 'changed the network'),
    slow: ofCommand(amount === 0 ? 'restored the speed of {nodes:each}' : 'slowed {nodes:each} down'),
    'slow disk': ofCommand(`${amount === 0 ? 'restored' : 'slowed'} the {nodes?disk|disks} of {nodes:each}`),
    skew: ofCommand('set the {nodes?clock|clocks} of {nodes:each}'),
    drift: ofCommand('set the clock rate of {nodes:each}'),
    config: ofCommand('changed the configuration'),
  };
  return sentences[what];
}
