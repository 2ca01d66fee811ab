import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  EMPTY_EXERCISE_PROGRESS,
  EMPTY_PROGRESS,
  exerciseProgress,
  mergeSession,
  parseProgress,
  recordExerciseProgress,
  serializeProgress,
} from '../../src/book/progress.ts';
import {
  EMPTY_WRITTEN_PROGRESS,
  isCovered,
  latestAnswer,
  togglePoint,
  withWrittenAnswer,
} from '../../src/book/written-progress.ts';
import { describeImport, formatExport, importProgress } from '../../src/reader/progress/transfer.ts';
import { parse, WEEK_1 } from '../harness/edited-lesson.ts';

const chapter = parse(WEEK_1);
const bookOf = (lesson) => ({ title: lesson.title, chapters: [lesson] });

/** The progress of a reader who has submitted these words one after another. */
function wrote(words: string) {
  const written = words.split(' ').reduce((so, text) => withWrittenAnswer(so, text, []), EMPTY_WRITTEN_PROGRESS);
  return recordExerciseProgress(EMPTY_PROGRESS, chapter.slug, 'why', { ...EMPTY_EXERCISE_PROGRESS, written });
}

const POINTS = ['p', 'q', 'r'];
const writtenIn = (progress) => exerciseProgress(progress, chapter.slug, 'why').written ?? EMPTY_WRITTEN_PROGRESS;
const textsIn = (progress) => writtenIn(progress).answers.map(({ text }) => text);
const ticksIn = (progress) => POINTS.filter((point) => isCovered(writtenIn(progress), point));
const record = (progress, written) =>
  recordExerciseProgress(progress, chapter.slug, 'why', { ...EMPTY_EXERCISE_PROGRESS, written });
const submit = (progress, text: string) => record(progress, withWrittenAnswer(writtenIn(progress), text, []));
const tick = (progress, point: string) => record(progress, togglePoint(writtenIn(progress), point));

function importInto(local, other, book = bookOf(chapter)) {
  const file = formatExport(other, book);
  const merged = importProgress(local, file, book, 'writer');
  return { merged, texts: textsIn(merged), message: describeImport('f.json', file, { local, merged }, book) };
}

it.each(['heron otter', 'ant bee heron otter'])('keeps and quotes a local answer that "%s" displaces', (words) => {
  const { texts, message } = importInto(wrote('walrus'), wrote(words));
  expect(texts).toEqual(['otter', 'walrus', 'heron']);
  expect(message).toMatch(/another answer to "Reason" in "Essay". It replaces yours.*\nwalrus$/);
});

it.each(['heron otter', 'ant bee heron otter'])('quotes an imported answer that loses to "%s"', (words) => {
  const { texts, message } = importInto(wrote(words), wrote('walrus'));
  expect(texts).toEqual(['otter', 'walrus', 'heron']);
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
  for (const local of [wrote('a b'), wrote('a b c')]) expect(importInto(local, wrote('a')).merged).toBe(local);
});

it('keeps the answer of a file that is too old to share a text, behind the one that counts', () => {
  expect(importInto(wrote('a b c d e'), wrote('a')).texts).toEqual(['e', 'a', 'd']);
});

it('settles when two readers import crosswise', () => {
  let sides = [wrote('walrus'), wrote('ant bee heron otter')];
  for (let round = 0; round < 2; round++)
    sides = [importInto(...sides), importInto(...sides.toReversed())].map(({ merged }) => merged);
  for (const [local, other] of [sides, sides.toReversed()])
    expect(importInto(local, other)).toMatchObject({
      texts: ['otter', 'walrus', 'heron'],
      message: 'f.json has no new results.',
    });
});

it('drops a corrected typo before any of three current answers, and says which fourth it drops', () => {
  const second = importInto(wrote('other'), wrote('cut-of cut-off')).merged;
  const third = importInto(wrote('reached'), second);
  expect(third.texts).toEqual(['cut-off', 'reached', 'other']);
  expect(third.message).not.toContain('dropped');

  const fourth = importInto(wrote('last'), third.merged);
  expect(fourth.texts).toEqual(['cut-off', 'last', 'reached']);
  expect(fourth.message).toMatch(/replaces yours.*\nlast\n\nOnly three answers to "Reason".*dropped:\nother$/);
});

