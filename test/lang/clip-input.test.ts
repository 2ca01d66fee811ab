import { expect, it } from 'vitest';
import { clipInput } from '../../src/core/text.ts';

it.each([
  ['abcde', 'abcde'],
  ['abcdef', 'abcd…'],
  ['a\u001bb', 'a·b'],
  ['abc😀', 'abc😀'],
  ['ab😀ef', 'ab😀…'],
  ['abc😀f', 'abc…'],
])('clips %j to %j without splitting an emoji', (text, expected) => {
  expect(clipInput(text, 5)).toBe(expected);
});
