import { openSession } from '../../../src/commands/index.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { drawLivePicture } from '../../../src/frontends/repl/live-picture.ts';
import type { SessionApi } from '../../../src/session/types.ts';
import { renderLine } from '../../../src/view/render.ts';
import { type Benchmark, formatNumber, type Metric, measureBlockingNs, median } from '../measure.ts';

const FRAME_MS = 16;
const ROUNDS = 15;

function run(session: SessionApi, line: string): void {
  const statements = session.parse(line);
  if (isProblem(statements)) throw new Error(`${line}: ${statements}`);
  for (const statement of statements) {
    const job = session.execute(statement);
    let step = job.step(Number.POSITIVE_INFINITY);
    while (!step.done) step = job.step(Number.POSITIVE_INFINITY);
    if (step.reply.problem !== undefined) throw new Error(`${line}: ${step.reply.problem}`);
  }
}

/** Times what the picture adds to a command: building and rendering it after a write, during a partition. */
function measurePicture(system: string, nodes: number, keys: number): Metric {
  const session = openSession({ system, nodes: Array.from({ length: nodes }, (_, i) => `n${i + 1}`) });
  for (let i = 0; i < keys; i++) run(session, `set k${i} v${i}`);
  run(session, `partition n${nodes}`);
  const times = Array.from({ length: ROUNDS }, (_, round) => {
    run(session, `set k0 w${round}`);
    return (
      measureBlockingNs(() =>
        drawLivePicture(session, 160, 50).map((line) => renderLine(line, { colour: true, ascii: false })),
      ) / 1e6
    );
  });
  return {
    label: `${system}, ${nodes} nodes, ${keys} keys: picture / one frame`,
    samples: times.map((ms) => ms / FRAME_MS),
    unit: 'x',
    target: { atMost: 1 },
    note: `${formatNumber(median(times))} ms, the first ${formatNumber(times[0] ?? 0)} ms`,
  };
}

const measureSizes = (system: string): readonly Metric[] => [
  measurePicture(system, 3, 1),
  measurePicture(system, 300, 10),
  measurePicture(system, 3, 10_000),
];

const SYSTEMS = ['etcd', 'cassandra', 'dynamo', 'postgresql', 'redis'];

export const replPictureBenchmark: Benchmark = {
  name: 'repl',
  title: 'The time that the picture adds to a command in repl',
  parts: SYSTEMS,
  run: (selected = []) => (selected.length > 0 ? selected : SYSTEMS).flatMap(measureSizes),
  headline: () => ['etcd', 'cassandra'].flatMap(measureSizes),
};
