import type { BackgroundPart } from '../state/page-parts.ts';
import { type ReaderState, showBackground, shownParts } from '../state/reader-state.ts';
import type { BookState } from './book-state.ts';

export function commandToOpen({ scenes, scene }: ReaderState, part: BackgroundPart): string {
  const passages = scenes[scene]?.parts.filter(({ kind }) => kind === 'background') ?? [];
  return passages.length > 1 ? `open ${passages.indexOf(part) + 1}` : 'open';
}

/** Handles `open`. Without a number, it opens the latest passage that is still closed. */
export function openBackground(state: BookState, argument: string): BookState {
  const { reading, panel } = state;
  const passages = shownParts(reading).filter((part) => part.kind === 'background');
  if (passages.length === 0) return { ...state, notice: 'There is no optional background on this page so far.' };
  const latest = passages.findLast((passage) => !reading.openBackgrounds.has(passage)) ?? passages.at(-1);
  const part = argument === '' ? latest : passages[Number(argument) - 1];
  if (part !== undefined) return { ...state, reading: showBackground(reading, part), panel: { ...panel, open: false } };
  return {
    ...state,
    notice: passages.length === 1 ? 'Type open on its own.' : `Type open and a number from 1 to ${passages.length}.`,
  };
}
