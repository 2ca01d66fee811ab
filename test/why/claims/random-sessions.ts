import '../../harness/systems.ts';
import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { SeededRandom } from '../../../src/core/random.ts';
import type { Session } from '../../../src/session/session.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import { drawFeature, drawIncident, type Incident } from '../scenes/incidents.ts';

export interface IncidentStep {
  readonly session: Session;
  readonly script: string;
  readonly isLast: boolean;
}

/**
 * Runs a random incident, and yields the same session after each command that was not refused.
 * `script` reproduces it with the same command numbers. With `repeatsValues`, every `set` writes the same value.
 */
export function* runRandomIncident(system: string, seed: number, repeatsValues = false): Generator<IncidentStep> {
  const random = new SeededRandom(seed, 'hunt');
  const { setup, commands } = drawIncident(system, drawFeature(system, random), random);
  yield* runIncident({
    setup,
    commands: repeatsValues ? commands.map((command) => command.replace(/\bset x \w+/, 'set x 1')) : commands,
  });
}

export function* runIncident({ setup, commands }: Incident): Generator<IncidentStep> {
  const use = `use ${setup}`;
  const accepted = acceptedCommands(use, commands);
  const session = runScript(use);
  for (const [index, command] of accepted.entries()) {
    executeVerbatim(session, command);
    yield { session, script: [use, ...accepted.slice(0, index + 1)].join('; '), isLast: index === accepted.length - 1 };
  }
}

function acceptedCommands(use: string, commands: readonly string[]): readonly string[] {
  const trial = runScript(use);
  return commands.filter(
    (command) => !isProblem(trial.parse(command)) && executeVerbatim(trial, command)[0]?.problem === undefined,
  );
}

export function runScript(script: string): Session {
  const session = openSession();
  const problem = executeVerbatim(session, script).find((reply) => reply.problem !== undefined)?.problem;
  if (problem !== undefined) throw new Error(`${script}: ${problem.toString()}`);
  return session;
}
