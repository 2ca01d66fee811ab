import type { Block } from '../../view/block.ts';
import type { BookState } from '../controller/book-state.ts';
import { currentChapter } from '../controller/book-state.ts';
import { listSkills } from '../practice/skills.ts';
import { describeBookResult } from '../progress/overview.ts';

/** What follows the reader's results at the end of a chapter. A review ends without either. */
export interface ChapterEnd {
  /** The topic of a round on this chapter, if it teaches any skill. */
  readonly practiceTopic: string | undefined;
  /** The overall result, after the last chapter of a book. */
  readonly overview: readonly Block[];
}

export function chapterEndOf(state: BookState): ChapterEnd {
  const { chapters, chapter, reviewing } = state;
  const hasSkills = !reviewing && listSkills(chapters).some((skill) => skill.chapter === chapter);
  const isBookEnd = !reviewing && chapters.length > 1 && chapter === chapters.length - 1;
  return {
    practiceTopic: hasSkills ? String(currentChapter(state).number) : undefined,
    overview: isBookEnd ? describeBookResult(state) : [],
  };
}
