import { type EmbeddedBook, parseEmbeddedChapters } from '../../book/embedded-book.ts';
import type { Chapter } from '../../book/types.ts';
import { DATA_NAMES, provideData } from '../../core/shipped-data.ts';
import { decompressElement, elementText } from './embedded-text.ts';

export interface PageData extends Omit<EmbeddedBook, 'sources' | 'data'> {
  readonly chapters: readonly Chapter[];
}

/** Also provides the shipped data. The hunt worker does without it. */
export async function readPageData(): Promise<PageData> {
  const book: EmbeddedBook = JSON.parse(await decompressElement('page-data'));
  for (const name of DATA_NAMES) provideData(name, () => book.data[name]);
  return { ...book, chapters: parseEmbeddedChapters(book) };
}

/** The page's own code, from which a classic worker can be started through a blob URL. */
export const pageScriptText = (): string => elementText('page-script');

/** The `data:` URL of a picture. The static text holds each one, so it is not stored again. */
export function embeddedImage(source: string): string | undefined {
  return [...document.querySelectorAll<HTMLImageElement>('#static img')].find(({ dataset }) => dataset['source'] === source)?.src;
}
