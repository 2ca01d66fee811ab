// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists are never reordered

import type { ReactNode } from 'react';
import type { PartOf, TimeAxis } from '../../../book/exercises/view.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import { Markdown } from '../markdown.tsx';
import { ChoiceButton } from './choice-button.tsx';
import { Feedback } from './feedback.tsx';

/** Asks, for one axis after another, which node stores a write last before it is acknowledged. */
export function TimeAxes({
  part,
  isOpen,
}: {
  readonly part: PartOf<'time-axes'>;
  readonly isOpen: boolean;
}): ReactNode {
  return (
    <>
      <Markdown source={part.legend} />
      {part.axes.map((axis, i) => {
        const { label, marks, isActive, marked, answer } = axis;
        // The axis is still being simulated.
        if (marks === undefined) return null;
        return (
          <fieldset className="choices" key={i}>
            <legend className="part-label">
              <code translate="no">{label}</code>
              {answer !== undefined && ` takes ${formatRoundedTime(answer.ackUs)}`}
            </legend>
            <Axis {...axis} />
            {answer !== undefined && (
              <Feedback correct={answer.feedback.correct}>
                <Markdown source={answer.feedback.markdown} />
              </Feedback>
            )}
            {isOpen &&
              isActive &&
              marks.map(({ node }, n) => (
                <ChoiceButton key={node} index={n} text={`after ${node}`} marked={n === marked} enabled />
              ))}
          </fieldset>
        );
      })}
    </>
  );
}

// Positions are percentages of the width, so that labels keep their size on a phone.
/** The least position of the first node. */
const MARGIN = 5;
/** The room after each node, unless there are too many nodes for that. */
const MAX_GAP = 18;

/** Places nodes in proportion to time, shifted to leave room for the acknowledgement after each. */
function Axis({ marks = [], spanUs, answer }: TimeAxis): ReactNode {
  const gap = Math.min(MAX_GAP, (100 - MARGIN) / marks.length);
  const positions: number[] = [];
  for (const [i, { atUs }] of marks.entries()) {
    // A node stays one gap after the previous one, and leaves a gap for itself and for each later one.
    const earliest = (positions.at(-1) ?? MARGIN - gap) + gap;
    const latest = 100 - (marks.length - i) * gap;
    positions.push(Math.max(earliest, Math.min(latest, (atUs / spanUs) * 100)));
  }

  // Once the axis is answered, the acknowledgement is drawn half a gap after the last node that stored the write before
  // it.
  const stored = answer?.marksBeforeAck ?? 0;
  const ackX = `${(positions[stored - 1] ?? 0) + gap / 2}%`;
  const events = marks.map(({ node }, i) => `stored on ${node}${i + 1 === stored ? ', then acknowledged' : ''}`);
  return (
    <svg className="time-axis" role="img" aria-label={events.join(', then ')} width="100%" height="44">
      <line x1="0" x2="100%" y1="28" y2="28" />
      {stored > 0 && (
        <g className="time-axis-ack">
          <line x1="0" x2={ackX} y1="28" y2="28" />
          <line x1={ackX} x2={ackX} y1="18" y2="38" />
          <text x={ackX} y="8">
            ok
          </text>
        </g>
      )}
      {marks.map(({ node }, i) => (
        <g key={node}>
          <circle cx={`${positions[i]}%`} cy="28" r="13" />
          <text x={`${positions[i]}%`} y="28">
            {node}
          </text>
        </g>
      ))}
    </svg>
  );
}
