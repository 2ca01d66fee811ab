import { sanitizeText } from '../parse/fields.ts';
import { LimitExceeded, TokenConverter } from './converter.ts';
import { LessonLexer } from './lexer.ts';
import { descendantsOf, type Inline, type ProseNode, paragraphOf, plainText, textOf } from './model.ts';

// Markdown outside a lesson's body: a YAML field, a script's comment or the reader's own wording.
// A fragment that is past a limit is shown as written.

function convertOrKeep<T>(
  source: string,
  convert: (text: string) => readonly T[],
  keep: (text: Inline) => T,
): readonly T[] {
  const text = sanitizeText(source.replace(/\r\n?/g, '\n'));
  try {
    return convert(text);
  } catch (error) {
    if (error instanceof LimitExceeded) return [keep(textOf(text))];
    throw error;
  }
}

/** With `keepsTags`, text such as `<key>` is never read as HTML. */
export function parseFragment(source: string, keepsTags: boolean = false): readonly ProseNode[] {
  const lexer = new LessonLexer(keepsTags);
  return convertOrKeep(source, (text) => new TokenConverter(lexer).blocks(lexer.blockTokens(text)), paragraphOf);
}

export const withoutMarkup = (markdown: string): string => plainText(parseFragment(markdown));

export function parseInlineFragment(source: string): readonly Inline[] {
  return convertOrKeep(
    source,
    (text) => new TokenConverter(new LessonLexer()).inline(text),
    (text) => text,
  );
}

/** A title is plain text. It leaves out pictures, such as logos, unless it has nothing else. */
export function titleOf(content: readonly Inline[]): string {
  const parts = descendantsOf(content).map((element) => {
    if ('text' in element) return element.text;
    return element.kind === 'break' ? ' ' : '';
  });
  return plainText(parts.map(textOf)) || plainText(content);
}

/** Most titles have no markup, and the first frame needs that of every chapter. */
export const parseTitle = (source: string): string =>
  (/[\\*_`~[<&]/.test(source) && titleOf(parseInlineFragment(source))) || source;
