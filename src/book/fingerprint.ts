import { sourceOf } from './parse/chapter.ts';
import type { Chapter } from './types.ts';

// Ties the data that the build prepares to the chapters that it was made from.

/** The file name, length and hash of each chapter. Undefined unless all of them have kept their source. */
export function fingerprintOf(chapters: readonly Chapter[]): string | undefined {
  const parts = chapters.map((chapter) => {
    const source = sourceOf(chapter);
    return source && `${chapter.file} ${source.length} ${hashText(source)}`;
  });
  return parts.includes(undefined) ? undefined : parts.join(', ');
}

/** FNV-1a over UTF-16 code units. `seedOf` is meant for short names, and would be slow here. */
function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
