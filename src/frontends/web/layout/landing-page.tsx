import { type ReactElement, useEffect, useLayoutEffect } from 'react';
import { builtInLanding } from '../../../book/landing.ts';
import { openSession } from '../../../commands/index.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { isInLevels } from '../../../reader/controller/book-state.ts';
import { nextLevel } from '../../../reader/controller/levels.ts';
import { bookmarkedLocation } from '../../../reader/controller/locations.ts';
import { encodeRunLink } from '../../../reader/links/fragment.ts';
import { playStory } from '../../../reader/playback/story.ts';
import { contentSectionsOf } from '../../../reader/reference/back-matter.ts';
import { READING_TIMES } from '../../reading-times.ts';
import { SUPPORTED_BROWSERS } from '../../supported-browsers.ts';
import { useBook } from '../book-context.ts';
import { ClusterFigure } from '../figures/cluster-figure.tsx';
import { Markdown } from '../markdown.tsx';
import { currentPlace, sceneHash } from '../state/scene-links.ts';
import { useReducedMotion } from '../state/use-animation.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { Icon } from './icon.tsx';
import '../styles/landing.css';

/** The built-in book's first screen: what it is, a live cluster, scenarios and the chapters. */
export function LandingPage(): ReactElement {
  const { state, dispatch } = useBook();
  const { headline, description, story, scenarios } = builtInLanding();
  const reducedMotion = useReducedMotion();
  useEffect(() => {
    dispatch(
      reducedMotion
        ? { type: 'close-player' }
        : { type: 'open-player', play: runToCompletion(playStory(openSession(), story)) },
    );
  }, [reducedMotion, story, dispatch]);
  // The text and this page share the window's scroll position.
  useLayoutEffect(() => {
    window.scrollTo(0, 0);
    return () => window.scrollTo(0, 0);
  }, []);
  return (
    <>
      <div className="landing-hero">
        <div className="landing-pitch">
          <h1 tabIndex={-1}>{headline}</h1>
          <p>{description}</p>
          <div className="landing-actions">
            <ReadingLink />
            <button
              type="button"
              className="button"
              onClick={() => dispatch({ type: 'show-view', view: 'playground' })}
            >
              Open the playground
            </button>
          </div>
          <p>
            <a href={sceneHash(state.chapters, nextLevel(state.progress))}>Play fifteen short levels</a> (
            {READING_TIMES.levels}), take <a href="#short">the short course</a> ({READING_TIMES.shortCourse}) or read{' '}
            <a href="#full">the whole book</a> ({READING_TIMES.book}).
          </p>
        </div>
        <div className="card landing-cluster">
          <ErrorBoundary resetKey={state.link}>
            <ClusterFigure isPlain />
          </ErrorBoundary>
        </div>
        <ul className="landing-scenarios" aria-label="Scenarios">
          {scenarios.map(({ title, summary, commands }) => (
            <li key={title}>
              <a className="card" href={encodeRunLink(commands)}>
                <Icon name="play" />
                <strong>{title}</strong> <span>{summary}</span>
              </a>
            </li>
          ))}
        </ul>
      </div>
      <h2>Chapters</h2>
      <ol className="landing-chapters">
        {state.chapters.map(({ slug, number, title, summary }) => (
          <li key={slug} value={number}>
            <a href={`#${slug}`}>{title}</a>
            <p>
              <Markdown source={summary} inline />
            </p>
          </li>
        ))}
      </ol>
      <p className="landing-note">
        This page works offline, and keeps your progress in this browser. It needs {SUPPORTED_BROWSERS}.
      </p>
    </>
  );
}

/** Leads to the open scene, which for a returning reader is the bookmarked one. */
function ReadingLink(): ReactElement {
  const { state } = useBook();
  const place = isInLevels(state) ? bookmarkedLocation(state.chapters, state.progress.at) : currentPlace(state);
  const { chapter, scene } = place;
  const open = state.chapters[chapter];
  const section = open && (chapter > 0 || scene > 0) ? contentSectionsOf(open)[scene] : undefined;
  return (
    <a className="button primary" href={sceneHash(state.chapters, place)}>
      {section === undefined ? 'Start reading' : `Continue at ${section.number} ${section.title}`}
    </a>
  );
}
