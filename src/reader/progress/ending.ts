import type { Bookmark } from '../../book/progress.ts';
import { deepEqual } from '../../core/copy.ts';
import { idOfItem } from '../review/items.ts';
import { isInteractivePart, isRepeat, type PagePart, type Scene } from '../state/page-parts.ts';
import { anchorBookmark, findBlock, isUnnamedId, partIds, relocateBookmark } from './anchors.ts';

// A chapter's ending is its repeated questions, each after a lead-in, and then the closing page. Answers
// change which questions are due, and a repeat has no name, so a bookmark in an ending lists them.
//
// The ending follows the last section's own parts: [...own, lead-in, repeat, lead-in, repeat, score]. A bookmark's
// `open` counts the revealed parts, and its `anchor` names the last revealed example or exercise (see anchors.ts).

const listRepeats = (parts: readonly PagePart[]): readonly string[] =>
  parts.filter(isInteractivePart).flatMap(({ repeats }) => (repeats === undefined ? [] : [idOfItem(repeats)]));

function partsBeforeEnding(parts: readonly PagePart[]): readonly PagePart[] {
  const firstRepeat = parts.findIndex(isRepeat);
  // The ending begins one part earlier, with the lead-in.
  if (firstRepeat >= 0) return parts.slice(0, firstRepeat - 1);
  return parts.at(-1)?.kind === 'score' ? parts.slice(0, -1) : parts;
}

/** Adds the ending's questions to a bookmark that is in it. */
export function withRepeats(at: Bookmark, parts: readonly PagePart[]): Bookmark {
  const isInEnding = (at.open ?? 0) > partsBeforeEnding(parts).length;
  return isInEnding && at.anchor !== undefined ? { ...at, anchor: { ...at.anchor, repeats: listRepeats(parts) } } : at;
}

/**
 * Like `relocateBookmark`, but also handles a bookmark in an ending whose questions are unknown or have changed.
 * Its input may belong to another question, so the ending restarts, unless the reader had reached the closing page.
 * `hasMisses` says whether the reader has ever missed a question, without which an ending has no repeats.
 */
export function relocateWithEnding(at: Bookmark, scenes: readonly Scene[], hasMisses: boolean): Bookmark {
  const { chapter, section, anchor, open = 0 } = at;
  const relocated = relocateBookmark(at, scenes);
  const parts = scenes.find(({ slug }) => slug === section)?.parts;
  if (anchor === undefined || parts === undefined) return relocated;
  const ownParts = partsBeforeEnding(parts);
  // The section's own parts, and the closing page.
  const withoutRepeats = parts.toSpliced(ownParts.length, parts.length - ownParts.length - 1);

  // The anchor is not a repeat. That includes an ending that had no questions, which is anchored at the section's
  // last block.
  if (!isUnnamedId(anchor.block) || findBlock(ownParts, anchor.block) !== undefined)
    return relocated.section === section ? withRepeats(relocated, withoutRepeats) : relocated;

  // The ending still asks the same questions. `relocateBookmark` drops an anchor that it cannot find.
  if (relocated.anchor !== undefined && deepEqual(anchor.repeats, listRepeats(parts))) return relocated;

  // The anchor was either a repeat, or an unnamed example that an edit has removed. Releases up to 1.2.0 store no
  // list, so there the position has to tell.
  const isPastSection = hasMisses && parts.length > ownParts.length && open > ownParts.length;
  const wasAtRepeat = isPastSection || (anchor.repeats ?? []).length > 0;
  if (!wasAtRepeat) return { chapter, section, open: 0 };

  // A reader who had gone past the anchored question reopens at the closing page. Any other reopens at the first
  // question, with its lead-in (`withText`).
  const shown = anchor.after > 0 ? withoutRepeats : parts;
  const firstRepeat = shown.findIndex(isRepeat);
  const start = firstRepeat < 0 ? { open: shown.length } : { open: firstRepeat + 1, withText: true };
  return withRepeats(anchorBookmark({ chapter, section, ...start }, partIds(shown)), shown);
}
