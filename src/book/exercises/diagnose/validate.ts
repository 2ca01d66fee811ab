import { Problem } from '../../../core/problem.ts';
import { runToCompletion } from '../../../core/run-to-completion.ts';
import { clipInput } from '../../../core/text.ts';
import { findRunProblems, spanOfLine } from '../../run/statements.ts';
import type { SessionFactory } from '../../types.ts';
import { Client } from './client.ts';
import type { DiagnoseExercise, Fault } from './parse.ts';
import { differs, type Observation, observe } from './probes.ts';

/** These are added to the seed of the session that is being checked. */
const SEED_OFFSETS = [0, 1, 2, 3, 4];

/** A fault's observations, once per seed. */
type Runs = readonly (readonly Observation[])[];

/** Checks that the probes, the author's client commands, tell every two faults apart on several seeds. */
export function validateDiagnoseExercise(exercise: DiagnoseExercise, open: SessionFactory): readonly Problem[] {
  // The parser has shuffled the faults. Errors are reported in the order of the file.
  const faults = exercise.faults.toSorted((a, b) => (a.at.line ?? 0) - (b.at.line ?? 0));
  const broken = findBrokenCommands(exercise, faults, open);
  if (broken.length > 0) return broken;

  // `>>> 0` keeps a seed within 32 bits.
  const { seed } = open({});
  const tried = faults.map((fault) => ({
    fault,
    runs: SEED_OFFSETS.map((offset) =>
      runToCompletion(observe(exercise, fault, open({ seed: (seed + offset) >>> 0 }))),
    ),
  }));
  return tried.flatMap(({ fault, runs }, i) =>
    tried.slice(0, i).flatMap((earlier) => {
      if (areDistinguishable(earlier.runs, runs)) return [];
      const pair = `"${clipInput(earlier.fault.text, 80)}" from "${clipInput(fault.text, 80)}"`;
      const remedy = 'add a probe whose result differs between them whatever the seed, or remove one of the two';
      return [new Problem(`exercise ${exercise.slug}: the probes cannot tell ${pair}`, remedy, fault.at)];
    }),
  );
}

/** Finds rejected commands, failed expectations and probes that the reader could not type. */
function findBrokenCommands(
  { setup, after, probes }: DiagnoseExercise,
  faults: readonly Fault[],
  open: SessionFactory,
): readonly Problem[] {
  const healthy = open({});
  const inSetup = findRunProblems(healthy, setup);
  if (inSetup.length > 0) return inSetup;
  const client = new Client(healthy, healthy, probes);
  const refused = probes.flatMap((probe) => {
    const problem = client.check(probe.source);
    const at = spanOfLine(probe);
    return problem === undefined
      ? []
      : [new Problem(`the reader could not run this probe: ${problem.what}`, problem.remedy, at)];
  });
  if (refused.length > 0) return refused;
  return faults.flatMap(({ text, commands }) =>
    findRunProblems(healthy.fork(), [...commands, ...after, ...probes]).map(
      ({ what, remedy, at }) => new Problem(`with the fault "${clipInput(text, 80)}", ${what}`, remedy, at),
    ),
  );
}

/** True if some probe gives one result under the first fault and another under the second, each on all seeds. */
function areDistinguishable(one: Runs, other: Runs): boolean {
  const resultsOf = (runs: Runs, probe: number): readonly Observation[] => runs.flatMap((run) => run[probe] ?? []);
  const isSteady = (results: readonly Observation[]): boolean =>
    results.every((a) => results.every((b) => !differs(a, b)));
  return (one[0] ?? []).some((_, probe) => {
    const [first, second] = [resultsOf(one, probe), resultsOf(other, probe)];
    return isSteady(first) && isSteady(second) && first.every((a) => second.every((b) => differs(a, b)));
  });
}
