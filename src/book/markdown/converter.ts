import type { MarkedToken, Token, Tokens } from 'marked';
import { applyInlineTag, convertHtmlBlock, isPlaceholder, parseTag, startsHiddenContent } from './html.ts';
import { decodeEntities, InlineBuilder, imageOf } from './inline-builder.ts';
import { type FormulaToken, type LessonLexer, MAX_PARAGRAPH, type RefusedToken } from './lexer.ts';
import {
  type Heading,
  type Inline,
  type List,
  type ProseNode,
  plainText,
  textOf,
  textWithLineEnds,
  trimContent,
} from './model.ts';
import { isReopened } from './open-lists.ts';
import { needsSpaceBetween, TERM_MARK } from './source-runs.ts';

type LessonToken = MarkedToken | FormulaToken | RefusedToken;

/** Thrown for source that is past a limit. */
export class LimitExceeded extends Error {
  readonly limit: RefusedToken['limit'];
  readonly source: string;

  constructor(limit: RefusedToken['limit'], source: string) {
    super(`the ${limit} limit was exceeded`);
    this.limit = limit;
    this.source = source;
  }
}

/**
 * Converts the tokens that the marked library made of one document to the model in model.ts. Its methods throw
 * `LimitExceeded` at the `refused` tokens that `LessonLexer` leaves in place of oversized source.
 */
export class TokenConverter {
  private readonly lexer: LessonLexer;
  /** How often each anchor has been used. */
  private readonly anchors = new Map<string, number>();

  constructor(lexer: LessonLexer) {
    this.lexer = lexer;
  }

  blocks(tokens: readonly Token[]): readonly ProseNode[] {
    return tokens.flatMap((token) => this.block(token as LessonToken));
  }

  inline(source: string): readonly Inline[] {
    if (source.length > MAX_PARAGRAPH) throw new LimitExceeded('paragraph', source);
    // Most headings and table cells have no markup.
    if (/^[a-z\d][a-z\d ,'?()-]*$/i.test(source)) return [textOf(source.trimEnd())];
    const builder = new InlineBuilder();
    // marked keeps these flags between texts, so an unclosed `<a>` or `<code>` would affect the next paragraph.
    Object.assign(this.lexer.state, { inLink: false, inRawBlock: false });
    this.addTokens(this.lexer.inlineTokens(source), builder, source);
    return trimContent(builder.take());
  }

  /** Names the heading as GitHub does: `Why CAP?` gets the anchor `why-cap`, and its first repetition `why-cap-1`. */
  heading(level: number, content: readonly Inline[]): Heading {
    const text = content.flatMap((inline) => (inline.kind === 'image' ? [] : textWithLineEnds(inline))).join('');
    // Unicode classes are slow to compile, so ASCII punctuation is removed without them.
    const name = text
      .toLowerCase()
      .replace(/[^\w\s-]/gu, (character) => (character > '~' && /[\p{L}\p{M}\p{N}]/u.test(character) ? character : ''))
      .replace(/\s/g, '-');
    const uses = this.anchors.get(name) ?? 0;
    this.anchors.set(name, uses + 1);
    return { kind: 'heading', level, content, anchor: uses === 0 ? name : `${name}-${uses}` };
  }

  private block(token: LessonToken): ProseNode | readonly ProseNode[] {
    switch (token.type) {
      case 'paragraph':
      case 'text': {
        // marked puts a task's checkbox back into the text of a loose item.
        const checkbox = token.tokens?.[0]?.type === 'checkbox' ? token.tokens[0].raw : '';
        const content = this.inline(token.text.slice(checkbox.length));
        return content.length === 0 ? [] : { kind: 'paragraph', content };
      }
      case 'heading': {
        const content = this.inline(token.text);
        return content.length === 0 ? [] : this.heading(token.depth, content);
      }
      case 'blockquote':
        return { kind: 'quote', nodes: this.blocks(token.tokens) };
      case 'list':
        return this.list(token);
      case 'table': {
        const [head = [], ...rows] = [token.header, ...token.rows].map((cells) =>
          cells.map(({ text }) => this.inline(text)),
        );
        return { kind: 'table', align: token.align, head, rows };
      }
      case 'code':
        return {
          kind: 'code-block',
          language: /^[\w+#.-]*/.exec(token.lang ?? '')?.[0] ?? '',
          text: token.text.trimEnd(),
        };
      case 'formula':
        return { kind: 'formula-block', text: token.raw.trim() };
      case 'hr':
        return { kind: 'rule' };
      case 'html':
        return convertHtmlBlock(token.text, (level, content) => this.heading(level, content));
      case 'refused':
        throw new LimitExceeded(token.limit, token.raw);
      default:
        return [];
    }
  }

  private list({ start, loose, items }: Tokens.List): List {
    return {
      kind: 'list',
      loose,
      // marked gives a bullet list an empty `start`.
      ...(start === '' ? {} : { start }),
      items: items.map((item) => ({
        nodes: this.blocks(item.tokens),
        ...(item.task && { checked: item.checked === true }),
        ...(isReopened(item) && { isContinued: true }),
      })),
    };
  }

  /** To marked, each HTML tag is a token of its own. `paragraph` is the source, in which a closing tag is looked for. */
  private addTokens(tokens: readonly Token[], builder: InlineBuilder, paragraph: string): void {
    /** The element, such as `script`, whose content is being skipped. */
    let hiddenElement: string | undefined;
    for (const [i, token] of (tokens as readonly LessonToken[]).entries()) {
      const tag = token.type === 'html' ? parseTag(token.raw) : undefined;
      if (hiddenElement !== undefined) {
        if (tag?.closes && tag.name === hiddenElement) hiddenElement = undefined;
        continue;
      }

      const precedesComment = token.type === 'text' && tokens[i + 1]?.raw.startsWith('<!--');
      if (precedesComment && !needsSpaceBetween(token.raw, tokens[i + 2]?.raw[0] ?? ''))
        this.addToken({ ...token, raw: token.raw.trimEnd() }, builder, paragraph);
      else if (tag === undefined) this.addToken(token, builder, paragraph);
      else if (token.raw === TERM_MARK) builder.markTerm();
      else if (isPlaceholder(tag, paragraph)) builder.add(textOf(token.raw));
      else if (startsHiddenContent(tag)) hiddenElement = tag.name;
      else applyInlineTag(tag, builder);
    }
  }

  private addToken(token: LessonToken, builder: InlineBuilder, paragraph: string): void {
    switch (token.type) {
      case 'text':
        // In `text`, marked has decoded numeric entities, which must not be decoded twice.
        builder.add(textOf(decodeEntities(token.raw.replace(/\n +/g, '\n'))));
        break;
      case 'escape':
        builder.add(textOf(token.text));
        break;
      case 'codespan':
        builder.add({ kind: 'code', text: token.text });
        break;
      case 'formula':
        builder.add({ kind: 'formula', text: token.raw });
        break;
      case 'br':
        builder.add({ kind: 'break' });
        break;
      case 'image': {
        const alt = new InlineBuilder();
        this.addTokens(token.tokens, alt, paragraph);
        builder.add(imageOf(token.href, plainText(alt.take())));
        break;
      }
      case 'strong':
      case 'em':
      case 'del':
      case 'link': {
        const isOpened = builder.open(token.type, token.type === 'link' ? token.href : '');
        this.addTokens(token.tokens, builder, paragraph);
        if (isOpened) builder.close(token.type);
        break;
      }
      case 'refused':
        throw new LimitExceeded(token.limit, token.raw);
    }
  }
}
