import {
  getDefaults,
  Hooks,
  Lexer,
  type MarkedToken,
  type Token,
  Tokenizer,
  type Tokens,
  type TokensList,
} from 'marked';

// Adapts marked, the Markdown library, to lessons. It adds TeX formulas and the tags of slide tools, and keeps a large
// or deeply nested file from hanging the program: source that is past a limit becomes a `refused` token, which
// `TokenConverter` reports.
//
// marked calls each tokenizer method with the rest of the source, `src`. The method returns the token at its start, or
// undefined to let the next method try.

/** marked takes quadratic time on some paragraphs, such as those with unclosed emphasis. */
export const MAX_PARAGRAPH = 4000;
/** Applies to blocks and to inline markup separately. marked and the renderers are recursive. */
export const MAX_NESTING = 24;
/** For a whole document. Short rows are padded, so a small file could make millions of cells. */
export const MAX_TABLE_CELLS = 100_000;

/**
 * marked lexes nested text again at each level, and takes exponential time on nested quotes whose
 * lines lack their `>`. So a document may lex this many characters, plus a multiple of its length.
 */
const BASE_WORK = 200_000;
const WORK_PER_CHARACTER = 8;
/** The fixed cost of lexing a nested text, in characters, so that many short ones also use up the budget. */
const WORK_PER_CALL = 10;
/** Each line without its `>` costs time in proportion to the length of the quote. */
const MAX_LAZY_LINES = 100;

/** Stands in for source that is past a limit, and so was not lexed. */
export interface RefusedToken {
  readonly type: 'refused';
  readonly raw: string;
  readonly limit: 'paragraph' | 'nesting' | 'table' | 'work';
}

export interface FormulaToken {
  readonly type: 'formula';
  readonly raw: string;
}

/**
 * As in Pandoc, `$…$` has no space just inside the dollar signs and no digit after them, so
 * `$5 and $10` is text. Nor may a letter follow, as in `$HOME/$USER`.
 */
const DOLLAR_FORMULA = /\$\$(?:[^$`\\]|\\.)+\$\$|\$(?![\s$])(?:[^$`\\]|\\.)+(?<!\s)\$(?![a-zA-Z\d])/gs;
/**
 * `\(…\)` and `\[…\]` are also escaped brackets, so they need a TeX command or script inside, as in `\(n^2\)`. With
 * doubled backslashes, which the first two alternatives match, they may hold anything.
 */
const BRACKET_FORMULA =
  /^\\\\\(.+?\\\\\)|^\\\\\[.+?\\\\\]|^\\[([](?=(?:[^\\]|\\[^\])])*?(?:\\[a-zA-Z]|(?<!\\)[_^{])).+?\\[\])]/s;
const INLINE_FORMULA = new RegExp(`^(?:${DOLLAR_FORMULA.source})|${BRACKET_FORMULA.source}`, 's');
/** A formula with `$$` on lines of its own may have lines that look like list items or rules. */
const FORMULA_BLOCK = /^ {0,3}\$\$ *\n(?:(?! *\$\$)[^\n]+\n){1,100} *\$\$ *(?=\n|$)/;

