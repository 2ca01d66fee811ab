import type { PlayMessage } from '../view-model.ts';
import {
  type Box,
  boxAround,
  centreOf,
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
  /** A broadcast is usually labelled once. A label is left out if it would cover other text. */
  readonly label: Box | undefined;
}

const LABEL_HEIGHT = 18;
/** A request and its reply pass each other at twice this distance. */
const LANE_OFFSET = 5;
/** Two messages that are alike are both labelled in a picture of this width. */
const WIDTH_FOR_REPEATS = 480;
const LABEL_POSITIONS = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
const LABEL_SHIFTS = [0, ...Array.from({ length: 12 }, (_, i) => [13 + 7 * i, -13 - 7 * i]).flat()];
/** The search moves no further from a path once it has this many free places. */
const ENOUGH_PLACES = 40;
/** The space for the name of a side or tier. */
const HEADING = { width: 128, height: 18 };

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
  const arrivals = messages.map(({ to, lostAt }, i) =>
    to === name && lostAt === undefined ? (rounds[i] ?? 0) + 1 : 0,
  );
  return Math.max(0, ...arrivals) / (Math.max(0, ...rounds) + 1);
}

export function planFlights(
  layout: GraphLayout,
  links: readonly GraphLink[],
  messages: readonly PlayMessage[],
  widthOf: (label: string) => number,
  linkLabels: readonly Box[] = [],
): readonly Flight[] {
  const rounds = causalRounds(messages);
  const roundCount = Math.max(...rounds) + 1;
  const routed = messages.map((message) => ({ message, path: pathOf(layout, links, message, messages) }));
  const taken = [
    ...textBoxesOf(layout),
    ...linkLabels,
    ...routed.map(({ path }) => boxAround(pointAt(path, 1), 18, 18)),
  ];
  return routed.map(({ message, path }, i) => {
    const round = rounds[i] ?? 0;
    const alike = messages.filter((other, j) => other.label === message.label && rounds[j] === round);
    const isLabelled =
      alike.length <= (layout.width < WIDTH_FOR_REPEATS ? 1 : 2) ||
      message === (alike.find(({ lostAt }) => lostAt === undefined) ?? alike[0]);
    const label = isLabelled
      ? placeLabel(layout, path, Math.min(layout.width, widthOf(message.label)), taken)
      : undefined;
    if (label !== undefined) taken.push(label);
    return { message, path, start: round / roundCount, end: (round + 1) / roundCount, label };
  });
}

/** The cards, with the footers on their lower edges, and the names of the sides and tiers. */
function textBoxesOf({ boxes, regions, tierTops }: GraphLayout): readonly Box[] {
  const cards = [...boxes.values()];
  return [
    ...cards.map((card) => ({ ...card, height: card.height + 8 })),
    ...(regions.length > 1 ? regions : []).map(({ x, y }) => ({ x, y: y + 2, ...HEADING })),
    ...tierTops.map((top) => ({ x: Math.min(...cards.map(({ x }) => x)), y: top - HEADING.height, ...HEADING })),
  ];
}

function pathOf(
  layout: GraphLayout,
  links: readonly GraphLink[],
  { from, to, lostAt }: PlayMessage,
  all: readonly PlayMessage[],
): Path {
  const route = routeBetween(layout, from, to);
  const offset = all.some((other) => other.from === to && other.to === from) ? LANE_OFFSET : 0;
  const path = samplePath((t) => {
    const [[x, y], [dx, dy]] = [pointAt(route, t), directionAt(route, t)];
    return [x - dy * offset, y + dx * offset];
  });
  const positions = Array.from({ length: 201 }, (_, i) => i / 200);
  const crossings = positions.filter((t) =>
    layout.dividers.some((divider) => distanceToBox(pointAt(path, t), divider) < 4),
  );
  if (lostAt !== 'link') {
    // A message that arrives from another side was already past the divider when the partition began.
    const start = crossings.at(-1);
    return start === undefined ? path : samplePath((t) => pointAt(path, start + t * (1 - start)));
  }
  const handle = links.find(({ ends }) => ends.includes(from) && ends.includes(to))?.handle ?? pointAt(route, 0.5);
  return shortenPath(path, crossings[0] ?? cheapest(positions, (t) => distance(pointAt(route, t), handle)));
}

/** The free place that is nearest to the middle of a path, and hides little of it. */
function placeLabel(layout: GraphLayout, path: Path, width: number, taken: readonly Box[]): Box | undefined {
  const inFrame = ([x, y]: Point): Box =>
    boxAround(
      [
        Math.min(Math.max(x, width / 2), layout.width - width / 2),
        Math.min(Math.max(y, LABEL_HEIGHT / 2), layout.height - LABEL_HEIGHT / 2),
      ],
      width,
      LABEL_HEIGHT,
    );
  const anchors = LABEL_POSITIONS.map((t) => pointAt(path, t));
  const free: Box[] = [];
  for (const dy of LABEL_SHIFTS) {
    if (free.length >= ENOUGH_PLACES && dy > 0) break;
    for (const [x, y] of anchors)
      for (const side of [0, 0.5, -0.5, 1, -1]) {
        const box = inFrame([x + side * (width / 2 + 8), y + dy]);
        if (taken.every((other) => overlapArea(box, other) === 0)) free.push(box);
      }
  }
  const costOf = (box: Box): number => {
    const gaps = path.map((point) => distanceToBox(point, box));
    return (
      4 * Math.min(...gaps) +
      2 * gaps.filter((gap) => gap === 0).length +
      distance(centreOf(box), pointAt(path, 0.5)) / 2
    );
  };
  return free.length === 0 ? undefined : cheapest(free, costOf);
}
