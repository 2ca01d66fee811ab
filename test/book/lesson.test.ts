import { describe, expect, it } from 'vitest';
import { progressKeysOf } from '../../src/book/exercises/progress-keys.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { runStatement } from '../../src/book/run/statements.ts';
import { MARKDOWN_STARTER, SCRIPT_STARTER } from '../../src/book/starters.ts';
import type { Chapter } from '../../src/book/types.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { printProse } from '../../src/frontends/export/handout/syntax.ts';
import { SceneRunner } from '../../src/reader/playback/scene-runner.ts';
import { proseOf } from '../../src/reader/reference/back-matter.ts';
import { buildScenes } from '../../src/reader/state/page-parts.ts';
import { createReaderState } from '../../src/reader/state/reader-state.ts';
import { commandsToTry } from '../../src/reader/wording/suggestions.ts';
import { loadSystems } from '../../src/systems/index.ts';

await loadSystems();

function parse(text: string, file: string): Chapter {
  const { chapter, problems } = parseLesson(text, file);
  expect(problems).toEqual([]);
  return assertDefined(chapter, 'the lesson parses');
}

/** The output of each command but `expect`, run in one session as `cap-tutor run` does. */
function runDirectly(script: string): unknown[] {
  const session = openSession({});
  const results: unknown[] = [];
  for (const line of script.split(/\r?\n/)) {
    const statements = session.parse(line);
    if (isProblem(statements)) throw new Error(statements.what);
    for (const statement of statements) {
      const { n, blocks, quit, problem } = runToCompletion(runStatement(session, statement));
      expect(problem).toBeUndefined();
      if (quit === true) return results;
      if (statement.verb !== 'expect') results.push({ n, blocks });
    }
  }
  return results;
}

describe('a script read as a chapter', () => {
  it.each([
    ['no use', 'set x 1\r\nread x\r\n'],
    ['use after a semicolon', 'set x 1\nread x; use cassandra; read x\nset x 2'],
    ['command numbers across scenes', 'use etcd\nset x 1\nuse postgresql\nset x 2\n# Text.\nexpect op 4 ok\nwhy 4'],
    ['undo across scenes', 'set x 1\nuse cassandra\nundo\nread x\n# Text.\nundo 2\nredo\nread x'],
    ['long lines', `# ${'word '.repeat(2000)}\n${'set x 1; '.repeat(20)}read x`],
    ['fences in comments', '# ```cap\n# crash a\nset x 1\n# ## Heading\n# <!--\nread x'],
    ['a tab in a value', 'set\tx "a\tb"\nread x'],
    ['quit', 'set x 1; quit; set x 2\nread x'],
  ])('gives the same results with %s', (_, script) => {
    const steps = buildScenes(parse(script, 'sources.cap')).flatMap((scene) => {
      const runner = new SceneRunner(scene, openSession);
      return scene.parts.flatMap((part) => (part.kind === 'run' ? runToCompletion(runner.play(part)).steps : []));
    });
    expect(steps.map(({ n, blocks, failedExpectation }) => ({ n, blocks, failedExpectation }))).toEqual(
      runDirectly(script),
    );
  });

  it('puts each comment in the scene that it describes', () => {
    const { sections } = parse('# cap-tutor script 1\n# One.\nuse etcd\n# After.\n\n# Two.\nuse etcd', 'a.cap');
    expect(sections.map((section) => [section.slug, printProse(proseOf([section]))])).toEqual([
      ['etcd', 'One.\n\nAfter.'],
      ['etcd-2', 'Two.'],
    ]);
  });

  it.each([
    ['# My talk\n# Three nodes hold a balance.', 'My talk', 'Three nodes hold a balance.'],
    ['# <!-- note: Wait. -->\n# My talk <!-- note: Smile. -->\n# Text.', 'My talk', 'Text.'],
    ['# Ana writes to the leader, then\n# Ben reads.', 'a', 'Ana writes to the leader, then\nBen reads.'],
    ['# See how a write reaches a\n# Cassandra replica.', 'a', 'See how a write reaches a\nCassandra replica.'],
    ['# Three nodes hold\n# a balance.', 'a', 'Three nodes hold\na balance.'],
    ['# Three nodes hold the balance of\n# Ana.', 'a', 'Three nodes hold the balance of\nAna.'],
    [`# ${'Long '.repeat(10)}nodes run\n# Cassandra.`, 'a', `${'Long '.repeat(10)}nodes run\nCassandra.`],
  ])('takes a title from %j only if it is no wrapped sentence', (comments, title, text) => {
    const chapter = parse(`${comments}\nuse etcd`, 'a.cap');
    expect([chapter.title, printProse(proseOf(chapter.sections))]).toEqual([title, text]);
    expect([chapter.sourceTitle, chapter.sections[0].slug]).toEqual(['a', 'etcd']);
  });

  it('hides the notes of a text that is longer than a paragraph may be', () => {
    const script = `${'# Shown <!-- note: a few private words -->\n'.repeat(400)}read x`;
    expect(printProse(proseOf(parse(script, 'a.cap').sections))).not.toMatch(/private|--/);
  });

  it('rejects control characters in the text and removes them from the title', () => {
    expect(parseLesson('# \x1b[2J', 'a.cap').problems).toMatchObject([
      { what: expect.stringContaining('control character') },
    ]);
    const { title, sections } = parse('read x', '\x1b[2J.cap');
    expect(JSON.stringify([title, sections])).not.toMatch(/(?<!\\)\\u001b/);
  });

  it('locates a syntax error', () => {
    expect(parseLesson('read x\nset x "a', 'a.cap').problems).toMatchObject([{ at: { file: 'a.cap', line: 2 } }]);
  });
});

