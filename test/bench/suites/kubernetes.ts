import { openSession } from '../../../src/commands/index.ts';
import { type Benchmark, type Metric, measureCpuNs, median } from '../measure.ts';
import { executeLine } from './undo.ts';

const ROUNDS = 7;
const SETUP = ['use kubernetes', 'apply shop replicas=2', 'wait 10s'];

/**
 * A typical lesson of just over ten virtual minutes: a partition, a blocked command, an eviction,
 * and `why` after each.
 */
const LESSON = [
  ...SETUP,
  'partition cp1 n1',
  'apply shop replicas=4 @cp1',
  'why',
  'apply shop replicas=4 @cp2',
  'get deployment shop @cp1 resourceVersion=0',
  'why',
  'curl shop@n1',
  'curl shop@n1',
  'why',
  'wait 7m',
  'get pods @cp2',
  'why',
  'show',
  'undo',
  'check',
  'heal',
  'settle',
];

/**
 * Returns each command's milliseconds in each round. The first round is included, although it pays
 * for JIT compilation.
 */
function timeCommands(lines: readonly string[]): readonly (readonly number[])[] {
  return Array.from({ length: ROUNDS }, () => {
    const session = openSession({});
    return lines.map((line) => measureCpuNs(() => executeLine(session, line)) / 1e6);
  });
}

function measureLesson(): Metric {
  const all = timeCommands(LESSON);
  const medians = LESSON.map((_, i) => median(all.map((round) => round[i] ?? 0)));
  const slowest = medians.indexOf(Math.max(...medians));
  const samples = all.map((round) => Math.max(...round));
  const note = `command ${slowest + 1}, ${LESSON[slowest]}; ${Math.round(samples[0] ?? 0)} ms in the first round`;
  return { label: 'slowest command of a lesson', samples, unit: ' ms', target: { atMost: 100 }, note };
}

function measureIdleHour(fault: string): Metric {
  const samples = timeCommands([...SETUP, fault, 'wait 1h']).map((round) => round.at(-1) ?? 0);
  return { label: `wait 1h after ${fault}`, samples, unit: ' ms', target: { atMost: 50 } };
}

export const kubernetesBenchmark: Benchmark = {
  name: 'kubernetes',
  title: 'Kubernetes, twenty processes on five machines: CPU time per command',
  run: () => [
    measureLesson(),
    ...['settle', 'partition cp1 n1', 'crash etcd@cp1', 'crash cp1 cp2'].map(measureIdleHour),
  ],
};
