import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { textWidth } from '../../src/core/text-width.ts';
import { moveCursor, splitGraphemes } from '../../src/frontends/terminal/input-line.ts';
import { keyEvent } from '../../src/frontends/terminal/keys.ts';
import { createEditor, handleEditorInput } from '../../src/frontends/terminal/line-editor.ts';
import { promptLabelOf, visibleInputOf } from '../../src/frontends/terminal/visible-input.ts';

describe('the input field', () => {
  it('shows the whole line if it fits together with the cursor', () => {
    expect(visibleInputOf({ text: 'set x 1', pos: 7 }, 8)).toEqual({ text: 'set x 1', column: 7 });
    expect(visibleInputOf({ text: 'a\nb', pos: 2 }, 20)).toEqual({ text: 'a↵b', column: 2 });
  });

  it('scrolls a longer line to keep the cursor visible', () => {
    const text = 'abcdefghijklmnopqrstuvwxyz';
    expect(visibleInputOf({ text, pos: 26 }, 11)).toEqual({ text: 'qrstuvwxyz', column: 10 });
    expect(visibleInputOf({ text, pos: 13 }, 11)).toEqual({ text: 'ghijklmnop', column: 7 });
    expect(visibleInputOf({ text, pos: 0 }, 11)).toEqual({ text: 'abcdefghij', column: 0 });
  });

  it('always shows a substring that fits the width and contains the cursor', () => {
    const grapheme = fc.constantFrom('a', 'b', ' ', 'é', '한', '👩‍👩‍👧', '🇩🇪', 'e\u0301');
    const text = fc.array(grapheme, { maxLength: 60 }).map((parts) => parts.join(''));
    fc.assert(
      fc.property(text, fc.nat(200), fc.integer({ min: 3, max: 40 }), (whole, pos, width) => {
        const line = moveCursor({ text: whole, pos: 0 }, pos % (whole.length + 1));
        const field = visibleInputOf(line, width);
        expect(textWidth(field.text)).toBeLessThan(width);
        expect(field.column).toBeLessThan(width);
        const start = whole.lastIndexOf(field.text, line.pos);
        expect(start).toBeGreaterThanOrEqual(0);
        if (textWidth(whole) < width) expect(field.text).toBe(whole);
        // The grapheme under the cursor must be visible.
        const under = splitGraphemes(whole.slice(line.pos))[0];
        if (under !== undefined && width > 12) expect(field.text).toContain(under);
      }),
      { numRuns: 1000 },
    );
  });

  it('shows the search query in its label', () => {
    const editor = createEditor(['read x']);
    expect(promptLabelOf(editor, '> ')).toBe('> ');
    const search = handleEditorInput(handleEditorInput(editor, keyEvent('r', 4)).editor, {
      type: 'text',
      text: 'read',
    }).editor;
    expect(promptLabelOf(search, '> ')).toBe('(search: read) ');
    expect(promptLabelOf(handleEditorInput(search, { type: 'text', text: '!' }).editor, '> ')).toBe(
      '(no match: read!) ',
    );
  });
});
