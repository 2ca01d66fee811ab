import { memoize } from '../harness/memoize.ts';
import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { closingExpectationsOf, solutionOf, visibleCommandsOf } from '../../src/book/command-lines.ts';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import { wouldMeet } from '../../src/book/run/try-block.ts';
import { abridge, isCourseChapter } from '../../src/book/short-course.ts';
import { checkTryBlocks, prepareTryBlocks } from '../../src/book/validate/try-blocks.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { textWithAmpersand } from '../../src/lang/format.ts';
import { shippedBook } from '../harness/shipped-book.ts';
import { readProjectFile } from '../harness/transcripts.ts';

const workshop = parseLesson(readProjectFile('chapters/workshops/cap-60.md'), 'cap-60.md').chapter;
const triesOf = ({ blocks }) => blocks.filter(({ isTry }) => isTry);
const withTasks = [...shippedBook.chapters, workshop].filter(({ sections }) => sections.flatMap(triesOf).length > 0);
const preparedTasksOf = memoize((chapter) => prepareTryBlocks(chapter, openSession));

function findTask(name) {
  const chapter = withTasks.find(({ sections }) => sections.flatMap(triesOf).some((block) => block.name === name));
  const { block, start, goal } = preparedTasksOf(chapter).find((task) => task.block.name === name);
  const blocks = chapter.sections.flatMap((section) => section.blocks);
  return {
    isMetBy: (line) => runToCompletion(wouldMeet(start, parseGeneratedCommand(line).statements, goal)),
    wording: JSON.stringify([blocks[blocks.indexOf(block) - 1].nodes.at(-1), block.hints]),
  };
}

describe.each(withTasks.map((chapter) => [chapter.file, chapter]))('every task of %s', (_, chapter) => {
  it('can be met, is not met at its start, and needs each of its commands', () => {
    expect(checkTryBlocks(chapter, openSession)).toEqual({ errors: [], advice: [] });
  });

  it('has labels and one hint, which quote no command of the solution', () => {
    for (const { name, lines, hints } of chapter.sections.flatMap(triesOf)) {
      const labels = closingExpectationsOf(lines).map(({ remark }) => remark);
      expect.soft(labels, name).not.toContain(undefined);
      expect.soft(hints, name).toHaveLength(1);
      for (const { text } of solutionOf(lines).filter(({ words }) => words.length > 0))
        expect.soft([...labels, ...hints].join(' ').replaceAll('`', ' '), name).not.toContain(`${text} `);
    }
  });

  it('takes at most three commands, in any spelling, and ticks for no other key', () => {
    for (const { block, start, goal } of preparedTasksOf(chapter)) {
      const meets = (lines) =>
        runToCompletion(wouldMeet(start, parseGeneratedCommand(lines.join('; ')).statements, goal));
      const solution = solutionOf(block.lines).map(textWithAmpersand);
      const respelled = solution.map((text) =>
        text.replace(/(^|: )read /, '$1get ').replace(/^([^:]*\S)@(?!\w+:)/, '$1 @'),
      );
      const place = `line ${block.at.line}`;
      expect.soft(solution.length, place).toBeLessThanOrEqual(3);
      expect.soft(meets(respelled), place).toBe(true);
      expect.soft(meets(solution.flatMap((text) => ['show', 'history', text, 'why'])), place).toBe(true);
      expect.soft(meets(['show', 'history']), place).toBe(false);
      expect.soft(meets(['show', ...solution.slice(0, -1)]), place).toBe(false);
      const key = goal.row?.key;
      const withOtherKey = solution.map((text) => text.replace(new RegExp(`\\b${key}\\b`), 'other'));
      if (key !== undefined && withOtherKey.at(-1) !== solution.at(-1))
        expect.soft(meets(withOtherKey), place).toBe(false);
    }
  });
});

