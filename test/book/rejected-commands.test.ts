import { describe, expect, it } from 'vitest';
import { validateChapter } from '../../src/book/validate/chapter.ts';
import { validatePictures } from '../../src/book/validate/pictures.ts';
import { buildChapter, codeFence, FRONT_MATTER, openTestSession } from './chapter-fixtures.ts';

/** Valid blocks with a slot in each field that holds commands: `<name>`, or `<name?>` for an `expect`. */
const exercise = (yaml: string): string => codeFence('exercise', `slug: s\ntitle: T\nquestion: Q?\n${yaml.trim()}`);

const CHOICES = `
choices:
  - value: apple
  - text: other
    expect: expect pear<choice?>`;

const BLOCKS: Readonly<Record<string, string>> = {
  run: codeFence('guess', `ask: Q?${CHOICES}`) + codeFence('cap name=n', 'set x apple<commands>\nread x'),
  transcript: codeFence('cap transcript', '> set x apple<commands>'),
  picture:
    codeFence('cap', 'use etcd p q r') +
    codeFence('cap picture', '> crash q') +
    codeFence('cap picture', '> restart q<commands>'),
  twins: codeFence('cap twins c', '# One\nstate c\n# Two\nset x 1<commands>\nstate c'),
  timeline: codeFence('cap timeline', '# one\nuse etcd<commands>\nset x 1\n# two\nset x 2\nexpect ok<expectation?>'),
  do: exercise(`
kind: do
setup: set x init<setup>
goal: expect x@a = apple<goal?>
again: settle<again>
solution: |
  set x apple<solution>
  show<after the goal>
also:
  - |
    set x apple @b<also>
    show<also after the goal>
near:
  - commands: set x pear<near>
    when: expect x@a = pear<when?>
    feedback: No.`),
  predict: exercise(`kind: predict\nsetup: set x apple<setup>\ncommand: read x<command>${CHOICES}`),
  judge: exercise(
    `kind: judge\nsetup: use etcd<setup>\nhistory: set x apple<history>\ncommand: read x<command>${CHOICES}`,
  ),
  order: exercise(`
kind: order
setup: use etcd<setup>
command: |
  show<command>
  set x apple
items:
  - text: a has it
    when: expect x@a = apple<condition?>
  - text: c has it
    when: show<command in a condition>; expect x@c = apple`),
  design: exercise(`
kind: design
setup: use etcd<setup>
choose: { value: [apple, pear] }
incidents:
  - run: set x $value<run>
    goal: expect x@a = apple<goal?>`),
  diagnose: exercise(`
kind: diagnose
setup: set x old<setup>
faults:
  - text: crashed
    commands: crash c<fault>
    explanation: E.
  - text: cut off
    commands: partition c
    explanation: E.
after: wait 5s<after>
probes: read x@c level=serializable`),
};

const SLOT = /<[a-z ]+\??>/g;

function validate(body: string) {
  const chapter = buildChapter(body);
  return [
    ...validateChapter(chapter, openTestSession, false),
    ...validatePictures(chapter, FRONT_MATTER + body, openTestSession),
  ];
}

describe.each(Object.entries(BLOCKS))('%s', (_, block) => {
  it('is valid with empty slots', () => {
    expect(validate(block.replace(SLOT, ''))).toEqual([]);
  });

  it.each(block.match(SLOT) ?? [])('reports a rejected command in %s with its line and a remedy', (slot) => {
    const command = slot.endsWith('?>') ? 'expect x@z = 1' : 'restart z';
    const body = block.replace(slot, `; ${command}`).replace(SLOT, '');
    const line = (FRONT_MATTER + block).split('\n').findIndex((text) => text.includes(slot)) + 1;
    expect(validate(body)[0]).toMatchObject({
      what: expect.stringContaining('was rejected'),
      remedy: expect.any(String),
      at: { line },
    });
  });
});

it.each(['do', 'predict'])('reports a failed expectation in the setup of %s, as export does', (kind) => {
  const body = BLOCKS[kind].replace('<setup>', '; expect fail').replace(SLOT, '');
  expect(validate(body)).toMatchObject([
    { what: expect.stringContaining('expect fail does not hold'), at: { line: 12 } },
  ]);
});
