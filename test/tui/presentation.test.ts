import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { EMPTY_PROGRESS } from '../../src/book/progress.ts';
import type { Chapter } from '../../src/book/types.ts';
import { keyEvent } from '../../src/frontends/terminal/keys.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { reduce } from '../../src/frontends/tui/state/reducer.ts';
import type { TuiAction } from '../../src/frontends/tui/state/tui-state.ts';
import { speakerView } from '../../src/reader/presentation/selectors.ts';
import { PICTURE_SYMBOLS } from '../../src/view/cluster/symbols.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';

const SMALL = { size: { columns: 60, rows: 16 } };

function chapterOf({ chapter, problems }: ReturnType<typeof parseLesson>): Chapter {
  if (chapter === undefined || problems.length > 0) throw new Error(problems.join('\n'));
  return chapter;
}

const shipped = (file: string): Chapter =>
  chapterOf(parseLesson(readFileSync(join(PROJECT_ROOT, 'chapters', file), 'utf8'), file));
const script = (text: string): Chapter => chapterOf(parseLesson(text, 'talk.cap'));

const TALK = `# Talk
## Partition
<!-- note: Welcome. -->
~~~cap
use etcd; set x init
partition c
set x apple
~~~
<!-- note: Ask for hands. -->
~~~cap
read x@c
~~~
## Recovery
~~~cap
heal
~~~
`.replaceAll('~', '`');

const talk = (text = TALK): Chapter => chapterOf(parseLesson(text, 'talk.md'));
const talkAt = (step: number, scene = 0): HeadlessPresentation =>
  new HeadlessPresentation(talk(), { position: { scene, step } });

function enter(show: HeadlessPresentation, text: string): void {
  show.dispatch({ type: 'input', event: { type: 'text', text } });
  if (show.state.editor.line.text !== '') show.press('return');
  show.dispatch({ type: 'skip-animation' });
}

function forwardUntil(show: HeadlessPresentation, text: string): readonly string[] {
  const screens = [show.screen];
  while (!show.screen.includes(text)) {
    show.press('pagedown');
    expect(show.screen).not.toBe(screens.at(-1));
    screens.push(show.screen);
  }
  return screens;
}

