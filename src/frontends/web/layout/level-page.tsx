// biome-ignore-all lint/suspicious/noArrayIndexKey: the parts are never reordered

import { type ReactElement, useEffect, useRef } from 'react';
import { nextEnterAction } from '../../../reader/state/navigation.ts';
import { revealedParts } from '../../../reader/state/reader-state.ts';
import { usePicturedState } from '../figures/brief-play.tsx';
import { ClusterFigure } from '../figures/cluster-figure.tsx';
import { latestResult } from '../parts/latest-result.ts';
import { NextStep } from '../parts/next-step.tsx';
import { PartView } from '../parts/part-view.tsx';
import { COMPACT_WINDOW, followResizes, isKeyboardTaken, isVisibleCharacter } from '../parts/viewport.ts';
import type { PromptHandle } from '../prompt/command-prompt.tsx';
import { SandboxPanel } from '../prompt/sandbox-panel.tsx';
import { useMediaQuery } from '../state/use-media-query.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { SceneHeading } from './scene-heading.tsx';
import '../styles/level.css';

/**
 * A level is a scene with one exercise to solve at the prompt, in a lesson with `layout: levels`. It fills the window:
 * the goal, a large picture, and a prompt that has the focus.
 */
export function LevelPage(): ReactElement {
  // This state lags while the picture animates a command, so that the goal is not ticked before the picture gets there.
  const state = usePicturedState();
  const { reading, panel, player } = state;
  const scene = reading.scenes[reading.scene];
  const parts = revealedParts(reading);
  // True while the exercise waits to be solved.
  const isOpen = nextEnterAction(reading).action === 'exercise';
  const hasPlayer = player !== undefined;
  const isCompact = useMediaQuery(COMPACT_WINDOW) && !hasPlayer;
  const level = useRef<HTMLDivElement>(null);
  const goal = useRef<HTMLElement>(null);
  const prompt = useRef<PromptHandle>(null);

  // biome-ignore lint/correctness/useExhaustiveDependencies: each level starts at its top
  useEffect(() => {
    const column = level.current;
    if (column === null) return undefined;
    // Neither the diagram, which loads later, nor a phone's keyboard may push the goal's buttons out of view.
    return followResizes([column, ...column.children], () => {
      column.scrollTo({ top: 0 });
      goal.current?.scrollIntoView({ block: 'nearest' });
    });
  }, [scene]);

  // biome-ignore lint/correctness/useExhaustiveDependencies: each of these may remove the focused button
  useEffect(() => {
    prompt.current?.focus();
    goal.current?.querySelector('.part:last-child')?.scrollIntoView({ block: 'nearest' });
  }, [scene, parts.length, isOpen, hasPlayer]);

  useEffect(() => {
    // The browser enters the character into the field that has focus after this event.
    const typeAtPrompt = ({ key, ctrlKey, metaKey }: KeyboardEvent): void => {
      if (isVisibleCharacter(key) && !ctrlKey && !metaKey && !isKeyboardTaken()) prompt.current?.focus();
    };
    document.addEventListener('keydown', typeAtPrompt);
    return () => document.removeEventListener('keydown', typeAtPrompt);
  }, []);

  return (
    <div ref={level} className="level" data-open={isOpen} data-compact={isCompact}>
      <SceneHeading />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <section ref={goal} className="level-goal" aria-label="Goal" tabIndex={0}>
        {parts.map((part, i) => (
          <div key={`${scene?.slug}/${i}`} className="part">
            <PartView part={part} />
          </div>
        ))}
      </section>
      {!isOpen && !hasPlayer && <NextStep />}
      <div className="cluster-panel-figure">
        <ErrorBoundary resetKey={panel}>
          <ClusterFigure onPick={(command) => prompt.current?.pick(command)} />
        </ErrorBoundary>
      </div>
      <SandboxPanel prompt={prompt} isCompact={isCompact} />
      <div className="visually-hidden" aria-live="polite" aria-atomic="true">
        {latestResult(reading)?.text ?? `${scene?.number} ${scene?.title}`}
      </div>
    </div>
  );
}
