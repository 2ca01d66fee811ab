import { describe, it } from 'vitest';
import { currentExercise } from '../../src/reader/state/reader-state.ts';
import { levelPictures, typedPictures, workshopPictures } from './header-pictures.ts';
import { readerAt } from './headless-reader.ts';
import { expectLargerWindowsShowAll, type Size } from './larger-windows.ts';

// sweep.test.ts checks the chapters' pictures.
describe('a larger window shows every value and note of a smaller one, and none is cut', () => {
  it('in the levels', async () => expectLargerWindowsShowAll(await levelPictures()));
  it('in the workshop', () => expectLargerWindowsShowAll(workshopPictures('cap-60.md')));

  it('at every width, after the reader isolates two nodes in an exercise', async () => {
    const reader = await readerAt('8.4');
    while (currentExercise(reader.state.reading)?.exercise.kind !== 'do') {
      await reader.press('return');
      await reader.finishPlayback();
    }
    const everyWidth = [24, 30].flatMap((rows) => Array.from({ length: 50 }, (_, i): Size => [80 + i, rows]));
    expectLargerWindowsShowAll(await typedPictures(reader, ['partition a b', 'wait 5s']), everyWidth);
  });
});
