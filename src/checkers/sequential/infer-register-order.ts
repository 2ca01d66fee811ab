import { addToGroup } from '../../core/arrays.ts';
import { partitionPoint } from '../../core/order.ts';
import { APPEND, CAS, READ } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import type { SequentialObject, SequentialProblem } from './checker-input.ts';
import type { PrecedenceGraph } from './precedence-graph.ts';

// `i` is an operation's node in the graph, and `n` its index in its object or in an array of reads. `completed` is 0 if
// the outcome is unknown, and `position` counts the completed operations before it in its process. `unequal` is 1 for a
// compare-and-set whose comparison failed, which neither writes nor identifies a source.

const WRITERS_PER_YIELD = 100_000;
const NO_WRITE = -1;

/** Reads that no order can explain, such as a read of a value that was never written. */
export interface ImpossibleReads {
  readonly ops: readonly number[];
}

/** The reads of a register that have exactly one possible source. */
export interface RegisterReads {
  /** Parallel arrays: each read, and the only write of its value (or `INITIAL_STATE`). */
  readonly read: Int32Array;
  readonly source: Int32Array;
  /** The completed writes of each process, in program order. */
  readonly writes: ReadonlyMap<number, Int32Array>;
}

/**
 * Derives orderings from reads of uniquely written values (Gibbons & Korach 1997, section 3; the
 * same saturation as for causal memory). If r reads from w, any other write that precedes r must
 * precede w, and any write that follows w must follow r. For example, a process that writes 1
 * and then reads 2 shows that the write of 1 precedes the write of 2.
 *
 * The caller alternates between `round` and recomputing the graph's vector clocks, up to a fixed point.
 */
export class RegisterSaturation {
  private readonly graph: PrecedenceGraph;
  private readonly problem: SequentialProblem;
  private readonly registers: readonly RegisterReads[];

  constructor(graph: PrecedenceGraph, registers: readonly RegisterReads[]) {
    this.graph = graph;
    this.problem = graph.problem;
    this.registers = registers;
  }

  /** Applies the rules once, using the current vector clocks. True if an edge was added. */
  *round(): Generator<CheckProgress, boolean> {
    const before = this.graph.edgeCount;
    for (const register of this.registers) {
      const { read, source, writes } = register;
      const readsPerYield = Math.ceil(WRITERS_PER_YIELD / (writes.size + 1));
      for (let n = 0; n < read.length; n++) {
        if (n % readsPerYield === readsPerYield - 1) yield { done: n, of: read.length };
        this.apply(register, read[n], source[n]);
      }
    }
    return this.graph.edgeCount > before;
  }

  /**
   * Of each process's writes, only the last before `read` and the first after `source` need an edge. Program order
   * implies the rest.
   */
  private apply({ writes }: RegisterReads, read: number, source: number): void {
    const { graph } = this;
    for (const [process, processWrites] of writes) {
      const earlier = this.lastBefore(process, processWrites, read);
      if (source === INITIAL_STATE) {
        // No write can precede the initial state, so add an edge that closes a cycle.
        if (earlier !== NO_WRITE) graph.add(read, earlier);
        continue;
      }

      // The last two arguments of `add` are the ends of the path that justifies the edge.
      if (earlier !== NO_WRITE && earlier !== source && !graph.reaches(earlier, source))
        graph.add(earlier, source, earlier, read);
      const later = this.firstAfter(processWrites, source, read);
      if (later !== NO_WRITE && !graph.reaches(read, later)) graph.add(read, later, source, later);
    }
  }

  /** A process's last write that precedes `read`, or `NO_WRITE`. */
  private lastBefore(process: number, processWrites: Int32Array, read: number): number {
    const { position, chains } = this.problem;
    // The read's vector clock counts the completed operations of each process that precede or equal it.
    const opsInPast = this.graph.clocks[read * chains.length + process];
    let at = partitionPoint(0, processWrites.length, (i) => position[processWrites[i]] < opsInPast) - 1;
    // A compare-and-set is also a write, but cannot precede its own read.
    if (at >= 0 && processWrites[at] === read) at--;
    return at < 0 ? NO_WRITE : processWrites[at];
  }

