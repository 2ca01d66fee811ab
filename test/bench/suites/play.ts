import '../../harness/systems.ts';
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { openSession } from '../../../src/commands/index.ts';
import { assertDefined } from '../../../src/core/unreachable.ts';
import { buildStageModel } from '../../../src/view/cluster/stage-model.ts';
import { findPlay } from '../../../src/view/play/captions.ts';
import { drawPlayer } from '../../../src/view/play/player-screen.ts';
import { render, renderLine } from '../../../src/view/render.ts';
import type { Play } from '../../../src/view/view-model.ts';
import { executeVerbatim } from '../../harness/session-scripts.ts';
import {
  type Benchmark,
  compareTimes,
  formatNumber,
  type Metric,
  measureBlockingNs,
  measureCpuNs,
  median,
  ratios,
  runInterleaved,
} from '../measure.ts';

const ROUNDS = 21;
/** Enough for JIT compilation, whose threads count as CPU time, to have mostly finished. */
const WARMUP_ROUNDS = 20;
const FRAME_MS = 16;
const SCREEN = { width: 80, height: 22, colour: true, ascii: false };

const ISOLATE_WORKER = 'use kubernetes; apply web replicas=3; settle; partition n1';
/** The last command of each scene is played. */
const SCENES = {
  'etcd election': 'use etcd; set x 1; crash a; wait 3s',
  'Sentinel failover': 'use redis sentinel=on; set x 1; crash a; wait 1m',
  'Kubernetes eviction': `${ISOLATE_WORKER}; wait 7m`,
};

function drawStep(play: Play, step: number): void {
  for (const line of drawPlayer(play, step, SCREEN.width, SCREEN.height)) renderLine(line, SCREEN);
}

/** Both commands are timed until their first screen is drawn. */
function measureScene(name: string, script: string): readonly Metric[] {
  const session = openSession({});
  executeVerbatim(session, script);
  const n = session.commands;
  const blocksOf = (command: string) => executeVerbatim(session, command).flatMap(({ blocks }) => blocks);
  const open = (): Play => assertDefined(findPlay(blocksOf(`play ${n}`)), `${name} can be played`);
  const opening = runInterleaved(
    ROUNDS,
    {
      play: () => measureCpuNs(() => drawStep(open(), 0)) / 1e6,
      diagram: () => measureCpuNs(() => render(blocksOf(`diagram ${n}`), SCREEN)) / 1e6,
    },
    WARMUP_ROUNDS,
  );
  const play = open();
  const timeStep = (step: number) => () => measureBlockingNs(() => drawStep(play, step)) / 1e6;
  const steps = runInterleaved(ROUNDS, { first: timeStep(0), last: timeStep(play.steps.length - 1) });
  return [
    compareTimes(`${name}: play / diagram`, opening.play, opening.diagram),
    { label: '  drawing the first step', samples: steps.first, unit: ' ms', target: { atMost: FRAME_MS } },
    {
      label: `  drawing the last step, of ${play.steps.length}`,
      samples: steps.last,
      unit: ' ms',
      target: { atMost: FRAME_MS },
    },
  ];
}

const LONG_LOG_ENTRIES = 10_000;

/** Nine nodes repair logs that diverged 5,000 entries before their end. */
function measureLongLog(): readonly Metric[] {
  const session = openSession({});
  const writes = (node: string): readonly string[] =>
    Array.from({ length: LONG_LOG_ENTRIES / 2 }, (_, i) => `set x@${node} ${i}`);
  const setup = 'use etcd a b c d e f g h i snapshot-count=100000';
  for (const line of [setup, ...writes('a'), 'partition a b; set x@a lost; wait 5s', ...writes('c'), 'heal; wait 1s'])
    executeVerbatim(session, line);
  const play = assertDefined(
    findPlay(executeVerbatim(session, 'play').flatMap(({ blocks }) => blocks)),
    'the repair can be played',
  );
  const times = runInterleaved(ROUNDS, {
    // A copy of the play has no cached layout.
    layout: () => measureBlockingNs(() => drawStep({ ...play }, 0)) / 1e6,
    step: () => measureBlockingNs(() => drawStep(play, play.steps.length - 1)) / 1e6,
    model: () => measureBlockingNs(() => buildStageModel(play.before)) / 1e6,
  });
  return [
    {
      label: `9 nodes, ${LONG_LOG_ENTRIES} log entries: drawing a step`,
      samples: times.step,
      unit: ' ms',
      target: { atMost: FRAME_MS },
    },
    { label: '  building its picture model', samples: times.model, unit: ' ms', target: { atMost: FRAME_MS } },
    {
      label: `  laying out all ${play.steps.length} steps, once for each screen size`,
      samples: times.layout,
      unit: ' ms',
    },
  ];
}

/** The library's first command is its own `use`, so the wait is command 6. */
const EVICTION_COMMANDS = ['wait 7m', 'diagram 6'];
const PROCESSES = 5;
/** Each process runs the commands this many times. */
const REPEATS = 16;

/**
 * The ways to time the rounds of one process. A user usually waits for the first, in which most of
 * the time goes to code that has not been compiled yet.
 */
const TIMINGS = {
  'first run, wall time': (rounds) => rounds[0].wall,
  'first run, CPU time': (rounds) => rounds[0].cpu,
  'repeated, CPU time': (rounds) => median(rounds.slice(REPEATS / 2).map(({ cpu }) => cpu)),
};

/**
 * Times the eviction and its diagram in new processes. With an `old` checkout, the two alternate
 * and the result is new / old.
 */
export function measureEviction(checkout: string, old?: string): readonly Metric[] {
  const program = fileURLToPath(new URL('./programs/time-commands.js', import.meta.url));
  const time = (root: string) =>
    JSON.parse(
      execFileSync(process.execPath, [program, root, String(REPEATS), ISOLATE_WORKER, ...EVICTION_COMMANDS], {
        encoding: 'utf8',
      }),
    );
  const runs = Array.from({ length: PROCESSES }, () => ({
    new: time(checkout),
    old: old === undefined ? undefined : time(old),
  }));
  return EVICTION_COMMANDS.flatMap((command, i) =>
    Object.entries(TIMINGS).map(([timing, select]): Metric => {
      const label = `isolated worker: ${command}, ${timing}`;
      const samplesOf = (side: 'new' | 'old'): number[] =>
        runs.map((run) => select(run[side].map((round) => round[i])));
      const samples = samplesOf('new');
      if (old === undefined) return { label, samples, unit: ' ms' };
      const note = `${formatNumber(median(samples))} : ${formatNumber(median(samplesOf('old')))} ms; lower is better`;
      return { label, samples: ratios(samples, samplesOf('old')), unit: 'x', note };
    }),
  );
}

export const playBenchmark: Benchmark = {
  name: 'play',
  title: 'Opening play relative to diagram, drawing a step, and a Kubernetes eviction',
  run: () => [
    ...Object.entries(SCENES).flatMap(([name, script]) => measureScene(name, script)),
    ...measureLongLog(),
    ...measureEviction(process.cwd()),
  ],
};
