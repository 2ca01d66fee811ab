import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listLabs } from '../../src/book/labs.ts';
import { sum } from '../../src/core/arrays.ts';
import { TemporaryHome } from '../harness/terminal.ts';
import { findLab, readCorpus } from '../labs/helpers.ts';
import { formatNumber, type Metric, median, ratios } from './measure.ts';

const ROUNDS = 3;
/** Each round grades another part of this many wrong solutions. */
const BUG_STRIDE = 9;
/** Makes a process print the processor time of all its threads and its peak memory. */
const REPORT_USAGE = `data:text/javascript,import { isMainThread } from 'node:worker_threads';
  if (isMainThread) process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

/** Grades the same solutions with both checkouts in turn, and compares their processor time. */
export function compareLabs(newRoot: string, oldRoot: string): readonly Metric[] {
  const home = new TemporaryHome();
  const grade = (root: string, lab: string, source: string) => {
    writeFileSync(join(home.path, `${lab}.js`), source);
    const { status, stderr } = spawnSync(
      process.execPath,
      ['--import', REPORT_USAGE, join(root, 'bin/cap-tutor.js'), 'lab', lab],
      {
        cwd: home.path,
        env: { ...process.env, ...home.env },
        encoding: 'utf8',
      },
    );
    if (status !== 0 && status !== 1) throw new Error(`lab ${lab} exited with ${status}: ${stderr}`);
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.trim().split('\n').at(-1));
    return { passed: status === 0, seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 };
  };
  const gradeBoth = ({ name, solution }) => [newRoot, oldRoot].map((root) => grade(root, name, solution));
  const oldLabs = listLabs().filter(({ name }) => name !== 'raft');
  const bugs = oldLabs.flatMap(({ name }) =>
    readCorpus(name).flatMap(({ isRight, source }) => (isRight ? [] : [{ name, solution: source }])),
  );
  const rounds = Array.from({ length: ROUNDS }, (_, round) => ({
    passes: oldLabs.map(gradeBoth),
    raft: grade(newRoot, 'raft', findLab('raft').solution),
    failures: bugs
      .filter((_, i) => i % BUG_STRIDE === round)
      .map(gradeBoth)
      .filter((pair) => pair.every(({ passed }) => !passed)),
  }));
  home.remove();
  if (rounds.some(({ passes }) => passes.flat().some(({ passed }) => !passed)))
    throw new Error("a lab's own solution failed");
  const compare = (
    label: string,
    atMost: number,
    secondsOf: (round: (typeof rounds)[number], side: number) => number,
  ): Metric => {
    const [now, before] = [0, 1].map((side) => rounds.map((round) => secondsOf(round, side)));
    const note = `${formatNumber(median(now))} : ${formatNumber(median(before))} s`;
    return { label, samples: ratios(now, before), unit: 'x', target: { atMost }, note };
  };
  return [
    ...oldLabs.map(({ name }, i) => compare(`${name}: a pass`, 1.15, ({ passes }, side) => passes[i][side].seconds)),
    compare('all eight passes', 1.15, ({ passes }, side) => sum(passes.map((pair) => pair[side].seconds))),
    compare(
      'raft / paxos, both in this version',
      3,
      ({ raft, passes }, side) => (side === 0 ? raft : passes.at(-1)[0]).seconds,
    ),
    compare('the median failure', 1.15, ({ failures }, side) => median(failures.map((pair) => pair[side].seconds))),
    {
      label: 'peak memory of a pass',
      samples: rounds.map(({ passes, raft }) =>
        Math.max(raft.megabytes, ...passes.map(([{ megabytes }]) => megabytes)),
      ),
      unit: ' MB',
      target: { atMost: 1000 },
    },
  ];
}
