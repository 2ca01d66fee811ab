import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { openSession } from '../../src/commands/index.ts';
import { MAX_LINE_LENGTH } from '../../src/lang/scanner.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { anyClientLine, anyOperationLine, executeVerbatim, formatReply } from '../harness/session-scripts.ts';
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

const savedLines = (...lines) => record(lines).recording('typed lines').trimEnd().split('\n').slice(2);
const sectionsOf = (script) => parseLesson(script, 'demo.cap').chapter.sections;
const proseOf = ({ blocks }) => blocks.flatMap(({ nodes = [] }) => nodes);
const slideTextOf = (script) => JSON.stringify(sectionsOf(script).flatMap(proseOf));

function replay(script) {
  const session = openSession();
  const replies = script.split('\n').flatMap((line) => executeVerbatim(session, line));
  const scenes = sectionsOf(script).map((section) => ({
    slug: section.slug,
    prose: proseOf(section),
    commands: section.blocks.flatMap(({ lines = [] }) =>
      lines.flatMap(({ statements }) => statements.map(({ text }) => text)),
    ),
  }));
  return { output: replies.map(formatReply), numbers: [...session.commandTexts], scenes };
}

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

it('a recording has the same output, command numbers and scenes as its unjoined form', () => {
  let joinedCount = 0;
  fc.assert(
    fc.property(fc.array(anyLine, { minLength: 2, maxLength: 8 }), (lines) => {
      const session = record(lines);
      const [joined, unjoined] = [session.recording('typed lines'), session.recording()];
      expect(replay(joined)).toEqual(replay(unjoined));
      expect(slideTextOf(joined)).not.toMatch(/failed:|not saved/);
      for (const line of unjoined.split('\n')) expect(session.parse(line).length).toBeLessThan(2);
      if (joined !== unjoined) joinedCount++;
    }),
    propertyRuns(800),
  );
  expect(joinedCount).toBeGreaterThan(50);
});

it.each([
  ['set x 1; settle; partition c # cut', ['set x 1; settle; partition c  # cut']],
  ['ana: set x 1 & ben: set x 2 & wait', ['ana: set x 1 & ben: set x 2 & wait']],
  ['crash zz; set x 1; set x 2; undo; read x', ['set x 1; read x']],
  ['read x; use cassandra; set x 1', ['read x', 'use cassandra a b c seed=1; set x 1']],
  ['set x 1; expect fail; read x', ['set x 1; read x', expect.stringContaining('# expect fail (failed: ')]],
])('saves %s as its steps', (line, steps) => {
  expect(savedLines('heal', line, 'show')).toEqual(['heal', ...steps, 'show']);
});

it('writes one command per line if the joined line would be too long', () => {
  const command = `set x ${'v'.repeat(249)}`;
  const commands = Array(MAX_LINE_LENGTH / (command.length + 1)).fill(command);
  expect(savedLines(commands.join(';'))).toEqual(commands);
});

describe('a comment in a recording', () => {
  it("stays visible if it is the host's remark on a failed expect", () => {
    const text = slideTextOf(record(['read x; expect 5 # Ask the room (twice)']).recording('typed lines'));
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
