import { parseLesson } from '../../src/book/parse/lesson.ts';
import type { ReaderProgress } from '../../src/book/progress.ts';
import { HeadlessReader } from '../tui/headless-reader.ts';

export const GUESS = `## Isolated

~~~guess
ask: What does c retrun?
choices: [{ outcome: unknown }, { value: old }]
~~~

~~~cap
use etcd; set x old; settle
partition c
read x@c
~~~
`;

export const QUIZ = `## Majority

~~~exercise
kind: quiz
slug: size
title: Size
question: How large is a majority of three?
choices:
  - { text: any two, correct: true }
  - { text: all of them }
~~~
`;

export const ESSAY = `## Essay

~~~exercise
kind: explain
slug: why
title: Reason
question: Why does etcd refuse?
model: It has no quorum.
~~~
`;

export const WEEK_1 = `---
title: Quorms
---

${GUESS}
${QUIZ}
${ESSAY}`;

export const parse = (text: string, file: string = 'week1.md') => parseLesson(text, file).chapter;

/** Adds a line to a lesson's front matter. */
export const withFrontMatter = (text: string, line: string): string =>
  text.replace('\n---\n', () => `\n${line}\n---\n`);

/** Types one line at each question in turn, from the start of the book. */
export async function answerAll(
  chapters,
  lines: readonly string[],
  progress?: ReaderProgress,
): Promise<ReaderProgress> {
  const reader = new HeadlessReader(chapters, { place: { chapter: 0, scene: 0 }, rows: 60, progress });
  await reader.waitUntilIdle();
  for (const line of lines) {
    if (line === 'next chapter') await reader.type(line);
    else await reader.answer(line);
  }
  return reader.state.progress;
}
