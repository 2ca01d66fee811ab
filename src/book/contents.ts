import { pushAll } from '../core/arrays.ts';
import { compareCodeUnits } from '../core/order.ts';
import { Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import { wholeLineSpan } from './markdown/source-runs.ts';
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
    problems.push(describeDuplicate(chapter, text, duplicate));
  }
  return { chapters, problems };
}

function describeDuplicate({ file, slug, number }: Chapter, text: string, earlier: Chapter): Problem {
  const same = earlier.slug === slug ? `slug ${slug}` : `number ${number}`;
  const what = `${clipInput(earlier.file)} already has the ${same}`;
  const lines = text.split(/\r?\n/);
  const index = earlier.slug === slug ? lines.findIndex((line) => line.startsWith('slug:') && line.includes(slug)) : -1;
  if (index < 0) return new Problem(what, 'choose another', { from: 0, to: 1, line: 1, file });
  const remedy = 'change this line: each lesson stores its answers under a slug of its own';
  return new Problem(what, remedy, { ...wholeLineSpan(lines[index] ?? '', index + 1), file });
}
