import { type Line, type StyledSpan, styled, toPlainText } from '../block.ts';
import { joinLines, lineWidth } from '../line-layout.ts';
import { describeConflict, logsDiffer, withWholeEntries } from './log-grid.ts';
import { layOutLogGrids } from './log-grid-lines.ts';
import { drawBoxes } from './stage-boxes.ts';
import { drawBrackets } from './stage-brackets.ts';
import {
  describeClients,
  describeLeadersAndOutages,
  describeNetwork,
  describeValues,
  layOutCaption,
} from './stage-caption.ts';
import { widthOf } from './stage-layout.ts';
import type { StageModel } from './stage-model.ts';
import { MAX_KEYS_IN_BOX } from './stage-node.ts';
import { type Picture, type PictureOptions, textOf } from './stage-picture.ts';

export type { PictureOptions };

// Chooses how to draw the cluster in the space that a terminal has: as boxes, in brackets, or only in words. Each form
// gives a `Picture`, which consists of lines and of notes on what those had no room for. The notes go into a caption
// below the lines. In 30 columns and two rows, the values no longer fit into the brackets:
//
//     [a★]  [b] majority ╳ [c]
//          x=2 on a b · …
//
// Each attempt is asked to show the `keyCount` most relevant keys. `hasAllValues` tells whether its lines have those
// keys' values in full, and `hasAllNotes` whether its caption has every note in full.

/** A picture with its notes laid out. */
export interface Drawing extends Pick<Picture, 'lines' | 'hasAllValues'> {
  readonly hasAllNotes: boolean;
}

type DrawPicture = (model: StageModel, options: PictureOptions) => Picture | undefined;

/** A drawing uses at most `width` columns and `height` lines, and is centred in `maxWidth` columns. */
interface Space {
  readonly width: number;
  readonly height: number;
  readonly maxWidth: number;
}

/** A caption takes the first of these heights that holds all notes. */
const CAPTION_HEIGHTS = [1, 2, 3];
/** Notes beside a line follow it after this gap, and need this much room. */
const NOTES_GAP = '   ';
const MIN_NOTES_WIDTH = 4;

/**
 * Draws the large picture, centred in `maxWidth`. It is wider than `width` only if a value or note needs that.
 * If some node lacks a log entry or has another, the logs follow in the lines that are left.
 */
export function drawStage(stage: StageModel, width: number, height: number, maxWidth: number = width): readonly Line[] {
  if (width < 1 || height < 1) return [];
  // The model shortens long log entries, but this picture shows them whole.
  const model = { ...stage, logs: stage.logs && withWholeEntries(stage.logs) };
  const draw = (drawPicture: DrawPicture, columns: number, keyCount: number): Drawing | undefined =>
    drawWithCaption(model, drawPicture, keyCount, { width: columns, height, maxWidth });

  // In order of preference: boxes, wider boxes, brackets and wider brackets.
  const widths = [...new Set([width, maxWidth])];
  const forms = [drawBoxes, drawWithoutBoxes].flatMap((drawPicture) =>
    widths.map((columns) => (keyCount: number) => draw(drawPicture, columns, keyCount)),
  );
  const chosen = chooseDrawing(forms, Math.min(MAX_KEYS_IN_BOX, model.keys.length));
  // If no form shows even one key in full, boxes or else brackets at the full width show what they can.
  const drawing = chosen ?? draw(drawBoxes, maxWidth, 1) ?? draw(drawWithoutBoxes, maxWidth, 1);
  const lines = drawing?.lines ?? [];
  if (!logsDiffer(model.logs)) return lines;

  // The logs may use the caption's blank lines too. They are laid out like those of a play with a single step.
  const nonBlank = lines.filter((line) => toPlainText(line).trim() !== '');
  const drawLogsOfStep = layOutLogGrids([model.logs], width, height - nonBlank.length);
  const logs = drawLogsOfStep(0);
  return logs.length === 0 ? lines : [...nonBlank, ...centre(logs, maxWidth)];
}

/**
 * Chooses among the ways to draw the cluster, which are listed in order of preference. Content comes before
 * form: it takes the first of those that show every note and the most keys in full, so more room never shows
 * less. If none has room for the notes, the keys alone decide. Undefined if none shows even one key in full.
 */
