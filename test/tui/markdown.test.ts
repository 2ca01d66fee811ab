import chalk from 'chalk';
import fc from 'fast-check';
import stringWidth from 'string-width';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseFragment } from '../../src/book/markdown/fragment.ts';
import { styledWidth } from '../../src/frontends/tui/markdown/ansi-width.ts';
import { layOutProse } from '../../src/frontends/tui/markdown/render.ts';

const renderMarkdown = (source: string, width: number, { ascii = false } = {}): readonly string[] =>
  layOutProse(parseFragment(source), width, ascii).rows;
const stripStyles = (text: string): string => text.replace(/\u001b\[[\d;]*m/g, '');
const renderPlain = (source: string, width = 50): string => renderMarkdown(source, width).map(stripStyles).join('\n');
/** Renders Markdown with SGR codes made visible, such as `{1}` for bold. */
const renderStyled = (source: string, width = 50): string =>
  renderMarkdown(source, width)
    .join('\n')
    .replace(/\u001b\[([\d;]*)m/g, '{$1}');

const level = chalk.level;
beforeEach(() => {
  chalk.level = 1;
});
afterEach(() => {
  chalk.level = level;
});

describe('inline text', () => {
  it.each([
    ['- **Bold** and `code`', '• {1}Bold{22} and {38;5;33}code{39}'],
    ['a *b* ~~c~~', 'a {3}b{23} {2}{90}{9}c{29}{39}{22}'],
    ['`a: b::c`', '{38;5;33}a: b::c{39}'],
    ['**bold with `code` in it**', '{1}bold with {38;5;33}code{39} in it{22}'],
    ['[words](https://x.org/a+b)', 'words ({4}https://x.org/a+b{24})'],
    ['<https://x.org>', '{4}https://x.org{24}'],
    ['[next](02-raft.md)', '{4}next{24}'],
    ['![a map](map.png)', '{2}[picture: a map]{22}'],
  ])('%s', (source, expected) => {
    expect(renderStyled(source)).toBe(expected);
  });

  it.each([
    ['a &amp; b &lt;c&gt; &quot;d&quot; &#39;e&#39;', 'a & b <c> "d" \'e\''],
    ['&mdash; &rarr; &#x2713; &unknown; &#55296;', '— → ✓ &unknown; �'],
    [':smile: :heart:', ':smile: :heart:'],
    ['one\ntwo', 'one two'],
    ['one  \ntwo<br>three', 'one\ntwo\nthree'],
    ['a<!-- note -->b', 'ab'],
    ['\\*not bold\\*', '*not bold*'],
  ])('%s', (source, expected) => {
    expect(renderPlain(source)).toBe(expected);
  });
});

describe('blocks', () => {
  it('wraps a paragraph and closes a style on every line', () => {
    expect(renderStyled('This is **bold that goes on over the end of one line** here.', 25)).toBe(
      'This is {1}bold that goes on{22}\n{1}over the end of one line{22}\nhere.',
    );
  });

  it('wraps list items with a hanging indent', () => {
    expect(renderPlain('- a long item that must be wrapped\n- short', 20)).toBe(
      '• a long item that\n  must be wrapped\n• short',
    );
  });

  it('honours the start number of a list and aligns the numbers', () => {
    expect(renderPlain('5. five\n6. six')).toBe('5. five\n6. six');
    expect(renderPlain('9. nine\n10. ten')).toBe(' 9. nine\n10. ten');
  });

  it('renders one checkbox per task item', () => {
    expect(renderPlain('- [ ] todo\n- [x] done\n')).toBe('[ ] todo\n[✓] done');
    expect(renderPlain('- [ ] todo\n\n- [x] done\n')).toBe('[ ] todo\n\n[✓] done');
  });

  it('nests lists without stray lines', () => {
    expect(renderPlain('- a\n  - b\n    - c\n- d\n  1. e\n\nafter')).toBe('• a\n  • b\n    • c\n• d\n  1. e\n\nafter');
  });

  it('keeps blocks within an item apart', () => {
    expect(renderPlain('- a\n\n  b\n\n      code\n\n- c')).toBe('• a\n\n  b\n\n    code\n\n• c');
  });

  it('draws a quote with its bar on every line, lists within included', () => {
    expect(renderStyled('> **Note** that this is long enough\n>\n> - item', 22)).toBe(
      '{2}│{22} {1}Note{22} that this is\n{2}│{22} long enough\n{2}│{22}\n{2}│{22} • item',
    );
  });

  it('extends rules to the available width', () => {
    expect(renderPlain('---', 12)).toBe('─'.repeat(12));
    expect(renderPlain('> ---', 12)).toBe(`│ ${'─'.repeat(10)}`);
  });

  it('preserves whitespace in code and marks wrapped lines', () => {
    expect(renderPlain('```\na  b\n\n\n\tc\n```')).toBe('  a  b\n\n\n      c');
    expect(renderPlain('```\n0123456789abcdef\n```', 12)).toBe('  01234567\n  ↪ 89abcdef');
  });

  it('omits comments and link definitions without leaving a gap', () => {
    expect(renderPlain('a\n\n<!-- an editor reads this -->\n\n[x]: http://x.org\n\nb')).toBe('a\n\nb');
    expect(renderPlain('')).toBe('');
  });

  it('measures in columns, not in characters', () => {
    const lines = renderMarkdown('일관성과 가용성 사이에서 고르는 일은 네트워크가 끊어졌을 때에만 해야 한다', 20);
    for (const line of lines) expect(stringWidth(line)).toBeLessThanOrEqual(20);
    expect(lines.length).toBeGreaterThan(2);
  });
});

describe('tables', () => {
  const table =
    '| System | During a partition | Else |\n|---|:-:|--:|\n| etcd | consistent | 1.6 ms |\n| Cassandra | available | 0.4 ms |';

  it('aligns its columns', () => {
    expect(renderPlain(table)).toBe(
      [
        'System    │ During a partition │   Else',
        '──────────┼────────────────────┼───────',
        'etcd      │     consistent     │ 1.6 ms',
        'Cassandra │     available      │ 0.4 ms',
      ].join('\n'),
    );
  });

  it('shrinks the widest column and draws rules between multi-line rows', () => {
    expect(renderPlain(table, 34)).toBe(
      [
        'System    │   During a    │   Else',
        '          │   partition   │',
        '──────────┼───────────────┼───────',
        'etcd      │  consistent   │ 1.6 ms',
        'Cassandra │   available   │ 0.4 ms',
      ].join('\n'),
    );
    const wordy = '| a | b |\n|---|---|\n| x | one two |\n| y | three |';
    expect(renderPlain(wordy, 9)).toBe('a │ b\n──┼──────\nx │ one\n  │ two\n──┼──────\ny │ three');
  });

  it('draws no rules if only the first column wraps', () => {
    const wordy = '| a | b |\n|---|---|\n| one two | x |\n| three | y |';
    expect(renderPlain(wordy, 9)).toBe('a     │ b\n──────┼──\none   │ x\ntwo   │\nthree │ y');
  });

  it('falls back to a list if the columns do not fit', () => {
    expect(renderPlain(table, 22)).toBe(
      'etcd\n  During a partition:\n  consistent\n  Else: 1.6 ms\n\nCassandra\n  During a partition:\n  available\n  Else: 0.4 ms',
    );
  });
});

describe('a terminal without colour or line drawing', () => {
  it('keeps the Markdown markers of code and headings', () => {
    chalk.level = 0;
    expect(renderMarkdown('# A\n\n`b` **c**', 20)).toEqual(['# A', '', '`b` c']);
  });

  it('draws in ASCII', () => {
    chalk.level = 0;
    const source = '- a\n  - [x] b\n\n> q\n\n---\n\n| a | b |\n|---|---|\n| c | d |\n\n```\n0123456789\n```';
    const lines = renderMarkdown(source, 10, { ascii: true });
    expect(lines.join('\n')).toMatch(/^[ -~\n]*$/);
    expect(lines.join('\n')).toContain(
      '* a\n  [x] b\n\n| q\n\n----------\n\na | b\n--+--\nc | d\n\n  012345\n  \\ 6789',
    );
  });
});

describe('output safety', () => {
  it('prints no warning for an unknown language', () => {
    const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const write = vi.spyOn(process.stderr, 'write').mockImplementation(() => true);
    try {
      expect(renderPlain('```js\nconst a = 1\n```')).toBe('  const a = 1');
      expect(renderStyled('```nosuch\nconst a = 1\n```')).toBe('  const a = 1');
      expect(renderStyled('```cap\nset x 1\n```')).toBe('  set x 1');
      expect(renderPlain('```edn\n{:f :read}\n```')).toBe('  {:f :read}');
      expect(error).not.toHaveBeenCalled();
      expect(write).not.toHaveBeenCalled();
    } finally {
      vi.restoreAllMocks();
    }
  });

  it.each([
    'a\u001b[31mb\u001b]0;title\u0007c',
    '`a\u001b[2Jb`',
    '```\n\u001b[2J\u009b2J\n```',
    '```js\nlet a = "\u001b[2J"\n```',
    '# \u001b[2J',
    '[a](http://x.org/\u001b[2J)',
    '![a\u001b[2J](http://x.org/\u001b)',
    '| a\u001b[2J |\n|---|\n| b\u0008 |',
    '<b>\u001b[2J</b>',
    '&#27;[2J &#x1b;[2J &#x9b;2J &#8;',
    '[a](http://x.org/&#27;[2J)',
    '`&#27;`',
    'a\u202eb\u2066c',
  ])('removes control characters from %j', (source) => {
    for (const line of renderMarkdown(source, 30)) {
      expect(stripStyles(line)).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/);
      expect(line.replace(/\u001b\[(?:\d+;?)+m/g, '')).toBe(stripStyles(line));
    }
  });

  it('falls back to raw text for extremely deep nesting', () => {
    const lines = renderMarkdown(`${'>'.repeat(20_000)} a`, 60);
    expect(lines.join('')).toContain('>>>>');
    for (const line of lines) expect(styledWidth(line)).toBeLessThanOrEqual(60);
  });
});

describe('rendering properties', () => {
  const text = fc
    .array(
      fc.constantFrom(
        ...[
          'word ',
          'consistency',
          ' ',
          '**',
          '*',
          '`',
          '~~',
          '[a](http://x.org/long/way)',
          '한국어',
          '👩‍👩‍👧',
          '&amp;',
          '&#27;',
          '\u001b[31m',
          '\n',
          '  \n',
          '|',
          ':',
        ],
      ),
      { maxLength: 14 },
    )
    .map((parts) => parts.join(''));
  const block = fc.oneof(
    text,
    fc
      .tuple(fc.constantFrom('# ', '> ', '- ', '1. ', '> - ', '- [x] ', '    ', '  - ', '> > > > > '), text)
      .map(([mark, t]) => mark + t.replaceAll('\n', `\n${' '.repeat(mark.length)}`)),
    text.map((t) => `\`\`\`js\n${t}\n\`\`\``),
    fc
      .array(
        text.map((t) => t.replace(/[|\n]/g, '')),
        { minLength: 4, maxLength: 4 },
      )
      .map(([a, b, c, d]) => `| ${a} | ${b} |\n|---|:-:|\n| ${c} | ${d} |`),
  );
  const source = fc.array(block, { maxLength: 6 }).map((blocks) => blocks.join('\n\n'));

  it('every line fits the width, has no control characters and closes its styles', () => {
    fc.assert(
      fc.property(source, fc.oneof(fc.integer({ min: 40, max: 100 }), fc.integer({ min: 1, max: 40 })), (md, width) => {
        for (const line of renderMarkdown(md, width)) {
          expect(styledWidth(line), JSON.stringify(line)).toBeLessThanOrEqual(width);
          expect(stripStyles(line)).not.toMatch(/[\u0000-\u001f\u007f-\u009f]/);
          const opened = [...line.matchAll(/\u001b\[(\d+)m/g)].map(([, code]) => Number(code));
          const last = opened.at(-1);
          // The last SGR code on a line must be a reset.
          expect(last === undefined || last === 0 || (last >= 22 && last <= 29) || last === 39 || last === 49).toBe(
            true,
          );
        }
      }),
      { numRuns: 400 },
    );
  });
});
