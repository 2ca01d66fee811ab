import { groupBy } from '../../core/arrays.ts';
import { Problem, type SourceSpan } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { questionsOf } from '../exercises/questions.ts';
import { slugify } from '../parse/fields.ts';
import { givesOwnSlug } from '../parse/lesson.ts';
import { formerNamesOf, lessonNameOf, renamesOf } from '../renames.ts';
import type { Chapter } from '../types.ts';

// Advice on valid lessons whose readers' answers could go astray after an edit or a copy. Answers are stored under the
// lesson's slug and the question's name. An author who changes a name keeps them with `renamed: { old: new }` in the
// front matter, where a lesson is written as `SLUG/TITLE` (see renames.ts).

export const adviseOnLaterEdits = (chapter: Chapter, lines: readonly string[]): readonly Problem[] => [
  ...findSharedSlug(chapter, lines),
  ...checkRenames(chapter),
  ...findNamesakes(chapter),
];

/**
 * An unnamed guess is named after its question. Two with the same question get `guess-why` and `guess-why-2`, in file
 * order.
 */
function findNamesakes(chapter: Chapter): readonly Problem[] {
  const guesses = chapter.sections
    .flatMap(({ blocks }) => blocks)
    .flatMap((block) =>
      block.kind === 'run' && block.hasGeneratedName && block.prediction
        ? [{ ...block.prediction, name: block.name }]
        : [],
    );
  const stemOf = ({ ask }: { readonly ask: string }): string => slugify(`guess ${ask}`);
  const alike = [...groupBy(guesses, stemOf).values()].filter((group) => group.length > 1);
  return alike
    .flat()
    .map(
      ({ name, at }) =>
        new Problem(
          'only its position tells this guess from another, so moving or editing one would mix up their stored answers',
          `add name=${name} to its cap block, which keeps the answers given so far`,
          { ...at, file: chapter.file },
        ),
    );
}

/** Without `slug:` or a usable file name, a lesson gets a slug such as `file-1`, which another lesson may get too. */
function findSharedSlug(chapter: Chapter, lines: readonly string[]): readonly Problem[] {
  const { file, slug } = chapter;
  const isFallback =
    !givesOwnSlug(file) && /^file-\d+$/.test(slug) && !lines.some((line) => line.trim() === `slug: ${slug}`);
  if (!isFallback || questionsOf(chapter).size === 0) return [];
  return [
    new Problem(
      'this file name is long or not ASCII, so it gives no slug of its own, and the lesson can share answers with another',
      `add slug: to the front matter; if the lesson is already in use, also add renamed: { ${JSON.stringify(lessonNameOf(chapter))}: ${JSON.stringify(lessonNameOf({ ...chapter, slug: 'NEW-SLUG' }))} }`,
      { file, line: 1, from: 0, to: 1 },
    ),
  ];
}

/** Reports the entries of `renamed:` that have no effect. */
function checkRenames(chapter: Chapter): readonly Problem[] {
  const { renamed, file } = chapter;
  if (renamed === undefined) return [];
  const advise = (what: string, remedy: string, at: SourceSpan): Problem => new Problem(what, remedy, { ...at, file });
  const example = 'write renamed: { old-name: new-name }';
  if (renamed.kind !== 'map')
    return [advise('renamed: is ignored, because it does not map old names to new ones', example, renamed.at)];

  const questions = questionsOf(chapter);
  const lesson = lessonNameOf(chapter);
  const formerLessons = formerNamesOf(chapter, lesson);
  const formerQuestions = [...questions.keys()].flatMap((name) => formerNamesOf(chapter, name));
  const renames = renamesOf(chapter);
  return renamed.entries.flatMap(({ key }) => {
    const to = renames.find(({ from }) => from === key)?.to;
    if (to === undefined)
      return advise('this entry of renamed: is ignored, because it has no single new name', example, key.at);
    if (questions.has(key.text) || key.text === lesson)
      return advise(
        `this entry of renamed: is ignored, because ${clipInput(key.text, 80)} is still in use`,
        'remove the entry, or swap its two names',
        key.at,
      );

    const isLesson = key.text.includes('/');
    if ((isLesson ? formerLessons : formerQuestions).includes(key.text)) return [];
    // The entry leads to this lesson, but its old name has no slash.
    if (formerLessons.includes(key.text))
      return advise(
        'this entry of renamed: is ignored, because the old name of a lesson needs its slug',
        'write it as "SLUG/TITLE"',
        key.at,
      );
    const names = isLesson
      ? `this lesson is ${JSON.stringify(lesson)}`
      : `its questions are ${[...questions.keys()].join(', ') || 'none'}`;
    return advise(
      `this entry of renamed: leads nowhere, because nothing here is named ${clipInput(to.text, 80)}`,
      `correct it, or remove it from a copy; ${names}`,
      to.at,
    );
  });
}
