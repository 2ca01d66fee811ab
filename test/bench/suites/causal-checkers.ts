import { causal, causalConvergent, pram, weakCausal } from '../../../src/checkers/causal.ts';
import { inferTypedHistory } from '../../../src/checkers/index.ts';
import type { ConsistencyModel, TypedHistory } from '../../../src/checkers/model.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { readHistory } from '../../../src/history/read.ts';
import { simulateCausalStore, toJsonLines } from '../causal-store.ts';
import {
  type Benchmark,
  collectGarbage,
  type Metric,
  measureCpuNs,
  median,
  ratios,
  runInterleaved,
} from '../measure.ts';

/**
 * The maximum replica lag, in operations. At this lag most reads of frequently written keys are
 * stale, and invocation order differs from version order.
 */
const LAG = 200;
const STEP_BUDGET = 1_000_000_000;

function parseHistory(bytes: Uint8Array): TypedHistory {
  const columns = readHistory(bytes, 'made.jsonl');
  if (isProblem(columns)) throw new Error(`cannot parse the generated history: ${columns.what}`);
  const recorded = inferTypedHistory(columns);
  if ('untypedKey' in recorded) throw new Error('the generated history must contain only registers');
  return recorded;
}

const generateHistory = (operations: number, sessions: number, keys: number, lag = LAG): Uint8Array =>
  toJsonLines(simulateCausalStore(operations, sessions, keys, lag, 7));

/** Returns the CPU time of one check, in nanoseconds. */
function timeCheck(model: ConsistencyModel, recorded: TypedHistory): number {
  collectGarbage();
  return measureCpuNs(() => {
    const { valid } = runToCompletion(model.check(recorded, { steps: STEP_BUDGET }));
    if (valid !== true) throw new Error(`the generated history should be ${model.name}, but the verdict is ${valid}`);
  });
}

function formatMedianMs(times: readonly number[]): string {
  return `${Math.round(median(times) / 1e6)} ms`;
}

/**
 * Measures how the causal convergence check scales with history length and session count, and its
 * cost relative to parsing.
 */
function measureConvergence(): Metric[] {
  const bytes = {
    short: generateHistory(100_000, 10, 100),
    wide: generateHistory(100_000, 50, 100),
    long: generateHistory(1_000_000, 10, 1000),
  };
  const [short, wide, long] = [parseHistory(bytes.short), parseHistory(bytes.wide), parseHistory(bytes.long)];
  const times = runInterleaved(5, {
    short: () => timeCheck(causalConvergent, short),
    weak: () => timeCheck(weakCausal, short),
    wide: () => timeCheck(causalConvergent, wide),
    long: () => timeCheck(causalConvergent, long),
    parse: () => {
      collectGarbage();
      return measureCpuNs(() => parseHistory(bytes.short));
    },
  });
  const note = `${formatMedianMs(times.long)} / ${formatMedianMs(times.short)}`;
  return [
    {
      label: 'convergence, 1,000,000 operations / 100,000',
      samples: ratios(times.long, times.short),
      unit: 'x',
      target: { atMost: 12 },
      note,
    },
    {
      label: 'convergence, 50 sessions / 10',
      samples: ratios(times.wide, times.short),
      unit: 'x',
      target: { atMost: 5 },
      note: formatMedianMs(times.wide),
    },
    {
      label: 'convergence check / parse, 10 sessions',
      samples: ratios(times.short, times.parse),
      unit: 'x',
      note: formatMedianMs(times.parse),
    },
    { label: 'weak causality / convergence', samples: ratios(times.weak, times.short), unit: 'x' },
  ];
}

/**
 * Causal memory and PRAM build a view of all writes for each process, so they should cost at most
 * one convergence check per session.
 */
function measureViewModels(): Metric[] {
  const [short, long] = [
    parseHistory(generateHistory(20_000, 10, 100, 0)),
    parseHistory(generateHistory(100_000, 10, 100, 0)),
  ];
  const times = runInterleaved(5, {
    causal: () => timeCheck(causal, short),
    causalLong: () => timeCheck(causal, long),
    pram: () => timeCheck(pram, short),
    pramLong: () => timeCheck(pram, long),
  });
  return [
    {
      label: 'causal memory, 100,000 operations / 20,000',
      samples: ratios(times.causalLong, times.causal),
      unit: 'x',
      target: { atMost: 8 },
      note: formatMedianMs(times.causalLong),
    },
    {
      label: 'PRAM, 100,000 operations / 20,000',
      samples: ratios(times.pramLong, times.pram),
      unit: 'x',
      target: { atMost: 8 },
      note: formatMedianMs(times.pramLong),
    },
  ];
}

export const causalCheckersBenchmark: Benchmark = {
  name: 'causal',
  title: 'Causal consistency checkers: CPU time, with one replica per session',
  run: () => [...measureConvergence(), ...measureViewModels()],
};