  /** A process's first write that follows `source`, excluding `source` and `read` themselves, or `NO_WRITE`. */
  private firstAfter(processWrites: Int32Array, source: number, read: number): number {
    // The clocks do not count operations with unknown outcome, so they cannot tell what follows one.
    if (this.problem.completed[source] === 0) return NO_WRITE;
    let at = partitionPoint(0, processWrites.length, (i) => !this.graph.reaches(source, processWrites[i]));
    while (processWrites[at] === source || processWrites[at] === read) at++;
    return processWrites[at] ?? NO_WRITE;
  }
}

const MULTIPLE_WRITERS = -2;
/** With more writing processes, reads of the initial state share their edges through one node. */
const MAX_DIRECT_WRITERS = 64;

/**
 * Adds an edge to each register read from its source, if that is unambiguous. Undefined for a
 * string with appends.
 */
export function addReadsFromEdges(
  graph: PrecedenceGraph,
  object: SequentialObject,
): RegisterReads | ImpossibleReads | undefined {
  const { operations, ops } = object;
  const { count, effect, value, expected, unequal } = operations;
  if (effect.includes(APPEND)) return undefined;
  const { writerOf, byProcess } = indexWrites(graph.problem, object);

  const reads: number[] = [];
  const source: number[] = [];
  const initialReads: number[] = [];
  for (let n = 0; n < count; n++) {
    const i = ops[n];
    const isRead = effect[n] === READ || (effect[n] === CAS && unequal[n] === 0);
    if (!isRead || graph.problem.completed[i] === 0) continue;

    const write = writerOf.get(effect[n] === READ ? value[n] : expected[n]);
    if (write === undefined || write === i) return { ops: [i] };
    if (write === MULTIPLE_WRITERS) continue;
    reads.push(i);
    source.push(write);

    // A read of the initial state precedes all writes. A compare-and-set is itself a write, so it cannot use the shared
    // node, which could lead back to it.
    if (write !== INITIAL_STATE) graph.add(write, i);
    else if (effect[n] === READ && byProcess.size > MAX_DIRECT_WRITERS) initialReads.push(i);
    else orderInitialRead(graph, i, byProcess);
  }

  if (initialReads.length > 0) {
    const boundary = graph.addAuxNode();
    for (const read of initialReads) graph.add(read, boundary);
    for (const [first] of byProcess.values()) graph.add(boundary, first);
  }

  const writes = new Map([...byProcess].map(([process, processWrites]) => [process, Int32Array.from(processWrites)]));
  return { read: Int32Array.from(reads), source: Int32Array.from(source), writes };
}

interface WriteIndex {
  /** For each value, its write, `MULTIPLE_WRITERS`, or `INITIAL_STATE`. */
  readonly writerOf: ReadonlyMap<number, number>;
  /** The completed writes of each process, in program order. */
  readonly byProcess: ReadonlyMap<number, readonly number[]>;
}

function indexWrites(problem: SequentialProblem, { operations, ops }: SequentialObject): WriteIndex {
  const { count, effect, value, unequal } = operations;
  // Treat the initial state as a write of nil that precedes all operations.
  const writer = new Map<number, number>([[NO_VALUE, INITIAL_STATE]]);
  const byProcess = new Map<number, number[]>();
  for (let n = 0; n < count; n++) {
    if (effect[n] === READ || unequal[n] === 1) continue;
    const i = ops[n];
    const code = value[n];
    writer.set(code, writer.has(code) ? MULTIPLE_WRITERS : i);
    if (problem.completed[i] !== 0) addToGroup(byProcess, problem.process[i], i);
  }
  return { writerOf: writer, byProcess };
}

/** A read of the initial state precedes the first write of every process. */
function orderInitialRead(graph: PrecedenceGraph, read: number, byProcess: WriteIndex['byProcess']): void {
  for (const writes of byProcess.values()) {
    const first = writes[0] === read ? writes[1] : writes[0];
    if (first !== undefined) graph.add(read, first);
  }
}
