// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered
import { createElement, Fragment, type ReactNode, useMemo } from 'react';
import { parseFragment, parseInlineFragment } from '../../book/markdown/fragment.ts';
import {
  type Image,
  type Inline,
  imagePlaceholder,
  isWebAddress,
  type Link,
  type List,
  type ProseNode,
  type Table,
  type TableRow,
} from '../../book/markdown/model.ts';
import { currentChapter, isInLevels } from '../../reader/controller/book-state.ts';
import { resolveBookLink } from '../../reader/links/headings.ts';
import { useBook } from './book-context.ts';
import { TextWithLiterals } from './literals.tsx';
import { embeddedImage } from './page-data.ts';
import './styles/markdown.css';

interface MarkdownProps {
  readonly source: string;
  /** Renders phrasing content only, for use inside a button or heading. */
  readonly inline?: boolean;
}

/** Renders a fragment of Markdown, such as a question or a hint. */
export function Markdown({ source, inline = false }: MarkdownProps): ReactNode {
  const content = useMemo(
    () => (inline ? renderInline(parseInlineFragment(source)) : renderNodes(parseFragment(source))),
    [source, inline],
  );
  if (source === '') return null;
  // A browser's translation replaces text nodes, so new text needs a new element.
  return createElement(inline ? 'span' : 'div', { key: source, className: 'markdown' }, content);
}

export function Prose({ nodes }: { readonly nodes: readonly ProseNode[] }): ReactNode {
  return useMemo(() => <div className="markdown">{renderNodes(nodes)}</div>, [nodes]);
}

/** In a tight list, an item's first paragraph has no element of its own. */
const renderNodes = (nodes: readonly ProseNode[], tight: boolean = false): ReactNode =>
  nodes.map((node, i) => (
    <Fragment key={i}>
      {tight && i === 0 && node.kind === 'paragraph' ? renderInline(node.content) : renderNode(node)}
    </Fragment>
  ));

function renderNode(node: ProseNode): ReactNode {
  switch (node.kind) {
    case 'paragraph':
      return <p>{renderInline(node.content)}</p>;
    case 'heading':
      // A section's `##` title is the page's h1, so its subheadings move up a level.
      return createElement(`h${Math.max(2, node.level - 1)}`, null, renderInline(node.content));
    case 'quote':
      return <blockquote>{renderNodes(node.nodes)}</blockquote>;
    case 'code-block':
    case 'formula-block':
      return (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: long lines must scroll with the keyboard
        <pre tabIndex={0} translate="no">
          {node.text}
        </pre>
      );
    case 'list':
      return renderList(node);
    case 'table':
      return renderTable(node);
    case 'rule':
      return <hr />;
  }
}

function renderList({ start, loose, items }: List): ReactNode {
  const children = items.map(({ nodes, checked }, i) => (
    <li key={i}>
      {checked === undefined ? '' : checked ? '☑ ' : '☐ '}
      {renderNodes(nodes, !loose || checked !== undefined)}
    </li>
  ));
  return start === undefined ? <ul>{children}</ul> : <ol start={start}>{children}</ol>;
}

function renderTable({ align, head, rows }: Table): ReactNode {
  const renderCells = (cells: TableRow): ReactNode =>
    cells.map((cell, key) =>
      createElement(
        cells === head && cell.length > 0 ? 'th' : 'td',
        { key, 'data-align': align[key] },
        renderInline(cell),
      ),
    );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a wide table must scroll with the keyboard
    <div className="prose-table" tabIndex={0}>
      <table>
        <thead>
          <tr>{renderCells(head)}</tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={i}>{renderCells(row)}</tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

const renderInline = (content: readonly Inline[]): ReactNode =>
  content.map((inline, i) => <Fragment key={i}>{renderElement(inline)}</Fragment>);

function renderElement(inline: Inline): ReactNode {
  switch (inline.kind) {
    case 'text':
      return <TextWithLiterals text={inline.text} />;
    case 'formula':
      return inline.text;
    case 'code':
      return <code translate="no">{inline.text}</code>;
    case 'strong':
    case 'em':
    case 'del':
      return createElement(inline.kind, null, renderInline(inline.content));
    case 'link':
      return <ProseLink {...inline} />;
    case 'image':
      return renderImage(inline);
    case 'break':
      return <br />;
  }
}

function ProseLink({ href, content }: Link): ReactNode {
  const { state } = useBook();
  const text = renderInline(content);
  if (isWebAddress(href))
    return (
      <a href={href} target="_blank" rel="noreferrer">
        {text}
      </a>
    );
  // In the built-in levels, a number such as `#1.1` names a section of the book, as it does for `learn`.
  const book = isInLevels(state) && /^#\d/.test(href) ? state.chapters[0] : undefined;
  const target = /^mailto:/i.test(href) ? href : resolveBookLink(state.chapters, book ?? currentChapter(state), href);
  return target === undefined ? text : <a href={target}>{text}</a>;
}

function renderImage(image: Image): ReactNode {
  const data = embeddedImage(image.source);
  return data === undefined ? imagePlaceholder(image) : <img src={data} alt={image.alt} />;
}