const threeRivals = (local: string) =>
  ['otter', 'walrus'].map(wrote).reduce((so, other) => importInto(so, other).merged, wrote(local));

it('keeps both rivals through edits of the answer that counts, and after one of them is chosen', () => {
  const edited = submit(submit(threeRivals('heron'), 'heron.'), 'heron!');
  expect(textsIn(edited)).toEqual(['heron!', 'otter', 'walrus']);
  expect(textsIn(submit(submit(edited, 'walrus'), 'walrus.'))).toEqual(['walrus.', 'heron!', 'otter']);
});

it.each(['heron', 'zebra'])('keeps imported rivals if a window that has not seen them edits "%s"', (own) => {
  let [stored, saved] = [threeRivals(own), wrote(own)];
  for (const text of [`${own}.`, `${own}!`]) {
    const current = submit(saved, text);
    [stored, saved] = [mergeSession(stored, current, saved, 'writer'), current];
    expect(textsIn(stored)).toEqual([text, 'otter', 'walrus']);
  }
});

it('gives no answer the ticks of its rival, even if it is submitted again', () => {
  const { merged } = importInto(tick(wrote('walrus'), 'p'), tick(wrote('otter'), 'q'));
  expect(ticksIn(merged)).toEqual(['q']);
  expect(ticksIn(submit(merged, 'walrus'))).toEqual([]);
  expect(ticksIn(submit(merged, 'otters'))).toEqual(['q']);
});

it('joins the ticks that two places gave to the same answer', () => {
  expect(ticksIn(importInto(tick(wrote('otter'), 'p'), tick(wrote('otter'), 'q')).merged)).toEqual(['p', 'q']);
});

it('keeps the current answers of three places through any edits and imports, or says which it drops', () => {
  const step = fc.tuple(fc.nat(2), fc.constantFrom('write', 'tick', 'import', 'import'), fc.nat(2));
  const storedForm = (progress) => writtenIn(parseProgress(serializeProgress(progress)).progress);
  fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), (steps) => {
      const places = ['x', 'y', 'z'].map(wrote);
      // The texts that someone has revised. An edit supersedes the answer that counts, and none of its rivals.
      const superseded = new Set();
      for (const [i, [who, action, n]] of steps.entries()) {
        const [local, other] = [places[who], places[n]];
        if (action === 'tick') places[who] = tick(local, POINTS[n]);
        if (action === 'write') {
          superseded.add(textsIn(local)[0]);
          places[who] = submit(local, `${'amz'[n]}${i}.`);
          for (const text of textsIn(local)) if (!superseded.has(text)) expect(textsIn(places[who])).toContain(text);
          expect(ticksIn(places[who])).toEqual(ticksIn(local));
        }
        if (action !== 'import') continue;

        const { merged, texts, message } = importInto(local, other);
        const dropped = [...message.matchAll(/dropped:\n(.*)/g)].map(([, text]) => text);
        const [ours, theirs] = [local, other].map((side) => latestAnswer(writtenIn(side)));
        const current = [...textsIn(local), ...textsIn(other)].filter((text) => !superseded.has(text));
        for (const text of [ours, theirs, ...current]) expect([...texts, ...dropped]).toContain(text);
        if (!superseded.has(ours)) expect(texts).toContain(ours);
        for (const text of dropped) expect(texts).not.toContain(text);
        if (dropped.length > 0) expect(texts).toHaveLength(3);

        const authors = [local, other].filter((side) => latestAnswer(writtenIn(side)) === texts[0]);
        if (authors.length === 1) expect(ticksIn(merged)).toEqual(ticksIn(authors[0]));
        else expect(authors.flatMap(ticksIn)).toEqual(expect.arrayContaining(ticksIn(merged)));

        // The web page saves an import by merging it with what is stored.
        expect(storedForm(mergeSession(local, merged, local, 'writer'))).toEqual(writtenIn(merged));
        expect(importInto(merged, other).merged).toBe(merged);
        places[who] = merged;
      }
    }),
  );
});
