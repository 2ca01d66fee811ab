import type { PartOf, TimeAxis } from '../../../book/exercises/view.ts';
import type { Line } from '../../../view/block.ts';
import { styled } from '../../../view/block.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import { CHOICE_MARK } from './choice.ts';
import type { RowRenderer } from './renderer.ts';

/**
 * Renders a time axis per row. Node names mark when each node stored the write, and `ok` marks the
 * acknowledgement. Until the reader answers, digits mark its possible positions.
 */
export function renderTimeAxes({ legend, axes }: PartOf<'time-axes'>, draw: RowRenderer): readonly string[] {
  const labelWidth = Math.max(0, ...axes.map(({ label }) => label.length)) + 2;
  const axisWidth = Math.max(12, draw.width - labelWidth - 14);
  const rows = axes.flatMap((axis) => {
    const { label, isActive, answer } = axis;
    const line: Line = [
      styled(`  ${label.padEnd(labelWidth)}`, isActive ? 'accent' : 'strong'),
      ...renderAxis(axis, axisWidth),
    ];
    if (answer === undefined) return [draw.line(line)];
    return [
      draw.line([...line, ` ${formatRoundedTime(answer.ackUs)}`]),
      ...draw.indent(4, (inner) => inner.markdown(answer.feedback.markdown)),
    ];
  });
  return [...draw.wrap([styled(`  ${legend}`, 'dim')]), '', ...rows];
}

/** Places node names in proportion to time, shifting them to avoid overlap. */
function renderAxis({ marks = [], spanUs, isActive, marked, answer }: TimeAxis, axisWidth: number): Line {
  const bar: Line[number][] = [];
  let column = 0;
  for (const [i, { node, atUs }] of marks.entries()) {
    const key = i === marked ? `${CHOICE_MARK}${i + 1}` : isActive ? `─${i + 1}` : '';
    const acknowledgement = i + 1 === answer?.marksBeforeAck ? ' ok' : '';
    const sign = answer === undefined ? key : acknowledgement;
    // Leave space for the previous node's name and digit.
    const minColumn = column + (i === 0 ? 1 : 3);
    const at = Math.max(
      minColumn,
      Math.min(axisWidth - (marks.length - i) * 4, Math.round((atUs / spanUs) * (axisWidth - 4))),
    );
    bar.push(
      styled('─'.repeat(Math.max(0, at - column)), 'dim'),
      styled(node, 'node'),
      styled(sign, answer === undefined ? 'accent' : 'ok'),
    );
    column = at + node.length + sign.length;
  }
  bar.push(styled('─'.repeat(Math.max(0, axisWidth - column)), 'dim'));
  return bar;
}
