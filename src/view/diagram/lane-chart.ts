import { formatCount } from '../../core/text.ts';
import { type TextStyle, toPlainText } from '../block.ts';
import type { FoldedDiagram } from './fold-repeats.ts';
import { condenseRows, type MessageArrow, type SequenceDiagram } from './sequence-diagram.ts';
import { createTimeFormatter, describeGap, formatPeriodicCount } from './step-labels.ts';
import type { DiagramStep, LaneState } from './steps.ts';

// Converts both kinds of message diagram to one form, which the web page draws as a graphic: the space-time diagram
// of `diagram`, and the sequence diagram of `diagram compact`. A chart has a vertical lane for each client and node,
// and its rows run down the page in time order. A row such as
//
//     { kind: 'arrow', from: [1], to: [2, 3], label: 'AppendEntries', delivery: 'lost', note: '' }
//
// refers to lanes by index, and `describeChart` reads it out as "a to b and c: AppendEntries, lost".

export interface LaneChart {
  readonly title: string;
  readonly lanes: readonly ChartLane[];
  readonly rows: readonly ChartRow[];
  readonly notes: readonly string[];
}

export interface ChartLane {
  readonly name: string;
  readonly kind: 'client' | 'node' | 'leader';
  /** The state at the top of the chart. */
  readonly state: LaneState;
}

export type ChartRow = ChartRowContent & { readonly time?: string };

type ChartRowContent =
  /** An arrow with an `arrivalRow` slopes down to the row with that index. */
  | (MessageArrow & { readonly arrivalRow?: number })
  /** The end of an arrow that starts in an earlier row. */
  | { readonly kind: 'arrival'; readonly lane: number; readonly label: string }
  /** A local event on each of the lanes in `at`. */
  | {
      readonly kind: 'mark';
      readonly at: readonly number[];
      readonly label: string;
      readonly style?: TextStyle | undefined;
    }
  | { readonly kind: 'state'; readonly lane: number; readonly state: LaneState }
  /** A row across all lanes. A gap stands for idle time, or for rows that are left out. */
  | { readonly kind: 'fault' | 'gap'; readonly label: string };

export function spaceTimeChart({ lanes, steps, states, earlier, undrawn }: FoldedDiagram): LaneChart {
  const formatTime = createTimeFormatter();
  const rows = steps.map((step): ChartRow => {
    if (step.kind === 'quiet' || step.kind === 'again') return { kind: 'gap', label: describeGap(step) };
    if (step.kind !== 'other') return { ...messageRow(step, steps), time: formatTime(step.atUs) };
    const { row } = step;
    if (row.kind === 'state') return row;
    const time = formatTime(step.atUs);
    return row.kind === 'fault'
      ? { ...row, time }
      : { kind: 'mark', at: [row.lane], label: row.label, style: row.style, time };
  });
  return {
    title: 'Space-time diagram',
    lanes: lanes.map(({ name, kind, leads }, i) => ({
      name,
      kind: leads === true ? 'leader' : kind,
      state: states[i] ?? 'up',
    })),
    rows,
    notes: [
      ...(earlier > 0 ? [`not drawn: ${formatCount(earlier, 'earlier event')}`] : []),
      ...(undrawn > 0 ? [`not drawn: ${formatPeriodicCount(undrawn)}`] : []),
    ],
  };
}

/** A message is either one `whole` step, or a `leave` and an `arrive`, of which `steps` may lack one. */
function messageRow(step: Extract<DiagramStep, { send: unknown }>, steps: FoldedDiagram['steps']): ChartRow {
  const { id, from, to, label } = step.send;
  const arrow: MessageArrow = { kind: 'arrow', from: [from], to: [to], label, delivery: 'delivered', note: '' };
  if (step.kind === 'whole') return step.lost === undefined ? arrow : { ...arrow, delivery: 'lost', note: step.lost };

  if (step.kind === 'arrive') {
    const isSendShown = steps.some((other) => other.kind === 'leave' && other.send.id === id);
    return isSendShown ? { kind: 'arrival', lane: to, label } : { ...arrow, note: 'sent earlier' };
  }

  const arrivalRow = steps.findIndex((other) => other.kind === 'arrive' && other.send.id === id);
  return arrivalRow < 0 ? { ...arrow, delivery: 'pending' } : { ...arrow, arrivalRow };
}

/** The middle of a longer sequence diagram is omitted. */
const MAX_SEQUENCE_ROWS = 24;

export function sequenceChart({ participants, rows, ending }: SequenceDiagram): LaneChart {
  const toLanes = (ids: readonly number[]): readonly number[] =>
    participants.flatMap(({ id }, lane) => (ids.includes(id) ? [lane] : []));
  const shown = condenseRows(rows).map(
    (row): ChartRow =>
      row.kind === 'mark' ? { ...row, at: toLanes(row.at) } : { ...row, from: toLanes(row.from), to: toLanes(row.to) },
  );
  if (shown.length > MAX_SEQUENCE_ROWS) {
    // The gap takes a row itself.
    const omitted = shown.length - MAX_SEQUENCE_ROWS + 1;
    shown.splice(MAX_SEQUENCE_ROWS / 2, omitted, { kind: 'gap', label: `${omitted} rows omitted` });
  }

  return {
    title: 'Sequence diagram',
    lanes: participants.map(({ name, role }, i) => {
      const usualKind = i === 0 ? 'client' : 'node';
      const isStopped = role === 'down' || role === 'paused';
      return { name, kind: role === 'leader' ? 'leader' : usualKind, state: isStopped ? role : 'up' };
    }),
    rows: shown,
    notes: ending === undefined ? [] : [toPlainText(ending)],
  };
}

const STATE_WORDS: Readonly<Record<LaneState, string>> = {
  up: 'up',
  down: 'down',
  paused: 'paused',
  cut: 'partitioned',
};
const DELIVERY_WORDS: Readonly<Record<MessageArrow['delivery'], string>> = {
  delivered: '',
  lost: 'lost',
  pending: 'in flight',
};

/** The text alternative of a chart: the initial state, then one entry per row. */
export function describeChart({ lanes, rows }: LaneChart): readonly string[] {
  const names = (indexes: readonly number[]): string => indexes.map((i) => lanes[i]?.name).join(' and ');
  const describe = (row: ChartRow): string => {
    switch (row.kind) {
      case 'arrow': {
        // The note may be the same word as the delivery, such as `lost`.
        const remarks = new Set([DELIVERY_WORDS[row.delivery], row.note]);
        return [`${names(row.from)} to ${names(row.to)}: ${row.label}`, ...remarks].filter(Boolean).join(', ');
      }
      case 'arrival':
        return `${names([row.lane])} receives ${row.label}`;
      case 'mark':
        return `${names(row.at)}: ${row.label}`;
      case 'state':
        return `${names([row.lane])} is ${STATE_WORDS[row.state]}`;
      default:
        return row.label;
    }
  };
  return [
    ...lanes.filter(({ kind }) => kind === 'leader').map(({ name }) => `${name} is leader`),
    ...lanes.filter(({ state }) => state !== 'up').map(({ name, state }) => `${name} is ${STATE_WORDS[state]}`),
    ...rows.map((row) => [row.time, describe(row)].filter(Boolean).join(', ')),
  ];
}
