import type { MachineId } from '../core/ids.ts';
import { formatDuration } from '../core/units.ts';
import type { Clause } from '../why/index.ts';
import { clause, isSameClause, type TraceIndex } from '../why/index.ts';
import { clipWords, describeRequest, describeResult } from './client-captions.ts';
import { MessageCaptions } from './message-captions.ts';
import type { Moment } from './moment.ts';
import type { DraftStep, Replay } from './replay.ts';
import { MAX_CAPTIONS_PER_MOMENT } from './replay.ts';
import type { Sentence } from './sentence.ts';
import { fitsCaption, packCaptions } from './sentence.ts';
import type { StepMessages } from './step-messages.ts';

// Turns the selected moments into steps.

/** A step that merges events over this long says when the first of them happened. */
const NOTABLE_SPAN_US = 500_000;

export function describeMoments(
  replay: Replay,
  index: TraceIndex,
  moments: readonly Moment[],
  messages: StepMessages,
): readonly DraftStep[] {
  const rows = messages.assign(moments);
  const notes = new MessageCaptions(replay.context, index);
  const isOperation = moments.some(({ request }) => request === replay.entry.n);
  return moments.flatMap((moment, i) => {
    const shown = rows[i] ?? [];
    const request = describeSending(replay, index, moment).map((sent) => notes.withObstacle(sent, moment, shown));
    const events = [
      ...request,
      ...describeMoment(replay, moment, moments[i - 1]),
      ...notes.describePaused(moment, shown),
    ];
    // Beside an operation, a lost background message is news only in a step of that operation.
    const isLossNews = !isOperation || moment.ops.includes(replay.entry.n);
    const [loss] = notes.describeLosses(
      shown,
      (sentence) => isLossNews && fitsCaption([...events, sentence], replay.context),
    );
    const sentences = withTiming(replay, moment, loss === undefined ? events : [...events, loss]);
    return splitIntoSteps(replay, moment, { sentences, loss, rows: shown }, messages);
  });
}

/** Says that a client sent its request, if it did so at this moment. */
function describeSending(
  { context, state, operationText }: Replay,
  index: TraceIndex,
  { request }: Moment,
): readonly Sentence[] {
  if (request === undefined) return [];
  const isLookup = (row: number): boolean =>
    state.system.program.compactLabels?.[context.trace.messageKind(row) ?? ''] === null;
  return [describeRequest(index, request, clipWords(operationText(request)), isLookup)];
}

/** Adds when a moment began and that it was repeated, as far as one caption has room. */
function withTiming(
  { context, recorder }: Replay,
  moment: Moment,
  sentences: readonly Sentence[],
): readonly Sentence[] {
  const addIfFits = (told: readonly Sentence[], more: readonly Sentence[]): readonly Sentence[] =>
    fitsCaption([...told, ...more], context) ? [...told, ...more] : told;
  const withStart = addIfFits(sentences, describeStart(moment, recorder.before.nowUs));
  // A controller may report the same progress more than once.
  const isProgress = sentences.some(({ rule }) => rule?.effect === 'progressed');
  if (sentences.length === 0 || moment.times <= 1 || isProgress) return withStart;
  // Skipped idle time hides some repetitions, so their number is not known.
  return addIfFits(withStart, [clause(moment.times > 2 ? 'this happened repeatedly' : 'this happened again later')]);
}

/** What there is to say and draw about one moment. */
interface MomentAccount {
  readonly sentences: readonly Sentence[];
  /** The one among them that tells of lost messages. */
  readonly loss: Sentence | undefined;
  /** The trace rows of the messages to draw. */
  readonly rows: readonly number[];
}

/** Makes a step of each caption. A lost message is drawn with the caption that tells of it, and the others with the main one. */
function splitIntoSteps(
  { context }: Replay,
  moment: Moment,
  account: MomentAccount,
  messages: StepMessages,
): readonly DraftStep[] {
  const { sentences, loss, rows } = account;
  const isResult = moment.result !== undefined;
  const tellsLoss = (caption: readonly Sentence[]): boolean => loss !== undefined && caption.includes(loss);
  const isKept = (caption: readonly Sentence[], i: number): boolean =>
    isResult || i < MAX_CAPTIONS_PER_MOMENT || tellsLoss(caption);
  const captions = packCaptions(sentences, context).filter(isKept);
  const main = captions.at(isResult ? -1 : 0);
  const ofLostMessages = captions.find(tellsLoss) ?? main;
  return captions.map((caption) => ({
    atUs: moment.atUs,
    sentences: caption,
    messages: rows
      .filter((row) => caption === (messages.isLost(row) ? ofLostMessages : main))
      .map((row) => messages.describe(row)),
    cluster: moment.cluster,
  }));
}

/** A merged step has the time of its last event, so it says when the first was, if that reads differently. */
export function describeStart({ atUs, sinceUs = atUs, sentences }: Moment, originUs: number): readonly Clause[] {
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
