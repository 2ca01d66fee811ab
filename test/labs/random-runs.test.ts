import { afterAll, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { SeededRandom } from '../../src/core/random.ts';
import { compileCode } from '../../src/frontends/labs/load-code.ts';
import { parseClusterSetup } from '../../src/hunt/run-trials.ts';
import { StatementCache } from '../../src/hunt/trial.ts';
import { LabRun } from '../../src/labs/grading/lab-run.ts';
import { executeRandomRun } from '../../src/labs/grading/random-run.ts';
import { RandomScript } from '../../src/labs/grading/random-script.ts';
import { createLearnerSystem } from '../../src/labs/system/index.ts';
import { operationHistoryOf } from '../../src/session/history-operations.ts';
import { formatUseCommand } from '../../src/session/script.ts';
import { LEARNER_SYSTEM, registerLearnerSystem } from '../../src/systems/index.ts';
import { executeLine } from '../harness/session-scripts.ts';
import { findLab } from './helpers.ts';

/** The first twenty are scheduled in all these labs. The others have a catch-up, a repeated value and many writes. */
const RUNS = [...Array.from({ length: 20 }, (_, i) => 8 * i + 1), 2, 27, 6, 46, 100];

afterAll(() => registerLearnerSystem(undefined));

it.each(['paxos', 'abd', 'causal', 'raft'])(
  'a scheduled run of %s has the same history as its script in a session',
  (name) => {
    const lab = findLab(name);
    registerLearnerSystem(createLearnerSystem(compileCode({ file: 'store.js', source: lab.solution })));
    const statements = new StatementCache(openSession(), LEARNER_SYSTEM);
    const setup = parseClusterSetup(statements, `${LEARNER_SYSTEM} a b c`);
    for (const n of RUNS) {
      const run = new LabRun(lab, statements, { ...setup, seed: n });
      executeRandomRun(new RandomScript(run, new SeededRandom(1, 'lab', n)), n);
      const session = openSession();
      for (const line of [formatUseCommand(run.trial.setup), ...run.trial.lines]) executeLine(session, line);
      const values = run.trial.lines.flatMap((line) => /^(?:set|cas) .*(v\d+)/.exec(line)?.[1] ?? []);
      if (name === 'paxos' || n % 10 !== 6) expect(new Set(values).size).toBe(values.length);
      expect(operationHistoryOf(run.trial.state).length).toBeGreaterThan(1);
      expect(operationHistoryOf(session.state)).toEqual(operationHistoryOf(run.trial.state));
    }
  },
);
