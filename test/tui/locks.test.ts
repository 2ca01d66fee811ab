import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { openSession } from '../../src/commands/index.ts';
import { renderSuggestions } from '../../src/commands/why/verified-remedies.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import { runReaderLine } from '../../src/reader/playback/sandbox-command.ts';
import { headerWriteStatusLines } from '../../src/reader/wording/header.ts';
import { toPlainText, visibleText } from '../../src/view/block.ts';
import { findPlay } from '../../src/view/play/captions.ts';
import { render } from '../../src/view/render.ts';
import { readerAt } from './headless-reader.ts';

/** Runs the commands as the book and the page do. Returns the last one's output, and the status lines of a shared link. */
function runInSandbox(script: string) {
  const session = openSession();
  const results = script
    .split('; ')
    .map((line) => runToCompletion(runReaderLine(session, line, { trackedWrites: [] })));
  expect(results.flatMap(({ problem }) => problem ?? [])).toEqual([]);
  const { blocks } = results.at(-1);
  return {
    blocks,
    output: render(blocks, { width: 200, colour: false, ascii: false }).join('\n'),
    status: headerWriteStatusLines({ link: { snapshot: takeSnapshot(session) } }).map(toPlainText),
  };
}

const BLOCKED = 'use postgres; set job free; ana: begin; ana: read job for=update; bo: begin; bo: read job for=update';

describe('a short result', () => {
  it.each([
    ['use postgres; commit', 'no transaction was in progress'],
    ['use mysql; rollback', 'no transaction was in progress'],
    ['use postgres; begin; commit', 'committed'],
    ['use postgres; begin; rollback', 'rolled back'],
    ['use postgres; begin; begin', 'a transaction was already in progress'],
    ['use mysql; begin; set x 1; begin', 'committed, and a new transaction started'],
    ['use postgres a; set x 1; begin; set x 2; cas x 5 3', 'rejected: the value is not 5'],
    [`${BLOCKED}; settle`, 'not settled after 1 h; still waiting for an operation'],
    [`${BLOCKED}; ana: commit; settle`, expect.stringMatching(/free, after .*\nreplicas converged$/)],
    ['use postgres; mara: begin; mara: set carl 1; carl: set carl 2', 'waiting for row carl, locked by mara'],
    ['use postgres; mara: begin; mara: set carl 1; carl: set carl 2; why', expect.stringContaining('lock on row carl')],
    [
      'use mysql; ana: begin; ana: set x 1; bo: set x 2 &; wait 1m',
      expect.stringMatching(/^bo: set x 2 +failed, after 50 s\n.*Lock wait timeout/),
    ],
  ])('is true after "%s"', (script, result) => expect(runInSandbox(script).output).toEqual(result));
});

describe('the status line', () => {
  const UNBLOCKED = 'bo is no longer blocked: type "wait".';
  it.each([
    [BLOCKED, ['bo is waiting for job, locked by ana.']],
    [`${BLOCKED}; ana: commit`, [UNBLOCKED]],
    [`${BLOCKED}; ana: rollback`, [UNBLOCKED]],
    [`${BLOCKED}; ana: commit; wait`, []],
    [`${BLOCKED}; cy: set job cy; ana: commit`, [UNBLOCKED, 'cy is waiting for job, locked by bo.']],
    [
      'use postgres; ana: begin; ana: set x 1; bo: read y; delay bo a 1s; bo: set x 2',
      ['bo is waiting for x, locked by ana.'],
    ],
    [
      'use postgres synchronous_standby_names=b; crash b; ana: begin; ana: set x 1; bo: set x 2; ana: rollback; wait 1s',
      ['bo is waiting for a result.'],
    ],
    ['use mysql; ana: begin; ana: set x 1; bo: set x 2 &; wait 1s', ['bo is waiting for a lock held by ana.']],
    [
      'use zookeeper; ana: lock job; bo@c: lock job; cy: lock job; ana: unlock job',
      [UNBLOCKED, 'cy is waiting for the lock, held by bo.'],
    ],
  ])('follows the lock after "%s"', (script, lines) => expect(runInSandbox(script).status).toEqual(lines));
});

it.each([
  [`${BLOCKED}; ana: set job done; ana: commit; wait`, 'waited for ana, then: done'],
  [
    'use mysql; set x 1; ana: begin; ana: set x 2; bo: cas x 1 3 &; wait 1s; ana: commit; wait; set x 4',
    'waited for ana, then: rejected: the value is not 1',
  ],
])('a presentation of "%s" says that the operation waited', (script, row) => {
  const commands = script.split('; ');
  const presentation = new HeadlessPresentation(parseLesson(commands.join('\n'), 'talk.cap').chapter);
  for (const _ of commands) presentation.press('pagedown');
  expect(presentation.screen).toContain(row);
});

it('an expiry is played as an expiry', () => {
  expect(findPlay(runInSandbox('use redis; cas lock none me ttl=5s; wait 5s; play').blocks)?.topic).toBe('expiry');
});

it("the page shows a command in a remedy's caveat without backticks", () => {
  const [block] = renderSuggestions({ remedies: [['wait', 'completes `set x 1`']], preventions: [] });
  expect(block.lines.map(visibleText)).toEqual(['What would change it: wait (completes set x 1)']);
});

it.each([
  ['reader/stay-on-duty', 'set mara on; read mara for=update'],
  ['reader/stay-on-duty', 'mara: commit; set mara on; read mara for=update'],
  ['fine-print/eight-left', 'ana: cas left 10 9; crash a b c; ben: cas left 10 9; restart; wait 20s'],
  [
    'on-call/double-payout',
    'late: set staff late fence=3 @bank; crash bank; early: set staff early fence=1 @bank; restart',
  ],
])('a refused command does not solve %s: %s', async (name, script) => {
  const reader = await readerAt(name);
  for (const line of script.split('; ')) await reader.type(line);
  expect((await reader.promptSession()).script()).toContain(script.replaceAll('; ', '\n'));
  expect(reader.screen).toMatch(/^ +· /m);
  expect(reader.screen).not.toContain('SOLVED');
});
