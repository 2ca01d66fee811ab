import type { ReactElement } from 'react';
import { builtInLevels } from '../../../book/levels.ts';
import { LEVELS } from '../../../reader/controller/levels.ts';
import { bookmarkedLocation } from '../../../reader/controller/locations.ts';
import { LEVEL_MARKS, listLevelResults } from '../../../reader/progress/levels.ts';
import { useBook } from '../book-context.ts';
import { sceneHash } from '../state/scene-links.ts';
import { SceneLink } from './scene-link.tsx';

/** The levels with their results, in place of the book's contents. */
export function LevelMap(): ReactElement {
  const { chapters, progress } = useBook().state;
  const results = listLevelResults(progress);
  return (
    <nav className="contents" aria-label="Levels">
      <ol>
        {builtInLevels().sections.map(({ slug, title }, scene) => (
          <li key={slug}>
            <SceneLink className="contents-row" hash={sceneHash(chapters, { chapter: LEVELS, scene })}>
              <span className="contents-number">{results[scene]?.level}</span> <span className="contents-title">{title}</span>{' '}
              <span className="level-mark" data-status={results[scene]?.status}>
                {LEVEL_MARKS[results[scene]?.status ?? 'open']}
              </span>
            </SceneLink>
          </li>
        ))}
      </ol>
      <div className="contents-back-matter">
        <SceneLink className="contents-row" hash={sceneHash(chapters, bookmarkedLocation(chapters, progress.at))}>
          Open the book
        </SceneLink>
      </div>
    </nav>
  );
}
