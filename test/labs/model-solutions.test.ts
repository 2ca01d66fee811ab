import { afterAll, describe, expect, it } from 'vitest';
import { listLabs } from '../../src/book/labs.ts';
import { RANDOM_RUNS } from '../../src/labs/grading/grade.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { isReleaseRun } from '../harness/run-counts.ts';

// Each lab's own solution is graded by the built program, with all its random runs. A grader that is too strict may
// reject it in only one run of thousands.

const SEED_OPTIONS = isReleaseRun ? ['', '--seed=2', '--seed=3'] : [''];

const place = new CliWorkspace();

afterAll(() => place.remove());

describe.each(listLabs())('the solution of the lab $name', ({ name, solution }) => {
  it.each(SEED_OPTIONS)("passes a learner's run %s", (option) => {
    place.writeFile(`${name}.js`, solution);
    const { code, stdout } = place.run(['lab', name, '--json', option].filter(Boolean));
    expect(JSON.parse(stdout)).toMatchObject({ passed: true, tried: { runs: RANDOM_RUNS } });
    expect(code).toBe(0);
  });
});
