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
  /** The waits that earlier events have described. Handlers record a wait whenever they check it. */
  readonly describedWaits: Set<string>;
  /** The rows of the major waits from before the command that have not ended, by operation and node. */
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
    ...essential,
    sentences: [
      ...(essential?.sentences ?? []),
      ...recalled.slice(0, 1),
      ...condense(main.map(({ sentence }) => sentence)).slice(0, MAX_RULES + 1),
    ],
    namesChange: main.some(({ namesChange }) => namesChange),
    effect: main[0]?.rule.effect,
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

    const op = trace.op(kind === TRACE_CAPTION ? first : row);
    const reason = trace.because(row);
    const decision = isWorthTelling(trace, row, op, context) ? describeDecision(reason, op, context) : undefined;
    if (decision !== undefined) decisions.push(decision);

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

function isWorthTelling(
  trace: Trace,
  row: number,
  op: OpId,
  { lowerLayer, isOverdue, describedWaits }: EventContext,
): boolean {
  const { rule, facts } = trace.because(row);
  const { caption, effect, prominence, isCaptionOnly } = rule;
  // An overdue vote would read as a new election, and an overdue refusal as news about its sender.
  // If the vote does count, the winner's caption names the voter.
  const isObsolete = isOverdue && ('candidate' in facts || (effect === 'refused' && op === NO_OP));
  if (caption === null || isObsolete) return false;
  // Components also serve each other's requests.
  const isChore = op === NO_OP && (effect === 'answered' || effect === 'waited');
  if (isChore && !isCaptionOnly) return false;
  if (lowerLayer !== undefined) return prominence === 'major' || isDisruption(effect, op);
  if (effect !== 'waited' || isCaptionOnly) return true;
  const wait = waitKeyOf(trace, row);
  const isNew = !describedWaits.has(wait);
  describedWaits.add(wait);
  return isNew;
}

const waiterOf = (trace: Trace, row: number): string => `${trace.op(row)} ${trace.machine(row)}`;
const waitKeyOf = (trace: Trace, row: number): string => `${waiterOf(trace, row)} ${trace.because(row).rule.id}`;

/** The waits that have begun in a trace. One is open until its node decides something else for the operation. */
export function findWaits(trace: Trace): { readonly begun: Set<string>; readonly open: Map<string, number> } {
  const [begun, open] = [new Set<string>(), new Map<string, number>()];
  for (let row = 1; row <= trace.length; row++) {
    if (trace.kind(row) !== TRACE_REASON || trace.op(row) === NO_OP) continue;
    const { effect, prominence } = trace.because(row).rule;
    if (effect === 'waited') begun.add(waitKeyOf(trace, row));
    if (effect === 'waited' && prominence === 'major') open.set(waiterOf(trace, row), row);
    else open.delete(waiterOf(trace, row));
  }
  return { begun, open };
}

/** Recalls the wait from before the command that the decision in `row` ends. */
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
  const sender = trace.cause(message);
  for (let at = sender + 1; at <= trace.length && trace.cause(at) >= sender && trace.kind(at) >= TRACE_SENT; at++)
    if (trace.kind(at) === TRACE_REASON && trace.because(at).rule.isTrial) return trace.machine(at);
  return undefined;
}

/** A lower layer is shown when it changes its leader or turns down a client's request. */
const isDisruption = (effect: ExplanationRule['effect'], op: OpId): boolean =>
  ['detected', 'stepped-down', 'elected'].includes(effect) ||
  (op !== NO_OP && (effect === 'refused' || effect === 'dropped'));

function describeDecision({ rule, facts }: TracedReason, op: OpId, context: EventContext): Decision | undefined {
  const caption = rule.caption ?? rule.template;
  const change = caption.includes('{change}') ? context.findChange() : undefined;
  if (change?.length === 0 && rule.isCaptionOnly) return undefined;
  const template = change?.length === 0 ? rule.template : caption.replace('{change}', '{change:item}');
  // A caption that begins with words names its own subject, such as a store or a kubelet.
  const layer =
    context.lowerLayer === undefined || !template.startsWith('{')
      ? {}
      : { opening: clause('in {layer}', { layer: context.lowerLayer }) };
  const usualRank = Math.max(RANK_BY_EFFECT[rule.effect], op === NO_OP ? RANKS.detail : RANKS.setback);
  return {
    rule,
    op,
    rank: rule.prominence === undefined ? usualRank : RANK_BY_PROMINENCE[rule.prominence],
    sentence: { template, facts: change === undefined ? facts : { ...facts, change }, rule, op, ...layer },
    namesChange: change !== undefined && change.length > 0,
  };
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
