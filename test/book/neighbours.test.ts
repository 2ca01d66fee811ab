import { expect, it } from 'vitest';
import { sampleOf } from '../harness/run-counts.ts';
import { FLAWS, findWinningShortcuts, survey, typedExercises } from './attempts.ts';

it.each(typedExercises)('answers every attempt near those of $name', (entry) => {
  const rows = survey(entry, (neighbours) => sampleOf(neighbours, 4));
  expect(rows.filter(({ isSolved }) => isSolved).length).toBeGreaterThan(1);
  expect(rows.filter(({ isSolved }) => !isSolved).length).toBeGreaterThan(1);
  const flaws = Object.entries(FLAWS).flatMap(([name, isFlawed]) =>
    rows.filter(isFlawed).map(({ lines }) => `${name}: ${lines.join('; ')}`),
  );
  expect(flaws).toEqual([]);
});

/** The shortcuts that still do what the task asks (model-labelled). */
const FAIR_SHORTCUTS = {
  // A promotion alone makes two primaries, and the kitchen can be repaired without restarting a.
  'no fault': ['split-brain', 'ghost-order'],
  // The task names no clients, or tells its buyers apart by the values that they write.
  'one actor': ['two-receipts', 'stale-on-purpose', 'find-the-bug', 'beat-quorum'],
  // The task leaves the value open, the write is rejected anyway, or the value only names a buyer.
  'other value': [
    ...['stale-read', 'last-write-wins', 'lease', 'fencing', 'synchronous', 'cap', 'pacelc', 'two-experiments'],
    ...['refuse-rather', 'stale-on-purpose', 'find-the-bug', 'catch-it', 'beat-quorum', 'double-payout'],
  ],
};

it.each(typedExercises)('lets only fair shortcuts win $name', (entry) => {
  const fair = Object.keys(FAIR_SHORTCUTS).filter((edit) => FAIR_SHORTCUTS[edit].includes(entry.exercise.slug));
  expect(findWinningShortcuts(entry).sort()).toEqual(fair);
});
