import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import type { ExplanationRule } from '../sim/explanation-rules.ts';
import {
  TRACE_AWAITS,
  TRACE_CAPTION,
  TRACE_FAULT,
  TRACE_FINISHED,
  TRACE_INVOKED,
  TRACE_LOST,
  TRACE_REASON,
  type Trace,
  type TracedFault,
} from '../sim/trace.ts';
import { formatExplanationRule } from '../why/index.ts';
import { type Moment, RANKS } from './moment.ts';
import { type Sentence, sentenceFrom } from './sentence.ts';

/** What the trace says about one event. */
export interface EventDescription extends Pick<Moment, 'rank' | 'sentences' | 'request' | 'result'> {
  /** True if a sentence names the data that the node stored. */
  readonly namesChange?: boolean;
}

const RANK_BY_EFFECT: Readonly<Record<ExplanationRule['effect'], number>> = {
  elected: RANKS.decision,
  'stepped-down': RANKS.decision,
  detected: RANKS.decision,
  dropped: RANKS.decision,
  repaired: RANKS.decision,
  answered: RANKS.setback,
  refused: RANKS.setback,
  waited: RANKS.detail,
  stored: RANKS.detail,
  noted: RANKS.detail,
};

/** A caption has room for this many decisions. */
const MAX_DECISIONS = 2;

/**
 * Describes the trace rows from `first` on, or returns undefined if they are routine. `findChange`
 * lists the data that the event stored.
 */
export function describeEvent(
  trace: Trace,
  first: number,
  commandText: (n: number) => string,
  isLowerLayer: boolean,
  findChange: () => string,
): EventDescription | undefined {
  const decisions: { readonly rank: number; readonly sentence: Sentence; readonly change: string | undefined }[] = [];
  let found: EventDescription | undefined;
  let progress: EventDescription | undefined;
  for (let row = first; row <= trace.length; row++) {
    const op = trace.op[trace.kind[row] === TRACE_CAPTION ? first : row] as OpId;
    switch (trace.kind[row]) {
      case TRACE_INVOKED:
        found = { rank: RANKS.essential, sentences: [], request: op };
        break;
      case TRACE_FINISHED:
        found = { rank: RANKS.essential, sentences: [], ...found, result: op };
        break;
      case TRACE_FAULT:
        found ??= { rank: RANKS.essential, sentences: [describeFault(trace.fault(row), commandText)] };
        break;
      case TRACE_CAPTION:
      case TRACE_REASON: {
        const { rule, facts } = trace.because(row);
        const { caption = rule.template, effect } = rule;
        if (caption === null || (isLowerLayer && !isDisruption(effect, op))) break;
        const change = caption.includes('{change}') ? findChange() : undefined;
        if (change === '') break;
        const allFacts = change === undefined ? facts : { ...facts, change };
        const sentence = sentenceFrom((names) => formatExplanationRule({ ...rule, template: caption }, allFacts, names, commandText));
        decisions.push({ rank: Math.max(RANK_BY_EFFECT[effect], op === NO_OP ? RANKS.detail : RANKS.setback), sentence, change });
        break;
      }
      case TRACE_AWAITS:
        if (op !== NO_OP && !isLowerLayer) progress = describeQuorum(trace, row) ?? progress;
        break;
      case TRACE_LOST:
        if (op !== NO_OP) progress = { rank: RANKS.setback, sentences: progress?.sentences ?? [] };
    }
  }
  if (decisions.length === 0) return found ?? progress;
  const main = decisions.toSorted((a, b) => b.rank - a.rank).slice(0, MAX_DECISIONS);
  const sentences = [
    ...(found?.sentences ?? []),
    ...decisions.filter((decision) => main.includes(decision)).map(({ sentence }) => sentence),
  ];
  return { rank: main[0]?.rank ?? RANKS.detail, ...found, sentences, namesChange: main.some(({ change }) => change !== undefined) };
}

/** A lower layer is shown when it changes its leader or turns down a client's request. */
const isDisruption = (effect: ExplanationRule['effect'], op: OpId): boolean =>
  effect === 'stepped-down' || effect === 'elected' || (op !== NO_OP && (effect === 'refused' || effect === 'dropped'));

/** Of a wait, only the moment at which it reaches a quorum is of interest. */
function describeQuorum(trace: Trace, row: number): EventDescription | undefined {
  const { need, have } = trace.need(row);
  if (need < 2 || have.length !== need) return undefined;
  const self = trace.machine[row] as MachineId;
  const own = have.includes(self) ? ', counting its own' : '';
  const others = have.filter((node) => node !== self);
  return {
    rank: RANKS.progress,
    sentences: [[[self], ' received replies from ', others, `, which made the ${need} that it needed${own}`]],
  };
}

const FAULT_PREDICATES: Readonly<Partial<Record<TracedFault['what'], string>>> = {
  crash: 'crashed',
  'power loss': 'lost power',
  restart: 'restarted',
  pause: 'paused',
  resume: 'resumed',
};

function describeFault({ command, what, nodes, process }: TracedFault, commandText: (n: number) => string): Sentence {
  const predicate = FAULT_PREDICATES[what];
  if (predicate === undefined || nodes.length === 0) return [`\`${commandText(command)}\` took effect`];
  return [...(process === undefined ? [] : [`the ${process} process on `]), nodes, ` ${predicate}`];
}
