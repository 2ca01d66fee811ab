import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { formatCount } from '../core/text.ts';
import { formatDuration } from '../core/units.ts';
import { assertDefined } from '../core/unreachable.ts';
import { buildClusterOverview } from '../session/cluster-overview.ts';
import type { TimelineEntry } from '../session/command.ts';
import type { SessionState } from '../session/state.ts';
import type { Milestone } from '../sim/process.ts';
import { findIdleNodes } from '../view/cluster/node-state.ts';
import type { ClusterOverview, Play, PlayStep } from '../view/view-model.ts';
import {
  type Clause,
  clause,
  commandsCitedBy,
  isSameClause,
  type Naming,
  nodesIn,
  SLOW_OPERATION_US,
  type TraceContext,
  TraceIndex,
  withNestedClauses,
} from '../why/index.ts';
import { clipWords, describeRequest, describeResult, isRead, requestsOf } from './client-captions.ts';
import { type Focus, focusMoments, markBackground } from './focus.ts';
import { markLostEntries } from './lost-entries.ts';
import { describeRetry, MessageCaptions } from './message-captions.ts';
import type { Moment } from './moment.ts';
import { describeChanges, describeSurplusPods } from './picture-changes.ts';
import type { Recorder } from './recorder.ts';
import { selectMoments } from './select-moments.ts';
import { fitsCaption, formatCaption, packCaptions, type Sentence } from './sentence.ts';
import { StepMessages } from './step-messages.ts';
import { findTitle } from './title.ts';

export { Recorder } from './recorder.ts';

/** A longer run shows its beginning and its end, and one step in place of the rest. */
const MAX_STEPS = 30;
const KEPT_AT_END = 8;
/** The sentences of a moment that do not fit in this many captions are left out. */
const MAX_CAPTIONS_PER_MOMENT = 2;
/** This many moments of other operations may lie between a client's retry and its arrival. */
const RETRY_LOOKBACK = 8;
const QUICK_OPERATION_US = 100_000;
/** A step that merges events over this long says when the first of them happened. */
const NOTABLE_SPAN_US = 500_000;

/** A finished replay of one command. */
export interface Replay {
  readonly entry: TimelineEntry;
  readonly context: TraceContext & Naming;
  readonly recorder: Recorder;
  readonly state: SessionState;
  readonly texts: ReadonlyMap<number, string>;
  /** An operation's command without its client. */
  readonly operationText: (op: OpId) => string;
  readonly isAdministrative: boolean;
  /** Set if the command only let time pass, and so needs a title. */
  readonly milestones?: readonly Milestone[] | undefined;
  /** The replay ends with these sentences. */
  readonly conclusion: readonly Clause[];
  /** Set if the conclusion also draws on commands that were not replayed: the first of them, and the present cluster. */
  readonly sequel?: { readonly n: number; readonly cluster: ClusterOverview } | undefined;
}

interface DraftStep extends Omit<PlayStep, 'caption'> {
  readonly sentences: readonly Sentence[];
}

const clausesByStep = new WeakMap<PlayStep, readonly Clause[]>();

/** The clauses of a step's caption, so that a test can check their claims. */
export const clausesOfStep = (step: PlayStep): readonly Clause[] => clausesByStep.get(step) ?? [];

/** Returns undefined if nothing happened but routine background work. */
export function buildPlay(replay: Replay): Play | undefined {
  const { entry, context, recorder, state, texts, milestones } = replay;
  const index = new TraceIndex(context.trace);
  const messages = new StepMessages(context, index, recorder);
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
    isSlowRead: result?.outcome === 'ok' && isRead(result) && result.stale !== true && result.tookUs >= SLOW_OPERATION_US,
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
  const drafts = summarise(close(replay, describeMoments(replay, index, moments, messages), after));
  if (drafts.length === 0) return undefined;
  const withUsedNodes = revealUsedNodes(recorder.before, drafts);
  const before = withUsedNodes(recorder.before);
  const steps = markLostEntries(before, drafts).map(({ sentences, ...draft }) => {
    const step = { ...draft, cluster: withUsedNodes(draft.cluster), caption: formatCaption(sentences, context) };
    clausesByStep.set(step, sentences);
    return step;
  });
  const title = milestones && findTitle({ milestones, moments, before, after, isConcluded: focus.isConcluded }, context);
  return { n: entry.n, command: context.commandText(entry.n), ...title, before, steps };
}

