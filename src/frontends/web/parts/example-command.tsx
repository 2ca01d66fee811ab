// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered
import type { ReactNode } from 'react';
import { sanitizeForTerminal } from '../../../core/text.ts';
import type { CommandRow } from '../../../reader/state/selectors.ts';
import { LABELS } from '../../../reader/wording/labels.ts';
import { Blocks } from '../output/blocks.tsx';
import { StyledLine } from '../output/styled-line.tsx';
import { Feedback } from './feedback.tsx';

interface ExampleCommandProps {
  readonly row: CommandRow;
  /** True for the command that a question is about, and those after it. */
  readonly isAsked?: boolean;
}

export function ExampleCommand({ row, isAsked = false }: ExampleCommandProps): ReactNode {
  const { source, settings, result, output, failedExpectation } = row;
  return (
    <li className="example-command" data-asked={isAsked}>
      <code>{[source, ...settings].map(sanitizeForTerminal).join('\n  ')}</code>
      <div className="example-result" data-table={result.length > 1}>
        {result.map((line, i) => (
          <div key={i}>
            <StyledLine line={line} />
          </div>
        ))}
      </div>
      {failedExpectation !== undefined && (
        <Feedback correct={false}>{LABELS.unexpectedResult(failedExpectation)}</Feedback>
      )}
      {output.length > 0 && <Blocks blocks={output} />}
    </li>
  );
}
