import { majoritySize } from '../../../../core/majority.ts';
import type { SeededRandom } from '../../../../core/random.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill, Variation } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import { textTable } from '../shared/table.ts';

// Asks which value a Paxos proposer may propose after its prepare. It needs promises from a majority, and must then
// adopt the reported proposal with the highest ballot, or may use its own value if none is reported. Rival proposers
// have run before it, and have left the acceptors with different values.

interface Proposal {
  readonly ballot: number;
  readonly value: string;
}

interface Acceptor {
  readonly name: string;
  /** 0 if it has promised nothing. */
  readonly promised: number;
  /** Every proposal that it has accepted. It reports only the last. */
  readonly accepted: readonly Proposal[];
  /** True if it receives the prepare in question. While a case is generated, it refers to the latest message. */
  readonly isReached: boolean;
}

/** A prepare of single-decree Paxos, and the acceptors just before it arrives. */
interface Prepare {
  readonly ballot: number;
  readonly acceptors: readonly Acceptor[];
}

const NODES = 5;
const QUORUM = majoritySize(NODES);
const RIVAL_VALUES = ['Ana', 'Ben'];
const [OWN_VALUE, NO_VALUE] = ['Eve', 'no value'];
const CHOICES = [...RIVAL_VALUES, OWN_VALUE, NO_VALUE];

const promisesFor = ({ ballot, acceptors }: Prepare): readonly Acceptor[] =>
  acceptors.filter(({ isReached, promised }) => isReached && promised < ballot);

/** The accepted proposals, highest ballot first. */
const proposalsOf = (acceptors: readonly Acceptor[]): readonly Proposal[] =>
  acceptors.flatMap(({ accepted }) => accepted.slice(-1)).sort((a, b) => b.ballot - a.ballot);

const countValues = (acceptors: readonly Acceptor[]): number =>
  new Set(proposalsOf(acceptors).map(({ value }) => value)).size;

function valueToPropose(prepare: Prepare, own: string): string {
  const promises = promisesFor(prepare);
  return promises.length < QUORUM ? NO_VALUE : (proposalsOf(promises)[0]?.value ?? own);
}

/** With more promises than it needs, a proposer could choose among majorities, and so among values. */
const hasOneAnswer = (prepare: Prepare): boolean =>
  promisesFor(prepare).length <= QUORUM && prepare.acceptors.filter(({ isReached }) => isReached).length >= QUORUM;

const accept = (acceptor: Acceptor, proposal: Proposal): Acceptor =>
  proposal.ballot < acceptor.promised
    ? acceptor
    : { ...acceptor, promised: proposal.ballot, accepted: [...acceptor.accepted, proposal] };

const formatProposal = ({ ballot, value }: Proposal): string => `(${ballot}, ${value})`;
const namesOf = (acceptors: readonly Acceptor[]): string => joinWithAnd(acceptors.map(({ name }) => name));

function explain(prepare: Prepare): string {
  const promises = promisesFor(prepare);
  const refusals = prepare.acceptors.filter((acceptor) => acceptor.isReached && !promises.includes(acceptor));
  const refused =
    refusals.length === 0 ? '' : `The prepare is refused by ${namesOf(refusals)}, because of a higher promise. `;
  if (promises.length < QUORUM)
    return `${refused}The proposer has ${promises.length} of the ${QUORUM} promises that it needs, so it cannot propose yet.`;
  const reported = [...new Set(proposalsOf(promises).map(formatProposal))];
  const conclusion =
    reported.length === 0
      ? 'None of them has accepted a value, so no lower ballot can have chosen one, and the proposer may use its own.'
      : `They report ${joinWithAnd(reported)}, and the proposer must adopt the reported value with the highest ballot.`;
  return `${refused}Acceptors ${namesOf(promises)} promise, and are a majority. ${conclusion}`;
}

/** Delivers the next message to `count` random acceptors. */
function reachSome(random: SeededRandom, acceptors: readonly Acceptor[], count: number): readonly Acceptor[] {
  const reached = random.shuffle(acceptors).slice(0, count);
  return acceptors.map((acceptor) => ({ ...acceptor, isReached: reached.includes(acceptor) }));
}

/** The acceptors that were reached promise `ballot`, which must be the highest so far. */
const promise = (acceptors: readonly Acceptor[], ballot: number): readonly Acceptor[] =>
  acceptors.map((acceptor) => (acceptor.isReached ? { ...acceptor, promised: ballot } : acceptor));

/**
 * Plays one rival for each of the ascending `ballots`. They follow the protocol, so the state can really arise. Each
 * prepare reaches a majority, but each proposal reaches only one or two acceptors.
 */