describe('a presentation', () => {
  it.each(['04-replication.md'])('finishes chapter %s by clicker and retraces every screen', (name) => {
    const show = new HeadlessPresentation(shipped(name), SMALL);
    const screens = forwardUntil(show, 'The end.');
    for (const screen of screens.toReversed()) {
      expect(show.screen).toBe(screen);
      expect(screen.split('\n')).toHaveLength(16);
      show.press('pageup');
    }
    expect(forwardUntil(show, 'The end.')).toEqual(screens);
    expect(show.state.progress).toBe(EMPTY_PROGRESS);
  });

  it.each(['pagedown', 'right', 'return', ' '])('runs one line on "%s" and shows only the next', (key) => {
    const show = talkAt(0);
    expect(show.screen).not.toContain('partition c');
    if (key === ' ') enter(show, key);
    else show.press(key);
    expect(show.screen).toContain('▶ partition c');
    expect(show.screen).toContain('★');
    expect(show.screen).not.toContain('apple');
  });

  it('animates a timeout until the next key and shows its error text', () => {
    const show = talkAt(3);
    show.dispatch({ type: 'input', event: keyEvent('right') });
    show.dispatch({ type: 'tick', ms: 500 });
    expect(show.screen).toContain('· · ·');
    show.press('right');
    expect(show.screen).toContain('etcdserver: request timed out');
  });

  it('goes back without simulating', () => {
    expect(reduce(talkAt(4).state, { type: 'step-back' }).effects).toEqual([]);
  });

  it('draws the cluster that a scene continues', () => {
    expect(talkAt(0, 1).screen).toContain('apple');
  });

  it('runs a detour in a sandbox, which Esc closes and Tab reopens', () => {
    const show = talkAt(2);
    const before = show.screen;
    enter(show, 'crash b; read x@c');
    const detour = show.screen;
    expect(detour).toContain('etcdserver: request timed out');
    show.press('escape');
    expect(show.screen).toBe(before);
    show.press('right');
    expect(show.screen).toBe(talkAt(3).screen);
    show.press('left');
    show.press('tab');
    expect(show.screen).toBe(detour);
  });

  it("starts a detour before the first command on the scene's system", () => {
    const show = new HeadlessPresentation(script('use cassandra\nset x 1\n'));
    enter(show, 'crash b');
    expect(show.screen).toContain('sandbox  cassandra');
  });

  it('follows the clicker with stray text in the prompt', () => {
    const show = talkAt(0);
    show.dispatch({ type: 'input', event: { type: 'text', text: '.' } });
    show.press('pagedown');
    expect(show.screen).toContain('▶ partition c');
  });

  it('jumps to a scene by its number or from the contents', () => {
    const show = talkAt(1);
    enter(show, 'learn 2');
    expect(show.screen).toBe(talkAt(0, 1).screen);
    enter(show, 'contents');
    show.press('up');
    show.press('return');
    expect(show.screen).toBe(talkAt(0).screen);
  });

  it('presents a file that has only a list of sources', () => {
    expect(new HeadlessPresentation(talk('## Sources\nA paper.\n')).screen).toContain('A paper.');
  });

  it('stops offering choices once a design is solved', () => {
    const design = `~~~exercise
kind: design
slug: wait
title: Wait
question: How many?
choose: { wait: [0, 2] }
incidents: [{ text: both have it, run: use redis; set x 1 wait=$wait, goal: expect acks 2 }]
~~~`;
    const show = new HeadlessPresentation(parseLesson(design, 'talk.md').chapter);
    enter(show, '1');
    expect(show.screen).toMatch(/2 two.*1-9 choose/s);
    enter(show, '2');
    expect(show.screen).not.toMatch(/1-9 choose|reveals/);
  });

  it('summarises `replicaof b no one` as a promotion', () => {
    const show = new HeadlessPresentation(
      parseLesson('use redis\nreplicaof b no one\nreplicaof c b', 'talk.cap').chapter,
    );
    expect(forwardUntil(show, 'The end').at(-1)).toMatch(/b is now a master.*c follows b/s);
  });

  it('hides the answer to a guess on going back, and remembers the guess', () => {
    const show = new HeadlessPresentation(shipped('workshops/cap-60.md'));
    const question = forwardUntil(show, ' reveals').at(-1);
    enter(show, '1');
    const answer = show.screen;
    expect(answer).toContain('Your guess (not scored): 40');
    show.press('left');
    expect(show.screen).toBe(question);
    show.press('right');
    expect(show.screen).toBe(answer);
  });

  it.each(['', '# A comment.\n'])('shows a failed expect after %j and continues', (between) => {
    const show = new HeadlessPresentation(script(`use etcd\nset x 1\nexpect ok\n${between}expect fail\nread x\n`));
    forwardUntil(show, '▶ read x');
    expect(show.screen.match(/expects a different result/g)).toHaveLength(1);
    expect(show.screen).not.toContain('expect ok');
  });

  it('pages through every row of a long output', () => {
    const chapter = script('use etcd\nhelp all\n');
    const small = forwardUntil(new HeadlessPresentation(chapter, SMALL), 'The end.').join('\n');
    const tall =
      forwardUntil(new HeadlessPresentation(chapter, { size: { columns: 60, rows: 500 } }), 'The end.').at(-1) ?? '';
    const rows = tall
      .slice(tall.indexOf('help all'))
      .split('\n')
      .filter((row) => row.trim() !== '');
    expect(rows.length).toBeGreaterThan(30);
    for (const row of rows) expect(small).toContain(row);
  });

  it('keeps its place when a scene is inserted before it', () => {
    const show = talkAt(2);
    show.dispatch({
      type: 'replace-chapter',
      chapter: talk(TALK.replace('## P', '## Intro\nHello.\n## P').replace('apple', 'pear')),
    });
    expect(show.screen).toContain('▶ set x pear');
  });

  it('shows the note and the next answer only to the speaker', () => {
    expect(speakerView(talkAt(2).state).notes).toEqual(['Welcome.']);
    const show = talkAt(3);
    const { notes, next } = speakerView(show.state);
    expect(notes).toEqual(['Ask for hands.']);
    expect(JSON.stringify(next)).toContain('no answer');
    expect(show.screen).not.toMatch(/hands|no answer/);
  });
});

