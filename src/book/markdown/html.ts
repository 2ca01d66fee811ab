import { pushAll } from '../../core/arrays.ts';
import { decodeEntities, InlineBuilder, imageOf } from './inline-builder.ts';
import {
  bulletListOf,
  type Heading,
  type Inline,
  type ProseNode,
  textOf,
  textWithLineEnds,
  trimContent,
} from './model.ts';

// Reduces HTML to its text. Only the tags that have a Markdown equivalent have an effect. No tree is built: a block is
// cut into pieces at its block tags, and each piece becomes a node, list item or table cell.
// `<h3>A</h3><ul><li>B<li>C</ul>` gives a heading and a list of two items.

/** Matches a comment, a declaration or a tag. The first two may be unclosed. */
const MARKUP = /(<!--[\s\S]*?(?:-->|$)|<[!?][^>]*>?|<\/?[a-z][\w:.-]*(?=[\s/>])(?:"[^"]*"|'[^']*'|[^<>"'])*>)/i;
/** Captures the name, and then the value in double quotes, single quotes or none. */
const ATTRIBUTE = /([^\s=]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]*)))?/g;
const HIDDEN_ELEMENTS = new Set(['script', 'style', 'template']);
const BLOCK_ELEMENTS =
  /^(?:article|aside|blockquote|caption|center|d[dlt]|details|div|figcaption|figure|footer|h[1-6r]|header|li|main|nav|[ou]l|p|pre|section|summary|table|t[dhr])$/;
const STYLES: ReadonlyMap<string, 'strong' | 'em' | 'del' | 'code' | 'link'> = new Map([
  ['a', 'link'],
  ['b', 'strong'],
  ['strong', 'strong'],
  ['i', 'em'],
  ['em', 'em'],
  ['s', 'del'],
  ['del', 'del'],
  ['code', 'code'],
  ['kbd', 'code'],
]);

export interface Tag {
  /** In lower case. Empty for a comment or declaration. */
  readonly name: string;
  readonly closes: boolean;
  readonly source: string;
}

export function parseTag(source: string): Tag {
  return { name: /^<\/?([\w:.-]*)/.exec(source)?.[1]?.toLowerCase() ?? '', closes: source.startsWith('</'), source };
}

export const listComments = (html: string): readonly string[] =>
  html.split(MARKUP).filter((part) => part.startsWith('<!--'));

/** True for the start of an element whose content is not shown. */
export const startsHiddenContent = ({ name, closes }: Tag): boolean => !closes && HIDDEN_ELEMENTS.has(name);

/**
 * True for text such as `<node>` or `List<String>`, which has the syntax of a tag but is none: its name is unknown, and
 * `context`, the text around it, never closes it.
 */
export function isPlaceholder({ name, source }: Tag, context: string): boolean {
  const isElement =
    STYLES.has(name) || BLOCK_ELEMENTS.test(name) || /^(?:br|wbr|img|span|font|small|su[bp]|u)$/.test(name);
  return /^<\w+>$/.test(source) && !isElement && !context.toLowerCase().includes(`</${name}`);
}

function attributeOf({ source }: Tag, name: string): string {
  const match = [...source.slice(0, -1).matchAll(ATTRIBUTE)].find(([, key]) => key?.toLowerCase() === name);
  return match?.[2] ?? match?.[3] ?? match?.[4] ?? '';
}

/** Applies a tag inside a line of content. There, a block tag can only break the line or separate words. */
export function applyInlineTag(tag: Tag, builder: InlineBuilder): void {
  const style = STYLES.get(tag.name);
  if (style !== undefined && tag.closes) builder.close(style);
  else if (style !== undefined) builder.open(style, attributeOf(tag, 'href'));
  else if (tag.name === 'img' && !tag.closes)
    builder.add(imageOf(attributeOf(tag, 'src'), decodeEntities(attributeOf(tag, 'alt')).replace(/\s+/g, ' ').trim()));
  else if (tag.name === 'br' || (!tag.closes && /^(?:p|li|div|tr)$/.test(tag.name))) builder.add({ kind: 'break' });
  else if (BLOCK_ELEMENTS.test(tag.name)) builder.add(textOf(' '));
}

/** The content between two block tags. */
interface Piece {
  readonly content: readonly Inline[];
  /** The enclosing heading, list item, table cell or `pre`, or else empty. */
  readonly element: string;
  /** The number of the enclosing table row, counted across the block. */
  readonly row: number;
}

