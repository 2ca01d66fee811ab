import { clipInput } from '../../core/text.ts';

/**
 * The document model, from which every front end renders prose. It is plain data of bounded depth.
 * Entities are decoded, references are resolved, and no text has a control character other than a
 * newline. HTML and comments do not appear in it.
 */
export type ProseNode =
  | { readonly kind: 'paragraph'; readonly content: readonly Inline[] }
  | Heading
  | { readonly kind: 'quote'; readonly nodes: readonly ProseNode[] }
  | List
  | Table
  | { readonly kind: 'code-block'; readonly language: string; readonly text: string }
  | { readonly kind: 'formula-block'; readonly text: string }
  | { readonly kind: 'rule' };

export interface Heading {
  readonly kind: 'heading';
  readonly level: number;
  readonly content: readonly Inline[];
  /** The name by which GitHub would link to it. Unique in the document. */
  readonly anchor: string;
}

export interface List {
  readonly kind: 'list';
  /** The number of the first item, unless the list has bullets. */
  readonly start?: number;
  /** True if blank lines separate the items. */
  readonly loose: boolean;
  readonly items: readonly ListItem[];
}

interface ListItem {
  readonly nodes: readonly ProseNode[];
  /** Only a task has it. */
  readonly checked?: boolean;
  /** In a presentation, set for the rest of an item that a pause interrupted. It has no marker. */
  readonly isContinued?: true;
}

export type TableRow = readonly (readonly Inline[])[];

export interface Table {
  readonly kind: 'table';
  readonly align: readonly ('left' | 'right' | 'center' | null)[];
  readonly head: TableRow;
  readonly rows: readonly TableRow[];
}

/**
 * A newline in `text` is a line end of the source, and is shown as a space. A formula includes its
 * delimiters.
 */
export type Inline =
  | { readonly kind: 'text' | 'code' | 'formula'; readonly text: string }
  | Emphasis
  | Link
  | Image
  | { readonly kind: 'break' };

export interface Emphasis {
  readonly kind: 'strong' | 'em' | 'del';
  readonly content: readonly Inline[];
  /** For bold text followed by `<!-- word -->`, the term that it defines, in lower case. */
  readonly term?: string;
}

export interface Link {
  readonly kind: 'link';
  /** A web, mail or relative address. Other schemes never reach the model. */
  readonly href: string;
  readonly content: readonly Inline[];
}

export interface Image {
  readonly kind: 'image';
  readonly source: string;
  readonly alt: string;
}

export const textOf = (text: string): Inline => ({ kind: 'text', text });
export const boldText = (text: string): Inline => ({ kind: 'strong', content: [textOf(text)] });
export const paragraphOf = (...content: readonly Inline[]): ProseNode => ({ kind: 'paragraph', content });
export const bulletListOf = (items: readonly (readonly Inline[])[]): List => ({
  kind: 'list',
  loose: false,
  items: items.map((content) => ({ nodes: [{ kind: 'paragraph', content }] })),
});

export const isWebAddress = (href: string): boolean => /^https?:\/\//i.test(href);

/** The text that every front end shows in place of a picture. */
export function imagePlaceholder({ source, alt }: Image): string {
  const address = clipInput(source, source.startsWith('data:') ? 20 : 200);
  return `[picture: ${alt || address}${alt !== '' && isWebAddress(source) ? `, ${address}` : ''}]`;
}

/** Returns the text without markup, on one line. */
export function plainText(elements: readonly (Inline | ProseNode)[]): string {
  return elements.map(textWithLineEnds).join('').replace(/\s+/g, ' ').trim();
}

/** Like `plainText`, but keeps white space and ends each block with a newline. */
export function textWithLineEnds(element: Inline | ProseNode): string {
  switch (element.kind) {
    case 'text':
    case 'code':
    case 'formula':
      return element.text;
    case 'image':
      return imagePlaceholder(element);
    case 'strong':
    case 'em':
    case 'del':
    case 'link':
      return element.content.map(textWithLineEnds).join('');
    default:
      return `${'text' in element ? element.text : childrenOf(element).map(textWithLineEnds).join('')}\n`;
  }
}

function childrenOf(element: Inline | ProseNode): readonly (Inline | ProseNode)[] {
  if ('content' in element) return element.content;
  if (element.kind === 'quote') return element.nodes;
  if (element.kind === 'list') return element.items.flatMap(({ nodes }) => nodes);
  return element.kind === 'table'
    ? [element.head, ...element.rows].flat().map((content) => ({ kind: 'paragraph', content }))
    : [];
}

/** Returns the elements and everything inside them, in document order. */
export function descendantsOf(elements: readonly (Inline | ProseNode)[]): readonly (Inline | ProseNode)[] {
  const found: (Inline | ProseNode)[] = [];
  const visit = (element: Inline | ProseNode): void => {
    found.push(element);
    childrenOf(element).forEach(visit);
  };
  elements.forEach(visit);
  return found;
}

export const definedTerms = (elements: readonly (Inline | ProseNode)[]): readonly string[] =>
  descendantsOf(elements).flatMap((element) => (element.kind === 'strong' ? (element.term ?? []) : []));

export const imagesOf = (elements: readonly (Inline | ProseNode)[]): readonly Image[] =>
  descendantsOf(elements).filter((element) => element.kind === 'image');

/** Flattens blocks for a place that holds a single line, such as a title or a button. */
export function inlineContentOf(nodes: readonly ProseNode[]): readonly Inline[] {
  return nodes.flatMap((node, i) => [
    ...(i > 0 ? [textOf(' ')] : []),
    ...('content' in node ? node.content : [textOf(plainText([node]))]),
  ]);
}

/** Removes the white space and line breaks at both ends. */
export function trimContent(content: readonly Inline[]): readonly Inline[] {
  const isVisible = (inline: Inline): boolean =>
    inline.kind !== 'break' && (inline.kind !== 'text' || inline.text.trim() !== '');
  const kept = content.slice(Math.max(0, content.findIndex(isVisible)), content.findLastIndex(isVisible) + 1);
  return kept.map((inline, i) => {
    if (inline.kind !== 'text') return inline;
    const text = i === 0 ? inline.text.trimStart() : inline.text;
    return textOf(i === kept.length - 1 ? text.trimEnd() : text);
  });
}
