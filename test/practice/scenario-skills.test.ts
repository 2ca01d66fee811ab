import '../harness/systems.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { describeVariant } from '../../src/book/exercises/predict/describe.ts';
import { isUsable, VariantRunner } from '../../src/book/exercises/predict/variants.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { findRunProblems } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { CONSECUTIVE_SEEDS } from '../harness/run-counts.ts';

const folder = new URL('../../chapters/practice/', import.meta.url);
const templates = readdirSync(folder)
  .filter((file) => file.endsWith('.md'))
  .flatMap((file) => parseLesson(readFileSync(new URL(file, folder), 'utf8'), file).chapter.sections)
  .flatMap(({ blocks }) => blocks.flatMap(({ exercise }) => (exercise?.vary === undefined ? [] : [exercise])));

describe.each(templates.map((template) => [template.slug, template]))('running every variant of %s', (_, template) => {
  const resultsOn = (seed: number) => {
    const runner = new VariantRunner(template, openSession, seed);
    return template.vary.combinations.map((combination) => runToCompletion(runner.run(combination)));
  };
  const answersOn = (seed: number) => resultsOn(seed).map((result) => (isUsable(result) ? result.answer : String(result)));

  it('finds each excluded or with one answer', () => {
    expect(answersOn(1).filter((answer) => typeof answer === 'string' && answer !== 'excluded')).toEqual([]);
  });

  it.each(CONSECUTIVE_SEEDS.slice(1))('gives the same answers on seed %i', (seed) => {
    expect(answersOn(seed)).toEqual(answersOn(1));
  });

  it('gives scripts that pass, and text in which every value is filled in', () => {
    for (const { variant, answer } of resultsOn(1).filter(isUsable)) {
      const { script, ...text } = runToCompletion(describeVariant(variant, answer, openSession));
      const { chapter, problems } = parseLesson(script, 'question.cap');
      const lines = chapter.sections.flatMap(({ blocks }) => blocks.flatMap((block) => block.lines ?? []));
      const session = openSession();
      expect([...problems, ...findRunProblems(session, lines)].map(String), script).toEqual([]);
      expect(session.expectations.held).toBeGreaterThan(0);
      expect(JSON.stringify(text)).not.toMatch(/\$\{?[a-z]|&#/i);
    }
  });

  it('gives each answer a contrast that differs in one parameter', () => {
    const usable = resultsOn(1).filter(isUsable);
    const isContrast = (a, b): boolean =>
      a.answer !== b.answer && a.combination.filter((value, i) => value !== b.combination[i]).length === 1;
    const contrasted = usable.filter((result) => usable.some((other) => isContrast(result, other)));
    expect(new Set(contrasted.map(({ answer }) => answer))).toEqual(new Set(template.choices.keys()));
  });
});
