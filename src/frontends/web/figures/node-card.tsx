// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state

import { type CSSProperties, Fragment, type ReactElement, type ReactNode } from 'react';
import { type CardContent, type CardLine, cardContent } from '../../../view/cluster/graph-cards.ts';
import {
  formatStageValue,
  type StageModel,
  type StageNode,
  type StageValue,
} from '../../../view/cluster/stage-model.ts';
import { countPods, formatTimer } from '../../../view/cluster/stage-node.ts';
import { type TintOf, tintedValuesOf } from '../../../view/cluster/value-tints.ts';
import { type Election, isDown, type KeyedValue, type Pod } from '../../../view/view-model.ts';
import { tintProps } from './graph-drawing.ts';

interface NodeCardProps {
  readonly model: StageModel;
  readonly node: StageNode;
  /** The node before the player's step. What differs from it is highlighted. */
  readonly before: StageNode | undefined;
  readonly tintOf: TintOf;
  /** Scales the card's content, but not its box. */
  readonly scale: number;
}

/** By the node's `leadership`. A `blocked` leader cannot commit writes. */
const STARS = { none: '', leader: '★', blocked: '☆' } as const;
/** The count beside a row of pods includes those that are not drawn. */
const MAX_DRAWN_PODS = 12;
/** A key with more characters may be truncated. */
const MAX_SHORT_KEY = 4;
/** If more votes are needed, they are shown as a fraction. */
const MAX_VOTE_DOTS = 5;

/** A node that is down lists the values that it has lost, and then has its condition in place of a role. */
const roleOf = ({ condition, role, values }: StageNode): string =>
  condition === 'paused' || (condition !== 'up' && values.length > 0) ? condition : role;

/** `cardContent` shows no values for a node that is down, so one with lost values is passed to it as if it were up. */
function contentOf(model: StageModel, node: StageNode): CardContent {
  const listsLostValues = isDown(node) && node.values.length > 0;
  return cardContent(model, listsLostValues ? { ...node, condition: 'up', protocolLines: [] } : node);
}

export const valuesOnCard = (model: StageModel, node: StageNode): readonly KeyedValue[] =>
  contentOf(model, node).lines.flatMap((line) => (line.kind === 'value' ? tintedValuesOf(line.value) : []));

/** A node as it is drawn. For screen readers, the button that covers it has the same content. */
export function NodeCard({ model, node, before, tintOf, scale }: NodeCardProps): ReactElement {
  const { lines, omitted } = contentOf(model, node);
  // A line has changed if the earlier card has no equal line, at any position.
  const old = contentOf(model, before ?? node).lines.map((line) => JSON.stringify(line));
  const changes = lines.map((line) => !old.includes(JSON.stringify(line)));
  const hasNewRole = roleOf(before ?? node) !== roleOf(node);
  const footer = [node.skew && `clock ${node.skew}`, omitted > 0 && `+${omitted} more`].filter(Boolean).join(', ');
  return (
    <div
      className="node-card"
      style={{ scale, width: `${100 / scale}%`, height: `${100 / scale}%` }}
      aria-hidden="true"
      data-group={node.group}
      data-condition={node.condition}
      data-leadership={node.leadership}
      data-changed={hasNewRole || changes.includes(true) || lines.length !== old.length}
    >
      <div className="node-title">
        <span className="node-name">{node.name}</span>
        <span className="node-star">{STARS[node.leadership]}</span>
        <span className="node-role" data-changed={hasNewRole && roleOf(node) !== ''}>
          {roleOf(node)}
        </span>
      </div>
      {lines.map((line, i) => (
        <div key={i} className="node-line" data-kind={line.kind} data-changed={changes[i]}>
          {line.kind === 'election' ? drawElection(node.election) : drawLine(line, tintOf)}
        </div>
      ))}
      {footer !== '' && <span className="node-footer">{footer}</span>}
    </div>
  );
}

/** The share of a ring or dot that is filled, from 0 to 1. */
const shareStyle = (share: number): CSSProperties => ({ '--share': share }) as CSSProperties;

/** A ring with the rest of the election timeout, and a dot for each vote that a candidate needs. */
function drawElection(election: Election): ReactElement {
  const { timer, votes } = election;
  return (
    <span className="node-election">
      {timer && <i className="node-timer" style={shareStyle(timer.leftUs / timer.timeoutUs)} />}
      {votes === undefined ? formatTimer(election) : votes.isTrial ? 'pre-votes' : 'votes'}
      {votes && votes.needed > MAX_VOTE_DOTS
        ? ` ${votes.granted}/${votes.needed}`
        : Array.from({ length: votes?.needed ?? 0 }, (_, i) => (
            <i key={i} style={shareStyle(Number(i < (votes?.granted ?? 0)))} />
          ))}
    </span>
  );
}

function drawLine(line: CardLine, tintOf: TintOf): ReactNode {
  if (line.kind === 'value') return drawValue(line.value, line.isContinued === true, tintOf);
  if (line.kind !== 'pods') return <span>{line.text}</span>;
  return (
    <>
      {drawKey(line.key)}
      <span className="node-pods">
        {line.pods.slice(0, MAX_DRAWN_PODS).map(({ name, status }) => (
          <PodIcon key={name} status={status} />
        ))}
      </span>
      <span className="node-count">{line.pods.filter(({ status }) => status === 'running').length}</span>
    </>
  );
}

const drawKey = (key: string): ReactElement => (
  <span className="node-key" data-long={key.length > MAX_SHORT_KEY}>
    {key}
  </span>
);

/** A value may consist of siblings, which are concurrent versions of one key. Each has its own tint. */
function drawTinted(stored: StageValue, tintOf: TintOf): ReactNode {
  const versions = tintedValuesOf(stored);
  if (versions.length === 0) return stored.text;
  return versions.map((version, i) => (
    <Fragment key={i}>
      {i > 0 && ' | '}
      <span {...tintProps([version], tintOf)}>{formatStageValue(version)}</span>
    </Fragment>
  ));
}

/** The text between a key and its value, as in `x = 1`, or for Kubernetes `web desired 3`. */
function separatorFor(kind: StageValue['kind']): string {
  if (kind === 'desired') return ' desired ';
  return kind === 'pods' ? ': ' : ' = ';
}

/** `isContinued` is true if the line goes on with more siblings of the key above it. */
function drawValue(value: StageValue, isContinued: boolean, tintOf: TintOf): ReactNode {
  const { key, text, kind, stale } = value;
  const kindTag = kind === 'pending' || kind === 'hint' || kind === 'lost' ? kind : undefined;
  const tag = stale ? 'stale' : kindTag;
  return (
    <>
      {drawKey(key)}
      <span className="node-separator" data-kind={kind} data-continued={isContinued}>
        {isContinued ? ' | ' : separatorFor(kind)}
      </span>
      <span className="node-value" data-tag={tag}>
        {kind === 'pods' ? countPods(text) : drawTinted(value, tintOf)}
      </span>
      {tag !== undefined && <ValueTag tag={tag} />}
    </>
  );
}

export const ValueTag = ({ tag }: { readonly tag: string }): ReactElement => (
  <span className="value-tag" data-tag={tag}>
    {tag}
  </span>
);

export const PodIcon = ({ status }: Pick<Pod, 'status'>): ReactElement => (
  <svg className="pod" data-status={status} viewBox="0 0 12 14" aria-hidden="true">
    <path d="M6 1l5.2 3v6l-5.2 3l-5.2-3v-6z" />
  </svg>
);
