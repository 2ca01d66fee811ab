import { Problem } from '../../core/problem.ts';
import type { Statement } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import type { Play } from '../../view/view-model.ts';
import { parseGeneratedCommand } from '../parse/fields.ts';
import type { PlayedCommand, Task } from '../types.ts';
import { runLines } from './statements.ts';

/**
 * Finds the steps of a `cap play` block whose statements have just run. It uses a copy of the
 * session, so that later commands have the same numbers as without `play`.
 */
export function* playBlockCommand(
  session: SessionApi,
  ran: readonly { readonly n: number; readonly statement: Statement }[],
  played: PlayedCommand,
): Task<Play | Problem> {
  const commands = ran.filter(({ statement }) => statement.verb !== 'expect');
  const [result] = yield* runLines(session.fork(), [
    parseGeneratedCommand(played === 'last' ? 'play' : `play ${commands[played]?.n}`),
  ]);
  const play = result?.reply.rows.at(-1)?.play;
  if (play !== undefined && commands.some(({ n }) => n === play.n)) return play;
  return new Problem(
    `this block has nothing to play: ${result?.reply.problem?.what ?? 'none of its commands changes the cluster'}`,
    'play an operation, a fault or a short wait in which something happens, or remove play from the fence',
  );
}
