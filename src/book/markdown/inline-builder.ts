import { decodeHTMLStrict } from 'entities/decode';
import { sanitizeForTerminal } from '../../core/text.ts';
import { type Emphasis, type Image, type Inline, plainText, textOf, textWithLineEnds } from './model.ts';

const ENTITY = /&(?:#x[\da-f]{1,6}|#\d{1,7}|[a-z][a-z\d]{1,31});/gi;
/** A web or mail address, or a relative one. A link with another scheme, such as `javascript:`, keeps only its text. */
const SAFE_ADDRESS = /^(?:https?:\/\/|mailto:|[^:/#?]*[/#?]|[^:]+$)/i;

/** Decodes `&lt;` and `&#60;`. An entity cannot produce a control character, as in `&#27;`. */
export const decodeEntities = (text: string): string =>
  text.replace(ENTITY, (entity) => sanitizeForTerminal(decodeHTMLStrict(entity).replace(/[\t\n\r]/, ' ')));

const decodeAddress = (address: string): string => decodeEntities(address).replaceAll('\n', '').trim();

export const imageOf = (source: string, alt: string): Image => ({ kind: 'image', source: decodeAddress(source), alt });

interface OpenElement {
  readonly kind: Emphasis['kind'] | 'link' | 'code';
  readonly href: string;
  /** The content of the enclosing element. */
  readonly outer: Inline[];
}

/**
 * Collects inline content from Markdown and from HTML tags, which may be unbalanced. An element is
 * never nested in one of its own kind, which bounds the depth.
 */
export class InlineBuilder {
  /** The content of the innermost open element, or of the whole if none is open. */
  private content: Inline[] = [];
  private readonly stack: OpenElement[] = [];

  /** Text, code or a formula is joined to one of the same kind before it. */
  add(inline: Inline): void {
    const last = this.content.at(-1);
    if (!('text' in inline) || last?.kind !== inline.kind) this.content.push(inline);
    else this.content[this.content.length - 1] = { kind: inline.kind, text: last.text + inline.text };
  }

  /** Returns false, and opens nothing, if an element of this kind is open. */
  open(kind: OpenElement['kind'], href: string = ''): boolean {
    if (this.stack.some((element) => element.kind === kind)) return false;
    this.stack.push({ kind, href: decodeAddress(href), outer: this.content });
    this.content = [];
    return true;
  }

  /** Closes the element of this kind, if there is one, and those inside it. */
  close(kind: OpenElement['kind']): void {
    while (this.stack.some((element) => element.kind === kind)) this.closeInnermost();
  }

  /** Marks the bold text just added as a defined term. */
  markTerm(): void {
    const last = this.content.at(-1);
    if (last?.kind === 'strong')
      this.content[this.content.length - 1] = { ...last, term: plainText([last]).toLowerCase() };
  }

  /** Returns the content so far, and starts again. */
  take(): readonly Inline[] {
    while (this.stack.length > 0) this.closeInnermost();
    return this.content.splice(0);
  }

  private closeInnermost(): void {
    const element = this.stack.pop();
    if (element === undefined) return;
    const { kind, href, outer } = element;
    const { content } = this;
    this.content = outer;

    const text = content.map(textWithLineEnds).join('');
    // An element with nothing to show leaves only its white space.
    if (text.trim() === '') this.add(textOf(text));
    else if (kind === 'code') this.add({ kind, text: text.replaceAll('\n', ' ') });
    else if (kind !== 'link') this.add({ kind, content });
    else if (SAFE_ADDRESS.test(href)) this.add({ kind, href, content });
    else for (const inline of content) this.add(inline);
  }
}
