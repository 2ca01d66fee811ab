import type { ReactElement } from 'react';
import { currentChapter, isInLevels } from '../../../reader/controller/book-state.ts';
import { bookmarkedLocation } from '../../../reader/controller/locations.ts';
import { LEVEL_MARKS, listLevelResults } from '../../../reader/progress/levels.ts';
import { useBook } from '../book-context.ts';
import { sceneHash } from '../state/scene-links.ts';
import { SceneLink } from './scene-link.tsx';

/** The levels with their results, in place of the book's contents. */
export function LevelMap(): ReactElement {
  const { state } = useBook();
  const { chapters, chapter, progress, reading } = state;
  const results = new Map(listLevelResults(progress, currentChapter(state)).map((result) => [result.slug, result]));
  return (
    <nav className="contents" aria-label="Levels">
      <ol>
        {reading.scenes.map(({ slug, title }, scene) => (
          <li key={slug}>
            <SceneLink className="contents-row" hash={sceneHash(chapters, { chapter, scene })}>
              <span className="contents-number">{results.get(slug)?.level}</span>{' '}
              <span className="contents-title">{title}</span>{' '}
              <span className="level-mark" data-status={results.get(slug)?.status}>
                {LEVEL_MARKS[results.get(slug)?.status ?? 'open']}
              </span>
            </SceneLink>
          </li>
        ))}
      </ol>
      {isInLevels(state) && (
        <div className="contents-back-matter">
          <SceneLink className="contents-row" hash={sceneHash(chapters, bookmarkedLocation(chapters, progress.at))}>
            Open the book
          </SceneLink>
        </div>
      )}
    </nav>
  );
}
