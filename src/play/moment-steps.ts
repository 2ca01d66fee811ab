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

// Turns the selected moments into steps. A moment's sentences are, in this order: the request that a client sent, the
// sentences that were recorded, the result, notes on messages that were held up or lost, and a note on timing. They
// usually fit in one caption, and so make one step.
//
// A moment (moment.ts) is an event, or several merged ones. If a client sent a `request` or received a `result` in it,
// that field has the operation. `entry.n` is the number of the played command.

/** A step that merges events over this long says when the first of them happened. */
const NOTABLE_SPAN_US = 500_000;

export function describeMoments(
  replay: Replay,
  index: TraceIndex,
  moments: readonly Moment[],
  messages: StepMessages,
): readonly DraftStep[] {
  const { context, entry } = replay;
  const messagesByMoment = messages.assign(moments);
  const notes = new MessageCaptions(index);
  const playsOperation = moments.some(({ request }) => request === entry.n);

  return moments.flatMap((moment, i) => {
    const drawn = messagesByMoment[i] ?? [];
    const events = [
      ...describeSending(replay, index, moment).map((request) => notes.tellObstacle(request, moment, drawn)),
      ...sentencesWithResult(replay, moment, moments[i - 1]),
      ...notes.tellPauses(moment, drawn),
    ];

    // If an operation is played, a lost background message is mentioned only in a step of that operation.
    const allowsBackgroundLoss = !playsOperation || moment.ops.includes(entry.n);
    const isWanted = (note: Sentence): boolean => allowsBackgroundLoss && fitsCaption([...events, note], context);
    const loss = notes.tellLoss(drawn, isWanted);

    const sentences = withTiming(replay, moment, loss === undefined ? events : [...events, loss]);
    return splitIntoSteps(replay, moment, { sentences, loss, rows: drawn }, messages);
  });
}

/** Says that a client sent its request, if it did so at this moment. */
function describeSending(
  { context, state, operationText }: Replay,
  index: TraceIndex,
  { request }: Moment,
): readonly Sentence[] {
  if (request === undefined) return [];
  // A null label marks a driver's handshake, such as MongoDB's `hello`.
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

  // `times` counts retries. But a Kubernetes controller may report the same progress twice, which is no repetition.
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

/**
 * Makes a step of each caption. A lost message is drawn with the caption that tells of it, and the others with the main
 * caption: the first or, for a result, the last, which has that result.
 */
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

/**
 * A merged step has the time of its last event. This says when the first was, relative to the start of the command at
 * `originUs`, if that was notably earlier and prints differently.
 */
export function describeStart({ atUs, sinceUs = atUs, sentences }: Moment, originUs: number): readonly Clause[] {
  const us = sinceUs - originUs;
  const isSameTime = atUs - sinceUs < NOTABLE_SPAN_US || formatDuration(us) === formatDuration(atUs - originUs);
  return isSameTime || sentences.length === 0 ? [] : [clause('this began at +{us:time}', { us })];
}

/** The moment's own sentences and, if a client received a result, one about that. */
function sentencesWithResult(
  { entry, state, operationText, conclusion }: Replay,
  { result: op, sentences, machines }: Moment,
  previous: Moment | undefined,
): readonly Sentence[] {
  const result = op === undefined ? undefined : state.results.get(op);
  if (result === undefined) return sentences;

  // The last attempt often fails as the ones before it did.
  const news = sentences.filter((sentence) => !previous?.sentences.some((earlier) => isSameClause(earlier, sentence)));
  const client = state.clients.get(result.client ?? '')?.machineId ?? (machines[0] as MachineId);
  const isPlayed = result.n === entry.n;
  const command = isPlayed ? undefined : clipWords(operationText(result.n));
  return [...news, describeResult(client, result, command, isPlayed && conclusion.length > 0)];
}
