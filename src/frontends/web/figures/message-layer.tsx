// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state

import type { ReactElement } from 'react';
import { directionAt, pointAt, shortenPath } from '../../../view/cluster/graph-geometry.ts';
import type { Flight } from '../../../view/cluster/graph-messages.ts';
import type { TintOf } from '../../../view/cluster/value-tints.ts';
import { boxStyle, pathData, placeAt, tintProps } from './graph-drawing.ts';

interface MessageLayerProps {
  readonly flights: readonly Flight[];
  /** How far the step has got, from 0 to 1. */
  readonly progress: number;
  readonly tintOf: TintOf;
}

/** Arrows that grow from sender to receiver, with their labels. A lost message ends in a cross. */
export function MessageLayer({ flights, progress, tintOf }: MessageLayerProps): ReactElement {
  const started = flights
    .filter(({ start }) => progress > start)
    .map((flight) => {
      const t = Math.min(1, (progress - flight.start) / (flight.end - flight.start));
      const { lostAt, values = [] } = flight.message;
      const isLost = lostAt !== undefined && t === 1;
      return { ...flight, t, isLost, tint: tintProps(isLost ? [] : values, tintOf) };
    });
  return (
    <div className="message-layer" aria-hidden="true">
      <svg role="presentation">
        {started.map(({ message, path, t, isLost, tint }, i) => {
          const trail = pathData(shortenPath(path, t));
          return (
            <g
              key={i}
              className="message"
              data-from={message.from}
              data-to={message.to}
              data-state={t < 1 ? 'moving' : isLost ? 'lost' : 'delivered'}
              {...tint}
            >
              <path className="message-tint" d={trail} />
              <path className="message-trail" d={trail} />
              {isLost ? (
                <g className="message-end" transform={placeAt(pointAt(path, 1))}>
                  <circle r={8} />
                  <path d="M-3 -3l6 6m0 -6l-6 6" />
                </g>
              ) : (
                <path
                  className="message-end"
                  d="M1 0l-10 -5l2.5 5l-2.5 5z"
                  transform={placeAt(pointAt(path, t), directionAt(path, t))}
                />
              )}
            </g>
          );
        })}
      </svg>
      {started.map(
        ({ message, label, isLost, tint }, i) =>
          label && (
            <div key={i} className="message-label" style={boxStyle(label)}>
              <span data-lost={isLost} {...tint}>
                {message.label}
              </span>
            </div>
          ),
      )}
    </div>
  );
}
