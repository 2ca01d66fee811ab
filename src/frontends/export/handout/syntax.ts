import { Lexer, type Token, walkTokens } from 'marked';
import { MarkdownDocument } from '../../../book/markdown/document.ts';
import { parseFragment } from '../../../book/markdown/fragment.ts';
import {
  type Inline,
  imagePlaceholder,
  isWebAddress,
  type List,
  type ProseNode,
  plainText,
  type Table,
  type TableRow,
  textWithLineEnds,
} from '../../../book/markdown/model.ts';
import { isBookFence } from '../../../book/markdown/source-runs.ts';
import { maxOf } from '../../../core/arrays.ts';

// Prints parsed prose (book/markdown/model.ts) as Markdown again, for a handout. A lesson's text must not
// turn into markup there: a viewer must load nothing, and `cap-tutor verify`, which replays the handout, must
// find no new section or `cap` fence in it.

/** A code fence that none of its lines can close. */
export function fence(info: string, lines: readonly string[]): string {
  const longest = maxOf(
    lines.map((line) => /^\s*(`*)/.exec(line)?.[1]?.length ?? 0),
    2,
  );
  const ticks = '`'.repeat(longest + 1);
  return [ticks + info, ...lines, ticks].join('\n');
}

/**
 * Escapes plain text for use in one line of Markdown: inline marks, `_` at a word's edge, entities such as
 * `&amp;`, and a leading `#` or `>`.
 */
export const escapeText = (text: string): string =>
  text
    .replace(/[\\`*[\]~]|\b_|_\b|&(?=#?\w+;)|^[#>]/g, '\\$&')
    .replaceAll('<', '&lt;')
    .replaceAll('\n', ' ');

export const bulletList = (items: readonly string[]): string => items.map((item) => `- ${escapeText(item)}`).join('\n');
export const numberedList = (items: readonly string[]): string =>
  items.map((item, i) => `${i + 1}. ${escapeText(item)}`).join('\n');

/** Prints a fragment of Markdown, such as a question or a hint. */
export const prose = (markdown: string): string => printProse(parseFragment(markdown));

/** Prints prose as Markdown that loads nothing in a viewer and means nothing to `verify`. */
export function printProse(nodes: readonly ProseNode[]): string {
  return printNodes(nodes, '\n\n', (node, printed) =>
    isInert(printed) ? printed : fence('text', textWithLineEnds(node).trimEnd().split('\n')),
  );
}

/**
 * Formulas are printed as written, and a viewer that does not know them reads them as Markdown. So
 * the printed text is read back, and is inert if it has no HTML, picture, heading or book fence.
 */
function isInert(markdown: string): boolean {
  // Without `<`, `$`, `\(` or `\[`, the text has no formula or tag.
  if (!/[<$]|\\[([]/.test(markdown)) return true;
  const { segments, problems } = new MarkdownDocument(markdown.split('\n'), 0);
  let inert = problems.length === 0 && segments.every(({ kind }) => kind === 'prose');
  walkTokens(Lexer.lex(markdown), (token) => {
    inert &&= !isActive(token);
  });
  return inert;
}

/** The address of a web page or mailbox, or a relative one, as opposed to a scheme such as `javascript:`. */
const SAFE_ADDRESS = /^(?:https?:|mailto:|[^:&]*$|[\w./-]*[/#?])/i;

/** True for a token that could make a viewer load or run something. A `def` defines a link's address. */
function isActive(token: Token): boolean {
  if (token.type === 'link') return !SAFE_ADDRESS.test(token.href);
  return token.type === 'image' || token.type === 'def' || (token.type === 'html' && token.raw !== '<br>');
}

/** `gap` precedes a list or code block, and a blank line any other node. `check` may replace a node's text. */
function printNodes(
  nodes: readonly ProseNode[],
  gap: string,
  check = (_: ProseNode, printed: string): string => printed,
): string {
  let printed = '';
  let usesOtherMarkers = false;
  for (const [i, node] of nodes.entries()) {
    const previous = nodes[i - 1]?.kind;
    // Adjacent lists stay apart only if their markers differ.
    usesOtherMarkers = previous === 'list' && !usesOtherMarkers;
    const mayFollowDirectly = node.kind === 'list' || node.kind === 'code-block';
    if (i > 0) printed += mayFollowDirectly ? gap : '\n\n';
    printed += check(node, printNode(node, usesOtherMarkers));
  }
  return printed;
}

function printNode(node: ProseNode, usesOtherMarkers: boolean): string {
  switch (node.kind) {
    case 'paragraph':
      return printInline(node.content, '\\\n', true);
    case 'heading':
      // A higher level would start a section. A final `#` is escaped, because Markdown would drop it.
      return `${'#'.repeat(Math.max(3, node.level))} ${printLine(node.content).replace(/ (#+)$/, ' \\$1')}`;
    case 'quote':
      return prefixLines(printNodes(node.nodes, '\n\n'), '> ', '> ');
    case 'code-block':
      return fence(isBookFence(node.language) ? 'text' : node.language, node.text.split('\n'));
    case 'formula-block':
      return node.text;
    case 'list':
      return printList(node, usesOtherMarkers);
    case 'table':
      return printTable(node);
    case 'rule':
      return '---';
  }
}

const prefixLines = (text: string, first: string, rest: string): string =>
  text
    .split('\n')
    .map((line, i) => {
      const prefix = i === 0 ? first : rest;
      return line === '' ? prefix.trimEnd() : prefix + line;
    })
    .join('\n');

function printList({ start, loose, items }: List, usesOtherMarkers: boolean): string {
  const gap = loose ? '\n\n' : '\n';
  const printed = items.map(({ nodes, checked }, i) => {
    const [bullet, afterNumber] = usesOtherMarkers ? ['+', ')'] : ['-', '.'];
    const marker = start === undefined ? `${bullet} ` : `${start + i}${afterNumber} `;
    const checkbox = checked === undefined ? '' : checked ? '[x] ' : '[ ] ';
    return prefixLines(checkbox + printNodes(nodes, gap), marker, ' '.repeat(marker.length));
  });
  return printed.join(gap);
}

const ALIGNMENTS = { left: ':--', center: ':-:', right: '--:' } as const;

function printTable({ align, head, rows }: Table): string {
  const printRow = (cells: TableRow): string =>
    `|${cells.map((cell) => `${` ${printLine(cell).replaceAll('|', '\\|')}`.trimEnd()} |`).join('')}`;
  const rule = `| ${align.map((side) => (side === null ? '---' : ALIGNMENTS[side])).join(' | ')} |`;
  return [printRow(head), rule, ...rows.map(printRow)].join('\n');
}

const printLine = (content: readonly Inline[]): string => printInline(content, '<br>', false).replaceAll('\n', ' ');

const DELIMITERS = { strong: '**', em: '*', del: '~~' } as const;

/**
 * `lineBreak` is the markup for a hard break. `startsLine` is true if the content begins a line, where `#` or
 * `-` would start a block.
 */
function printInline(
  content: readonly Inline[],
  lineBreak: string,
  startsLine: boolean,
  inLink: boolean = false,
): string {
  const printed = content.map((inline, i) => {
    switch (inline.kind) {
      case 'text': {
        const text = escapeProse(inline.text, i === 0 ? startsLine : content[i - 1]?.kind === 'break', inLink);
        // A `!` before the next `[` would make a picture of it.
        return content[i + 1]?.kind === 'link' || content[i + 1]?.kind === 'image' ? text.replace(/!$/, '\\!') : text;
      }
      case 'formula':
        return inline.text;
      case 'code':
        return printCode(inline.text);
      case 'break':
        return lineBreak;
      case 'image':
        return escapeProse(imagePlaceholder(inline), false, inLink || content[i + 1]?.kind === 'text');
      case 'link': {
        if (isWebAddress(inline.href) && plainText([inline]) === inline.href && !/[\s<>]/.test(inline.href))
          return `<${inline.href}>`;
        const address = inline.href.replace(/[\s<>\\]/g, encodeURIComponent).replace(/[()]|&(?=#?\w+;)/g, '\\$&');
        return `[${printInline(inline.content, lineBreak, false, true)}](${address})`;
      }
      default: {
        // A delimiter must touch the text that it encloses.
        const text = printInline(inline.content, '<br>', false, inLink);
        return text.replace(text.trim(), (trimmed) => DELIMITERS[inline.kind] + trimmed + DELIMITERS[inline.kind]);
      }
    }
  });
  return printed.join('');
}

function printCode(text: string): string {
  const ticks = '`'.repeat(maxOf(text.match(/`+/g)?.map(({ length }) => length) ?? [], 0) + 1);
  // Markdown strips one space from each end, and a backtick must not touch the delimiter.
  const padding = /^`|`$|^ .*\S.* $/.test(text) ? ' ' : '';
  return ticks + padding + text + padding + ticks;
}

/** Escapes only what Markdown would misread, so that the handout's source stays readable. */
function escapeProse(text: string, startsLine: boolean, escapesBrackets: boolean): string {
  return (
    text
      // Inline marks, except a `*` between spaces and a `_` within a word; entities; brackets that would form
      // a link or picture.
      .replace(/[\\`~]|(?<! )\*|\*(?! )|\b_|_\b|&(?=#?\w+;)|\](?=[([:])|(?<=!)\[/g, '\\$&')
      // The remaining brackets, if asked.
      .replace(/(?<!\\)[[\]]/g, escapesBrackets ? '\\$&' : '$&')
      // A `<` that could open a tag, unlike those of `a < b`, `<=` and `<3`.
      .replace(/<(?![\s=\d])/g, '&lt;')
      // The start of a heading, quote, table, list or rule. The backslash follows any digits, as in `1\.`.
      .replace(/^ *(?:[#>|]|[-+*](?= |$)|[-=]+ *$|\d+[.)](?= |$))/gm, (mark, at: number) =>
        at === 0 && !startsLine ? mark : mark.trimStart().replace(/\D/, '\\$&'),
      )
  );
}
