import { describe, expect, it } from 'vitest';
import { findScene } from '../../src/frontends/present/find-scene.ts';
import { findLocation } from '../../src/reader/controller/locations.ts';
import { numberWorkshopScenes } from '../../src/reader/links/scene-numbers.ts';
import { contentSectionsOf } from '../../src/reader/reference/back-matter.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { parse, verifiedHandout } from './helpers.ts';

const load = (file: string) => parse(readProjectFile(`chapters/workshops/${file}`), file);

describe.each(['cap-60.md', 'tour.cap'])('%s', (file) => {
  const original = load(file);
  const [numbered] = numberWorkshopScenes([original]);

  it('has the scene numbers of present', () => {
    for (const [scene, { number }] of contentSectionsOf(numbered).entries()) {
      expect(findScene(original, number)).toEqual({ scene, step: 0 });
      expect(findLocation([numbered], number)).toEqual({ chapter: 0, scene });
    }
  });

  it('still opens a scene by its chapter and section', () => {
    for (const [scene, { number }] of contentSectionsOf(original).entries()) {
      expect(findScene(numbered, number)).toEqual({ scene, step: 0 });
      expect(findLocation([numbered], number)).toEqual({ chapter: 0, scene });
    }
  });
});

it('still opens an exercise by its number', () => {
  expect(findLocation(numberWorkshopScenes([load('cap-60.md')]), '1.15.1')).toMatchObject({
    scene: 15,
    part: expect.any(Number),
  });
});

it('prefers a heading that is a number to the scene with that number', () => {
  const chapters = numberWorkshopScenes([parse('## One\n\nText.\n\n## Two\n\nText.\n\n## 2\n\nText.\n')]);
  expect(findLocation(chapters, '2')).toEqual({ chapter: 0, scene: 2 });
});

it('leaves a numbered chapter and a folder as they are', () => {
  const text = '## One\n\nText.\n';
  for (const chapters of [[parse(text, '04-raft.md')], [parse(text, 'a.md'), parse(text, 'b.md')]])
    expect(numberWorkshopScenes(chapters)).toBe(chapters);
});

it.each([
  ['course/04-raft.md', false],
  ['course\\04-raft.md', false],
  ['2026-course/raft.md', true],
])('goes by the name of the file, not of its folder: %s', (file, isRenumbered) => {
  const chapters = [parse('## One\n\nText.\n', file)];
  expect(numberWorkshopScenes(chapters) !== chapters).toBe(isRenumbered);
});

it('prints the number in the worksheet', async () => {
  expect(await verifiedHandout(numberWorkshopScenes([load('cap-60.md')]), 5)).toContain(
    '## A PostgreSQL failover\n\n*Scene 6*\n',
  );
});
