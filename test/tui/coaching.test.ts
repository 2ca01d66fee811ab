import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CommandExercise } from '../../src/book/exercises/do/types.ts';
import { currentExercise, exerciseViewOf } from '../../src/reader/state/reader-state.ts';
import { commandButtonsFor } from '../../src/reader/wording/command-buttons.ts';
import { commandsToTry, exerciseSuggestions } from '../../src/reader/wording/suggestions.ts';
import { toPlainText } from '../../src/view/block.ts';
import { buildChapter, codeFence } from '../book/chapter-fixtures.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { book, type HeadlessReader, readerAt } from './headless-reader.ts';

const exercisesOfKind = (...kinds: readonly string[]) =>
  book.flatMap(({ slug, sections }) =>
    sections
      .flatMap(({ blocks }) => blocks)
      .flatMap((block) => (block.kind === 'exercise' && kinds.includes(block.exercise.kind) ? [block.exercise] : []))
      .map((exercise) => [`${slug}/${exercise.slug}`, exercise] as const),
  );

async function openExercise(name: string, chapters = book): Promise<HeadlessReader> {
  const reader = await readerAt(name, {}, chapters);
  await reader.advanceToQuestion();
  return reader;
}

/** The marks and labels, without what each box has found. */
function checklistOf({ state: { reading } }: HeadlessReader): readonly string[] {
  const { parts } = exerciseViewOf(
    reading,
    currentExercise(reading) ?? expect.unreachable('no exercise is open'),
    'keyboard',
  );
  return parts.flatMap((part) =>
    part.kind === 'checklist' ? part.lines.map((line) => toPlainText(line.slice(0, 2))) : [],
  );
}

const remarksOf = ({ state }: HeadlessReader): readonly string[] =>
  state.panel.log.flatMap(({ remark }) => remark ?? []);

describe('feedback on an attempt', () => {
  const yaml = `
kind: do
slug: fresh
title: Fresh
setup: use cassandra; set x old level=all; delay a -> b 200ms
question: Read the new value on b.
goal: |
  expect x@b = new  # b has the new value
  expect new  # the read returns it
solution: set x new level=all; read x@b
hints: [Wait for b.]
near:
  - { commands: [set x new @a, read x@b], when: expect old, feedback: Node b does not have it yet. }`;

  it('stays while the reader looks around, and is withdrawn when the checklist changes', async () => {
    const reader = await openExercise('fresh', [buildChapter(codeFence('exercise', yaml))]);
    for (const line of ['set x new @a', 'read x@b', 'hint', 'show']) await reader.type(line);
    expect(remarksOf(reader)).toEqual(['Node b does not have it yet.', 'Wait for b.']);
    await reader.type('wait 1s');
    expect(reader.screen).toContain('✓ b has the new value');
    expect(remarksOf(reader)).toEqual(['Wait for b.']);
  });

  it.each(exercisesOfKind('do'))(
    'is only ever shown with the checklist that it was written for, in %s',
    async (name, exercise) => {
      const { near, solution } = exercise as CommandExercise;
      const mistakes = near.map(({ commands }) => commands.map(({ source }) => source));
      const checklists = new Map<string, readonly string[]>();
      let shown = 0;
      for (const [i, { feedback }] of near.entries()) {
        const reader = await openExercise(name);
        for (const line of mistakes[i]) await reader.type(line);
        checklists.set(feedback, checklistOf(reader));
        if (remarksOf(reader).includes(feedback)) shown++;
      }
      expect(shown).toBeGreaterThan(0);
      const anyLine = fc.constantFrom(
        'wait 1s',
        'heal',
        'undo',
        ...mistakes.flat(),
        ...solution.map(({ source }) => source),
      );
      const property = fc.asyncProperty(
        fc.constantFrom(...mistakes),
        fc.array(anyLine, { maxLength: 4 }),
        async (mistake, others) => {
          const reader = await openExercise(name);
          for (const line of [...mistake, 'wait 1s', ...others]) {
            await reader.type(line);
            for (const remark of remarksOf(reader).filter((text) => checklists.has(text))) {
              // Advice on a kind of mistake is written for one open box, whatever the others show.
              const { openBox } = near.find(({ feedback }) => feedback === remark);
              if (openBox === undefined) expect(checklistOf(reader), remark).toEqual(checklists.get(remark));
              else expect(checklistOf(reader)[openBox - 1], remark).toMatch(/^· /);
            }
          }
        },
      );
      await fc.assert(property, propertyRuns(12));
    },
  );
});

describe('suggested commands', () => {
  const NEUTRAL = /^(help \S+|show|why|play|undo|reset|hint|history|check|options|wait 10s)$/;
  const PATTERN = /^\w+( (replicas=)?[A-Z@=[\]]+)+$/;

  it.each(exercisesOfKind('do', 'diagnose'))('only explain or inspect, and work, in %s', async (name) => {
    const reader = await openExercise(name);
    const patterns = exerciseSuggestions(reader.state.reading) ?? expect.unreachable();
    expect([...patterns].filter((text) => !NEUTRAL.test(text) && !PATTERN.test(text))).toEqual([]);
    const shown = [...commandsToTry(reader.state.reading), ...commandButtonsFor(reader.state)];
    const isPattern = (text: string) => patterns.has(text) && !text.startsWith('help ');
    const suggested = new Set(shown.map((text) => (isPattern(text) ? `help ${text.split(' ')[0]}` : text)));
    expect([...suggested].filter((command) => !NEUTRAL.test(command))).toEqual([]);
    for (const command of [...suggested].filter((text) => text.startsWith('help '))) {
      await reader.type(command);
      const { numbers, isRefused, blocks } = reader.state.panel.log.at(-1) ?? expect.unreachable();
      // A rejected command gets no number. On a hidden cluster none does.
      expect(numbers?.length ?? (isRefused ? 0 : 1), command).toBe(1);
      expect(JSON.stringify(blocks), command).not.toContain('no help');
    }
  });

  it.each([
    ['one-seat/keep-writing', ['heal']],
    ['fine-print/stale-on-purpose', ['heal', 'partition']],
    ['kubernetes/one-printer', ['heal', 'crash', 'powerloss']],
    ['kubernetes/two-pods-one-name', ['drain', 'scale']],
    ['levels/split-brain', ['set']],
  ])('leave out what the question of %s forbids: %j', async (name, forbidden) => {
    const reader = await openExercise(name);
    const patterns = exerciseSuggestions(reader.state.reading) ?? expect.unreachable();
    const verbs = [...patterns].map((text) => text.replace(/^help /, '').split(' ')[0]);
    expect(verbs.filter((verb) => forbidden.includes(verb))).toEqual([]);
  });

  it('come from the current scene and its current cluster', async () => {
    const runs = [
      codeFence('cap', 'use etcd; crash c'),
      codeFence('cap', 'use etcd; pause b 1s; use cassandra; set y 2'),
    ];
    const chapters = [buildChapter(`## One\n\n${runs[0]}\n## Two\n\nOnly text.\n\n## Three\n\n${runs[1]}`)];
    const suggestionsAt = async (slug: string) =>
      commandsToTry((await readerAt(`small/${slug}`, {}, chapters)).state.reading);
    expect(await suggestionsAt('one')).toContain('crash c');
    expect(await suggestionsAt('two')).not.toContain('crash c');
    expect(await suggestionsAt('three')).toEqual(['set y 2', 'show', 'why', 'undo', 'reset']);
  });
});
