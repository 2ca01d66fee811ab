import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_FINISHED, type Trace, type TracedWrite } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Reading, RunFacts } from './run-facts.ts';
import type { WriteLife } from './write-life.ts';

/** The reading that gave an operation its result. Of several, it is the last at the node that replied. */
export function readingOf({ readings }: RunFacts, trace: Trace, op: OpId): Reading | undefined {
  const all = readings.get(op) ?? [];
  if (all.length < 2) return all[0];

  const isResult = (row: number): boolean => trace.kind(row) === TRACE_FINISHED && trace.op(row) === op;
  let resultRow = trace.length;
  while (resultRow > 0 && !isResult(resultRow)) resultRow--;

  // Follow the chain of messages that caused the result back to a node that read.
  for (let row = resultRow; row > 0; row = trace.cause(row)) {
    const reading = all.findLast((each) => each.node === trace.machine(row) && each.row <= row);
    if (reading !== undefined) return reading;
  }
  return undefined;
}

/** The writes that make up the value that was read, in order of invocation. */
export function sourcesOf(reading: Reading | undefined): readonly WriteLife[] {
  if (reading === undefined) return [];
  const visible = [...reading.states.keys()].filter((life) => reading.states.get(life) === 'visible');
  const attempts = visible.flatMap((life) => life.attempts);
  const isDuplicate = ({ attempts: [own] }: WriteLife): boolean =>
    own !== undefined && attempts.some((other) => takesCredit(other, own, reading.node));
  return visible.filter((life) => !isDuplicate(life));
}

/**
 * Two writes share a version if the second changes nothing, or if the version is a hash of the
 * content, as in CouchDB. Only one of them counts as the source: on one node the first, and
 * otherwise the one on the node that answered the read.
 */
function takesCredit(other: TracedWrite, own: TracedWrite, answeringNode: MachineId): boolean {
  if (other.op === own.op || other.version !== own.version) return false;
  return other.machine === own.machine ? other.row < own.row : other.machine === answeringNode;
}

/** The writes that a reader might have expected instead: later or concurrent ones, and updates that are missing. */
export function rivalsOf({ writes }: RunFacts, reading: Reading): readonly WriteLife[] {
  const latest = sourcesOf(reading).at(-1);
  // Nobody expects to read an earlier write that failed, or that the latest source overwrote on its own node.
  const isOutOfTheQuestion = (life: WriteLife): boolean => {
    const isLater = latest === undefined || life.write.op > latest.write.op;
    if (isLater || latest.origin === undefined) return false;
    if (life.write.status === 'fail') return true;

    const wasOnOrigin = life.stateOn(latest.origin.node, latest.origin.row - 1) !== undefined;
    return wasOnOrigin && reading.states.get(life) === 'superseded';
  };
  return writes.filter((life) => reading.states.get(life) !== 'visible' && !isOutOfTheQuestion(life));
}

/** True if the value includes a write whose client had given up. */
export function hasSurprisingSource(
  { index }: IndexedRun,
  { reading }: { readonly reading?: Reading | undefined },
): boolean {
  return sourcesOf(reading).some(
    ({ write }) => write.status === 'unknown' && index.lastRowOfKind(write.op, TRACE_FINISHED) > 0,
  );
}