describe('Markdown without metadata', () => {
  it('generates the title, slugs and guess names', () => {
    const unnamed = MARKDOWN_STARTER.replace(/ name=\S+/, '');
    const { title, sections } = parse(`---\nauthor: Ana\n---\n${unnamed}# 1\n## 1\n`, 'My talk.md');
    expect(title).toBe('My workshop');
    expect(sections.map(({ slug }) => slug)).toEqual(['an-isolated-node', 'the-partition-heals', 'scene', 'scene-2']);
    expect(sections.flatMap(progressKeysOf)).toEqual(['guess-what-does-c-answer']);
  });

  it('keeps the cluster across a section without commands', () => {
    const chapter = parse(
      '```cap\nset x 1\n```\n## Pause\nText.\n## Next\n```cap\nread x\nexpect x@a = 1\n```',
      'a.md',
    );
    expect(validateChapter(chapter, openSession)).toEqual([]);
  });

  it('collects notes and keeps them out of the sections', () => {
    const { notes, sections } = parse(
      '## A <!-- note: secret 1 -->\nOne <!-- Note: secret 2 --> two.\n<!--\nnote: secret 3\n\n## secret\n```cap\n-->\nThree.',
      'a.md',
    );
    expect(notes).toEqual([
      { text: 'secret 1', line: 1 },
      { text: 'secret 2', line: 2 },
      { text: 'secret 3\n\n## secret\n```cap', line: 3 },
    ]);
    expect(printProse(proseOf(sections))).toBe('One two.\n\nThree.');
    expect(JSON.stringify(sections)).not.toContain('secret');
  });

  it('reports an unclosed note without showing it', () => {
    const result = parseLesson('Text.\n<!-- note: secret\n\nsecret', 'a.md');
    expect(result.problems).toMatchObject([{ what: 'this note is never closed', at: { line: 2 } }]);
    expect(JSON.stringify(result)).not.toContain('secret');
  });
});

it.each([
  ['a.md', MARKDOWN_STARTER],
  ['a.cap', SCRIPT_STARTER],
])('the starter for %s works', (file, text) => {
  expect(validateChapter(parse(text, file), openSession)).toEqual([]);
});

it.each(['setup: use cassandra', ''])('suggests no commands of another system in an exercise with "%s"', (setup) => {
  const exercise = `kind: do\nslug: e\ntitle: E\nquestion: Q\n${setup}\ngoal: expect ok\nsolution: crash c; set x 1`;
  const scenes = buildScenes(
    parse(`## A\n~~~cap\nuse kubernetes\ncrash n1\n~~~\n## B\n~~~exercise\n${exercise}\n~~~`, 'a.md'),
  );
  expect(commandsToTry(createReaderState(scenes, 1)).slice(0, 2)).toEqual(['crash NODE', 'help set']);
});
