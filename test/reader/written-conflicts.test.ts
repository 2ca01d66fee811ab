import { expect, it } from 'vitest';
import {
  EMPTY_EXERCISE_PROGRESS,
  EMPTY_PROGRESS,
  exerciseProgress,
  recordExerciseProgress,
} from '../../src/book/progress.ts';
import { EMPTY_WRITTEN_PROGRESS, withWrittenAnswer } from '../../src/book/written-progress.ts';
import { describeImport, formatExport, importProgress } from '../../src/reader/progress/transfer.ts';
import { parse, WEEK_1 } from '../harness/edited-lesson.ts';

const chapter = parse(WEEK_1);
const bookOf = (lesson) => ({ title: lesson.title, chapters: [lesson] });

/** The progress of a reader who has submitted these words one after another. */
function wrote(words: string) {
  const written = words.split(' ').reduce((so, text) => withWrittenAnswer(so, text, []), EMPTY_WRITTEN_PROGRESS);
  return recordExerciseProgress(EMPTY_PROGRESS, chapter.slug, 'why', { ...EMPTY_EXERCISE_PROGRESS, written });
}

function importInto(local, other, book = bookOf(chapter)) {
  const file = formatExport(other, book);
  const merged = importProgress(local, file, book, 'writer');
  const texts = exerciseProgress(merged, chapter.slug, 'why').written.answers.map(({ text }) => text);
  return { merged, texts, message: describeImport('f.json', file, { local, merged }, book) };
}

it.each(['heron otter', 'ant bee heron otter'])('keeps and quotes a local answer that "%s" displaces', (words) => {
  const { texts, message } = importInto(wrote('walrus'), wrote(words));
  expect(texts).toEqual(['otter', 'heron', 'walrus']);
  expect(message).toMatch(/another answer to "Reason" in "Essay". It replaces yours.*\nwalrus$/);
});

it.each(['heron otter', 'ant bee heron otter'])('quotes an imported answer that loses to "%s"', (words) => {
  const { texts, message } = importInto(wrote(words), wrote('walrus'));
  expect(texts[0]).toBe('otter');
  expect(message).toMatch(/Yours stays.*\nwalrus$/);
});

it('names a question once if its section has the same title', () => {
  const book = bookOf(parse(WEEK_1.replace('## Essay', '## Reason')));
  expect(importInto(wrote('walrus'), wrote('heron otter'), book).message).toContain('answer to "Reason". It replaces');
});

it("takes one's own later file, and nothing from an earlier one", () => {
  expect(importInto(wrote('a'), wrote('a b c'))).toMatchObject({
    texts: ['c', 'b', 'a'],
    message: 'Added the results in f.json.',
  });
  expect(importInto(wrote('a'), wrote('a b c d e')).texts[0]).toBe('e');
  for (const local of [wrote('a b'), wrote('a b c d e')]) expect(importInto(local, wrote('a')).merged).toBe(local);
});

it('settles when two readers import crosswise', () => {
  let sides = [wrote('walrus'), wrote('ant bee heron otter')];
  for (let round = 0; round < 2; round++)
    sides = [importInto(...sides), importInto(...sides.toReversed())].map(({ merged }) => merged);
  for (const [local, other] of [sides, sides.toReversed()])
    expect(importInto(local, other)).toMatchObject({
      texts: ['otter', 'heron', 'walrus'],
      message: 'f.json has no new results.',
    });
});
