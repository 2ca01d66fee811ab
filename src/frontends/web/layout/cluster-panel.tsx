import { type ReactElement, type RefObject, useEffect, useId, useLayoutEffect, useRef, useState } from 'react';
import { useBook } from '../book-context.ts';
import { ClusterFigure } from '../figures/cluster-figure.tsx';
import { COMPACT_WINDOW, WIDE_WINDOW } from '../parts/viewport.ts';
import { SandboxPanel } from '../prompt/sandbox-panel.tsx';
import { useMediaQuery } from '../state/use-media-query.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { Icon } from './icon.tsx';
import '../styles/cluster-panel.css';

/** The pixels that the diagram's captions give up for output. In a small window, taller output takes the diagram's place. */
const OUTPUT_ROOM = { tight: 130, roomy: 180 };
/** Such a window is too low to have the prompt below the diagram. */
const SMALL_LANDSCAPE = '(35rem <= width < 60rem) and (orientation: landscape)';

/**
 * The diagram and the prompt: a column on a wide screen, and otherwise a collapsible panel. As the
 * playground it covers the text, which keeps its scroll position and drafts.
 */
export function ClusterPanel(): ReactElement {
  const { state } = useBook();
  const { panel, link, reading, view } = state;
  const isPlayground = view === 'playground';
  const [expanded, setExpanded] = useState(false);
  const bodyId = useId();
  const body = useRef<HTMLDivElement>(null);
  // New output or trying an example opens the panel. Reading on closes it, unless it is in use.
  const activity = panel.log.at(-1) ?? reading.selectedRun;
  useEffect(
    () => setExpanded(activity !== undefined || body.current?.contains(document.activeElement) === true),
    [activity],
  );
  const hasColumns = useMediaQuery(isPlayground ? `${WIDE_WINDOW}, ${SMALL_LANDSCAPE}` : SMALL_LANDSCAPE);
  const isCompact = useMediaQuery(COMPACT_WINDOW) && !hasColumns && state.player === undefined;
  const [isFolded, unfold] = useFoldedDiagram(body, expanded, hasColumns);
  return (
    <aside className="cluster-panel" lang="en" aria-label={isPlayground ? 'Playground' : 'Cluster and prompt'}>
      <button
        type="button"
        className="cluster-panel-toggle"
        aria-expanded={expanded}
        aria-controls={bodyId}
        onClick={() => setExpanded(!expanded)}
      >
        Cluster and prompt
        <Icon name={expanded ? 'down' : 'up'} />
      </button>
      <div
        ref={body}
        id={bodyId}
        translate="no"
        className={isPlayground ? 'cluster-panel-body playground' : 'cluster-panel-body'}
        data-columns={hasColumns}
        data-compact={isCompact}
      >
        {isPlayground && (
          <h1 className="visually-hidden" tabIndex={-1}>
            Playground
          </h1>
        )}
        <button
          type="button"
          className="button primary skip-link"
          onClick={() => body.current?.querySelector('textarea')?.focus()}
        >
          Jump past the diagram
        </button>
        {isFolded && (
          <button type="button" className="button cluster-panel-unfold" onClick={unfold}>
            Show the cluster
            <Icon name="down" />
          </button>
        )}
        <div className="cluster-panel-figure" hidden={isFolded} tabIndex={-1}>
          <ErrorBoundary resetKey={link ?? panel}>
            <ClusterFigure />
          </ErrorBoundary>
        </div>
        <ErrorBoundary resetKey={link ?? panel}>
          <SandboxPanel isCompact={isCompact} />
        </ErrorBoundary>
      </div>
    </aside>
  );
}

/**
 * Reserves room for the latest output, and folds the diagram away if both cannot fit. Also returns
 * how to show it again.
 */
function useFoldedDiagram(
  body: RefObject<HTMLElement | null>,
  expanded: boolean,
  hasColumns: boolean,
): readonly [boolean, () => void] {
  const { panel, link, player } = useBook().state;
  const latest = (link ?? panel).log.at(-1);
  const isSmall = useMediaQuery('(width < 60rem), (height < 50rem)') && !hasColumns;
  const room = useMediaQuery(`${WIDE_WINDOW} and (height >= 46rem)`) ? OUTPUT_ROOM.roomy : OUTPUT_ROOM.tight;
  const [isFolded, setFolded] = useState(false);
  // Hidden output has no height, so it is measured again when the panel opens.
  // biome-ignore lint/correctness/useExhaustiveDependencies: see above
  useLayoutEffect(() => {
    const height = body.current?.querySelector<HTMLElement>('.log-entry:last-child')?.offsetHeight ?? 0;
    body.current?.style.setProperty('--output-height', `${Math.min(height, room)}px`);
    // The drawer grows to hold the whole answer. Its height is set on the root, as the text needs it too.
    const logHeight = body.current?.querySelector('[data-compact=true] .command-log')?.clientHeight ?? 0;
    document.documentElement.style.setProperty('--answer-height', `${logHeight}px`);
    setFolded(isSmall && height > room);
  }, [body, latest, isSmall, room, expanded]);
  const unfold = (): void => {
    setFolded(false);
    requestAnimationFrame(() => body.current?.querySelector<HTMLElement>('.cluster-panel-figure')?.focus());
  };
  return [isFolded && player === undefined, unfold];
}
