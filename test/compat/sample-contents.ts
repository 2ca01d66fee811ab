import { join } from 'node:path';
import { expect } from 'vitest';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { book } from '../tui/headless-reader.ts';
import { releasesSince, releasesWith } from './samples.ts';

// What the samples of each release since 0.3.0 contain, for the tests of learning and of stored files.

/** The unfinished exercise in which a reader stopped, their last line in it, and the lines that solve it. */
const LOST_UPDATE = {
  chapter: 'fine-print',
  exercise: 'eight-left',
  resumesAt: '> ana: cas left 10 9',
  solution: ['ben: cas left 10 9'],
};
const REFUSAL = {
  chapter: 'fine-print',
  section: 'cp-or-ap',
  exercise: 'refuse-rather',
  resumesAt: '> read seat@c',
  solution: ['wait 30s; ben@c: read seat level=quorum'],
};
const SALE = {
  chapter: 'one-seat',
  section: 'is-all-closed',
  exercise: 'keep-writing',
  resumesAt: '> read seat@c',
  solution: ['wait 3s; ben@c: set seat ben'],
};
const EXPERIMENTS = {
  chapter: 'quiet-day',
  exercise: 'two-experiments',
  resumesAt: '> read price@b',
  solution: ['partition b', 'set price 50 @a', 'set price 55 @b'],
};
/** A task is not scored, so it has no stored result. */
const SIBLINGS_TASK = {
  chapter: 'two-truths',
  section: 'keep-both',
  resumesAt: '> read cart',
  ticks: ['✓ a client writes soup', '· not met: a client writes wine'],
  solution: ['carl: set cart wine', 'read cart'],
};
const DESIGN_SECTION = { chapter: 'kubernetes', section: 'your-design' };
const TWO_SITES_TASK = {
  ...DESIGN_SECTION,
  resumesAt: '> crash home1 home2',
  // The checklist appears only after a miss. The solution works only if the stored crash was replayed.
  ticks: [],
  solution: ['cas seat free ben'],
};
export const RETRY_TASK = { ...DESIGN_SECTION, resumesAt: '> cas box free order7', ticks: [], solution: ['read box'] };
const CHAPTER_ENDING = { chapter: 'one-seat', section: 'reply-to-mara', resumesAt: 'the seat is free' };

/** A page that did not stop in an exercise. An exercise elsewhere supplies the new result to store. */
const pageAt = (resumesAt: string) => ({
  ...LOST_UPDATE,
  resumesAt,
  solution: ['learn eight-left', 'ana: cas left 10 9', 'ben: cas left 10 9'],
});

/** The folder's book of 0.8.0, which later releases opened too. */
const shopBook = (done: number, right: number) => ({
  path: join(PROJECT_ROOT, 'test/compat/0.8.0/book'),
  counts: { done, right },
  resumesAt: '> wait 1s',
});

const lessonIn = (file: string) => ({
  file,
  done: 2,
  written: { given: 0 },
  resumesAt: 'Losing one node can lose acknowledged writes.',
});

/** The results in the first chapter, and the key points of the one written answer. */
const countsOf = (done: number, covered: number) => ({
  chapter: { done, right: 1, unscored: 0 },
  written: { given: 1, points: 3, covered },
});

const RIGHT = { right: 1, wrong: 0 };
const WRONG = { right: 0, wrong: 1 };
export const REWORDED_WARNING = expect.stringMatching(/^.*warning: "The letter P".*another wording.*\n$/);

