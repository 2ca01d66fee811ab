import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { timelineInteraction } from '../../src/book/exercises/timeline/interaction.ts';
import { SceneRunner } from '../../src/reader/playback/scene-runner.ts';
import { isReleaseRun } from '../harness/run-counts.ts';
import { Album } from './header-pictures.ts';
import { expectLargerWindowsShowAll } from './larger-windows.ts';
import { onlyWaits, showsOnlyHeading } from './pacing.ts';
import { sweep } from './sweep.ts';

// Simulation takes most of the time, and gives every reader the same results.
beforeAll(() => {
  const results = new Map();
  function* once(key, task) {
    if (results.has(key)) yield;
    else results.set(key, yield* task);
    return results.get(key);
  }
  const [{ play }, { load }] = [SceneRunner.prototype, timelineInteraction];
  vi.spyOn(SceneRunner.prototype, 'play').mockImplementation(function (run) {
    const choices = run.prediction?.choices.map(({ text }) => text);
    return once(JSON.stringify([run.lines, run.standalone, choices]), play.call(this, run));
  });
  vi.spyOn(timelineInteraction, 'load').mockImplementation((exercise, state) => {
    const simulation = load(exercise, state);
    return simulation && ((open) => once(exercise, simulation(open)));
  });
});

afterAll(() => vi.restoreAllMocks());

describe('the whole book, read at 80x24 with right answers,', () => {
  const album = new Album();
  let reading: Awaited<ReturnType<typeof sweep>>;
  beforeAll(async () => {
    reading = await sweep('full', 80, 24, () => true, album);
  });

  it('has no screen that breaks a rule', () => {
    expect(reading.violations).toEqual([]);
    expect(reading.counts.answers).toBeGreaterThan(10);
  });

  it('asks something at least every ten presses, apart from the steps of a replay', () => {
    expect(reading.presses.filter((run) => run.filter(({ action }) => action !== 'step').length > 10)).toEqual([]);
  });

  it('has no press that only waits, or shows only a heading', () => {
    expect(reading.presses.flat().filter((press) => onlyWaits(press) || showsOnlyHeading(press))).toEqual([]);
  });

  it('shows every value and note of its pictures in larger windows too', () => {
    expectLargerWindowsShowAll([...album.pictures.values()]);
  });
});

/** The tests above, and sweep-short-course.test.ts, have these. */
const READ_ELSEWHERE = ['full 80x24 right', 'short 80x24 wrong'];
const ALL_READINGS = ['full', 'short', 'cap-60']
  .flatMap((course) => ['80x24', '100x30', '120x40'].map((size) => `${course} ${size}`))
  .flatMap((place) => [`${place} right`, `${place} wrong`])
  .filter((reading) => !READ_ELSEWHERE.includes(reading));
/** With those two, each course is read by both readers, and each size at least once. */
const SOME_READINGS = ['full 100x30 wrong', 'short 120x40 right', 'cap-60 80x24 wrong', 'cap-60 120x40 right'];

it.each(isReleaseRun ? ALL_READINGS : SOME_READINGS)('no screen breaks a rule: %s', async (reading) => {
  const [course, size, answers] = reading.split(' ');
  const [columns, rows] = size.split('x').map(Number);
  const { counts, violations } = await sweep(course, columns, rows, () => answers === 'right');
  expect(violations).toEqual([]);
  expect(counts.answers).toBeGreaterThan(10);
});
