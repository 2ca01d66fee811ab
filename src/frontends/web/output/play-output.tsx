// biome-ignore-all lint/suspicious/noArrayIndexKey: output is immutable and never reordered
import type { ReactElement, ReactNode } from 'react';
import { formatCount } from '../../../core/text.ts';
import { formatStepTime, titleAt } from '../../../view/play/captions.ts';
import type { Play } from '../../../view/view-model.ts';
import { ActionButton } from '../parts/action-button.tsx';

/** A caption is plain text, in which backticks enclose commands. */
export const Caption = ({ text }: { readonly text: string }): ReactNode =>
  text.split(/`([^`]+)`/).map((piece, i) => (i % 2 === 0 ? piece : <code key={i}>{piece}</code>));

export function PlayTitle({ play, step }: { readonly play: Play; readonly step: number }): ReactElement {
  const title = titleAt(play, step);
  return title === undefined ? <code>{play.command}</code> : <Caption text={title} />;
}

/** The output of `play`. The captions are folded away, because the player shows them one by one. */
export function PlayOutput({ play }: { readonly play: Play }): ReactElement {
  return (
    <div className="play-output">
      <details>
        <summary>
          {formatCount(play.steps.length, 'step')} of <code>{play.command}</code>
        </summary>
        <ol>
          {play.steps.map((step, i) => (
            <li key={i}>
              <span className="text-dim">{formatStepTime(play, step)}</span> <Caption text={step.caption} />
            </li>
          ))}
        </ol>
      </details>
      <ActionButton action={{ type: 'open-player', play }}>Replay</ActionButton>
    </div>
  );
}
