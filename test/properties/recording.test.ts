import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { openSession } from '../../src/commands/index.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { anyClientLine, anyOperationLine, executeVerbatim } from '../harness/session-scripts.ts';
import '../harness/systems.ts';

const HEADER = '# cap-tutor script 1';

function record(lines) {
  const session = openSession();
  for (const line of lines) {
    session.recordComment(line);
    executeVerbatim(session, line);
  }
  return session;
}

const sectionsOf = (script) => parseLesson(script, 'demo.cap').chapter.sections;
const proseOf = ({ blocks }) => blocks.flatMap(({ nodes = [] }) => nodes);
const slideTextOf = (script) => JSON.stringify(sectionsOf(script).flatMap(proseOf));

const anyCommand = fc.oneof(
  anyOperationLine,
  anyClientLine,
  fc.constantFrom('use etcd', 'use cassandra', 'partition c', 'heal', 'wait 10ms', 'set x "a; b # c &"'),
  fc.constantFrom('undo', 'redo', 'crash zz', 'expect ok', 'expect fail', 'expect op 2 ok', 'diagram 3', 'show'),
);
const anyCommandLine = fc
  .tuple(fc.array(anyCommand, { minLength: 1, maxLength: 4 }), fc.constantFrom('', '', ' # a remark'))
  .map(([commands, comment]) => commands.join('; ').replaceAll(' &;', ' &') + comment);
const anyLine = fc.oneof({ weight: 5, arbitrary: anyCommandLine }, fc.constant('# Some text.'));

it('a recording has one command per line, and its slides have no generated comment', () => {
  let commentedCount = 0;
  fc.assert(
    fc.property(fc.array(anyLine, { minLength: 2, maxLength: 8 }), (lines) => {
      const session = record(lines);
      const script = session.recording();
      for (const line of script.split('\n')) expect(session.parse(line).length).toBeLessThan(2);
      expect(slideTextOf(script)).not.toMatch(/failed:|not saved/);
      if (/failed:|not saved/.test(script)) commentedCount++;
    }),
    propertyRuns(800),
  );
  expect(commentedCount).toBeGreaterThan(20);
});

describe('a comment in a recording', () => {
  it("stays visible if it is the host's remark on a failed expect", () => {
    const text = slideTextOf(record(['read x; expect 5 # Ask the room (twice)']).recording());
    expect(text).toContain('Ask the room (twice)');
    expect(text).not.toContain('expect 5');
  });

  it.each([
    '# expect ok (failed: the outcome was unknown)',
    '# expect "a (failed: b)" (failed: the value was 1 (stale))',
    '# expect check linearizable violated (failed: it holds)',
    '# expect promises (works only in its chapter)',
    '# hunt "expect promises" (works only in its chapter)',
    ...['why 4', 'diagram 4', 'play 4', 'cancel 4', 'expect op 4 ok'].map(
      (command) => `# ${command} (refers to a command that was not saved)`,
    ),
  ])('is hidden only below the header of save: %s', (comment) => {
    const script = `use etcd\n${comment}\nread x\n`;
    expect(slideTextOf(`${HEADER}\n${script}`)).toBe('[]');
    expect(slideTextOf(`\ufeff${HEADER}\n${script}`.replaceAll('\n', '\r\n'))).toBe('[]');
    expect(slideTextOf(script)).not.toBe('[]');
  });

  it.each([
    'expect a timeout here (failed: last time)',
    'expect ok (failed: last time) but not today',
    'set x 1 (failed: last time)',
    'This trick (works only in its chapter)',
    'why 3 nodes matter (refers to a command that was not saved)',
  ])("stays visible if it is the host's: %s", (text) => {
    expect(slideTextOf(`${HEADER}\nuse etcd\n# ${text}\nread x\n`)).toContain(text);
  });
});
