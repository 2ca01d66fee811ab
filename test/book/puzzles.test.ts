import { describe, expect, it } from 'vitest';
import { designRules } from '../../src/book/exercises/design/grade.ts';
import { orderRules } from '../../src/book/exercises/order/grade.ts';
import type { Puzzle } from '../../src/book/exercises/puzzle/rules.ts';
import { countReplicasBeforeAck, measureWriteTiming } from '../../src/book/exercises/timeline/write-timing.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import {
  buildChapter,
  buildExercise,
  codeFence,
  formatProblem,
  openTestSession,
  parseTestChapter,
} from './chapter-fixtures.ts';

const validate = (body: string): string[] => validateChapter(buildChapter(body), openTestSession).map(formatProblem);
const rulesOf = ({ kind }: Puzzle) => (kind === 'design' ? designRules : orderRules);
const buildPuzzleChoices = (puzzle, open) => rulesOf(puzzle).listChoices(puzzle, open);
const gradePuzzle = (puzzle, answer, open) => rulesOf(puzzle).grade(puzzle, answer, open);
const solvePuzzle = (puzzle, open) => rulesOf(puzzle).solve(puzzle, open);

const buildPuzzle = (yaml: string): Puzzle => {
  const exercise = buildExercise(yaml);
  if (exercise.kind !== 'design' && exercise.kind !== 'order') throw new Error('invariant violated: it is a puzzle');
  return exercise;
};

const DESIGN = `
kind: design
slug: one-may-die
title: One may die
question: How many copies?
choose: { write: [one, quorum, all], read: [one, quorum, all] }
incidents:
  - text: nobody hears an old price
    run: |
      use cassandra net=wan; set price 40; settle
      set price 45 level=$write
      read price@b level=$read
    goal: expect 45; expect took < 100ms
  - text: c dies
    run: |
      use cassandra; settle; crash c
      set price 45 level=$write
      expect ok
      read price@b level=$read
    goal: expect ok
near:
  - { answer: "one, one", feedback: Nobody knows how old. }
  - { answer: { write: all }, feedback: One dead machine is enough. }
`;

const ORDER = `
kind: order
slug: who-first
title: Who first?
setup: |
  use etcd
  delay a -> c 50ms
question: What comes first?
command: "ana: set order ana"
items:
  - { text: c can say it, when: "expect order@c = ana" }
  - { text: Ana hears ok, when: "expect op 3 ok" }
  - { text: a can say it, when: "expect order@a = ana" }
near:
  - { answer: [1, 3, 2], feedback: c is far away. }
`;

const HISTORY_ORDER = `
kind: order
slug: the-film
title: The film
setup: |
  use zookeeper
  set seat free
  delay a -> c 3s
  ana@a: set seat ana
  ben@c: read seat
question: In which order was everybody told the truth?
legal: sequential
near:
  - { answer: [2, 4, 5], feedback: By the clock Ben was told something wrong. }
`;

const HISTORY_EXERCISE = `
kind: judge
slug: guilty
title: Who is guilty?
setup: use cassandra; set seat free; settle; partition c
history: |
  ana@a: set seat ana
  ben@c: read seat
  ana@a: read seat
question: Which answer is wrong?
ask: operation
near:
  - { answer: 7, feedback: Ana is right. }
`;

