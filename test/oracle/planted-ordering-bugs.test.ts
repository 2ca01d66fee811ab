import { describe, expect, it } from 'vitest';
import { BugInjector } from './planted/bug-injector.ts';
import { plantedBugShards } from './planted/index.ts';

const injector = await BugInjector.create(process.cwd());

describe('the oracle detects a bug planted in an ordering checker', () => {
  it.each(plantedBugShards[1])('$model: $description', async (bug) => {
    expect(await injector.detect(bug)).toBeDefined();
  });
});
