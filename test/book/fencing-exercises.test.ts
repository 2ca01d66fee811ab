import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runFromSetup } from '../../src/book/exercises/do/validate.ts';
import { parseChapter } from '../../src/book/parse/chapter.ts';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { chapterSessionFactory } from '../../src/book/run/section-setup.ts';
import { openSession } from '../../src/commands/index.ts';

function loadExercise(file: string, slug: string) {
  const { chapter } = parseChapter(readFileSync(new URL(`../../chapters/${file}`, import.meta.url), 'utf8'), file);
  const { exercise } = chapter.sections.flatMap(({ blocks }) => blocks).find((block) => block.exercise?.slug === slug);
  return (line: string) =>
    runFromSetup(exercise, [parseGeneratedCommand(line)], chapterSessionFactory(chapter, openSession)).verdict;
}

it('refuses every token but that of the lock in chapter 9, and says so', () => {
  const grade = loadExercise('09-locks-and-leases.md', 'pay-once');
  for (const token of [3, 4, 5, 6, 7, 8, 9, 10, 60, 100]) {
    const { solved, nearMiss } = grade(`late: lock payout; late: set paid late @bank fence=${token}`);
    expect(solved, `token ${token}`).toBe(token === 6);
    if (!solved) expect(nearMiss?.feedback, `token ${token}`).toMatch(/token that the lock returns/);
  }
});

it('accepts the higher token that the lock gives after other writes in chapter 9', () => {
  const grade = loadExercise('09-locks-and-leases.md', 'pay-once');
  expect(grade('late: set note 1; late: lock payout; late: set paid late @bank fence=7').solved).toBe(true);
});

it('accepts only the tokens of the two jobs in chapter 12, and says so', () => {
  const grade = loadExercise('12-on-call.md', 'double-payout');
  for (const late of [1, 2, 3, 4, 30]) {
    for (const early of [0, 1, 2, 3].filter((token) => token < late)) {
      const { solved, nearMiss } = grade(
        `late: set staff late @bank fence=${late}; early: set staff early @bank fence=${early}`,
      );
      expect(solved, `tokens ${late} and ${early}`).toBe(late === 3 && early === 1);
      if (!solved) expect(nearMiss?.feedback, `tokens ${late} and ${early}`).toMatch(/made-up token/i);
    }
  }
});
