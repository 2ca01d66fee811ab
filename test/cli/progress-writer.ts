import { createInterface } from 'node:readline';
import { EMPTY_EXERCISE_PROGRESS, EMPTY_PROGRESS, recordExerciseProgress } from '../../src/book/progress.ts';
import { ProgressSaver } from '../../src/frontends/tui/progress-saver.ts';

/**
 * A child process for the persistence tests. For each input line, it saves a solved exercise and a
 * history entry, then prints `saved` or the error.
 */
let status = 'saved';
const saver = new ProgressSaver((warning) => {
  status = warning ?? 'saved';
});
console.log('ready');
for await (const exercise of createInterface({ input: process.stdin })) {
  saver.scheduleSave(
    recordExerciseProgress(EMPTY_PROGRESS, 'chapter', exercise, { ...EMPTY_EXERCISE_PROGRESS, state: 'solved' }),
  );
  saver.addToHistory([`set x ${exercise}`]);
  saver.flush();
  console.log(status);
}
