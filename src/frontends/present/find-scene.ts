import { parseTitle } from '../../book/markdown/fragment.ts';
import type { Chapter } from '../../book/types.ts';
import { Problem } from '../../core/problem.ts';
import { didYouMean } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import type { PresentationPosition } from '../../reader/presentation/state.ts';
import { contentSectionsOf } from '../../reader/reference/back-matter.ts';

/** Finds a scene by its number in the header, or else by slug, title or section number (`1.3`). */
export function findScene(chapter: Chapter, query: string): PresentationPosition | Problem {
  const sections = contentSectionsOf(chapter);
  const wanted = query.trim().toLowerCase();
  const scene = /^\d+$/.test(wanted)
    ? Number(wanted) - 1
    : sections.findIndex(({ slug, title, numberedTitle, number, outlineNumber = number }) =>
        [slug, title.toLowerCase(), numberedTitle?.toLowerCase(), outlineNumber].some(
          (name) => name === wanted || name === parseTitle(wanted),
        ),
      );
  if (sections[scene] !== undefined) return { scene, step: 0 };
  const slugs = sections.map(({ slug }) => slug);
  const suggestion = didYouMean(wanted, slugs);
  const choices = `give a number from 1 to ${sections.length}, or a name: ${clipInput(slugs.join(', '), 300)}`;
  return new Problem(
    `there is no scene "${clipInput(query)}"`,
    suggestion === undefined ? choices : `did you mean ${suggestion}?`,
  );
}
