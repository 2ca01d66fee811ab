import { addToGroup } from '../../core/arrays.ts';
import { partitionPoint } from '../../core/order.ts';
import { APPEND, CAS, READ } from '../../history/columns.ts';
import { NO_VALUE } from '../../history/value-dictionary.ts';
import type { CheckProgress } from '../model.ts';
import type { SequentialObject, SequentialProblem } from './checker-input.ts';
import type { PrecedenceGraph } from './precedence-graph.ts';

const WRITERS_PER_YIELD = 100_000;

/** Reads that no order can explain, such as a read of a value that was never written. */
export interface ImpossibleReads {
  readonly ops: readonly number[];
}

/** The reads of a register that have exactly one possible source. */
interface RegisterReads {
  /** Parallel arrays: each read, and the only write of its value (-1 for the initial state). */
  readonly read: Int32Array;
  readonly source: Int32Array;
  /** The completed writes of each process, in program order. */
  readonly writes: ReadonlyMap<number, Int32Array>;
}

/**
 * Derives orderings from reads of uniquely written values (Gibbons & Korach 1997, section 3; the
 * same saturation as for causal memory). If r reads from w, any other write that precedes r must
 * precede w, and any write that follows w must follow r. The rules are applied up to a fixed point.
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
    const before = this.graph.size;
    for (const register of this.registers) {
      const { read, source, writes } = register;
      const slice = Math.ceil(WRITERS_PER_YIELD / (writes.size + 1));
      for (let n = 0; n < read.length; n++) {
        if (n % slice === slice - 1) yield { done: n, of: read.length };
        this.apply(register, read[n], source[n]);
      }
    }
    return this.graph.size > before;
  }

  private apply({ writes }: RegisterReads, read: number, source: number): void {
    const { graph, problem } = this;
    const width = problem.chains.length;
    for (const [process, processWrites] of writes) {
      const known = graph.clocks[read * width + process];
      const past = partitionPoint(0, processWrites.length, (i) => problem.position[processWrites[i]] < known) - 1;
      let last = past < 0 ? -1 : processWrites[past];
      // A compare-and-set is also a write, but cannot precede its own read, so use the process's
      // previous write.
      if (last === read) last = past === 0 ? -1 : processWrites[past - 1];
      if (last >= 0 && last !== source) {
        // No write can precede the initial state, so add an edge that closes a cycle.
        if (source < 0) graph.add(read, last);
        else if (!graph.reaches(last, source)) graph.add(last, source, last, read);
      }
      if (source < 0) continue;
      const next = this.firstAfter(processWrites, source, read);
      if (next >= 0 && !graph.reaches(read, next)) graph.add(read, next, source, next);
    }
  }

  /** A process's first write that follows `source`, excluding `source` and `read` themselves. */
  private firstAfter(processWrites: Int32Array, source: number, read: number): number {
    if (this.problem.completed[source] === 0) return -1;
    let at = partitionPoint(0, processWrites.length, (i) => !this.graph.reaches(source, processWrites[i]));
    while (processWrites[at] === source || processWrites[at] === read) at++;
    return processWrites[at] ?? -1;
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

    if (write >= 0) graph.add(write, i);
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
  /** For each value, its write, `MULTIPLE_WRITERS`, or -1 for the initial state. */
  readonly writerOf: ReadonlyMap<number, number>;
  /** The completed writes of each process, in program order. */
  readonly byProcess: ReadonlyMap<number, readonly number[]>;
}

function indexWrites(problem: SequentialProblem, { operations, ops }: SequentialObject): WriteIndex {
  const { count, effect, value, unequal } = operations;
  // Treat the initial state as a write of nil that precedes all operations.
  const writer = new Map<number, number>([[NO_VALUE, -1]]);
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
