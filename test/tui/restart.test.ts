import { describe, expect, it, onTestFinished } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { parseProgress, serializeProgress } from '../../src/book/progress.ts';
import { keys, startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';
import { book, HeadlessReader, readerAt, reopen } from './headless-reader.ts';
import { placeOf } from './reading-place.ts';

// What resume-sweep.test.ts does not reach: jumps, skipped questions, and older, damaged or outdated bookmarks.

async function typeAll(reader, ...lines) {
  await reader.waitUntilIdle();
  for (const line of lines) await reader.type(line);
  return reader;
}

function editBookmark({ state }, edit) {
  const json = JSON.parse(serializeProgress(state.progress));
  edit(json.at);
  return { state: { ...state, progress: parseProgress(JSON.stringify(json)).progress } };
}

const onCourse = (...lines) => typeAll(new HeadlessReader(book, { learn: 'short' }), ...lines);
const leftOf = ({ state }) => state.progress.at.shortCourse.left;

describe.each([
  ['7/same-order', '7.16', 'set x 1'],
  ['4.3.1', '4.3', 'wait 1s'],
])('a jump from the half-solved %s, and then a restart', (origin, section, command) => {
  it.each([
    [['learn 6.6'], undefined, 'back'],
    [['learn 6.6'], 'short', 'go back'],
    [['learn 6.6'], undefined, `learn ${section}`],
    [['learn 6.6'], section, undefined],
    [['learn 6.6', 'learn 2.2', 'learn 2.4', 'back'], undefined, 'back'],
    [['learn 2.4'], undefined, 'learn short'],
    [['learn 2.4'], 'short', undefined],
  ])('leads back after %j (start: %s, typed: %s)', async (jumps, learn, line) => {
    const reader = await onCourse(`learn ${origin}`, command);
    const place = placeOf(reader);
    expect(place.commands).toEqual([command]);
    await typeAll(reader, ...jumps);

    const again = await reopen(await reopen(reader), book, { learn });
    if (line !== undefined) {
      expect(again.screen).toContain(`Type back to return to ${section}.`);
      await again.type(line);
    }
    expect(placeOf(again)).toEqual(place);
    expect(leftOf(again)).toBeUndefined();
    expect(again.state.progress.at.typed).toEqual([command]);
  });
});

describe('the way back', () => {
  it('is kept for a look-up from the command line', async () => {
    const lookUp = await reopen(await onCourse('learn 4.4'), book, { learn: '6.6' });
    await lookUp.advanceToQuestion();
    expect((await reopen(lookUp)).state.notice).toBe('Welcome back. Type back to return to 4.4.');
  });

  it('is kept if the reader quits a page of plain text at once', async () => {
    const home = new TemporaryHome();
    onTestFinished(() => {
      TestTerminal.killAll();
      home.remove();
    });
    for (const [place, text] of [
      ['short', 'This is the short course'],
      ['1.4', '1.4 '],
      ['1.9', '1.9 '],
    ]) {
      const term = startCapTutor(['learn', place], home);
      await term.waitForText(text);
      term.send(`quit${keys.enter}`);
      expect((await term.waitForExit()).code).toBe(0);
    }
    await startCapTutor([], home).waitForText('Type back to return to 1.4.');
  });

  it.each(['next section', 'learn full'])('ends with %s', async (line) => {
    const reader = await typeAll(await reopen(await onCourse('learn 4.4', 'learn 6.1')), line, 'back');
    expect(reader.state.notice).toContain('no jump to return from');
    expect((await reopen(reader)).state.notice).toMatch(/^Welcome back\. 6\./);
  });

  it.each([7, { chapter: 'kubernetes' }, { chapter: 'kubernetes', section: 'gone' }])(
    'is ignored if it is %j',
    async (left) => {
      const reader = await reopen(
        editBookmark(await onCourse('learn 6.6'), (at) => Object.assign(at.shortCourse, { left })),
      );
      expect(reader.state.notice).toMatch(/^Welcome back\. 6\.6/);
      expect(reader.state.backStack).toEqual([]);
    },
  );
});

const exercise = (slug, fields) => `~~~exercise\nslug: ${slug}\ntitle: Task\nquestion: Which ${slug}?\n${fields}\n~~~`;
const QUIZ = 'kind: quiz\nchoices: [{ text: red, correct: true }, { text: white }]';
const lesson = (number, text) =>
  parseLesson(`# Week ${number}\n\n## Here\n\n${text}\n`, `0${number}-w${number}.md`, number).chapter;

it.each([
  ['quiz', exercise('task', QUIZ)],
  [
    'written answer whose model was shown',
    exercise('task', 'kind: explain\nmodel: No majority.\npoints: [the cause]'),
    'solution',
  ],
  ['timeline', '~~~cap timeline name=task\n# one | A.\nuse postgres\nset x 1\n# two | B.\nuse postgres\nset x 2\n~~~'],
  ['command exercise', exercise('task', 'kind: do\ngoal: expect x@a = 1\nsolution: set x 1')],
])('a skipped %s stays skipped through two restarts', async (_, text, line = 'skip') => {
  const reader = await typeAll(await readerAt('task', {}, [lesson(1, text)]), line);
  expect(placeOf(reader).isFinished).toBe(true);
  expect(placeOf(await reopen(await reopen(reader)))).toEqual(placeOf(reader));
});

describe('an ending whose first repeat was corrected', () => {
  const NAMES = ['q1', 'q2', 'q3', 'q4'];
  const weeks = (names) => [lesson(1, names.map((name) => exercise(name, QUIZ)).join('\n\n')), lesson(2, 'The end.')];
  const OPEN_SECOND = { repeats: 'q2', isFinished: false, answer: { picks: [] } };

  async function correctRepeats(count) {
    const reader = await readerAt('q1', {}, weeks(NAMES));
    for (const _ of NAMES) await reader.answer('white');
    await reader.type('learn 2');
    for (let i = 0; i < count; i++) await reader.answer('red');
    return reader;
  }

  it('reopens on that answer, and goes on with the second', async () => {
    const reader = await reopen(await correctRepeats(1));
    expect(placeOf(reader)).toMatchObject({ repeats: 'q1', answer: { picks: ['red'] } });
    await reader.advanceToQuestion();
    expect(placeOf(reader)).toMatchObject(OPEN_SECOND);
  });

  it.each([[undefined], ['q1'], [[1]], [['week-1/gone']]])(
    'restarts without showing an answer if its list is %j',
    async (repeats) => {
      const before = await correctRepeats(1);
      const reader = await reopen(editBookmark(before, (at) => Object.assign(at.anchor, { repeats })));
      expect(placeOf(reader)).toMatchObject(OPEN_SECOND);
      expect(reader.state.notice).toMatch(/^Welcome back/);
      expect(reader.state.progress.chapters.get(before.state.chapters[0].slug).exercises).toEqual(
        before.state.progress.chapters.get(before.state.chapters[0].slug).exercises,
      );
    },
  );

  it('restarts if the lesson has lost that question', async () => {
    expect(placeOf(await reopen(await correctRepeats(1), weeks(NAMES.slice(1))))).toMatchObject(OPEN_SECOND);
  });

  it('stays on the closing page without a list, and shows no question that was not asked', async () => {
    const before = await correctRepeats(3);
    await before.advanceToQuestion();
    const reader = await reopen(editBookmark(before, (at) => Object.assign(at.anchor, { repeats: undefined })));
    expect(placeOf(reader)).toMatchObject({ kind: 'score', index: 1 });
    expect(reader.state.notice).toMatch(/^Welcome back/);
  });
});
