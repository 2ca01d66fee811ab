import { type ReactElement, useMemo } from 'react';
import { hasShortCourse, isOnCourse } from '../../../book/short-course.ts';
import { currentChapter } from '../../../reader/controller/book-state.ts';
import { showsLevelMap } from '../../../reader/controller/contents.ts';
import { hasLevels } from '../../../reader/controller/levels.ts';
import { buildCheatSheet, extractSources } from '../../../reader/reference/back-matter.ts';
import { useBook } from '../book-context.ts';
import { ContentsChapter } from './contents-chapter.tsx';
import { LevelMap } from './level-map.tsx';
import '../styles/contents.css';

const BACK_MATTER = [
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
  const chapter = currentChapter(state);
  const hasTakeaways = useMemo(
    () => state.chapters.some((each) => buildCheatSheet([each]).length > 0),
    [state.chapters],
  );
  const isEmpty = (line: string): boolean =>
    (line === 'sources' && extractSources(chapter).length === 0) || (line === 'keep' && !hasTakeaways);
  if (showsLevelMap(state)) return <LevelMap />;
  return (
    <nav className="contents" aria-label="Contents">
      <ol>
        {state.chapters.map((chapter, index) => (
          <ContentsChapter key={chapter.slug} chapter={chapter} index={index} />
        ))}
      </ol>
      <ul className="contents-back-matter">
        {hasLevels(state.chapters) && (
          <li>
            <button type="button" className="contents-row" onClick={() => run('levels')}>
              Levels
            </button>
          </li>
        )}
        {hasShortCourse(state.chapters) && (
          <li>
            <button
              type="button"
              className="contents-row"
              onClick={() => run(isOnCourse(state) ? 'learn full' : 'learn short')}
            >
              {isOnCourse(state) ? 'Switch to the whole book' : 'Switch to the short course'}
            </button>
          </li>
        )}
        {BACK_MATTER.filter(({ line }) => !isEmpty(line)).map(({ label, line }) => (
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
