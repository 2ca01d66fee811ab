import type { Bookmark } from '../../book/progress.ts';
import { deepEqual } from '../../core/copy.ts';
import { idOfItem } from '../review/items.ts';
import { isInteractivePart, isRepeat, type PagePart, type Scene } from '../state/page-parts.ts';
import { anchorBookmark, findBlock, isUnnamedId, partIds, relocateBookmark } from './anchors.ts';

// A chapter's ending is its repeated questions, each after a lead-in, and then the closing page. Answers
// change which questions are due, and a repeat has no name, so a bookmark in an ending lists them.

const listRepeats = (parts: readonly PagePart[]): readonly string[] =>
  parts.filter(isInteractivePart).flatMap(({ repeats }) => (repeats === undefined ? [] : [idOfItem(repeats)]));

function partsBeforeEnding(parts: readonly PagePart[]): readonly PagePart[] {
  const firstRepeat = parts.findIndex(isRepeat);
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
 */
export function relocateWithEnding(at: Bookmark, scenes: readonly Scene[], hasMisses: boolean): Bookmark {
  const { chapter, section, anchor, open = 0 } = at;
  const relocated = relocateBookmark(at, scenes);
  const parts = scenes.find(({ slug }) => slug === section)?.parts;
  if (anchor === undefined || parts === undefined) return relocated;
  const ownParts = partsBeforeEnding(parts);
  const withoutRepeats = parts.toSpliced(ownParts.length, parts.length - ownParts.length - 1);

  // An ending that had no questions is anchored at the section's last block.
  if (!isUnnamedId(anchor.block) || findBlock(ownParts, anchor.block) !== undefined)
    return relocated.section === section ? withRepeats(relocated, withoutRepeats) : relocated;

  if (relocated.anchor !== undefined && deepEqual(anchor.repeats, listRepeats(parts))) return relocated;
  // Releases up to 1.2.0 store no list.
  const isPastSection = hasMisses && parts.length > ownParts.length && open > ownParts.length;
  const wasAtRepeat = isPastSection || (anchor.repeats ?? []).length > 0;
  if (!wasAtRepeat) return { chapter, section, open: 0 };

  const shown = anchor.after > 0 ? withoutRepeats : parts;
  const firstRepeat = shown.findIndex(isRepeat);
  const start = firstRepeat < 0 ? { open: shown.length } : { open: firstRepeat + 1, withText: true };
  return withRepeats(anchorBookmark({ chapter, section, ...start }, partIds(shown)), shown);
}
