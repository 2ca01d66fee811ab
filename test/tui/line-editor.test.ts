import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Completer } from '../../src/frontends/terminal/completion.ts';
import { EDIT_KEY_BINDINGS } from '../../src/frontends/terminal/edit-commands.ts';
import { InputDecoder } from '../../src/frontends/terminal/input-decoder.ts';
import { splitGraphemes } from '../../src/frontends/terminal/input-line.ts';
import type { InputEvent } from '../../src/frontends/terminal/keys.ts';
import { keyEvent } from '../../src/frontends/terminal/keys.ts';
import {
  createEditor,
  type EditorAction,
  handleEditorInput,
  type LineEditor,
} from '../../src/frontends/terminal/line-editor.ts';

const KEYS = {
  up: '\x1b[A',
  down: '\x1b[B',
  left: '\x1b[D',
  right: '\x1b[C',
  enter: '\r',
  tab: '\t',
  undo: '\x1f',
  esc: '\x1b',
};
const ctrl = (c: string): string => String.fromCharCode(c.charCodeAt(0) & 31);
const paste = (text: string): string => `\x1b[200~${text}\x1b[201~`;

/** Feeds bytes to the editor and returns it with all outcomes other than plain edits. */
function type(
  editor: LineEditor,
  bytes: string,
  completer?: Completer,
): { editor: LineEditor; outcomes: EditorAction[] } {
  const decoder = new InputDecoder();
  const outcomes: EditorAction[] = [];
  let current = editor;
  for (const event of [...decoder.push(bytes), ...decoder.flush()]) {
    const next = handleEditorInput(current, event, completer);
    current = next.editor;
    if (next.outcome.type !== 'edited') outcomes.push(next.outcome);
  }
  return { editor: current, outcomes };
}

/** Formats the line with `|` at the cursor. */
function formatLine(editor: LineEditor): string {
  return `${editor.line.text.slice(0, editor.line.pos)}|${editor.line.text.slice(editor.line.pos)}`;
}

const lineAfter = (bytes: string, history: string[] = [], completer?: Completer): string =>
  formatLine(type(createEditor(history), bytes, completer).editor);

describe('editing', () => {
  it.each([
    ['letters and arrows', `ab${KEYS.left}c`, 'ac|b'],
    ['home and end', `ab${ctrl('a')}x${ctrl('e')}y`, 'xaby|'],
    ['backspace and delete', `abcd${KEYS.left}\x7f\x1b[3~`, 'ab|'],
    ['a whole emoji at once', '👩‍👩‍👧é\x7f\x7f', '|'],
    ['a flag is one step', `a🇩🇪${KEYS.left}x`, 'ax|🇩🇪'],
    ['words by Alt', 'set key-one 5\x1bb\x1bbx', 'set key-x|one 5'],
    ['Ctrl-W deletes back to whitespace', `set x@c v ${ctrl('w')}`, 'set x@c |'],
    ['Alt-Backspace deletes a word', 'set key-one\x1b\x7f', 'set key-|'],
    ['Alt-D', `set x 1${ctrl('a')}\x1bd`, '| x 1'],
    ['kill to the end and yank', `abc def${KEYS.left}${KEYS.left}${ctrl('k')}${ctrl('a')}${ctrl('y')}`, 'ef|abc d'],
    ['kills in a row add up', `one two three${ctrl('w')}${ctrl('w')}${ctrl('a')}${ctrl('y')}`, 'two three|one '],
    ['transpose', `ab${ctrl('t')}`, 'ba|'],
    ['Ctrl-U', `abc def\x1bb${ctrl('u')}`, '|def'],
    ['undo of a kill', `abc def${ctrl('u')}${KEYS.undo}`, 'abc def|'],
    ['undo goes word by word', `set x 1${KEYS.undo}`, 'set x |'],
  ])('%s', (_what, bytes, expected) => {
    expect(lineAfter(bytes)).toBe(expected);
  });

  it('reports submit, interrupt, end of input and unhandled keys', () => {
    const { editor, outcomes } = type(
      createEditor(),
      `read x${KEYS.enter}ab${ctrl('c')}${ctrl('d')}\x1b[5~${KEYS.tab}${ctrl('l')}`,
    );
    expect(outcomes).toEqual([
      { type: 'submit', lines: ['read x'] },
      { type: 'interrupt' },
      { type: 'end' },
      { type: 'pass' },
      { type: 'pass' },
      { type: 'clear' },
    ]);
    expect(editor.line.text).toBe('');
    expect(lineAfter(`ab${ctrl('a')}${ctrl('d')}`)).toBe('|b');
  });

  it('keeps pasted lines apart and waits for Enter', () => {
    const pasted = type(createEditor(), paste('set x 1\r\nread\tx # why\r\n'));
    expect(pasted.outcomes).toEqual([]);
    expect(type(pasted.editor, KEYS.enter).outcomes).toEqual([{ type: 'submit', lines: ['set x 1', 'read x # why'] }]);
    expect(lineAfter(`${paste('set x 1')}${KEYS.enter}${KEYS.up}`)).toBe('set x 1|');
  });

  // A quadratic algorithm would time out here.
  it('edits a megabyte', () => {
    const editor = type(createEditor(), paste('x'.repeat(1_000_000))).editor;
    const end = type(editor, `${KEYS.left}${KEYS.left}a\x7f${ctrl('w')}${KEYS.undo}`).editor;
    expect(end.line.text.length).toBe(1_000_000);
  });
});

