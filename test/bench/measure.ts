/**
 * Measurement and reporting helpers. Most metrics are ratios of interleaved measurements, so that
 * background load affects both sides equally.
 */

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const half = sorted.length >> 1;
  const upper = sorted[half] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[half - 1] ?? Number.NaN) + upper) / 2;
}

/** A measured quantity, with one sample per round. */
export interface Metric {
  readonly label: string;
  readonly samples: readonly number[];
  /** The suffix printed after the value, such as `x` or ` : 1`. */
  readonly unit: string;
  /** Undefined if the metric is only informational. */
  readonly target?: { readonly atLeast: number } | { readonly atMost: number };
  /** Extra context, such as the method or the absolute numbers. */
  readonly note?: string;
}

export interface Benchmark {
  /** The name that selects this benchmark on the command line. */
  readonly name: string;
  readonly title: string;
  /**
   * The parts that `name:part,part` can select on the command line. `run` receives the selection;
   * an empty one means all parts.
   */
  readonly parts?: readonly string[];
  run(selected?: readonly string[]): Promise<readonly Metric[]> | readonly Metric[];
  /** The short version that `npm run bench` runs by default, if there is one. */
  headline?(): Promise<readonly Metric[]> | readonly Metric[];
}

/**
 * Returns the CPU time of `work`, including GC and JIT helper threads. It slightly exceeds wall
 * time on an idle machine, but stays meaningful on a busy one.
 */
export function measureCpuNs(work: () => void): number {
  const start = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) * 1000;
}

export function measureWallNs(work: () => void): number {
  const start = process.hrtime.bigint();
  work();
  return Number(process.hrtime.bigint() - start);
}

/**
 * Returns an upper bound on how long `work` blocks its thread: the lesser of CPU time, which
 * includes JIT threads, and wall time, which includes other processes.
 */
export function measureBlockingNs(work: () => void): number {
  let cpu = 0;
  const wall = measureWallNs(() => {
    cpu = measureCpuNs(work);
  });
  return Math.min(cpu, wall);
}

/**
 * Forces a collection so that one candidate does not pay for another's garbage. Requires
 * --expose-gc.
 */
export function collectGarbage(): void {
  (globalThis as { gc?: () => void }).gc?.();
}

/**
 * Runs the candidates alternately and returns the samples of each, excluding warm-up rounds. With
 * many short rounds, background load distorts individual rounds, which the median discards, rather
 * than one candidate.
 */
export function runInterleaved<K extends string>(
  rounds: number,
  candidates: Readonly<Record<K, () => number>>,
  warmupRounds = 1,
): Readonly<Record<K, number[]>> {
  const names = Object.keys(candidates) as K[];
  const out = Object.fromEntries(names.map((name) => [name, [] as number[]])) as Record<K, number[]>;
  collectGarbage();
  for (let round = 0; round < warmupRounds + rounds; round++) {
    for (const name of names) {
      const sample = candidates[name]();
      if (round >= warmupRounds) out[name].push(sample);
    }
  }
  return out;
}

/** Divides `a` by `b` element by element. */
export function ratios(a: readonly number[], b: readonly number[]): number[] {
  return a.map((value, i) => value / (b[i] ?? Number.NaN));
}

export function formatNumber(value: number): string {
  if (value >= 1000) return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',');
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

/** A metric for the ratio of two series of times in milliseconds. */
export function compareTimes(
  label: string,
  ours: readonly number[],
  baseline: readonly number[],
  atMost?: number,
): Metric {
  const note = `${formatNumber(median(ours))} ms / ${formatNumber(median(baseline))} ms`;
  return {
    label,
    samples: ratios(ours, baseline),
    unit: 'x',
    ...(atMost === undefined ? {} : { target: { atMost } }),
    note,
  };
}

function formatVerdict(metric: Metric): string {
  if (metric.target === undefined) return '';
  const value = median(metric.samples);
  return ('atLeast' in metric.target ? value >= metric.target.atLeast : value <= metric.target.atMost)
    ? 'met'
    : 'MISSED';
}

function formatTarget(metric: Metric): string {
  if (metric.target === undefined) return '';
  return 'atLeast' in metric.target
    ? `at least ${formatNumber(metric.target.atLeast)}`
    : `at most ${formatNumber(metric.target.atMost)}`;
}

/**
 * Formats a table of label, median, 10th to 90th percentile, target and verdict, and counts the
 * missed targets.
 */
export function formatMetrics(metrics: readonly Metric[]): { readonly text: string; readonly missed: number } {
  const rows = metrics.map((metric) => {
    const sorted = [...metric.samples].sort((a, b) => a - b);
    const tenth = Math.floor(sorted.length / 10);
    const spread =
      metric.samples.length > 1
        ? `${formatNumber(sorted[tenth] ?? 0)} to ${formatNumber(sorted[sorted.length - 1 - tenth] ?? 0)}`
        : '';
    return [
      metric.label,
      `${formatNumber(median(metric.samples))}${metric.unit}`,
      spread,
      formatTarget(metric),
      formatVerdict(metric),
      metric.note ?? '',
    ];
  });
  const widths = [0, 1, 2, 3, 4].map((c) => Math.max(...rows.map((row) => (row[c] ?? '').length)));
  const line = (row: readonly string[]): string =>
    `  ${row.map((cell, c) => (c === 1 || c === 2 ? cell.padStart(widths[c] ?? 0) : cell.padEnd(widths[c] ?? 0))).join('  ')}`.trimEnd();
  return { text: rows.map(line).join('\n'), missed: rows.filter((row) => row[4] === 'MISSED').length };
}
