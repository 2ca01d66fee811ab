import { describe, expect, it } from 'vitest';
import { parseBook } from '../../src/book/contents.ts';
import { exerciseProgress } from '../../src/book/progress.ts';
import { book, HeadlessReader, readerAt, reopen } from './headless-reader.ts';

const lessonWith = (exercise: string) =>
  parseBook([
    {
      file: '01-shop.md',
      text: `---\ntitle: Shop\nslug: shop\nminutes: 5\nsummary: A shop.\n---\n\n## Try\n\n\`\`\`exercise\nslug: task\ntitle: Task\n${exercise}\n\`\`\`\n`,
    },
  ]).chapters;

const writing = (value: string) =>
  lessonWith(`kind: do
setup: use etcd; set x old; show
question: Write ${value}.
goal: expect x@a = ${value}
hints: ["Look at \`a\` with \`show\`.", "\`partition c\`, then \`set x ${value}\`."]
solution: set x ${value}`);

const choosing = (levels: string, result: string) =>
  lessonWith(`kind: design
question: Choose a level.
choose: { level: [${levels}] }
incidents:
  - { text: c is down, run: "use cassandra; crash c; wait 1m; read x level=$level", goal: expect ${result} }
hints: ["Does \`all\` work?"]`);

const recordOf = ({ state }: HeadlessReader) => exerciseProgress(state.progress, 'shop', 'task');

async function start(chapters, ...lines: readonly string[]): Promise<HeadlessReader> {
  const reader = new HeadlessReader(chapters);
  await reader.waitUntilIdle();
  await reader.advanceToQuestion();
  for (const line of lines) await reader.type(line);
  return reader;
}

describe('a hint', () => {
  it.each([
    [['hint'], false, 1],
    [['show', 'hint'], true, 1],
    [['show', 'reset', 'hint'], false, 1],
    [['partition c', 'hint', 'hint'], false, 2],
    [['set x new @c &', 'undo', 'partition c', 'hint', 'hint'], false, 2],
    [['partition c', 'ana@c: set x new', 'hint', 'hint'], true, 2],
  ])('after %j is marked as followed: %s', async (lines, isMarked, hints) => {
    const reader = await start(writing('new'), ...lines);
    expect(reader.screen.includes('You have already run'), reader.screen).toBe(isMarked);
    expect(recordOf(reader).hints).toBe(hints);
  });

  it('of a puzzle is marked once an answer has had the options that it names', async () => {
    expect((await start(choosing('one, all', 'ok'), 'hint')).screen).not.toContain('already tried');
    expect((await start(choosing('one, all', 'ok'), '2', 'hint')).screen).toContain('already tried');
  });
});

describe('input saved before a redesign', () => {
  it.each([[['set x pear']], [['set x pear', 'set x plum']]])(
    'is shown instead of solving the exercise: %j',
    async (lines) => {
      const reader = await reopen(await start(writing('new'), ...lines), writing('pear'));
      for (const text of [...lines, 'This exercise has changed']) expect(reader.screen).toContain(text);
      await reader.type('show');
      expect(recordOf(reader).state).toBe('open');
      expect(recordOf(await reopen(reader)).state).toBe('open');
      await reader.type('set x pear');
      expect(recordOf(reader).state).toBe('solved');
    },
  );

  it.each([
    ['make-b-lead', ['partition c', 'ana@a: set seat ana']],
    ['last-ticket', ['ana@a: cas seat free ana']],
    ['beat-quorum', ['skew b -2ms', 'ana@a: set seat ana', 'ben@b: set seat ben']],
  ])('does not solve %s in the book', async (slug, typed) => {
    const opened = await readerAt(slug);
    await opened.type('show');
    const { progress } = opened.state;
    const reader = new HeadlessReader(book, { progress: { ...progress, at: { ...progress.at, typed } } });
    await reader.waitUntilIdle();
    expect(reader.screen).toContain('This exercise has changed');
    expect(exerciseProgress(reader.state.progress, progress.at.chapter, slug).state).toBe('open');
  });

  it('is replayed if it leaves the exercise open, or had solved it', async () => {
    for (const line of ['set x plum', 'set x new']) {
      const { screen } = await reopen(await start(writing('new'), line));
      expect(screen).toContain(line);
      expect(screen).not.toContain('has changed');
    }
  });

  it.each([
    ['right', choosing('one, all', 'fail')],
    ['no longer offered', choosing('one, quorum', 'ok')],
  ])('is shown and dropped if a choice is now %s', async (_, redesigned) => {
    const reader = await reopen(await start(choosing('one, all', 'ok'), '2'), redesigned);
    expect(reader.screen).toMatch(/all\s+▸ This exercise has changed/);
    expect(recordOf(reader).state).toBe('open');
  });

  it('still shows the choice that solved a puzzle', async () => {
    expect((await reopen(await start(choosing('one, all', 'ok'), '1'))).screen).toContain('✓ Correct');
  });
});
