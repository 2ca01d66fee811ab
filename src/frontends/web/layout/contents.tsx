import type { ReactElement } from 'react';
import { useBook } from '../book-context.ts';
import { ContentsChapter } from './contents-chapter.tsx';
import '../styles/contents.css';

const BACK_MATTER = [
  { label: 'Progress', line: 'progress' },
  { label: 'Takeaways', line: 'keep' },
  { label: 'Sources', line: 'sources' },
  { label: 'Review missed questions', line: 'review' },
] as const;

export function Contents(): ReactElement {
  const { state, dispatch } = useBook();
  const run = (line: string): void => {
    dispatch({ type: 'close-overlay' });
    dispatch({ type: 'run-command', line });
  };
  return (
    <nav className="contents" aria-label="Contents">
      <ol>
        {state.chapters.map((chapter, index) => (
          <ContentsChapter key={chapter.slug} chapter={chapter} index={index} />
        ))}
      </ol>
      <ul className="contents-back-matter">
        {BACK_MATTER.map(({ label, line }) => (
          <li key={line}>
            <button type="button" className="contents-row" onClick={() => run(line)}>
              {label}
            </button>
          </li>
        ))}
      </ul>
    </nav>
  );
}
