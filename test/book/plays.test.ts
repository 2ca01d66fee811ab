import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { playBlockCommand } from '../../src/book/run/play.ts';
import { inheritedCommands, runBlocksOf } from '../../src/book/run/section-setup.ts';
import { runLines } from '../../src/book/run/statements.ts';
import type { Chapter } from '../../src/book/types.ts';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { REQUIRED_PLAYS } from './required-content.ts';

const MAX_STEPS = 12;

/** The captions that a reader sees for the named block, or none if it plays nothing. */
function captionsOf(chapter: Chapter, name: string): readonly string[] {
  const section = assertDefined(
    chapter.sections.find((candidate) => runBlocksOf(candidate).some((block) => block.name === name)),
    `a block is named ${name}`,
  );
  const session = openSession({ seed: 1 });
  runToCompletion(runLines(session, inheritedCommands(chapter, section)));
  for (const block of runBlocksOf(section)) {
    const ran = runToCompletion(runLines(session, block.lines)).map(({ statement, reply }) => ({
      statement,
      n: reply.n,
    }));
    if (block.name !== name || block.play === undefined) continue;
    const play = runToCompletion(playBlockCommand(session, ran, block.play));
    if (!isProblem(play)) return play.steps.map(({ caption }) => caption);
  }
  return [];
}

describe.each(Object.entries(REQUIRED_PLAYS))('%s', (file, plays) => {
  const { chapter } = parseLesson(readFileSync(join(PROJECT_ROOT, 'chapters', file), 'utf8'), file);

  it.each(Object.entries(plays))('plays the mechanism of %s in a few steps', (name, mechanism) => {
    const captions = captionsOf(assertDefined(chapter, 'a shipped lesson parses'), name);
    expect(captions.join('\n')).toMatch(mechanism);
    expect(captions.length).toBeLessThanOrEqual(MAX_STEPS);
  });
});
