import '../../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import {
  numberForm,
  oneOfForm,
  orderForm,
  setForm,
  vectorForm,
} from '../../../src/book/exercises/drill/answer-forms.ts';
import { questionOf } from '../../../src/book/exercises/drill/parse.ts';
import { parseLesson } from '../../../src/book/parse/lesson.ts';
import { exerciseProgress } from '../../../src/book/progress.ts';
import { validateChapter } from '../../../src/book/validate/chapter.ts';
import { openSession } from '../../../src/commands/index.ts';
import { printExercise } from '../../../src/frontends/export/handout/exercises.ts';
import { renderExercise } from '../../../src/frontends/export/static/exercises.ts';
import { HeadlessReader, readerAt, reopen } from '../../tui/headless-reader.ts';

const FORMS = {
  number: numberForm,
  read: oneOfForm([2, 4], ''),
  vector: vectorForm(['a', 'b', 'c']),
  nodes: setForm([...'abcde'], ''),
  indexes: setForm([...'123456789'], ''),
  items: setForm(['cake', 'tea'], ''),
  order: orderForm([...'123'], ''),
};

describe('a typed answer', () => {
  it.each([
    ['number', '3', ['3', '03', '+3', 'Three', 'R = 3', 'r=3', '3 nodes', 'index 3', '(3)', '3.']],
    ['number', '-2', ['-2', '−2', 'minus two']],
    ['read', '4', ['4', 'read 4', '#4']],
    [
      'vector',
      '2, 1, 0',
      ['2,1,0', '[2 1 0]', '(2, 1, 0)', '<2;1;0>', '210', 'a:2 b:1 c:0', 'B=1, A=2', '[(a,2),(b,1)]', 'a2 b1'],
    ],
    ['nodes', 'a, c', ['a, c', 'c a', 'A and C', 'ca', '{a,c}', 'nodes a & c']],
    ['nodes', 'none', ['none', 'None.', 'nobody', '{}']],
    ['indexes', '4, 5, 6', ['4 5 6', '6,5,4', '4-6', '4 to 6', '4..6', '456', '4-5-6', 'entries 4, 5 and 6']],
    ['items', 'cake, tea', ['Tea and cake', '{cake, tea}']],
    ['order', '2, 1, 3', ['2 1 3', '213', '2 -> 1 -> 3', '2-1-3', '2, then 1, then 3']],
  ])('in the form %s is read as %s', (form, standard, spellings) => {
    expect(spellings.map((text) => FORMS[form].read(text))).toEqual(spellings.map(() => standard));
  });

  it.each([
    ['number', ['banana', '2 or 3', '2.5', '2,1', '1'.repeat(30)]],
    ['read', ['3']],
    ['vector', ['2,1', '2,1,0,0', '21', '-2,1,0', 'a:2 a:1', 'a:2 d:1', 'a:2 b', '[]']],
    ['nodes', ['banana', 'f', 'not a', 'a a', '?']],
    ['indexes', ['0', '6 to 4', '10']],
    ['items', ['coffee']],
    ['order', ['1 2', '1 2 2', '1 2 4', 'none']],
  ])('in the form %s is not guessed at', (form, texts) => {
    expect(texts.map((text) => FORMS[form].read(text))).toEqual(texts.map(() => undefined));
  });
});

const parse = (...fields: string[]) =>
  parseLesson(['# Clocks', '', '```exercise', 'kind: drill', ...fields, '```', ''].join('\n'), 'talk.md');
const exerciseIn = ({ chapter }) => chapter.sections[0].blocks.find(({ kind }) => kind === 'exercise').exercise;

