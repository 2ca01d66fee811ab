import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EMPTY_PROGRESS, mergeProgress, parseProgress, serializeProgress } from '../../src/book/progress.ts';
import { daysUntilDue, recordAnswer, recordOf, statusOf, toMoment } from '../../src/reader/practice/schedule.ts';

const DAY_MS = 86_400_000;
const START = 20_000;
const skill = { keys: ['quorum-read'] };
const other = { keys: ['raft-votes'] };

const on = (day: number, ms = 0) => ({ day: START + day, ms: (START + day) * DAY_MS + ms });
const answer = (progress, day: number, isCorrect = true, which = skill) =>
  recordAnswer(progress, which, isCorrect, on(day));
const gapOn = (progress, day: number) => daysUntilDue(recordOf(progress, skill), START + day);
const statusOn = (progress, day: number, which = skill) => statusOf(recordOf(progress, which), START + day);
const stored = (progress) => parseProgress(serializeProgress(progress)).progress;

describe('the schedule', () => {
  it('lengthens the gap to 1, 3, 7 and then 21 days', () => {
    let progress = EMPTY_PROGRESS;
    let day = 0;
    const gaps = Array.from({ length: 6 }, () => {
      progress = stored(answer(progress, day));
      const gap = gapOn(progress, day);
      expect([statusOn(progress, day + gap - 1), statusOn(progress, day + gap)]).toEqual(['strong', 'due']);
      day += gap;
      return gap;
    });
    expect(gaps).toEqual([1, 3, 7, 21, 21, 21]);
  });

  it('does not lengthen the gap of a skill that is not due', () => {
    const progress = answer(answer(EMPTY_PROGRESS, 0), 1);
    expect(gapOn(answer(answer(progress, 1), 2), 2)).toBe(2);
  });

  it('resets the gap after a miss', () => {
    const missed = answer(answer(answer(EMPTY_PROGRESS, 0), 1), 2, false);
    expect([statusOn(EMPTY_PROGRESS, 2), statusOn(missed, 2), statusOn(missed, 3)]).toEqual([
      'not started',
      'weak',
      'due',
    ]);
    expect(gapOn(answer(missed, 3), 3)).toBe(1);
  });

  it('changes the day at local midnight', () => {
    const lateEvening = START * DAY_MS + 23 * 3_600_000;
    expect([0, -120, 300].map((offset) => toMoment(lateEvening, offset).day - START)).toEqual([0, 1, 0]);
  });

  it('keeps the level, and hides no skill, if the clock is set back', () => {
    const ahead = answer(answer(EMPTY_PROGRESS, 400), 401);
    expect([statusOn(ahead, 400), statusOn(ahead, 5)]).toEqual(['strong', 'due']);
    expect(gapOn(mergeProgress(ahead, answer(ahead, 5)), 5)).toBe(3);
    expect(statusOn(mergeProgress(answer(ahead, 5, false), ahead), 5)).toBe('weak');
  });

  it('continues from the record of a renamed skill, and keeps those of removed ones', () => {
    const renamed = { keys: ['quorum-levels', 'quorum-read'] };
    const progress = stored(answer(answer(answer(EMPTY_PROGRESS, 0), 0, true, other), 1, true, renamed));
    expect(daysUntilDue(recordOf(progress, renamed), START + 1)).toBe(3);
    expect(statusOn(progress, 0, other)).toBe('strong');
  });

  it('stores about as much after ten years as after a day', () => {
    let progress = answer(EMPTY_PROGRESS, 0);
    const first = serializeProgress(progress).length;
    for (let day = 1; day < 3650; day++) progress = answer(progress, day, day % 5 > 0);
    expect(serializeProgress(progress).length - first).toBeLessThan(10);
  });
});

describe('two open readers', () => {
  const shared = answer(answer(EMPTY_PROGRESS, 0), 1);

  it("keep each other's skills, and the later change of the same skill", () => {
    const first = answer(recordAnswer(shared, skill, true, on(4)), 4, true, other);
    const second = recordAnswer(shared, skill, false, on(4, 1000));
    for (const merged of [mergeProgress(first, second), mergeProgress(second, first)])
      expect([statusOn(merged, 4), statusOn(merged, 4, other)]).toEqual(['weak', 'strong']);
  });

  it('do not undo a miss with a right answer that changes nothing', () => {
    const merged = mergeProgress(answer(shared, 2, false), recordAnswer(shared, skill, true, on(2, 1000)));
    expect(statusOn(merged, 2)).toBe('weak');
  });

  it('reach the same records in any order of merging', () => {
    const history = fc.array(fc.tuple(fc.nat(30), fc.boolean()), { maxLength: 5 });
    const reader = history.map((answers) =>
      answers.reduce((progress, [day, isCorrect]) => answer(progress, day, isCorrect), shared),
    );
    fc.assert(
      fc.property(reader, reader, reader, (a, b, c) => {
        expect(mergeProgress(mergeProgress(a, b), c).practice).toEqual(
          mergeProgress(c, mergeProgress(mergeProgress(b, a), b)).practice,
        );
      }),
    );
  });
});

describe('stored practice records', () => {
  const fileWith = (practice) => JSON.stringify({ version: 1, chapters: {}, practice });
  const saveAfterAnswer = (text: string) => {
    const { progress, file } = parseProgress(text);
    expect(file).toBe('fine');
    return JSON.parse(serializeProgress(mergeProgress(progress, answer(progress, 0))));
  };

  it.each([[{ version: 2, skills: [1] }], ['damaged'], [null]])('are left unchanged if they are %j', (practice) => {
    expect(saveAfterAnswer(fileWith(practice)).practice).toEqual(practice);
  });

  it('keep unreadable entries and unknown fields', () => {
    const record = { level: 1, day: 5, changed: 7, right: 1, wrong: 0, note: 'kept' };
    const { practice } = saveAfterAnswer(
      fileWith({ version: 1, streak: 3, skills: { broken: { level: 'x' }, 'quorum-read': record } }),
    );
    expect(practice).toMatchObject({
      version: 1,
      streak: 3,
      skills: { broken: { level: 'x' }, 'quorum-read': { level: 2, note: 'kept' } },
    });
  });

  const compat = new URL('../compat/', import.meta.url);
  const released = readdirSync(compat, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /state[\\/]progress.*\.json$/.test(name),
  );

  it.each(released)('are added to %s without changing the rest', (name) => {
    const text = readFileSync(new URL(name.replaceAll('\\', '/'), compat), 'utf8');
    const { practice, ...rest } = saveAfterAnswer(text);
    const { practice: stored, ...storedRest } = JSON.parse(text);
    const { 'quorum-read': before, ...otherSkills } = stored?.skills ?? {};
    expect(rest).toEqual(storedRest);
    expect(practice.skills).toEqual({
      ...otherSkills,
      'quorum-read': expect.objectContaining({ right: (before?.right ?? 0) + 1 }),
    });
  });
});
