import { isClient, type MachineId, NO_OP, type OpId } from '../core/ids.ts';
import { type Clause, clause, nodesIn } from '../why/index.ts';
import { combine, hasEffect, isAboutClient, type Moment, RANKS, SIMULTANEOUS_US } from './moment.ts';
import { condense, type Sentence } from './sentence.ts';

// Sets the story of the played command apart from whatever else happened at the time.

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
  const story = focus.op === NO_OP || focus.isAdministrative ? moments : omitContext(moments, focus);
  const notable = story.filter((moment) => rankOf(moment, focus) > RANKS.detail);
  const writes = new Set(
    notable.flatMap(({ sentences }) => sentences.flatMap((sentence) => unnamedWriteOf(sentence) ?? [])),
  );
  const marked = foldTrials(story)
    .map((moment) => withOpening({ ...moment, rank: rankOf(moment, focus) }, openingOf(moment, focus)))
    .map((moment) => (writes.size > 1 ? nameWrites(moment, focus) : moment))
    .map((moment) =>
      moment.isOverdue && !isAboutClient(moment) && !moment.ops.includes(focus.op) ? markOverdue(moment) : moment,
    );
  return focus.op === NO_OP ? marked : foldAftermath(marked, focus);
}

/**
 * Beside a read or write, an election is told by its outcome alone, and background decisions are left
 * out, as are the failed trials of nodes that did not serve it. So is all that the cluster decided, if
 * the one node that the client addressed never acted.
 */
function omitContext(
  moments: readonly Moment[],
  { op, isQuick, isSlowRead, isConcluded, hasOneServer }: Focus,
): readonly Moment[] {
  const rules = moments.flatMap(({ sentences }) => sentences.flatMap(({ rule }) => rule ?? []));
  const elections = rules.filter(({ effect }) => effect === 'elected');
  const replaced = new Set(elections.flatMap(({ replaces = [] }) => replaces));
  /** The moments in which a server acted on the operation. */
  const service = moments.filter(
    ({ ops, machines, sentences }) => ops.includes(op) && sentences.length > 0 && !machines.every(isClient),
  );
  const start = moments.findIndex(({ request }) => request === op);

  const isIrrelevantFault = (moment: Moment, i: number): boolean => {
    // A fault from before the request is the setting, which the picture shows and the request's caption cites.
    if (i < start) return true;
    if (!moment.sentences.every(({ facts }) => 'command' in facts)) return false;
    // If a command such as `cut` did affect a quick operation, the caption of the lost message cites it.
    return (isQuick && !isConcluded) || conditionsAt(moments[i - 1]) === conditionsAt(moment);
  };

  // The story of a slow read is the delay, and not how a node then simply answered it.
  const isPlainAnswer = (moment: Moment): boolean => {
    const isOnlyService = hasOneServer && service.length === 1 && moment === service[0];
    return isSlowRead && isOnlyService && moment.rank < RANKS.decision && hasEffect(moment, 'answered');
  };

  const isUnrelatedTrial = (moment: Moment): boolean => {
    const candidate = isTrial(moment) ? moment.machines[0] : moment.answersTrialOf;
    if (candidate === undefined || elections.length > 0) return false;
    return service.every(({ machines }) => !machines.includes(candidate));
  };

  const isNeverServed = hasOneServer && service.length === 0;
  const isUnrelatedDecision = ({ changes, ops }: Moment): boolean =>
    isNeverServed && changes === 0 && !ops.includes(op);

  const isContext = ({ rule, op: about = NO_OP }: Sentence, moment: Moment): boolean => {
    if (rule === undefined) return false;
    if (replaced.has(rule.id) || rule.prominence === 'background') return true;
    const refusesOther = rule.effect === 'refused' && about !== NO_OP && about !== op;
    return refusesOther && moment.ops.includes(op);
  };

  return moments.flatMap((moment, i) => {
    if (moment.isFault) return isIrrelevantFault(moment, i) ? [] : [moment];
    if (isAboutClient(moment) || moment.sentences.length === 0) return [moment];
    if (isPlainAnswer(moment) || isUnrelatedTrial(moment) || isUnrelatedDecision(moment)) return [];

    const sentences = moment.sentences.filter((sentence) => !isContext(sentence, moment));
    return sentences.length === 0 ? [] : [{ ...moment, sentences }];
  });
}

