import type { ReactNode } from 'react';
import { useBook } from '../book-context.ts';
import { StyledLine } from '../output/styled-line.tsx';

interface ChoiceButtonProps {
  readonly index: number;
  readonly enabled: boolean;
  readonly picked?: boolean;
  readonly text: string;
}

/** An option that its digit key also selects. */
export function ChoiceButton({ index, enabled, picked, text }: ChoiceButtonProps): ReactNode {
  const { dispatch } = useBook();
  return (
    <button
      type="button"
      className="button choice"
      disabled={!enabled}
      aria-pressed={picked}
      aria-keyshortcuts={enabled && index < 9 ? String(index + 1) : undefined}
      onClick={() => dispatch({ type: 'choose', index })}
    >
      <span className="choice-number" aria-hidden="true">
        {index + 1}
      </span>
      <span key={text}>
        <StyledLine line={[text]} />
      </span>
    </button>
  );
}