describe('puzzles', () => {
  it.each([
    ['a design', DESIGN, ['quorum', 'one']],
    ['an ordering of events', ORDER, ['3', '2', '1']],
    ['an order that explains a history', HISTORY_ORDER, ['2', '5', '4']],
  ])('solves %s by simulation', (_, yaml, answer) => {
    expect(runToCompletion(solvePuzzle(buildPuzzle(yaml), openTestSession))).toEqual(answer);
    expect(runToCompletion(gradePuzzle(buildPuzzle(yaml), answer, openTestSession)).correct).toBe(true);
    expect(validate(codeFence('exercise', yaml))).toEqual([]);
  });

  it('reports failed incidents and feedback for a wrong answer', () => {
    const { correct, results, nearMiss } = runToCompletion(
      gradePuzzle(buildPuzzle(DESIGN), ['all', 'one'], openTestSession),
    );
    expect([correct, results.map(({ held }) => held), nearMiss?.feedback]).toEqual([
      false,
      [true, false],
      'One dead machine is enough.',
    ]);
  });

  it('lists the operations of a history with their results', () => {
    const { steps } = runToCompletion(buildPuzzleChoices(buildPuzzle(HISTORY_ORDER), openTestSession));
    expect(steps[0]?.options).toEqual([
      { id: '2', text: 'you writes seat: free' },
      { id: '4', text: 'ana writes seat: ana' },
      { id: '5', text: 'ben reads seat: free' },
    ]);
  });

  it.each([
    [
      'an incident that passes with every choice',
      DESIGN,
      'goal: expect 45; expect took < 100ms',
      'goal: expect price@a = 45',
      /passes with every choice/,
    ],
    ['an incident that is refused', DESIGN, 'crash c', 'crash z', /with one, one the incident "c dies" was rejected/],
    ['a near miss that is right', DESIGN, '"one, one"', '"quorum, quorum"', /near miss 1 is a correct answer/],
    [
      'an unreachable near miss',
      DESIGN,
      '"one, one"',
      '{ }',
      /near miss 2 always triggers the feedback of an earlier one/,
    ],
    ['no near miss', ORDER, /near:[\s\S]*/, '', /it has no near miss/],
    ['an item that never happens', ORDER, 'order@c = ana', 'order@c = ben', /it has no correct answer/],
    [
      'a near miss that leaves something out',
      HISTORY_ORDER,
      '[2, 4, 5]',
      '[2, 4]',
      /must list each item once: 2, 4, 5/,
    ],
  ])('validation reports %s', (_, yaml, from, to, expected) => {
    expect(validate(codeFence('exercise', yaml.replace(from, to)))).toEqual(
      expect.arrayContaining([expect.stringMatching(expected)]),
    );
  });

  it.each([
    ['nothing to choose', DESIGN, /choose: .*/, 'choose: all', /choose: must map each setting to its options/],
    [
      'one option',
      DESIGN,
      'read: [one, quorum, all]',
      'read: [one]',
      /read: needs a plain name, and two to nine options/,
    ],
    [
      'an answer with an unknown option',
      DESIGN,
      '"one, one"',
      '"one, two"',
      /this answer does not match the options in choose:; one option for each choice/,
    ],
    ['a broken command', DESIGN, 'crash c', 'crash "c', /^07-small\.md:22:36: this quote is not closed/],
    ['an item without an expectation', ORDER, 'expect order@c = ana', 'read order', /when: must end with an expect/],
    ['a missing command', ORDER, 'command: "ana: set order ana"\n', '', /needs command:/],
    [
      'an order by another model',
      HISTORY_ORDER,
      'legal: sequential',
      'legal: causal',
      /legal: must name a model with a single total order/,
    ],
  ])('parsing reports %s', (_, yaml, from, to, expected) => {
    const { problems } = parseTestChapter(codeFence('exercise', yaml.replace(from, to)));
    expect(problems.map(formatProblem)).toEqual(expect.arrayContaining([expect.stringMatching(expected)]));
  });
});

describe('a history exercise', () => {
  it('uses the checker to find the violating operation', () => {
    expect(validate(codeFence('exercise', HISTORY_EXERCISE))).toEqual([]);
  });

  it('offers only operations', () => {
    const { choices } = buildExercise(
      HISTORY_EXERCISE.replace('  ben@c: read', '  show; status; why\n  ben@c: read').replace(
        'answer: 7',
        'answer: 10',
      ),
    );
    expect(choices.map(({ text }) => text)).toEqual([
      'set seat free',
      'ana@a: set seat ana',
      'ben@c: read seat',
      'ana@a: read seat',
    ]);
  });

  it('asks for the strongest model that allows the history', () => {
    const models = HISTORY_EXERCISE.replace('ask: operation', 'models: [linearizable, sequential, causal]').replace(
      'answer: 7',
      'answer: none',
    );
    expect(validate(codeFence('exercise', models))).toEqual([]);
  });
});

describe('a timeline', () => {
  const TIMELINE = `
# both | Two of three are enough.
use etcd
delay a c 50ms
ana: set order ana
# one | It waits for nobody.
use cassandra; settle
ana: set order ana
`;

  it('finds how many nodes store the write before it is acknowledged', () => {
    const block = buildChapter(codeFence('cap timeline name=when-ok', TIMELINE)).sections[0]?.blocks[0];
    if (block?.kind !== 'timeline') throw new Error('invariant violated: the chapter has one timeline');
    const rows = block.exercise.rows.map((row) => runToCompletion(measureWriteTiming(row, openTestSession)));
    expect(rows.map(({ marks }) => marks.map(({ node }) => node).join(''))).toEqual([
      'abc',
      expect.stringMatching(/^a/),
    ]);
    expect(rows.map(countReplicasBeforeAck)).toEqual([2, 1]);
    expect(validate(codeFence('cap timeline name=when-ok', TIMELINE))).toEqual([]);
  });
});
