import { NO_OP } from '../core/ids.ts';
import { assertDefined } from '../core/unreachable.ts';
import { buildClusterOverview } from '../session/cluster-overview.ts';
import { NO_ROW } from '../sim/trace.ts';
import { findIdleNodes } from '../view/cluster/node-state.ts';
import type { ClusterOverview, Play, PlayStep } from '../view/view-model.ts';
import { type Clause, clause, SLOW_OPERATION_US, TraceIndex } from '../why/index.ts';
import { clipWords, isRead, requestsOf } from './client-captions.ts';
import { addClosingSteps } from './closing-steps.ts';
import { type Focus, focusMoments, markBackground } from './focus.ts';
import { markLostEntries } from './lost-entries.ts';
import { describeRetry } from './message-captions.ts';
import type { Moment } from './moment.ts';
import { describeMoments, describeStart } from './moment-steps.ts';
import type { DraftStep, Replay } from './replay.ts';
import { selectMoments } from './select-moments.ts';
import { fitsCaption, formatCaption } from './sentence.ts';
import { StepMessages } from './step-messages.ts';
import { findTitle } from './title.ts';

export { Recorder } from './recorder.ts';
export type { Replay } from './replay.ts';

// Builds a `Play` from a finished replay, by running stages 2 to 6 of README.md on the moments that were recorded.

/** A longer run shows its beginning and its end, and one step in place of the rest. */
const MAX_STEPS = 30;
const KEPT_AT_END = 8;
/** This many moments of other operations may lie between a client's retry and its arrival. */
const RETRY_LOOKBACK = 8;
/** See `Focus.isQuick`. */
const QUICK_OPERATION_US = 100_000;

/** Filled by `buildPlay`, since a `PlayStep` has its caption only as text. */
const clausesByStep = new WeakMap<PlayStep, readonly Clause[]>();

/** The clauses of a step's caption, so that a test can check their claims. */
export const clausesOfStep = (step: PlayStep): readonly Clause[] => clausesByStep.get(step) ?? [];

/** Returns undefined if nothing happened but routine background work. */
export function buildPlay(replay: Replay): Play | undefined {
  const { entry, context, recorder, state, texts, milestones } = replay;
  const index = new TraceIndex(context.trace);
  const messages = new StepMessages(context, index, recorder, state);
  const recorded = withRetryNotes(index, recorder.moments);

  const focus = createFocus(replay, index);
  const selected = selectMoments(context.trace, focusMoments(recorded, focus), {
    fits: focus.fits,
    wordingOf: (sentences) => formatCaption(sentences, context),
    startOf: (moment) => describeStart(moment, recorder.before.nowUs),
    losesRequest: messages.losesRequest,
  });
  const moments = markBackground(selected, focus);

  const after = buildClusterOverview(state, texts);
  const eventSteps = describeMoments(replay, index, moments, messages);
  const drafts = omitMiddleIfLong(addClosingSteps(replay, eventSteps, after));
  if (drafts.length === 0) return undefined;

  const withUsedNodes = revealUsedNodes(recorder.before, drafts);
  const before = withUsedNodes(recorder.before);
  const steps = markLostEntries(before, drafts).map(({ sentences, ...draft }) => {
    const step = { ...draft, cluster: withUsedNodes(draft.cluster), caption: formatCaption(sentences, context) };
    clausesByStep.set(step, sentences);
    return step;
  });
  const title =
    milestones && findTitle({ milestones, moments, before, after, isConcluded: focus.isConcluded }, context);
  return { n: entry.n, command: context.commandText(entry.n), ...title, before, steps };
}

/** Where a node served a retry, begins the moment by saying that the client sent its request again. */
function withRetryNotes(index: TraceIndex, moments: readonly Moment[]): readonly Moment[] {
  return moments.map((moment, i) => {
    const recent = moments.slice(Math.max(0, i - RETRY_LOOKBACK), i);
    return { ...moment, sentences: [...describeRetry(index, moment, recent), ...moment.sentences] };
  });
}

function createFocus(replay: Replay, index: TraceIndex): Focus {
  const { entry, context, recorder, state } = replay;
  const { trace } = context;
  const result = state.results.get(entry.n);
  const isOperation = recorder.moments.some(({ request }) => request === entry.n);
  const isFreshRead = result?.outcome === 'ok' && isRead(result) && result.stale !== true;
  const addressedNodes = new Set(requestsOf(index, entry.n).map((row) => trace.peer(row)));
  return {
    op: isOperation ? entry.n : NO_OP,
    isQuick: result !== undefined && result.tookUs < QUICK_OPERATION_US,
    isRead: result !== undefined && isRead(result),
    isAdministrative: replay.isAdministrative,
    isAcknowledged: result?.outcome === 'ok',
    isSlowRead: isFreshRead && result.tookUs >= SLOW_OPERATION_US,
    isConcluded: replay.conclusion.length > 0,
    hasOneServer: addressedNodes.size === 1,
    isCausedBy: ({ rows }, op) => index.causalChain(rows[0] ?? NO_ROW).some((row) => trace.op(row) === op),
    wasRead: (op) => {
      const record = state.results.get(op);
      return record !== undefined && isRead(record);
    },
    operationText: (op) => clipWords(replay.operationText(op)),
    fits: (sentences) => fitsCaption(sentences, context),
  };
}

/**
 * A picture leaves out an auxiliary node until it is used, but a node that any step draws or sends a message to must be
 * drawn in all steps. Returns a function that reveals those nodes in a picture.
 */
function revealUsedNodes(
  before: ClusterOverview,
  steps: readonly DraftStep[],
): (cluster: ClusterOverview) => ClusterOverview {
  const idle = [before, ...steps.map(({ cluster }) => cluster)].map(findIdleNodes);
  const sendersAndReceivers = new Set(steps.flatMap(({ messages }) => messages.flatMap(({ from, to }) => [from, to])));
  const isUsed = (name: string): boolean =>
    sendersAndReceivers.has(name) || idle.some((names) => !names.includes(name));
  return (cluster) => ({
    ...cluster,
    nodes: cluster.nodes.map((node) => (node.isUnused && isUsed(node.name) ? { ...node, isUnused: false } : node)),
  });
}

function omitMiddleIfLong(steps: readonly DraftStep[]): readonly DraftStep[] {
  if (steps.length <= MAX_STEPS) return steps;
  const head = steps.slice(0, MAX_STEPS - KEPT_AT_END - 1);
  const tail = steps.slice(-KEPT_AT_END);
  // The step that stands for the middle has the time and picture of the last step that it replaces.
  const { atUs, cluster } = assertDefined(steps.at(-KEPT_AT_END - 1), 'the middle is not empty');
  const facts = { count: steps.length - head.length - tail.length, us: atUs - (head.at(-1)?.atUs ?? 0) };
  const gap = clause('the {count} steps in the next {us:time} are left out. Play a shorter wait to see them', facts);
  return [...head, { atUs, sentences: [gap], messages: [], cluster }, ...tail];
}
