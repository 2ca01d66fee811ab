import type { Statement } from '../../lang/statement.ts';
import { runStatement } from '../../session/run-statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { parseGeneratedCommand } from '../parse/fields.ts';
import type { Task } from '../types.ts';
import { runLines } from './statements.ts';

const MIN_INTERVAL_US = 20;
/** One virtual hour, longer than any scenario in the book needs. */
const TIMEOUT_US = 3_600_000_000;

/**
 * Starts a statement and calls `poll` with the elapsed virtual time until it returns true. The
 * interval is 2% of the elapsed time, and at least `MIN_INTERVAL_US`.
 */
export function* runAndPoll(
  session: SessionApi,
  statement: Statement,
  poll: (afterUs: number) => Task<boolean>,
): Task<void> {
  const startUs = session.nowUs;
  // Skip `wait`: the polling loop already advances time.
  if (statement.verb !== 'wait')
    yield* runStatement(session, { ...statement, background: canRunInBackground(session, statement) });
  for (;;) {
    const afterUs = session.nowUs - startUs;
    if ((yield* poll(afterUs)) || afterUs >= TIMEOUT_US) return;
    yield* runLines(session, [parseGeneratedCommand(`wait ${Math.max(MIN_INTERVAL_US, Math.floor(afterUs / 50))}us`)]);
  }
}

function canRunInBackground(session: SessionApi, { text }: Statement): boolean {
  return Array.isArray(session.parse(`${text} &`));
}
