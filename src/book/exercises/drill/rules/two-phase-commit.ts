import { joinWithAnd } from '../../../../core/text.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeName, range } from '../shared/nodes.ts';
import { textTable } from '../shared/table.ts';

type State = 'has not voted' | 'voted no' | 'voted yes' | 'committed' | 'aborted';

interface Participant {
  readonly name: string;
  readonly state: State;
  readonly isReachable: boolean;
}

const [COMMIT, ABORT, WAIT] = ['commit its changes', 'abort its changes', 'wait, with its locks'];

/** The table shows what a participant did, so that it does not repeat a choice. */
const OBSERVED: Readonly<Partial<Record<State, string>>> = {
  committed: 'applied its writes',
  aborted: 'undid its writes',
};

/**
 * The states that can occur together: before a decision, after commit, and after abort. A state that is listed twice
 * is drawn twice as often. A participant that has voted yes and knows no decision is in doubt.
 */
const PHASES: readonly (readonly State[])[] = [
  ['voted yes', 'voted yes', 'has not voted', 'voted no'],
  ['voted yes', 'committed'],
  ['voted yes', 'aborted'],
];

/** What a participant in doubt may do after finding another in this state, and why. */
const EVIDENCE: Readonly<Partial<Record<State, readonly [action: string, reason: string]>>> = {
  committed: [COMMIT, 'has committed, so the coordinator decided to commit'],
  aborted: [ABORT, 'has aborted, so the coordinator cannot have decided to commit'],
  'voted no': [ABORT, 'voted no, so the coordinator cannot have decided to commit'],
  'has not voted': [ABORT, 'has not voted, so there is no decision to commit, and it can abort now to rule one out'],
};

/** The cooperative termination protocol, for a participant that voted yes and asks the `others`. */
function terminate(others: readonly Participant[]): readonly [action: string, explanation: string] {
  for (const { name, state, isReachable } of others) {
    const evidence = EVIDENCE[state];
    if (isReachable && evidence !== undefined)
      return [evidence[0], `Participant a can reach ${name}, which ${evidence[1]}.`];
  }
  const hidden = others.filter(({ isReachable }) => !isReachable).map(({ name }) => name);
  const unknown = hidden.length === 0 ? '' : `, and it cannot learn the state of ${joinWithAnd(hidden)}`;
  return [
    WAIT,
    `Everyone that a can reach is in doubt too${unknown}. For all that a knows, the coordinator logged commit, or missed a vote and logged abort.`,
  ];
}

/** A case lists the participants other than a. */
export const twoPhaseCommit: Drill<readonly Participant[]> = {
  name: 'two-phase-commit',
  title: 'Two-phase commit without its coordinator',
  generate(random, target) {
    const states = random.pick(PHASES);
    const others = range(3).map((i) => ({
      name: nodeName(i + 1),
      state: random.pick(states),
      isReachable: random.chance(0.7),
    }));
    // With one informed participant at most, its state does not decide the answer unless a can reach it.
    const isRich =
      others.some(({ isReachable }) => isReachable) && others.filter(({ state }) => state !== 'voted yes').length <= 1;
    // `target` is the same in every attempt, so each action is the answer equally often.
    const wanted = [COMMIT, ABORT, WAIT][target % 3];
    return isRich && terminate(others)[0] === wanted ? others : undefined;
  },
  vary: (others) =>
    others.flatMap((other, i) => [
      [
        others.with(i, { ...other, isReachable: !other.isReachable }),
        `a ${other.isReachable ? 'cannot' : 'can'} reach ${other.name}`,
      ],
      // A commit is possible only if everyone has voted yes.
      ...(others.every(({ state }) => state === 'voted yes')
        ? [[others.with(i, { ...other, state: 'committed' }), `${other.name} has ${OBSERVED.committed}`] as const]
        : []),
    ]),
  pose(others) {
    const [answer, explanation] = terminate(others);
    return {
      prompt:
        'The coordinator of a two-phase commit has crashed. Participant a voted yes and has received no decision, ' +
        'so it asks the participants that it can reach. What should it do then?',
      figure: textTable(
        ['participant', 'state', 'reachable from a'],
        others.map(({ name, state, isReachable }) => [name, OBSERVED[state] ?? state, isReachable ? 'yes' : 'no']),
      ),
      form: choiceForm([COMMIT, ABORT, WAIT]),
      answer,
      explanation,
    };
  },
};