/** A node that any step draws or sends a message to is drawn in all steps. */
function revealUsedNodes(before: ClusterOverview, steps: readonly DraftStep[]): (cluster: ClusterOverview) => ClusterOverview {
  const idle = [before, ...steps.map(({ cluster }) => cluster)].map(findIdleNodes);
  const ends = new Set(steps.flatMap(({ messages }) => messages.flatMap(({ from, to }) => [from, to])));
  const isUsed = (name: string): boolean => ends.has(name) || idle.some((names) => !names.includes(name));
  return (cluster) => ({
    ...cluster,
    nodes: cluster.nodes.map((node) => (node.isUnused && isUsed(node.name) ? { ...node, isUnused: false } : node)),
  });
}

function describeMoments(replay: Replay, index: TraceIndex, moments: readonly Moment[], messages: StepMessages): readonly DraftStep[] {
  const { context, entry, state, operationText } = replay;
  const isLookup = (row: number): boolean => state.system.program.compactLabels?.[context.trace.messageKind(row) ?? ''] === null;
  // Beside an operation, a lost background message is news only in a step of that operation.
  const isOperation = moments.some(({ request }) => request === entry.n);
  const rows = messages.assign(moments);
  const notes = new MessageCaptions(context, index);
  return moments.flatMap((moment, i) => {
    const { atUs, cluster, times, request, ops } = moment;
    const shown = rows[i] ?? [];
    const told = [...describeMoment(replay, moment, moments[i - 1])];
    if (request !== undefined)
      told.unshift(notes.withObstacle(describeRequest(index, request, clipWords(operationText(request)), isLookup), moment, shown));
    told.push(...notes.describePaused(moment, shown));
    const [loss] = notes.describeLosses(
      shown,
      (sentence) => (!isOperation || ops.includes(entry.n)) && fitsCaption([...told, sentence], context),
    );
    if (loss !== undefined) told.push(loss);
    const start = describeStart(moment, replay.recorder.before.nowUs);
    if (fitsCaption([...told, ...start], context)) told.push(...start);
    // Skipped idle time hides some repetitions, so their number is not known.
    const repeats = clause(times > 2 ? 'this happened repeatedly' : 'this happened again later');
    // A controller may report the same progress more than once.
    const isProgress = told.some(({ rule }) => rule?.effect === 'progressed');
    if (told.length > 0 && times > 1 && !isProgress && fitsCaption([...told, repeats], context)) told.push(repeats);
    const isResult = moment.result !== undefined;
    const tellsLoss = (sentences: readonly Sentence[]): boolean => loss !== undefined && sentences.includes(loss);
    const captions = packCaptions(told, context).filter((sentences, k) => isResult || k < MAX_CAPTIONS_PER_MOMENT || tellsLoss(sentences));
    const main = isResult ? captions.length - 1 : 0;
    const captionOf = (row: number): number => (loss !== undefined && messages.isLost(row) ? captions.findIndex(tellsLoss) : main);
    return captions.map((sentences, k) => ({
      atUs,
      sentences,
      messages: shown.filter((row) => captionOf(row) === k).map((row) => messages.describe(row)),
      cluster,
    }));
  });
}

/** A merged step has the time of its last event, so it says when the first was, if that reads differently. */
function describeStart({ atUs, sinceUs = atUs, sentences }: Moment, originUs: number): readonly Clause[] {
  const us = sinceUs - originUs;
  const isSameTime = atUs - sinceUs < NOTABLE_SPAN_US || formatDuration(us) === formatDuration(atUs - originUs);
  return isSameTime || sentences.length === 0 ? [] : [clause('this began at +{us:time}', { us })];
}

function describeMoment(
  { entry, state, operationText, conclusion }: Replay,
  moment: Moment,
  previous: Moment | undefined,
): readonly Sentence[] {
  const { result, sentences, machines } = moment;
  const row = result === undefined ? undefined : state.results.get(result);
  if (row === undefined) return sentences;
  const client = state.clients.get(row.client ?? '')?.machineId ?? (machines[0] as MachineId);
  // The last attempt often fails as the ones before it did.
  const news = sentences.filter((sentence) => !previous?.sentences.some((earlier) => isSameClause(earlier, sentence)));
  const command = row.n === entry.n ? undefined : clipWords(operationText(row.n));
  return [...news, describeResult(client, row, command, command === undefined && conclusion.length > 0)];
}

