import { isClient, type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { type Clause, clause, nodesIn } from '../why/index.ts';
import { combine, hasEffect, isAboutClient, type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { condense, type Sentence } from './sentence.ts';

// Sets the played command apart from whatever else happened at the time. `focusMoments` runs before the moments are
// selected, and `markBackground` afterwards. They leave moments out, lower their rank, or give their sentences an
// opening: a phrase such as "for the earlier `set x 1`" or "meanwhile", which tells the reader what a sentence is
// about.
//
// Take `use etcd; partition a; set x 1 &; wait 5s; play 3`. While the write waits at a, the other two nodes hold a
// pre-vote and an election. Of all that, only the outcome is left: "c became the leader of term 3 …".
//
// A moment (moment.ts) is an event that may become a step. These of its fields matter here:
//
//   ops        The client operations that it served. Empty for background work.
//   changes    The number of values that its node gained or lost.
//   rank       From `detail`, which is shown only if it led to a change, through `decision` to `essential`.
//   sentences  One with a `rule` tells of a node's decision. The rule has an `effect`, such as `elected`, and may have
//              a `prominence`: `major`, `minor`, or `background`, which a played read or write leaves out.
//
// A moment is about a client if that sent a request or received a result in it. It is overdue if a fault held up its
// message for long. A trial only asks whether an attempt would succeed, as a Raft pre-vote does.

export interface Focus {
  /** The operation that is played, or `NO_OP` for another kind of command. */
  readonly op: OpId;
  /** True if the operation ended before any background work could matter to it. */
  readonly isQuick: boolean;
  readonly isRead: boolean;
  /** True for an operation such as `stepdown`, whose story is what the cluster did. */
  readonly isAdministrative: boolean;
  readonly isAcknowledged: boolean;
  /** True if the operation is a read with nothing wrong but its duration. */
  readonly isSlowRead: boolean;
  /** True if the replay ends with a conclusion, as it does if anything went wrong. */
  readonly isConcluded: boolean;
  /** True if the client only ever addressed one node. */
  readonly hasOneServer: boolean;
  /** Whether the moment's chain of causes leads back to the operation. */
  readonly isCausedBy: (moment: Moment, op: OpId) => boolean;
  readonly wasRead: (op: OpId) => boolean;
  readonly operationText: (op: OpId) => string;
  readonly fits: (sentences: readonly Sentence[]) => boolean;
}

export function focusMoments(moments: readonly Moment[], focus: Focus): readonly Moment[] {
  const playsReadOrWrite = focus.op !== NO_OP && !focus.isAdministrative;
  const relevant = playsReadOrWrite ? omitContext(moments, focus) : moments;
  const mustNameWrites = hasSeveralUnnamedWrites(relevant, focus);

  const marked = foldTrials(relevant).map((original) => {
    let moment = withOpening({ ...original, rank: rankOf(original, focus) }, openingOf(original, focus));
    if (mustNameWrites) moment = nameWrites(moment, focus);
    const isOverdueAside = moment.isOverdue && !isAboutClient(moment) && !moment.ops.includes(focus.op);
    return isOverdueAside ? markOverdue(moment) : moment;
  });
  return focus.op === NO_OP ? marked : foldAftermath(marked, focus);
}

/** Leaves out what the played read or write does not need: certain faults, whole decisions, and single sentences. */
function omitContext(
  moments: readonly Moment[],
  { op, isQuick, isSlowRead, isConcluded, hasOneServer }: Focus,
): readonly Moment[] {
  const rules = moments.flatMap(({ sentences }) => sentences.flatMap(({ rule }) => rule ?? []));
  const elections = rules.filter(({ effect }) => effect === 'elected');
  /** The rules for the stages of an election, which is told by its outcome alone. */
  const electionStages = new Set(elections.flatMap(({ replaces = [] }) => replaces));
  /** The moments in which a server acted on the operation. */
  const service = moments.filter(
    ({ ops, machines, sentences }) => ops.includes(op) && sentences.length > 0 && !machines.every(isClient),
  );
  const requestAt = moments.findIndex(({ request }) => request === op);

  const isIrrelevantFault = (moment: Moment, i: number): boolean => {
    // A fault from before the request is the setting, which the picture shows and the request's caption cites.
    if (i < requestAt) return true;
    // A fault that is told by what a node did, as in "b crashed", stays. The others quote a command such as `cut`.
    if (!moment.sentences.every(({ facts }) => 'command' in facts)) return false;
    // If such a command did affect a quick operation, the caption of the lost message cites it.
    if (isQuick && !isConcluded) return true;
    // Otherwise, the command is left out if it changed nothing in the picture.
    return conditionsAt(moments[i - 1]) === conditionsAt(moment);
  };

  // The story of a slow read is the delay, and not how a node then simply answered it.
  const isPlainAnswer = (moment: Moment): boolean => {
    const isOnlyService = hasOneServer && service.length === 1 && moment === service[0];
    return isSlowRead && isOnlyService && moment.rank < RANKS.decision && hasEffect(moment, 'answered');
  };

  // A trial that led to no election matters only if its candidate served the operation.
  const isUnrelatedTrial = (moment: Moment): boolean => {
    const candidate = isTrial(moment) ? moment.machines[0] : moment.answersTrialOf;
    if (candidate === undefined || elections.length > 0) return false;
    return service.every(({ machines }) => !machines.includes(candidate));
  };

  // If the one node that the client addressed never acted, nothing that the cluster decided could matter.
  const isNeverServed = hasOneServer && service.length === 0;
  const isUnrelatedDecision = ({ changes, ops }: Moment): boolean =>
    isNeverServed && changes === 0 && !ops.includes(op);

  const isContextSentence = ({ rule, op: about = NO_OP }: Sentence, moment: Moment): boolean => {
    if (rule === undefined) return false;
    if (electionStages.has(rule.id) || rule.prominence === 'background') return true;
    // One handler may refuse several operations. If it served the played one, the others' refusals are left out.
    const refusesOther = rule.effect === 'refused' && about !== NO_OP && about !== op;
    return refusesOther && moment.ops.includes(op);
  };

  return moments.flatMap((moment, i) => {
    if (moment.isFault) return isIrrelevantFault(moment, i) ? [] : [moment];
    if (isAboutClient(moment) || moment.sentences.length === 0) return [moment];
    if (isPlainAnswer(moment) || isUnrelatedTrial(moment) || isUnrelatedDecision(moment)) return [];

    const sentences = moment.sentences.filter((sentence) => !isContextSentence(sentence, moment));
    return sentences.length === 0 ? [] : [{ ...moment, sentences }];
  });
}

/** The faults, partition and settings in a moment's picture, as a text to compare. */
const conditionsAt = (moment: Moment | undefined): string =>
  JSON.stringify([moment?.cluster.otherFaults, moment?.cluster.sides, moment?.cluster.settings]);

/** If an operation is played, most moments that do not serve it become details, shown only if they led to a change. */
function rankOf(moment: Moment, { op, isQuick, isAdministrative, isCausedBy }: Focus): number {
  const { rank, ops, sentences } = moment;
  if (op === NO_OP || ops.includes(op)) return rank;
  if (isAboutClient(moment)) return RANKS.detail;
  if (rank >= RANKS.essential) return rank;
  // The decisions that a command such as `stepdown` sets off are its story, although they serve no operation.
  if (isAdministrative && rank === RANKS.decision && isCausedBy(moment, op)) return rank;

  // Background work, such as an election, may explain why an operation took long.
  const isBackgroundWork = ops.length === 0;
  if (isBackgroundWork) return isQuick ? RANKS.detail : rank;
  return sentences.some(concernsCluster) ? rank : RANKS.detail;
}

/** Such a decision is about no operation, even if an operation's message set it off. */
const concernsCluster = ({ rule }: Sentence): boolean =>
  ['elected', 'stepped-down', 'detected'].includes(rule?.effect ?? '');

/** Gives the opening to the sentences that have none, except those about a client or about the cluster as a whole. */
function withOpening(moment: Moment, opening: Clause | undefined): Moment {
  if (opening === undefined || isAboutClient(moment)) return moment;
  const decisions = moment.sentences.filter(({ rule }) => rule !== undefined);
  if (decisions.length > 0 && decisions.every(concernsCluster)) return moment;

  const sentences = moment.sentences.map((sentence) => {
    const isExempt = sentence.opening !== undefined || concernsCluster(sentence) || nodesIn(sentence).some(isClient);
    return isExempt ? sentence : { ...sentence, opening };
  });
  return { ...moment, sentences };
}

const UNNAMED_WRITE = /\bthe (write|record|update)\b/;

/** The operation that a rule's wording refers to without naming it. */
const unnamedWriteOf = ({ template, op }: Sentence): OpId | undefined =>
  op !== NO_OP && UNNAMED_WRITE.test(template) ? op : undefined;

/** True if "the write" would mean different operations in different captions. */
function hasSeveralUnnamedWrites(moments: readonly Moment[], focus: Focus): boolean {
  const notable = moments.filter((moment) => rankOf(moment, focus) > RANKS.detail);
  const sentences = notable.flatMap((moment) => moment.sentences);
  return new Set(sentences.flatMap((sentence) => unnamedWriteOf(sentence) ?? [])).size > 1;
}

function nameWrites(moment: Moment, { operationText }: Focus): Moment {
  const sentences = moment.sentences.map((sentence) => {
    const op = sentence.opening === undefined ? unnamedWriteOf(sentence) : undefined;
    return op === undefined
      ? sentence
      : { ...sentence, opening: clause('for {command:code}', { command: operationText(op) }) };
  });
  return { ...moment, sentences };
}

/** Says that a decision answered an overdue message. A sentence that recalls an earlier wait is left as it is. */
function markOverdue(moment: Moment): Moment {
  if (moment.sentences.every(({ rule }) => rule === undefined)) return moment;
  const late = clause('on receiving a delayed message');
  const mark = ({ opening, ...sentence }: Sentence): Sentence => ({
    ...sentence,
    opening: opening === undefined ? late : clause('{late:clause} {opening:clause}', { late, opening }),
  });
  return { ...moment, sentences: moment.sentences.map((each) => (each.isRecalled ? each : mark(each))) };
}

/**
 * A read changes no data, except by a repair. So that other changes do not seem to be its doing, the first of each run
 * of them begins with "meanwhile", if there is room.
 */
export function markBackground(moments: readonly Moment[], { op, isRead, fits }: Focus): readonly Moment[] {
  if (!isRead) return moments;
  let needsMark = true;
  return moments.map((moment) => {
    if (moment.ops.includes(op)) {
      needsMark = true;
      return moment;
    }
    if (!needsMark || moment.changes === 0) return moment;

    needsMark = false;
    const marked = withOpening(moment, clause('meanwhile'));
    return fits(marked.sentences) ? marked : moment;
  });
}

/** Names the operation that a moment served, if that is not the played one. */
function openingOf(moment: Moment, { op: played, wasRead, operationText }: Focus): Clause | undefined {
  const { ops, changes } = moment;
  const [op] = ops;
  // Several values that arrive together belong to several operations.
  if (op === undefined || ops.includes(played) || changes > 1) return undefined;
  const command = operationText(op);
  if (played !== NO_OP)
    return clause(op < played ? 'for the earlier {command:code}' : 'for the later {command:code}', { command });

  // If a wait is played, most sentences make sense alone. The exceptions are a read's repair, and the decisions that
  // speak of "the request" or "the client".
  if (wasRead(op) && hasEffect(moment, 'repaired')) return clause('for the earlier {command:code}', { command });
  const speaksOfRequest = changes === 0 && hasEffect(moment, 'answered', 'waited', 'refused');
  return speaksOfRequest ? clause('for {command:code}', { command }) : undefined;
}

/** After the result, only the operation's own consequences get steps. Other changes share one. */
function foldAftermath(moments: readonly Moment[], focus: Focus): readonly Moment[] {
  const resultAt = moments.findIndex(({ result }) => result === focus.op);
  if (resultAt < 0) return moments;
  const upToResult = moments.slice(0, resultAt + 1);
  const aftermath = moments
    .slice(resultAt + 1)
    .filter((moment) =>
      isConsequence(moment, focus) ? !isRoutineReplication(moment, focus) : isNotable(moment, focus),
    );

  const unrelated = aftermath.filter((moment) => !isConsequence(moment, focus));
  const folded = aftermath.flatMap((moment) => {
    if (moment === unrelated.at(-1)) return [combineInOneCaption(unrelated, focus)];
    return unrelated.includes(moment) ? [] : [moment];
  });
  return [...upToResult, ...folded];
}

function isConsequence(moment: Moment, { op, isRead, isCausedBy }: Focus): boolean {
  const servesOperation = moment.ops.includes(op);
  // The only consequence of a read is a repair.
  if (isRead) return servesOperation && moment.rank >= RANKS.decision;
  return servesOperation || isCausedBy(moment, op);
}

/** One moment in place of several, with as many of their sentences as fit. */
function combineInOneCaption(moments: readonly Moment[], { fits }: Focus): Moment {
  const caption: Sentence[] = [];
  for (const sentence of condense(moments.flatMap(({ sentences }) => sentences)))
    if (caption.length === 0 || fits([...caption, sentence])) caption.push(sentence);
  return moments.reduce((first, second) => combine(first, second, caption));
}

/** True if a moment after the result is worth telling, although the operation did not cause it. */
const isNotable = ({ rank, changes, isFault }: Moment, { isAdministrative }: Focus): boolean =>
  rank === RANKS.essential && (changes > 0 || isFault || isAdministrative);

/** The story of a slow write is the delay, and not how the other replicas followed afterwards. */
function isRoutineReplication({ changes, sentences }: Moment, focus: Focus): boolean {
  const isSlowWrite = focus.isAcknowledged && !focus.isQuick && !focus.isRead && !focus.isAdministrative;
  if (!isSlowWrite || changes === 0) return false;
  return sentences.every(({ rule }) => rule === undefined || (rule.effect === 'stored' && rule.prominence !== 'major'));
}

const isTrial = ({ sentences }: Moment): boolean => sentences.some(({ rule }) => rule?.isTrial);
/** By convention, a rule that grants a vote has the effect `noted` and a fact called `candidate`. */
const grantsVote = ({ rule, facts }: Sentence): boolean => rule?.effect === 'noted' && 'candidate' in facts;

/**
 * Of the trials before an election, only the winner's last is told, in one step with its answers.
 * If no election follows, the trials decided the outcome, and they all stay.
 */
function foldTrials(moments: readonly Moment[]): readonly Moment[] {
  const kept: Moment[] = [];
  // The walk goes backwards in time, so this is the next election, with the consents between here and there.
  let election: { readonly winner: MachineId; consents: Moment[]; hasTrial: boolean } | undefined;
  for (const moment of moments.toReversed()) {
    const node = moment.machines[0] as MachineId;
    if (hasEffect(moment, 'elected')) election = { winner: node, consents: [], hasTrial: false };

    const belongsToTrial = isTrial(moment) || moment.answersTrialOf !== undefined;
    if (election === undefined || !belongsToTrial) {
      kept.push(moment);
    } else if (isTrial(moment)) {
      if (node !== election.winner || election.hasTrial) continue;
      election.hasTrial = true;
      kept.push(withConsents(moment, election.consents));
    } else if (moment.sentences.some(grantsVote)) {
      election.consents.unshift(moment);
    } else if (moment.sentences.some(({ rule }) => rule?.prominence === 'major')) {
      // Of the refusals, only the major ones are told.
      kept.push(moment);
    }
  }
  return kept.reverse();
}

/** Adds a sentence such as "b and c agreed", for those of the consents that answered this trial at once. */
function withConsents(trial: Moment, consents: readonly Moment[]): Moment {
  const answers = consents.filter(
    ({ answersTrialOf, atUs }) => answersTrialOf === trial.machines[0] && atUs - trial.atUs <= SIMULTANEOUS_US,
  );
  if (answers.length === 0) return trial;
  const voters = [...new Set(answers.flatMap(({ machines }) => machines))].sort((a, b) => a - b);
  const agreed = { ...clause('{voters:nodes} agreed', { voters }), opening: trial.sentences[0]?.opening };
  return {
    ...trial,
    times: 1,
    rows: [...trial.rows, ...answers.flatMap(({ rows }) => rows)],
    sentences: [...trial.sentences, agreed],
  };
}