it.each([
  ['late-commit', 'pause b 20s; set seat ben; set seat ben; wait 20s', false],
  ['late-commit', 'pause b 20s; set seat ben; wait 20s', true],
  ['late-commit', 'crash b; set seat ben; restart b; wait 10s', true],
  ['quick', 'delay a c 5s; set seat ben; read seat@c', true],
  ['order-saved', 'config synchronous_standby_names=b; set order ana; kill a', true],
  ['promoted', 'promote b; read order@b; crash a; read order', false],
  ['promoted', 'promote b; read order@b; crash a; read order@b', true],
  ['no-quorum', 'crash cp1; wait 1m; curl shop@n1', false],
  ['no-quorum', 'crash cp1; wait 1m; curl shop@n1; crash cp2; wait 1m; curl shop@n1', true],
  ['home-burns', 'crash home1; crash home2; wait 10s; ben: cas seat free ben @lisbon', true],
  ['home-burns', 'crash home1; cas seat free ben @lisbon', false],
  ['home-burns', 'crash home1 lisbon; cas seat free ben', false],
  ['home-burns', 'crash home1 home2 lisbon; cas seat free ben', false],
  ['home-burns', 'crash home1 home2; set seat ben', false],
  ['three-sites', 'crash home; wait 1m; ben@boston: cas seat free ben', true],
  ['three-sites', 'cas seat free ben', false],
  ['three-sites', 'crash boston; wait 5s; cas seat free ben', false],
  ['three-sites', 'crash home; wait 5s; cas seat ana ben', false],
  ['three-sites', 'crash home; wait 5s; set seat ben', false],
  ['new-siblings', 'carl: set cart wine; ana: set cart soup; read cart', true],
  ['new-siblings', 'ana: set cart wine; ana: set cart soup; read cart', false],
  ['slow-clock', 'skew a -5s; set seat ana; read seat', true],
  ['slow-clock', 'skew a +60s; ana@b: set seat ana; read seat; skew b -60s; ana@b: set seat ana; read seat', false],
  ['set-merged', 'append cart drink @c; heal; settle', true],
  ['set-merged', 'append cart drink @c; append cart crisps @c; heal; settle', true],
  ['set-merged', 'append cart parking @c; heal; settle', false],
  ['set-merged', 'append cart drink @c; append cart parking @c; heal; settle', false],
  ['set-merged', 'append cart drink @c; append cart parking @a; heal; settle', false],
  ['deposed', 'delay a b 5s; wait 10s; delay a c 5s; wait 40s', false],
  ['caught-bug', 'hunt "two leaders"', true],
  ['caught-bug', 'config; config level=serializable; config level=linearizable; hunt two leaders seed=32', true],
  ['caught-bug', 'hunt two leaders runs=2', false],
  ['caught-bug', 'hunt stale read runs=2', false],
  ['caught-bug', 'set seat ben', false],
  ['stale-count', 'partition cp3; scale shop replicas=3; get deploy shop @cp3 resourceVersion=0', true],
  ['same-order', 'ben@boston: cas box free order7; read box', true],
  ['same-order', 'read box', false],
  ['same-order', 'cas box free order8; read box', false],
  ['same-order', 'set box order7; cas box free order7; read box', false],
  ['same-order', 'cas box free order7; read box level=serializable', false],
])('the task %s judges %s as %s', (task, line, expected) => {
  expect(findTask(task).isMetBy(line)).toBe(expected);
});

// Each row has a likely attempt, the words of the task or its hint that correct it, and the corrected attempt.
it.each([
  ['promoted', 'crash a; promote b; read order', '@b', 'crash a; promote b; read order@b'],
  ['set-merged', 'ben@c: append cart wine; heal; settle', 'the word `drink`', 'ben@c: append cart drink; heal; settle'],
  ['overruled', 'wait 30s; heal; wait 5s', '`settle` afterwards', 'wait 30s; heal; wait 5s; settle'],
  [
    'stale-count',
    'partition cp3; apply shop replicas=3; get deploy shop @cp3; get deploy shop @cp3 resourceVersion=0',
    '`reset` after a timeout',
    'partition cp3; apply shop replicas=3; get deploy shop @cp3 resourceVersion=0',
  ],
  [
    'caught-again',
    'heal; settle; read seat@b; read seat@c',
    '`settle` spreads the write',
    'heal; read seat@b; read seat@c',
  ],
  ['caught-again', 'read seat@b level=one; read seat@c', 'only quorum reads', 'heal; read seat@b; read seat@c'],
])('the task %s refuses %s, and says "%s"', (task, attempt, advice, corrected) => {
  const { isMetBy, wording } = findTask(task);
  expect([isMetBy(attempt), isMetBy(corrected)]).toEqual([false, true]);
  expect(wording).toContain(advice);
});

