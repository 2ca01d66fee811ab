import { describe, expect, it } from 'vitest';
import { parsePrediction } from '../../src/book/parse/choices.ts';
import { parseExercise } from '../../src/book/parse/exercise.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { stripPrivateText } from '../../src/book/parse/private-text.ts';
import { lessonNameOf } from '../../src/book/renames.ts';
import { COMMAND_EXERCISE_YAML } from './chapter-fixtures.ts';

const GUESS = `ask: |
  What does c
  return?

choices:
  - value: apple
    feedback: "It is stale: c lags."
  - { outcome: fail, text: An error }
  - outcome: unknown`;

/** `~` marks the unusual space. */
const guess = (text: string, space = '\u00a0'): unknown => parsePrediction(text.replaceAll('~', space).split('\n'), 1);
const withoutPositions = (value: unknown): string =>
  JSON.stringify(value, (key, part) => (['at', 'column'].includes(key) ? undefined : part));

describe('unusual spaces in YAML', () => {
  const edits: readonly (readonly [string, (text: string) => string])[] = [
    ['after a colon', (text) => text.replace(/(?<!stale): /g, ':~')],
    ['after a dash', (text) => text.replaceAll('- ', '-~')],
    ['as indentation', (text) => text.replace(/^ +/gm, (indent) => '~'.repeat(indent.length))],
    ['as part of the indentation', (text) => text.replaceAll('  ', '~ ')],
    ['after a quoted string or a block indicator', (text) => text.replace(/["|}]$/gm, '$&~')],
    ['on a blank line', (text) => text.replace('\n\n', '\n~\n')],
    ['before a colon', (text) => text.replace(/(ask|choices|feedback):/g, '$1~:')],
  ];

  it.each(edits)('are plain spaces %s', (_, edit) => {
    for (const space of ['\u00a0', '\u202f', '\u2003', '\u3000'])
      expect(withoutPositions(guess(edit(GUESS), space))).toBe(withoutPositions(guess(GUESS)));
  });

  it('have no width if they are invisible', () => {
    const text = GUESS.replace(/^/gm, '~').replace('value: ', 'value:~').replace('choices:', 'choices~:');
    for (const space of ['\u200b', '\ufeff', '\u2060'])
      expect(withoutPositions(guess(text, space))).toBe(withoutPositions(guess(GUESS)));
  });

  it('stay in a text, even if the block needs other repairs', () => {
    const text = GUESS.replace('return?', '~note:~10~ms\n  -~or~?')
      .replace('value: ', 'value:~')
      .replace('An error', '"An,~error"');
    expect(guess(text)).toMatchObject({
      ask: 'What does c\n\u00a0note:\u00a010\u00a0ms\n-\u00a0or\u00a0?',
      choices: [{ text: 'apple' }, { text: 'An,\u00a0error' }, { text: "the request's outcome is unknown" }],
    });
  });

  it('do not turn a list item into a mapping if it is valid as text', () => {
    const body = COMMAND_EXERCISE_YAML.replace(/^hints:.*/m, 'hints:\n  - note:\u00a0think\n  - Look.').split('\n');
    expect(JSON.stringify(parseExercise(body, 1))).toContain('"note:\u00a0think"');
  });

  it('do not hide a key of the front matter', () => {
    const { chapter, problems } = parseLesson(
      '---\ntitle:\u00a0Quorums\n\u200bminutes\u00a0: 7\n---\n\nText.\n',
      'a.md',
    );
    expect([chapter?.sourceTitle, chapter?.minutes, problems]).toEqual(['Quorums', 7, []]);
  });

  it.each([
    ['\u200b', 'an invisible character (U+200B)'],
    ['\u00a0', 'a no-break space (U+00A0)'],
    ['\u2003', 'a special space (U+2003)'],
  ])('are named in an error that remains: %j', (space, name) => {
    const { problems } = parseLesson(`---\nminutes: 1${space}0\n---\n\nText.\n`, 'a.md');
    expect(problems).toMatchObject([{ what: expect.stringContaining(`column 11 has ${name}`), at: { line: 2 } }]);
  });

  it('are plain spaces before a comment, and in the further lines of a flow mapping', () => {
    const text = GUESS.replace('choices:', '~# The choices\nchoices:').replace('fail, text: ', 'fail,\n      text:~');
    expect(withoutPositions(guess(text))).toBe(withoutPositions(guess(text, ' ')));
  });
});

describe("an unusual space after a heading's hashes", () => {
  const LESSON =
    '#~Title\n\nText.\n\n##~Two\n\n###~Aside <!-- background -->\n\nMore.\n\n ##~~Three <!-- #third -->\nEnd.';
  const parseWith = (text: string, space: string) => parseLesson(text.replaceAll('~', space), 'a.md').chapter;

  it.each(['\u00a0', '\u202f', '\u2003', '\u3000', '\u2009'])('is a plain one at every level (case %#)', (space) => {
    const chapter = parseWith(LESSON, space);
    expect(chapter.sections.map(({ title, slug }) => `${slug} ${title}`)).toEqual([
      'start Title',
      'two Two',
      'third Three',
    ]);
    expect(chapter.title).toBe('Title');
    expect(withoutPositions(chapter.sections)).toBe(withoutPositions(parseWith(LESSON, ' ').sections));
  });

  it('leaves the name under which progress is stored, also in the source of an exported page', () => {
    const text = LESSON.replace('Title', 'Title <!-- private -->').replaceAll('~', '\u00a0');
    const { chapter } = parseLesson(text, 'a.md');
    const exported = stripPrivateText(chapter, text);
    expect(exported).not.toContain('private');
    expect([chapter, parseLesson(exported, 'a.md').chapter].map(lessonNameOf)).toEqual(['file-a-md/a', 'file-a-md/a']);
  });

  it('stays in code, and hashes without any space are text', () => {
    const { sections } = parseWith('##Two\n\n```\n##~fenced\n```\n\n    ##~indented\n', '\u00a0');
    expect(sections).toHaveLength(1);
    expect(JSON.stringify(sections)).toMatch(/##Two.*##\u00a0fenced.*##\u00a0indented/);
  });
});
