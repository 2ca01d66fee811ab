import type { ReactElement } from 'react';
import type { GraphLink } from '../../../view/cluster/graph-links.ts';
import { slowLinkLabel } from '../../../view/cluster/stage-actions.ts';
import type { LinkState } from '../../../view/cluster/stage-model.ts';
import { placeAt } from './graph-drawing.ts';

interface LinkHandleProps {
  readonly link: GraphLink;
  readonly state: LinkState;
  /** True in a crowded diagram, which has no latency labels. */
  readonly dense: boolean;
}

/** A link's click target: a dot, a cross if it is cut, or an arrow in its one working direction. */
export function LinkHandle({ link: { handle, radius, direction }, state, dense }: LinkHandleProps): ReactElement {
  const { forward, backward } = state;
  const isUp = forward && backward;
  const latency = isUp && !dense ? slowLinkLabel(state) : '';
  return (
    <g className="link-handle" style={{ translate: `${handle[0]}px ${handle[1]}px` }}>
      <circle className="link-target" r={radius} />
      <circle className="link-focus" r={13} />
      <circle className="link-mark" r={isUp ? 3.5 : 9} />
      {!forward && !backward && <path d="M-3.2 -3.2l6.4 6.4m0 -6.4l-6.4 6.4" />}
      {forward !== backward && (
        <path
          className="link-direction"
          d="M-5 0H5M1 -4L5 0L1 4"
          transform={`${placeAt([0, 0], direction)} rotate(${forward ? 0 : 180})`}
        />
      )}
      {latency !== '' && (
        <text y={-8} textAnchor="middle">
          {latency}
        </text>
      )}
    </g>
  );
}
