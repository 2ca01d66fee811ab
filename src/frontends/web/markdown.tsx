// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered
import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';
import { createElement, Fragment, type ReactNode, useMemo } from 'react';
import { sanitizeForTerminal } from '../../core/text.ts';
import { decodeCharacterReferences } from '../../reader/format/character-references.ts';
import './styles/markdown.css';

interface MarkdownProps {
  readonly source: string;
  /** Renders phrasing content only, for use inside a button or heading. */
  readonly inline?: boolean;
}

/** Renders untrusted Markdown. Raw HTML stays text, and images load nothing. */
export function Markdown({ source, inline = false }: MarkdownProps): ReactNode {
  const content = useMemo(() => renderSource(source, inline), [source, inline]);
  if (source === '') return null;
  return inline ? <span className="markdown">{content}</span> : <div className="markdown">{content}</div>;
}

function renderSource(source: string, inline: boolean): ReactNode {
  try {
    return renderTokens(inline ? Lexer.lexInline(source) : Lexer.lex(source), 0);
  } catch (error) {
    // Thousands of nested quotes overflow marked's stack.
    if (error instanceof RangeError) return literal(source);
    throw error;
  }
}

/** Deeper content is shown as source, because a very deep tree can crash the browser's layout. */
const MAX_DEPTH = 24;

/** Replaces control characters, which could disguise a command. */
const literal = (text: string): string => text.replace(/[^\n\t]+/g, sanitizeForTerminal);
const prose = (text: string): string => literal(decodeCharacterReferences(text));

const renderTokens = (tokens: readonly Token[], depth: number): ReactNode =>
  tokens.map((token, i) => (
    <Fragment key={i}>{depth > MAX_DEPTH ? literal(token.raw) : renderToken(token as MarkedToken, depth + 1)}</Fragment>
  ));

function renderToken(token: MarkedToken, depth: number): ReactNode {
  switch (token.type) {
    case 'space':
    case 'def':
      return null;
    case 'text':
      return token.tokens === undefined ? prose(token.text) : renderTokens(token.tokens, depth);
    case 'escape':
      return token.text;
    case 'paragraph':
      return <p>{renderTokens(token.tokens, depth)}</p>;
    case 'heading':
      // A section's `##` title is the page's h1, so its subheadings move up a level.
      return createElement(`h${Math.max(2, token.depth - 1)}`, null, renderTokens(token.tokens, depth));
    case 'blockquote':
    case 'strong':
    case 'em':
    case 'del':
      return createElement(token.type, null, renderTokens(token.tokens, depth));
    case 'br':
    case 'hr':
      return createElement(token.type);
    case 'codespan':
      return <code>{literal(token.text)}</code>;
    case 'code':
      // biome-ignore lint/a11y/noNoninteractiveTabindex: long lines must scroll with the keyboard
      return <pre tabIndex={0}>{literal(token.text)}</pre>;
    case 'list':
      return token.ordered ? (
        <ol start={Number(token.start)}>{renderTokens(token.items, depth)}</ol>
      ) : (
        <ul>{renderTokens(token.items, depth)}</ul>
      );
    case 'list_item':
      return <li>{renderTokens(token.tokens, depth)}</li>;
    case 'checkbox':
      return token.checked ? '☑ ' : '☐ ';
    case 'table':
      return renderTable(token, depth);
    case 'link':
      return renderLink(token.href, renderTokens(token.tokens, depth));
    case 'image':
      return `[picture: ${prose(token.text || token.href)}]`;
    case 'html':
      return renderHtmlAsText(token);
  }
}

function renderLink(href: string, text: ReactNode): ReactNode {
  if (href.startsWith('#')) return <a href={href}>{text}</a>;
  if (!/^https?:\/\//i.test(href)) return text;
  return (
    <a href={decodeCharacterReferences(href)} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}

function renderHtmlAsText({ text, block }: Tokens.HTML | Tokens.Tag): ReactNode {
  const visible = text.replace(/<!--[\s\S]*?(?:-->|$)/g, '').trim();
  if (visible === '') return null;
  if (/^<br\s*\/?>$/i.test(visible)) return <br />;
  return block ? <p>{prose(visible)}</p> : prose(visible);
}

function renderTable({ header, rows }: Tokens.Table, depth: number): ReactNode {
  const renderCell = (cell: Tokens.TableCell, key: number): ReactNode =>
    createElement(cell.header && cell.text !== '' ? 'th' : 'td', { key, 'data-align': cell.align }, renderTokens(cell.tokens, depth));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a wide table must scroll with the keyboard
    <div className="prose-table" tabIndex={0}>
      <table>
        <thead>
          <tr>{header.map(renderCell)}</tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={i}>{row.map(renderCell)}</tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
