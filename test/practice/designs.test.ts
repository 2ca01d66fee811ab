import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { findSolutions } from '../../src/book/exercises/design/grade.ts';
import { fillTemplate } from '../../src/book/exercises/design/parse.ts';
import { prepareBook } from '../../src/book/exercises/prepare.ts';
import { kindOf } from '../../src/book/exercises/registry.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { exerciseProgress } from '../../src/book/progress.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { completeCommand } from '../../src/reader/controller/completion.ts';
import { recordOf } from '../../src/reader/practice/schedule.ts';
import { findSkills, listSkills } from '../../src/reader/practice/skills.ts';
import { book, type HeadlessReader, readerAt, reopen } from '../tui/headless-reader.ts';
import { lessonWith } from './scenario-fixtures.ts';

const guide = readFileSync(new URL('../../chapters/reference/lessons.md', import.meta.url), 'utf8');
/** The example in the lesson reference. */
const TEMPLATE = /```yaml\n(kind: design\nslug: write-level\n.*?)\n```/s.exec(guide)[1];

function changed(from: string | RegExp, to: string): string {
  const yaml = TEMPLATE.replace(from, () => to);
  expect(yaml).not.toBe(TEMPLATE);
  return yaml;
}

function check(yaml: string, strict = false): readonly string[] {
  const { chapter, problems } = parseLesson(lessonWith(yaml), 'lesson.md');
  const all = problems.length > 0 ? problems : validateChapter(chapter, openSession, strict);
  return all.map((problem) => `${problem.at.line}: ${problem}`);
}

const lessonOf = (yaml: string) =>
  prepareBook({ chapters: [parseLesson(lessonWith(yaml), 'lesson.md').chapter], problems: [] }, openSession).chapters;
const exerciseOf = (yaml: string) => lessonOf(yaml)[0].sections[0].blocks[0].exercise;

describe('checking a design template', () => {
  it("accepts the guide's example", () => {
    expect(check(TEMPLATE)).toEqual([]);
    expect(check(TEMPLATE, true).filter((problem) => problem.includes('write-level'))).toEqual([]);
  });

  it.each([
    [
      'no solution',
      'took < 10ms',
      'took < 1us',
      /^\d+: exercise write-level: with need=fast: no choice meets every requirement/,
    ],
    [
      'an unknown value in when:',
      '    run: use cassandra; crash',
      '    when: { need: slow }\n    run: use cassandra; crash',
      /"slow" is not a value of need/,
    ],
    [
      'a rejected command',
      'crash c',
      'crash z',
      /with need=fast: with one the incident "writes succeed with one node down"/,
    ],
    ['an unknown name', 'crash c', 'crash $node', /^18: \$node is not defined/],
    ['a setting in the question', 'Which level', 'Which $write', /^8: \$write is not defined/],
    [
      'a parameter named like a setting',
      'vary: { need',
      'vary: { write: [a, b], need',
      /^7: write is both a parameter and a setting/,
    ],
    ['a label of no setting', 'labels: { write', 'labels: { wirte', /^10: .*wirte/],
    ['a cost of no option', 'answer: quorum', 'answer: two', /does not match the options/],
  ])('reports %s', (_, from, to, expected) => {
    expect(check(changed(from, to))[0]).toMatch(expected);
  });

  it('reports a variant in which every choice is right', () => {
    const yaml = changed('crash c; ', '').replace('took < 10ms', 'took < 1s');
    expect(check(yaml)).toEqual([
      expect.stringMatching(/^\d+: exercise write-level: with need=fast: every choice is right/),
    ]);
  });

  it('reports an answer that is right in every variant', () => {
    expect(check(changed('took < 10ms', 'took < 1s'))).toEqual([
      expect.stringContaining('"quorum" is right in every variant'),
    ]);
  });

  it('asks for feedback and costs only if strict', () => {
    const [withoutCost, withoutFeedback] = [changed(/\n.*answer: quorum.*/, ''), changed(/\n.*feedback: Only.*/, '')];
    expect([...check(withoutCost), ...check(withoutFeedback)]).toEqual([]);
    expect(check(withoutCost, true).join()).toContain('the answer "quorum" has no cost');
    expect(check(withoutFeedback, true).join()).toContain('"a write takes under 10 ms" has no feedback');
  });
});

