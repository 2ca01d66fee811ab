import type { PlayMessage } from '../view-model.ts';
import {
  type Box,
  boxAround,
  cheapest,
  directionAt,
  distance,
  distanceToBox,
  overlapArea,
  type Path,
  type Point,
  pointAt,
  samplePath,
  shortenPath,
} from './graph-geometry.ts';
import type { GraphLayout } from './graph-layout.ts';
import { type GraphLink, routeBetween } from './graph-links.ts';

// The paths, order and labels of the messages of one step of `play`.

export interface Flight {
  readonly message: PlayMessage;
  /** It ends at the receiver, or at the fault that stopped the message. */
  readonly path: Path;
  /** When the message leaves and arrives, as shares of the time that all messages take. */
  readonly start: number;
  readonly end: number;
  /** Where the label rests afterwards. A broadcast is usually labelled once. */
  readonly label: Box | undefined;
}

const LABEL_HEIGHT = 18;
/** A request and its reply pass each other at twice this distance. */
const LANE_OFFSET = 5;
/** Two messages that are alike are both labelled in a picture of this width. */
const WIDTH_FOR_REPEATS = 480;
const LABEL_POSITIONS = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
const LABEL_SHIFTS = [0, 13, -13, 26, -26, 39, -39, 52, -52, 65, -65];

/** A message leaves once every earlier message to its sender has arrived. */
export function causalRounds(messages: readonly PlayMessage[]): readonly number[] {
  const readyIn = new Map<string, number>();
  return messages.map(({ from, to, lostAt }) => {
    const round = readyIn.get(from) ?? 0;
    if (lostAt === undefined) readyIn.set(to, Math.max(readyIn.get(to) ?? 0, round + 1));
    return round;
  });
}

/** When the last message reaches a node, as a share of the time that all messages take. */
export function arrivalOf(messages: readonly PlayMessage[], name: string): number {
  const rounds = causalRounds(messages);
  const arrivals = messages.map(({ to, lostAt }, i) => (to === name && lostAt === undefined ? (rounds[i] ?? 0) + 1 : 0));
  return Math.max(0, ...arrivals) / (Math.max(0, ...rounds) + 1);
}

export function planFlights(
  layout: GraphLayout,
  links: readonly GraphLink[],
  messages: readonly PlayMessage[],
  widthOf: (label: string) => number,
): readonly Flight[] {
  const rounds = causalRounds(messages);
  const roundCount = Math.max(...rounds) + 1;
  const routed = messages.map((message) => ({ message, path: pathOf(layout, links, message, messages) }));
  // Labels keep clear of the cards, the ends of the arrows and each other.
  const taken = [...layout.boxes.values(), ...routed.map(({ path }) => boxAround(pointAt(path, 1), 20, 20))];
  return routed.map(({ message, path }, i) => {
    const round = rounds[i] ?? 0;
    const alike = messages.filter((other, j) => other.label === message.label && rounds[j] === round);
    const isLabelled =
      alike.length <= (layout.width < WIDTH_FOR_REPEATS ? 1 : 2) ||
      message === (alike.find(({ lostAt }) => lostAt === undefined) ?? alike[0]);
    const label = isLabelled ? placeLabel(layout, path, widthOf(message.label), taken) : undefined;
    if (label !== undefined) taken.push(label, label);
    return { message, path, start: round / roundCount, end: (round + 1) / roundCount, label };
  });
}

function pathOf(layout: GraphLayout, links: readonly GraphLink[], { from, to, lostAt }: PlayMessage, all: readonly PlayMessage[]): Path {
  const route = routeBetween(layout, from, to);
  const offset = all.some((other) => other.from === to && other.to === from) ? LANE_OFFSET : 0;
  const path = samplePath((t) => {
    const [[x, y], [dx, dy]] = [pointAt(route, t), directionAt(route, t)];
    return [x - dy * offset, y + dx * offset];
  });
  if (lostAt !== 'link') return path;
  const positions = Array.from({ length: 101 }, (_, i) => i / 100);
  const atDivider = (t: number): number => Math.min(...layout.dividers.map((divider) => distanceToBox(pointAt(path, t), divider)));
  const handle = links.find(({ ends }) => ends.includes(from) && ends.includes(to))?.handle ?? pointAt(route, 0.5);
  return shortenPath(path, positions.find((t) => atDivider(t) < 4) ?? cheapest(positions, (t) => distance(pointAt(route, t), handle)));
}

function placeLabel(layout: GraphLayout, path: Path, width: number, taken: readonly Box[]): Box {
  const inFrame = ([x, y]: Point): Box =>
    boxAround(
      [
        Math.min(Math.max(x, width / 2), layout.width - width / 2),
        Math.min(Math.max(y, LABEL_HEIGHT / 2), layout.height - LABEL_HEIGHT / 2),
      ],
      width,
      LABEL_HEIGHT,
    );
  const candidates = LABEL_POSITIONS.flatMap((t) => {
    const [x, y] = pointAt(path, t);
    return [0, width / 2 + 8, -width / 2 - 8].flatMap((dx) =>
      LABEL_SHIFTS.map((dy) => ({ box: inFrame([x + dx, y + dy]), cost: 2 * Math.abs(dy) + (dx === 0 ? 0 : 20) })),
    );
  });
  return cheapest(candidates, ({ box, cost }) => taken.reduce((total, other) => total + overlapArea(box, other), cost)).box;
}
