import { type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { type Clause, clause } from '../why/index.ts';
import { combine, hasEffect, isAboutClient, type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { condense, type Sentence } from './sentence.ts';

// Sets the story of the played command apart from whatever else happened at the time.

export interface Focus {
  /** The operation that is played, or `NO_OP` for another kind of command. */
  readonly op: OpId;
  /** True if the operation ended before any background work could matter to it. */
  readonly isQuick: boolean;
  readonly isRead: boolean;
  readonly operationText: (op: OpId) => string;
  readonly fits: (sentences: readonly Sentence[]) => boolean;
}

export function focusMoments(moments: readonly Moment[], focus: Focus): readonly Moment[] {
  const marked = foldTrials(moments).map((moment) => markOperation({ ...moment, rank: rankOf(moment, focus) }, focus));
  return focus.op === NO_OP ? marked : foldAftermath(marked, focus);
}

/** Beside an operation, other operations show their results, and their details only if these led to a change. */
function rankOf(moment: Moment, { op, isQuick }: Focus): number {
  if (op === NO_OP || moment.op === op) return moment.rank;
  if (isAboutClient(moment)) return moment.result === undefined ? RANKS.detail : RANKS.decision;
  const isAside = moment.op === NO_OP ? isQuick : !concernsCluster(moment);
  return isAside && moment.rank < RANKS.essential ? RANKS.detail : moment.rank;
}

/** Such a decision is about no operation, even if an operation's message set it off. */
const concernsCluster = (moment: Moment): boolean => hasEffect(moment, 'elected', 'stepped-down', 'detected');

function markOperation(moment: Moment, focus: Focus): Moment {
  const opening = isAboutClient(moment) || concernsCluster(moment) ? undefined : openingOf(moment, focus);
  if (opening === undefined) return moment;
  const mark = (sentence: Sentence): Sentence => (sentence.opening !== undefined ? sentence : { ...sentence, opening });
  return { ...moment, sentences: moment.sentences.map(mark) };
}

function openingOf({ op, changes }: Moment, { op: played, isRead, operationText }: Focus): Clause | undefined {
  if (op === played) return undefined;
  // Several values that arrive together belong to several operations.
  if (op === NO_OP || changes > 1) return isRead && changes > 0 ? clause('meanwhile') : undefined;
  const command = operationText(op);
  // During a wait, the stored value says which write is meant.
  if (played === NO_OP) return changes > 0 ? undefined : clause('for {command:code}', { command });
  return clause(op < played ? 'for the earlier {command:code}' : 'for the later {command:code}', { command });
}

/** After the result, only the operation's own consequences get steps. Other changes share one. */
function foldAftermath(moments: readonly Moment[], { op, fits }: Focus): readonly Moment[] {
  const end = moments.findIndex(({ result }) => result === op) + 1;
  if (end === 0) return moments;
  const isConsequence = (moment: Moment): boolean =>
    moment.op === op && (moment.rank >= RANKS.decision || moment.sentences.length === 0 || hasEffect(moment, 'stored'));
  const after = moments
    .slice(end)
    .filter((moment) => isConsequence(moment) || moment.result !== undefined || moment.rank === RANKS.essential);
  const others = after.filter((moment) => !isConsequence(moment) && moment.result === undefined);
  const last = others.at(-1);
  if (last === undefined) return [...moments.slice(0, end), ...after];
  const told: Sentence[] = [];
  for (const sentence of condense(others.flatMap(({ sentences }) => sentences)))
    if (told.length === 0 || fits([...told, sentence])) told.push(sentence);
  const joined = others.reduce((first, second) => combine(first, second, told));
  return [...moments.slice(0, end), ...after.flatMap((moment) => (moment === last ? [joined] : others.includes(moment) ? [] : [moment]))];
}

const isTrial = ({ sentences }: Moment): boolean => sentences.some(({ rule }) => rule?.isTrial);

/**
 * Of the trials before an election, only the winner's last is told, in one step with its answers.
 * If no election follows, the trials decided the outcome, and they all stay.
 */
function foldTrials(moments: readonly Moment[]): readonly Moment[] {
  const kept: Moment[] = [];
  let election: { readonly winner: MachineId; answers: Moment[]; isTold: boolean } | undefined;
  for (const moment of moments.toReversed()) {
    const node = moment.machines[0] as MachineId;
    if (moment.sentences.some(({ rule }) => rule?.effect === 'elected')) election = { winner: node, answers: [], isTold: false };
    if (election === undefined || !(isTrial(moment) || moment.answersTrialOf !== undefined)) kept.push(moment);
    else if (!isTrial(moment)) {
      if (!hasEffect(moment, 'refused')) election.answers.unshift(moment);
      else if (moment.sentences.some(({ rule }) => rule?.prominence === 'major')) kept.push(moment);
    } else if (node === election.winner && !election.isTold) {
      election.isTold = true;
      kept.push(withAnswers(moment, election.answers));
    }
  }
  return kept.reverse();
}

function withAnswers(trial: Moment, all: readonly Moment[]): Moment {
  const answers = all.filter(({ answersTrialOf, atUs }) => answersTrialOf === trial.machines[0] && atUs - trial.atUs <= SIMULTANEOUS_US);
  if (answers.length === 0) return trial;
  const voters = [...new Set(answers.flatMap(({ machines }) => machines))].sort((a, b) => a - b);
  const agreed = { ...trial.sentences[0], ...clause('{voters:nodes} agreed', { voters }) };
  return { ...trial, times: 1, rows: [...trial.rows, ...answers.flatMap(({ rows }) => rows)], sentences: [...trial.sentences, agreed] };
}
