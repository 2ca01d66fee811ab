import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { estimateReadingMinutes } from '../../src/book/parse/reading-time.ts';
import { replayTranscript } from '../../src/book/transcripts/replay.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runJob } from '../../src/frontends/io/job-runner.ts';
import { buildPresentationScenes } from '../../src/reader/presentation/steps.ts';
import { bookGlossary } from '../../src/reader/reference/glossary.ts';
import { parse, verifiedHandout } from '../export/helpers.ts';
import { readerAt, reopen } from './headless-reader.ts';

const TEXT = `---
title: Talk
---
Opening.
~~~cap
use etcd; set x main
~~~
### Side *trip* <!-- background -->
An **aardvark** <!-- word --> digs.
<!-- claim: side -->
~~~cap
set x aside; read x
expect aside
why
~~~
<!-- /background -->
Back on the path.
~~~cap
read x
expect op 3 main
~~~
### Second <!-- background -->
More asides.
### Ordinary
The end.
`;
const lesson = parse(TEXT);

async function readToEnd() {
  const reader = await readerAt('1', { rows: 60 }, [lesson]);
  await reader.advanceToQuestion();
  return reader;
}

describe('optional background', () => {
  it('ends at its closing mark or at the next heading', () => {
    expect(lesson.sections[0]?.blocks.map(({ kind }) => kind).join(' ')).toBe(
      'prose run background prose run background prose',
    );
    const { sections } = parse('### A <!-- background -->\nx\n### B <!-- background -->\ny\n\nNext\n====\nz');
    expect(sections.map(({ blocks }) => blocks.map(({ kind }) => kind))).toEqual([
      ['background', 'background'],
      ['prose'],
    ]);
  });

  it('is one line, which Enter passes and `open` expands', async () => {
    const reader = await readToEnd();
    expect(reader.screen).toMatch(
      /background: Side trip \(type open 1\).*Back on the path.*read x +main.*\(type open 2\).*The end/s,
    );
    expect(reader.screen).not.toMatch(/aardvark|aside/);
    await reader.type('open 1');
    expect(reader.screen).toMatch(/aardvark digs.*read x +aside.*End of the optional background.*read x +main/s);
    await reader.type('open 3');
    expect(reader.screen).toContain('Type open and a number from 1 to 2.');
  });

  it.each([
    ['find aardvark', ['return']],
    ['learn side-trip', []],
    ['contents', ['down', 'return']],
  ])('is opened by %s', async (line, keys) => {
    const reader = await readerAt('1', {}, [lesson]);
    await reader.type(line);
    await reader.press(...keys);
    expect(reader.screen).toMatch(/aardvark digs.*read x +aside/s);
  });

  it('leaves the cluster and the command numbers as they were', async () => {
    expect(validateChapter(lesson, openSession)).toEqual([]);
    const observer = { shouldCancel: () => false, onProgress: () => {}, onFinish: () => {} };
    const result = await replayTranscript(TEXT, 'talk.md', {
      open: openSession,
      run: (job) => runJob(job, observer),
      lesson,
    });
    expect(result).toMatchObject({ failed: [], refused: [] });
    expect(await verifiedHandout([lesson])).toMatch(
      /Side \*trip\* <!-- background -->\n\n\*Optional background.*aardvark/s,
    );
  });

  it('has its expectations checked', () => {
    expect(validateChapter(parse(TEXT.replace('expect aside', 'expect main')), openSession)).toMatchObject([
      { at: { line: 13 } },
    ]);
  });

  it('adds to the glossary and to a presentation, but not to the reading time', () => {
    expect(bookGlossary([lesson]).lookUp('aardvark')?.definition).toBe('An aardvark digs.');
    expect(
      buildPresentationScenes(lesson)[0]
        ?.parts.map(({ kind }) => kind)
        .join(' '),
    ).toBe('text run text run text run text text');
    expect(estimateReadingMinutes(parse(TEXT.replace('More', 'word '.repeat(500))))).toBe(
      estimateReadingMinutes(lesson),
    );
  });

  it.each([
    ['a question', '~~~guess\nask: What?\nchoices: [{ outcome: ok }, { outcome: fail }]\n~~~\n~~~cap\nread x\n~~~'],
    ['an exercise', '~~~exercise\nkind: drill\nskill: smallest-quorum\n~~~'],
    ['a cap play block', '~~~cap play\nread x\n~~~'],
  ])('refuses %s', (what, fence) => {
    expect(parseLesson(`### A <!-- background -->\n${fence}`, 'a.md').problems).toMatchObject([
      { what: `optional background cannot hold ${what}, because Enter skips it`, at: { line: 2 } },
    ]);
  });

  it('keeps a bookmark whose example has become background', async () => {
    const body = 'One.\n~~~cap\nuse etcd\n~~~\nTwo.\n~~~cap\nuse etcd\n~~~\nThree.';
    const reader = await readerAt('1', {}, [parse(`Zero.\n\n${body}`)]);
    const edited = parse(`Zero.\n### Aside <!-- background -->\n${body.replace('Two.', '<!-- /background -->\nTwo.')}`);
    expect((await reopen(reader, [edited])).screen).toContain('Zero.');
    expect((await reopen(reader, [edited])).screen).not.toContain('Three.');
  });
});