describe("a drill in a host's file", () => {
  it('needs only a skill, and shows the question that its slug or seed selects', () => {
    const lesson = parse('skill: vector-timestamps');
    expect([...lesson.problems, ...validateChapter(lesson.chapter, openSession, true)]).toEqual([]);
    const figureOf = (...fields: string[]) =>
      questionOf(exerciseIn(parse('skill: vector-timestamps', ...fields))).figure;
    expect(figureOf()).toEqual(figureOf());
    expect(figureOf('slug: other')).not.toEqual(figureOf());
    expect(figureOf('slug: other', 'seed: 7')).toEqual(figureOf('seed: 7'));
  });

  it.each([
    ['skill: raft', 'did you mean raft-votes, raft-log-repair, raft-commit-index, raft-old-term?'],
    ['skill: vector-clocks', 'vector-timestamps'],
    ['skill: banana', 'one of linearizable-order, smallest-quorum'],
  ])('lists near names for %s, with its place', (field, remedy) => {
    const [problem, ...others] = parse(field).problems;
    expect(problem).toMatchObject({ remedy: expect.stringContaining(remedy), at: { file: 'talk.md', line: 5 } });
    expect(others).toEqual([]);
  });

  it('rejects a seed that is not a number', () => {
    expect(parse('skill: raft-votes', 'seed: soon').problems.map(({ what }) => what)).toEqual([
      expect.stringContaining('whole number'),
    ]);
  });

  it('is printed with its figure, and with the answer apart', () => {
    const exercise = exerciseIn(parse('skill: vector-timestamps', 'seed: 2'));
    const { question, answer } = printExercise(exercise, openSession);
    expect(question.join('\n')).toMatch(/```text\na ─+E─/);
    expect(question.join('\n')).not.toContain('2, 3, 3');
    expect(answer.join('\n')).toContain('2, 3, 3');
    expect(renderExercise(exercise, { open: openSession })).toMatch(/<pre.*▼.*Answer.*2, 3, 3/s);
  });
});

describe('answering a drill', () => {
  async function open(skill = 'vector-timestamps', ...fields: string[]) {
    const { chapter } = parse(`skill: ${skill}`, 'seed: 2', ...fields);
    const reader = new HeadlessReader([chapter]);
    await reader.waitUntilIdle();
    return { reader, result: () => exerciseProgress(reader.state.progress, chapter.slug, skill) };
  }

  it('shows the expected form for unreadable text, which costs nothing', async () => {
    const { reader, result } = await open();
    await reader.type('banana');
    expect(reader.screen).toContain('That was not counted. Answer with the counters for a, b, c.');
    expect(result()).toMatchObject({ state: 'open', attempts: 0 });
    await reader.type('2 3 3');
    expect(reader.screen).toContain('✓ Correct: 2, 3, 3.');
    expect(result().state).toBe('solved');
  });

  it('explains a second miss beside the diagram, then takes commands again and resumes there', async () => {
    const { reader, result } = await open();
    await reader.type('(2,3,1)');
    await reader.type('(2,3,2)');
    const feedback = /▼.*✗ Your answer: 2, 3, 2. Correct answer: 2, 3, 3.*its own counter/s;
    expect(reader.screen).toMatch(feedback);
    expect((await reopen(reader)).screen).toMatch(feedback);
    await reader.type('set x pear');
    expect(reader.state.panel.log.map(({ command }) => command)).toEqual(['set x pear']);
    expect(result().state).toBe('missed');
    const resumed = await reopen(reader);
    await resumed.press('escape');
    expect(resumed.screen).toMatch(feedback);
  });

  it('resumes an open question without its answer', async () => {
    const { reader } = await open();
    await reader.type('banana');
    const { screen } = await reopen(reader);
    expect(screen).toContain('timestamp of P?');
    expect(screen).not.toContain('2, 3, 3');
  });

  it("gives the author's hints one at a time, and counts them", async () => {
    const { reader, result } = await open('vector-timestamps', 'hints: [Follow the arrows., Take the maximum.]');
    await reader.type('hint');
    expect(reader.screen).toMatch(/▼.*Hint: Follow the arrows/s);
    expect(reader.screen).not.toContain('Take the maximum');
    await reader.type('hint');
    await reader.type('hint');
    expect(reader.screen).toMatch(/Take the maximum.*That was the last hint/s);
    await reader.type('2 3 3');
    expect(result()).toMatchObject({ state: 'solved', hints: 2 });
  });

  it("does not show the cluster of the section's examples in the header", async () => {
    const { screen } = await readerAt('smallest-quorum');
    expect(screen).toContain('smallest R');
    expect(screen).not.toMatch(/\[a[ :\]]|cassandra/);
  });

  it('says what is wrong with an order', async () => {
    const { reader } = await open('linearizable-order');
    await reader.type('1 2 3 4 5');
    expect(reader.screen).toContain('But then read 4 would return green.');
  });

  it('ignores a digit that is not a choice', async () => {
    const { reader, result } = await open('compare-vectors');
    await reader.type('7');
    expect(reader.screen).toContain('Type a number from 1 to 4.');
    await reader.type('4');
    expect(result().state).toBe('solved');
  });
});
