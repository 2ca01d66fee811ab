import { afterEach, expect, it, onTestFinished } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { toPlainText } from '../../src/view/block.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { startCapTutor, TemporaryHome, TestTerminal } from '../harness/terminal.ts';
import { readerAt } from './headless-reader.ts';

afterEach(() => TestTerminal.killAll());

const REMINDER = 'settle lets the replicas catch up';
const SPLIT = 'use cassandra; set x old; settle; partition c; set x new';

const LESSON = `# Time

## Free

Text.

## Task

Read the new value.

~~~cap try name=plan
${SPLIT}
heal; settle
read x@c
expect new
~~~

## Guess

~~~guess
ask: What does c answer?
choices: [{ value: old }, { value: new }]
~~~

~~~cap
${SPLIT}
read x@c
~~~

## Exercise

~~~exercise
kind: do
slug: fresh
title: Fresh
setup: ${SPLIT}
question: Read the new value at c.
goal: expect x@c = new
solution: heal; settle
~~~
`;

/** The indexes of the lines that get the reminder. */
async function remindedLines(place: string, lines: readonly string[]): Promise<number[]> {
  const reader = await readerAt(place, { rows: 60 }, [parseLesson(LESSON, 'time.md').chapter]);
  const reminded = [];
  for (const [i, line] of lines.entries()) {
    await reader.type(line);
    const { blocks } = reader.state.panel.log.findLast(({ command }) => command === line);
    const text = blocks.flatMap((block) => block.lines?.map(toPlainText) ?? []).join('\n');
    if (line === lines.at(-1)) expect(text).toContain('old');
    if (text.includes(REMINDER)) reminded.push(i);
  }
  return reminded;
}

it.each([
  ['once for each repair', [SPLIT, 'read x@c', 'heal', 'read x@c', 'read x@c', SPLIT, 'heal; read x@c'], [3, 6]],
  ['after a restart', ['use cassandra; set x old; settle; crash c; set x new', 'restart c; read x@c'], [1]],
  ['for a collection', ['use crdt; append x old; settle; partition c; append x new', 'heal; read x@c; show'], [1]],
  ['for a counter', ['use crdt; partition a; add old@a 3; add old@b 4', 'heal; read old'], [1]],
  ['not for a counter that stays behind', ['use crdt; partition a; add old@b 4; crash c', 'restart c; read old@a'], []],
  [
    'not if a later read repaired the replica',
    [
      'use cassandra hinted_handoff_enabled=false; set x old level=all; crash c; set x new',
      'restart c; read x@c; read x@c level=all',
    ],
    [],
  ],
  ['not while a fault remains', [SPLIT, 'crash b; restart b', 'read x@c'], []],
  ['not after the repair is undone', [SPLIT, 'heal', 'undo', 'read x@c'], []],
])('the sandbox names settle %s', async (_, lines, expected) => {
  expect(await remindedLines('free', lines)).toEqual(expected);
});

it.each(['plan', 'guess', 'fresh'])('an open %s does not name it', async (place) => {
  expect(await remindedLines(place, [SPLIT, 'heal', 'read x@c'])).toEqual([]);
});

it('repl names it at the prompt, but not in a script', async () => {
  const lines = 'use cassandra; partition a | b; set x=apple @a; set x=banana @b; heal; read x@a';
  const [home, workspace] = [new TemporaryHome(), new CliWorkspace()];
  onTestFinished(() => [home, workspace].forEach((folder) => void folder.remove()));
  const term = startCapTutor(['repl'], home, { cols: 80, rows: 24 });
  await term.waitForText('etcd 0 s> ');
  term.send(`${lines}\r`);
  await term.waitForText(REMINDER);
  term.send('settle; read x@a\r');
  await term.waitForText('x=banana  from a');
  expect(workspace.run(['repl'], lines).stdout).toMatch(/STALE.*\n$/);
});
