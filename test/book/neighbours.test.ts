import { expect, it } from 'vitest';
import { FLAWS, survey, typedExercises } from './attempts.ts';

it.each(typedExercises)('answers every attempt near those of $name', (entry) => {
  const rows = survey(entry);
  expect(rows.filter(({ isSolved }) => isSolved).length).toBeGreaterThan(1);
  expect(rows.filter(({ isSolved }) => !isSolved).length).toBeGreaterThan(1);
  const flaws = Object.entries(FLAWS).flatMap(([name, isFlawed]) =>
    rows.filter(isFlawed).map(({ lines }) => `${name}: ${lines.join('; ')}`),
  );
  expect(flaws).toEqual([]);
});
