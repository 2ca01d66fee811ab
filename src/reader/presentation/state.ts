import type { Chapter } from '../../book/types.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { BookState, PresentationPosition, PresentationState } from '../controller/book-state.ts';
import type { PagePart } from '../state/page-parts.ts';
import { buildPresentationScenes, type PresentationScene, type PresentationStep } from './steps.ts';

export type { PresentationPosition, PresentationState };

export type Presenting<State extends BookState = BookState> = State & { readonly presentation: PresentationState };

export const isPresenting = <State extends BookState>(state: State): state is Presenting<State> =>
  state.presentation !== undefined;

export const currentScene = ({ scenes, scene }: PresentationState): PresentationScene =>
  assertDefined(scenes[scene], 'a presentation is in one of its scenes');

export const currentStep = (presentation: PresentationState): PresentationStep =>
  assertDefined(currentScene(presentation).steps[presentation.step], 'a presentation is at one of its steps');

/** The run or exercise that the next key acts on. */
export const pendingPart = (presentation: PresentationState): PagePart | undefined =>
  currentScene(presentation).parts[currentStep(presentation).pending?.part ?? -1];

/** True for the text before the first heading, if it has nothing to run. */
export const isTitleScene = (presentation: PresentationState): boolean =>
  currentScene(presentation).slug === 'start' &&
  presentation.scenes.length > 1 &&
  currentScene(presentation).parts.every(({ kind }) => kind === 'text');

export const positionOf = (presentation: PresentationState): PresentationPosition => ({
  scene: presentation.scene,
  step: presentation.step,
  slug: currentScene(presentation).slug,
});

const clampIndex = (index: number, length: number): number => Math.max(0, Math.min(Math.trunc(index) || 0, length - 1));

export function resolvePosition(
  scenes: readonly PresentationScene[],
  position: PresentationPosition,
): { scene: number; step: number } {
  const named = scenes.findIndex(({ slug }) => slug === position.slug);
  const scene = named >= 0 ? named : clampIndex(position.scene, scenes.length);
  return { scene, step: clampIndex(position.step, scenes[scene]?.steps.length ?? 0) };
}

/** The next or previous step, or undefined at either end of the presentation. */
export function adjacentPosition(
  { scenes, scene, step }: PresentationState,
  by: 1 | -1,
): PresentationPosition | undefined {
  if (scenes[scene]?.steps[step + by] !== undefined) return { scene, step: step + by };
  const other = scenes[scene + by];
  return other && { scene: scene + by, step: by > 0 ? 0 : other.steps.length - 1 };
}

export function createPresentation(
  chapter: Chapter,
  position: PresentationPosition = { scene: 0, step: 0 },
): PresentationState {
  const scenes = buildPresentationScenes(chapter);
  return {
    scenes,
    ...resolvePosition(scenes, position),
    screen: 0,
    animationMs: undefined,
    earlyChoices: [],
    detours: new Map(),
  };
}