const conditionsAt = (moment: Moment | undefined): string =>
  JSON.stringify([moment?.cluster.otherFaults, moment?.cluster.sides, moment?.cluster.settings]);

/** Beside an operation, other operations are shown only where they led to a change. */
function rankOf(moment: Moment, { op, isQuick, isAdministrative, isCausedBy }: Focus): number {
  if (op === NO_OP || moment.ops.includes(op)) return moment.rank;
  if (isAboutClient(moment)) return RANKS.detail;
  if (isAdministrative && moment.rank === RANKS.decision && isCausedBy(moment, op)) return moment.rank;
  const isAside = moment.ops.length === 0 ? isQuick : !moment.sentences.some(concernsCluster);
  return isAside && moment.rank < RANKS.essential ? RANKS.detail : moment.rank;
}

/** Such a decision is about no operation, even if an operation's message set it off. */
const concernsCluster = ({ rule }: Sentence): boolean =>
  ['elected', 'stepped-down', 'detected'].includes(rule?.effect ?? '');

function withOpening(moment: Moment, opening: Clause | undefined): Moment {
  const decisions = moment.sentences.filter(({ rule }) => rule !== undefined);
  if (opening === undefined || isAboutClient(moment) || (decisions.length > 0 && decisions.every(concernsCluster)))
    return moment;
  const mark = (sentence: Sentence): Sentence =>
    sentence.opening !== undefined || concernsCluster(sentence) || nodesIn(sentence).some(isClient)
      ? sentence
      : { ...sentence, opening };
  return { ...moment, sentences: moment.sentences.map(mark) };
}

/** The operation that a rule's wording refers to without naming it. */
const unnamedWriteOf = ({ template, op }: Sentence): OpId | undefined =>
  op !== NO_OP && /\bthe (write|record|update)\b/.test(template) ? op : undefined;

function nameWrites(moment: Moment, { operationText }: Focus): Moment {
  const sentences = moment.sentences.map((sentence) => {
    const op = sentence.opening === undefined ? unnamedWriteOf(sentence) : undefined;
    return op === undefined
      ? sentence
      : { ...sentence, opening: clause('for {command:code}', { command: operationText(op) }) };
  });
  return { ...moment, sentences };
}

function markOverdue(moment: Moment): Moment {
  if (moment.sentences.every(({ rule }) => rule === undefined)) return moment;
  const late = clause('on receiving a delayed message');
  const mark = ({ opening, ...sentence }: Sentence): Sentence => ({
    ...sentence,
    opening: opening === undefined ? late : clause('{late:clause} {opening:clause}', { late, opening }),
  });
  return { ...moment, sentences: moment.sentences.map((each) => (each.isRecalled ? each : mark(each))) };
}

/** A read changes no data but by repair, so the first of a run of other changes begins with "meanwhile". */
export function markBackground(moments: readonly Moment[], { op, isRead, fits }: Focus): readonly Moment[] {
  let isMarked = !isRead;
  return moments.map((moment) => {
    if (moment.ops.includes(op)) isMarked = !isRead;
    else if (!isMarked && moment.changes > 0) {
      isMarked = true;
      const marked = withOpening(moment, clause('meanwhile'));
      if (fits(marked.sentences)) return marked;
    }
    return moment;
  });
}

