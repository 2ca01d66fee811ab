import { describe, expect, it } from 'vitest';
import { EMPTY_EXERCISE_PROGRESS, EMPTY_PROGRESS, exerciseProgress, withRecords } from '../../src/book/progress.ts';
import { addFormerProgress, applyRenames } from '../../src/reader/progress/renames.ts';
import { formatExport, importProgress, mergeStoredCopy } from '../../src/reader/progress/transfer.ts';
import { parse } from '../harness/edited-lesson.ts';

// The merges that tui/marks-stay.test.ts does not reach, and the direction of an import.

const chapter = parse(`---
title: Week 1
slug: week1
renamed: { old: task }
---

~~~exercise
kind: do
slug: task
title: Task
question: Set x to 1.
goal: expect x@a = 1
solution: set x 1
~~~
`);
const book = { title: 'Week 1', chapters: [chapter] };

const RECORDS = {
  unaided: { ...EMPTY_EXERCISE_PROGRESS, state: 'solved' },
  helped: { ...EMPTY_EXERCISE_PROGRESS, state: 'solved', sawSolution: true },
  looked: { ...EMPTY_EXERCISE_PROGRESS, sawSolution: true },
};
const stored = (kind, name = 'task', progress = EMPTY_PROGRESS) =>
  withRecords(progress, 'week1', [[name, RECORDS[kind]]]);
const recordIn = (progress) => exerciseProgress(progress, 'week1', 'task');

describe.each([
  ['unaided', 'looked', 'unaided'],
  ['unaided', 'helped', 'unaided'],
  ['helped', 'unaided', 'helped'],
  ['looked', 'unaided', 'helped'],
])('%s and then %s gives %s', (first, second, mark) => {
  it('in an import', () => {
    expect(recordIn(importProgress(stored(first), formatExport(stored(second), book), book, 'w'))).toEqual(
      RECORDS[mark],
    );
  });

  it('with a newer stored copy, and again once that copy is the older file', () => {
    const merged = mergeStoredCopy(stored(first), stored(second), 'w', true);
    expect(recordIn(merged)).toEqual(RECORDS[mark]);
    expect(recordIn(mergeStoredCopy(merged, stored(second), 'w', false))).toEqual(RECORDS[mark]);
  });

  it('across a rename, however often it is applied', () => {
    const renamed = applyRenames(stored(second, 'task', stored(first, 'old')), chapter, [chapter]);
    expect(recordIn(renamed)).toEqual(RECORDS[mark]);
    expect(recordIn(applyRenames(renamed, chapter, [chapter]))).toEqual(RECORDS[mark]);
  });
});

it('a solve in an older stored copy stays unaided', () => {
  expect(recordIn(mergeStoredCopy(stored('looked'), stored('unaided'), 'w', false))).toEqual(RECORDS.unaided);
});

it("a solve on a lesson's old or new page stays unaided when the other page shows the solution", () => {
  expect(recordIn(addFormerProgress(stored('unaided'), stored('looked'), [chapter]))).toEqual(RECORDS.unaided);
  expect(recordIn(addFormerProgress(stored('looked'), stored('unaided'), [chapter]))).toEqual(RECORDS.unaided);
});
