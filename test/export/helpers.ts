import '../harness/systems.ts';
import { expect } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { replayTranscript } from '../../src/book/transcripts/replay.ts';
import type { Chapter } from '../../src/book/types.ts';
import { openSession } from '../../src/commands/index.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { renderHandout } from '../../src/frontends/export/markdown.ts';
import { runJob } from '../../src/frontends/io/job-runner.ts';

export function parse(text: string, file: string = 'talk.md'): Chapter {
  const { chapter, problems } = parseLesson(text, file);
  expect(problems).toEqual([]);
  return assertDefined(chapter, 'a lesson without problems has a chapter');
}

/** Renders the Markdown handout, and checks that it passes `cap-tutor verify`. */
export async function verifiedHandout(
  chapters: readonly Chapter[],
  scene?: number,
  answers?: 'inline',
): Promise<string> {
  const text = renderHandout('Title', chapters, scene, answers);
  parse(text);
  const observer = { shouldCancel: () => false, onProgress: () => {}, onFinish: () => {} };
  const lesson = text.startsWith('---') ? { lesson: parse(text) } : {};
  const result = await replayTranscript(text, 'handout.md', {
    open: openSession,
    run: (job) => runJob(job, observer),
    ...lesson,
  });
  expect(result).toMatchObject({ text, failed: [], refused: [] });
  expect(result?.commands).toBeGreaterThan(0);
  return text;
}