/** Adds what is left to say. The last step has the cluster as the replay left it, or as it is now if the caption says so. */
function close(replay: Replay, steps: readonly DraftStep[], cluster: ClusterOverview): readonly DraftStep[] {
  const { context, recorder, conclusion, sequel } = replay;
  const last = steps.at(-1);
  const { roles, data } = describeChanges(recorder.moments.at(-1)?.cluster ?? recorder.before, cluster);
  const changes = packCaptions([...roles, ...data], context).slice(0, MAX_CAPTIONS_PER_MOMENT);
  const ending = describeEnding(replay, cluster, cluster.nowUs - (last?.atUs ?? recorder.before.nowUs));
  const told = steps.flatMap(({ sentences }) => sentences);
  const news = conclusion.filter((sentence) => !repeatsSteps(sentence, told, conclusion.length === 1));
  const captions = packCaptions([...changes.flat(), ...ending, ...describeSurplusPods(recorder.before, cluster), ...news], context);
  if (captions.length === 0) return last === undefined ? [] : steps.with(-1, { ...last, cluster });
  const firstLater = captions.findIndex((sentences) => sequel !== undefined && sentences.some((sentence) => tellsOf(sequel, sentence)));
  const closing = captions.map((sentences, i): DraftStep => {
    const picture =
      sequel !== undefined && firstLater >= 0 && i >= firstLater ? { cluster: sequel.cluster, replayed: cluster } : { cluster };
    return { atUs: picture.cluster.nowUs, sentences, messages: [], isConclusion: true, ...picture };
  });
  return [...steps, ...closing];
}

/** True if the sentence cites a command that was not replayed, or makes a claim about the present. */
const tellsOf = ({ n, cluster }: NonNullable<Replay['sequel']>, sentence: Clause): boolean =>
  commandsCitedBy(sentence).some((command) => command >= n) ||
  withNestedClauses(sentence).some(({ claims = [] }) => claims.some((claim) => 'atUs' in claim && claim.atUs >= cluster.nowUs));

/** True if the steps have told the sentence's rule, or if it only says whom a fault held up and they have too. */
function repeatsSteps(sentence: Clause, told: readonly Sentence[], isAlone: boolean): boolean {
  if (sentence.rule !== undefined) return told.some(({ rule }) => rule === sentence.rule);
  const citing = (command: number): readonly Sentence[] => told.filter((step) => commandsCitedBy(step).includes(command));
  if (commandsCitedBy(sentence).some((command) => citing(command).length === 0)) return false;
  const parts = withNestedClauses(sentence);
  const nodes = parts.flatMap(nodesIn);
  // On its own, a duration or a known cause is no conclusion.
  if (nodes.length === 0) return isAlone && parts.every(({ claims = [] }) => claims.every(({ kind }) => kind === 'time'));
  const claims = parts.flatMap((part) => part.claims ?? []).filter(({ kind }) => kind !== 'time');
  const heldUp = claims.flatMap((claim) => (claim.kind === 'obstacle' ? citing(claim.command).flatMap(nodesIn) : []));
  return claims.every(({ kind }) => kind === 'obstacle') && nodes.every((node) => heldUp.includes(node));
}

/** What was left unfinished or untold when the replay ended. */
function describeEnding(replay: Replay, cluster: ClusterOverview, remainingUs: number): readonly Clause[] {
  const { entry, recorder, state } = replay;
  if (recorder.omitted > 0) {
    const facts = { events: formatCount(recorder.omitted, 'more event'), remainingUs };
    return [clause('{events} followed in the remaining {remainingUs:time}, too many to show. Play a shorter wait to see them', facts)];
  }
  const open = state.open.get(entry.n);
  if (open === undefined) return [];
  const hasWaited = cluster.nowUs > open.sinceUs;
  const template = hasWaited
    ? '{client:node} kept waiting for a result'
    : '{client:node} started {command:code}, but no time has passed yet';
  return [clause(template, { client: state.client(open.client).machineId, command: clipWords(replay.operationText(entry.n)) })];
}

function summarise(steps: readonly DraftStep[]): readonly DraftStep[] {
  if (steps.length <= MAX_STEPS) return steps;
  const [head, tail] = [steps.slice(0, MAX_STEPS - KEPT_AT_END - 1), steps.slice(-KEPT_AT_END)];
  const { atUs, cluster } = assertDefined(steps.at(-KEPT_AT_END - 1), 'the middle is not empty');
  const facts = { count: steps.length - head.length - tail.length, us: atUs - (head.at(-1)?.atUs ?? 0) };
  const gap = clause('the {count} steps in the next {us:time} are left out. Play a shorter wait to see them', facts);
  return [...head, { atUs, sentences: [gap], messages: [], cluster }, ...tail];
}
