import { assertDefined } from '../../../core/unreachable.ts';
import type { SessionApi } from '../../../session/types.ts';
import { runAndPoll } from '../../run/run-and-poll.ts';
import { runLines } from '../../run/statements.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { TimelineRow } from './parse.ts';

/** When one write reached each replica, and when it was acknowledged. */
export interface WriteTiming {
  /**
   * When each node stored the write on disk, in virtual microseconds after the call, earliest
   * first.
   */
  readonly marks: readonly { readonly node: string; readonly atUs: number }[];
  /** When the client received the acknowledgement; undefined if none arrived before the timeout. */
  readonly ackUs: number | undefined;
}

/** How long to wait for the write to reach every replica and be acknowledged. */
const TIMEOUT_US = 5_000_000;

export function* measureWriteTiming({ lines }: TimelineRow, open: SessionFactory): Task<WriteTiming> {
  const session = open({});
  const last = assertDefined(lines.at(-1)?.statements.at(-1), 'a row ends in a write');
  yield* runLines(
    session,
    lines.map((line) => ({ ...line, statements: line.statements.filter((statement) => statement !== last) })),
  );
  const marks: { node: string; atUs: number }[] = [];
  let previousPollUs = 0;
  yield* runAndPoll(session, last, function* (atUs) {
    // The write arrived between two polls; record the earlier time.
    for (const node of nodesWithLatestWrite(session))
      if (!marks.some((mark) => mark.node === node)) marks.push({ node, atUs: previousPollUs });
    previousPollUs = atUs;
    const running = session.overview().nodes.filter(({ condition }) => condition === 'up').length;
    // Also wait for the acknowledgement, which may depend on the last replica.
    return (marks.length === running && session.operations().at(-1)?.status === 'ok') || atUs > TIMEOUT_US;
  });
  const write = assertDefined(session.operations().at(-1), 'the write was called');
  return { marks, ackUs: write.status === 'ok' ? write.returnUs - write.callUs : undefined };
}

/** Returns the nodes that store the latest write, even if it is not yet readable there. */
function nodesWithLatestWrite(session: SessionApi): readonly string[] {
  const write = session.operations().at(-1);
  return session
    .overview()
    .nodes.flatMap(({ name, values, unread = [] }) =>
      [...values, ...unread].some(({ key, value }) => key === write?.key && value === write.value) ? [name] : [],
    );
}

/**
 * The number of nodes that had the write when it was acknowledged, which is the exercise's correct
 * answer.
 */
export const countReplicasBeforeAck = ({ marks, ackUs }: WriteTiming): number =>
  marks.filter(({ atUs }) => ackUs !== undefined && atUs <= ackUs).length;
