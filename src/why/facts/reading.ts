import type { OpId } from '../../core/ids.ts';
import { TRACE_FINISHED, type Trace } from '../../sim/trace.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Reading, RunFacts } from './run-facts.ts';
import type { WriteLife } from './write-life.ts';

/** The reading that gave an operation its result. Of several, it is the last at the node that replied. */
export function readingOf({ readings }: RunFacts, trace: Trace, op: OpId): Reading | undefined {
  const all = readings.get(op) ?? [];
  if (all.length < 2) return all[0];
  let row = trace.length;
  while (row > 0 && !(trace.kind(row) === TRACE_FINISHED && trace.op(row) === op)) row--;
  for (; row > 0; row = trace.cause(row)) {
    const reading = all.findLast((each) => each.node === trace.machine(row) && each.row <= row);
    if (reading !== undefined) return reading;
  }
  return undefined;
}

/** The writes that make up the value that was read, in order of invocation. */
export function sourcesOf(reading: Reading | undefined): readonly WriteLife[] {
  const visible = [...(reading?.states ?? [])].flatMap(([life, state]) => (state === 'visible' ? [life] : []));
  // Equal writes can share a version. The one that created it on the answering node counts, or else the first on each node.
  const isDuplicate = ({ attempts: [own] }: WriteLife): boolean =>
    visible
      .flatMap(({ attempts }) => attempts)
      .some(({ op, machine, row, version }) => {
        if (own === undefined || op === own.op || version !== own.version) return false;
        return machine === own.machine ? row < own.row : machine === reading?.node;
      });
  return visible.filter((life) => !isDuplicate(life));
}

/** The writes that a reader might have expected instead: later or concurrent ones, and updates that are missing. */
export function rivalsOf({ writes }: RunFacts, reading: Reading): readonly WriteLife[] {
  const latest = sourcesOf(reading).at(-1);
  const wasReplaced = (life: WriteLife): boolean => {
    if (latest?.origin === undefined || life.write.op > latest.write.op) return false;
    const state = life.stateOn(latest.origin.node, latest.origin.row - 1);
    return life.write.status === 'fail' || (state !== undefined && reading.states.get(life) === 'superseded');
  };
  return writes.filter((life) => reading.states.get(life) !== 'visible' && !wasReplaced(life));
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
