import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stripNotes } from '../../src/book/markdown/document.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';

const NOTES = [
  '<!-- note: SECRET -->',
  '  <!--NOTES: SECRET-->',
  'Before <!-- note: SECRET --> between <!-- note: SECRET --> after.',
  '<!--\nnote: SECRET\n\n## SECRET\n```cap\nSECRET\n```\n--> after <!-- note: SECRET -->',
  '## Heading <!-- note: SECRET -->',
  '- item <!-- note: SECRET\n  SECRET -->',
];
const OTHER = [
  '',
  'Text.',
  '# Title',
  '## Scene',
  '<!-- S7 -->',
  '`<!-- note: code -->`',
  '~~~\n<!-- note: code -->\n~~~',
  '```cap\nset x "<!-- note: value -->"\n```',
];

const contentOf = (text: string): string =>
  JSON.stringify(parseLesson(text, 'talk.md'), (key, value: unknown) =>
    key === 'notes' || key === 'at' ? undefined : value,
  );

describe('stripNotes', () => {
  it('removes every form of note, and the rest parses as before', () => {
    const pieces = fc.array(fc.constantFrom(...NOTES, ...OTHER));
    const start = fc.constantFrom('', '\ufeff', '---\ntitle: "<!-- note: title -->"\n---\n');
    fc.assert(
      fc.property(start, pieces, fc.constantFrom('\n', '\r\n'), (front, body, newline) => {
        const text = (front + body.join('\n')).replaceAll('\n', newline);
        expect(stripNotes(text)).not.toContain('SECRET');
        expect(contentOf(stripNotes(text))).toBe(contentOf(text));
      }),
      { seed: 1 },
    );
  });

  it('keeps code and other comments', () => {
    expect(stripNotes(OTHER.join('\n'))).toBe(OTHER.join('\n'));
  });

  it('removes a note that is never closed', () => {
    expect(stripNotes('Text.\n<!-- note: SECRET\nSECRET')).toBe('Text.\n<!-- -->\n<!-- -->');
  });
});