describe('a task that ends with a hunt', () => {
  const prepareTask = memoize((commands) => {
    const lesson = ['# Hunt', '', '```cap try', commands, 'expect not some config', '```', ''].join('\n');
    return prepareTryBlocks(parseLesson(lesson, 'hunt.md').chapter, openSession)[0];
  });
  const prepare = (setup, anomaly) => prepareTask(`use ${setup}\nhunt ${anomaly}`);

  function accepts(setup, wanted, typed) {
    const { start, goal } = prepare(setup, wanted);
    // Both hunts must find a counterexample, or the names would not decide the verdict.
    for (const anomaly of [wanted, typed]) expect(prepare(setup, anomaly).goal.row.script, anomaly).toBeDefined();
    return runToCompletion(wouldMeet(start, parseGeneratedCommand(`hunt ${typed}`).statements, goal));
  }

  it.each([
    ['cassandra', ['stale read', 'stale reads', 'stale', '"Stale  Read"', 'stale seed=2']],
    ['redis', ['lost write', 'lost writes', 'not no-lost-write', 'not no-lost-writes', 'not durable']],
    ['cassandra', ['not linearizable', 'not linearizability', 'not atomic']],
    ['cassandra', ['not t-staleness=1ms', 'not delta-atomic=1000us']],
    ['cassandra', ['diverged', 'not converged', 'expect converged']],
    ['cassandra', ['expect not stale', '"EXPECT not  stale"']],
  ])('on %s accepts each of %j for the others', (setup, [name, ...aliases]) => {
    for (const alias of aliases) {
      expect.soft(accepts(setup, name, alias), `${alias} for ${name}`).toBe(true);
      expect.soft(accepts(setup, alias, name), `${name} for ${alias}`).toBe(true);
    }
  });

  it.each([
    ['stale read', 'not linearizable'],
    ['not linearizable', 'not read-your-writes'],
    ['not t-staleness=1ms', 'not t-staleness=2ms'],
    ['expect not stale', 'expect ok'],
  ])('for %s does not accept %s', (wanted, typed) => {
    expect(accepts('cassandra', wanted, typed)).toBe(false);
  });
});

describe('the short course', () => {
  const chapters = shippedBook.chapters.filter(isCourseChapter).map(abridge);
  const hasTyping = (section) =>
    triesOf(section).length > 0 || section.blocks.some(({ exercise }) => exercise?.kind === 'do');
  const runsCluster = (section) => hasTyping(section) || section.blocks.some(({ kind }) => kind === 'run');

  it('has something to type in each chapter, and in two of three sections that run a cluster', () => {
    expect(chapters.filter(({ sections }) => !sections.some(hasTyping)).map(({ file }) => file)).toEqual([]);
    const sections = chapters.flatMap((chapter) => chapter.sections).filter(runsCluster);
    expect(sections.filter(hasTyping).length / sections.length).toBeGreaterThanOrEqual(2 / 3);
  });

  it('shows or names each verb and option before a task needs it', () => {
    const seen = new Set();
    const wordsOf = ({ verb, options }) => [verb, ...options.map(({ name }) => name.text)];
    for (const block of chapters.flatMap(({ sections }) => sections).flatMap(({ blocks }) => blocks)) {
      const prose = block.kind === 'prose' ? JSON.stringify(block.nodes) : '';
      for (const [, code] of prose.matchAll(/"kind":"code","text":"([^"]*)"/g))
        for (const word of code.split(/[^\w-]+/)) seen.add(word);
      const hidden = block.isTry ? solutionOf(block.lines) : [];
      const shown =
        block.kind === 'run' ? visibleCommandsOf(block.lines).filter((command) => !hidden.includes(command)) : [];
      for (const word of shown.flatMap(wordsOf)) seen.add(word);
      expect
        .soft(
          hidden.flatMap(wordsOf).filter((word) => !seen.has(word)),
          `line ${block.at.line}`,
        )
        .toEqual([]);
    }
  });
});
