import fc from 'fast-check';
import { expect, it } from 'vitest';
import { mergeDrafts, NO_DRAFTS, parseDrafts, serializeDrafts, withDraft } from '../../src/reader/progress/drafts.ts';

const only = (text: string) => withDraft(NO_DRAFTS, 'c/e', text);

it.each([
  ['replaces its own text', 'a', 'a', 'ab', 'ab'],
  ['removes its own text', 'a', 'a', '', undefined],
  ["adds to another window's text", 'theirs', '', 'q', 'theirs\n\nq'],
  ["leaves another window's text", 'theirs\n\nqui', 'qui', '', 'theirs'],
  ['finds its text before a later one', 'a\n\ntheirs', 'a', 'ab', 'theirs\n\nab'],
  ['keeps a text that another window has continued', 'a more', 'a', '', 'a more'],
  ['does not bring back a draft that it never changed', '', 'a', 'a', undefined],
])('a window %s', (_, stored, saved, current, expected) => {
  expect(mergeDrafts(only(stored), only(current), only(saved)).get('c/e')).toBe(expected);
});

it('one window stores exactly its latest text', () => {
  const text = fc.string({ unit: fc.constantFrom('a', ' ', '\n', '$&', '"', '😀') });
  fc.assert(
    fc.property(text, text, (before, after) => {
      const merged = mergeDrafts(only(before), only(after), only(before));
      expect(parseDrafts(serializeDrafts(merged))).toEqual(only(after));
    }),
    { seed: 1 },
  );
});

it('a stored draft cannot send control characters to the terminal', () => {
  expect(parseDrafts('{"version":1,"drafts":{"c/e":"a\\u001b[2J\\nb"}}').get('c/e')).toMatch(/^a[^\u001b]*\[2J\nb$/);
});
