import type { ReactElement } from 'react';
import type { CardSize, Point } from '../../../view/cluster/graph-layout.ts';
import { keyLabel, storedKeysOf } from '../../../view/cluster/stage-actions.ts';
import type { StageNode } from '../../../view/cluster/stage-model.ts';
import { nodeMark, valueText } from '../../../view/cluster/stage-node.ts';
import { clipLabel, LINE_HEIGHT, labelWidth } from './text-fit.ts';

const PADDING = 8;
const FIRST_VALUE_Y = 36;
/** The size of roles and tags relative to other labels. */
const SMALL_TEXT = 0.86;

interface NodeCardProps {
  readonly node: StageNode;
  readonly centre: Point;
  readonly size: CardSize;
  /** The label of the node's partition side, or empty if there is no partition. */
  readonly side: string;
}

export function NodeCard({ node, centre: [x, y], size, side }: NodeCardProps): ReactElement {
  const { width, height, valueLines } = size;
  const inner = width - 2 * PADDING;
  const star = node.leadership === 'none' ? '' : ` ${nodeMark(node)?.text}`;
  const name = clipLabel(node.name, inner * 0.8 - labelWidth(star));
  const roleWidth = (inner - labelWidth(name + star) * 1.25 - 4) / SMALL_TEXT;
  const isDown = node.condition !== 'up' && node.condition !== 'paused';
  const more = storedKeysOf(node).length - valueLines;
  const footer = [node.skew && `clock ${node.skew}`, more > 0 && `+${more} more`].filter(Boolean).join(', ');
  return (
    <g
      className="node-card"
      data-condition={node.condition}
      data-leadership={node.leadership}
      transform={`translate(${x - width / 2} ${y - height / 2})`}
    >
      <rect className="node-box" width={width} height={height} rx={node.group === 'auxiliary' ? 2 : 9} />
      <text className="node-name" x={PADDING} y={19}>
        {name}
        <tspan>{star}</tspan>
      </text>
      {roleWidth > 20 && (
        <text className="node-role" x={width - PADDING} y={19} textAnchor="end">
          {clipLabel(node.condition === 'paused' ? 'paused' : node.role, roleWidth)}
        </text>
      )}
      {isDown || node.hidden ? (
        <text className="node-status" x={PADDING} y={FIRST_VALUE_Y}>
          {isDown ? `✗ ${node.condition}` : '?'}
        </text>
      ) : (
        drawValues(node, valueLines, inner)
      )}
      {side !== '' && <g data-side={node.side % 3}>{drawTag(side, width - 6, -1)}</g>}
      {footer !== '' && drawTag(clipLabel(footer, inner), width - 6, height + 1)}
    </g>
  );
}

/** Draws the most relevant keys, sorted so that they keep their lines. Keys are truncated first. */
function drawValues(node: StageNode, count: number, width: number): readonly ReactElement[] {
  return storedKeysOf(node)
    .slice(0, count)
    .sort()
    .map((key, i) => {
      const value = valueText(node, key);
      const separator = keyLabel(node, key).slice(key.length);
      const shortKey = clipLabel(key, Math.max(width / 4, width - labelWidth(`=${value}`)));
      return (
        <text key={key} x={PADDING} y={FIRST_VALUE_Y + i * LINE_HEIGHT}>
          <tspan className="node-key">{shortKey + separator}</tspan>
          {clipLabel(value, width - labelWidth(`${shortKey}=`))}
        </text>
      );
    });
}

const tagWidth = (text: string): number => labelWidth(text) * SMALL_TEXT + 6;

function drawTag(text: string, right: number, y: number): ReactElement {
  const x = right - tagWidth(text);
  return (
    <g className="node-tag">
      <rect x={x} y={y - 7} width={tagWidth(text)} height={14} rx={7} />
      <text x={x + tagWidth(text) / 2} y={y + 3.5} textAnchor="middle">
        {text}
      </text>
    </g>
  );
}
