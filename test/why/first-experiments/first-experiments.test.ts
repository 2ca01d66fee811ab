import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../harness/run-counts.ts';
import { runToTranscript } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { PROPERTIES } from './properties.ts';
import { runScene } from './run-scene.ts';
import { listScripts } from './scenes.ts';

/** The properties that a scene violates, its script and the answer. Undefined if all hold. */
function reportViolations(script: string): string | undefined {
  const scene = runScene(script);
  const violated = Object.entries(PROPERTIES).filter(([, holdsIn]) => !holdsIn(scene));
  if (violated.length === 0) return undefined;
  const answer = runToTranscript(scene.session, ['why']).split('\n').slice(1);
  return [...violated.map(([name]) => `Violated: ${name}`), `${script}; why`, ...answer].join('\n');
}

describe("a learner's first experiments", () => {
  it.each(systems.map(({ name }) => name))('have every property on %s', (system) => {
    const scripts = sampleOf(
      listScripts(system).toSorted((first, second) => first.length - second.length),
      4,
    );
    expect(scripts).not.toHaveLength(0);
    const reports = scripts.flatMap((script) => reportViolations(script) ?? []);
    if (reports.length > 0)
      expect.fail([`${reports.length} of ${scripts.length} scenes violate a property`, ...reports].join('\n\n'));
  });
});
