// biome-ignore-all lint/suspicious/noArrayIndexKey: output is immutable and never reordered

import type { ReactElement } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { Line } from '../../../view/block.ts';
import '../styles/output.css';

/** True for a backtick beside a command, which the page sets apart by its font instead. */
function isCommandQuote(line: Line, index: number): boolean {
  return line[index] === '`' && [line[index - 1], line[index + 1]].some((piece) => typeof piece === 'object' && piece.style === 'command');
}

/** A line as inline content. The parent decides the font and how white space wraps. */
export function StyledLine({ line }: { readonly line: Line }): ReactElement {
  return (
    <>
      {line.map((piece, i) =>
        typeof piece === 'string' ? (
          !isCommandQuote(line, i) && sanitizeForTerminal(piece)
        ) : (
          <span key={i} className={`text-${piece.style}`}>
            {sanitizeForTerminal(piece.text)}
          </span>
        ),
      )}
    </>
  );
}
