import { expect, it } from 'vitest';
import { askAboutJargon } from '../../src/book/exercises/explain/jargon.ts';

it.each([
  ['Why did it fail? Use two sentences and no jargon.', 'What is a quorum?'],
  ['He claims that quorum reads are never stale. What do you send him?', undefined],
])('the recipient asks about a term only if the exercise avoids it: %s', (question, reply) => {
  expect(askAboutJargon('A stale quorum read.', question)).toBe(reply);
});
