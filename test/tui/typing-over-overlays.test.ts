import { beforeAll, describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { keyEvent } from '../../src/frontends/terminal/keys.ts';
import { reduce } from '../../src/frontends/tui/state/reducer.ts';
import { renderScreenText } from '../../src/frontends/tui/views/frame.ts';
import { readerAt } from './headless-reader.ts';
import { STATES } from './typed-lines.ts';

const [ENTER, ESCAPE, BACKSPACE] = ['return', 'escape', 'backspace'].map((name) => keyEvent(name));
const typed = (line) => [...line].map((text) => ({ type: 'text', text }));
const entered = (line) => [...typed(line), ENTER];
const pasted = (text) => [{ type: 'paste', text }, ENTER];
const WAYS_TO_ENTER = [entered, (text) => [{ type: 'text', text }, ENTER], pasted];

/** The effects are collected but not performed, so that every case starts from the same cluster. */
function send(start, events) {
  let state = start;
  const effects = [];
  for (const event of events) {
    const result = reduce(state, { type: 'input', event });
    state = result.state;
    effects.push(...result.effects);
  }
  return { state, effects };
}

const outcomeOf = ({ state, effects }) => ({
  screen: renderScreenText(state),
  marks: state.progress.chapters,
  drafts: state.drafts,
  effects: effects.map(({ type, line }) => [type, line]),
});

let play: unknown;
beforeAll(async () => {
  const reader = await readerAt('1.1');
  await reader.type('set x 1; play');
  play = reader.state.player.play;
});

const after = (events) => (state) => send(state, events).state;
const openPlayer = (state) => reduce(state, { type: 'open-player', play }).state;

const TEXT_PAGES = {
  'a glossary entry': after(entered('glossary quorum')),
  'an entry opened from the list': after([...entered('glossary'), ENTER]),
  'an unknown term': after(entered('glossary zzzz')),
  sources: after(entered('sources')),
  'the key help': after(typed('?')),
};
const NUMBERED = {
  'search results': (state) =>
    after(entered(`find ${state.chapters.length > 1 || state.presentation ? 'leader' : 'talk'}`))(state),
  contents: after(entered('contents')),
  'the glossary': after(entered('glossary')),
  progress: (state) => reduce(state, { type: 'show-progress' }).state,
  takeaways: after(entered('takeaways')),
  'the player': openPlayer,
  "the player's help": (state) => after(typed('?'))(openPlayer(state)),
};

const NUMBERS = ['1', '12', '0', '2.1', '2)', '1, 3'];
const OTHER_LINES = ['540 ms', '3 replicas must agree.', '"Stale" is the word.', 'Überall', '[1,2]', 'read x'];

describe.each(Object.keys(STATES))('at the prompt of: %s', (name) => {
  let start: unknown;
  beforeAll(async () => {
    start = (await STATES[name]()).state;
  });

  it.each(Object.entries({ ...TEXT_PAGES, ...NUMBERED }))('a line over %s stays whole', (kind, open) => {
    const covered = open(start);
    expect(covered.overlay ?? covered.player).toBeDefined();
    const uncovered = { ...covered, overlay: undefined, player: undefined };
    const refusesNumbers = kind in NUMBERED || start.presentation !== undefined;

    const lines = refusesNumbers ? OTHER_LINES : [...NUMBERS, ...OTHER_LINES];
    for (const [i, line] of lines.entries()) {
      const events = WAYS_TO_ENTER[i % WAYS_TO_ENTER.length](line);
      // At a presentation's prompt, a first digit that is typed is a vote.
      const atPrompt = send(uncovered, start.presentation === undefined ? events : pasted(line));
      expect(outcomeOf(send(covered, events)), line).toEqual(outcomeOf(atPrompt));
    }

    for (const events of refusesNumbers ? WAYS_TO_ENTER.flatMap((enter) => NUMBERS.map(enter)) : []) {
      const { state, effects } = send(covered, events);
      expect([effects, state.editor.line.text]).toEqual([[], '']);
      expect(state.notice).toMatch(/^A number does nothing here\. .*Esc to go back\.$/);
      for (const field of ['overlay', 'player', 'reading', 'progress', 'drafts', 'panel', 'presentation'])
        expect(state[field], field).toBe(covered[field]);
    }
  });
});

describe('at a quiz', () => {
  let start: unknown;
  beforeAll(async () => {
    const reader = await readerAt('class-global-table');
    await reader.advanceToQuestion();
    start = reader.state;
  });

  it.each([
    ['over a glossary entry', entered('glossary PACELC')],
    ['after a refused number and Esc', [...entered('takeaways'), ...entered('1'), ESCAPE]],
    ['after a held number and Esc', [...entered('contents'), ...typed('1'), ESCAPE]],
  ])('a number answers %s', (_, events) => {
    const { state } = send(start, [...events, ...entered('3')]);
    expect(renderScreenText(state)).toContain('Your answer: PA/EL');
  });

  it('a held number can be corrected', () => {
    const events = [...entered('contents'), ...typed('541'), BACKSPACE, ...typed('0 ms')];
    expect(send(start, events).state.editor.line.text).toBe('540 ms');
  });

  it('the arrow keys move through a list and the player after a stray digit', () => {
    const list = send(start, [...entered('glossary'), ...typed('2'), keyEvent('down')]).state;
    expect([list.overlay.selected, list.editor.line.text]).toEqual([1, '']);
    const player = send(openPlayer(start), [...typed('2'), keyEvent('right')]).state;
    expect([player.player.step, player.editor.line.text]).toEqual([1, '']);
  });

  it('? closes the key help, also in the player', () => {
    for (const state of [start, openPlayer(start)])
      expect(renderScreenText(send(state, typed('??')).state)).toBe(renderScreenText(state));
  });
});

it("refuses a number over a lesson's numbered sources", async () => {
  const { chapter } = parseLesson('# Talk\n\nSome text.\n\n## Sources\n\n1. Lamport\n2. Brewer\n', 'talk.md');
  const reader = await readerAt('talk', {}, [chapter]);
  await reader.type('sources');
  await reader.type('2');
  expect(reader.screen).toMatch(/2\. Brewer.*A number does nothing here/s);
});
