import type { SessionApi } from '../../../session/types.ts';
import { toPlainText } from '../../../view/block.ts';
import type { ResultRecord } from '../../../view/view-model.ts';
import { runLines } from '../../run/statements.ts';
import type { CommandLine, Task } from '../../types.ts';
import { describeResult, resultOf } from './client.ts';
import { type DiagnoseExercise, type Fault, linesWithFault } from './parse.ts';

// The probes of a diagnose exercise are client commands whose results tell its faults apart. This file runs them under
// a given fault, and compares and lists what a client would see.

/** One command of the probes, and its result under some fault. */
export interface Observation {
  readonly command: string;
  readonly line: CommandLine;
  /** Undefined if the operation is blocked or runs in the background. */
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

/** A result on one line. An error follows its summary after a colon, which `formatObservations` relies on. */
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
  // The commands of the row that is being built.
  let commands: string[] = [];
  let lastError = '';
  for (const [i, { command, line, row }] of observations.entries()) {
    commands.push(command);
    const isQuickWrite = row?.kind === 'set' && row.outcome === 'ok' && row.tookUs < NOTICEABLE_US;
    const lineGoesOn = observations[i + 1]?.line === line;
    if ((isQuickWrite || row?.kind === 'wait') && lineGoesOn) continue;

    let result = resultText(row);
    if (row?.error !== undefined) {
      const [summary, ...errorParts] = result.split(': ');
      const error = errorParts.join(': ');
      if (errorParts.length > 0 && error === lastError) result = `${summary}: the same error again`;
      lastError = error;
    }
    rows.push(`${commands.join('; ')} → ${result}`);
    commands = [];
  }
  return rows;
}