describe('history', () => {
  const old = ['set x 1', 'read x', 'partition a b'];

  it.each([
    ['up and up', KEYS.up + KEYS.up, 'read x|'],
    ['not beyond the oldest', KEYS.up.repeat(9), 'set x 1|'],
    ['down comes back to the draft', `dra${KEYS.up}${KEYS.up}${KEYS.down}${KEYS.down}ft`, 'draft|'],
    ['an edited entry keeps its edit', `${KEYS.up}!${KEYS.up}${KEYS.down}`, 'partition a b!|'],
    ['Alt-<', '\x1b<', 'set x 1|'],
    ['search', `${ctrl('r')}x`, 'read |x'],
    ['search again', `${ctrl('r')}x${ctrl('r')}`, 'set |x 1'],
    ['search forward', `${ctrl('r')}x${ctrl('r')}${ctrl('s')}`, 'read |x'],
    ['a failed search keeps the last match', `${ctrl('r')}xq`, 'read |x'],
    ['backspace looks again', `${ctrl('r')}set\x7f\x7f\x7fa`, 'p|artition a b'],
    ['Ctrl-G cancels the search', `abc${ctrl('r')}x${ctrl('g')}`, 'abc|'],
    ['Escape cancels the search', `abc${ctrl('r')}x${KEYS.esc}`, 'abc|'],
    ['a key ends the search and acts', `${ctrl('r')}x${ctrl('a')}#`, '#|read x'],
    ['undo takes a found line back', `abc${ctrl('r')}x${ctrl('e')}${KEYS.undo}`, 'abc|'],
  ])('%s', (_what, bytes, expected) => {
    expect(lineAfter(bytes, old)).toBe(expected);
  });

  it('exposes the search query and whether it failed', () => {
    const { editor } = type(createEditor(old), `${ctrl('r')}xq`);
    expect(editor.search).toMatchObject({ query: 'xq', failed: true });
    expect(type(editor, KEYS.enter).outcomes).toEqual([{ type: 'submit', lines: ['read x'] }]);
  });

  it('records entered lines except blanks and consecutive duplicates', () => {
    const { editor } = type(createEditor(), ['a', 'a', '', '  ', 'b'].map((l) => l + KEYS.enter).join(''));
    expect(editor.history.entries).toEqual(['a', 'b']);
    expect(createEditor(Array.from({ length: 1200 }, (_, i) => `${i}`)).history.entries).toHaveLength(1000);
  });

  it('forgets edits of old entries once a line is entered', () => {
    expect(lineAfter(`${KEYS.up}!${KEYS.up}${KEYS.enter}${KEYS.up}${KEYS.up}`, old)).toBe('partition a b|');
  });
});

describe('completion', () => {
  const verbs = ['set ', 'settle ', 'show ', 'read '];
  const completer: Completer = (line, cursor) => {
    const from = line.lastIndexOf(' ', cursor - 1) + 1;
    const stem = line.slice(from, cursor).toLowerCase();
    return { from, to: cursor, candidates: verbs.filter((v) => v.startsWith(stem)).map((text) => ({ text })) };
  };

  it.each([
    ['one candidate', `r${KEYS.tab}`, 'read |'],
    ['the common part', `se${KEYS.tab}`, 'set|'],
    ['in another case', `SE${KEYS.tab}`, 'set|'],
    ['in the middle', `x r y${KEYS.left}${KEYS.left}${KEYS.tab}`, 'x read |y'],
    ['nothing', `q${KEYS.tab}${KEYS.tab}`, 'q|'],
    ['undo', `r${KEYS.tab}${KEYS.undo}`, 'r|'],
  ])('%s', (_what, bytes, expected) => {
    expect(lineAfter(bytes, [], completer).replace('  ', ' ')).toBe(expected);
  });

  it('lists candidates on the second Tab and hides them on the next key', () => {
    const first = type(createEditor(), `s${KEYS.tab}`, completer).editor;
    expect(first.choices).toEqual([]);
    const second = type(first, KEYS.tab, completer).editor;
    expect(second.choices.map((c) => c.text)).toEqual(['set ', 'settle ', 'show ']);
    expect(type(second, 'h', completer).editor.choices).toEqual([]);
    expect(formatLine(type(second, KEYS.esc, completer).editor)).toBe('s|');
  });

  it('ignores a completion range outside the line', () => {
    expect(lineAfter(`ab${KEYS.tab}`, [], () => ({ from: 1, to: 99, candidates: [{ text: 'x' }] }))).toBe('ab|');
  });
});

