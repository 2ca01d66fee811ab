import { afterAll, describe, expect, it } from 'vitest';
import { listLabs } from '../../src/book/labs.ts';
import { openSession } from '../../src/commands/index.ts';
import { RANDOM_RUNS } from '../../src/labs/grading/grade.ts';
import { registerLearnerSystem } from '../../src/systems/index.ts';
import { countFor, isThoroughMode, sampleOf } from '../harness/run-counts.ts';
import { executeLine } from '../harness/session-scripts.ts';
import { grade, readCorpus } from './helpers.ts';
import { listMutants } from './mutants.ts';

/** A pass takes seconds, so outside thorough mode a right solution gets only the first runs. */
const RUNS_OF_A_PASS = countFor({ short: 25, release: 100, thorough: RANDOM_RUNS });
const MAX_SCRIPT_LENGTH = 16;
/** The bugs that need more commands. */
const LONGER_SCRIPTS = {
  'wrong: applies a long chain too slowly': 40,
  'wrong: accept keeps old promise': 20,
  'wrong: flushes in the middle of a merge': 22,
  'wrong: accept does not raise the promise': 20,
  'wrong: sends its state in parts': 24,
};
const SEEDS = isThoroughMode ? [1, 2, 3] : [1];

/** What each starter must fail, so that it teaches the lab's own lesson. */
const STARTER_FAILURES = {
  durable: 'linearizable',
  backup: 'no stale read',
  gossip: 'expectation',
  counter: 'convergence',
  causal: 'causal-convergent',
  quorum: 'no stale read',
  abd: 'linearizable',
  paxos: 'linearizable',
  raft: 'linearizable',
};

const SAME_ENTRY = 'it only replaces an entry with itself';
const NEVER_EQUAL = 'this branch never has equal numbers';
const NO_SHORT_CUT = 'it only adds a phase, and accepting an empty value leaves later proposers free';
const NO_CONVERGENCE = 'only concurrent writes share a version, and the task does not require agreement on them';
const IN_ORDER = 'a link keeps the order of its messages';

/** The mutants that are correct too, and why. */
const CORRECT_MUTANTS = {
  'backup 23: version > current => true': IN_ORDER,
  'backup 23: version > current => version >= current': IN_ORDER,
  'gossip 5: entry.value > other.value => entry.value >= other.value': SAME_ENTRY,
  'gossip 5: entry.time > other.time => entry.time >= other.time': NEVER_EQUAL,
  'causal 8: write.by > other.by => write.by >= other.by': 'one node never uses a time twice',
  'causal 40: write.by === me => true': "passing on other nodes' writes does no harm",
  'quorum 7: entry.version === other.version => false': NO_CONVERGENCE,
  'quorum 7: entry.value > other.value => true': NO_CONVERGENCE,
  'quorum 7: entry.value > other.value => false': NO_CONVERGENCE,
  'quorum 7: entry.value > other.value => entry.value >= other.value': SAME_ENTRY,
  'quorum 7: entry.version > other.version => entry.version >= other.version': NEVER_EQUAL,
  'abd 7: entry.value > other.value => entry.value >= other.value': SAME_ENTRY,
  'abd 7: entry.version > other.version => entry.version >= other.version': NEVER_EQUAL,
  'paxos 7: await sleep(Math.random() * 20) => sleep(Math.random() * 20)': 'varying latency also ends a duel',
  'paxos 14: promise.accepted > best.accepted => promise.accepted >= best.accepted': 'one ballot has one value',
  'paxos 17: value === highest.value => false': NO_SHORT_CUT,
  'paxos 17: accepted === highest.accepted => false': NO_SHORT_CUT,
  "paxos 36: type === 'prepare' => true": 'the next line overwrites what it stores',
};

afterAll(() => registerLearnerSystem(undefined));

function expectShortFailure(name, source, seed = 1, maxLength = MAX_SCRIPT_LENGTH) {
  const { passed, failure } = grade(name, source, undefined, seed);
  expect(passed).toBe(false);
  expect(failure.script.length).toBeLessThanOrEqual(maxLength);
  if (failure.check !== 'no errors') expectToReproduce(failure.script, name === 'counter' ? 0 : 'none');
  return failure;
}

/** The printed script must give the printed reads in an ordinary session too. */
function expectToReproduce(script, noValue) {
  const session = openSession();
  for (const { command } of script) expect(executeLine(session, command).at(-1).problem).toBeUndefined();
  const reads = [...session.state.results.map.values()].filter(
    ({ kind, outcome }) => kind === 'read' && outcome === 'ok',
  );
  expect(reads.map(({ n }) => script[n - 1].result)).toEqual(reads.map(({ value }) => String(value ?? noValue)));
}

describe.each(listLabs())('the lab $name', ({ name, starter, solution, hints }) => {
  it('has a starter that fails for its own reason, and graded hints', () => {
    expect(expectShortFailure(name, starter).check).toBe(STARTER_FAILURES[name]);
    expect(hints).toHaveLength(name === 'raft' ? 5 : 3);
  });

  it.each(sampleOf(readCorpus(name), 4))('grades $title', ({ title, isRight, source }) => {
    for (const seed of SEEDS)
      if (isRight) expect(grade(name, source, RUNS_OF_A_PASS, seed)).toMatchObject({ passed: true });
      else expect(expectShortFailure(name, source, seed, LONGER_SCRIPTS[title]).check).not.toBe('no errors');
  });

  // Much of Raft only saves time, so its corpus has chosen mutants instead.
  it.skipIf(!isThoroughMode || name === 'raft').each(listMutants(solution))(
    'grades the mutant at line $name',
    (mutant) => {
      if (`${name} ${mutant.name}` in CORRECT_MUTANTS)
        expect(grade(name, mutant.source)).toMatchObject({ passed: true });
      else expectShortFailure(name, mutant.source);
    },
  );
});
