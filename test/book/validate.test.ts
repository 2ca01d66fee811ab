import { describe, expect, it } from 'vitest';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { findExerciseAdvice, validateChapter } from '../../src/book/validate/chapter.ts';
import { lintChapter, lintReadingTime } from '../../src/book/validate/lint.ts';
import {
  buildChapter,
  COMMAND_EXERCISE_YAML,
  codeFence,
  FRONT_MATTER,
  formatProblem,
  openTestSession,
  PREDICT_EXERCISE_YAML,
} from './chapter-fixtures.ts';

/** Each validation rule is tested with a chapter that violates only that rule. */

const validate = (body: string): string[] => validateChapter(buildChapter(body), openTestSession).map(formatProblem);

describe('block validation', () => {
  it('accepts a valid section', () => {
    expect(
      validate(
        `## One\n\n<!-- S2 -->\n\n${codeFence('cap', 'set x apple\nexpect ok')}\n${codeFence('cap', 'read x\nexpect apple')}`,
      ),
    ).toEqual([]);
  });

  it('reports the line of a rejected command', () => {
    expect(validate(codeFence('cap', 'set x apple\npartition a z'))).toEqual([
      expect.stringMatching(/^07-small\.md:9:1: this command was rejected: .*"?z"?/),
    ]);
  });

  it('reports a failed expectation', () => {
    expect(validate(codeFence('cap', 'set x apple\nread x\nexpect pear'))).toEqual([
      expect.stringMatching(/^07-small\.md:10:1: expect pear does not hold: .*apple/),
    ]);
  });

  it('continues the previous cluster unless a section starts with `use`', () => {
    const body = (first: string): string =>
      `${codeFence('cap', 'set x apple')}## Two\n${codeFence('cap', `${first}read x\nexpect apple`)}`;
    expect(validate(body(''))).toEqual([]);
    expect(validate(body('use etcd; '))).toEqual([expect.stringMatching(/expect apple does not hold/)]);
  });

  it('requires a run with an expect directly after a claim', () => {
    const expected = expect.stringMatching(/^07-small\.md:9:1: claim S7 is not backed by a run with an expect/);
    expect(validate('## One\n\n<!-- S7 -->\n')).toEqual([expected]);
    expect(validate(`## One\n\n<!-- S7 -->\n\n${codeFence('cap', 'set x apple')}`)).toEqual([expected]);
    expect(validate(`## One\n\n<!-- S7 -->\n\n## Two\n\n${codeFence('cap', 'set x apple\nexpect ok')}`)).toEqual([
      expected,
    ]);
    const withExpect = codeFence('cap', 'set x apple\nexpect ok');
    expect(validate(`## One\n\n<!-- S7 -->\n\n${codeFence('cap', 'set y pear')}${withExpect}`)).toEqual([expected]);
    expect(validate(`## One\n\n<!-- S7 -->\n\n${withExpect}`)).toEqual([]);
    expect(validate('## One\n\nSomebody said so. <!-- S7 cited -->\n')).toEqual([]);
  });

  it('runs both scenarios of a twins block', () => {
    const validateComparison = (second: string): string[] =>
      validate(codeFence('cap twins c', `# One\nstate c\n# Two\nset x apple\nstate c; ${second}`));
    expect(validateComparison('expect x@c = apple')).toEqual([]);
    expect(validateComparison('expect x@c = pear')).toEqual([
      expect.stringMatching(/^07-small\.md:12:1: expect x@c = pear does not hold/),
    ]);
  });
});

describe('predict exercise validation', () => {
  const validateEdited = (from: string | RegExp, to: string): string[] =>
    validate(codeFence('exercise', PREDICT_EXERCISE_YAML.replace(from, to)));

  it('accepts a valid exercise', () => {
    expect(validateEdited('', '')).toEqual([]);
  });

  it.each([
    ['a setup that is rejected', 'settle', 'partition z', /its setup or command was rejected/],
    ['a command that is rejected', 'command: read x@c', 'command: read x@z', /its setup or command was rejected/],
    [
      'an expectation that the system does not support',
      'expect: expect not ok',
      'expect: expect leader a',
      /expect leader a was rejected/,
    ],
    ['no right choice', 'value: init', 'value: pear\n    feedback: no', /all are wrong/],
    ['two right choices', 'expect: expect not ok', 'expect: expect ok', /2 are right/],
    [
      'a wrong choice without feedback',
      /\n {4}feedback: It cannot have heard of it\./,
      '',
      /the wrong choice "apple" has no feedback/,
    ],
  ])('reports %s', (_, from, to, expected) => {
    expect(validateEdited(from, to)).toEqual([expect.stringMatching(expected)]);
  });
});