function openingOf(moment: Moment, { op: played, wasRead, operationText }: Focus): Clause | undefined {
  const { ops, changes } = moment;
  const [op] = ops;
  // Several values that arrive together belong to several operations.
  if (op === undefined || ops.includes(played) || changes > 1) return undefined;
  const command = operationText(op);
  if (played !== NO_OP)
    return clause(op < played ? 'for the earlier {command:code}' : 'for the later {command:code}', { command });
  // During a wait, only a read's repair, "the request" and "the client" need an antecedent.
  if (wasRead(op) && hasEffect(moment, 'repaired')) return clause('for the earlier {command:code}', { command });
  return changes === 0 && hasEffect(moment, 'answered', 'waited', 'refused')
    ? clause('for {command:code}', { command })
    : undefined;
}

/** After the result, only the operation's own consequences get steps. Other changes share one. */
function foldAftermath(moments: readonly Moment[], focus: Focus): readonly Moment[] {
  const { op, isRead, isCausedBy, fits } = focus;
  const end = moments.findIndex(({ result }) => result === op) + 1;
  if (end === 0) return moments;
  // The only consequence of a read is a repair.
  const isConsequence = (moment: Moment): boolean =>
    isRead
      ? moment.ops.includes(op) && moment.rank >= RANKS.decision
      : moment.ops.includes(op) || isCausedBy(moment, op);
  const after = moments
    .slice(end)
    .filter((moment) => (isConsequence(moment) ? !isRoutineReplication(moment, focus) : isNotable(moment, focus)));
  const others = after.filter((moment) => !isConsequence(moment));
  const last = others.at(-1);
  if (last === undefined) return [...moments.slice(0, end), ...after];
  const told: Sentence[] = [];
  for (const sentence of condense(others.flatMap(({ sentences }) => sentences)))
    if (told.length === 0 || fits([...told, sentence])) told.push(sentence);
  const joined = others.reduce((first, second) => combine(first, second, told));
  return [
    ...moments.slice(0, end),
    ...after
      .filter((moment) => moment === last || !others.includes(moment))
      .map((moment) => (moment === last ? joined : moment)),
  ];
}

const isNotable = ({ rank, changes, isFault }: Moment, { isAdministrative }: Focus): boolean =>
  rank === RANKS.essential && (changes > 0 || isFault || isAdministrative);

/** The story of a slow write is the delay, and not how the other replicas followed afterwards. */
const isRoutineReplication = (
  { changes, sentences }: Moment,
  { isAcknowledged, isQuick, isRead, isAdministrative }: Focus,
): boolean =>
  isAcknowledged &&
  !(isQuick || isRead || isAdministrative) &&
  changes > 0 &&
  sentences.every(({ rule }) => rule === undefined || (rule.effect === 'stored' && rule.prominence !== 'major'));

const isTrial = ({ sentences }: Moment): boolean => sentences.some(({ rule }) => rule?.isTrial);
const grantsVote = ({ rule, facts }: Sentence): boolean => rule?.effect === 'noted' && 'candidate' in facts;

/**
 * Of the trials before an election, only the winner's last is told, in one step with its answers.
 * If no election follows, the trials decided the outcome, and they all stay.
 */
function foldTrials(moments: readonly Moment[]): readonly Moment[] {
  const kept: Moment[] = [];
  let election: { readonly winner: MachineId; answers: Moment[]; isTold: boolean } | undefined;
  for (const moment of moments.toReversed()) {
    const node = moment.machines[0] as MachineId;
    if (moment.sentences.some(({ rule }) => rule?.effect === 'elected'))
      election = { winner: node, answers: [], isTold: false };
    if (election === undefined || !(isTrial(moment) || moment.answersTrialOf !== undefined)) kept.push(moment);
    else if (!isTrial(moment)) {
      if (moment.sentences.some(grantsVote)) election.answers.unshift(moment);
      else if (moment.sentences.some(({ rule }) => rule?.prominence === 'major')) kept.push(moment);
    } else if (node === election.winner && !election.isTold) {
      election.isTold = true;
      kept.push(withAnswers(moment, election.answers));
    }
  }
  return kept.reverse();
}

function withAnswers(trial: Moment, all: readonly Moment[]): Moment {
  const answers = all.filter(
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
