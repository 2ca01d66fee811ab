import { NO_OP } from '../core/ids.ts';
import { assertDefined } from '../core/unreachable.ts';
import { buildClusterOverview } from '../session/cluster-overview.ts';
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
import { fitsCaption, formatCaption, type Sentence } from './sentence.ts';
import { StepMessages } from './step-messages.ts';
import { findTitle } from './title.ts';

export { Recorder } from './recorder.ts';
export type { Replay } from './replay.ts';

/** A longer run shows its beginning and its end, and one step in place of the rest. */
const MAX_STEPS = 30;
const KEPT_AT_END = 8;
/** This many moments of other operations may lie between a client's retry and its arrival. */
const RETRY_LOOKBACK = 8;
const QUICK_OPERATION_US = 100_000;
const clausesByStep = new WeakMap<PlayStep, readonly Clause[]>();

/** The clauses of a step's caption, so that a test can check their claims. */
export const clausesOfStep = (step: PlayStep): readonly Clause[] => clausesByStep.get(step) ?? [];

/** Returns undefined if nothing happened but routine background work. */
export function buildPlay(replay: Replay): Play | undefined {
  const { entry, context, recorder, state, texts, milestones } = replay;
  const index = new TraceIndex(context.trace);
  const messages = new StepMessages(context, index, recorder, state);
  const fits = (sentences: readonly Sentence[]): boolean => fitsCaption(sentences, context);
  const result = state.results.get(entry.n);
  const withRetries = recorder.moments.map((moment, i, all) => ({
    ...moment,
    sentences: [...describeRetry(index, moment, all.slice(Math.max(0, i - RETRY_LOOKBACK), i)), ...moment.sentences],
  }));
  const focus: Focus = {
    op: recorder.moments.some(({ request }) => request === entry.n) ? entry.n : NO_OP,
    isQuick: result !== undefined && result.tookUs < QUICK_OPERATION_US,
    isRead: result !== undefined && isRead(result),
    isAdministrative: replay.isAdministrative,
    isAcknowledged: result?.outcome === 'ok',
    isSlowRead:
      result?.outcome === 'ok' && isRead(result) && result.stale !== true && result.tookUs >= SLOW_OPERATION_US,
    isConcluded: replay.conclusion.length > 0,
    hasOneServer: new Set(requestsOf(index, entry.n).map((row) => context.trace.peer(row))).size === 1,
    isCausedBy: ({ rows }, op) => index.causalChain(rows[0] ?? 0).some((row) => context.trace.op(row) === op),
    wasRead: (op) => {
      const row = state.results.get(op);
      return row !== undefined && isRead(row);
    },
    operationText: (op) => clipWords(replay.operationText(op)),
    fits,
  };
  const wordingOf = (sentences: readonly Sentence[]): string => formatCaption(sentences, context);
  const startOf = (moment: Moment): readonly Sentence[] => describeStart(moment, recorder.before.nowUs);
  const tests = { fits, wordingOf, startOf, losesRequest: messages.losesRequest };
  const moments = markBackground(selectMoments(context.trace, focusMoments(withRetries, focus), tests), focus);
  const after = buildClusterOverview(state, texts);
  const drafts = summarise(addClosingSteps(replay, describeMoments(replay, index, moments, messages), after));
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

/** A node that any step draws or sends a message to is drawn in all steps. */
function revealUsedNodes(
  before: ClusterOverview,
  steps: readonly DraftStep[],
): (cluster: ClusterOverview) => ClusterOverview {
  const idle = [before, ...steps.map(({ cluster }) => cluster)].map(findIdleNodes);
  const ends = new Set(steps.flatMap(({ messages }) => messages.flatMap(({ from, to }) => [from, to])));
  const isUsed = (name: string): boolean => ends.has(name) || idle.some((names) => !names.includes(name));
  return (cluster) => ({
    ...cluster,
    nodes: cluster.nodes.map((node) => (node.isUnused && isUsed(node.name) ? { ...node, isUnused: false } : node)),
  });
}

function summarise(steps: readonly DraftStep[]): readonly DraftStep[] {
  if (steps.length <= MAX_STEPS) return steps;
  const [head, tail] = [steps.slice(0, MAX_STEPS - KEPT_AT_END - 1), steps.slice(-KEPT_AT_END)];
  const { atUs, cluster } = assertDefined(steps.at(-KEPT_AT_END - 1), 'the middle is not empty');
  const facts = { count: steps.length - head.length - tail.length, us: atUs - (head.at(-1)?.atUs ?? 0) };
  const gap = clause('the {count} steps in the next {us:time} are left out. Play a shorter wait to see them', facts);
  return [...head, { atUs, sentences: [gap], messages: [], cluster }, ...tail];
}
