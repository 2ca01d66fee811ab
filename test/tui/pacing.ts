import { statementsOf } from '../../src/book/command-lines.ts';
import { firstVisibleRow, hasMoreBelow, visibleRowsEnd } from '../../src/frontends/tui/state/scroll.ts';
import { renderPage } from '../../src/frontends/tui/views/page.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { currentInteractivePart } from '../../src/reader/state/reader-state.ts';

/** Describes a press of Enter that led from one state to another. A step of a replay counts as a press. */
export function describePress(before, state) {
  const { reading, player } = before;
  const action = player ? 'step' : hasMoreBelow(before) ? 'scroll' : nextEnterAction(reading).action;
  const verbs = action === 'run' ? statementsOf(currentInteractivePart(reading).lines).map(({ verb }) => verb) : [];
  const rows = renderPage(state).rows.slice(Math.max(firstVisibleRow(state), state.firstNewRow), visibleRowsEnd(state));
  return {
    section: state.reading.scenes[state.reading.scene].number,
    action,
    verbs,
    rows: rows.filter((row) => row !== ''),
  };
}

export const onlyWaits = ({ action, verbs }) =>
  action === 'run' && verbs.every((verb) => ['wait', 'settle', 'expect'].includes(verb));

export const showsOnlyHeading = ({ action, rows }) =>
  action !== 'step' && rows.length > 0 && rows.every((row) => row.startsWith('#'));
