import { type ReactElement, type ReactNode, useId, useState } from 'react';
import { PICTURE_SYMBOLS } from '../../../view/cluster/symbols.ts';
import { PodIcon, ValueTag } from './node-card.tsx';

const sample = (className: string, content: ReactNode, state?: string): ReactElement => (
  <svg width={36} height={20} viewBox="-18 -10 36 20" aria-hidden="true">
    <g className={className} data-state={state}>
      {content}
    </g>
  </svg>
);

const link = (state: string, radius: number, mark?: ReactNode): ReactElement =>
  sample(
    'cluster-link',
    <g className="link-handle">
      <line className="link-line" x1={-18} x2={18} />
      <circle className="link-mark" r={radius} />
      {mark}
    </g>,
    state,
  );

/** What the page draws with shapes, where the terminal has characters. */
const SHAPES: readonly (readonly [shape: ReactNode, meaning: string])[] = [
  [link('up', 3.5), 'a working link; a slow one shows its round-trip time'],
  [link('cut', 9, <path d="M-3.2 -3.2l6.4 6.4m0 -6.4l-6.4 6.4" />), 'a cut link'],
  [
    link('cut', 9, <path className="link-direction" d="M-5 0H5M1 -4L5 0L1 4" />),
    'a link that works only in this direction',
  ],
  [<span key="divider" className="cluster-divider" />, 'a partition: no message crosses it'],
  [sample('message', <path className="message-end" d="M-16 0H8m8 0l-10 -5l2.5 5l-2.5 5z" />), 'a message'],
  [
    sample(
      'message',
      <>
        <path className="message-trail" d="M-16 0H8" />
        <circle cx={9} r={8} />
        <path d="M6 -3l6 6m0 -6l-6 6" />
      </>,
      'lost',
    ),
    'a lost message, where it was stopped',
  ],
  [
    <span key="changed" data-changed="true" className="node-line">
      x = 1
    </span>,
    'changed in this step',
  ],
  [
    <span key="tint" className="tint-sample">
      pear
    </span>,
    'each value of a key has its own tint, on nodes and on messages',
  ],
  [<PodIcon key="running" status="running" />, 'a running pod'],
  [<PodIcon key="starting" status="starting" />, 'a pod that is starting or terminating'],
];

const SYMBOLS = PICTURE_SYMBOLS.filter(({ terminalOnly }) => terminalOnly !== true).map(
  ({ symbol, meaning }): (typeof SHAPES)[number] => {
    const tag = /^\((\w+)\)$/.exec(symbol)?.[1];
    return [tag === undefined ? symbol : <ValueTag key={tag} tag={tag} />, meaning];
  },
);

/** The line under the diagram: a hint, and a button that shows the meaning of every symbol. */
export function ClusterLegend({ children }: { readonly children: ReactNode }): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const id = useId();
  return (
    <>
      <div className="cluster-footer">
        <p className="cluster-hint">{children}</p>
        <button type="button" aria-expanded={isOpen} aria-controls={id} onClick={() => setOpen(!isOpen)}>
          Legend
        </button>
      </div>
      <dl id={id} className="cluster-legend" hidden={!isOpen}>
        {[...SHAPES, ...SYMBOLS].map(([symbol, meaning]) => (
          <div key={meaning}>
            <dt>{symbol}</dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}