describe('a host of cap-60', () => {
  const workshop = shipped('workshops/cap-60.md');
  const at = (slug: string, step = 0): HeadlessPresentation =>
    new HeadlessPresentation(workshop, { position: { scene: 0, slug, step } });
  const digit = (text: string): TuiAction => ({ type: 'input', event: { type: 'text', text } });

  it('takes a vote during the animation before its question', () => {
    const show = at('eviction', 1);
    show.dispatch({ type: 'input', event: keyEvent('pagedown') });
    enter(show, '2');
    expect(show.screen).toContain('Your guess (not scored): one');
  });

  it.each([
    ['eviction', 2, [digit('2')], 'Your guess (not scored): one'],
    ['exercise', 0, [digit('22')], '✓ Correct.'],
    ['exercise', 0, [{ type: 'run-command', line: 'quorum, quorum' }], '✓ Correct.'],
  ] as const)('keeps an answer that precedes the simulation of %s', (slug, step, actions, verdict) => {
    const show = at('start');
    show.dispatch({ type: 'go-to-position', position: { scene: 0, slug, step } }, ...actions);
    show.dispatch({ type: 'skip-animation' });
    expect(show.screen).toContain(verdict);
  });

  it("types the room's proposals by name", () => {
    const show = at('exercise');
    enter(show, 'one, one');
    expect(show.screen).toContain("Each side misses the other side's writes.");
    enter(show, 'quorum, quorum');
    expect(show.screen).toContain('✓ Correct.');
    expect(show.state.panel.open).toBe(false);
  });

  it('finds scenes under the numbers of the header', () => {
    for (const [show, query] of [
      [at('start'), 'find what if the leader is cut off?'],
      [new HeadlessPresentation(shipped('04-replication.md')), 'find standby'],
    ] as const) {
      enter(show, query);
      const [, number, title] = /▸ (\S+) (.{10})/.exec(show.screen) ?? [];
      show.press('return');
      expect(show.screen.trim()).toMatch(new RegExp(`^${number}/\\d+ ${title}`));
    }
    expect(at('eviction').state.reading.scenes[13]?.number).toBe('14');
  });
});

describe('a pause', () => {
  const PAUSED =
    '## Questions\nFirst.\n\n<!-- pause -->\n\n1. one\n<!-- pause -->\n1. two\n   <!-- pause -->\n1. three\n\n<!-- pause -->\n~~~cap\nshow\n~~~\n';

  it('holds back a paragraph, a list item or an example until the next click', () => {
    const screens = forwardUntil(new HeadlessPresentation(talk(PAUSED)), '▶ show');
    const texts = ['First.', '1. one', '2. two', '3. three', '▶ show'];
    expect(screens.map((screen) => texts.filter((text) => screen.includes(text)).length)).toEqual([1, 2, 3, 4, 5]);
    expect(screens.at(-1)).toMatch(/1\. one *\n +2\. two *\n +3\. three/);
  });

  it('reveals nested items in place, and a <details> after its summary', () => {
    const list = '1. one\n   1. two\n      <!-- pause -->\n   1. three\n1. four';
    const source = `## Q\n${list}\n\n<details><summary>Why?</summary>Because.</details>`;
    const screens = forwardUntil(new HeadlessPresentation(talk(source)), 'Because.');
    const texts = ['two', 'three', 'Why?', 'Because.'];
    expect(screens.map((screen) => texts.filter((text) => screen.includes(text)).length)).toEqual([1, 3, 4]);
    expect(screens.at(-1)).toMatch(/\n( +)1\. one *\n\1 {3}1\. two *\n\1 {3}2\. three *\n\1[2]\. four/);
  });

  it('changes no text outside a presentation', () => {
    const textOf = (source: string): unknown =>
      talk(source).sections[0]?.blocks.flatMap((block) => (block.kind === 'prose' ? [block.nodes] : []));
    expect(textOf(PAUSED)).toEqual(textOf(PAUSED.replace(/ *<!-- pause -->\n/g, '')));
  });
});

describe('the opening of a talk', () => {
  it('centres the title slide', () => {
    const rows = new HeadlessPresentation(talk('# Title\nSubtitle\n## Next\nText\n')).screen.split('\n');
    expect([rows[10]?.indexOf('Title'), rows[13]?.indexOf('Subtitle')]).toEqual([37, 36]);
  });

  it('spends no click on a line with only use', () => {
    expect(new HeadlessPresentation(script('use redis\nset x 1\n')).screen).toMatch(
      /★[\s\S]*▌ use redis[\s\S]*▶ set x 1/,
    );
  });

  it.each([
    ['# Losing a write\nuse redis\n', 'Losing a write', 'Losing a write'],
    ['# Redis loses a write.\nuse redis\n', 'talk', 'redis'],
    ['# A sentence on\n# two lines\nuse redis\n', 'talk', 'redis'],
  ])('titles the script %j', (text, title, scene) => {
    expect(script(text)).toMatchObject({ title, sourceTitle: 'talk', sections: [{ title: scene, slug: 'redis' }] });
  });
});

