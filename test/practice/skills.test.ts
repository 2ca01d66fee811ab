import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { drillInteraction } from '../../src/book/exercises/drill/interaction.ts';
import { kindOf } from '../../src/book/exercises/registry.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { hasSkills, listSkills } from '../../src/reader/practice/skills.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { halveUnlessRelease } from '../harness/run-counts.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { book } from '../tui/headless-reader.ts';

const folder = new URL('../../chapters/practice/', import.meta.url);
const skills = listSkills(book);
const DRAWS = 24;

describe.each(listProjectFiles(PROJECT_ROOT, 'chapters/practice').filter((name) => name.endsWith('.md')))(
  'the skill in %s',
  (file) => {
    const skill = skills.find(({ id }) => `${id}.md` === file);
    const draw = (seed: number) => runToCompletion(skill.generator.draw(seed, openSession));
    const textOf = (question) => runToCompletion(question.describe(openSession));
    const seeds = Array.from({ length: DRAWS }, (_, seed) => seed);

    it('is named like its file and points to a section of the book', () => {
      expect(book[skill.chapter].sections.map(({ slug }) => slug)).toContain(skill.sectionSlug);
    });

    it('is listed with the title that its file has', () => {
      const { chapter } = parseLesson(readFileSync(new URL(file, folder), 'utf8'), file);
      expect(skill.title).toBe(chapter.sections[0].blocks[0].exercise.title);
    });

    it('passes the strict checks', () => {
      const { chapter, problems } = parseLesson(readFileSync(new URL(file, folder), 'utf8'), file);
      expect([...problems, ...validateChapter(chapter, openSession, true)].map(String)).toEqual([]);
    });

    it('draws complete questions with several answers, in several positions', () => {
      const questions = seeds.map(draw);
      const texts = questions.map(textOf);
      for (const { question, choices, answer, explanation } of texts) {
        expect([question, answer, explanation]).not.toContain('');
        if (choices !== undefined) expect(choices.filter((choice) => choice === answer)).toHaveLength(1);
      }
      expect(questions.map(({ exercise }) => kindOf(exercise).scoring)).toEqual(seeds.map(() => 'question'));
      expect(new Set(texts.map(({ answer }) => answer)).size).toBeGreaterThan(1);
      expect(new Set(texts.map(({ choices, answer }) => choices?.indexOf(answer) ?? answer)).size).toBeGreaterThan(1);
      expect(textOf(draw(0))).toEqual(texts[0]);
    });

    it('contrasts each question with one that says what has changed', () => {
      for (const question of seeds.slice(0, halveUnlessRelease(8)).map(draw)) {
        const contrast = runToCompletion(question.contrast(openSession));
        if (question.exercise.kind === 'design') expect(textOf(contrast).answer).not.toBe(textOf(question).answer);
        if (question.hasLooseContrast !== true) expect(contrast.key).not.toBe(question.key);
        if (skill.generator.source === 'scenario') expect(contrast.exercise.question).toMatch(/^\*\*One change:/);
        if (skill.generator.source === 'drill')
          expect(drillInteraction.view(contrast.exercise, drillInteraction.initial, 'keyboard').question).toMatch(
            /^\*\*One change:\*\* \S.*\.\n/,
          );
      }
    });
  },
);

it('knows without parsing whether a chapter has skills', () => {
  expect(book.map((chapter) => hasSkills([chapter]))).toEqual(
    book.map((_, i) => skills.some(({ chapter }) => chapter === i)),
  );
});

it('runs one variant to draw a scenario', () => {
  for (const { id, generator } of listSkills([...book]).filter((skill) => skill.generator.source === 'scenario')) {
    // Only a variant's session is opened with a seed.
    const open = vi.fn(openSession);
    runToCompletion(generator.draw(1, open));
    expect(
      open.mock.calls.filter(([options]) => options.seed !== undefined),
      id,
    ).toHaveLength(1);
  }
});

it('lists the probes of a diagnosis briefly', () => {
  const { generator } = skills.find(({ id }) => id === 'diagnose-cassandra');
  const texts = Array.from({ length: DRAWS }, (_, seed) =>
    runToCompletion(runToCompletion(generator.draw(seed, openSession)).describe(openSession)),
  );
  const { question } = texts.find(({ answer }) => answer.includes('partitioned'));
  expect(question.split('\n').filter((line) => line.includes('→'))).toEqual([
    expect.stringContaining('Cannot achieve consistency level ALL'),
    'set y 1 @c; wait 5s; set y 2 @a; read y@a level=all → failed, after 0.1 ms: the same error again',
    'set z 1 @b; wait 5s; set z 2 @c; read z@a level=all → failed, after 0.1 ms: the same error again',
  ]);
});

it('lists every file of the folder as one skill', () => {
  expect(skills.map(({ id }) => `${id}.md`).sort()).toEqual(
    listProjectFiles(PROJECT_ROOT, 'chapters/practice')
      .filter((name) => name.endsWith('.md'))
      .sort(),
  );
});
