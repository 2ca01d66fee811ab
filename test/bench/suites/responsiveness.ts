import { EVENTS_PER_SLICE } from '../../../src/session/time-slice.ts';
import '../../harness/systems.ts';
import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import type { Session } from '../../../src/session/session.ts';
import { render } from '../../../src/view/render.ts';
import { type Benchmark, collectGarbage, formatNumber, type Metric, measureBlockingNs } from '../measure.ts';
import { executeLine, typicalSessionCommands } from './undo.ts';

const ROUNDS = 3;
const MAX_SLICE_MS = 50;

/** Commands that are prone to blocking input, with the setup they need. */
const scenarios: readonly {
  readonly name: string;
  readonly before: readonly string[];
  readonly commands: readonly string[];
}[] = [
  {
    name: 'etcd',
    before: ['use etcd nodes=5', 'set x 1', 'crash e'],
    commands: ['wait 11d', 'restart e', 'settle', 'rewind 5d', 'undo'],
  },
  {
    name: 'cassandra',
    before: ['use cassandra nodes=5', 'crash c', 'set x 2'],
    commands: ['wait 11d', 'restart c', 'settle', 'undo 3'],
  },
  {
    name: 'message loss',
    before: ['use etcd nodes=5', 'loss e a 100%', 'set x 1'],
    commands: ['wait 20m', 'rewind 15m', 'undo', 'diagram'],
  },
  {
    name: '500 commands',
    before: typicalSessionCommands(),
    commands: [
      'check',
      'check all',
      'stats',
      'compare cassandra',
      'history',
      'history --edn',
      'diagram',
      'log',
      'undo 400',
      'redo 400',
    ],
  },
  {
    name: 'why',
    before: ['use etcd nodes=5', 'loss e a 100%', 'set x 1', 'wait 1h', 'partition c', 'read x@c'],
    commands: ['why', 'why more'],
  },
  { name: 'leases', before: ['use zookeeper', 'ana: lock x'], commands: ['wait 1h', 'ben: lock x'] },
  {
    name: 'kubernetes',
    before: ['use kubernetes', 'apply web replicas=2', 'loss n1 cp1 50%'],
    commands: ['wait 20m', 'diagram'],
  },
  { name: 'two systems', before: [], commands: ['pacelc etcd kubernetes'] },
  { name: 'a hunt', before: [], commands: ['hunt stale read runs=300', 'hunt not linearizable runs=300'] },
];

/**
 * Returns the milliseconds of each execution slice of a command line. The last slice includes
 * rendering the output.
 */
function timeSlices(session: Session, line: string): number[] {
  const statements = session.parse(line);
  if (isProblem(statements)) throw new Error(`${line}: ${statements.toString()}`);
  const slices: number[] = [];
  for (const statement of statements) {
    const job = session.execute(statement);
    for (let done = false; !done; ) {
      const ns = measureBlockingNs(() => {
        const step = job.step(EVENTS_PER_SLICE);
        done = step.done;
        if (step.done) render(step.reply.blocks, { width: 100, colour: true, ascii: false });
      });
      slices.push(ns / 1e6);
    }
  }
  return slices;
}

/**
 * Slicing is deterministic, so taking each slice's minimum over all rounds removes the effect of
 * background load.
 */
function measureScenario({ name, before, commands }: (typeof scenarios)[number]): readonly Metric[] {
  const fastest: number[][] = commands.map(() => []);
  for (let round = 0; round < ROUNDS; round++) {
    const session = openSession();
    for (const line of before) executeLine(session, line);
    collectGarbage();
    commands.forEach((line, i) => {
      const previous = fastest[i] ?? [];
      fastest[i] = timeSlices(session, line).map((ms, k) => Math.min(ms, previous[k] ?? ms));
    });
  }
  return commands.map((line, i) => {
    const slices = fastest[i] ?? [];
    const sum = slices.reduce((a, b) => a + b, 0);
    return {
      label: `${name}: ${line}`,
      samples: [slices.reduce((a, b) => Math.max(a, b), 0)],
      unit: ' ms',
      target: { atMost: MAX_SLICE_MS },
      note: `${formatNumber(sum)} ms in ${slices.length} slice${slices.length === 1 ? '' : 's'}`,
    };
  });
}

export const responsivenessBenchmark: Benchmark = {
  name: 'slices',
  title: 'Longest time that a command blocks keyboard input',
  run: () => scenarios.flatMap(measureScenario),
};