/** Slide tools use tags that CommonMark rejects: `<a @click="f">` and `<icon:name />`. */
const COMPONENT_TAG =
  /^<[a-z][\w-]*(?::[\w-]+(?=[^<>]*\/>)|(?=[^<>]*\s@[\w.]+=))(?:\s+[\w@:.-]+(?:="[^"]*")?)*\s*\/?>/i;

function lexFormula(pattern: RegExp): (src: string) => FormulaToken | undefined {
  return (src) => {
    const raw = pattern.exec(src)?.[0];
    return raw === undefined ? undefined : { type: 'formula', raw };
  };
}

/** The offset at which a formula block interrupts the first paragraph of `src`, if one does. */
function findFormulaBlock(src: string): number | undefined {
  const paragraph = src.slice(0, MAX_PARAGRAPH).split('\n\n', 1)[0] ?? '';
  const at = paragraph.search(/\n {0,3}\$\$ *\n/) + 1;
  return at > 0 && FORMULA_BLOCK.test(paragraph.slice(at)) ? at : undefined;
}

/**
 * Keeps an asterisk in a formula from closing emphasis that began outside it. marked looks for the closing mark in a
 * masked copy of the same length, in which `$a*b$` becomes `[aaa]`.
 */
const hooks = Object.assign(new Hooks(), {
  emStrongMask: (src: string): string =>
    src.replace(DOLLAR_FORMULA, (formula) => `[${'a'.repeat(formula.length - 2)}]`),
});

/** A `RefusedToken` in place of the token that a method should return. marked adds it without looking at its type. */
const refuse = <T extends Token>(raw: string, limit: RefusedToken['limit']): T =>
  ({ type: 'refused', raw, limit }) as unknown as T;

class LessonTokenizer extends Tokenizer {
  /** Set to read tags as text. */
  keepsTags = false;
  private tableCells = 0;

  /**
   * An underlined heading. marked looks for an underline from each line of a list item to the end of its paragraph,
   * which takes quadratic time, so the search is limited. A line of dashes in a formula is no underline.
   */
  override lheading(src: string): Tokens.Heading | undefined {
    const start = src.slice(0, MAX_PARAGRAPH);
    // marked's pattern is slow to compile, and most documents never need it.
    if (!/\n *[=-]+[ \t]*$/m.test(start)) return undefined;
    return super.lheading(start.slice(0, findFormulaBlock(start)));
  }

  /** In a list item, marked builds a paragraph line by line. One past the limit takes the rest. */
  override text(src: string): Tokens.Text | undefined {
    const last = this.lexer.state.lastToken;
    const isTooLong = last?.type === 'text' && last.text.length > MAX_PARAGRAPH;
    return isTooLong ? { type: 'text', raw: src, text: src, tokens: this.lexer.inline(src) } : super.text(src);
  }

  /** A one-word footnote has the form of a link definition, which would not be shown. */
  override def(src: string): Tokens.Def | undefined {
    return /^ {0,3}\[\^/.test(src) ? undefined : super.def(src);
  }

  override blockquote(src: string): Tokens.Blockquote | undefined {
    const raw = this.rules.block.blockquote.exec(src)?.[0];
    if (raw === undefined) return undefined;
    // A lazy line continues a quote without a `>` of its own.
    const lazyLines = raw.length > MAX_PARAGRAPH ? raw.split('\n').filter((line) => !/^ {0,3}>/.test(line)).length : 0;
    return lazyLines > MAX_LAZY_LINES ? refuse(raw, 'work') : super.blockquote(src);
  }

  override table(src: string): Tokens.Table | undefined {
    // An underlined heading also matches marked's pattern, but has no `|` or `:` in its second line.
    const [raw, head = '', , body = ''] = (/^.*\n.*[|:]/.test(src) && this.rules.block.table.exec(src)) || [];
    if (raw === undefined) return undefined;
    // Estimates columns times rows from the source, before marked builds the cells.
    this.tableCells += head.split('|').length * body.split('\n').length;
    return this.tableCells > MAX_TABLE_CELLS ? refuse(raw, 'table') : super.table(src);
  }

  override html(src: string): Tokens.HTML | undefined {
    return this.keepsTags ? undefined : super.html(src);
  }

  override tag(src: string): Tokens.Tag | undefined {
    // Comments and `<br>` count as tags even with `keepsTags`.
    if (!src.startsWith('<') || (this.keepsTags && !/^<(?:!--|br\b)/i.test(src))) return undefined;
    const raw = COMPONENT_TAG.exec(src)?.[0];
    return raw === undefined
      ? super.tag(src)
      : { type: 'html', raw, text: raw, inLink: false, inRawBlock: false, block: false };
  }
}

/**
 * marked's lexer with formulas and limits. Call `blockTokens` for the whole document, which
 * collects its link definitions, and then `inlineTokens` for each text that is needed.
 */
export class LessonLexer extends Lexer {
  private depth = 0;
  private workLeft = BASE_WORK;

  constructor(keepsTags: boolean = false) {
    super({
      ...getDefaults(),
      hooks,
      tokenizer: Object.assign(new LessonTokenizer(), { keepsTags }),
      extensions: {
        renderers: {},
        childTokens: {},
        block: [lexFormula(FORMULA_BLOCK)],
        startBlock: [findFormulaBlock],
        inline: [lexFormula(INLINE_FORMULA)],
        startInline: [(src) => src.indexOf('$')],
      },
    });
  }

  override blockTokens(src: string, tokens?: Token[], lastParagraphClipped?: boolean): Token[];
  override blockTokens(src: string, tokens?: TokensList, lastParagraphClipped?: boolean): TokensList;
  override blockTokens(src: string, tokens: Token[] = [], lastParagraphClipped: boolean = false): Token[] {
    return this.nest(src, tokens, () => super.blockTokens(src, tokens, lastParagraphClipped));
  }

  override inlineTokens(src: string, tokens: Token[] = []): Token[] {
    return this.nest(src, tokens, () => super.inlineTokens(src, tokens));
  }

  /**
   * Calls `lex`, which appends to `tokens`, unless a limit is reached. Top-level text adds to the budget in `workLeft`,
   * and nested text spends it.
   */
  private nest(raw: string, tokens: Token[], lex: () => void): Token[] {
    if (this.depth === 0) this.workLeft = Math.max(0, this.workLeft) + raw.length * WORK_PER_CHARACTER;
    else this.workLeft -= raw.length + WORK_PER_CALL;

    const isTooDeep = this.depth > MAX_NESTING;
    this.depth++;
    if (isTooDeep) tokens.push(refuse(raw, 'nesting'));
    else if (this.workLeft < 0) tokens.push(refuse(raw, 'work'));
    else lex();
    this.depth--;
    return tokens;
  }
}

/** The tokens without parts inside block tokens, in order. `blockTokens` has left their inline content unlexed. */
export function innermostTokens(blocks: readonly Token[], keepsTags: boolean = false): readonly Token[] {
  const flatten = (token: Tokens.Generic): readonly Token[] => token.tokens?.flatMap(flatten) ?? [token];
  const lex = ({ text }: { text: string }): readonly Token[] =>
    new LessonLexer(keepsTags).inlineTokens(text).flatMap(flatten);
  return (blocks as readonly MarkedToken[]).flatMap((token) => {
    if (token.type === 'paragraph' || token.type === 'text' || token.type === 'heading') return lex(token);
    if (token.type === 'table') return [token.header, ...token.rows].flat().flatMap(lex);
    if (token.type === 'list') return token.items.flatMap(({ tokens }) => innermostTokens(tokens, keepsTags));
    return token.type === 'blockquote' ? innermostTokens(token.tokens, keepsTags) : token;
  });
}
