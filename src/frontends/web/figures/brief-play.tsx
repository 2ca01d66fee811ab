import {
  createContext,
  type ReactElement,
  type ReactNode,
  useCallback,
  useContext,
  useEffect,
  useRef,
  useState,
} from 'react';
import type { CommandLogEntry } from '../../../reader/controller/book-state.ts';
import { openPlayer, type PlayerState, TRAVEL_MS, tickPlayer } from '../../../reader/playback/player.ts';
import type { Play } from '../../../view/view-model.ts';
import { useBook } from '../book-context.ts';
import { type PageState, showsLevel } from '../state/page-state.ts';
import { useReducedMotion, useTicks } from '../state/use-animation.ts';

// In a level, each operation that the reader runs gets a brief play: its messages cross the diagram in about a second,
// without captions or controls. The book's state already has the result, so until the messages arrive the page draws
// the level from the state before the command. After `read x`, "Solved" thus appears when the picture gets there.

/**
 * `pending` while the messages are being found, when the picture must not show the result yet. Undefined if nothing
 * plays.
 */
export type BriefPlay = PlayerState | 'pending' | undefined;

/** Merges the steps, so that all messages travel within the time of one. */
function asOneStep(play: Play): Play {
  const messages = play.steps.flatMap((step) => step.messages);
  return { ...play, steps: play.steps.slice(-1).map((last) => ({ ...last, messages })) };
}

/** The last log entry that was played, or that was already there at the start, and its player until that ends. */
interface ShownPlay {
  readonly entry?: CommandLogEntry | undefined;
  readonly player?: PlayerState | undefined;
}

/** Plays the latest command once if it is an operation. The book's state is not involved, so typing goes on. */
function useBriefPlay(latest: CommandLogEntry | undefined): BriefPlay {
  const { state, jobs } = useBook();
  const { panel, running } = state;
  // The command number of the last operation on that line, if it has one.
  const operationId = latest && panel.snapshot?.operations.findLast(({ id }) => latest.numbers?.includes(id))?.id;
  const [shown, setShown] = useState<ShownPlay>({ entry: latest });
  const isPending = operationId !== undefined && shown.entry !== latest;
  const isIdle = running === undefined;

  // biome-ignore lint/correctness/useExhaustiveDependencies: the state only names the prompt's cluster
  useEffect(() => {
    if (!isPending || !isIdle) return undefined;
    let isCurrent = true;
    void jobs
      .playOf(state, operationId)
      .then((play) => isCurrent && setShown({ entry: latest, player: play && openPlayer(asOneStep(play)) }));
    return () => {
      isCurrent = false;
    };
  }, [jobs, latest, operationId, isPending, isIdle]);

  const tick = useCallback(({ ms }: { readonly ms: number }): void => {
    setShown(({ entry, player }) => ({
      entry,
      player: player && player.elapsedMs < TRAVEL_MS ? tickPlayer(player, ms) : undefined,
    }));
  }, []);
  useTicks(shown.player !== undefined, tick);
  if (isPending) return 'pending';
  return shown.entry === latest ? shown.player : undefined;
}

export const BriefPlayContext = createContext<BriefPlay>(undefined);
/** While an operation is played briefly, the state from before it. */
const EarlierStateContext = createContext<PageState | undefined>(undefined);

/** Plays the operations of a level. */
export function BriefPlayProvider({ children }: { readonly children: ReactNode }): ReactElement {
  const { state } = useBook();
  const isEnabled = !useReducedMotion() && showsLevel(state);
  const latest = isEnabled ? state.panel.log.findLast(({ command }) => command !== undefined) : undefined;
  const brief = useBriefPlay(latest);

  // `earlier` is the state of the last render before `latest` was logged. It changes only when `latest` does.
  const lastRender = useRef({ latest, state, earlier: state });
  const earlier = lastRender.current.latest === latest ? lastRender.current.earlier : lastRender.current.state;
  lastRender.current = { latest, state, earlier };

  // The page stops lagging if the reader opens the full player or goes to another level.
  const isSameLevel = earlier.reading.scenes[earlier.reading.scene] === state.reading.scenes[state.reading.scene];
  const isBehind = brief !== undefined && state.player === undefined && isSameLevel;
  return (
    <BriefPlayContext value={brief}>
      <EarlierStateContext value={isBehind ? earlier : undefined}>{children}</EarlierStateContext>
    </BriefPlayContext>
  );
}

/** The state without the results that the picture has yet to reach. It is for display: input acts on the real state. */
export function usePicturedState(): PageState {
  const { state } = useBook();
  const earlier = useContext(EarlierStateContext);
  return earlier === undefined ? state : { ...state, reading: earlier.reading, progress: earlier.progress };
}