it('shows every read and failure of a line with several commands', () => {
  const show = new HeadlessPresentation(
    script('use cassandra; set x old level=all; partition c; set x new level=all; read x@c; read x@a'),
  );
  forwardUntil(show, 'The end.');
  expect(show.screen).toMatch(/set x new level=all: \S[\s\S]*read x@c: old[\s\S]*read x@a: new/);
});

describe('a question in the middle of a block', () => {
  const lagTalk = (expects: readonly [string, string]): Chapter =>
    talk(
      `# Talk
## Lag
~~~guess
ask: Which value?
choices:
  - { text: old, expect: "expect ${expects[0]}" }
  - { text: new, expect: "expect ${expects[1]}", feedback: The write is still on its way. }
~~~
~~~cap
use postgresql; set y 7; set x 1; settle; delay a c 2s; set x 2
read x@c
wait 100ms
show
~~~
`.replaceAll('~', '`'),
    );

  it('masks only the key in question, and is graded when its command finishes', () => {
    const show = new HeadlessPresentation(lagTalk(['1', '2']), { size: { columns: 100, rows: 30 } });
    forwardUntil(show, '1-2 guess');
    expect(show.screen.match(/x=\?|y=7/g)).toHaveLength(6);
    expect(show.screen).not.toContain('wait 100ms');
    enter(show, '2');
    expect(show.screen).toContain('The write is still on its way.');
    expect(show.screen).toContain('x=1 (stale)');
    expect(show.screen).toContain('▶ wait 100ms');
    expect(show.screen).not.toMatch(/1-2 guess|= \?|▌ show/);
  });

  it('stays open until the end of the block if it is about the cluster', () => {
    const show = new HeadlessPresentation(lagTalk(['x@c = 1', 'x@c = 2']), { size: { columns: 100, rows: 30 } });
    forwardUntil(show, '▶ show');
    expect(show.screen).toMatch(/x=\?.*1-2 guess/s);
  });
});

it('shows the seven pods of the split brain before it asks about them', () => {
  const show = new HeadlessPresentation(shipped('workshops/cap-60.md'), SMALL);
  enter(
    show,
    `learn ${show.state.presentation.scenes.findIndex(({ title }) => title.includes('if etcd were AP')) + 1}`,
  );
  forwardUntil(show, 'split brain');
  expect(show.screen.match(/■/g)).toHaveLength(7);
  expect(show.screen).toContain('7 running, 3 too many');
});

it('explains the symbols of the picture on ?', () => {
  const show = new HeadlessPresentation(talk(), { size: { columns: 100, rows: 60 } });
  enter(show, '?');
  for (const { symbol, meaning } of PICTURE_SYMBOLS) expect(show.screen).toContain(symbol.padEnd(18) + meaning);
});

describe('the solution of a command exercise', () => {
  const withSolution = (value) =>
    new HeadlessPresentation(
      talk(
        `## Buy\n\`\`\`exercise\nkind: do\nslug: buy\ntitle: Buy\nquestion: Buy it.\ngoal: expect x@a = 2\nsolution: |\n  set x 1\n  set x ${value}\n\`\`\`\n`,
      ),
    );

  it('ticks the goal after its last line, and a step back unticks it', () => {
    const show = withSolution(2);
    expect(forwardUntil(show, 'step 4/4').map((screen) => screen.includes('✓ x@a = 2'))).toEqual([
      false,
      false,
      false,
      true,
    ]);
    show.press('pageup');
    expect(show.screen).toContain('· x@a = 2');
  });

  it("starts with an empty checklist, and a step back restores the attempt's", () => {
    const goal = 'goal: |\n  expect x@a = 1\n  expect y@a = 2\nsolution: |\n  set x 1\n  set y 2';
    const show = new HeadlessPresentation(
      talk(`## Buy\n~~~exercise\nkind: do\nslug: buy\ntitle: Buy\nquestion: Buy it.\n${goal}\n~~~\n`),
    );
    forwardUntil(show, '· y@a = 2');
    enter(show, 'set y 2');
    expect(show.screen).toContain('✓ y@a = 2');
    show.press('escape');
    show.press('pagedown');
    expect(show.screen).toContain('· y@a = 2');
    show.press('pageup');
    expect(show.screen).toContain('✓ y@a = 2');
  });

  it('leaves the goal open if it is wrong', () => {
    expect(forwardUntil(withSolution(3), 'step 4/4').at(-1)).toContain('· x@a = 2');
  });
});
