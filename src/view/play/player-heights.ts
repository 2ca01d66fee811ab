import type { LaneDiagram } from './lane-diagram.ts';

// Divides the height of the player's picture. From top to bottom, the player has:
//
//   the title and the caption, each followed by a blank row if there is room
//   the nodes' boxes
//   the messages
//   the faults and the logs

const BOX_BORDER_HEIGHT = 2;
/** One row of text in the boxes, and one of messages. */
const MIN_CONTENT_HEIGHT = 2;

/** When rows are scarce, the messages get this many, and then the boxes get theirs. */
const ESSENTIAL_MESSAGE_HEIGHT = 2;
const ESSENTIAL_TEXT_HEIGHT = 3;
/** The boxes grow further only once the messages have the rows that they need, within these bounds. */
const MIN_RESERVED_MESSAGE_HEIGHT = 3;
const MAX_RESERVED_MESSAGE_HEIGHT = 6;

const MIN_HEIGHT_FOR_CAPTION_GAP = 10;
const MIN_SPARE_HEIGHT_FOR_BOTH_GAPS = 6;

/** The logs take at most this share of the picture, and leave this many rows for the rest. */
const MAX_LOG_SHARE = 0.4;
const MIN_HEIGHT_ABOVE_LOGS = 8;

export interface DiagramHeights {
  /** The blank rows below the title and below the caption. */
  readonly titleGap: number;
  readonly captionGap: number;
  /** The rows inside each box. */
  readonly text: number;
  /** The most rows that the messages may take. */
  readonly messages: number;
  /** True if the arrows of some step need more rows than that, so that they are merged. */
  readonly mergesArrows: boolean;
}

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));

export const maxLogHeight = (pictureHeight: number): number =>
  Math.min(Math.floor(pictureHeight * MAX_LOG_SHARE), pictureHeight - MIN_HEIGHT_ABOVE_LOGS);

/** The parts and the boxes' borders add up to `height`, unless that is too low for any diagram. */
export function divideHeight(diagram: LaneDiagram, height: number): DiagramHeights {
  const separateArrowsHeight = diagram.maxMessageHeight(false);
  const mergedArrowsHeight = diagram.maxMessageHeight(true);

  const spareHeight = height - BOX_BORDER_HEIGHT - diagram.textHeight - separateArrowsHeight;
  const hasBothGaps = spareHeight >= MIN_SPARE_HEIGHT_FOR_BOTH_GAPS;
  const titleGap = hasBothGaps ? 1 : 0;
  const captionGap = hasBothGaps || height >= MIN_HEIGHT_FOR_CAPTION_GAP ? 1 : 0;

  const content = Math.max(MIN_CONTENT_HEIGHT, height - titleGap - captionGap - BOX_BORDER_HEIGHT);
  const essentialText = clamp(content - ESSENTIAL_MESSAGE_HEIGHT, 1, ESSENTIAL_TEXT_HEIGHT);
  const reservedForMessages = clamp(mergedArrowsHeight, MIN_RESERVED_MESSAGE_HEIGHT, MAX_RESERVED_MESSAGE_HEIGHT);
  const roomForText = Math.max(essentialText, content - reservedForMessages);

  const text = Math.min(diagram.textHeight, roomForText);
  const messages = content - text;
  return { titleGap, captionGap, text, messages, mergesArrows: separateArrowsHeight > messages };
}
