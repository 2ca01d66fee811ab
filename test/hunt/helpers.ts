import '../harness/systems.ts';
import { expectationEvaluator } from '../../src/commands/hunt/expectations.ts';
import { openSession } from '../../src/commands/index.ts';
import { isProblem, type Problem } from '../../src/core/problem.ts';
import {
  counterexampleScript,
  type HuntConfig,
  type HuntCounterexample,
  replayTrial,
  runRandomTrial,
} from '../../src/hunt/run-trials.ts';
import { prepareHunt } from '../../src/hunt/search.ts';
import type { HuntLimits } from '../../src/hunt/search-limits.ts';
import { StatementCache } from '../../src/hunt/trial.ts';
import type { Session } from '../../src/session/session.ts';
import type { CommandReply } from '../../src/session/types.ts';
import { runJobToCompletion } from '../harness/transcripts.ts';

/** Prepares a hunt, or returns the problem with its arguments. */
export function tryCreateHunt(
  property: string,
  cluster = 'etcd',
  bounds: Partial<HuntLimits> = {},
): HuntConfig | Problem {
  const [system = 'etcd'] = cluster.split(' ');
  return prepareHunt({ property, cluster, bounds }, new StatementCache(openSession(), system), expectationEvaluator);
}

export function createHunt(property: string, cluster = 'etcd', bounds: Partial<HuntLimits> = {}): HuntConfig {
  const hunt = tryCreateHunt(property, cluster, bounds);
  if (isProblem(hunt)) throw new Error(hunt.toString());
  return hunt;
}

/** Returns the first run with a violation and its 0-based number. Throws if there is none. */
export function findFirstViolation(
  hunt: HuntConfig,
  runs: number,
): { readonly run: number; readonly found: HuntCounterexample } {
  for (let run = 0; run < runs; run++) {
    const { found } = runRandomTrial(hunt, run);
    if (found !== undefined) return { run, found };
  }
  throw new Error(`none of ${runs} runs has ${hunt.goal.description}`);
}

/** Replays a script, checking the goal after each line or also during waits. */
export function replayCounterexample(
  hunt: HuntConfig,
  { setup, lines }: HuntCounterexample,
  mode: 'each-event' | 'each-line' = 'each-line',
): HuntCounterexample | undefined {
  return replayTrial(hunt, setup, lines, mode === 'each-line').found;
}

/** Executes the lines in a real session, and throws on any error. */
export function runInSession(lines: readonly string[]): {
  readonly session: Session;
  readonly replies: readonly CommandReply[];
} {
  const session = openSession();
  const replies: CommandReply[] = [];
  const scope = { system: session.system };
  for (const line of lines) {
    const statements = session.parse(line, scope);
    if (isProblem(statements)) throw new Error(`${line}: ${statements}`);
    for (const statement of statements) {
      const reply = runJobToCompletion(session.execute(statement));
      if (reply.problem !== undefined) throw new Error(`${line}: ${reply.problem}`);
      replies.push(reply);
    }
  }
  return { session, replies };
}

export { counterexampleScript };
