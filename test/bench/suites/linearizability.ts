import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inferTypedHistory } from '../../../src/checkers/index.ts';
import { linearizable } from '../../../src/checkers/linearizable.ts';
import { decideBySearch, type SearchableType } from '../../../src/checkers/objects/decide.ts';
import { objectHistoryOf } from '../../../src/checkers/objects/object-history.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { HistoryColumns } from '../../../src/history/columns.ts';
import { readHistory } from '../../../src/history/read.ts';
import { type Benchmark, formatNumber, type Metric, measureCpuNs, median, ratios, runInterleaved } from '../measure.ts';
import { generateRegisterHistory, type RegisterWorkload } from '../peers/generate-history.ts';

const ROUNDS = 7;
const WARMUP_ROUNDS = 3;
const STEP_BUDGET = 50_000_000;
/** This path is relative to the bundle in node_modules/.cache/bench. */
const HISTORIES_DIR = fileURLToPath(new URL('../../../test/histories/', import.meta.url));

function parseHistory(bytes: Uint8Array, name: string): HistoryColumns {
  const columns = readHistory(bytes, name);
  if (isProblem(columns)) throw new Error(String(columns));
  return columns;
}

/** Runs everything that follows parsing: type inference and the check. */
function assertLinearizable(columns: HistoryColumns): void {
  const recorded = inferTypedHistory(columns);
  if ('untypedKey' in recorded) throw new Error(`no data type supports all operations on ${recorded.untypedKey}`);
  const { valid } = runToCompletion(linearizable.check(recorded, { steps: STEP_BUDGET, verdictOnly: true }));
  if (valid !== true)
    throw new Error(`a history that is known to be valid was found ${valid === false ? 'invalid' : valid}`);
}

/**
 * Returns a function that measures the mean nanoseconds of several consecutive checks. A single
 * short check would mostly measure garbage collection and JIT compilation.
 */
const createCheckTimer = (columns: HistoryColumns): (() => number) => {
  const repetitions = Math.max(1, Math.floor(2_000_000 / columns.count));
  return () => {
    const ns = measureCpuNs(() => {
      for (let i = 0; i < repetitions; i++) assertLinearizable(columns);
    });
    return ns / repetitions;
  };
};

const formatMedianMs = (times: readonly number[]): string => `${formatNumber(median(times) / 1e6)} ms`;

/**
 * For registers with unique values, measures how the check scales with clients and length, and its
 * cost relative to parsing.
 */
function measureDistinctValues(): readonly Metric[] {
  const baseShape: RegisterWorkload = { operations: 100_000, clients: 5, keys: 1, seed: 1 };
  const few = parseHistory(generateRegisterHistory(baseShape), 'few clients');
  const many = parseHistory(generateRegisterHistory({ ...baseShape, clients: 50 }), 'many clients');
  const bytes = generateRegisterHistory({ ...baseShape, operations: 1_000_000, clients: 50 });
  const long = parseHistory(bytes, 'long');
  const times = runInterleaved(
    ROUNDS,
    {
      few: createCheckTimer(few),
      many: createCheckTimer(many),
      long: createCheckTimer(long),
      parse: () => measureCpuNs(() => parseHistory(bytes, 'long')),
    },
    WARMUP_ROUNDS,
  );
  const note = `${formatMedianMs(times.many)} / ${formatMedianMs(times.few)}; 100,000 operations on one key`;
  return [
    {
      label: 'check: 50 clients / 5 clients',
      samples: ratios(times.many, times.few),
      unit: 'x',
      target: { atMost: 1.5 },
      note,
    },
    {
      label: 'check: a million operations / 100,000',
      samples: ratios(times.long, times.many),
      unit: 'x',
      target: { atMost: 12 },
    },
    {
      label: 'a million operations: check / parse',
      samples: ratios(times.long, times.parse),
      unit: 'x',
      target: { atMost: 0.5 },
      note: `${formatMedianMs(times.long)} / ${formatMedianMs(times.parse)}`,
    },
  ];
}

