import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { substituteChoices } from '../../src/book/exercises/design/parse.ts';
import { prepareBook } from '../../src/book/exercises/prepare.ts';
import { kindOf } from '../../src/book/exercises/registry.ts';
import { substituteInMarkdown } from '../../src/book/exercises/substitution.ts';
import { parseFragment } from '../../src/book/markdown/fragment.ts';
import { descendantsOf, plainText } from '../../src/book/markdown/model.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { readerAt, reopen } from '../tui/headless-reader.ts';
import { lessonWith, TEMPLATE, templateWith, withOnly } from './scenario-fixtures.ts';

const parse = (yaml: string) => parseLesson(lessonWith(yaml), 'lesson.md');
const prepare = (text: string) => {
  const { chapter, problems } = parseLesson(text, 'lesson.md');
  return prepareBook({ chapters: [chapter], problems }, openSession);
};
const exerciseOf = (yaml: string) => prepare(lessonWith(yaml)).chapters[0].sections[0].blocks[0].exercise;
const generatorOf = (yaml: string) => kindOf(exerciseOf(yaml)).generator(exerciseOf(yaml));
const textOf = (question) => runToCompletion(question.describe(openSession));
const contrastOf = (question) => runToCompletion(question.contrast(openSession));
const located = (problem): string => `${problem.at.line}: ${problem}`;

function drawMany(yaml: string, count: number) {
  const generator = generatorOf(yaml);
  return Array.from({ length: count }, (_, seed) => runToCompletion(generator.draw(seed, openSession)));
}

function check(yaml: string, strict = false, seed = 1): readonly string[] {
  const { chapter, problems } = parse(yaml);
  return [...problems, ...validateChapter(chapter, (options) => openSession({ seed, ...options }), strict)].map(
    located,
  );
}

const QUORUM_READ = `kind: predict
slug: quorum-read
title: Read and write quorums
vary: { w: [one, two, quorum], r: [one, two, quorum, all], side: [e, d e, c d e], at: [a, e] }
setup: |
  use cassandra a b c d e rf=5; set x old level=all
  partition $side; wait 30s
  set x new @a level=$w
only: expect ok              # a variant is used only if this holds after the setup
question: Five replicas hold "old". Then $side cannot reach the rest. What does the read return?
command: read x@$at level=$r
choices:                     # \`rule\` is shown when that choice is the right one
  - { value: new, rule: "The read at $r reached a replica that has the write." }
  - { value: old, rule: "A read at $r need not overlap a write at $w, and this one did not." }
  - { outcome: fail, rule: "The side of $at has too few replicas for a read at $r." }`;

