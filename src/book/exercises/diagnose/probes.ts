import type { SessionApi } from '../../../session/types.ts';
import { toPlainText } from '../../../view/block.ts';
import type { ResultRecord } from '../../../view/view-model.ts';
import { runLines } from '../../run/statements.ts';
import type { CommandLine, Task } from '../../types.ts';
import { describeResult, resultOf } from './client.ts';
import { type DiagnoseExercise, type Fault, linesWithFault } from './parse.ts';

/** One command of the probes, and its result under some fault. */
export interface Observation {
  readonly command: string;
  readonly line: CommandLine;
  readonly row: ResultRecord | undefined;
}

/** Two latencies differ if one is noticeable and many times the other. Anything less is jitter. */
const NOTICEABLE_US = 100_000;
const LATENCY_RATIO = 10;

/** Injects the fault into a new session and runs the probes. */
export function* observe(exercise: DiagnoseExercise, fault: Fault, session: SessionApi): Task<readonly Observation[]> {
  yield* runLines(session, linesWithFault(exercise, fault));
  const results = yield* runLines(session, exercise.probes);
  return results.map(({ line, statement, reply }) => ({ command: statement.text, line, row: resultOf(reply) }));
}

/** True if a client could tell the two results of a command apart. */
export function differs({ row: one }: Observation, { row: other }: Observation): boolean {
  const [shorterUs = 0, longerUs = 0] = [one?.tookUs ?? 0, other?.tookUs ?? 0].sort((a, b) => a - b);
  const withoutLatency = (row: ResultRecord | undefined): string => resultText(row && { ...row, tookUs: 0 });
  return (
    withoutLatency(one) !== withoutLatency(other) ||
    (longerUs >= NOTICEABLE_US && longerUs >= LATENCY_RATIO * shorterUs)
  );
}

/** The first probe whose result under `actual` differs from that under `rival`. */
export interface Evidence {
  readonly actual: Observation;
  readonly rival: Observation;
}

export const findEvidence = (actual: readonly Observation[], rival: readonly Observation[]): Evidence | undefined =>
  actual.map((seen, i) => ({ actual: seen, rival: rival[i] ?? seen })).find((pair) => differs(pair.actual, pair.rival));

export function resultText(row: ResultRecord | undefined): string {
  return describeResult(row)
    .map((line) => toPlainText(line).replace(/ +/g, ' ').trim())
    .join(row?.error === undefined ? '; ' : ': ');
}

/**
 * Lists the probes with their results. Waits and quick writes share a row with the command that they
 * prepare, and an error is not spelled out twice in a row.
 */
export function formatObservations(observations: readonly Observation[]): readonly string[] {
  const rows: string[] = [];
  let [steps, lastError] = ['', ''];
  for (const [i, { command, line, row }] of observations.entries()) {
    const isQuickWrite = row?.kind === 'set' && row.outcome === 'ok' && row.tookUs < NOTICEABLE_US;
    steps += command;
    if ((isQuickWrite || row?.kind === 'wait') && observations[i + 1]?.line === line) {
      steps += '; ';
      continue;
    }
    const [summary, ...error] = resultText(row).split(': ');
    const isRepeat = row?.error !== undefined && error.length > 0 && error.join(': ') === lastError;
    if (row?.error !== undefined) lastError = error.join(': ');
    rows.push(`${steps} → ${isRepeat ? `${summary}: the same error again` : resultText(row)}`);
    steps = '';
  }
  return rows;
}
