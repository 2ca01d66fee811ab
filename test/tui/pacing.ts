import { statementsOf } from '../../src/book/command-lines.ts';
import { firstVisibleRow, hasMoreBelow, visibleRowsEnd } from '../../src/frontends/tui/state/scroll.ts';
import { renderPage } from '../../src/frontends/tui/views/page.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { currentInteractivePart } from '../../src/reader/state/reader-state.ts';
import { readerAt } from './headless-reader.ts';

/**
 * Reads a chapter straight through at 80x24, taking the first choice of each question and skipping
 * each exercise. Returns the runs of Enter between them. A step of a replay counts as a press.
 */
export async function readStraightThrough(chapter: number) {
  const reader = await readerAt(String(chapter));
  const runs = [[]];
  for (;;) {
    const { reading, player } = reader.state;
    const action = player ? 'step' : hasMoreBelow(reader.state) ? 'scroll' : nextEnterAction(reading).action;
    if (action === 'chapter') return runs;
    if (action === 'prediction' || action === 'exercise') {
      await reader.type(action === 'prediction' ? '1)' : 'skip');
      await reader.finishPlayback();
      runs.push([]);
      continue;
    }
    const verbs = action === 'run' ? statementsOf(currentInteractivePart(reading).lines).map(({ verb }) => verb) : [];
    await reader.press('return');
    await reader.finishPlayback();
    const { state } = reader;
    const rows = renderPage(state).rows.slice(
      Math.max(firstVisibleRow(state), state.firstNewRow),
      visibleRowsEnd(state),
    );
    runs.at(-1).push({
      section: state.reading.scenes[state.reading.scene].number,
      action,
      verbs,
      rows: rows.filter((row) => row !== ''),
    });
  }
}