/** How each release differs from the one before. A release that was sampled by the same steps needs no entry. */
const CHANGES = {
  '0.3.0': {
    unfinished: LOST_UPDATE,
    counts: { chapter: { done: 3, right: 1 }, written: { given: 1, points: 3, covered: 1 } },
    bookPractice: [{ right: 1, wrong: 1 }, WRONG],
    folderBook: { path: 'book', counts: { done: 1, right: 1 }, resumesAt: 'Correct: old' },
    lesson: {
      file: 'progress-9c0dcbc3.json',
      done: 4,
      written: { given: 1, points: 2, covered: 1 },
      resumesAt: 'c was alone.',
    },
    lessonPracticeArgs: ['--count', '3'],
    page: LOST_UPDATE,
    practiceFiles: ['practice.jsonl'],
  },
  '0.4.0': {
    bookPractice: [WRONG, RIGHT],
    lesson: lessonIn('progress-d5114643.json'),
    lessonPracticeArgs: ['write-level', '--count', '2'],
    page: pageAt('It cannot reach the hall'),
    practiceFiles: ['practice.jsonl', 'practice-design.jsonl'],
  },
  '0.5.0': { bookPractice: [WRONG, WRONG], lesson: lessonIn('progress-cf89fb6f.json') },
  '0.6.0': {
    bookPractice: [WRONG],
    lesson: lessonIn('progress-193ad286.json'),
    // The page stored no bookmark, so the book opens at its start.
    page: pageAt(book[0].title),
    classWarnings: '',
  },
  '0.7.0': {
    unfinished: REFUSAL,
    lesson: lessonIn('progress-f365159e.json'),
    page: REFUSAL,
    classWarnings: expect.stringMatching(/^.*warning: .*notes\.txt.*\n( .*\n)*$/),
    lessonWarnings: '',
  },
  '0.8.0': {
    unfinished: SALE,
    page: SALE,
    practiceFiles: ['practice.jsonl'],
    classWarnings: '',
    courseCounts: { done: 4 },
    courseAnswers: { overlap: ['three replicas'], letter: ['1'], crossed: ['causal'] },
    presents: 'read room@c',
  },
  '0.9.0': {
    unfinished: SIBLINGS_TASK,
    counts: { chapter: { done: 1, right: 1, unscored: 0 }, written: { given: 0, points: 0, covered: 0 } },
    bookPractice: [],
    folderBook: shopBook(0, 0),
    page: EXPERIMENTS,
    pageBookmark: { chapter: EXPERIMENTS.chapter, section: 'and-amazons' },
    courseCounts: { done: 2, right: 0, unscored: 1 },
    courseAnswers: { overlap: ['three replicas'], letter: ['skip', 'learn letter', 'partition tolerance'] },
    presents: 'A node that is cut off misses later writes.',
  },
  '1.0.0': {
    unfinished: TWO_SITES_TASK,
    counts: countsOf(1, 2),
    page: pageAt('> crash home'),
    pageBookmark: { ...DESIGN_SECTION, typed: ['crash home'] },
    courseCounts: { done: 3, right: 0, unscored: 1 },
  },
  '1.1.0': {
    counts: countsOf(1, 3),
    lessonWarnings: REWORDED_WARNING,
    // `letter` was answered in an earlier wording, so it has its own test.
    courseAnswers: { overlap: ['three replicas'] },
  },
  '1.2.0': {
    unfinished: RETRY_TASK,
    folderBook: shopBook(1, 1),
    lessonWarnings: '',
    courseCounts: { done: 2, right: 0, finished: false },
  },
  '1.2.1': {
    unfinished: CHAPTER_ENDING,
    counts: countsOf(2, 3),
    folderBook: shopBook(1, 0),
    page: pageAt('4.4'),
    pageBookmark: { chapter: 'saved', section: 'half-way', shortCourse: { left: { section: 'whom-do-i-ask' } } },
  },
  '1.2.2': {
    unfinished: RETRY_TASK,
    counts: countsOf(1, 3),
    folderBook: shopBook(0, 0),
    page: pageAt(RETRY_TASK.resumesAt),
    pageBookmark: { ...DESIGN_SECTION, typed: ['cas box free order7'] },
  },
};

export const SAMPLES = [];
for (const release of releasesSince('0.3.0')) SAMPLES.push({ ...SAMPLES.at(-1), ...CHANGES[release], release });

export const samplesWith = (file: string) =>
  releasesWith(file).map((name) => SAMPLES.find(({ release }) => release === name));
