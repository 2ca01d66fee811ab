import './systems.ts';
import { writeFileSync } from 'node:fs';
import { EMPTY_PROGRESS } from '../../src/book/progress.ts';
import { openSession } from '../../src/commands/index.ts';
import { screenToSvg } from '../../src/frontends/export/screen-to-svg.ts';
import { withForcedColour } from '../../src/frontends/tui/markdown/force-colour.ts';
import { NODE_HOST } from '../../src/frontends/tui/node-host.ts';
import { createTuiState, reduce } from '../../src/frontends/tui/state/reducer.ts';
import { renderScreenText } from '../../src/frontends/tui/views/frame.ts';
import { JobRunner } from '../../src/reader/controller/job-runner.ts';
import { findStartingLevel } from '../../src/reader/controller/start.ts';
import { provideEmbeddedData } from './embedded-data.ts';

// Draws the README's picture: level 3 at the moment that it is solved. This is not a test; run it
// with `npm run picture`.

const LINES = ['set x pear', 'next', 'partition c', 'set x pear', 'next', 'partition c', 'set x pear', 'read x @c'];
const size = { columns: 80, rows: 24 };

provideEmbeddedData();
const screen = withForcedColour(() => {
  const start = findStartingLevel([], EMPTY_PROGRESS, '1');
  let state = createTuiState({
    ...start,
    size,
    look: { colour: true, ascii: false },
    problems: [],
    history: [],
    notes: [],
  });
  const tasks = [];
  const dispatch = (action) => {
    const result = reduce(state, action, () => undefined);
    state = result.state;
    for (const effect of result.effects) tasks.push(() => jobs.perform(effect, state));
  };
  const jobs = new JobRunner(openSession, { ...NODE_HOST, schedule: (task) => tasks.push(task) }, dispatch);
  for (const action of [{ type: 'opened' }, ...LINES.map((line) => ({ type: 'run-command', line }))]) {
    dispatch(action);
    while (tasks.length > 0) tasks.shift()();
  }
  return renderScreenText(state);
});
writeFileSync('.github/book.svg', screenToSvg(screen.split('\n'), size.columns, 'npx cap-tutor levels'));
process.stdout.write(`${screen}\n`);
