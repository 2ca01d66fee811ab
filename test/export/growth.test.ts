import { afterEach, expect, it, vi } from 'vitest';
import { runBlocksOf } from '../../src/book/run/section-setup.ts';
import { runLines } from '../../src/book/run/statements.ts';
import type { Chapter } from '../../src/book/types.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { renderAsciicast } from '../../src/frontends/export/asciicast.ts';
import { findFailedExpectations } from '../../src/frontends/export/failed-expectations.ts';
import { renderHandout } from '../../src/frontends/export/markdown.ts';
import { renderSceneSvg } from '../../src/frontends/export/scene-svg.ts';
import { renderStaticBook } from '../../src/frontends/export/static-book.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import { Session } from '../../src/session/session.ts';
import { findSystem } from '../../src/systems/index.ts';
import { continuingLesson, scriptWithKeys } from '../harness/long-lesson.ts';
import { parse } from './helpers.ts';

afterEach(() => vi.restoreAllMocks());

it.each<[string, (chapter: Chapter) => unknown]>([
  ['.html', (chapter) => renderStaticBook([chapter])],
  ['.md', (chapter) => renderHandout('Talk', [chapter])],
  ['.cast', (chapter) => renderAsciicast('Talk', [chapter])],
  ['.svg', (chapter) => renderSceneSvg(chapter)],
  ['the check for failed expectations', (chapter) => findFailedExpectations(chapter)],
  ['author check', (chapter) => validateChapter(chapter, openSession)],
])('runs each command of a continuing cluster once for %s', (_, render) => {
  const chapter = parse(continuingLesson(12));
  const execute = vi.spyOn(Session.prototype, 'execute');
  render(chapter);
  expect(execute).toHaveBeenCalledTimes(1 + 3 * 12);
});

it.each<[string, (chapter: Chapter) => unknown]>([
  ['.html', (chapter) => renderStaticBook([chapter])],
  ['.svg', (chapter) => renderSceneSvg(chapter)],
  ['the check for failed expectations', (chapter) => findFailedExpectations(chapter)],
])('lists a number of stored values that is linear in the keys for %s', (_, render) => {
  const inspect = vi.spyOn(assertDefined(findSystem('etcd'), 'etcd is loaded'), 'inspect');
  const countListed = (keys: number): number => {
    inspect.mockClear();
    render(parse(scriptWithKeys(keys).replaceAll('0\n', '0; wait 10ms\n'), 'keys.cap'));
    return inspect.mock.results.reduce((sum, { value }) => sum + value.entries.length, 0);
  };
  expect(countListed(1500) / countListed(150)).toBeLessThan(12);
});

it('lists only the recent keys of a large cluster on each screen of a .cast', () => {
  const inspect = vi.spyOn(assertDefined(findSystem('etcd'), 'etcd is loaded'), 'inspect');
  const cast = renderAsciicast('Talk', [parse(scriptWithKeys(160), 'keys.cap')]);
  expect(inspect.mock.results.slice(-100).map(({ value }) => value.entries.length <= 8)).not.toContain(false);
  expect(cast.slice(cast.lastIndexOf('k159'))).not.toMatch(/\+\d+ more/);
  expect(cast).toContain('+ more');
});

it('copies no history for the static text of scenes without a question', () => {
  const chapter = parse(continuingLesson(12));
  const original = Session.prototype.captureHistory;
  const copies = [vi.spyOn(Session.prototype, 'operations'), vi.spyOn(Session.prototype, 'runHistory')];
  const operations = vi.fn(() => []);
  vi.spyOn(Session.prototype, 'captureHistory').mockImplementation(function (this: Session) {
    return { ...original.call(this), operations };
  });
  renderStaticBook([chapter]);
  for (const copy of [...copies, operations]) expect(copy).not.toHaveBeenCalled();
});

it('keeps a snapshot as it was when later commands finish operations, end faults and undo', () => {
  const script =
    'use etcd\nset x 1\npause b 1s\npartition c\nset x 2 @c &\nwait 2s\nheal\nundo 3\ncrash a\nrestart a\nuse riak\nset y 1\n';
  const lines = parse(script, 'talk.cap')
    .sections.flatMap(runBlocksOf)
    .flatMap((block) => block.lines);
  const session = openSession();
  const steps = lines.map((line) => {
    runToCompletion(runLines(session, [line]));
    return { unread: takeSnapshot(session), read: { ...takeSnapshot(session) } };
  });
  expect(steps.map(({ read }) => read.faults.length)).toEqual([0, 0, 1, 2, 2, 2, 2, 2, 3, 3, 0, 0]);
  for (const { unread, read } of steps) expect({ ...unread }).toEqual(read);
});
