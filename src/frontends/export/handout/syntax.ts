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

/** A code fence that none of its lines can close. */
export function fence(info: string, lines: readonly string[]): string {
  const longest = maxOf(
    lines.map((line) => /^\s*(`*)/.exec(line)?.[1]?.length ?? 0),
    2,
  );
  const ticks = '`'.repeat(longest + 1);
  return [ticks + info, ...lines, ticks].join('\n');
}

/** Escapes plain text for use in one line of Markdown. */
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
  if (!/[<$]|\\[([]/.test(markdown)) return true;
  const { segments, problems } = new MarkdownDocument(markdown.split('\n'), 0);
  let inert = problems.length === 0 && segments.every(({ kind }) => kind === 'prose');
  walkTokens(Lexer.lex(markdown), (token) => {
    inert &&= !isActive(token);
  });
  return inert;
}

function isActive(token: Token): boolean {
  if (token.type === 'link') return !/^(?:https?:|mailto:|[^:&]*$|[\w./-]*[/#?])/i.test(token.href);
  return token.type === 'image' || token.type === 'def' || (token.type === 'html' && token.raw !== '<br>');
}

function printNodes(
  nodes: readonly ProseNode[],
  gap: string,
  check = (_: ProseNode, printed: string): string => printed,
): string {
  let printed = '';
  let isOtherList = false;
  for (const [i, node] of nodes.entries()) {
    const previous = nodes[i - 1]?.kind;
    // Adjacent lists stay apart only if their markers differ.
    isOtherList = previous === 'list' && !isOtherList;
    const mayFollowDirectly = node.kind === 'list' || node.kind === 'code-block';
    if (i > 0) printed += mayFollowDirectly ? gap : '\n\n';
    printed += check(node, printNode(node, isOtherList));
  }
  return printed;
}

function printNode(node: ProseNode, isOtherList: boolean): string {
  switch (node.kind) {
    case 'paragraph':
      return printInline(node.content, '\\\n', true);
    case 'heading':
      // A higher level would start a section.
      return `${'#'.repeat(Math.max(3, node.level))} ${printLine(node.content).replace(/ (#+)$/, ' \\$1')}`;
    case 'quote':
      return prefixLines(printNodes(node.nodes, '\n\n'), '> ', '> ');
    case 'code-block':
      return fence(isBookFence(node.language) ? 'text' : node.language, node.text.split('\n'));
    case 'formula-block':
      return node.text;
    case 'list':
      return printList(node, isOtherList);
    case 'table':
      return printTable(node);
    case 'rule':
      return '---';
  }
}

const prefixLines = (text: string, first: string, rest: string): string =>
  text
    .split('\n')
    .map((line, i) => (line === '' ? (i === 0 ? first : rest).trimEnd() : (i === 0 ? first : rest) + line))
    .join('\n');

function printList({ start, loose, items }: List, isOtherList: boolean): string {
  const gap = loose ? '\n\n' : '\n';
  const printed = items.map(({ nodes, checked }, i) => {
    const [bullet, afterNumber] = isOtherList ? ['+', ')'] : ['-', '.'];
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
  const padding = /^`|`$|^ .*\S.* $/.test(text) ? ' ' : '';
  return ticks + padding + text + padding + ticks;
}

/** Escapes only what Markdown would misread, so that the handout's source stays readable. */
function escapeProse(text: string, startsLine: boolean, escapesBrackets: boolean): string {
  return text
    .replace(/[\\`~]|(?<! )\*|\*(?! )|\b_|_\b|&(?=#?\w+;)|\](?=[([:])|(?<=!)\[/g, '\\$&')
    .replace(/(?<!\\)[[\]]/g, escapesBrackets ? '\\$&' : '$&')
    .replace(/<(?![\s=\d])/g, '&lt;')
    .replace(/^ *(?:[#>|]|[-+*](?= |$)|[-=]+ *$|\d+[.)](?= |$))/gm, (mark, at: number) =>
      at === 0 && !startsLine ? mark : mark.trimStart().replace(/\D/, '\\$&'),
    );
}
