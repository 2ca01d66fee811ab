// biome-ignore-all lint/suspicious/noArrayIndexKey: the pieces are never reordered
import { createContext, type ReactNode, useContext } from 'react';

/** The keys, values and names that the surrounding exercise needs typed. */
export const LiteralWords = createContext<readonly string[]>([]);

/** Such as `x=pear`, `x@a`, `@c` and `level=one`. */
const NOTATION = String.raw`(?:\b\w[\w/-]{0,63})?(?:[=@]\w+(?:[./-]\w+)*)+`;

/** Prose in which a browser's translation leaves the literals alone: the `LiteralWords`, and anything in `NOTATION`. */
export function TextWithLiterals({ text }: { readonly text: string }): ReactNode {
  // A single letter could be the article, and is never translated otherwise.
  const words = useContext(LiteralWords).filter((word) => /^[a-z]\w+$/i.test(word));
  const literal = new RegExp(`(${[NOTATION, ...words.map((word) => `\\b${word}\\b`)].join('|')})`);
  // The pattern captures its match, so the literals are the pieces at odd indexes.
  return text.split(literal).map((piece, i) =>
    i % 2 === 0 ? (
      piece
    ) : (
      <span key={i} translate="no">
        {piece}
      </span>
    ),
  );
}