describe('substitution', () => {
  const questionFor = (text: string, values = '[{ value: one, n: 1 }]'): string =>
    plainText(
      parseFragment(
        exerciseOf(templateWith(['vary:', `vary:\n  w: ${values}`], [/question: .*/, `question: ${text}`])).question,
      ),
    );

  it.each([
    ['$w and $w.n', 'one and 1'],
    ['It is $w. It is $w.n.', 'It is one. It is 1.'],
    ['x$\u007bw}self, $\u007bw.n}st and $\u007bw}.n', 'xoneself, 1st and one.n'],
    ['It costs $5 or $ 6', 'It costs $5 or $ 6'],
    ['Use \\$HOME or `\\$w`', 'Use $HOME or $w'],
  ])('turns %s into %s', (text, expected) => {
    expect(questionFor(text)).toBe(expected);
  });

  it('allows an empty value, and does not search values for references', () => {
    expect(questionFor('a($w)', '[""]')).toBe('a()');
    expect(questionFor('a $w', '[$at]')).toBe('a $at');
  });

  it.each([
    '*a*',
    '_a_ **b**',
    '[a](b)',
    '![a](b)',
    '<b>a</b>',
    '&amp;',
    '# a',
    '- a',
    '1. a',
    '> a',
    '`a`',
    '$a$',
    '\\(a\\)',
    '~~a~~',
    'a | b',
    'https://example.com',
    'www.example.com',
    'a@example.com',
  ])('keeps the value %s as text in Markdown', (value) => {
    for (const [markdown, kind] of [
      ['$v', 'text'],
      ['`$v`', 'code'],
    ]) {
      const nodes = parseFragment(substituteInMarkdown(markdown, () => value));
      expect(plainText(nodes)).toBe(value);
      expect(new Set(descendantsOf(nodes).map((node) => node.kind))).toEqual(new Set(['paragraph', kind]));
    }
  });

  it('leaves $ alone without vary', () => {
    const exercise = exerciseOf(
      'kind: predict\nslug: a\ntitle: A\nquestion: Is $HOME \\$x?\ncommand: read x\nchoices: [{ value: $a }, { value: b }]',
    );
    expect([exercise.question, exercise.choices[0].text, kindOf(exercise).generator(exercise)]).toEqual([
      'Is $HOME \\$x?',
      '$a',
      undefined,
    ]);
  });

  it('replaces only plain names in a design exercise', () => {
    const braced = '$\u007bw}';
    expect(substituteChoices(`$w $w.n $wide ${braced} \\$w $r`, [{ name: 'w', options: [] }], ['$&'])).toBe(
      `$& $&.n $wide ${braced} \\$& $r`,
    );
  });

  it('resolves the link definitions of the lesson', () => {
    const text = `${lessonWith(templateWith([/question: .*/, 'question: See [$at][docs].']))}\n[docs]: https://example.com/docs\n`;
    const { exercise } = prepare(text).chapters[0].sections[0].blocks[0];
    const drawn = runToCompletion(kindOf(exercise).generator(exercise).draw(1, openSession));
    expect(descendantsOf(parseFragment(drawn.exercise.question))).toContainEqual(
      expect.objectContaining({ href: 'https://example.com/docs' }),
    );
  });
});

