import { statementsOf } from '../../book/command-lines.ts';
import type { Bookmark, ChoiceId, ExerciseProgress } from '../../book/progress.ts';
import type { AnswerChoice } from '../../book/types.ts';
import { isInteractivePart, type PagePart, type Scene } from '../state/page-parts.ts';

// Saved progress refers to blocks and choices by content instead of position, so that it survives
// edits to a chapter.

const UNNAMED_PREFIX = '> ';
/** Stored in bookmarks, so it must not change. Only runs and timelines can be unnamed. */
const UNNAMED_TIMELINE_ID = 'clocks';

/**
 * One id per part: its name, or the first line of an unnamed run. Text and pictures get an empty
 * id. So does optional background, but its runs are counted, so moving one there renames no other.
 */
export function partIds(parts: readonly PagePart[]): readonly string[] {
  const counts = new Map<string, number>();
  return parts.map(function idOf(part: PagePart): string {
    if (part.kind === 'background') part.parts.forEach(idOf);
    if (!isInteractivePart(part)) return '';
    const id = part.name ?? `${UNNAMED_PREFIX}${part.kind === 'run' ? part.lines[0]?.source : UNNAMED_TIMELINE_ID}`;
    const count = (counts.get(id) ?? 0) + 1;
    counts.set(id, count);
    return count === 1 ? id : `${id} #${count}`;
  });
}

/**
 * Adds ids to a bookmark that has only positions. `ids` describes the section as it was when the
 * bookmark was made.
 */
export function anchorBookmark(bookmark: Bookmark, ids: readonly string[]): Bookmark {
  const { open = 0, copy } = bookmark;
  const last = ids.slice(0, open).findLastIndex((id) => id !== '');
  const anchor = { block: ids[last] ?? '', after: open - last - 1 };
  return { ...bookmark, anchor, ...(copy === undefined ? {} : { copy: { ...copy, block: ids[copy.part] ?? '' } }) };
}

/**
 * Recomputes a bookmark's positions for the current text. If its block is gone, or has moved to a
 * later section, it points to the start of its section, so that no text is skipped.
 */
export function relocateBookmark(bookmark: Bookmark, scenes: readonly Scene[]): Bookmark {
  const { chapter, section, anchor, copy } = bookmark;
  if (anchor === undefined) return bookmark;
  const { block, after } = anchor;
  const sameSection = scenes.filter(({ slug }) => slug === section);
  const reachable = sameSection[0] === undefined ? scenes : scenes.slice(0, scenes.indexOf(sameSection[0]));
  const candidates = block.startsWith(UNNAMED_PREFIX) ? sameSection : [...sameSection, ...reachable];
  const scene = block === '' ? sameSection[0] : candidates.find(({ parts }) => partIds(parts).includes(block));
  if (scene === undefined) return { chapter, section, open: 0 };
  const ids = partIds(scene.parts);
  const indexOf = (id = ''): number => (id === '' ? -1 : ids.indexOf(id));
  const first = indexOf(block) + 1;
  let open = first;
  while (open < first + after && ids[open] === '') open++;
  return {
    ...bookmark,
    section: scene.slug,
    open,
    ...(copy === undefined ? {} : { copy: { ...copy, part: indexOf(copy.block) } }),
  };
}

export const choiceId = ({ text, expects }: AnswerChoice): ChoiceId => ({
  text,
  expect: statementsOf(expects)
    .map((statement) => statement.text.replace(/^expect\s+/, ''))
    .join('; '),
});

/** The current index of a recorded answer, or undefined if the question no longer offers it. */
export function recordedChoice(
  choices: readonly AnswerChoice[],
  { choice, answer }: ExerciseProgress,
): number | undefined {
  if (answer === undefined) return choice !== undefined && choice < choices.length ? choice : undefined;
  const byText = choices.findIndex(({ text }) => text === answer.text);
  const index = byText >= 0 ? byText : choices.findIndex((candidate) => choiceId(candidate).expect === answer.expect);
  return index < 0 ? undefined : index;
}
