import { expect, it } from 'vitest';
import { askAboutJargon } from '../../src/book/exercises/explain/jargon.ts';

it.each([
  ['Why did it fail? Use two sentences and no jargon.', 'What is a quorum?'],
  ['He claims that quorum reads are never stale. What do you send him?', undefined],
])('the recipient asks about a term only if jargon is forbidden: %s', (question, reply) => {
  expect(askAboutJargon(question, 'A replica missed a quorum write.')).toBe(reply);
});
