import { boxAround, centreOf, cheapest } from './graph-geometry.ts';
import { boxOf, CARD_WIDTH, type FittedLayout, fitGraph, type GraphContent, READABLE_SCALE } from './graph-layout.ts';

// A layout of the web page's cluster diagram in which a node's place depends only on the frame and the network, so
// that `set x 1` adds a line to the cards but moves none. Each card gets a slot whose size does not depend on its
// text, and the text is scaled to fit that. Lengths are in pixels, before the whole picture is scaled.

export interface SteadyLayout extends FittedLayout {
  /** The factor for the text on the cards, in addition to `scale`. */
  readonly textScale: number;
}

/** Room for a title and three lines. */
const LOW_SLOT = 79;
/** The same for six lines. */
const HIGH_SLOT = 127;
/** Smaller text would be out of proportion to the rest of the picture. */
const MIN_TEXT_SCALE = 0.7;
/** In order of preference. */
const SLOT_SIZES = [
  { width: CARD_WIDTH.max, height: HIGH_SLOT },
  { width: CARD_WIDTH.max, height: LOW_SLOT },
  { width: CARD_WIDTH.roomy, height: LOW_SLOT },
];

/** True if some card is as high as the low slot. Such cards leave too little room for messages between them. */
export const fillsSlots = (cardHeights: ReadonlyMap<string, number>): boolean =>
  Math.max(...cardHeights.values()) >= LOW_SLOT;

/** The layout that follows the cards' text. */
export const fitToText = (content: GraphContent, width: number, height: number): SteadyLayout => ({
  ...fitGraph(content, width, height),
  textScale: 1,
});

/** Lays out the cards in slots. Falls back on `fitToText` only if the text would be too small there. */
export function fitSteadily(content: GraphContent, width: number, height: number): SteadyLayout {
  const layouts = SLOT_SIZES.map((size) => {
    const nodes = content.nodes.map((node) => ({ ...node, height: size.height }));
    return fitGraph({ ...content, nodes, cardWidth: size.width, awaitsClients: true }, width, height);
  });
  // The slots with which the picture is drawn largest.
  const slots = cheapest(layouts, ({ scale }) => -scale);

  const maxTextScaleFor = (textWidth: number): number =>
    Math.min(
      ...content.nodes.flatMap((node) => {
        const slot = boxOf(slots, node.name);
        return [slot.width / textWidth, slot.height / node.height];
      }),
    );
  const { cardWidth = 0 } = content;
  const minTextScale = Math.max(READABLE_SCALE / slots.scale, MIN_TEXT_SCALE);
  // Text that is longer than the widest card is cut off in any layout.
  if (maxTextScaleFor(Math.min(cardWidth, CARD_WIDTH.max)) < minTextScale) return fitToText(content, width, height);
  // In a picture that is scaled down, short text keeps its usual size.
  const usualTextScale = Math.max(1, 1 / slots.scale);
  const textScale = Math.max(minTextScale, Math.min(usualTextScale, maxTextScaleFor(cardWidth)));

  // Each card is centred in its slot, and is as high as the text of the highest card in its tier, or group of nodes.
  const boxes = new Map(slots.boxes);
  for (const { name, isLower } of content.nodes) {
    const tierHeights = content.nodes.filter((node) => node.isLower === isLower).map((node) => node.height);
    const slot = boxOf(slots, name);
    boxes.set(name, boxAround(centreOf(slot), slot.width, Math.max(...tierHeights) * textScale));
  }
  return { ...slots, boxes, textScale };
}
