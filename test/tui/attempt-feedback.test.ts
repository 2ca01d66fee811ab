import { describe, expect, it } from 'vitest';
import { buildChapter, codeFence } from '../book/chapter-fixtures.ts';
import { book, readerAt, reopen } from './headless-reader.ts';

const textOf = ({ screen }) => screen.replace(/\s+/g, ' ');
const countOf = (text, part) => text.split(part).length - 1;

async function typeAt(name, lines, chapters = book) {
  const reader = await readerAt(name, { rows: 60 }, chapters);
  await reader.advanceToQuestion();
  for (const line of lines) await reader.type(line);
  return reader;
}

function typeInLesson(fields, lines) {
  const exercise = {
    kind: 'do',
    slug: 'own',
    title: 'Own',
    setup: 'use etcd; set x old',
    question: 'Go.',
    lesson: 'Well done.',
    ...fields,
  };
  const yaml = Object.entries({ solution: 'set x new', ...exercise }).map(
    ([key, value]) => `${key}: ${JSON.stringify(value)}`,
  );
  return typeAt('own', lines, [buildChapter(codeFence('exercise', yaml.join('\n')))]);
}

describe('an open box', () => {
  it.each([
    ['fast-and-fresh', ['mara: consistency one'], "· his read takes under 5 ms (in the test, Carl's read took 400 ms)"],
    ['keep-writing', ['wait 5s', 'ben@c: set seat Ben'], '· c stores seat=ben (c has seat=Ben)'],
    ['levels/stale-read', ['read x @c'], '(your read at c returned apple, which is not stale)'],
    [
      'levels/kubernetes',
      ['crash cp3'],
      '· no cp node accepts a change (in the test, the scale command at cp1 succeeded)',
    ],
    ['orphan-entry', ['crash a'], '· the seat is still free (in the test, a has seat=ana)'],
    ['gone-without-cut', ['partition a'], '· there is no partition (`partition a` was used)'],
    ['pay-once', ['late: lock payout', 'late: set paid late @bank'], '(in the test, paid was written twice)'],
    ['last-ticket', ['ana@a: set seat ana'], "(in the test, Ben's cas succeeded)"],
    ['ghost-order', ['set dinner ana @b'], "survive if b fails (in the test, carl's read returned no value"],
    ['pay-once', ['late: lock payout', 'set paid late @bank fence=6'], '(your write at bank was not sent by late)'],
  ])('says what was found in %s after %j', async (name, lines, expected) => {
    expect(textOf(await typeAt(name, lines))).toContain(expected);
  });

  it('does not blame an operation of the step before a fault', async () => {
    const text = textOf(await typeAt('two-experiments', ['set price 45 @a', 'read price@b', 'partition b']));
    expect(text).toContain('✓ a read is stale before any fault · in a partition, a writes 50 and b writes 55 ─');
  });

  it('ends in an ellipsis if feedback covers its last row', async () => {
    const reader = await readerAt('pay-once');
    await reader.advanceToQuestion();
    await reader.type('late: lock payout');
    await reader.type('late: set paid late @bank');
    expect(textOf(reader)).toContain("got the lock (late's write … ── your commands");
  });

  it('does not say that a rejected operation wrote its value', async () => {
    expect(textOf(await typeAt('eight-left', ['ana: cas left 8 7']))).toContain("Ana's cas tried to write 7");
  });

  it('says nothing before the reader acts, or about the operations of the setup', async () => {
    expect(textOf(await typeAt('fast-and-fresh', ['show']))).not.toMatch(/\(in the test|Test:/);
    expect(textOf(await typeAt('eight-left', ['wait 1s']))).toContain("· the other buyer's write of 9 is rejected ─");
  });

  it('does not report an empty read of a key that nobody has written', async () => {
    expect(textOf(await typeAt('lying-ok', ['partition b']))).not.toContain('returned no value');
  });

  it('never gives the value that the reader must work out', async () => {
    const reader = await typeAt('levels/siblings', ['read stock', 'set stock 4', 'read stock', 'why']);
    expect(textOf(reader)).toContain('your read at a returned 4');
    expect(textOf(reader).split('Type ')[0]).not.toMatch(/\b5\b/);
  });

  it('takes in the unlabelled expectations of a test', async () => {
    const again = ['expect x@b = new', 'expect x@a = new  # a and b have it', 'expect y@a = 1'];
    const reader = await typeInLesson({ again }, ['partition b', 'set x new']);
    expect(textOf(reader)).toContain(
      '· a and b have it (b has x=old) · the rest of the test passes (a has no value for y)',
    );
  });
});

describe('a failing test', () => {
  it('shows its deciding operation once, without its housekeeping or an error mark', async () => {
    const text = textOf(await typeAt('levels/quorums', ['config level=two', 'wait 1s', 'show']));
    expect(countOf(text, 'Test: read x @a apple, stale (type why test)')).toBe(1);
    expect(countOf(text, 'a and b are two replicas')).toBe(1);
    expect(text).not.toMatch(/restart|✗/);
  });

  it('is replaced by the passing test', async () => {
    const reader = await typeAt('levels/quorums', ['config level=two', 'config level=three']);
    expect(textOf(reader)).toContain('The test passed.');
    expect(textOf(reader)).not.toMatch(/Test:|after the test|partition a b/);
    await reader.type('why test');
    expect(textOf(reader)).toContain('The test ran: partition a b; wait 30s');
  });

  it('does not quote a command of the solution', async () => {
    const reader = await typeAt('double-payout', ['late: set staff late @bank fence=100']);
    expect(textOf(reader)).toContain("in the test, late's write failed");
    expect(textOf(reader)).not.toContain('fence=3');
  });
});

describe('why', () => {
  it.each([
    [
      'a failed test',
      'levels/quorums',
      ['config level=two', 'why'],
      /About the test's read x @a: The read is stale.*Remedies are hidden/,
    ],
    [
      'a failed test on the same line',
      'levels/kubernetes',
      ['crash cp3; why'],
      /About the test's scale.*cp1 and cp2 still formed a majority/,
    ],
    ['the last box after a win', 'levels/quorums', ['config level=three', 'why'], /About the test's read x @a:/],
    ['the test by name', 'cart-again', ['delete parking', 'why test'], /About the test's ana: read parking level=all:/],
    [
      'the test again with more',
      'cart-again',
      ['delete parking', 'why test', 'why more'],
      /> why more About the test's/,
    ],
    [
      'an older operation that the test decides',
      'orphan-entry',
      ['wait 1ms', 'why'],
      /About ana@a: set seat ana, in the test:/,
    ],
    [
      'the last command if there is no test',
      'levels/partition',
      ['partition c', 'why test'],
      /has no test, so this is about your last command/,
    ],
  ])('explains %s', async (_, name, lines, expected) => {
    expect(textOf(await typeAt(name, lines))).toMatch(expected);
  });

  it.each([
    ['an operation that did not win', 'cart-again', ['delete parking', 'why']],
    ['the setup', 'ghost-order', ['why']],
    ['a command after the win', 'levels/quorums', ['config level=three', 'crash a', 'why']],
    ['a numbered command', 'levels/quorums', ['config level=two', 'why 2', 'why more']],
  ])('stays with %s', async (_, name, lines) => {
    const { state } = await typeAt(name, lines);
    expect(state.panel.log.at(-1).numbers).toHaveLength(1);
    expect(JSON.stringify(state.panel.log)).not.toContain("the test's");
  });

  it("draws the test's cluster, cites no number of its commands, and leaves the attempt alone", async () => {
    const reader = await typeAt('levels/quorums', ['config level=two', 'why']);
    expect(textOf(reader)).toMatch(/┌ b .*╳ ┌ c .*after the test/);
    expect(textOf(reader)).toContain('by `partition a b`.');
    await reader.type('read x');
    expect(textOf(reader)).not.toContain('after the test');
    expect(textOf(reader)).toContain('> read x apple,');
  });

  it('is replayed from a bookmark', async () => {
    const reader = await typeAt('fast-and-fresh', ['carl: consistency one; why']);
    expect(textOf(await reopen(reader, book, { rows: 60 }))).toContain("About the test's carl@b: read price:");
  });
});

it.each([
  ['fast-and-fresh', ['carl: consistency one', 'play'], 'carl@b: read price'],
  ['cart-again', ['delete parking', 'play'], 'delete parking'],
  ['cart-again', ['delete parking', 'play test'], 'ana: read parking level=all'],
])('play in %s after %j plays %s', async (name, lines, command) => {
  expect((await typeAt(name, lines)).state.player.play.command).toBe(command);
});

describe('a test that cannot finish', () => {
  it('names the command that cannot run, and does not judge an earlier result in its place', async () => {
    const reader = await typeInLesson(
      { setup: 'use cassandra', again: 'read x; expect ok  # it works', goal: 'expect x@a = 1' },
      ['config level=any; set x 1', 'why test'],
    );
    expect(textOf(reader)).toContain('· it works (the test did not get this far)');
    expect(countOf(textOf(reader), 'The test cannot run `read x`: ANY ConsistencyLevel')).toBe(2);
  });

  it.each([
    ['a fault that is in effect already', { again: 'crash c' }, 'crash c', true],
    ['a fault that applies to only some of its nodes', { again: 'crash b c' }, 'crash c', false],
    [
      'a command that is rejected after a listed alternative',
      { again: 'crash b c', also: ['crash c; set x new'] },
      'crash c',
      true,
    ],
    ['a node that does not exist', { again: 'crash z', also: ['crash c; set x new'] }, 'wait 1s', false],
  ])('with %s', async (_, fields, line, isSolved) => {
    const text = textOf(await typeInLesson({ ...fields, goal: 'expect x@a = new' }, [line, 'set x new']));
    expect([text.includes('Well done.'), text.includes('The test cannot run')]).toEqual([isSolved, !isSolved]);
  });

  it('is stopped if it never ends', async () => {
    const reader = await typeInLesson({ again: 'wait 300d', goal: 'expect x@a = old; expect y@a = 1' }, [
      'loss a b 1%; set y 1',
    ]);
    expect(textOf(reader)).toContain('The test does not end: `wait 300d` was stopped');
    expect(textOf(reader)).not.toContain('Well done.');
  });
});

it('does not say that a test has yet to start once every goal is met', async () => {
  const solution = ['late: set staff late @bank fence=3', 'early: set staff early @bank fence=1'];
  const text = textOf(await typeAt('double-payout', [...solution, 'why test']));
  expect(text).toContain('About the last command');
  expect(text).not.toContain('The test starts');
});
