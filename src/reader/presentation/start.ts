import { EMPTY_PROGRESS } from '../../book/progress.ts';
import type { Chapter } from '../../book/types.ts';
import type { InitialStateOptions } from '../controller/book-state.ts';
import { numberWorkshopScenes } from '../links/scene-numbers.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import { isBuiltInChapter } from '../reference/glossary.ts';
import { createReaderState } from '../state/reader-state.ts';
import { createPresentation, type PresentationPosition, type PresentationState } from './state.ts';
import { readerStateAtStep } from './step-reader-state.ts';

/** The initial state of a presentation. The `opened` action then starts its simulations. */
export function startPresentation(
  source: Chapter,
  position?: PresentationPosition,
): InitialStateOptions & { readonly presentation: PresentationState } {
  // A list of sources is normally left out, but a presentation needs at least one scene.
  const sections =
    contentSectionsOf(source).length > 0
      ? source.sections
      : source.sections.map((section) => ({ ...section, slug: 'start' }));
  const lesson = { ...source, sections, technical: source.layout !== 'levels' };
  // The glossary refers to the book's sections by their numbers.
  const [chapter = lesson] = isBuiltInChapter(source) ? [] : numberWorkshopScenes([lesson]);
  const presentation = createPresentation(chapter, position);
  const reading = readerStateAtStep(presentation, createReaderState(presentation.scenes));
  return {
    chapters: [chapter],
    chapter: 0,
    problems: [],
    notes: [],
    notice: undefined,
    progress: EMPTY_PROGRESS,
    reading,
    presentation,
  };
}
