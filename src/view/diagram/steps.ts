import { partitionPoint } from '../../core/order.ts';
import type { TextStyle } from '../block.ts';

// Turns the events of a space-time diagram into steps, which are the lines that it draws. A fast message is one step.
// A slow one, or one whose receiver does something else meanwhile, is two, so that each lane keeps its order:
//
//     ├─WAL x=1──────▶│     whole
//     ├╌WAL x=2╌╌╌╌╌╌╌│     leave
//     │               ●     other
//     │╌╌╌╌╌╌╌WAL x=2▶│     arrive

export type LaneState = 'up' | 'down' | 'paused' | 'cut';

/** The vertical line of one client or node in a space-time diagram. */
export interface DiagramLane {
  readonly name: string;
  readonly kind: 'client' | 'node';
  readonly leads?: boolean;
}

/**
 * An event in a space-time diagram, which refers to lanes by index. A message is a `send` followed
 * by a `deliver` or `lost` with the same `id`, or by neither if it is still in flight. Heartbeats
 * and gossip are counted, not drawn.
 */
export type DiagramEvent =
  | {
      readonly kind: 'send';
      readonly atUs: number;
      readonly id: number;
      readonly from: number;
      readonly to: number;
      readonly label: string;
    }
  | { readonly kind: 'deliver'; readonly atUs: number; readonly id: number }
  /** A dropped message, labelled with the fault, such as `link cut (command 2)`. */
  | { readonly kind: 'lost'; readonly atUs: number; readonly id: number; readonly why: string }
  /**
   * Counts the periodic messages sent between two other events. The last was sent or ended at
   * `untilUs`.
   */
  | { readonly kind: 'periodic'; readonly atUs: number; readonly untilUs: number; readonly count: number }
  /** A local event, such as an invocation, a return, an election or a commit. */
  | {
      readonly kind: 'event';
      readonly atUs: number;
      readonly lane: number;
      readonly label: string;
      readonly style?: TextStyle;
      readonly sign?: string;
    }
  /** A change in a lane's state, such as a crash or pause. */
  | { readonly kind: 'state'; readonly atUs: number; readonly lane: number; readonly state: LaneState }
  /** A fault command, drawn across all lanes. */
  | { readonly kind: 'fault'; readonly atUs: number; readonly label: string };

export interface DiagramData {
  readonly lanes: readonly DiagramLane[];
  /** The events, in the order in which they happened. */
  readonly rows: readonly DiagramEvent[];
}

/** An idle period at least this long gets its own line in the diagram. */
const MIN_IDLE_US = 100_000;
/** A message that takes this long arrives on a line of its own, which gives the time. */
const MIN_SLOW_MESSAGE_US = 1000;

export type SendEvent = Extract<DiagramEvent, { kind: 'send' }>;

/** One line of a space-time diagram: a message, an event or an idle period. */
export type DiagramStep =
  /** A message whose send and delivery (or loss) are drawn on one line. */
  | { readonly kind: 'whole'; readonly atUs: number; readonly send: SendEvent; readonly lost?: string }
  /** The send of a message that is delivered on a later line or is still in flight. */
  | { readonly kind: 'leave'; readonly atUs: number; readonly send: SendEvent }
  | { readonly kind: 'arrive'; readonly atUs: number; readonly send: SendEvent }
  | {
      readonly kind: 'other';
      readonly atUs: number;
      readonly row: Extract<DiagramEvent, { kind: 'event' | 'state' | 'fault' }>;
    }
  /** An idle period that ends at `atUs`, with the number of periodic messages in it. */
  | { readonly kind: 'quiet'; readonly atUs: number; readonly fromUs: number; readonly periodic: number };

/**
 * Converts events to diagram lines. A message takes a single line, at its send time, only if it is
 * fast and its receiver had no event meanwhile; this preserves the order within each lane.
 * `undrawn` counts periodic messages outside idle periods.
 */
