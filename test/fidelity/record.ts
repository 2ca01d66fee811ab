/** Builds a new recording from the scenes of an old one. */
import type { Recording, Scene, Step } from './recordings.ts';
import { CLIENT_OPERATIONS, parseScript, Refusal, type Script } from './script.ts';

/** @throws Refusal if `version` is older than the version that was recorded. */
export function checkVersion(
  { system, version: recorded }: Pick<Recording, 'system' | 'version'>,
  version: string,
): void {
  if (version.localeCompare(recorded, 'en', { numeric: true }) >= 0) return;
  throw new Refusal(
    `${system} ${version} is older than the recorded ${recorded}. Put ${recorded} or later first on PATH to record it.`,
  );
}

export function parseScene({ name, steps }: Scene): Script {
  try {
    return parseScript(steps.map(({ command }) => command).join('\n'));
  } catch (error) {
    throw error instanceof Refusal ? new Refusal(`scene "${name}", ${error.message}`) : error;
  }
}

/** Client operations keep their results. Other commands keep theirs only if they failed. */
export function recordScene(scene: Scene, results: readonly Step[], date: string): Scene {
  const { use, commands } = parseScene(scene);
  const steps = results.map((step, index) =>
    CLIENT_OPERATIONS.includes(commands[index]!.verb) || step.error !== undefined ? step : { command: step.command },
  );
  return { ...scene, date, steps: [{ command: use }, ...steps] };
}

/** Describes the steps whose results changed, apart from their times. */
export function listChanges(before: Scene, after: Scene): string[] {
  const describe = ({ outcome, pending, value, error, replicas }: Step): string =>
    JSON.stringify({ outcome, pending, value, error, replicas });
  return after.steps.flatMap((step, index) => {
    const old = describe(before.steps[index]!);
    return old === describe(step) ? [] : [`${step.command}: was ${old}, now ${describe(step)}`];
  });
}

/** Biome puts a step on one line if its first field follows the brace. */
export function formatRecording(recording: Recording): string {
  return `${JSON.stringify(recording, null, 2).replace(/\{\n\s+("command":)/g, '{ $1')}\n`;
}
