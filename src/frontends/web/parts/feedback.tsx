import type { ReactNode } from 'react';

/** A response to the reader's answer. It is neutral if `correct` is undefined. */
export function Feedback({
  correct,
  children,
}: {
  readonly correct?: boolean | undefined;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <div className="feedback" data-correct={correct}>
      {children}
    </div>
  );
}