function splitAtBlockTags(html: string): readonly Piece[] {
  const pieces: Piece[] = [];
  const builder = new InlineBuilder();
  let element = '';
  let row = 0;
  for (const part of listVisibleParts(html)) {
    if (typeof part === 'string') {
      const text = element === 'pre' ? part : part.replace(/\s+/g, collapseSpace);
      builder.add(textOf(decodeEntities(text)));
    } else if (endsPiece(part, element)) {
      pieces.push({ content: builder.take(), element, row });
      if (part.name === 'tr') row++;
      element = elementAfter(part, element);
    } else {
      applyInlineTag(part, builder);
    }
  }
  return [...pieces, { content: builder.take(), element, row }];
}

/** The text and tags of `html`, without elements such as `<script>`. */
function listVisibleParts(html: string): readonly (string | Tag)[] {
  const parts: (string | Tag)[] = [];
  let hiddenElement: string | undefined;
  for (const [i, source] of html.split(MARKUP).entries()) {
    // `split` puts text at even positions, and the captured markup at odd ones.
    const tag = i % 2 === 0 ? undefined : parseTag(source);
    if (hiddenElement !== undefined) {
      if (tag?.closes && tag.name === hiddenElement) hiddenElement = undefined;
    } else if (tag !== undefined && startsHiddenContent(tag)) {
      hiddenElement = tag.name;
    } else {
      parts.push(tag ?? source);
    }
  }
  return parts;
}

/** A table cell holds only inline content, so only the table's own tags end it. */
function endsPiece({ name }: Tag, element: string): boolean {
  const isInCell = element === 'td' || element === 'th';
  return isInCell ? /^(?:table|t[dhr])$/.test(name) : BLOCK_ELEMENTS.test(name);
}

/** The `Piece.element` of the content that follows a block tag. */
function elementAfter({ name, closes }: Tag, element: string): string {
  if (/^(?:h\d|li|pre|t[dh])$/.test(name)) return closes ? '' : name;
  const isListOrTable = /^(?:table|tr|[ou]l)$/.test(name);
  return isListOrTable ? '' : element;
}

const collapseSpace = (space: string): string => (space.includes('\n') ? '\n' : ' ');

/** Converts an HTML block. Layout tags alone give no nodes. */
export function convertHtmlBlock(
  html: string,
  createHeading: (level: number, content: readonly Inline[]) => Heading,
): readonly ProseNode[] {
  const nodes: ProseNode[] = [];
  // Items and cells wait here until other content follows. `rows` is keyed by `Piece.row`.
  const items: (readonly Inline[])[] = [];
  const rows = new Map<number, (readonly Inline[])[]>();
  const endListAndTable = (): void => {
    if (items.length > 0) nodes.push(bulletListOf(items.splice(0)));
    pushAll(nodes, tableOf([...rows.values()]));
    rows.clear();
  };
  for (const piece of splitAtBlockTags(html)) {
    const { element, row } = piece;
    const content = trimContent(piece.content);
    if (element === 'td' || element === 'th') {
      if (!rows.has(row)) rows.set(row, []);
      rows.get(row)?.push(content);
      continue;
    }
    // An empty cell holds its column. Other empty pieces, such as the space between tags, are dropped.
    if (content.length === 0) continue;
    if (element === 'li') {
      items.push(content);
      continue;
    }

    endListAndTable();
    if (element === 'pre') nodes.push({ kind: 'code-block', language: '', text: codeOf(piece) });
    else if (element === '') nodes.push({ kind: 'paragraph', content });
    else nodes.push(createHeading(Number(element.slice('h'.length)), content));
  }
  endListAndTable();
  return nodes;
}

/** The text of a `pre`, which keeps the indentation of its first line. */
const codeOf = ({ content }: Piece): string => content.map(textWithLineEnds).join('').replace(/^\n+/, '').trimEnd();

/** A single row is only layout, and rows of different lengths have merged cells. Both give a paragraph for each cell. */
function tableOf(all: readonly (readonly (readonly Inline[])[])[]): readonly ProseNode[] {
  const [head = [], ...rows] = all;
  if (rows.length > 0 && rows.every((cells) => cells.length === head.length))
    return [{ kind: 'table', align: head.map(() => null), head, rows }];
  return all.flat().flatMap((content) => (content.length === 0 ? [] : [{ kind: 'paragraph', content }]));
}
