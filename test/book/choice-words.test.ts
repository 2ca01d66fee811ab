import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { findFittingChoices, findSpelledChoice } from '../../src/book/choice-words.ts';
import { kindOf } from '../../src/book/exercises/registry.ts';
import { parseTitle } from '../../src/book/markdown/fragment.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { listSkills } from '../../src/reader/practice/skills.ts';
import { parse } from '../export/helpers.ts';
import { book } from '../tui/headless-reader.ts';

it.each([
  ['160MS.', ['80 ms', '160 ms, two round trips']],
  ['r+w>n', ['R + W < N', 'R + W > N']],
  ['yes', ['no', 'yes: nothing is lost']],
  ['two', ['none', 'two, one for each send']],
  ['-5 seats', ['5 seats', '-5 seats']],
  ['日本', ['東京', '日本']],
])('`%s` spells the second of %j', (line, choices) => {
  expect(findSpelledChoice(choices, line)).toBe(1);
});

it.each([
  ['R + W < N', ['R + W > N', 'R = 1'], []],
  ['only the parking ticket', ['a drink', 'a drink and the parking ticket'], [1]],
  ['carl', ['carl, mara', 'mara'], [0]],
  ['10', ['10, 20', '30'], [0]],
  ['12', ['1 2', '1.2'], []],
  ['yes', ['yes, now', 'yes, later'], [0, 1]],
  ['1 ms', ['0.1 ms', '80 ms'], []],
  ['2 nodes', ['one node', 'two nodes'], [1]],
  ['neither', ['both of them', 'neither of them'], [1]],
  ['pc el', ['PC/EC', 'PC/EL'], [1]],
  ['acknowledged', ['it is not acknowledged', 'it fails'], [0]],
  ['a', ['a timeout error', 'free'], []],
  ['a', ['only node a', 'a and b'], [0]],
  ['the', ['the old value', 'an error'], []],
])('`%s` is not scored among %j, and loosely fits %j', (line, choices, expected) => {
  expect(findSpelledChoice(choices, line)).toBeUndefined();
  expect(findFittingChoices(choices, line, true)).toEqual(expected);
});

describe('in the choices of the book, the workshop and each skill', () => {
  let lists: string[][];
  beforeAll(() => {
    const workshop = parse(readFileSync(new URL('../../chapters/workshops/cap-60.md', import.meta.url), 'utf8'));
    const written = [...book, workshop]
      .flatMap(({ sections }) => sections.flatMap(({ blocks }) => blocks))
      .map(
        ({ prediction, exercise }) => prediction?.choices ?? (exercise && kindOf(exercise).writtenChoices?.(exercise)),
      )
      .map((choices) => choices?.map(({ text }) => parseTitle(text)));
    const drawn = listSkills(book)
      .map(({ generator }) => runToCompletion(generator.draw(1, openSession)))
      .map((question) => runToCompletion(question.describe(openSession)).choices);
    lists = [...written, ...drawn].filter((choices) => choices?.length > 0);
    expect(lists.length).toBeGreaterThan(150);
  }, 60_000);

  it('a whole text names its own choice', () => {
    for (const choices of lists)
      for (const [i, text] of choices.entries())
        expect(findSpelledChoice(choices, `${text.replaceAll(' ', '  ')}.`), text).toBe(i);
  });

  it('a mix of their words is scored only as a whole text, or a leading yes, no or quantity', () => {
    const squeeze = (text) => text.toLowerCase().replace(/\s|[.,;:!?]+$/g, '');
    for (const choices of lists) {
      const words = choices.map((text) => text.split(' '));
      const mixes = fc.oneof(
        ...words.map((own) => fc.subarray(own)),
        fc.shuffledSubarray([...words.flat(), 'not', 'only', '<'], { maxLength: 4 }),
      );
      const property = fc.property(mixes, (mix) => {
        const line = mix.join(' ');
        const chosen = choices[findSpelledChoice(choices, line)];
        if (chosen === undefined || squeeze(chosen) === squeeze(line)) return;
        expect(squeeze(line)).toMatch(/^(yes$|no$|(about)?(\d|zero|one|two|three|four|five|six|seven|eight|nine|ten))/);
        expect(choices.filter((text) => squeeze(text.split(/[,;:.] /)[0]) === squeeze(line))).toEqual([chosen]);
      });
      fc.assert(property, { numRuns: 50 });
    }
  });
});
