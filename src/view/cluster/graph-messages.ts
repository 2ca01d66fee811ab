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
  pointAt,
  samplePath,
  shortenPath,
} from './graph-geometry.ts';
import type { GraphLayout } from './graph-layout.ts';
import { type GraphLink, routeBetween } from './graph-links.ts';

// Plans how the messages of one step of `play` fly across the web page's cluster diagram: their paths, their order and
// the places of their labels. They fly in rounds of equal length. If a sends to b and c, and b replies, then the first
// two messages make up round 0, and the reply round 1. Lengths are in pixels, and `t` runs from 0 to 1 along a path.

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
/** The candidate places of a label: along its path, above or below that, and sideways, where 1 is just clear of it. */
const LABEL_POSITIONS = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
const VERTICAL_SHIFTS = [0, ...Array.from({ length: 12 }, (_, i) => [13 + 7 * i, -13 - 7 * i]).flat()];
const SIDEWAYS_SHIFTS = [0, 0.5, -0.5, 1, -1];
/** The gap between a label and the point of the path that it is beside. */
const LABEL_GAP = 8;
/** The search moves no further from a path once it has this many free places. */
const ENOUGH_PLACES = 40;
const LABEL_COST = { perPixelFromPath: 4, perHiddenPoint: 2, perPixelFromMiddle: 0.5 };
/** Labels keep clear of the name of a side or tier, of the footer below a card, and of the tip of an arrow. */
const HEADING = { width: 128, height: 18 };
const FOOTER_HEIGHT = 8;
const TIP_SIZE = 18;
/** The values of `t` at which a path is searched for a divider or a handle, and how near a divider must be. */
const FINE_POSITIONS = Array.from({ length: 201 }, (_, i) => i / 200);
const DIVIDER_REACH = 4;

/** The round of each message. A message leaves once every earlier message to its sender has arrived. */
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

/** `widthOf` measures a label. `linkLabels` are the labels of slow links, which those of messages must not cover. */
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
  const tips = routed.map(({ path }) => boxAround(pointAt(path, 1), TIP_SIZE, TIP_SIZE));
  const taken = [...textBoxesOf(layout), ...linkLabels, ...tips];
  const maxRepeats = layout.width < WIDTH_FOR_REPEATS ? 1 : 2;

  return routed.map(({ message, path }, i) => {
    const round = rounds[i] ?? 0;
    // Of many messages that are alike, only one is labelled, preferably one that arrives.
    const alike = messages.filter((other, j) => other.label === message.label && rounds[j] === round);
    const representative = alike.find(({ lostAt }) => lostAt === undefined) ?? alike[0];
    const isLabelled = alike.length <= maxRepeats || message === representative;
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
    ...cards.map((card) => ({ ...card, height: card.height + FOOTER_HEIGHT })),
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
  const hasOncoming = all.some((other) => other.from === to && other.to === from);
  const path = shiftSideways(route, hasOncoming ? LANE_OFFSET : 0);
  const crossings = FINE_POSITIONS.filter((t) =>
    layout.dividers.some((divider) => distanceToBox(pointAt(path, t), divider) < DIVIDER_REACH),
  );

  if (lostAt === 'link') {
    // The message stops at the first divider of a partition, or else at the handle of its link.
    const handle = links.find(({ ends }) => ends.includes(from) && ends.includes(to))?.handle ?? pointAt(route, 0.5);
    return shortenPath(path, crossings[0] ?? cheapest(FINE_POSITIONS, (t) => distance(pointAt(route, t), handle)));
  }

  // A message that arrives from another side was already past the divider when the partition began.
  const start = crossings.at(-1);
  return start === undefined ? path : samplePath((t) => pointAt(path, start + t * (1 - start)));
}

const shiftSideways = (path: Path, offset: number): Path =>
  samplePath((t) => {
    const [[x, y], [dx, dy]] = [pointAt(path, t), directionAt(path, t)];
    return [x - dy * offset, y + dx * offset];
  });

/** The free place that is nearest to the middle of a path, and hides little of it. */
function placeLabel(layout: GraphLayout, path: Path, width: number, taken: readonly Box[]): Box | undefined {
  const costOf = (box: Box): number => {
    const distances = path.map((point) => distanceToBox(point, box));
    const hiddenPoints = distances.filter((each) => each === 0).length;
    return (
      LABEL_COST.perPixelFromPath * Math.min(...distances) +
      LABEL_COST.perHiddenPoint * hiddenPoints +
      LABEL_COST.perPixelFromMiddle * distance(centreOf(box), pointAt(path, 0.5))
    );
  };
  const free = findFreePlaces(layout, path, width, taken);
  return free.length === 0 ? undefined : cheapest(free, costOf);
}

/** The candidate places that overlap nothing, once they have been moved into the picture. */
function findFreePlaces(layout: GraphLayout, path: Path, width: number, taken: readonly Box[]): readonly Box[] {
  const keepInside = (centre: number, size: number, limit: number): number =>
    Math.min(Math.max(centre, size / 2), limit - size / 2);
  const anchors = LABEL_POSITIONS.map((t) => pointAt(path, t));
  const free: Box[] = [];
  for (const dy of VERTICAL_SHIFTS) {
    // The shifts come in pairs, down and up. The search never stops within a pair.
    if (free.length >= ENOUGH_PLACES && dy > 0) break;
    for (const [x, y] of anchors)
      for (const side of SIDEWAYS_SHIFTS) {
        const centreX = keepInside(x + side * (width / 2 + LABEL_GAP), width, layout.width);
        const centreY = keepInside(y + dy, LABEL_HEIGHT, layout.height);
        const box = boxAround([centreX, centreY], width, LABEL_HEIGHT);
        if (taken.every((other) => overlapArea(box, other) === 0)) free.push(box);
      }
  }
  return free;
}