export function buildDiagramSteps(data: DiagramData): {
  readonly steps: readonly DiagramStep[];
  readonly undrawn: number;
} {
  const singleLine = findSingleLineMessages(data);
  const sends = new Map<number, SendEvent>();
  const losses = new Map<number, string>();
  for (const row of data.rows) {
    if (row.kind === 'send') sends.set(row.id, row);
    else if (row.kind === 'lost') losses.set(row.id, row.why);
  }

  const steps: DiagramStep[] = [];
  // The time of the latest step, and the number of periodic messages since then.
  let lastUs = data.rows[0]?.atUs ?? 0;
  let periodic = 0;
  let undrawn = 0;
  const advanceTo = (atUs: number): void => {
    if (atUs - lastUs >= MIN_IDLE_US) steps.push({ kind: 'quiet', atUs, fromUs: lastUs, periodic });
    else undrawn += periodic;
    periodic = 0;
    lastUs = atUs;
  };

  for (const row of data.rows) {
    if (row.kind === 'periodic') periodic += row.count;
    const step = stepOf(row, sends, losses, singleLine);
    if (step === undefined) continue;
    advanceTo(step.atUs);
    steps.push(step);
  }
  const last = data.rows.at(-1);
  advanceTo(last?.kind === 'periodic' ? last.untilUs : (last?.atUs ?? lastUs));
  return { steps, undrawn };
}

/** Undefined for an event without a line of its own. A loss is drawn on the line of its send. */
function stepOf(
  row: DiagramEvent,
  sends: ReadonlyMap<number, SendEvent>,
  losses: ReadonlyMap<number, string>,
  singleLine: ReadonlySet<number>,
): DiagramStep | undefined {
  if (row.kind === 'event' || row.kind === 'state' || row.kind === 'fault')
    return { kind: 'other', atUs: row.atUs, row };
  if (row.kind === 'periodic') return undefined;
  const send = sends.get(row.id);
  if (send === undefined || row.kind === 'lost') return undefined;
  if (row.kind === 'deliver') return singleLine.has(row.id) ? undefined : { kind: 'arrive', atUs: row.atUs, send };
  const lost = losses.get(row.id);
  if (lost !== undefined) return { kind: 'whole', atUs: row.atUs, send, lost };
  return { kind: singleLine.has(row.id) ? 'whole' : 'leave', atUs: row.atUs, send };
}

/** Returns the IDs of the messages whose send and delivery can share a line. Indexes refer to `data.rows`. */
function findSingleLineMessages(data: DiagramData): ReadonlySet<number> {
  const sends = new Map<number, { readonly index: number; readonly send: SendEvent }>();
  const fastDeliveryIndexes = new Map<number, number>();
  const indexesByLane: number[][] = data.lanes.map(() => []);
  data.rows.forEach((row, index) => {
    if (row.kind === 'send') {
      sends.set(row.id, { index, send: row });
      indexesByLane[row.from]?.push(index);
    } else if (row.kind === 'deliver') {
      const send = sends.get(row.id)?.send;
      if (send === undefined) return;
      if (row.atUs - send.atUs < MIN_SLOW_MESSAGE_US) fastDeliveryIndexes.set(row.id, index);
      indexesByLane[send.to]?.push(index);
    } else if (row.kind === 'event' || row.kind === 'state') {
      indexesByLane[row.lane]?.push(index);
    } else if (row.kind === 'fault') {
      // A fault counts on every lane, so that messages in flight visibly cross it.
      for (const indexes of indexesByLane) indexes.push(index);
    }
  });

  const singleLine = new Set<number>();
  // Deliveries already moved up to their send line, which no longer obstruct later messages.
  const movedUp = new Set<number>();
  for (const [id, { index, send }] of sends) {
    const deliveryIndex = fastDeliveryIndexes.get(id);
    if (deliveryIndex === undefined) continue;
    if (hasEventBetween(indexesByLane[send.to] ?? [], index, deliveryIndex, movedUp)) continue;
    singleLine.add(id);
    movedUp.add(deliveryIndex);
  }
  return singleLine;
}

/** True if one of a lane's ascending `indexes` lies strictly between `from` and `to`, and is not `ignored`. */
function hasEventBetween(indexes: readonly number[], from: number, to: number, ignored: ReadonlySet<number>): boolean {
  const first = partitionPoint(0, indexes.length, (i) => (indexes[i] as number) <= from);
  for (let i = first; i < indexes.length; i++) {
    const index = indexes[i] as number;
    if (index >= to) break;
    if (!ignored.has(index)) return true;
  }
  return false;
}
