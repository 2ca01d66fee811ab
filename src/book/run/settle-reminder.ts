import { commandNamed } from '../../commands/index.ts';
import type { Statement } from '../../lang/statement.ts';
import type { CommandReply, SessionApi } from '../../session/types.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { parseGeneratedCommand } from '../parse/fields.ts';
import type { Task } from '../types.ts';
import { runLines, runStatement } from './statements.ts';

const REMINDER: Block = textBlock([
  styled('The clock stands still at the prompt. ', 'dim'),
  styled('settle', 'command'),
  styled(' lets the replicas catch up.', 'dim'),
]);

const ownRowOf = ({ rows, n }: CommandReply): ResultRecord | undefined => rows.find((row) => row.n === n);

/** At an interactive prompt, names `settle` when a read is stale only because no time has passed since a repair. */
export class SettleReminder {
  /** For each session, the number of the latest repair that has had its reminder. */
  private readonly reminded = new WeakMap<SessionApi, number>();

  /** `replies` are those of one line, which has finished. The session does not change. */
  *after(session: SessionApi, replies: readonly CommandReply[]): Task<readonly Block[]> {
    const read = replies.findLast((reply) => ownRowOf(reply)?.stale === true);
    const repair = read && findUnsettledRepair(session);
    if (read === undefined || repair === undefined || repair > read.n) return [];
    if (repair <= (this.reminded.get(session) ?? 0) || !(yield* isCuredBySettle(session, read.statement))) return [];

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
  const row = ownRowOf(yield* runStatement(fork, read));
  return row?.outcome === 'ok' && row.stale !== true;
}