/**
 * Measures register histories typical of real system tests: five values, compare-and-set, and some
 * unknown outcomes.
 */
function measureRepeatedValues(): readonly Metric[] {
  const shapes: Readonly<Record<string, RegisterWorkload>> = {
    'five values, cas, 1 % unknown, 100 keys': {
      operations: 100_000,
      clients: 10,
      keys: 100,
      seed: 1,
      values: 5,
      cas: 0.2,
      unknown: 0.01,
    },
    'five values, cas, one key': { operations: 100_000, clients: 10, keys: 1, seed: 1, values: 5, cas: 0.2 },
  };
  return Object.entries(shapes).map(([name, shape]) => {
    const bytes = generateRegisterHistory(shape);
    const columns = parseHistory(bytes, name);
    const times = runInterleaved(3, {
      check: createCheckTimer(columns),
      parse: () => measureCpuNs(() => parseHistory(bytes, name)),
    });
    return {
      label: `${name}: check / parse`,
      samples: ratios(times.check, times.parse),
      unit: 'x',
      note: formatMedianMs(times.check),
    };
  });
}

/**
 * Measures a large set with one lost element. Identifying that element must not take quadratic
 * time.
 */
function measureLostElement(): Metric {
  const createTimer = (size: number): (() => number) => {
    const all = Array.from({ length: size }, (_, i) => i);
    const adds = all.map((i) => ({ process: 0, f: 'add', value: i, call: 2 * i, return: 2 * i + 1 }));
    const read = { process: 0, f: 'read', value: all.toSpliced(size / 2, 1), call: 2 * size, return: 2 * size + 1 };
    const set = inferTypedHistory(
      parseHistory(Buffer.from([...adds, read].map((row) => JSON.stringify(row)).join('\n')), 'a set'),
    );
    return () =>
      measureCpuNs(() => {
        if ('untypedKey' in set || runToCompletion(linearizable.check(set, { steps: STEP_BUDGET })).valid !== false)
          throw new Error('the lost element was not detected');
      });
  };
  const { small, large } = runInterleaved(3, { small: createTimer(50_000), large: createTimer(500_000) });
  return {
    label: 'set with one lost element: 500,000 / 50,000',
    samples: ratios(large, small),
    unit: 'x',
    target: { atMost: 25 },
    note: formatMedianMs(large),
  };
}

/** Counts search steps per operation on the recorded histories, which does not depend on timing. */
function measureRecordedHistories(): Metric {
  let [steps, operations] = [0, 0];
  for (const name of readdirSync(HISTORIES_DIR).filter((file) => /^[^.].*\.(log|txt)$/.test(file))) {
    const columns = parseHistory(readFileSync(join(HISTORIES_DIR, name)), name);
    const types = inferTypedHistory(columns);
    if ('untypedKey' in types) throw new Error(`no data type supports all operations on ${types.untypedKey}`);
    columns.keys.forEach((_, key) => {
      const rows = Int32Array.from(columns.key.keys()).filter((row) => columns.key[row] === key);
      const budget = { steps: STEP_BUDGET };
      runToCompletion(decideBySearch(objectHistoryOf(columns, rows), types.types[key]?.name as SearchableType, budget));
      steps += STEP_BUDGET - budget.steps;
      operations += rows.length;
    });
  }
  return {
    label: 'recorded logs: search steps per operation',
    samples: [steps / operations],
    unit: '',
    note: `${formatNumber(steps)} steps in total`,
  };
}

export const linearizabilityBenchmark: Benchmark = {
  name: 'checkers',
  title: 'Linearizability: CPU time per check, excluding parsing',
  run: () => [...measureDistinctValues(), ...measureRepeatedValues(), measureLostElement(), measureRecordedHistories()],
  headline: measureDistinctValues,
};
