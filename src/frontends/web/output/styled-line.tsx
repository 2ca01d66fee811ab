// biome-ignore-all lint/suspicious/noArrayIndexKey: output is immutable and never reordered

import type { ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { Line } from '../../../view/block.ts';
import '../styles/output.css';

/** A line as inline content. The parent decides the font and how white space wraps. */
export function StyledLine({ line }: { readonly line: Line }): ReactElement {
  return (
    <>
      {line.map((piece, i) =>
        typeof piece === 'string'
          ? sanitizeForTerminal(piece)
          : piece.style !== 'quote' && (
              <span key={i} className={`text-${piece.style}`}>
                {sanitizeForTerminal(piece.text)}
              </span>
            ),
      )}
    </>
  );
}
