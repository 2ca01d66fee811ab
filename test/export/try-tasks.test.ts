import { describe, expect, it } from 'vitest';
import { renderAsciicast } from '../../src/frontends/export/asciicast.ts';
import { renderStaticBook } from '../../src/frontends/export/static-book.ts';
import { formatSpeakerNotes } from '../../src/frontends/present/speaker-notes.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { speakerView } from '../../src/reader/presentation/selectors.ts';
import { commandButtonsFor } from '../../src/reader/wording/command-buttons.ts';
import { readerAt } from '../tui/headless-reader.ts';
import { parse, verifiedHandout } from './helpers.ts';

const lesson = parse(`# Talk
## Failover
**Try it:** fail over to b, and read the order there.

~~~cap try
# The replica is cut off.
use mysql a b; cut a b; ana: set order ana
crash a  # a dies
promote b
read order@b
expect none; expect leader b  # b leads without the order
# hint: Replace the source.
~~~

The order is lost.

**Try it:** order again.

~~~cap try
set order ben @b
expect order@b = ben
~~~

## Afterwards
~~~cap
read order@b
expect ben
~~~
`);
const SOLUTION = /crash a|a dies|promote b|is lost|Replace the source/;

describe('a task in a presentation', () => {
  function type(show, text) {
    show.dispatch({ type: 'input', event: { type: 'text', text } });
    show.press('return');
  }

  it('shows its solution at the next step, and before that only in the notes', () => {
    const show = new HeadlessPresentation(lesson);
    const task = show.screen;
    expect(task).toMatch(/Try it.*set order ana.*Your turn.*shows the solution/s);
    expect(task).not.toMatch(SOLUTION);
    expect(formatSpeakerNotes(speakerView(show.state)).answer).toMatch(
      /^> crash a.*> promote b.*> read order@b\nno value/s,
    );
    show.press('pagedown');
    expect(show.screen).toMatch(/crash a.*promote b.*read order@b +no value.*The order is lost/s);
    show.press('pageup');
    expect(show.screen).toBe(task);
  });

  it('takes hint, an attempt and reset', () => {
    const show = new HeadlessPresentation(lesson);
    const task = show.screen;
    type(show, 'hint');
    expect(show.screen).toContain('Replace the source.');
    type(show, 'hint');
    expect(show.screen).toContain('`crash a`, then `promote b`');
    type(show, 'crash a; promote b; read order@b');
    expect(show.screen).toContain('✓ That is it');
    type(show, 'reset');
    expect(show.screen).toBe(task);
  });

  it('is recorded before its solution', () => {
    const [before, after] = renderAsciicast('Talk', [lesson]).split('Your turn');
    expect(before).not.toMatch(SOLUTION);
    expect(after).toMatch(SOLUTION);
  });
});

describe('a task on paper', () => {
  it('leaves its solution to the answers, even if later examples build on it', async () => {
    const [text, answers] = (await verifiedHandout([lesson])).split('## Hints and answers');
    expect(text).toMatch(/fail over to b.*Task 1.*> use mysql.*order again.*Task 2.*> read order@b\n.*order=ben/s);
    expect(text).not.toMatch(SOLUTION);
    expect(text).not.toContain('set order ben');
    expect(answers).toMatch(/Task 1.*> promote b.*The order is lost.*Task 2.*> set order ben/s);
  });

  it("has its solution in the static text's answer box", () => {
    const [task, answer] = renderStaticBook([lesson]).html.split('s-key');
    expect(task).toMatch(/Your turn.*use mysql/s);
    expect(task).not.toMatch(SOLUTION);
    expect(answer).toContain('promote b');
  });
});

it("puts a task's commands, to be completed, first among the page's buttons", async () => {
  const task = parse('~~~cap try\nuse cassandra; set x 1\npartition b\nread x@b level=all\nexpect not ok\n~~~');
  const buttons = commandButtonsFor((await readerAt('talk', {}, [task])).state);
  expect(buttons).toEqual(['partition NODE', 'read x level=VALUE @NODE', 'play', 'why', 'show', 'help']);
});
