import { type ReactElement, useEffect, useLayoutEffect, useRef } from 'react';
import { currentChapter, isInLevels } from '../../../reader/controller/book-state.ts';
import { formatChapterProgress } from '../../../reader/wording/header.ts';
import { useBook } from '../book-context.ts';
import { Markdown } from '../markdown.tsx';
import { showsLevel } from '../state/page-state.ts';

/** The title of the open scene. A change of scene scrolls to it and gives it the focus. */
export function SceneHeading(): ReactElement {
  const { state } = useBook();
  const chapter = currentChapter(state);
  const scene = state.reading.scenes[state.reading.scene];
  const heading = useRef<HTMLHeadingElement>(null);
  const shown = useRef(scene);
  useLayoutEffect(() => {
    if (shown.current !== scene) window.scrollTo(0, 0);
  }, [scene]);
  useEffect(() => {
    // A reader who navigates from the prompt keeps typing there.
    if (shown.current !== scene && !document.activeElement?.matches('textarea'))
      heading.current?.focus({ preventScroll: true });
    shown.current = scene;
  }, [scene]);
  const isPractice = state.activity.kind === 'practice';
  const isOpening = !isPractice && !showsLevel(state) && scene?.title === chapter.title;
  const context = [
    ...(state.chapters.length > 1 && !isInLevels(state) ? [`Chapter ${chapter.number}`] : []),
    ...(isOpening ? [] : [chapter.title]),
    ...(state.reading.route === undefined ? [] : [formatChapterProgress(state)]),
  ];
  return (
    <hgroup className="scene-heading">
      <p className="scene-context">{isPractice ? formatChapterProgress(state) : context.join(' · ')}</p>
      <h1 key={scene?.title} ref={heading} tabIndex={-1}>
        {!isOpening && <span>{scene?.number} </span>}
        {scene?.title}
      </h1>
      {isOpening && chapter.summary !== '' && (
        <p className="scene-summary">
          <Markdown source={chapter.summary} inline />
        </p>
      )}
    </hgroup>
  );
}
