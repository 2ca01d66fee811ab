// biome-ignore-all lint/suspicious/noArrayIndexKey: output is immutable and never reordered

import type { ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { Line, TextStyle } from '../../../view/block.ts';
import { TextWithLiterals } from '../literals.tsx';
import '../styles/output.css';

const LITERAL_STYLES: readonly TextStyle[] = ['command', 'key', 'value', 'node'];

/** A line as inline content. The parent decides the font and how white space wraps. */
export function StyledLine({ line }: { readonly line: Line }): ReactElement {
  return (
    <>
      {line.map((piece, i) => {
        if (typeof piece === 'string') return <TextWithLiterals key={i} text={sanitizeForTerminal(piece)} />;
        if (piece.style === 'quote') return null;
        return (
          <span
            key={i}
            className={`text-${piece.style}`}
            translate={LITERAL_STYLES.includes(piece.style) ? 'no' : undefined}
          >
            <TextWithLiterals text={sanitizeForTerminal(piece.text)} />
          </span>
        );
      })}
    </>
  );
}