describe('command exercise validation', () => {
  const validateEdited = (from: string | RegExp, to: string): string[] =>
    validate(codeFence('exercise', COMMAND_EXERCISE_YAML.replace(from, to)));

  it('accepts a valid exercise', () => {
    expect(validateEdited('', '')).toEqual([]);
  });

  it.each([
    ['a setup that is rejected', 'wait 1s', 'partition z', /its setup was rejected/],
    [
      'one hint',
      'hints: [Cut somebody off., Then ask it for its own copy.]',
      'hints: [Cut somebody off.]',
      /fewer than two hints/,
    ],
    ['a goal that is rejected', 'goal: expect stale', 'goal: expect nonsense of all kinds', /was rejected/],
    [
      'a setup that already meets the goal',
      'goal: expect stale',
      'goal: expect x@a = init',
      /its setup already satisfies the goal/,
    ],
    [
      'a solution that is rejected',
      'partition c\n  set x apple @a',
      'partition z\n  set x apple @a',
      /the solution was rejected/,
    ],
    [
      'a solution that misses the goal',
      'read x@c level=serializable\nalso',
      'read x@a\nalso',
      /the solution does not reach the goal: expect stale/,
    ],
    [
      'another solution that misses the goal',
      'read x@b level=serializable',
      'read x@b',
      /alternative solution 1 does not reach the goal/,
    ],
    [
      'another solution that is rejected',
      'read x@b level=serializable',
      'read x@z',
      /alternative solution 1 was rejected/,
    ],
    ['no other solution', /also:[\s\S]*?near/, 'near', /no alternative solution/],
    [
      'the same solution twice',
      /(also:\n {2}- \|\n)[\s\S]*?near/,
      '$1    partition  c\n    set x apple @a\n    read x@c level=serializable\nnear',
      /is the same as the solution/,
    ],
    [
      'a single near miss',
      /\n {2}- commands: \|\n {6}partition c\n {6}set x apple[\s\S]*/,
      '',
      /fewer than two near misses/,
    ],
    [
      'a near miss that is rejected',
      'partition c\n      read x@c level',
      'partition z\n      read x@c level',
      /near miss 1 was rejected/,
    ],
    [
      'a near miss that solves it',
      'set x apple\n      read x@c',
      'set x apple\n      read x@c level=serializable',
      /near miss 2 reaches the goal/,
    ],
    [
      'a near miss that changes nothing',
      'partition c\n      set x apple\n      read x@c',
      'show',
      /near miss 2 changes nothing/,
    ],
    [
      'duplicate feedback',
      'An ordinary read refuses.',
      'Nothing newer was written.',
      /near miss 2 has the same feedback as near miss 1/,
    ],
  ])('reports %s', (_, from, to, expected) => {
    expect(validateEdited(from, to)).toEqual([expect.stringMatching(expected)]);
  });

  it('reports a near miss that triggers the feedback of another', () => {
    expect(validateEdited('when: expect init; expect fresh', 'when: expect x@c = init')).toEqual([
      expect.stringMatching(/near miss 2 triggers the feedback of another near miss: Nothing newer was written/),
    ]);
  });

  it('reports a near miss that is never matched', () => {
    expect(validateEdited('when: expect unknown', 'when: expect stale')).toEqual([
      expect.stringMatching(/near miss 2 is not recognised/),
    ]);
  });
});

describe('guess block validation', () => {
  const guess = codeFence(
    'guess',
    'ask: What comes?\nchoices:\n  - value: apple\n  - value: pear\n    feedback: Nobody wrote it.',
  );
  const run = codeFence('cap name=comes', 'set x apple\nread x');

  it('takes value: none as a text', () => {
    expect(validate((guess + run).replaceAll('apple', 'none'))).toEqual([]);
  });

  it('accepts a valid prediction about a named block', () => {
    expect(validate(guess + run)).toEqual([]);
  });

  it.each([
    ['no right choice', guess.replace('value: apple', 'value: plum\n    feedback: no'), run, /all are wrong/],
    [
      'a wrong choice without feedback',
      guess.replace(/\n {4}feedback: .*/, ''),
      run,
      /the wrong choice "pear" has no feedback/,
    ],
    [
      'a choice that is rejected',
      guess.replace('value: pear', 'expect: expect x@z = 1\n    text: z'),
      run,
      /was rejected/,
    ],
    [
      'value: none for an absent key',
      guess.replace('value: apple', 'value: none\n    feedback: no'),
      run.replace('read x', 'read y'),
      /the text "none".*expect: expect none/,
    ],
    ['a block without a name', guess, run.replace(' name=comes', ''), /its block has no name/],
  ])('reports %s', (_, question, block, expected) => {
    expect(validate(question + block)).toEqual([expect.stringMatching(expected)]);
  });
});