describe('the errors in a template', () => {
  const vary = (entry: string) => ['  at: [b, c]', `  at: [b, c]\n  ${entry}`] as const;
  const add = (entry: string) => ['lesson:', `${entry}\nlesson:`] as const;
  const tenValues = '[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]';

  it('are none for valid ones', () => {
    expect(check(TEMPLATE, true)).toEqual([]);
    expect(check(QUORUM_READ, true)).toEqual([]);
  });

  it('are none for the example in the lesson reference', () => {
    const guide = readFileSync(new URL('../../chapters/reference/lessons.md', import.meta.url), 'utf8');
    const [, example] = /### Scenarios with parameters.*?```yaml\n(.*?)\n```/s.exec(guide);
    expect(check(example, true)).toEqual([]);
  });

  it.each([
    [
      ['partition c', 'partition $side'],
      '12: $side is not defined; define it in vary:, or write \\$side for the text itself',
    ],
    [['$level.n at', '$level.m at'], '14: $level.m is not defined; give each value of level the field m:'],
    [['rule: Node $at missed', 'rule: Node $a missed'], '18: $a is not defined'],
    [['An isolated replica', 'At $at'], '6: title: cannot use a parameter'],
    [['at: [b, c]', 'at: b'], '9: at: needs a list of values'],
    [['at: [b, c]', 'at: []'], '9: at: needs a list of values'],
    [['at: [b, c]', 'at: [b, b]'], '9: at has the value "b" twice'],
    [['at: [b, c]', 'at: [b, [c]]'], '9: a value must be text'],
    [['{ value: one, n: 1 }', 'one'], '8: this value of level lacks n:'],
    [vary('a-b: [x]'), '10: "a-b" is not a parameter name'],
    [[/vary:\n.*\n.*/, 'vary: [a]'], '7: vary: must map each parameter to its values'],
    [
      vary(`p: ${tenValues}\n  q: ${tenValues}\n  r: ${tenValues}`),
      '8: the values allow 4000 combinations; remove some values: the limit is 1000',
    ],
    [add('except: [{ att: b }]'), '20: vary: has no parameter att; did you mean at?'],
    [add('except: [{ at: d }]'), '20: "d" is not a value of at; one of b, c'],
    [add('except: [b]'), '20: an exception must map parameters to values'],
    [add('except: [{ at: [b, c] }]'), '20: except: leaves no variant'],
    [add('contrast: { att: x }'), '20: vary: has no parameter att'],
    [add('contrast: x'), '20: contrast: must map parameters to text'],
    [withOnly('read x'), '14: only: accepts only expect lines'],
    [[/vary:\n.*\n.*/, 'only: expect ok'], '7: only: applies only to an exercise with vary:'],
    [withOnly('expect fail'), '14: exercise isolated-read: only: holds for no variant; loosen it'],
    [withOnly('expect x@z = 1'), /^14: exercise isolated-read: with level=\w+, at=\w: expect x@z = 1 was rejected/],
    [
      ['at: [b, c]', 'at: [b, z]'],
      /^15: exercise isolated-read: with level=\w+, at=z: this command was rejected: .*; .+/,
    ],
    [['at: [b, c]', `at: [b, 'c "']`], /^15: exercise isolated-read: with level=\w+, at="c "": .*; .+/],
    [['wait 30s', 'wait 30s; expect x@c = new'], /^12: .*with level=.*expect x@c = new does not hold/],
    [['outcome: fail', 'outcome: unknown'], /^3: .*with level=quorum, at=c: no choice is right .*; add a choice/],
    [
      ['outcome: fail', 'text: other, expect: expect not unknown'],
      /^3: .*with level=.*several choices are right: "\w+" and "other"; make/,
    ],
    [['outcome: fail', 'text: new, outcome: fail'], /^3: .*two choices read "new"/],
    [['at: [b, c]', 'at: [a, b]'], /^3: .*every variant has the answer "new", as with level=.*; add values/],
    [
      ['use cassandra;', 'use etcd; loss a b 50%; wait 1000d; use cassandra;'],
      /^3: .*the variant takes too long to simulate; shorten/,
    ],
  ])('include the result of the change %j', (change, expected) => {
    expect(check(templateWith(change))[0]).toMatch(expected);
  });

  it('include an answer that is valid on each seed but differs between them', () => {
    const yaml = `kind: predict
slug: election
title: An election
vary: { pause: [10s, 11s, 12s, 13s, 14s, 15s] }
setup: use etcd; wait $pause; crash a
question: Who wins?
command: wait 10s
choices: [{ text: b, expect: expect leader b }, { text: c, expect: expect leader c }]`;
    const problems = [1, 2, 3].flatMap((seed) => check(yaml, false, seed));
    expect(problems).toContainEqual(
      expect.stringMatching(
        /^3: .*with pause=1\ds: the answer depends on the seed: "." with seed \d, but "." with seed \d; remove the race/,
      ),
    );
  });

  it.each([
    [
      ['level: [{ value: one, n: 1 }, { value: quorum, n: 2 }]', 'level: [{ value: one, n: 1 }]'],
      '19: exercise isolated-read: the choice "fail" is never right',
    ],
    [[', rule: Node $at missed the write.', ''], '18: exercise isolated-read: the choice "old" has no rule'],
    [vary('spare: [x]'), '10: exercise isolated-read: the parameter spare is not used'],
  ])('include the change %j only as advice', (change, expected) => {
    expect(check(templateWith(change))).toEqual([]);
    expect(check(templateWith(change), true)).toEqual([expect.stringContaining(expected)]);
  });

  it('are looked for in a sample if there are many variants', () => {
    let sessions = 0;
    const { chapter } = parse(`kind: predict
slug: many
title: Many
vary: { a: ${tenValues}, b: ${tenValues}, c: ${tenValues} }
setup: set x $a; set y $b$c
question: What is x?
command: read x
choices: [{ value: 0 }, { text: more, expect: expect not 0 }]`);
    const open = (options) => {
      sessions++;
      return openSession(options);
    };
    expect(validateChapter(chapter, open, false)).toEqual([]);
    expect(sessions).toBeGreaterThanOrEqual(2 * 200);
    expect(sessions).toBeLessThan(2 * 210);
  });
});

describe('the questions of a template', () => {
  it('have each answer about equally often, although half of the variants share one', () => {
    const answers = drawMany(TEMPLATE, 300).map(({ exercise }) => exercise.command[0].source.replace(/@b.*/, '@b'));
    for (const command of ['read x@b', 'read x@c level=one', 'read x@c level=quorum']) {
      const count = answers.filter((answer) => answer === command).length;
      expect(Math.abs(count - 100)).toBeLessThan(25);
    }
  });

  it('do not depend on what was drawn before', () => {
    expect(textOf(drawMany(QUORUM_READ, 6).at(-1))).toEqual(
      textOf(runToCompletion(generatorOf(QUORUM_READ).draw(5, openSession))),
    );
  });

  it('run each variant at most once', () => {
    const generator = generatorOf(TEMPLATE);
    let runs = 0;
    const open = (options) => {
      if (options.seed !== undefined) runs++;
      return openSession(options);
    };
    for (let seed = 0; seed < 30; seed++) runToCompletion(generator.draw(seed, open));
    expect(runs).toBeLessThanOrEqual(4);
  });

  it('leave out what only: and except: exclude', () => {
    const yaml = templateWith(withOnly('expect x@$at = old'), ['lesson:', 'except: [{ level: quorum }]\nlesson:']);
    const questions = drawMany(yaml, 12);
    expect(new Set(questions.map(({ exercise }) => exercise.command[0].source))).toEqual(
      new Set(['read x@c level=one']),
    );
    // A single answer is the author's error, but practice must go on.
    expect(contrastOf(questions[0]).key).toBe(questions[0].key);
  });

  it('are described with the visible results, the rule and a script, but without only:', () => {
    const yaml = templateWith(withOnly('expect ok'), ['{ outcome: fail', '{ text: fail, expect: expect op 6 fail']);
    const text = drawMany(yaml, 12)
      .map(textOf)
      .find(({ answer }) => answer === 'fail');
    expect(text.question.split('\n')).toEqual([
      '> use cassandra',
      '  3 nodes: a b c',
      '> set x old level=all',
      '> partition c',
      '  c is isolated',
      '> wait 30s',
      '  30 s later',
      '> set x new @a level=quorum',
      '  acknowledged, after 1 ms',
      '> read x@c level=quorum',
      '',
      'What does a read of 2 at c return?',
    ]);
    expect(text.explanation).toBe('R = 2 is too many for c. The level was quorum.');
    expect(text.script).toBe(
      'use cassandra; set x old level=all\npartition c; wait 30s\nset x new @a level=quorum\nread x@c level=quorum\nexpect op 6 fail\n',
    );
  });

  it('are contrasted by one change, with the choices in the same order', () => {
    for (const question of drawMany(QUORUM_READ, 12)) {
      const contrast = contrastOf(question);
      expect(contrast.key.split(' ').filter((value, i) => value !== question.key.split(' ')[i])).toHaveLength(1);
      expect(textOf(contrast).choices).toEqual(textOf(question).choices);
    }
  });

  it('are contrasted by changes that keep the answer, and by changes that do not', () => {
    const keeps = drawMany(QUORUM_READ, 24).map(
      (question) => textOf(contrastOf(question)).answer === textOf(question).answer,
    );
    expect(new Set(keeps)).toEqual(new Set([true, false]));
  });

  const onlyAtC = ['at: [b, c]', 'at: [c]'] as const;
  const optionalHeal = [
    onlyAtC,
    [/level: \[.*/, 'level: [{ value: one, n: 1 }]\n  fix: ["", heal]'],
    ['question:', '  $fix\n  wait 1m\nquestion:'],
  ];
  it.each([
    [
      [onlyAtC],
      [
        'One change: read x@c level=one instead of level=quorum.',
        'One change: read x@c level=quorum instead of read x@c level=one.',
      ],
    ],
    [
      [onlyAtC, ['lesson:', 'contrast: { level: R is $level.n }\nlesson:']],
      ['One change: R is 1.', 'One change: R is 2.'],
    ],
    [optionalHeal, ['One change: with heal.', 'One change: without heal.']],
    [[['lesson:', 'except: [{ level: one, at: b }, { level: quorum, at: c }]\nlesson:']], ['A similar case.']],
  ])('say what a contrast changes (%#)', (changes, expected) => {
    const leads = drawMany(templateWith(...changes), 12).map((question) =>
      plainText(parseFragment(contrastOf(question).exercise.question).slice(0, 1)),
    );
    expect([...new Set(leads)].sort()).toEqual(expected);
  });
});

describe('a template in a lesson', () => {
  // The first combination fails `only`, and the question's command begins with another line.
  const yaml = templateWith(withOnly('expect x@$at = old'), [
    'command: read x@$at level=$level',
    'command: |\n  read x@a\n  read x@$at level=one',
  ]);
  const open = (source = yaml) => readerAt('1', {}, prepare(lessonWith(source)).chapters);

  it('shows a usable variant that depends on the slug', () => {
    const commands = ['one', 'two', 'three', 'four', 'five', 'six'].map(
      (slug) => exerciseOf(templateWith(withOnly('expect x@$at = old'), ['isolated-read', slug])).command[0].source,
    );
    expect(new Set(commands)).toEqual(new Set(['read x@c level=one', 'read x@c level=quorum']));
  });

  it("hides the nodes' values and the results of command: until it is answered", async () => {
    const reader = await open();
    expect(reader.screen).toMatch(/\[a: \?\].*\[b: \?\].*\[c: \?\]/);
    expect(reader.screen).toMatch(/set x new @a level=quorum +acknowledged.*\n.*read x@a *\n/);
    expect(reader.screen).not.toContain('expect');
    await reader.answer('2');
    expect(reader.screen).toMatch(/read x@a +new/);
    expect(reader.screen).toContain('[c: x=old (stale)]');
  });

  it('hides which node leads until it is answered', async () => {
    const reader = await open(
      templateWith(
        [/setup: \|\n.*\n.*\n.*/, 'setup: use etcd; set x new; partition a; wait 10s'],
        [' level=$level', ''],
      ),
    );
    expect(reader.screen).not.toContain('★');
    await reader.answer('1');
    expect(reader.screen).toContain('★');
  });

  it("shows the rule after any answer, and a choice's feedback only if it is wrong", async () => {
    const wrong = await open();
    await wrong.answer('1');
    expect(wrong.screen).toMatch(/Correct answer: old\s+Node c is alone\.\s+Node c missed the write\./);
    const right = await open(templateWith(['at: [b, c]', 'at: [b]']));
    await right.answer('1');
    expect(right.screen).toMatch(/Correct: new\s+Node b has the write\./);
  });

  it('shows the rule of an exercise without vary', async () => {
    const fixed =
      'kind: predict\nslug: a\ntitle: A\nsetup: set x 1\nquestion: What is x?\ncommand: read x\nchoices: [{ value: 1, rule: It was set. }, { value: 2 }]';
    const reader = await open(fixed);
    await reader.answer('2');
    expect(reader.screen).toContain('It was set.');
    expect(check(fixed, true)).toEqual([]);
  });

  it('is saved and resumed', async () => {
    const reader = await open();
    await reader.answer('1');
    const resumed = await reopen(reader, prepare(lessonWith(yaml)).chapters);
    expect(resumed.screen).toMatch(/Your answer: new\s+Correct answer: old/);
  });

  it('becomes a broken block if it has no usable variant', () => {
    const { chapters, problems } = prepare(lessonWith(templateWith(withOnly('expect fail'))));
    expect(chapters[0].sections[0].blocks.map(({ kind }) => kind)).toEqual(['broken']);
    expect(problems.map(({ at }) => [at.file, at.line])).toEqual([['lesson.md', 14]]);
  });
});
