import { commandNamed } from '../../commands/index.ts';
import type { Statement } from '../../lang/statement.ts';
import type { CommandReply, SessionApi } from '../../session/types.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { parseGeneratedCommand } from '../parse/fields.ts';
import type { Task } from '../types.ts';
import { runLines, runStatement } from './statements.ts';

const REMINDER: Block = textBlock([
  styled('The clock stands still at the prompt. ', 'dim'),
  styled('settle', 'command'),
  styled(' lets the replicas catch up.', 'dim'),
]);

/**
 * At an interactive prompt, names `settle` when a read is stale only because no time has passed since a repair. A user
 * types `heal`, waits a moment and reads the old value, because simulated time passes only during commands. Repairs and
 * reads are compared by their command numbers, `n`.
 */
export class SettleReminder {
  /** For each session, the number of the latest repair that has had its reminder. */
  private readonly reminded = new WeakMap<SessionApi, number>();

  /** `replies` are those of one line, which has finished. The session does not change. */
  *after(session: SessionApi, replies: readonly CommandReply[]): Task<readonly Block[]> {
    // After a later command, such as a read that repairs the replica, the cure might not be due to `settle`.
    const read = replies.findLast(({ statement }) => commandNamed(statement.verb)?.changes !== 'view');
    const repair = read && findUnsettledRepair(session);
    if (read === undefined || repair === undefined || repair > read.n) return [];
    if (repair <= (this.reminded.get(session) ?? 0) || !session.isStaleRead(read.n)) return [];
    if (!(yield* isCuredBySettle(session, read.statement))) return [];

    this.reminded.set(session, repair);
    return [REMINDER];
  }
}

/** The number of the latest repair, unless `settle` has run since. */
function findUnsettledRepair(session: SessionApi): number | undefined {
  const latest = session.findLastCommand((verb) => verb === 'settle' || commandNamed(verb)?.repairs === true);
  return latest?.verb === 'settle' ? undefined : latest?.n;
}

function* isCuredBySettle(session: SessionApi, read: Statement): Task<boolean> {
  const fork = session.fork();
  yield* runLines(fork, [parseGeneratedCommand('settle')]);
  const { rows, n } = yield* runStatement(fork, read);
  return rows.some((row) => row.n === n && row.outcome === 'ok') && !fork.isStaleRead(n);
}