describe('a design question', () => {
  const isFast = ({ screen }: HeadlessReader): boolean => screen.includes('under 10 ms');
  const rightKey = (reader: HeadlessReader): string => (isFast(reader) ? '1' : '2');
  async function practising(): Promise<HeadlessReader> {
    const reader = await readerAt('reads', {}, lessonOf(TEMPLATE));
    await reader.type('practice design');
    return reader;
  }
  const resultsOf = ({ state }: HeadlessReader) => recordOf(state.progress, listSkills(state.chapters)[0]);

  it('states the cost of a right answer, and only then', async () => {
    const reader = await practising();
    expect(reader.screen).not.toMatch(/Cost|Correct|[✓✗]/);
    await reader.type(rightKey(reader));
    expect(reader.screen).toContain('✓ Correct. Cost:');
    expect(resultsOf(reader)).toMatchObject({ right: 1, wrong: 0 });
  });

  it('names the missed requirement, allows no second attempt, and then changes the requirements', async () => {
    const reader = await practising();
    const wasFast = isFast(reader);
    await reader.type('3');
    await reader.type(rightKey(reader));
    expect(reader.screen).toMatch(
      /✗ Not met: writes succeed with one node down\..*needs\s+every\s+replica.*Correct answer: `write level=.*Cost:/s,
    );
    expect(resultsOf(reader)).toMatchObject({ right: 0, wrong: 1 });
    await reader.press('return');
    expect(reader.screen).toContain('(new)');
    expect(isFast(reader)).toBe(!wasFast);
  });

  it.each(['solution', 'skip', ''])('shows the answer after "%s", and counts a miss', async (line) => {
    const reader = await practising();
    await (line === '' ? reader.press('return', 'return') : reader.type(line));
    expect(reader.screen).toMatch(/Correct answer: .*Cost:/s);
    expect(resultsOf(reader)).toMatchObject({ right: 0, wrong: 1 });
  });

  it('keeps a miss in a lesson, and comes back in a review', async () => {
    const first = await readerAt('reads', {}, lessonOf(`${TEMPLATE}\n\`\`\`\n\nMore.\n\n\`\`\`cap\nset x 1`));
    await first.answer('3');
    const reader = await reopen(first);
    const record = () => exerciseProgress(reader.state.progress, reader.state.chapters[0].slug, 'write-level');
    expect(record()).toMatchObject({ state: 'missed' });
    await reader.type('review');
    expect(reader.screen).toContain('Like a question that you missed');
    await reader.answer(rightKey(reader));
    expect(record()).toMatchObject({ state: 'missed', reviewed: true });
  });

  it('is printed with its requirements, a solution and the cost', () => {
    const exercise = exerciseOf(TEMPLATE);
    const text = JSON.stringify(kindOf(exercise).print(exercise, openSession));
    expect(text).toMatch(/write level: one \/ quorum \/ all.*one node down.*One solution:.*\*\*Cost:/);
  });

  it('lists every right answer as text', () => {
    const exercise = exerciseOf(changed('[one, quorum, all]', '[one, two, quorum, all]'));
    const questions = [0, 1, 2, 3, 4, 5].map((seed) =>
      runToCompletion(kindOf(exercise).generator(exercise).draw(seed, openSession)),
    );
    const texts = questions.map((question) => runToCompletion(question.describe(openSession)));
    expect(texts).toContainEqual(
      expect.objectContaining({ answer: 'write level=two', alternatives: ['write level=quorum'] }),
    );
  });
});

describe('the topics design and diagnosis', () => {
  it.each([
    ['design', 'design'],
    ['diagnosis', 'diagnose'],
    ['Diagnose', 'diagnose'],
  ])('%s selects every skill of its kind', (topic, source) => {
    expect(findSkills(book, topic)).toEqual(listSkills(book).filter(({ generator }) => generator.source === source));
  });

  it('are suggested and completed', () => {
    expect(String(findSkills(book, 'desgin'))).toContain('did you mean design');
    expect(String(findSkills(book, 'zzz'))).toContain('give design, diagnosis,');
    const candidates = [{ text: 'design ' }, { text: 'diagnosis ' }];
    expect(completeCommand(openSession(), 'practice d', 10)).toEqual({ from: 9, to: 10, candidates });
  });
});

describe.each(findSkills(book, 'design').map((skill) => [skill.id, skill]))('the skill %s', (id, { generator }) => {
  const { template } = runToCompletion(generator.draw(1, openSession)).exercise;
  const variants = template.vary.combinations.map((combination) => fillTemplate(template, combination));

  it('simulates nothing to draw a question', () => {
    const open = vi.fn(openSession);
    runToCompletion(generator.draw(1, open));
    expect(open).not.toHaveBeenCalled();
  });

  it('has no answer that is right in over a third of its variants', () => {
    const answers = variants.flatMap((variant) => runToCompletion(findSolutions(variant, openSession))).map(String);
    for (const answer of answers)
      expect(answers.filter((other) => other === answer).length * 3, answer).toBeLessThanOrEqual(variants.length);
  });

  it('fits 80x24 with the feedback on a wrong answer', async () => {
    const reader = await readerAt('whom-do-i-ask');
    await reader.type(`practice ${id}`);
    for (let n = 0; n < 10; n++) {
      const opening = reader.screen.split('\n').slice(4, 6).join('\n');
      await reader.type(template.choose.map(({ options }) => 1 + (n % options.length)).join(' '));
      expect(reader.screen).toContain(opening);
      expect(reader.screen).toMatch(/Cost:.*Enter →/s);
      expect(reader.screen).not.toMatch(/\$|&#|more below/);
      await reader.press('return');
    }
  });
});
