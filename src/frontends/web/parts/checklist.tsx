// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered
import { type ReactNode, useId } from 'react';
import { statusMark } from '../../../book/exercises/view.ts';
import { type Line, toPlainText } from '../../../view/block.ts';
import { StyledLine } from '../output/styled-line.tsx';

export function Checklist({ title, lines }: { readonly title: string; readonly lines: readonly Line[] }): ReactNode {
  const id = useId();
  return (
    <div>
      <div className="part-label" id={id}>
        {title}
      </div>
      <ul className="checklist" aria-labelledby={id}>
        {lines.map((line, i) => (
          <li key={`${i} ${toPlainText(line)}`}>
            <span>
              {toPlainText(line.slice(0, 1)) === statusMark(undefined).text ? (
                <span className="checklist-open" role="img" aria-label="Not met yet" />
              ) : (
                <StyledLine line={line.slice(0, 1)} />
              )}
            </span>
            <span>
              <StyledLine line={line.slice(1)} />
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}
