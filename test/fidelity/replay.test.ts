import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { cluster } from '../../src/library/index.ts';
import { KNOWN_DIFFERENCES } from './known-differences.ts';
import { observeRecorded, observeSimulated } from './observations.ts';
import { RECORDINGS } from './recordings.ts';
import { runStep } from './run-step.ts';

function readBookFile(path: string): string {
  return readFileSync(new URL(`../../chapters/${path}`, import.meta.url), 'utf8');
}

describe.each(RECORDINGS)('recordings of $system $version', ({ system, topic, version, scenes }) => {
  const differences = KNOWN_DIFFERENCES.filter((difference) => difference.system === system);

  it.each(scenes)('$name', async ({ name, steps }) => {
    const simulation = await cluster();
    for (const [index, step] of steps.entries()) {
      const result = runStep(simulation, steps, index);
      const label = `step ${index + 1}, ${step.command}`;
      if (step.outcome === undefined) {
        expect(['done', 'ok'], label).toContain(result.outcome);
        expect(result.error !== undefined, `${label}: refusal to start`).toBe(step.error !== undefined);
        continue;
      }
      const recorded = observeRecorded(step);
      const simulated = observeSimulated(result);
      const known = differences.find((difference) => difference.steps[name]?.includes(index + 1));
      if (known) expect(simulated, `${label} now matches: remove it from known-differences.ts`).not.toEqual(recorded);
      expect.soft(simulated, label).toEqual({ ...recorded, ...known?.simulated });
    }
  });

  it('cite sections that exist in the book', () => {
    for (const { section } of scenes) {
      const [file = '', slug] = section.split('#');
      expect(readBookFile(file).includes(`<!-- #${slug} `), section).toBe(true);
    }
  });

  if (topic !== undefined) return;

  it('have the version given in the systems reference', () => {
    const rows = readBookFile('reference/systems.md')
      .split('\n')
      .map((line) => line.split(' | '));
    expect(rows.find((cells) => cells[1] === `\`${system}\``)?.[3]?.split(' ')[0]).toBe(version);
  });
});

it('lists known differences only for recorded operations', () => {
  for (const { system, steps } of KNOWN_DIFFERENCES) {
    const scenes = RECORDINGS.flatMap((recording) => (recording.system === system ? recording.scenes : []));
    for (const [name, numbers] of Object.entries(steps)) {
      const scene = scenes.find((candidate) => candidate.name === name);
      for (const n of numbers) expect(scene?.steps[n - 1]?.outcome, `${name}, step ${n}`).toBeDefined();
    }
  }
});
