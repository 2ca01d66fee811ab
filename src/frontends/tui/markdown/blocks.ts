import chalk from 'chalk';
import type { List, ProseNode } from '../../../book/markdown/model.ts';
import { styledWidth } from './ansi-width.ts';
import { renderInline, terminalRenderer } from './inline.ts';
import { renderMarkdownTable, type TableGlyphs } from './table.ts';
import { splitStyledLines, wrapHard, wrapWords } from './wrap.ts';

/** Characters for bullets, borders and checkboxes. */
export interface MarkdownGlyphs extends TableGlyphs {
  readonly bullet: string;
  readonly checked: string;
  readonly unchecked: string;
  readonly continuation: string;
}

export const UNICODE_GLYPHS: MarkdownGlyphs = {
  bullet: '•',
  bar: '│',
  rule: '─',
  crossing: '┼',
  checked: '[✓]',
  unchecked: '[ ]',
  continuation: '↪',
};
export const ASCII_GLYPHS: MarkdownGlyphs = {
  bullet: '*',
  bar: '|',
  rule: '-',
  crossing: '+',
  checked: '[x]',
  unchecked: '[ ]',
  continuation: '\\',
};

/** Deeply nested blocks stop narrowing at this width; any overflow is clipped later. */
const MIN_WIDTH = 8;
/** Longer code is not highlighted, because the highlighter can take quadratic time. */
const MAX_HIGHLIGHTED = 10_000;

/**
 * Maps fence languages to highlighter names. The highlighter warns on stderr about unknown
 * languages.
 */
const LANGUAGES: ReadonlyMap<string, string> = new Map([
  ['bash', 'bash'],
  ['sh', 'bash'],
  ['shell', 'bash'],
  ['clojure', 'clojure'],
  ['edn', 'clojure'],
  ['javascript', 'javascript'],
  ['js', 'javascript'],
  ['json', 'json'],
  ['yaml', 'yaml'],
  ['yml', 'yaml'],
]);

/**
 * Renders a block `width` cells wide. Replaces marked-terminal's renderers, which wrap by string
 * length and do not wrap lists, quotes or tables. Each wrapped line closes its own styles, so
 * bullets and quote bars stay unstyled.
 */
export function renderBlock(node: ProseNode, width: number, glyphs: MarkdownGlyphs): readonly string[] {
  switch (node.kind) {
    case 'paragraph':
      return wrapWords(renderInline(node.content), width);
    case 'heading': {
      const text = renderInline(node.content);
      if (chalk.level === 0) return wrapWords(`${'#'.repeat(node.level)} ${text}`, width);
      return wrapWords(node.level === 1 ? chalk.bold.underline(text) : chalk.bold(text), width);
    }
    case 'rule':
      return [chalk.dim(glyphs.rule.repeat(width))];
    case 'quote': {
      const bar = `${chalk.dim(glyphs.bar)} `;
      return prefixLines(renderNested(node.nodes, narrow(width, 2), glyphs, true), bar, bar);
    }
    case 'code-block':
    case 'formula-block':
      return splitStyledLines(node.kind === 'code-block' ? highlightCode(node.text, node.language) : node.text)
        .flatMap((line) => wrapCodeLine(line, narrow(width, 2), glyphs.continuation))
        .map((line) => line && `  ${line}`);
    case 'list':
      return renderList(node, width, glyphs);
    case 'table': {
      const table = {
        head: node.head.map(renderInline),
        rows: node.rows.map((row) => row.map(renderInline)),
        align: node.align,
      };
      return renderMarkdownTable(table, width, glyphs);
    }
  }
}

const narrow = (width: number, indent: number): number => Math.max(Math.min(MIN_WIDTH, width), width - indent);

const joinBlocks = (blocks: readonly (readonly string[])[], spaced: boolean): readonly string[] =>
  blocks.flatMap((rows, i) => (spaced && i > 0 ? ['', ...rows] : rows));

function renderNested(
  nodes: readonly ProseNode[],
  width: number,
  glyphs: MarkdownGlyphs,
  spaced: boolean,
): readonly string[] {
  const blocks = nodes.map((node) => renderBlock(node, width, glyphs));
  return blocks.length === 0 ? [''] : joinBlocks(blocks, spaced);
}

function renderList({ start, loose, items }: List, width: number, glyphs: MarkdownGlyphs): readonly string[] {
  const markerOf = (i: number): string =>
    start === undefined ? glyphs.bullet : `${start + i}.`.padStart(`${start + items.length - 1}.`.length);
  const rendered = items.map(({ nodes, checked, isContinued }, i) => {
    const mark = checked === undefined ? markerOf(i) : checked ? glyphs.checked : glyphs.unchecked;
    const indent = styledWidth(mark) + 1;
    const margin = ' '.repeat(indent);
    return prefixLines(
      renderNested(nodes, narrow(width, indent), glyphs, loose),
      isContinued ? margin : `${mark} `,
      margin,
    );
  });
  return joinBlocks(rendered, loose);
}

/** Applies syntax highlighting if the language is supported. */
function highlightCode(text: string, language: string): string {
  const name = LANGUAGES.get(/^\w*/.exec(language)?.[0].toLowerCase() ?? '');
  return name === undefined || text.length > MAX_HIGHLIGHTED
    ? text
    : terminalRenderer.code(text, name).replace(/\n\n$/, '');
}

/** Wraps a long code line, marking continuations so that they are not mistaken for new lines. */
function wrapCodeLine(line: string, width: number, mark: string): string[] {
  if (styledWidth(line) <= width) return [line];
  const [first = '', ...rest] = wrapHard(line, Math.max(1, width - 2));
  return [first, ...rest.map((piece) => `${chalk.dim(mark)} ${piece}`)];
}

const prefixLines = (rows: readonly string[], first: string, rest: string): readonly string[] =>
  rows.map((row, i) => ((i === 0 ? first : rest) + row).trimEnd());
