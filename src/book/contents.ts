import { pushAll } from '../core/arrays.ts';
import { compareCodeUnits } from '../core/order.ts';
import { Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import { parseChapter } from './parse/chapter.ts';
import type { Chapter, ChapterParseResult } from './types.ts';

/** A chapter's file name and the number taken from it. */
export interface ChapterFile {
  readonly file: string;
  readonly number: number;
}

const CHAPTER_FILE_NAME = /^(\d{1,4})-[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]*\.md$/iu;

/** Selects the files named `NN-name.md`, sorted by number and then by name. */
export function listChapters(names: readonly string[]): readonly ChapterFile[] {
  const listed = names.flatMap((file) => {
    const number = CHAPTER_FILE_NAME.exec(file)?.[1];
    return number === undefined ? [] : [{ file, number: Number(number) }];
  });
  return listed.sort((a, b) => a.number - b.number || compareCodeUnits(a.file, b.file));
}

export interface Book {
  readonly chapters: readonly Chapter[];
  readonly problems: readonly Problem[];
}

/**
 * Parses the chapters in order and rejects duplicate numbers and slugs. Two chapters with one slug
 * would share saved progress.
 */
export function parseBook(
  files: readonly { readonly file: string; readonly text: string }[],
  parse: (text: string, file: string) => ChapterParseResult = parseChapter,
): Book {
  const chapters: Chapter[] = [];
  const problems: Problem[] = [];
  for (const { file, text } of files) {
    const parsed = parse(text, file);
    pushAll(problems, parsed.problems);
    const { chapter } = parsed;
    if (chapter === undefined) continue;
    const duplicate = chapters.find(({ slug, number }) => slug === chapter.slug || number === chapter.number);
    if (duplicate === undefined) {
      chapters.push(chapter);
      continue;
    }
    const same = duplicate.slug === chapter.slug ? `slug ${chapter.slug}` : `number ${chapter.number}`;
    problems.push(
      new Problem(`${clipInput(duplicate.file)} already has the ${same}`, 'choose another', {
        from: 0,
        to: 1,
        line: 1,
        file,
      }),
    );
  }
  return { chapters, problems };
}
