import { existsSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { provideEmbeddedData } from '../harness/embedded-data.ts';
import { compareCheckouts } from './compare-checkouts.ts';
import { compareExercises } from './compare-exercises.ts';
import { compareExplanations } from './compare-explanations.ts';
import { compareLabs } from './compare-labs.ts';
import { type Benchmark, formatMetrics } from './measure.ts';
import { causalCheckersBenchmark } from './suites/causal-checkers.ts';
import { classReportBenchmark } from './suites/class-report.ts';
import { clusterSizeBenchmark } from './suites/cluster-size.ts';
import { eventThroughputBenchmark } from './suites/event-throughput.ts';
import { exportBenchmark } from './suites/export.ts';
import { huntBenchmark } from './suites/hunt.ts';
import { idleClusterBenchmark } from './suites/idle-cluster.ts';
import { inputLatencyBenchmark } from './suites/input-latency.ts';
import { kubernetesBenchmark } from './suites/kubernetes.ts';
import { labWatchBenchmark } from './suites/lab-watch.ts';
import { lessonsBenchmark } from './suites/lessons.ts';
import { linearizabilityBenchmark } from './suites/linearizability.ts';
import { measureEviction, playBenchmark } from './suites/play.ts';
import { practiceBenchmark } from './suites/practice.ts';
import { presentationBenchmark } from './suites/presentation.ts';
import { replPictureBenchmark } from './suites/repl-picture.ts';
import { responsivenessBenchmark } from './suites/responsiveness.ts';
import { scriptLengthBenchmark } from './suites/script-length.ts';
import { startupBenchmark } from './suites/startup.ts';
import { undoBenchmark } from './suites/undo.ts';
import { comparePages, webPageBenchmark } from './suites/web-page.ts';

const benchmarks: readonly Benchmark[] = [
  causalCheckersBenchmark,
  linearizabilityBenchmark,
  eventThroughputBenchmark,
  scriptLengthBenchmark,
  exportBenchmark,
  classReportBenchmark,
  labWatchBenchmark,
  huntBenchmark,
  idleClusterBenchmark,
  kubernetesBenchmark,
  playBenchmark,
  inputLatencyBenchmark,
  lessonsBenchmark,
  clusterSizeBenchmark,
  undoBenchmark,
  responsivenessBenchmark,
  startupBenchmark,
  practiceBenchmark,
  presentationBenchmark,
  replPictureBenchmark,
  webPageBenchmark,
];

const COMPARISONS = new Map([
  ['exercises', compareExercises],
  ['labs', compareLabs],
  ['play', measureEviction],
  ['web', comparePages],
  ['why', compareExplanations],
]);

type Task = Pick<Benchmark, 'name' | 'title' | 'run'>;

const USAGE = `Usage: npm run bench                        headline ratios
       npm run bench -- NAME[:PART,...]     one or more suites in full
       npm run bench -- --all               every suite in full
       npm run bench -- --against DIR       compare with another built checkout
       npm run bench -- --against DIR play  the same, for a Kubernetes eviction and its diagram
       npm run bench -- --against DIR why   the same, for \`why\` and \`play\` with 500 keys
       npm run bench -- --against DIR exercises  the same, for a command in an exercise
       npm run bench -- --against DIR labs  the processor time of grading
       npm run bench -- --against DIR web   the time until an exported page is ready

Suites:
${benchmarks.map(({ name, title }) => `  ${name.padEnd(12)}${title}`).join('\n')}`;

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

function requireBuild(checkout: string): void {
  if (!existsSync(join(checkout, 'dist/cli.js')))
    fail(`${checkout} is not a built checkout. Run "npm run build" in it first.`);
}

function selectSuite(arg: string): Task {
  const [name, ...parts] = arg.split(/[:,]/);
  const suite = benchmarks.find((candidate) => candidate.name === name) ?? fail(`Unknown suite "${name}".\n\n${USAGE}`);
  const unknown = parts.find((part) => !suite.parts?.includes(part));
  if (unknown !== undefined)
    fail(`Suite ${name} has no part "${unknown}". Parts: ${suite.parts?.join(', ') ?? 'none'}.`);
  return { ...suite, run: () => suite.run(parts) };
}

function selectTasks(args: readonly string[]): readonly Task[] {
  const [first, directory, suite] = args;
  if (first === undefined)
    return benchmarks.flatMap(({ name, title, headline }) => (headline ? [{ name, title, run: headline }] : []));
  if (first === '--all' && args.length === 1) return benchmarks;
  const compare = suite === undefined ? compareCheckouts : COMPARISONS.get(suite);
  if (first === '--against' && directory !== undefined && compare !== undefined && args.length <= 3) {
    // npm changes to the package root and records the caller's directory in INIT_CWD.
    const other = resolve(process.env['INIT_CWD'] ?? '.', directory);
    requireBuild(other);
    return [
      { name: 'against', title: `This checkout (new) : ${other} (old)`, run: () => compare(process.cwd(), other) },
    ];
  }
  return args.some((arg) => arg.startsWith('-')) ? fail(USAGE) : args.map(selectSuite);
}

// Measured processes inherit this environment. Loading extra certificates would add the same long
// delay to the start of each, and so flatter the ratios.
delete process.env['NODE_EXTRA_CA_CERTS'];

const tasks = selectTasks(process.argv.slice(2));
requireBuild(process.cwd());
provideEmbeddedData();
console.log(
  `Node ${process.version}, ${process.platform} ${process.arch}, ${availableParallelism()} cores, ${cpus()[0]?.model ?? 'unknown CPU'}`,
);
console.log('Columns: median, 10th to 90th percentile, target, details.');
// A missed target leaves the exit code at 0, since the machine may just be busy.
let missed = 0;
for (const task of tasks) {
  console.log(`\n[${task.name}] ${task.title}`);
  try {
    const report = formatMetrics(await task.run());
    missed += report.missed;
    console.log(report.text);
  } catch (error) {
    console.error('  FAILED:', error);
    process.exitCode = 1;
  }
}
console.log(
  `\n${process.exitCode ? 'Failed after' : 'Finished in'} ${Math.round(process.uptime())} s.${missed > 0 ? ` Targets missed: ${missed}.` : ''}`,
);
