import { Problem } from '../../core/problem.ts';
import type { MarkdownDocument } from '../markdown/document.ts';
import { type KeyBlock, SETTING } from '../markdown/slide-settings.ts';
import { FRONT_MATTER_KEYS } from '../parse/chapter.ts';
import { isMarkdownLesson } from '../parse/lesson.ts';
import { documentOf, findNamingComments } from '../parse/private-text.ts';
import type { Chapter } from '../types.ts';
import { findCutText, findNestedComments } from './surprises.ts';
import { findVisibleNotes } from './visible-notes.ts';

export interface ExportFindings {
  readonly refusals: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/**
 * A lesson is refused if an export may show private text, or lose public text. `stripped` is `text` without its private
 * text. Only a web page stores answers, and so needs their names to stay.
 */
export function checkForExport(chapter: Chapter, text: string, stripped: string, isPage: boolean): ExportFindings {
  const inComments = [...findNestedComments(chapter, text), ...findVisibleNotes(chapter, text, stripped)];
  if (!isMarkdownLesson(text, chapter.file)) return { refusals: inComments, warnings: [] };

  const document = documentOf(text);
  const report = (kind: KeyBlock['kind'], what: string, remedy: string): readonly Problem[] =>
    document.keyBlocks
      .filter((block) => block.kind === kind)
      .map(({ line }) => new Problem(what, remedy, { file: chapter.file, line, from: 0, to: 1 }));
  const toShow = 'put a blank line before the closing ---';
  return {
    refusals: [
      ...inComments,
      ...(isPage ? findNamingComments(chapter, document) : []),
      ...findCutText(chapter, document),
      ...findTitleSlide(chapter, document),
      ...report(
        'ambiguous',
        "these lines may be a slide's settings or its text, so `export` refuses the lesson",
        `to hide them, remove their # lines and blank lines; to show them, ${toShow}`,
      ),
    ],
    warnings: report(
      'text',
      "these lines look like a slide's settings, but readers see them",
      `to hide them, write only key: value lines, the first of them layout: default; if they are text, ${toShow}`,
    ),
  };
}

/** A deck that opens with `---` and `# Title` has a first slide that is valid front matter, but has no known key. */
function findTitleSlide({ file }: Chapter, { frontMatter }: MarkdownDocument): readonly Problem[] {
  const first = frontMatter.findIndex((line) => line.trim() !== '');
  const isKnown = (line: string): boolean => SETTING.test(line) || FRONT_MATTER_KEYS.includes(line.split(':')[0] ?? '');
  if (!/^ *#+\s+\S/.test(frontMatter[first] ?? '') || frontMatter.some((line) => isKnown(line.replace(/^# ?/, ''))))
    return [];
  const what =
    'this line may be a heading, but is hidden as a comment of the front matter, so `export` refuses the lesson';
  const remedy = 'to show it, remove the --- on line 1; to hide it, add a line layout: default below it';
  return [new Problem(what, remedy, { file, line: first + 2, from: 0, to: 1 })];
}
