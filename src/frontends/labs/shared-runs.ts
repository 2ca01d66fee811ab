import { RANDOM_RUNS } from '../../labs/grading/grade.ts';

// The indices of the shared cells.
/** How many run numbers have been drawn. It overshoots, because each thread draws one more to learn of the end. */
const TAKEN = 0;
/** The highest run number that may be handed out. `stop` sets it to 0. */
const LAST = 1;
/** From here on, one cell for each thread holds its running step. */
const FIRST_STEP = 2;

/** Divides the random runs between threads, through shared memory. */
export class SharedRuns {
  readonly cells: Int32Array;

  constructor(cells: Int32Array) {
    this.cells = cells;
  }

  static create(threads: number): SharedRuns {
    const cells = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (FIRST_STEP + threads)));
    cells[LAST] = RANDOM_RUNS;
    return new SharedRuns(cells);
  }

  get taken(): number {
    return Math.min(Atomics.load(this.cells, TAKEN), RANDOM_RUNS);
  }

  get hasFailed(): boolean {
    return Atomics.load(this.cells, LAST) < RANDOM_RUNS;
  }

  /** Runs are handed out in order, so when one fails, every earlier one has been taken and will finish. */
  *take(): Generator<number, void> {
    for (
      let run = Atomics.add(this.cells, TAKEN, 1) + 1;
      run <= Atomics.load(this.cells, LAST);
      run = Atomics.add(this.cells, TAKEN, 1) + 1
    )
      yield run;
  }

  stop(): void {
    Atomics.store(this.cells, LAST, 0);
  }

  /** The step of the learner's code that a thread is running, or 0 between steps. */
  stepOf(thread: number): number {
    return Atomics.load(this.cells, FIRST_STEP + thread);
  }

  setStep(thread: number, step: number): void {
    this.cells[FIRST_STEP + thread] = step;
  }
}
