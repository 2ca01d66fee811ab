import fc from 'fast-check';
import type { Block, Line, TextStyle, TreeNode } from '../../src/view/block.ts';

const STYLES: readonly TextStyle[] = ['ok', 'fail', 'stale', 'leader', 'dim', 'key', 'accent'];

/** The same set as fast-check's `binary` unit, which takes over a second to index it. */
const anyCodePoint = fc
  .nat(0x10ffff)
  .filter((code) => code < 0xd800 || code > 0xdfff)
  .map((code) => String.fromCodePoint(code));

/**
 * Generates text that stresses layout: wide characters, combining marks, joined emoji, control
 * codes and long words.
 */
export const anyText = fc.oneof(
  fc.string({ unit: anyCodePoint, maxLength: 12 }),
  fc
    .array(
      fc.constantFrom(
        'apple',
        ' ',
        '  ',
        'ein langes Wort',
        '日本',
        'é',
        'e\u0301',
        '👩‍👩‍👧',
        '🇩🇪',
        '\u001b[31m',
        '\n',
        '─',
        '✓',
        '\u200b',
        'x'.repeat(50),
      ),
      { maxLength: 12 },
    )
    .map((p) => p.join('')),
);

const piece = fc.oneof(anyText, fc.record({ text: anyText, style: fc.constantFrom(...STYLES) }));
export const anyLine: fc.Arbitrary<Line> = fc.array(piece, { maxLength: 5 });

const anyTree: fc.Arbitrary<TreeNode> = [4, 3, 2, 1].reduce<fc.Arbitrary<TreeNode>>(
  (child) => fc.record({ line: anyLine, children: fc.array(child, { maxLength: 2 }) }),
  fc.record({ line: anyLine, children: fc.constant([]) }),
);

const table: fc.Arbitrary<Block> = fc.integer({ min: 1, max: 6 }).chain((n) =>
  fc.record({
    kind: fc.constant('table' as const),
    columns: fc.array(
      fc.record({ title: anyText, align: fc.constantFrom('left' as const, 'right' as const), shrink: fc.boolean() }),
      {
        minLength: n,
        maxLength: n,
      },
    ),
    rows: fc.array(fc.array(anyLine, { minLength: n, maxLength: n }), { maxLength: 4 }),
  }),
);

export const anyBlock: fc.Arbitrary<Block> = fc.oneof(
  fc.record({
    kind: fc.constant('text' as const),
    lines: fc.array(anyLine, { maxLength: 3 }),
    hangingIndent: fc.integer({ min: 0, max: 30 }),
  }),
  fc.record({ kind: fc.constant('picture' as const), lines: fc.array(anyLine, { maxLength: 3 }) }),
  fc.record({ kind: fc.constant('tree' as const), roots: fc.array(anyTree, { maxLength: 2 }) }),
  table,
);
export const anyWidth = fc.integer({ min: 20, max: 200 });