const plainKeys = [...EDIT_KEY_BINDINGS.keys()].map((id) => {
  const [, mods = '', name = ''] = /^((?:[CM]-)*)(.+)$/.exec(id) ?? [];
  return keyEvent(name, (mods.includes('C') ? 4 : 0) + (mods.includes('M') ? 2 : 0));
});
const anyText = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 4 });
const event: fc.Arbitrary<InputEvent> = fc.oneof(
  { weight: 3, arbitrary: anyText.map((text): InputEvent => ({ type: 'text', text })) },
  {
    weight: 1,
    arbitrary: fc.constantFrom('\u0301', '🇩', ' ', '\u200d', '👩').map((text): InputEvent => ({ type: 'text', text })),
  },
  { weight: 1, arbitrary: anyText.map((text): InputEvent => ({ type: 'paste', text })) },
  { weight: 4, arbitrary: fc.constantFrom(...plainKeys) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      keyEvent('up'),
      keyEvent('down'),
      keyEvent('r', 4),
      keyEvent('tab'),
      keyEvent('_', 4),
      keyEvent('escape'),
      keyEvent('g', 4),
    ),
  },
);
const overlappingCompleter: Completer = (line, cursor) => ({
  from: Math.max(0, cursor - 1),
  to: Math.min(line.length, cursor + 1),
  candidates: [{ text: 'e\u0301 ' }],
});
const run = (events: readonly InputEvent[], from = createEditor(['set x 1', '🇩🇪 한', 'e\u0301'])): LineEditor =>
  events.reduce((editor, e) => handleEditorInput(editor, e, overlappingCompleter).editor, from);

describe('editor properties', () => {
  it('gives the same result for text typed at once or character by character', () => {
    const letters = fc.array(fc.constantFrom('s', 'e', 't', ' ', 'x', 'é', '🇩🇪'), { maxLength: 12 });
    fc.assert(
      fc.property(fc.array(event, { maxLength: 12 }), letters, (events, typed) => {
        const before = run(events);
        // Exclude input that merges with an adjacent grapheme, such as a combining accent or half a
        // flag.
        const { text, pos } = before.line;
        const graphemeCount = splitGraphemes(text.slice(0, pos) + typed.join('') + text.slice(pos)).length;
        fc.pre(
          graphemeCount ===
            splitGraphemes(text.slice(0, pos)).length + typed.length + splitGraphemes(text.slice(pos)).length,
        );
        const atOnce = run([{ type: 'text', text: typed.join('') }], before);
        expect(
          run(
            typed.map((text) => ({ type: 'text', text })),
            before,
          ),
        ).toEqual(typed.length === 0 ? before : atOnce);
      }),
      { numRuns: 1000 },
    );
  });

  it('keeps the cursor on a grapheme boundary and the line free of control characters', () => {
    fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (events) => {
        const { text, pos } = run(events).line;
        const boundaries = new Set([0]);
        let at = 0;
        for (const part of splitGraphemes(text)) boundaries.add((at += part.length));
        expect(boundaries.has(pos), `${JSON.stringify(text)} at ${pos}`).toBe(true);
        expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
      }),
      { numRuns: 1500 },
    );
  });

  it('splits a long text into graphemes', () => {
    // These graphemes never merge with their neighbours, so splitting must return them unchanged.
    const grapheme = fc.constantFrom('e\u0301', `e${'\u0301'.repeat(700)}`, '🇩🇪', '👩‍👩‍👧', '한', '\r\n');
    const parts = fc.array(
      fc.oneof(
        grapheme.map((g) => [g]),
        fc.constant([...'a'.repeat(200)]),
      ),
      { maxLength: 60, size: 'max' },
    );
    fc.assert(
      fc.property(parts, (groups) => {
        expect(splitGraphemes(groups.flat().join(''))).toEqual(groups.flat());
      }),
      { numRuns: 30 },
    );
  });

  it('keeps a ZWJ emoji intact across a chunk boundary', () => {
    for (let n = 500; n < 520; n++) expect(splitGraphemes(`${'a'.repeat(n)}👩‍👩‍👧b`).slice(n)).toEqual(['👩‍👩‍👧', 'b']);
  });

  it('undo restores the line before the last change', () => {
    const change = fc.oneof(
      fc.constantFrom(...plainKeys),
      anyText.map((text): InputEvent => ({ type: 'paste', text })),
    );
    fc.assert(
      fc.property(fc.array(event, { maxLength: 20 }), change, (events, last) => {
        const before = run([...events, { type: 'paste', text: '' }]); // Ends any active search.
        const changed = handleEditorInput(before, last).editor;
        if (changed.line.text === before.line.text) return;
        expect(handleEditorInput(changed, keyEvent('_', 4)).editor.line).toEqual(before.line);
      }),
      { numRuns: 1500 },
    );
  });

  it('repeated undo returns to the initial empty line', () => {
    const edits = fc.oneof(
      anyText.map((text): InputEvent => ({ type: 'text', text })),
      fc.constantFrom(...plainKeys),
    );
    fc.assert(
      fc.property(fc.array(edits, { maxLength: 40 }), (events) => {
        // A text event can create several undo steps, but at most one per character.
        const undos = events.flatMap((e) => Array.from(e.type === 'key' ? '.' : e.text, () => keyEvent('_', 4)));
        expect(run(undos, run(events, createEditor())).line.text).toBe('');
      }),
    );
  });
});
