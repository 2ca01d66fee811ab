import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { simulateCausalStore, toJsonLines, toPlumeFormat } from '../causal-store.ts';
import { formatNumber, type Metric } from '../measure.ts';
import { type CheckerResult, fastestMs, OUR_CHECKER_COMMAND, runChecker } from './run-checker.ts';

interface Workload {
  readonly operations: number;
  readonly sessions: number;
  readonly keys: number;
  /** The maximum replica lag, in operations. */
  readonly lag: number;
  readonly runs: number;
}

const workloads: readonly Workload[] = [
  { operations: 100_000, sessions: 10, keys: 100, lag: 0, runs: 8 },
  { operations: 100_000, sessions: 10, keys: 100, lag: 200, runs: 8 },
  { operations: 100_000, sessions: 50, keys: 100, lag: 200, runs: 8 },
  { operations: 1_000_000, sessions: 10, keys: 1000, lag: 200, runs: 3 },
  { operations: 1_000_000, sessions: 50, keys: 1000, lag: 200, runs: 3 },
];

/**
 * With one operation per transaction, AWDIT's causal consistency is causal convergence (CCv). The
 * histories are valid, so neither checker can stop early.
 */
export function compareWithAwdit(peer: string, folder: string): readonly Metric[] {
  mkdirSync(folder, { recursive: true });
  return workloads.map(({ operations, sessions, keys, lag, runs }) => {
    const history = simulateCausalStore(operations, sessions, keys, lag, 7);
    const name = join(folder, `causal-${operations}-${sessions}-${keys}-${lag}`);
    writeFileSync(`${name}.jsonl`, toJsonLines(history));
    writeFileSync(`${name}.txt`, toPlumeFormat(history));
    const runOurs = (): CheckerResult | undefined =>
      runChecker([...OUR_CHECKER_COMMAND, '--model', 'causal-convergent'], runs, [`${name}.jsonl`])?.results[0];
    const [first, theirs, second] = [runOurs(), runChecker([peer], runs, [`${name}.txt`])?.results[0], runOurs()];
    if (first === undefined || theirs === undefined || second === undefined)
      throw new Error('a checker failed; see its output above');
    if (first.verdict !== theirs.verdict)
      console.log(`  ${name}: the peer says ${theirs.verdict}, we say ${first.verdict}`);
    const ourMs = Math.min(fastestMs(first.ms), fastestMs(second.ms));
    return {
      label: `${formatNumber(operations)} operations, ${sessions} sessions, ${lag === 0 ? 'no lag' : `lag up to ${lag} operations`}`,
      samples: [fastestMs(theirs.ms) / ourMs],
      unit: 'x',
      note: `${formatNumber(fastestMs(theirs.ms))} ms / ${formatNumber(ourMs)} ms; memory ${formatNumber(theirs.rssKb / first.rssKb)}x`,
    };
  });
}
