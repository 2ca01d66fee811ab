import { CAS, OK, READ } from '../../../src/history/columns.ts';
import type { History, Op } from '../history.ts';
import { existsView, possibleSourceWrites, processesOf, writesValue } from './causal.ts';
import { effectiveOps, precedesInSession, transitiveClosure } from './common.ts';

/**
 * The write that a read observed, or undefined for the initial value. A successful compare-and-set
 * also counts as a read. This file defines the session guarantees in these terms (Terry, Demers,
 * Petersen, Spreitzer, Theimer & Welch, Session guarantees for weakly consistent replicated data,
 * PDIS 1994).
 */
type ReadSource = Op | undefined;

const observesValue = ({ effect, status }: Op): boolean => status === OK && (effect === READ || effect === CAS);

/** Returns a read's possible sources, excluding later writes by its own process. */
function candidateSources(ops: readonly Op[], read: Op): readonly ReadSource[] {
  return possibleSourceWrites(ops, read).filter(
    (source) => source === undefined || source.process !== read.process || source.call < read.call,
  );
}

/** Whether some assignment of a source to each of `reads` satisfies `holds`. */
function existsSourceChoice(
  ops: readonly Op[],
  reads: readonly Op[],
  holds: (chosen: readonly ReadSource[]) => boolean,
  chosen: readonly ReadSource[] = [],
): boolean {
  const read = reads[chosen.length];
  if (read === undefined) return holds(chosen);
  return candidateSources(ops, read).some((source) => existsSourceChoice(ops, reads, holds, [...chosen, source]));
}

/**
 * After a process writes a key, it never reads the initial value, one of its own earlier writes, or a write that it had
 * read by then.
 */
export function satisfiesReadYourWrites(history: History): boolean {
  const ops = effectiveOps(history);
  const ownWrites = (read: Op): readonly Op[] =>
    ops.filter((w) => writesValue(w) && w.key === read.key && precedesInSession(w, read));
  return processesOf(ops).every((process) =>
    [0, 1, 2].every((key) => {
      const reads = ops.filter((op) => observesValue(op) && op.process === process && op.key === key);
      return existsSourceChoice(ops, reads, (chosen) => {
        const isOlder = (source: ReadSource, write: Op): boolean =>
          source === undefined ||
          precedesInSession(source, write) ||
          reads.some((read, i) => chosen[i] === source && (read === write || precedesInSession(read, write)));
        return reads.every((read, i) => !ownWrites(read).some((write) => isOlder(chosen[i], write)));
      });
    }),
  );
}

/**
 * For each process and key, there is an order of the writes in which that process's reads never go
 * backwards. The order starts with the initial value and respects session order.
 */
export function satisfiesMonotonicReads(history: History): boolean {
  const ops = effectiveOps(history);
  return processesOf(ops).every((process) =>
    [0, 1, 2].every((key) => {
      const reads = ops.filter((op) => observesValue(op) && op.process === process && op.key === key);
      const written = ops.filter((op) => writesValue(op) && op.key === key);
      return existsSourceChoice(ops, reads, (chosen) => existsMonotonicOrder(written, chosen));
    }),
  );
}

/** Whether `chosen` is non-decreasing in some order of the writes that respects session order. */
function existsMonotonicOrder(written: readonly Op[], chosen: readonly ReadSource[]): boolean {
  const rank = (order: readonly Op[], source: ReadSource): number =>
    source === undefined ? -1 : order.indexOf(source);
  const check = (order: readonly Op[]): boolean =>
    chosen.every((source, i) => i === 0 || rank(order, chosen[i - 1]) <= rank(order, source));
  return (
    existsView(written, precedesInSession, (op, past) => past.length + 1 < written.length || check([...past, op])) &&
    (written.length > 0 || check([]))
  );
}

/** A process that observes a write must also see the writer's earlier writes, in order. */
export function satisfiesMonotonicWrites(history: History): boolean {
  const ops = effectiveOps(history);
  const before = (u: ReadSource, v: Op): boolean => u !== undefined && precedesInSession(u, v);
  return processesOf(ops).every((process) => {
    const reads = ops.filter((op) => observesValue(op) && op.process === process);
    return existsSourceChoice(
      ops,
      reads,
      (chosen) =>
        !reads.some((read, i) => {
          const source = chosen[i];
          return chosen.slice(0, i).some((v) => {
            if (v === undefined) return false;
            const missed = ops.filter((w) => writesValue(w) && w.key === read.key && before(w, v));
            return (
              missed.some((w) => source === undefined || before(source, w)) || (v.key === read.key && before(source, v))
            );
          });
        }),
    );
  });
}

/**
 * A process that observes a write must also see everything the writer had read before it,
 * transitively.
 */
export function satisfiesWritesFollowReads(history: History): boolean {
  const ops = effectiveOps(history);
  const reads = ops.filter(observesValue);
  const all = ops.filter(writesValue);
  return existsSourceChoice(ops, reads, (chosen) => {
    const wasReadBefore = (w: Op, v: Op): boolean =>
      reads.some((read, i) => chosen[i] === w && (read === v || precedesInSession(read, v)));
    const before = transitiveClosure(all, wasReadBefore);
    if (all.some((w) => before(w, w))) return false;
    const older = (u: ReadSource, w: Op): boolean => u !== undefined && before(u, w);
    return !reads.some((read, i) =>
      reads.some((earlier, j) => {
        const v = chosen[j];
        if (v === undefined || !precedesInSession(earlier, read)) return false;
        const missed = all.filter((w) => w.key === read.key && before(w, v));
        return (
          missed.some((w) => chosen[i] === undefined || older(chosen[i], w)) ||
          (v.key === read.key && older(chosen[i], v))
        );
      }),
    );
  });
}
