// biome-ignore-all lint/suspicious/noArrayIndexKey: the listed elements have no state
import type { ReactElement, ReactNode } from 'react';
import { type ChartLane, type ChartRow, describeChart, type LaneChart } from '../../../view/diagram/lane-chart.ts';
import type { MessageArrow } from '../../../view/diagram/sequence-diagram.ts';
import { type Drawing, FigureFrame } from './figure-frame.tsx';
import { HEADER_HEIGHT, type LaneLayout, layOutLanes, type PlacedRow } from './lane-layout.ts';
import { clipLabel, LINE_HEIGHT, nameWidth } from './text-fit.ts';

/**
 * A space-time or sequence diagram: one lane per process, with time running down. lane-layout.ts describes the kinds
 * of row and places them. The numbers here are paddings and shape sizes in pixels.
 */
export function LaneFigure({ chart }: { readonly chart: LaneChart }): ReactElement {
  const title = `${chart.title} of ${chart.lanes.map(({ name }) => name).join(', ')}`;
  return <FigureFrame title={title} description={describeChart(chart)} draw={(width) => drawChart(chart, width)} />;
}

function drawChart(chart: LaneChart, available: number): Drawing {
  const layout = layOutLanes(chart, available);
  // Labels come last, so that no arrow covers them.
  const content = (
    <>
      {chart.lanes.map((lane, i) => drawLane(lane, i, layout))}
      {layout.rows.map((placed, i) => (
        <g key={i} data-tone={toneOf(placed.row)}>
          {drawShapes(placed, layout)}
        </g>
      ))}
      {layout.rows.map((placed, i) => (
        <g key={i} data-tone={toneOf(placed.row)}>
          {drawLabels(placed, layout)}
        </g>
      ))}
    </>
  );
  const heading = { height: HEADER_HEIGHT + 1, content: chart.lanes.map((lane, i) => drawLaneName(lane, i, layout)) };
  return { width: layout.width, height: layout.height, heading, content, notes: chart.notes };
}

/** The name of the row's colour in figures.css, or undefined for the default. */
function toneOf(row: ChartRow): string | undefined {
  if (row.kind === 'mark') return row.style ?? 'accent';
  if (row.kind === 'gap') return 'dim';
  return row.kind === 'fault' || (row.kind === 'arrow' && row.delivery === 'lost') ? 'fail' : undefined;
}

function drawLaneName({ name, kind }: ChartLane, index: number, { laneX, laneWidth }: LaneLayout): ReactElement {
  // A leader's name is clipped further, to leave room for its star.
  const label = kind === 'leader' ? `${clipLabel(name, laneWidth - 24)} ★` : clipLabel(name, laneWidth - 10);
  const width = Math.min(laneWidth - 3, nameWidth(label) + 26);
  return (
    <g key={index} className="lane" data-kind={kind} transform={`translate(${laneX(index)} 0)`}>
      <title>{name}</title>
      <rect x={-width / 2} y={1} width={width} height={HEADER_HEIGHT - 1} rx={kind === 'client' ? 13 : 6} />
      <text className="figure-name" y={18} textAnchor="middle">
        {label}
      </text>
    </g>
  );
}

/** A lane's vertical line, in one segment for each period between changes of its state. */
function drawLane({ state }: ChartLane, index: number, { rows, height, laneX }: LaneLayout): ReactElement {
  const changes = rows.flatMap(({ row, y }) =>
    row.kind === 'state' && row.lane === index ? [{ y, state: row.state }] : [],
  );
  const periods = [{ y: HEADER_HEIGHT, state }, ...changes];
  return (
    <g key={index} className="lane" transform={`translate(${laneX(index)} 0)`}>
      {periods.map((period, i) => (
        <path key={i} data-state={period.state} d={`M0 ${period.y}V${periods[i + 1]?.y ?? height}`} />
      ))}
      {(state === 'down' || state === 'paused') && (
        <text className="figure-muted figure-halo" y={HEADER_HEIGHT + 14} textAnchor="middle">
          {state}
        </text>
      )}
    </g>
  );
}

function drawShapes({ row, y, lines }: PlacedRow, { rows, laneX, left, width }: LaneLayout): ReactNode {
  switch (row.kind) {
    case 'arrow': {
      // An arrow slopes down if its message arrives in a later row.
      const drop = row.arrivalRow === undefined ? 0 : (rows[row.arrivalRow]?.y ?? y) - y;
      return row.from.flatMap((from) =>
        row.to.map((to) => (
          <g key={`${from} ${to}`} transform={`translate(${laneX(from)} ${y})`}>
            {drawArrow(laneX(to) - laneX(from), drop, row.delivery)}
          </g>
        )),
      );
    }
    case 'mark':
      return row.at.map((lane) => <circle key={lane} className="figure-fill" cx={laneX(lane)} cy={y} r={4} />);
    case 'fault':
    case 'gap':
      return (
        <rect
          className={`lane-${row.kind}`}
          x={left + 5}
          y={y - 10}
          width={width - left - 5}
          height={lines.length * LINE_HEIGHT + 6}
          rx={5}
        />
      );
    default:
      return null;
  }
}

/** Draws an arrow from the origin. A message that was not delivered stops short of its receiver. */
function drawArrow(dx: number, dy: number, delivery: MessageArrow['delivery']): ReactElement {
  // The arrow is drawn along the x axis, and then turned towards its receiver.
  const length = Math.max(10, Math.hypot(dx, dy) - (delivery === 'delivered' ? 1 : 14));
  return (
    <g className="lane-arrow" data-delivery={delivery} transform={`rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})`}>
      <circle className="figure-fill" r={2.2} />
      <path
        className={delivery === 'delivered' ? 'figure-stroke' : 'figure-stroke figure-dashed'}
        d={`M0 0H${length - 6}`}
      />
      {delivery === 'lost' ? (
        <path className="figure-stroke" d={`M${length - 4} -4l8 8m0 -8l-8 8`} />
      ) : (
        <path className="figure-fill" d={`M${length} 0l-8 -3.5v7z`} />
      )}
    </g>
  );
}

function drawLabels({ row, lines, x, y, labelY, anchor }: PlacedRow, { left }: LaneLayout): ReactElement {
  // A centred label is on a band. Any other crosses the lanes, and needs a halo to stay legible.
  const className = anchor === 'middle' ? 'figure-fill' : 'figure-fill figure-halo';
  return (
    <>
      {Boolean(row.time) && (
        <text className="figure-muted" x={left} y={y + 4} textAnchor="end">
          {row.time}
        </text>
      )}
      {lines.map((line, i) => (
        <text key={i} className={className} x={x} y={labelY + i * LINE_HEIGHT} textAnchor={anchor}>
          {line}
        </text>
      ))}
    </>
  );
}
