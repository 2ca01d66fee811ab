import '../harness/systems.ts';
import type { CommandExercise } from '../../src/book/exercises/do/types.ts';
import { parseChapter } from '../../src/book/parse/chapter.ts';
import type { Chapter, ChapterParseResult, Exercise, SessionFactory } from '../../src/book/types.ts';
import { openSession } from '../../src/commands/index.ts';
import type { Problem } from '../../src/core/problem.ts';
import { assertDefined } from '../../src/core/unreachable.ts';

/** Valid front matter for the small chapters that tests build. */

export const FRONT_MATTER = '---\ntitle: A small chapter\nslug: small\nminutes: 1\nsummary: For tests.\n---\n';

export const parseTestChapter = (body: string, front = FRONT_MATTER): ChapterParseResult =>
  parseChapter(front + body, '07-small.md');

export function buildChapter(body: string): Chapter {
  const { chapter, problems } = parseTestChapter(body);
  if (problems.length > 0)
    throw new Error(`invariant violated: the test's chapter can be read: ${problems.map(formatProblem).join('; ')}`);
  return assertDefined(chapter, 'a chapter without problems is there');
}

export const codeFence = (info: string, body: string): string => `\`\`\`${info}\n${body.trim()}\n\`\`\`\n`;

export function buildExercise(yaml: string): Exercise {
  const block = buildChapter(codeFence('exercise', yaml)).sections[0]?.blocks[0];
  if (block?.kind !== 'exercise') throw new Error('invariant violated: the chapter has one exercise');
  return block.exercise;
}

export function buildCommandExercise(yaml: string): CommandExercise {
  const exercise = buildExercise(yaml);
  if (exercise.kind !== 'do') throw new Error('invariant violated: it is a do exercise');
  return exercise;
}

export const openTestSession: SessionFactory = (options) => openSession(options);

export const formatProblem = (problem: Problem): string => {
  const { file, line, from } = problem.at ?? {};
  const place = file === undefined ? '' : `${file}:${line ?? 0}:${(from ?? 0) + 1}: `;
  return `${place}${problem.toString()}`;
};

/** This exercise and the next are valid. Tests edit them to introduce errors. */
export const PREDICT_EXERCISE_YAML = `
kind: predict
slug: stale-copy
title: The old copy
setup: |
  use cassandra
  set x init
  settle
  partition a b | c
  set x apple @a
question: What does c answer?
command: read x@c
choices:
  - value: init
  - value: apple
    feedback: It cannot have heard of it.
  - text: an error
    expect: expect not ok
    feedback: One copy is enough.
hints: [Whom does c ask?, Nobody.]
`;

export const COMMAND_EXERCISE_YAML = `
kind: do
slug: make-it-stale
title: Old news
setup: |
  use etcd
  set x init
  wait 1s
question: Bring about a stale read.
goal: expect stale
hints: [Cut somebody off., Then ask it for its own copy.]
solution: |
  partition c
  set x apple @a
  read x@c level=serializable
also:
  - |
    delay a -> b 300ms
    set x apple
    read x@b level=serializable
near:
  - commands: |
      partition c
      read x@c level=serializable
    when: expect init; expect fresh
    feedback: Nothing newer was written.
  - commands: |
      partition c
      set x apple
      read x@c
    when: expect unknown
    feedback: An ordinary read refuses.
`;
