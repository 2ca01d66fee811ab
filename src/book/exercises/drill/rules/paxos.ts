import { majoritySize } from '../../../../core/majority.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill, Variation } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import { textTable } from '../shared/table.ts';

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
  /** True if it receives the prepare in question. */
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

export const paxos: Drill<Prepare> = {
  name: 'paxos',
  title: 'Rival proposers in Paxos',
  generate(random, target) {
    const ballots = random.shuffle(range(9).map((i) => i + 1)).slice(0, 5);
    const [first = 0, second = 0, third = 0, ballot = 0, higher = 0] = ballots.sort((a, b) => a - b);
    const reaching = (acceptors: readonly Acceptor[], count: number): readonly Acceptor[] => {
      const reached = random.shuffle(acceptors).slice(0, count);
      return acceptors.map((acceptor) => ({ ...acceptor, isReached: reached.includes(acceptor) }));
    };
    const promise = (acceptors: readonly Acceptor[], promised: number): readonly Acceptor[] =>
      acceptors.map((acceptor) => (acceptor.isReached ? { ...acceptor, promised } : acceptor));
    // The rivals follow the protocol while messages are lost, so the state can really arise.
    let acceptors: readonly Acceptor[] = range(NODES).map((i) => ({
      name: nodeName(i),
      promised: 0,
      accepted: [],
      isReached: false,
    }));
    for (const rival of random.chance(0.5) ? [first, second, third] : [first, third]) {
      acceptors = reaching(acceptors, QUORUM);
      const proposal = {
        ballot: rival,
        value: valueToPropose({ ballot: rival, acceptors }, random.pick(RIVAL_VALUES)),
      };
      acceptors = reaching(promise(acceptors, rival), random.chance(0.7) ? 1 : 2).map((acceptor) =>
        acceptor.isReached ? accept(acceptor, proposal) : acceptor,
      );
    }
    acceptors = promise(reaching(acceptors, random.int(0, 2)), higher);
    if (countValues(acceptors) < 2) return undefined;
    const wanted = CHOICES[target % CHOICES.length];
    // If the answer is a rival's value, two questions of three have both values among the replies.
    const minReported = target % CHOICES.length < RIVAL_VALUES.length && target % 3 > 0 ? 2 : 0;
    const isRich = (promises: readonly Acceptor[]): boolean =>
      promises.length >= QUORUM - 1 && countValues(promises) >= minReported;
    return range(10)
      .map(() => ({ ballot, acceptors: reaching(acceptors, random.int(QUORUM, QUORUM + 1)) }))
      .find(
        (prepare) =>
          isRich(promisesFor(prepare)) && hasOneAnswer(prepare) && valueToPropose(prepare, OWN_VALUE) === wanted,
      );
  },
  vary: ({ ballot, acceptors }) =>
    acceptors
      .flatMap((acceptor, i): readonly Variation<Prepare>[] => {
        const { name, isReached, promised, accepted } = acceptor;
        const withAcceptor = (changed: Acceptor): Prepare => ({ ballot, acceptors: acceptors.with(i, changed) });
        return [
          [
            withAcceptor({ ...acceptor, isReached: !isReached }),
            `the prepare ${isReached ? 'does not reach' : 'reaches'} ${name}`,
          ],
          ...proposalsOf(acceptors)
            .filter((proposal) => proposal.ballot >= promised)
            .map(
              (proposal) =>
                [withAcceptor(accept(acceptor, proposal)), `${name} has accepted ${formatProposal(proposal)}`] as const,
            ),
          // An acceptor that has made no promise since has reported its last proposal to nobody.
          ...proposalsOf([acceptor])
            .filter((proposal) => proposal.ballot === promised)
            .map(
              (lost) =>
                [
                  withAcceptor({ ...acceptor, accepted: accepted.slice(0, -1) }),
                  `${name} never received ${formatProposal(lost)}`,
                ] as const,
            ),
        ];
      })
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
