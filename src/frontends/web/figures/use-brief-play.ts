import { useCallback, useEffect, useState } from 'react';
import type { CommandLogEntry } from '../../../reader/controller/book-state.ts';
import { openPlayer, type PlayerState, TRAVEL_MS, tickPlayer } from '../../../reader/playback/player.ts';
import type { Play } from '../../../view/view-model.ts';
import { useBook } from '../book-context.ts';
import { useReducedMotion, useTicks } from '../state/use-animation.ts';

/** `pending` while the messages are being found, when the picture must not show the result yet. */
export type BriefPlay = PlayerState | 'pending' | undefined;

/** Merges the steps, so that all messages travel within the time of one. */
function asOneStep(play: Play): Play {
  const messages = play.steps.flatMap((step) => step.messages);
  return { ...play, steps: play.steps.slice(-1).map((last) => ({ ...last, messages })) };
}

/** Plays the latest command once if it is an operation. The book's state is not involved, so typing goes on. */
export function useBriefPlay(isEnabled: boolean): BriefPlay {
  const { state, jobs } = useBook();
  const { panel, running } = state;
  const reducedMotion = useReducedMotion();
  const latest = isEnabled && !reducedMotion ? panel.log.findLast(({ command }) => command !== undefined) : undefined;
  const n = latest && panel.snapshot?.operations.findLast(({ id }) => latest.numbers?.includes(id))?.id;
  const [shown, setShown] = useState<{ readonly entry?: CommandLogEntry | undefined; readonly player?: PlayerState | undefined }>({
    entry: latest,
  });
  const isPending = n !== undefined && shown.entry !== latest;
  const isIdle = running === undefined;

  // biome-ignore lint/correctness/useExhaustiveDependencies: the state only names the prompt's cluster
  useEffect(() => {
    if (!isPending || !isIdle) return undefined;
    let isCurrent = true;
    void jobs.playOf(state, n).then((play) => isCurrent && setShown({ entry: latest, player: play && openPlayer(asOneStep(play)) }));
    return () => {
      isCurrent = false;
    };
  }, [jobs, latest, n, isPending, isIdle]);

  const tick = useCallback(({ ms }: { readonly ms: number }): void => {
    setShown(({ entry, player }) => ({ entry, player: player && player.elapsedMs < TRAVEL_MS ? tickPlayer(player, ms) : undefined }));
  }, []);
  useTicks(shown.player !== undefined, tick);
  if (isPending) return 'pending';
  return shown.entry === latest ? shown.player : undefined;
}
