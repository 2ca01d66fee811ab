import { type EmbeddedBook, parseEmbeddedChapters } from '../../book/embedded-book.ts';
import type { Chapter } from '../../book/types.ts';
import { openSession } from '../../commands/index.ts';
import { DATA_NAMES, provideData } from '../../core/shipped-data.ts';
import { numberWorkshopScenes } from '../../reader/links/scene-numbers.ts';
import { loadSystems } from '../../systems/index.ts';
import { decompressElement, elementText } from './embedded-text.ts';

export interface PageData extends Omit<EmbeddedBook, 'sources' | 'data'> {
  readonly chapters: readonly Chapter[];
}

/** Also loads the systems and provides the shipped data. The hunt worker does without it. */
export async function readPageData(): Promise<PageData> {
  const [json] = await Promise.all([decompressElement('page-data'), loadSystems()]);
  const book: EmbeddedBook = JSON.parse(json);
  for (const name of DATA_NAMES) provideData(name, () => book.data[name]);
  return { ...book, chapters: numberWorkshopScenes(parseEmbeddedChapters(book, openSession)) };
}

/** The page's own code, from which a classic worker can be started through a blob URL. */
export const pageScriptText = (): string => elementText('page-script');

/** The `data:` URL of a picture. The static text holds each one, so it is not stored again. */
export function embeddedImage(source: string): string | undefined {
  return [...document.querySelectorAll<HTMLImageElement>('#static img')].find(
    ({ dataset }) => dataset['source'] === source,
  )?.src;
}
