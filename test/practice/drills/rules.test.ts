import { describe, expect, it } from 'vitest';
import { isCorrect } from '../../../src/book/exercises/drill/drill.ts';
import { drillKind } from '../../../src/book/exercises/drill/index.ts';
import { drillInteraction } from '../../../src/book/exercises/drill/interaction.ts';
import { questionOf } from '../../../src/book/exercises/drill/parse.ts';
import { DRILLS } from '../../../src/book/exercises/drill/rules/index.ts';
import { parseExercise } from '../../../src/book/parse/exercise.ts';
import { openSession } from '../../../src/commands/index.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { renderExercise } from '../../../src/frontends/tui/views/exercise.ts';
import { createRowRenderer } from '../../../src/frontends/tui/views/renderer.ts';
import { halveUnlessRelease } from '../../harness/run-counts.ts';
import { DEFINITIONS, permutations } from './definitions.ts';

const SEEDS = Array.from({ length: halveUnlessRelease(200) }, (_, seed) => seed);

/** Each question with its contrast. They need no session. */
function drawAll(skill: string) {
  const generator = drillKind.generator(parseExercise(['kind: drill', `skill: ${skill}`], 1));
  const withText = (question) => ({ exercise: question.exercise, ...runToCompletion(question.describe(openSession)) });
  return SEEDS.map((seed) => {
    const question = runToCompletion(generator.draw(seed, openSession));
    return [withText(question), withText(runToCompletion(question.contrast(openSession)))];
  });
}

const drawn = new Map();
const pairsOf = (skill: string) => drawn.get(skill) ?? drawn.set(skill, drawAll(skill)).get(skill);
const shareOf = (skill: string, holds): number =>
  pairsOf(skill).filter(([question]) => holds(question)).length / SEEDS.length;

describe.each(DRILLS.map(({ name }) => name))('the drill %s', (skill) => {
  it('agrees with its brute-force definition, and accepts its own answer', () => {
    for (const { question, answer, explanation, exercise } of pairsOf(skill).flat()) {
      expect(DEFINITIONS[skill](question), question).toContain(answer);
      expect(
        drillInteraction.update(exercise, drillInteraction.initial, { type: 'answer', text: answer }).record.state,
      ).toBe('solved');
      expect(question + explanation).not.toMatch(/undefined|NaN|…/);
    }
  });

  it('has a contrast that neither the earlier answer nor its neighbour usually passes', () => {
    for (const guess of [
      (answer) => answer,
      (answer) => `${Number(answer) - 1}`,
      (answer) => `${Number(answer) + 1}`,
    ]) {
      const passed = pairsOf(skill).filter(
        ([first, second]) => questionOf(second.exercise).answer === guess(first.answer),
      );
      expect(passed.length / SEEDS.length).toBeLessThan(0.6);
    }
  });

  it('has a contrast that keeps most of the case', () => {
    for (const [first, second] of pairsOf(skill)) {
      expect(second.question).not.toBe(first.question);
      const [before, after] = [first, second].map(
        ({ question }) =>
          question
            .split('\n\n')[1]
            ?.split('\n')
            .map((row) => row.replace(/ +/g, ' ')) ?? [],
      );
      // A changed event or arrow spans the rows of a diagram, so count its columns instead.
      const changed = skill.endsWith('timestamps')
        ? changedColumns(first.question, second.question)
        : after.filter((row) => !before.includes(row)).length;
      // A longer log also lengthens the row of indexes.
      expect(changed, `${first.question}\n${second.question}`).toBeLessThanOrEqual(skill.startsWith('raft') ? 2 : 1);
    }
  });

  it('has no answer that is usually right', () => {
    const choices = pairsOf(skill)[0][0].choices?.length;
    for (const answer of new Set(pairsOf(skill).map(([question]) => question.answer)))
      expect(
        shareOf(skill, (question) => question.answer === answer),
        answer,
      ).toBeLessThan(choices === undefined ? 0.45 : 1 / choices + 0.1);
  });

  it('fits one screen in ASCII, and keeps its figure beside the feedback', () => {
    const draw = createRowRenderer(74, { colour: false, ascii: true });
    for (const [{ exercise, question }, other] of pairsOf(skill).slice(0, halveUnlessRelease(60))) {
      for (const state of [drillInteraction.initial, { answer: other.answer }]) {
        const rows = renderExercise(drillInteraction.view(exercise, state, 'keyboard'), '', 18, draw);
        expect(rows.length, rows.join('\n')).toBeLessThanOrEqual(18);
        expect(rows.join('\n').replace(/\? |\?$/gm, ''), question).not.toMatch(/[?~]/);
      }
    }
  });
});

function changedColumns(first: string, second: string): number {
  const [before, after] = [first, second].map((text) =>
    text
      .split('\n\n')[1]
      .split('\n')
      .map((row) => row.padEnd(74)),
  );
  return [...before[0]].filter((_, x) => before.some((row, y) => row[x] !== after[y][x])).length;
}

it('accepts exactly the legal orders of a history', () => {
  const orders = permutations([1, 2, 3, 4, 5]).map((order) => order.join(', '));
  for (const { question, exercise } of pairsOf('linearizable-order').flat())
    expect(orders.filter((order) => isCorrect(questionOf(exercise), order))).toEqual(
      DEFINITIONS['linearizable-order'](question),
    );
  expect(
    shareOf('linearizable-order', ({ question }) => DEFINITIONS['linearizable-order'](question).length > 1),
  ).toBeGreaterThan(0.2);
});

it('often has a Raft log that is longer than a winner’s but cannot win', () => {
  const share = shareOf('raft-votes', ({ question, answer }) => {
    const rows = question.split('\n').filter((row) => /^[a-e] +\d/.test(row));
    const lengths = (wins: boolean) =>
      rows.filter((row) => answer.includes(row[0]) === wins).map((row) => row.match(/\d/g).length);
    return Math.max(...lengths(false)) > Math.min(...lengths(true));
  });
  expect(share).toBeGreaterThan(0.2);
});

it('often has a Raft entry that is on a majority but not committed', () => {
  const share = shareOf('raft-commit-index', ({ question, answer }) => question.includes(`commit index ${answer},`));
  expect(share).toBeGreaterThan(0.25);
  expect(share).toBeLessThan(0.55);
});
