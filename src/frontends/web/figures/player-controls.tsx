// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import type { ReactElement } from 'react';
import { isLastStep, type PlayerAction, type PlayerState } from '../../../reader/playback/player.ts';
import { useBook } from '../book-context.ts';
import { Icon, type IconName } from '../layout/icon.tsx';
import { Caption } from '../output/play-output.tsx';
import '../styles/player.css';

const SPEEDS = [0.5, 1, 1.5, 2];

/** The icon and label of the button that starts and stops the player. */
function toggleFace(isPlaying: boolean, isAtEnd: boolean): readonly [icon: IconName, label: string] {
  if (isPlaying) return ['pause', 'Pause'];
  return isAtEnd ? ['replay', 'Play again'] : ['play', 'Play'];
}

/**
 * The caption of the player's step, and the buttons and slider that move between steps. In the text, the last step
 * offers Continue. The landing page has no choice of speed, and an embedded player (the view `player`) cannot be
 * closed.
 */
export function PlayerControls({ player }: { readonly player: PlayerState }): ReactElement {
  const { state, dispatch } = useBook();
  const { play, step, isPlaying } = player;
  const isAtEnd = isLastStep(player);
  const position = `${step + 1} of ${play.steps.length}`;
  // `aria-disabled` keeps the focus on a button that has reached the first or last step.
  const button = (
    icon: IconName,
    label: string,
    key: string,
    action: PlayerAction,
    isDisabled = false,
  ): ReactElement => (
    <button
      type="button"
      className={icon === 'right' ? 'icon-button player-forward' : 'icon-button'}
      data-action={action.type}
      aria-label={label}
      title={`${label} (${key})`}
      aria-disabled={isDisabled}
      onClick={() => dispatch(action)}
    >
      <Icon name={icon} />
    </button>
  );
  const [icon, label] = toggleFace(isPlaying, isAtEnd);
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for the fields of a form
    <div className="player" role="group" aria-label="Player">
      {/* The other captions reserve the height, so that the buttons stay under the pointer. */}
      <div className="player-captions">
        {play.steps.map(({ caption }, i) => (
          <p key={i} aria-current={i === step ? 'step' : undefined}>
            <Caption text={caption} />
          </p>
        ))}
      </div>
      <div className="player-buttons">
        {button('left', 'Previous step', '←', { type: 'step-player', by: -1 }, step === 0)}
        {button(icon, label, 'Space', { type: 'toggle-player' })}
        {isAtEnd && state.view === 'text' ? (
          <button
            type="button"
            className="button primary player-forward"
            onClick={() => dispatch({ type: 'close-player' })}
          >
            Continue
          </button>
        ) : (
          button('right', 'Next step', '→', { type: 'step-player', by: 1 }, isAtEnd)
        )}
        <input
          type="range"
          aria-label="Step"
          aria-valuetext={position}
          min={1}
          max={play.steps.length}
          value={step + 1}
          onChange={(event) => dispatch({ type: 'seek-player', step: event.currentTarget.valueAsNumber - 1 })}
        />
        <span className="player-position">{position}</span>
        {state.view !== 'landing' && (
          <select
            aria-label="Speed"
            title="Speed"
            value={state.speed ?? 1}
            onChange={({ target }) => dispatch({ type: 'set-speed', speed: Number(target.value) })}
          >
            {SPEEDS.map((speed) => (
              <option key={speed} value={speed}>
                {speed}×
              </option>
            ))}
          </select>
        )}
        {state.view !== 'player' && button('close', 'Close the player', 'Esc', { type: 'close-player' })}
      </div>
    </div>
  );
}
