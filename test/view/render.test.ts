import fc from 'fast-check';
import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { splitIntoCells, textWidth } from '../../src/core/text-width.ts';
import { toAscii } from '../../src/view/ascii-fallback.ts';
import type { Block } from '../../src/view/block.ts';
import { render } from '../../src/view/render.ts';
import { anyBlock, anyText, anyWidth } from './arbitraries.ts';

const plainOptions = (width: number) => ({ width, colour: false, ascii: false });

describe('for any blocks and any width', () => {
  const blocks = fc.array(anyBlock, { maxLength: 3 });

  it('lines fit the width and contain no control characters', () => {
    fc.assert(
      fc.property(blocks, anyWidth, (sample, width) => {
        for (const line of render(sample, plainOptions(width))) {
          expect(textWidth(line)).toBeLessThanOrEqual(width);
          expect(line).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/);
          expect(line).not.toMatch(/ $/);
        }
      }),
      { numRuns: 300 },
    );
  });

  it('colours add escapes and change nothing else', () => {
    fc.assert(
      fc.property(blocks, anyWidth, (sample, width) => {
        const painted = render(sample, { ...plainOptions(width), colour: true }).map((line) =>
          line.replace(/\u001b\[[0-9;]*m/g, ''),
        );
        expect(painted).toEqual(render(sample, plainOptions(width)));
      }),
      { numRuns: 150 },
    );
  });

  it('ASCII mode emits only ASCII and preserves widths', () => {
    fc.assert(
      fc.property(blocks, anyWidth, (sample, width) => {
        const wide = render(sample, plainOptions(width));
        const ascii = render(sample, { ...plainOptions(width), ascii: true });
        expect(ascii.map((line) => line.length)).toEqual(wide.map(textWidth));
        for (const line of ascii) expect(line).toMatch(/^[\u0020-\u007e]*$/);
      }),
      { numRuns: 150 },
    );
  });

  it('wrapping keeps every word', () => {
    const words = fc.array(fc.constantFrom('a', 'be', 'tree', 'quorum', '日本'), { minLength: 1, maxLength: 60 });
    fc.assert(
      fc.property(words, anyWidth, fc.integer({ min: 0, max: 8 }), (list, width, hangingIndent) => {
        const lines = render([{ kind: 'text', lines: [[list.join(' ')]], hangingIndent }], plainOptions(width));
        expect(
          lines
            .join(' ')
            .split(/ +/)
            .filter((word) => word !== ''),
        ).toEqual(list);
      }),
    );
  });
});

it('textWidth agrees with string-width, which the TUI uses', () => {
  for (const text of [
    'abc',
    'é',
    'e\u0301',
    '日本',
    '한국',
    'ｆｕｌｌ',
    '👩‍👩‍👧',
    '🇩🇪',
    '👍🏽',
    '❤️',
    '✓',
    '★',
    '─│┌',
    '\u200b',
    'नि',
    '🍎',
  ]) {
    expect([text, textWidth(text)]).toEqual([text, stringWidth(text)]);
  }
  fc.assert(
    fc.property(anyText, (text) => {
      const joined = splitIntoCells(text).map((cell) => cell.text);
      expect(joined.join('')).toBe(text);
    }),
  );
  fc.assert(
    fc.property(fc.string(), (text) => {
      expect(toAscii(text)).toBe(text);
    }),
  );
});

describe('block layout', () => {
  const draw = (block: Block, width: number) => render([block], plainOptions(width)).join('\n');

  it('wraps text with a hanging indent', () => {
    expect(
      draw(
        {
          kind: 'text',
          lines: [['? unknown  ', { text: 'etcdserver: request timed out', style: 'fail' }, '  c  7.000 s']],
          hangingIndent: 2,
        },
        30,
      ),
    ).toMatchInlineSnapshot(`
      "? unknown  etcdserver: request
        timed out  c  7.000 s"
    `);
  });

  it('aligns table columns and truncates shrinkable ones first', () => {
    const table: Block = {
      kind: 'table',
      columns: [
        { title: 'key', align: 'left' },
        { title: 'value', align: 'left', shrink: true },
        { title: 'rev', align: 'right' },
      ],
      rows: [
        [['x'], ['a value that is rather long'], ['12']],
        [['colour'], ['red'], ['7']],
      ],
    };
    expect(draw(table, 60)).toMatchInlineSnapshot(`
      "key     value                        rev
      x       a value that is rather long   12
      colour  red                            7"
    `);
    expect(draw(table, 24)).toMatchInlineSnapshot(`
      "key     value        rev
      x       a value th…   12
      colour  red            7"
    `);
    const prose: Block = { ...table, columns: table.columns.map(({ title, align }) => ({ title, align })) };
    expect(draw(prose, 24)).toMatchInlineSnapshot(`
      "key     value        rev
      x       a value       12
              that is
              rather long
      colour  red            7"
    `);
  });

  it('wraps long tree labels inside their branch', () => {
    const leaf = (text: string) => ({ line: [text], children: [] });
    const tree: Block = {
      kind: 'tree',
      roots: [
        {
          line: ['read x@c ended unknown after 7.000 s'],
          children: [
            {
              line: ['c may not answer before the leader has confirmed that it still leads'],
              children: [leaf('c asked its leader a'), leaf('c gave up after 7 s, as the server does by itself')],
            },
          ],
        },
      ],
    };
    expect(draw(tree, 40)).toMatchInlineSnapshot(`
      "read x@c ended unknown after 7.000 s
      └ c may not answer before the leader
        │ has confirmed that it still leads
        ├ c asked its leader a
        └ c gave up after 7 s, as the server
            does by itself"
    `);
  });

  it('clips pictures to the width', () => {
    expect(draw({ kind: 'picture', lines: [['┌ a ★ ─────┐    ┌ b ───────┐']] }, 20)).toMatchInlineSnapshot(
      `"┌ a ★ ─────┐    ┌ b…"`,
    );
    expect(draw({ kind: 'drawing', draw: (width) => [[`${width} columns`]] }, 20)).toBe('20 columns');
  });
});
