import { expect, it } from 'vitest';
import { builtInLevels } from '../../src/book/levels.ts';
import { plainText } from '../../src/book/markdown/model.ts';
import { estimateReadingMinutes } from '../../src/book/parse/reading-time.ts';
import { EMPTY_PROGRESS } from '../../src/book/progress.ts';
import { inheritedCommands } from '../../src/book/run/section-setup.ts';
import { abridge, isCourseChapter, listCoursePlaces } from '../../src/book/short-course.ts';
import { isProblem } from '../../src/core/problem.ts';
import { READING_TIMES } from '../../src/frontends/reading-times.ts';
import { findLocation } from '../../src/reader/controller/locations.ts';
import { scoreChapter } from '../../src/reader/progress/score.ts';
import { partOf } from '../../src/reader/state/page-parts.ts';
import { shippedBook } from '../harness/shipped-book.ts';
import { readProjectFile } from '../harness/transcripts.ts';

const { chapters } = shippedBook;
const course = chapters.filter(isCourseChapter).map(abridge);
const sections = course.flatMap((chapter) => chapter.sections);
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

function textOf(block) {
  if (block.kind === 'prose') return plainText(block.nodes);
  const { prediction } = partOf(block);
  const { question, lesson, model, hints = [] } = block.exercise ?? {};
  const choices = prediction?.choices.flatMap(({ text, feedback }) => [text, feedback]) ?? [];
  return [question, lesson, model, ...hints, prediction?.ask, prediction?.hint, ...choices].join(' ');
}

const texts = sections.map(({ number, blocks }) => ({ number, text: blocks.map(textOf).join(' ').replace(/\s+/g, ' ') }));

it("names existing sections in the book's order, and skips no chapter on the way", () => {
  expect(course.flatMap((chapter) => chapter.sections.map(({ slug }) => `${chapter.slug}/${slug}`))).toEqual(listCoursePlaces());
  expect(course.map((chapter) => chapter.sections[0].number)).toEqual(['1', '2', '3', '4', '5', '6', '7']);
});

it.each(['short', 'full'])('is not hidden by a place named %s', (name) => {
  expect(isProblem(findLocation(chapters, name))).toBe(true);
});

it('states honest times, also in the README', () => {
  const printed = sum(chapters.map(({ minutes }) => minutes));
  const scale = printed / sum(chapters.map(estimateReadingMinutes));
  const minutes = scale * sum(course.map(estimateReadingMinutes));
  expect(minutes).toBeLessThanOrEqual(150);
  expect(READING_TIMES, 'update src/frontends/reading-times.ts and the README').toEqual({
    levels: `${builtInLevels().minutes} min`,
    shortCourse: `${Math.round(minutes / 5) * 5} min`,
    book: `${Math.round(printed / 60)} h`,
  });
  for (const time of Object.values(READING_TIMES)) expect(readProjectFile('README.md')).toContain(`| ${time} |`);
});

it('continues no cluster of another section', () => {
  const continuing = chapters.flatMap((chapter) =>
    abridge(chapter).sections.filter(
      (section) => section.blocks.some(({ kind }) => kind === 'run') && inheritedCommands(chapter, section).length > 0,
    ),
  );
  expect(continuing.map(({ number }) => number)).toEqual([]);
});

it('ends each chapter with a section that has no question to miss', () => {
  for (const chapter of course)
    expect(scoreChapter({ ...chapter, sections: chapter.sections.slice(-1) }, EMPTY_PROGRESS).questions).toBe(0);
});

/** Terms whose full lesson is skipped, each with the words that explain it where the course first uses it. */
const GLOSSES = {
  acknowledgement: 'the reply that confirms it',
  timeout: 'gives up after 7 seconds (a timeout)',
  idempotent: 'repeating one changes nothing',
  'replication lag': 'a follower runs behind its leader',
  'split brain': 'two control planes act at once',
  fencing: 'stop the old leader from accepting writes',
  leaderless: 'no node is special',
  'sequential consistency': 'one order for all clients',
  'vector clock': 'a set of counters',
  tombstone: 'a delete leaves a marker',
  statefulset: 'waits until the old pod has stopped',
  raft: 'replicates with the Raft protocol',
  log: 'numbers its writes as entries',
  heartbeat: 'Nodes send regular heartbeat messages',
  'leader election': 'As in etcd, a leader orders the writes',
  committed: 'calls a completed write committed',
  zab: 'Its protocol is called Zab',
  'atomic broadcast': 'Its protocol is called Zab',
  paxos: 'a relative of the better-known Paxos',
  term: 'Each election starts a new, numbered term',
  history: 'This record of operations',
  jepsen: 'a tool that injects faults',
};

it('explains each term of a skipped section where it first uses it', () => {
  const taught = sections.flatMap(({ terms }) => terms);
  const skipped = chapters.flatMap(({ terms }) => terms).filter((term) => !taught.includes(term));
  const unexplained = skipped.flatMap((term) => {
    const first = texts.find(({ text }) => new RegExp(`\\b${term}s?\\b`, 'i').test(text));
    const isExplained = first === undefined || (term in GLOSSES && first.text.includes(GLOSSES[term]));
    return isExplained ? [] : [`${term} in ${first.number}`];
  });
  expect(unexplained).toEqual([]);
});

it('refers to no skipped section in a question or a hint', () => {
  const tasks = sections.flatMap(({ blocks }) => blocks.filter(({ kind }) => kind !== 'prose')).map(textOf);
  const references = tasks.join(' ').match(/\b[1-9]\d?\.\d+\b(?! m?s)/g);
  expect(references.filter((reference) => !sections.some(({ number }) => number === reference))).toEqual([]);
});
