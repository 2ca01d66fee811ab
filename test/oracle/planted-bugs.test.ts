import { describe, expect, it } from 'vitest';
import { BugInjector } from './planted/bug-injector.ts';
import { plantedBugShards } from './planted/index.ts';
import { realCheckers } from './real-checkers.ts';
import { SEARCH_ONLY_MODEL } from './search-only-model.ts';

const injector = await BugInjector.create(process.cwd());

/** The second shard runs in planted-ordering-bugs.test.ts. */
const [firstShard, secondShard] = plantedBugShards;

describe('the oracle detects a bug planted in a checker', () => {
  it.each(firstShard)('$model: $description', async (bug) => {
    expect(await injector.detect(bug)).toBeDefined();
  });
});

describe('planted bugs', () => {
  const all = [...firstShard, ...secondShard];
  const countBugs = (model: string): number => all.filter((bug) => bug.model === model).length;

  it('include at least three for every model', () => {
    const undertested = realCheckers.models
      .map(({ name }) => name)
      .filter((name) => name !== SEARCH_ONLY_MODEL && countBugs(name) < 3);
    expect(undertested).toEqual([]);
  });

  it('cover every data type that linearizability and sequential consistency support', () => {
    const missing = ['linearizable', 'sequential'].flatMap((name) => {
      const dataTypes = realCheckers.models.find((model) => model.name === name)?.dataTypes ?? [];
      return dataTypes.filter((type) => !all.some((bug) => bug.model === name && (bug.type ?? type) === type));
    });
    expect(missing).toEqual([]);
  });

  const path = 'elements/unique-ids.ts';
  const bug = { model: 'unique-ids', type: undefined, path, description: 'nothing is wrong', to: 'duplicated++;' };

  it('are rejected unless their source text occurs exactly once', async () => {
    await expect(injector.detect({ ...bug, from: 'triplicated++;' })).rejects.toThrow(
      'cannot plant the bug: src/checkers/elements/unique-ids.ts has 0 matches',
    );
    await expect(injector.detect({ ...bug, from: 'let ' })).rejects.toThrow('has 3 matches');
    await expect(injector.detect({ ...bug, path: 'elements/ids.ts', from: 'if (' })).rejects.toThrow(
      'elements/ids.ts does not exist',
    );
  });

  it('are not reported as detected if they change nothing', async () => {
    expect(await injector.detect({ ...bug, from: 'duplicated++;' }, 100)).toBeUndefined();
  });
});