describe('chapter lint', () => {
  const lint = (body: string): string[] => lintChapter(buildChapter(body), FRONT_MATTER + body).map(formatProblem);
  const words = 'word '.repeat(220).replace(/(?:word ){15}/g, '$&\n');

  it("leaves a talk's minutes to its speaker", () => {
    expect(lintReadingTime(buildChapter('Two words.\n\n<!-- note: Tell the story. -->'))).toEqual([]);
    const talk = '---\nminutes: 10\n---\n\nTwo words.';
    expect(lintReadingTime(parseLesson(talk, 'talk.md').chapter)).toEqual([]);
  });

  it("does not hold a task's hint to the width of a command", () => {
    const task = codeFence('cap try', `set x 1\nexpect ok\n# hint: ${'word '.repeat(30)}`);
    expect(lint(`${words}\n\n${task}`)).toEqual([]);
  });

  it('accepts a well-formed page', () => {
    expect(
      lint(`${words}\n\n| ${'wide '.repeat(30)} |\n| --- |\n\n${codeFence('cap', 'set x apple # ★ ▲ ╱')}`),
    ).toEqual([]);
  });

  it.each([
    ['prose wider than 120 columns', `${words}\n${'x'.repeat(121)}`, /121 columns wide; the limit is 120/],
    [
      'a command wider than 60',
      `${words}\n\n${codeFence('cap', `set x ${'y'.repeat(55)}`)}`,
      /61 columns wide; the limit is 60/,
    ],
    [
      'recorded output wider than 80',
      `${words}\n\n${codeFence('cap transcript', `> read x\n${'y'.repeat(81)}`)}`,
      /81 columns wide; the limit is 80/,
    ],
    ['an emoji in a picture', `${words}\n~~~\n\u{1f600}\n~~~`, /is not one column wide/],
    ['a symbol with an emoji variation selector', `${words}\n~~~\n\u2601\ufe0f\n~~~`, /is not one column wide/],
    ['a number from a run that is not there', `${words}\n81 ms <!-- =wan 3 took -->`, /there is no command wan 3/],
    ['a mark without a number', `${words}\nquick <!-- =wan 3 took -->`, /this mark must follow a number/],
  ])('reports %s', (_, body, expected) => {
    expect(lint(body)).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    ['more', 'Two words.'],
    ['fewer', `${words}\n`.repeat(3)],
  ])('gives only advice if a lesson states %s minutes than it takes', (_, body) => {
    expect(lint(body)).toEqual([]);
    expect(lintReadingTime(buildChapter(body)).map(formatProblem)).toEqual([expect.stringMatching(/minutes: is 1/)]);
  });
});

describe('the flaws of an exercise that get advice', () => {
  const adviceOn = (fields: Record<string, unknown>): string[] => {
    const exercise = {
      kind: 'do',
      slug: 'e',
      title: 'E',
      setup: 'use cassandra; set x old level=all; delay a -> b 200ms',
      question: 'Write *new*, then read it on `b`. Use `set KEY VALUE` and `read`.',
      goal: 'expect new',
      solution: ['set x new level=all', 'read x@b'],
      ...fields,
    };
    const yaml = Object.entries(exercise).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    return findExerciseAdvice(buildChapter(codeFence('exercise', yaml.join('\n'))), openTestSession).map(
      ({ what }) => what,
    );
  };
  const near = [{ commands: ['set x new @a', 'read x@b'], feedback: 'Too early.' }];

  it.each([
    [
      'a solution in another order',
      { question: 'Use `read x@b` after `set x new level=all`.' },
      'commands in its question',
    ],
    ['commands that work with pauses', { question: 'Use `set x new @a` and `read x@b`.' }, 'commands in its question'],
    ['a code block', { question: '~~~\nset x new\nread x\n~~~' }, 'commands in its question'],
    ['waiting', { setup: 'use etcd; crash a', goal: 'expect leader in b c' }, '"wait 1s; wait 1m; wait 10m" alone'],
    ['healing', { setup: 'use etcd; partition c; set x new', goal: 'expect x@c = new' }, '"heal; '],
    ['a retry', { near }, '"set x new @a; read x@b; wait 30s; read x@b"'],
    ['an expectation without a label', { again: 'expect x@a = new' }, '"expect x@a = new" has no box of its own'],
    [
      'a near miss that wins before its last command',
      { near: [{ commands: 'set x new level=all; read x@b; set x no', feedback: 'No.' }] },
      'near miss 1 reaches the goal if its commands are typed one at a time',
    ],
    [
      'a near miss that only reads',
      { near: [{ commands: 'read x@b', feedback: 'No.' }] },
      'near miss 1 does not show its feedback',
    ],
    [
      'a needless reset',
      { near: [{ commands: 'set x new level=all', feedback: 'Type `reset`.' }] },
      'near miss 1 asks for reset, but "read x" then reaches the goal',
    ],
    [
      'near misses that differ only in a client',
      { near: ['ana', 'ben'].map((client) => ({ commands: `${client}: set x no`, feedback: `Not ${client}.` })) },
      'near miss 2 differs from near miss 1 only in client names',
    ],
  ])('include %s', (_, fields, expected) => {
    expect(adviceOn(fields)).toEqual([expect.stringContaining(expected)]);
  });

  it.each([
    ['forms and verbs in the question', {}],
    ['a retry, if the solution waits too', { near, solution: ['set x new', 'wait 1s', 'read x@b'] }],
    ['a goal that holds from the start, which is an error', { goal: 'expect x@a = old' }],
  ])('do not include %s', (_, fields) => {
    expect(adviceOn(fields)).toEqual([]);
  });
});
