import type { ReactNode } from 'react';
import type { BackgroundPart } from '../../../reader/state/page-parts.ts';
import { foldedLabel, LABELS } from '../../../reader/wording/labels.ts';
import { useBook } from '../book-context.ts';

/** Optional background. The reader's state decides whether it is open, so links can open it too. */
export function Background({
  part,
  children,
}: {
  readonly part: BackgroundPart;
  readonly children: ReactNode;
}): ReactNode {
  const { state, dispatch } = useBook();
  const isOpen = state.reading.openBackgrounds.has(part);
  return (
    <details
      className="background"
      open={isOpen}
      onToggle={({ currentTarget, target }) => {
        if (target === currentTarget && currentTarget.open !== isOpen) dispatch({ type: 'toggle-background', part });
      }}
    >
      <summary>{isOpen && !part.isDetails ? LABELS.background : foldedLabel(part)}</summary>
      {isOpen && <div className="part-stack">{children}</div>}
    </details>
  );
}