function playRivals(random: SeededRandom, ballots: readonly number[]): readonly Acceptor[] {
  let acceptors: readonly Acceptor[] = range(NODES).map((i) => ({
    name: nodeName(i),
    promised: 0,
    accepted: [],
    isReached: false,
  }));
  for (const ballot of ballots) {
    acceptors = reachSome(random, acceptors, QUORUM);
    const proposal = { ballot, value: valueToPropose({ ballot, acceptors }, random.pick(RIVAL_VALUES)) };
    acceptors = promise(acceptors, ballot);

    acceptors = reachSome(random, acceptors, random.chance(0.7) ? 1 : 2);
    acceptors = acceptors.map((acceptor) => (acceptor.isReached ? accept(acceptor, proposal) : acceptor));
  }
  return acceptors;
}

/** How many sets of reached acceptors are tried on one state, in search of the wanted answer. */
const PREPARES_PER_STATE = 10;

/** `target` is the same in every attempt, and picks the answer. */
function generatePrepare(random: SeededRandom, target: number): Prepare | undefined {
  // Five distinct ballots from 1 to 9: up to three for earlier rivals, the proposer's, and a higher one.
  const ballots = random.shuffle(range(9).map((i) => i + 1)).slice(0, 5);
  const [first = 0, second = 0, third = 0, ballot = 0, higher = 0] = ballots.sort((a, b) => a - b);
  const afterRivals = playRivals(random, random.chance(0.5) ? [first, second, third] : [first, third]);
  // Up to two acceptors have promised the higher ballot, and will refuse the proposer.
  const acceptors = promise(reachSome(random, afterRivals, random.int(0, 2)), higher);
  if (countValues(acceptors) < 2) return undefined;

  const wantedIndex = target % CHOICES.length;
  // If the answer is a rival's value, two questions of three have both values among the replies.
  const minReported = wantedIndex < RIVAL_VALUES.length && target % 3 > 0 ? 2 : 0;
  const isSuitable = (prepare: Prepare): boolean => {
    const promises = promisesFor(prepare);
    // A proposer that lacks a majority must miss it narrowly.
    if (promises.length < QUORUM - 1 || countValues(promises) < minReported) return false;
    return hasOneAnswer(prepare) && valueToPropose(prepare, OWN_VALUE) === CHOICES[wantedIndex];
  };
  return range(PREPARES_PER_STATE)
    .map(() => ({ ballot, acceptors: reachSome(random, acceptors, random.int(QUORUM, QUORUM + 1)) }))
    .find(isSuitable);
}

/** The cases that differ in the acceptor at `index`: in whether it is reached, or in what it has accepted. */
function varyAcceptor(
  { ballot, acceptors }: Prepare,
  acceptor: Acceptor,
  index: number,
): readonly Variation<Prepare>[] {
  const { name, isReached, promised, accepted } = acceptor;
  const variations: Variation<Prepare>[] = [];
  const add = (changed: Acceptor, change: string): void => {
    variations.push([{ ballot, acceptors: acceptors.with(index, changed) }, change]);
  };

  add({ ...acceptor, isReached: !isReached }, `the prepare ${isReached ? 'does not reach' : 'reaches'} ${name}`);

  for (const proposal of proposalsOf(acceptors))
    if (proposal.ballot >= promised)
      add(accept(acceptor, proposal), `${name} has accepted ${formatProposal(proposal)}`);

  // An acceptor that has made no promise since its last proposal has reported it to nobody, so it can be taken back.
  const last = accepted.at(-1);
  if (last?.ballot === promised)
    add({ ...acceptor, accepted: accepted.slice(0, -1) }, `${name} never received ${formatProposal(last)}`);
  return variations;
}

export const paxos: Drill<Prepare> = {
  name: 'paxos',
  title: 'Rival proposers in Paxos',
  generate: generatePrepare,
  vary: (prepare) =>
    prepare.acceptors
      .flatMap((acceptor, i) => varyAcceptor(prepare, acceptor, i))
      .filter(([changed]) => hasOneAnswer(changed)),
  pose: (prepare) => ({
    prompt:
      `A Paxos proposer, whose own value is ${OWN_VALUE}, sends a prepare with ballot ${prepare.ballot}. ` +
      'The acceptors that it reaches reply. Which value can it then propose in that ballot?',
    figure: textTable(
      ['acceptor', 'promised so far', 'accepted', 'reached'],
      prepare.acceptors.map(({ name, promised, accepted, isReached }) => [
        name,
        promised === 0 ? 'nothing' : String(promised),
        accepted.map(formatProposal).at(-1) ?? 'nothing',
        isReached ? 'yes' : 'no',
      ]),
    ),
    form: choiceForm(CHOICES),
    answer: valueToPropose(prepare, OWN_VALUE),
    explanation: explain(prepare),
  }),
};
