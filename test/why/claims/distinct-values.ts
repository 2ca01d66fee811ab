import { formatStatement } from '../../../src/lang/format.ts';
import { formatUseCommand } from '../../../src/session/script.ts';
import type { Session } from '../../../src/session/session.ts';
import { runScript } from './random-sessions.ts';
import { type Replay, replayOf } from './replay.ts';

const twins = new WeakMap<Replay, Replay>();

/**
 * The same run with a different value in each `set`, so that a value identifies its write. If the
 * values influenced the run, as they do when a server skips a write that changes nothing, the twin is
 * no evidence, and this returns the original.
 */
export function withDistinctValues(replay: Replay): Replay {
  const twin = twins.get(replay) ?? createTwin(replay);
  twins.set(replay, twin);
  return twin;
}

function createTwin(replay: Replay): Replay {
  const { session } = replay;
  const script = renameRepeatedValues(session);
  // CouchDB picks the winner of a conflict by a hash of the value.
  if (script === undefined || session.system === 'couchdb') return replay;
  const twin = replayOf(runScript(script));
  const eventsOf = ({ trace }: Replay) =>
    Array.from({ length: trace.length + 1 }, (_, row) => [
      trace.kind(row),
      trace.machine(row),
      trace.atUs(row),
      trace.op(row),
    ]).join(' ');
  return eventsOf(twin) === eventsOf(replay) ? twin : replay;
}

/** Undefined if no value is repeated. */
function renameRepeatedValues(session: Session): string | undefined {
  const seen = new Set<string>();
  let isRenamed = false;
  const commands = session.path().map(({ n, statement }) => {
    const [key, value] = statement.words;
    if (statement.verb !== 'set' || value === undefined) return formatStatement(statement);
    const text = seen.has(`${key.text} ${value.text}`) ? `${value.text}r${n}` : value.text;
    seen.add(`${key.text} ${text}`);
    isRenamed ||= text !== value.text;
    return formatStatement({ ...statement, words: statement.words.with(1, { ...value, text }) });
  });
  return isRenamed ? [formatUseCommand(session.state.setup), ...commands].join('; ') : undefined;
}
