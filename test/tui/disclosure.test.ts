import { describe, expect, it } from 'vitest';
import { exerciseProgress } from '../../src/book/progress.ts';
import { currentChapter } from '../../src/reader/controller/book-state.ts';
import { disclosureOf } from '../../src/reader/controller/disclosure.ts';
import { formatChapterScore, scoreChapter } from '../../src/reader/progress/score.ts';
import { listReviewItems } from '../../src/reader/review/items.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { currentInteractivePart, runStateOf, takesText } from '../../src/reader/state/reader-state.ts';
import { render } from '../../src/view/render.ts';
import { book, readerAt, reopen, SceneCache } from './headless-reader.ts';

async function atQuestion(place) {
  const reader = await readerAt(place);
  await reader.advanceToQuestion();
  return reader;
}

const openPart = ({ state }) => currentInteractivePart(state.reading);
const recordOf = ({ state }, part) => exerciseProgress(state.progress, currentChapter(state).slug, part.name);

async function answer(reader, isRight = true) {
  const [right] = runStateOf(reader.state.reading, openPart(reader)).recording.correctChoices;
  reader.dispatch({ type: 'choose', index: isRight ? right : Number(right === 0) });
  await reader.finishPlayback();
}

describe('what is hidden', () => {
  it.each([
    ['at a prediction', '1.3', [], 'mask hidesVerdict holdsTime withholdsSpoilers'],
    ['after it', '1.3', ['1'], ''],
    [
      'while an earlier example is selected',
      'must-it-answer',
      ['1', 'next question', 'select'],
      'hidesVerdict holdsTime',
    ],
    ['in an exercise with a cluster', '1.6.1', [], 'holdsTime withholdsSpoilers'],
    ['in a diagnosis', '12.1', [], 'hidesCluster holdsTime withholdsSpoilers'],
    [
      'in practice',
      '1.3',
      ['practice quorum-read'],
      'mask hidesRoles hidesVerdict holdsTime withholdsSpoilers refusesSandbox',
    ],
  ])('%s', async (_, place, inputs, expected) => {
    const reader = await atQuestion(place);
    for (const input of inputs) {
      if (input === 'next question') await reader.advanceToQuestion();
      else if (input === 'select') reader.dispatch({ type: 'select-example', direction: -1 });
      else await reader.type(input);
      await reader.finishPlayback();
    }
    const withheld = Object.entries(disclosureOf(reader.state)).filter(
      ([, value]) => value === true || value.hidden?.size > 0,
    );
    expect(withheld.map(([name]) => name).join(' ')).toBe(expected);
  });
});

describe.each(book.map(({ slug }) => slug))('every question of %s', (slug) => {
  const sceneCache = new SceneCache();

  async function* questions() {
    const reader = await readerAt(slug, { sceneCache });
    for (
      await reader.advanceToQuestion();
      nextEnterAction(reader.state.reading).action !== 'chapter';
      await reader.advanceToQuestion()
    ) {
      const part = openPart(reader);
      yield { reader, part };
      if (part.kind === 'exercise') reader.dispatch({ type: 'pass-question' });
      await reader.waitUntilIdle();
    }
  }

  it('reveals nothing after a rejected line or a request for help, and still scores', async () => {
    let scored = 0;
    for await (const { reader, part } of questions()) {
      const header = () => reader.screen.split('\n').slice(0, 3);
      const before = { header: header(), disclosure: disclosureOf(reader.state), record: recordOf(reader, part) };
      const rejected = takesText(reader.state.reading)
        ? []
        : ['crash nobody', 'set "x', 'what is zzz?', 'why is that?', 'tl;dr'];
      for (const line of ["I don't understand.", 'help', ...rejected]) {
        await reader.type(line);
        reader.dispatch({ type: 'close-overlay' });
        expect(
          { header: header(), disclosure: disclosureOf(reader.state), record: recordOf(reader, part) },
          line,
        ).toEqual(before);
      }
      if (part.kind !== 'run') continue;
      await answer(reader);
      if (part.name !== undefined) expect(recordOf(reader, part).state).toBe('solved');
      scored++;
    }
    expect(scored).toBeGreaterThan(0);
  });

  it('does not score after a command on its cluster', async () => {
    const states = [];
    for await (const { reader, part } of questions()) {
      if (part.kind !== 'run') continue;
      await reader.type('show');
      await answer(reader);
      states.push(reader.state);
    }
    const { right, unscored } = scoreChapter(currentChapter(states.at(-1)), states.at(-1).progress);
    expect(right).toBe(0);
    expect(unscored).toBeGreaterThan(0);
  });

  it('explains a wrong answer, and cites no command number', async () => {
    for await (const { reader, part } of questions()) {
      if (part.kind !== 'run') continue;
      await answer(reader, false);
      reader.dispatch({ type: 'run-command', line: 'why' });
      await reader.waitUntilIdle();
      const { blocks, remark = '' } = reader.state.panel.log.at(-1);
      const text = `${render(blocks, { width: 2000, colour: false, ascii: false }).join(' ')}${remark}`;
      expect(text, part.name).toMatch(/^\S.{40}/s);
      expect(text, part.name).not.toMatch(/commands? \d|invalid|^Correct answer/);
      reader.dispatch({ type: 'run-command', line: 'reset' });
    }
  });
});

describe('a question whose cluster was used', () => {
  it('says so, and stays unscored after reset and a restart', async () => {
    const reader = await atQuestion('1.3');
    await reader.type('read seat@c');
    expect(reader.screen).toContain('this question will not be scored');
    await reader.type('reset');
    const resumed = await reopen(reader);
    await answer(resumed);
    expect(formatChapterScore(book[0], resumed.state.progress, '')).toMatch(
      /Questions: no score yet.*Not scored: 1 question/s,
    );
  });

  it('stays in the review', async () => {
    const reader = await atQuestion('1.3');
    await answer(reader, false);
    await reader.type('review');
    await reader.advanceToQuestion();
    await reader.type('show');
    await answer(reader);
    expect(listReviewItems(book, reader.state.progress)).toHaveLength(1);
  });
});
