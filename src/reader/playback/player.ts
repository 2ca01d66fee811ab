import { assertDefined } from '../../core/unreachable.ts';
import type { ClusterOverview, Play, PlayStep } from '../../view/view-model.ts';

/** A position in the steps of `play`. It does not depend on the book, so `repl` uses it too. */
export interface PlayerState {
  readonly play: Play;
  /** Index of the step being shown. */
  readonly step: number;
  /** True while the steps advance by themselves. */
  readonly isPlaying: boolean;
  /** The real time since the step began. While paused, it stops once the messages have arrived. */
  readonly elapsedMs: number;
}

export type PlayerAction =
  /** Both pause the player, and stop at the first and last step. */
  | { readonly type: 'step-player'; readonly by: 1 | -1 }
  | { readonly type: 'seek-player'; readonly step: number }
  /** Plays or pauses. At the last step, it plays from the start. */
  | { readonly type: 'toggle-player' }
  | { readonly type: 'close-player' };

const MIN_STEP_MS = 3000;
/** About 240 words a minute. */
const READING_MS_PER_CHARACTER = 45;
/** The first part of a step, during which its messages travel. */
export const TRAVEL_MS = 1000;

export const openPlayer = (play: Play): PlayerState => ({ play, step: 0, isPlaying: false, elapsedMs: 0 });

export const playerStep = ({ play, step }: PlayerState): PlayStep =>
  assertDefined(play.steps[step], 'a player is at one of its steps');

export const clusterBeforeStep = ({ play, step }: PlayerState): ClusterOverview =>
  play.steps[step - 1]?.cluster ?? play.before;

export const isLastStep = ({ play, step }: PlayerState): boolean => step === play.steps.length - 1;

/** A step lasts long enough to read its caption, however long it took in the simulation. */
export const stepDurationMs = (player: PlayerState): number =>
  Math.max(MIN_STEP_MS, TRAVEL_MS + READING_MS_PER_CHARACTER * playerStep(player).caption.length);

/** How far the step's messages have travelled, from 0 to 1. */
export const travelProgress = ({ elapsedMs }: PlayerState): number => Math.min(1, elapsedMs / TRAVEL_MS);

/** True if a tick would change the player. */
const isPlayerMoving = (player: PlayerState): boolean => player.isPlaying || travelProgress(player) < 1;

/** Returns undefined if the action closes the player. */
export function reducePlayer(player: PlayerState, action: PlayerAction): PlayerState | undefined {
  switch (action.type) {
    case 'step-player':
      return action.by > 0 && !isLastStep(player)
        ? { ...seek(player, player.step + 1), elapsedMs: 0 }
        : seek(player, player.step + action.by);
    case 'seek-player':
      return seek(player, action.step);
    case 'toggle-player':
      if (player.isPlaying) return { ...player, isPlaying: false };
      return { ...(isLastStep(player) ? openPlayer(player.play) : player), isPlaying: true };
    case 'close-player':
      return undefined;
  }
}

/** The action of Enter: the next step or, after the last one, closing the player. */
export const forwardAction = (player: PlayerState): PlayerAction =>
  isLastStep(player) ? { type: 'close-player' } : { type: 'step-player', by: 1 };

/** Lets `ms` of real time pass. A long gap, as in a hidden browser tab, skips no step. */
export function tickPlayer(player: PlayerState, ms: number): PlayerState {
  if (!isPlayerMoving(player)) return player;
  const elapsedMs = player.elapsedMs + ms;
  if (!player.isPlaying || isLastStep(player))
    return elapsedMs < TRAVEL_MS ? { ...player, elapsedMs } : { ...player, elapsedMs: TRAVEL_MS, isPlaying: false };
  return elapsedMs < stepDurationMs(player)
    ? { ...player, elapsedMs }
    : { ...player, step: player.step + 1, elapsedMs: 0 };
}

/** Shows a step with its messages already delivered. */
function seek({ play }: PlayerState, step: number): PlayerState {
  return { play, step: Math.max(0, Math.min(step, play.steps.length - 1)), isPlaying: false, elapsedMs: TRAVEL_MS };
}
