import { spawnSync } from 'node:child_process';
import { type SystemInfo, systems } from '../../../src/systems/index.ts';
import { type Benchmark, formatNumber, type Metric } from '../measure.ts';

const SHORT = 1000;
const LONG = 10_000;
const TARGET = { atMost: 12 };
const TIMEOUT_MS = 600_000;

interface Workload {
  readonly name: string;
  readonly before?: readonly string[];
  command(index: number): string;
  readonly after?: readonly string[];
}

export interface Cost {
  readonly seconds: number;
  readonly megabytes: number;
}

/** Writes while a replica is unreachable, and then lets it catch up. */
function outagesOf(replica: string, command: Workload['command']): readonly Workload[] {
  return [
    { name: 'replica partitioned', before: [`partition ${replica}`], command, after: ['heal', 'settle'] },
    { name: 'replica crashed', before: [`crash ${replica}`], command, after: [`restart ${replica}`, 'settle'] },
  ];
}

function workloadsOf({ name, verbs }: SystemInfo): readonly Workload[] {
  if (verbs.includes('apply')) {
    const newDeployment = (i: number): string => `apply web${i} replicas=1`;
    return [
      { name: 'new keys', command: newDeployment },
      { name: 'one key', command: (i) => `apply web replicas=${1 + (i % 3)}` },
      ...outagesOf('cp3', newDeployment),
    ];
  }
  const newKey = (i: number): string => `set k${i} v${i}`;
  const workloads: Workload[] = [
    { name: 'new keys', command: newKey },
    { name: 'one key', command: (i) => `set x v${i}` },
  ];
  if (name === 'riak')
    workloads.push({ name: 'plain vectors', before: ['use riak dvv_enabled=false'], command: (i) => `set x v${i}` });
  if (verbs.includes('append')) workloads.push({ name: 'appends', command: (i) => `append log m${i}` });
  if (verbs.includes('begin'))
    workloads.push({ name: 'one transaction', before: ['begin'], command: newKey, after: ['commit'] });
  // rdbms is a single server.
  return name === 'rdbms' ? workloads : [...workloads, ...outagesOf('c', newKey)];
}

/**
 * CPU time and peak resident memory of the built program, start-up included. Infinite if the run
 * times out or crashes.
 */
export function measureProgram(args: readonly string[], input: string = ''): Cost {
  const preload = new URL('./programs/report-usage.js', import.meta.url).href;
  const run = spawnSync(process.execPath, ['--import', preload, 'bin/cap-tutor.js', ...args], {
    input,
    stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  if (run.signal !== null) return { seconds: Number.POSITIVE_INFINITY, megabytes: Number.POSITIVE_INFINITY };
  if (run.status !== 0) throw new Error(`"${args.join(' ')}" ended with exit code ${run.status}\n${run.stderr}`);
  const usage: NodeJS.ResourceUsage = JSON.parse(String(run.output[3]));
  return { seconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6, megabytes: usage.maxRSS / 1024 };
}

function measureWorkload(system: string, { name, before = [], command, after = [] }: Workload): readonly Metric[] {
  const measure = (length: number): Cost =>
    measureProgram(
      ['run', '--system', system, '-'],
      [...before, ...Array.from({ length }, (_, i) => command(i)), ...after, ''].join('\n'),
    );
  return compareCosts(`${system}, ${name}`, measure(SHORT), measure(LONG));
}

/** The growth in time and memory for ten times the input. */
export function compareCosts(name: string, short: Cost, long: Cost): readonly Metric[] {
  const toMetric = (label: string, field: keyof Cost, unit: string): Metric => ({
    label: `${name}: ${label}`,
    samples: [long[field] / short[field]],
    unit: 'x',
    target: TARGET,
    note: Number.isFinite(long[field])
      ? `${formatNumber(short[field])} to ${formatNumber(long[field])} ${unit}`
      : 'did not finish',
  });
  return [toMetric('time', 'seconds', 's'), toMetric('memory', 'megabytes', 'MB')];
}

export const scriptLengthBenchmark: Benchmark = {
  name: 'growth',
  title: `A script of ${formatNumber(LONG)} commands against one of ${formatNumber(SHORT)}: CPU time and peak memory`,
  parts: systems.map(({ name }) => name),
  run: (selected = []) =>
    systems
      .filter(({ name }) => selected.length === 0 || selected.includes(name))
      .flatMap((card) => workloadsOf(card).flatMap((workload) => measureWorkload(card.name, workload))),
};
