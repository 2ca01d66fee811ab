import type { ReactElement } from 'react';
import type { ChapterProgress } from '../../../book/progress.ts';
import type { Section } from '../../../book/types.ts';
import { countTasks } from '../../../reader/progress/score.ts';

interface Props {
  readonly sections: readonly Section[];
  readonly progress: ChapterProgress;
}

export function ProgressRing({ sections, progress }: Props): ReactElement | null {
  const { done, total } = countTasks(sections, progress);
  if (total === 0) return null;
  return (
    <svg className="progress-ring" viewBox="0 0 16 16" role="img">
      <title>{`${done} of ${total} done`}</title>
      <circle className="progress-ring-track" cx="8" cy="8" r="6.5" />
      <circle
        cx="8"
        cy="8"
        r="6.5"
        pathLength={total}
        strokeDasharray={`${done} ${total}`}
        transform="rotate(-90 8 8)"
      />
      {done === total && <path d="M5 8l2.2 2.2L11 6" />}
    </svg>
  );
}