export function chooseDrawing(
  forms: readonly ((keyCount: number) => Drawing | undefined)[],
  maxKeys: number,
): Drawing | undefined {
  let withCutNotes: Drawing | undefined;
  for (let keyCount = Math.max(1, maxKeys); keyCount > 0; keyCount--) {
    for (const draw of forms) {
      const drawing = draw(keyCount);
      if (drawing?.hasAllValues !== true) continue;
      if (drawing.hasAllNotes) return drawing;
      withCutNotes ??= drawing;
    }
  }
  return withCutNotes;
}

/** Draws the cluster in brackets, or else only in words. */
export function drawWithoutBoxes(model: StageModel, options: PictureOptions): Picture {
  const picture = drawBrackets(model, options);
  if (picture !== undefined) return picture;
  const size = styled(`${model.nodes.length} nodes`, 'dim');
  const notes = [...describeNetwork(model), ...describeLeadersAndOutages(model), ...describeValues(model), size];
  return { lines: [], notes, hasAllValues: false };
}

/** Reserves one line for the caption. It reserves more only if all notes then fit, and all values still do. */
function drawWithCaption(
  model: StageModel,
  drawPicture: DrawPicture,
  keyCount: number,
  space: Space,
): Drawing | undefined {
  let first: Drawing | undefined;
  for (const captionHeight of CAPTION_HEIGHTS) {
    const height = Math.max(1, space.height - captionHeight);
    const picture = drawPicture(model, { width: space.width, height, keyCount });
    const drawing = picture && addCaption(model, picture, space);
    first ??= drawing;
    // A higher caption would leave the values even less room.
    if (drawing?.hasAllValues !== true) break;
    if (drawing.hasAllNotes) return drawing;
  }
  return first;
}

/** The caption has the picture's own notes, between those on clients and those on the faults that it does not show. */
function addCaption(model: StageModel, picture: Picture, { width, height, maxWidth }: Space): Drawing {
  const { lines, hasAllValues } = picture;
  const drawnText = textOf(lines);
  const undrawnSkews = model.nodes.filter(({ skew }) => skew !== '' && !drawnText.includes(skew));
  const clocks = undrawnSkews.map(({ name, skew }) => `clock of ${name} ${skew}`);
  const faults = [...describeConflict(model.logs), ...model.faults, ...clocks].map((text) => styled(text, 'fault'));
  const notes = [...describeClients(model), ...picture.notes, ...faults];
  const toDrawing = (all: readonly Line[]): Drawing => ({
    lines: all,
    hasAllValues,
    hasAllNotes: containsNotes(all, notes),
  });

  // `drawWithCaption` reserves a line unless the space has only one. In that case, the notes go beside the picture.
  const freeHeight = height - lines.length;
  if (freeHeight === 0) return toDrawing([withNotes(lines[0] ?? [], notes, width)]);

  const holdsNotes = (rows: number): boolean => containsNotes(layOutCaption(notes, width, rows), notes);
  const captionHeight = CAPTION_HEIGHTS.find((rows) => rows <= freeHeight && holdsNotes(rows)) ?? freeHeight;
  const caption = layOutCaption(notes, width, captionHeight);
  return toDrawing([...centre(lines, maxWidth), ...caption.flatMap((line) => centre([line], maxWidth))]);
}

/** Spans are compared by identity. A note that was shortened is a new span, so it does not count. */
export const containsNotes = (lines: readonly Line[], notes: readonly StyledSpan[]): boolean =>
  notes.every((note) => lines.some((line) => line.includes(note)));

const centre = (lines: readonly Line[], width: number): readonly Line[] =>
  lines.map((line) => [' '.repeat(Math.max(0, Math.floor((width - widthOf(lines)) / 2))), ...line]);

/** Puts as many notes as fit to the right of a line. */
export function withNotes(line: Line, notes: readonly StyledSpan[], width: number): Line {
  const room = line.length === 0 ? width : width - lineWidth(line) - NOTES_GAP.length;
  if (notes.length === 0 || room < MIN_NOTES_WIDTH) return line;
  return joinLines([line, layOutCaption(notes, room, 1).flat()], NOTES_GAP);
}
