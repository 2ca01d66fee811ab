import { parseFragment, parseInlineFragment } from '../../../book/markdown/fragment.ts';
import {
  type Inline,
  imagePlaceholder,
  type List,
  type ProseNode,
  type Table,
  type TableRow,
} from '../../../book/markdown/model.ts';
import { element, escapeText, SCROLLABLE, voidElement } from './markup.ts';

/** What links, headings and pictures need to know about the page. */
export interface ProseContext {
  /** The id of the enclosing section, which starts those of its headings. */
  readonly sectionId: string;
  /** Returns the fragment that a relative link leads to. */
  readonly resolveLink: (href: string) => string | undefined;
  /** The `data:` URL of each embedded picture, by its address in the lesson. */
  readonly images: ReadonlyMap<string, string>;
}

let context: ProseContext | undefined;

/** Applies a context to all prose that `render` renders, including that of exercises. */
export function withProseContext<T>(current: ProseContext, render: () => T): T {
  context = current;
  try {
    return render();
  } finally {
    context = undefined;
  }
}

/** Renders a fragment of Markdown, such as a question. Its headings are not link targets. */
export const renderProse = (source: string = ''): string => renderNodes(parseFragment(source), false);

export const renderInlineProse = (source: string): string => renderInline(parseInlineFragment(source));

/** Renders prose as HTML that runs no code and loads nothing. */
export const renderNodes = (nodes: readonly ProseNode[], withIds: boolean = true): string =>
  nodes.map((node) => renderNode(node, withIds)).join('\n');

function renderNode(node: ProseNode, withIds: boolean): string {
  switch (node.kind) {
    case 'paragraph':
      return element('p', renderInline(node.content));
    case 'heading': {
      const id = withIds && context !== undefined ? { id: `${context.sectionId}/${node.anchor}` } : {};
      // Levels 1 to 3 belong to the book, its chapters and their sections.
      return element(`h${Math.min(6, Math.max(4, node.level + 1))}`, renderInline(node.content), id);
    }
    case 'quote':
      return element('blockquote', renderNodes(node.nodes, withIds));
    case 'code-block':
    case 'formula-block':
      return element('pre', escapeText(node.text), SCROLLABLE);
    case 'list':
      return renderList(node, withIds);
    case 'table':
      return renderTable(node);
    case 'rule':
      return '<hr>';
  }
}

function renderList({ start, loose, items }: List, withIds: boolean): string {
  const children = items.map(({ nodes, checked }) => {
    const [first, ...rest] = nodes;
    const isBare = first?.kind === 'paragraph' && (!loose || checked !== undefined);
    const content = isBare ? renderInline(first.content) + renderNodes(rest, withIds) : renderNodes(nodes, withIds);
    return element('li', [checked === undefined ? '' : checked ? '☑ ' : '☐ ', content]);
  });
  return start === undefined
    ? element('ul', children)
    : element('ol', children, start === 1 ? {} : { start: String(start) });
}

function renderTable({ align, head, rows }: Table): string {
  const renderRow = (cells: TableRow): string =>
    element(
      'tr',
      cells.map((cell, i) =>
        element(cells === head ? 'th' : 'td', renderInline(cell), align[i] ? { align: align[i] } : {}),
      ),
    );
  return element('table', [element('thead', renderRow(head)), element('tbody', rows.map(renderRow))], SCROLLABLE);
}

const renderInline = (content: readonly Inline[]): string => content.map(renderElement).join('');

function renderElement(inline: Inline): string {
  switch (inline.kind) {
    case 'text':
    case 'formula':
      return escapeText(inline.text);
    case 'code':
      return element('code', escapeText(inline.text));
    case 'strong':
    case 'em':
    case 'del':
      return element(inline.kind, renderInline(inline.content));
    case 'link': {
      const href = /^(https?:\/\/|mailto:)/i.test(inline.href) ? inline.href : context?.resolveLink(inline.href);
      return href === undefined ? renderInline(inline.content) : element('a', renderInline(inline.content), { href });
    }
    case 'image': {
      const data = context?.images.get(inline.source);
      return data === undefined ? escapeText(imagePlaceholder(inline)) : renderImage(inline.source, data, inline.alt);
    }
    case 'break':
      return '<br>';
  }
}

/** The interactive page finds a picture by its `data-source`. */
export const renderImage = (source: string, data: string, alt: string = ''): string =>
  voidElement('img', { 'data-source': source, src: data, alt });
