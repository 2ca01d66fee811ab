import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import * as library from '../../../src/library/index.ts';
import { PROJECT_ROOT } from '../../harness/terminal.ts';
import { type BookExample, loadBookExamples } from './book-examples.ts';
import { type BookScene, drawBookScene } from './book-scenes.ts';
import { SYSTEM_NAMES } from './incidents.ts';
import { textOf } from './learner-changes.ts';
import { reportScene } from './report.ts';

describe('scenes drawn from the book', () => {
  const SEED = 1;
  let examples: readonly BookExample[];
  let scenes: readonly BookScene[];
  beforeAll(async () => {
    examples = await loadBookExamples(join(PROJECT_ROOT, 'chapters'));
    scenes = await Promise.all(Array.from({ length: 24 }, (_, index) => drawBookScene(library, examples, SEED, index)));
  });

  it('cover every chapter and several kinds of change', () => {
    expect(new Set(scenes.map(({ section }) => Number.parseInt(section, 10))).size).toBe(12);
    expect(new Set(scenes.map(({ changeKind }) => changeKind)).size).toBeGreaterThan(4);
  });

  it('have examples of every system, under the name that --system takes', () => {
    expect(new Set(examples.map(({ system }) => system))).toEqual(new Set(SYSTEM_NAMES));
  });

  it('are the same for the same seed, and differ for another', async () => {
    expect(await drawBookScene(library, examples, SEED, 2)).toEqual(scenes[2]);
    expect(await drawBookScene(library, examples, SEED + 12, 2)).not.toEqual(scenes[2]);
  });

  it('differ from their example, and keep all but at most one of its commands', async () => {
    const example = examples.find(({ statements }) => statements.length > 4);
    const original = example.statements.map(textOf);
    for (let index = 0; index < 20; index++) {
      const { setup, commands, change } = await drawBookScene(library, [example], SEED, index);
      const script = [`use ${setup}`, ...commands];
      expect(script, change).not.toEqual(original);
      expect(original.filter((command) => !script.includes(command)).length, change).toBeLessThanOrEqual(1);
    }
  });

  it('run as printed and explain their last command, which is usually a client operation', async () => {
    const results = [];
    for (const scene of scenes) {
      const { script, n, why, play } = await reportScene(library, scene);
      const cluster = await library.cluster(scene.setup);
      const result = cluster.run(scene.commands.join('\n'));
      expect(cluster.run(`why ${n}`), script).toMatchObject({ text: why, explanation: { n: result.n } });
      expect(cluster.run(`play ${n}`).text, script).toBe(play);
      expect(cluster.run(script).outcome, script).toBe(result.outcome);
      results.push(result);
    }
    const operations = results.filter(({ client }) => client !== undefined);
    expect(operations.length).toBeGreaterThan(scenes.length / 2);
    expect(operations.length).toBeLessThan(scenes.length);
    expect(operations.some(({ outcome, stale }) => outcome === 'ok' && stale !== true)).toBe(true);
  });
});
