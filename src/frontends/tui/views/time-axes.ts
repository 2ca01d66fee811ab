import type { PartOf, TimeAxis } from '../../../book/exercises/view.ts';
import type { Line } from '../../../view/block.ts';
import { styled } from '../../../view/block.ts';
import { formatRoundedTime } from '../../../view/rounded-time.ts';
import { CHOICE_MARK } from './choice.ts';
import type { RowRenderer } from './renderer.ts';

const MIN_AXIS_WIDTH = 12;
/** The columns of a row that are kept for its indentation and for the time of the acknowledgement. */
const ROOM_BESIDE_AXIS = 14;
/** The columns that are kept for each node's name and the sign after it. */
const MARK_WIDTH = 4;

/**
 * Renders a time axis per row. Node names mark when each node stored the write, and `ok` marks the
 * acknowledgement. Until the reader answers, digits mark its possible positions:
 *
 *   ─a─1───b─2──────c─3──     the axis that is being asked about
 *   ─a─────b ok─────c────     answered: the write was acknowledged once b had stored it
 */
export function renderTimeAxes({ legend, axes }: PartOf<'time-axes'>, draw: RowRenderer): readonly string[] {
  const labelWidth = Math.max(0, ...axes.map(({ label }) => label.length)) + 2;
  const axisWidth = Math.max(MIN_AXIS_WIDTH, draw.width - labelWidth - ROOM_BESIDE_AXIS);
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
    // `marked` is the position that the line at the prompt would choose.
    const key = i === marked ? `${CHOICE_MARK}${i + 1}` : isActive ? `─${i + 1}` : '';
    const acknowledgement = i + 1 === answer?.marksBeforeAck ? ' ok' : '';
    const sign = answer === undefined ? key : acknowledgement;
    // Leave space for the previous node's name and digit.
    const minColumn = column + (i === 0 ? 1 : 3);
    const maxColumn = axisWidth - (marks.length - i) * MARK_WIDTH;
    const columnForTime = Math.round((atUs / spanUs) * (axisWidth - MARK_WIDTH));
    const at = Math.max(minColumn, Math.min(maxColumn, columnForTime));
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
