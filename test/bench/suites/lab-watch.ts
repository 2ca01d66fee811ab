import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { TemporaryHome, TestTerminal } from '../../harness/terminal.ts';
import { findLab } from '../../labs/helpers.ts';
import { type Benchmark, formatNumber, type Metric } from '../measure.ts';

const TIMEOUT_MS = 300_000;

/** Saves the solution over the starter while `--watch` shows the starter's failure. */
async function measureSave(name: string): Promise<Metric> {
  const home = new TemporaryHome();
  const file = join(home.path, `${name}.js`);
  writeFileSync(file, findLab(name).starter);
  const term = new TestTerminal(process.execPath, [resolve('bin/cap-tutor.js'), 'lab', name, '--watch'], {
    cols: 80,
    rows: 24,
    cwd: home.path,
    env: home.env,
  });
  try {
    await term.waitForText('o open at the prompt');
    const start = performance.now();
    const waitFor = async (text: string): Promise<number> => {
      await term.waitUntil((screen) => screen.includes(text), text, TIMEOUT_MS);
      return (performance.now() - start) / 1000;
    };
    writeFileSync(file, findLab(name).solution);
    const [gone, passed] = [await waitFor('The last failure is gone'), await waitFor(`${name}: passed`)];
    const note = `${formatNumber(gone)} : ${formatNumber(passed)} s`;
    return { label: name, samples: [gone / passed], unit: 'x', target: { atMost: 0.1 }, note };
  } finally {
    term.kill();
    home.remove();
  }
}

export const labWatchBenchmark: Benchmark = {
  name: 'watch',
  title: 'From a save in `lab --watch` to word on the last failure / to the pass',
  async run() {
    const metrics: Metric[] = [];
    for (const name of ['durable', 'gossip', 'paxos', 'raft']) metrics.push(await measureSave(name));
    return metrics;
  },
};
