import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestTerminal } from '../../harness/terminal.ts';
import { type Benchmark, compareTimes, type Metric } from '../measure.ts';

type Start = (...args: string[]) => TestTerminal;

const ROUNDS = 12;
const PAGE_UP = '\u001b[5~';
const PAGE_DOWN = '\u001b[6~';
/** Long enough for the state file to be written between two keys. */
const PAUSE_MS = 80;

async function measureFirstFrame(start: Start, folder: string): Promise<readonly Metric[]> {
  // Unlike a built-in lesson, a host's file has its commands validated before the screen opens.
  const copy = join(folder, 'talk.md');
  copyFileSync('chapters/workshops/cap-60.md', copy);
  const time = async (hint: string, ...args: string[]): Promise<number> => {
    const startMs = performance.now();
    const term = start(...args);
    await term.waitForText(hint);
    const elapsedMs = performance.now() - startMs;
    term.kill();
    await term.waitForExit();
    return elapsedMs;
  };
  const [book, builtIn, own, levels]: [number[], number[], number[], number[]] = [[], [], [], []];
  for (let round = 0; round <= ROUNDS; round++) {
    book.push(await time('Enter →'));
    builtIn.push(await time('? keys', 'present', 'cap-60'));
    own.push(await time('? keys', 'present', copy));
    levels.push(await time('Level 1', 'levels'));
  }
  return [
    compareTimes('first frame: cap-60 / the book', builtIn.slice(1), book.slice(1), 1.2),
    compareTimes("first frame: a host's copy of cap-60 / the book", own.slice(1), book.slice(1), 1.2),
    compareTimes('first frame: levels / the book', levels.slice(1), book.slice(1), 1.2),
  ];
}

async function measureSteps(start: Start, folder: string): Promise<readonly Metric[]> {
  const script = join(folder, 'long.cap');
  writeFileSync(script, Array.from({ length: 520 }, (_, i) => (i % 2 === 0 ? `set x ${i}\n` : 'read x@b\n')).join(''));
  const term = start('present', script);
  await term.waitForText('? keys');
  let step = 1;
  const move = async (by: 1 | -1): Promise<number> => {
    step += by;
    const startMs = performance.now();
    term.send(by > 0 ? PAGE_DOWN : PAGE_UP);
    await term.waitUntil((screen) => screen.includes(`step ${step}/`) && screen.includes('? keys'));
    return performance.now() - startMs;
  };
  const metrics: Metric[] = [];
  for (const target of [20, 500]) {
    while (step < target) await move(1);
    const [back, forward]: [number[], number[]] = [[], []];
    for (let round = 0; round < ROUNDS; round++) {
      await sleep(PAUSE_MS);
      forward.push(await move(1));
      await sleep(PAUSE_MS);
      back.push(await move(-1));
      await move(1);
    }
    metrics.push(compareTimes(`step ${target}: back / forward`, back, forward, 2));
  }
  return metrics;
}

const PARTS = { start: measureFirstFrame, steps: measureSteps };

async function measurePresentation(selected: readonly string[] = []): Promise<readonly Metric[]> {
  const { TestTerminal, TemporaryHome } = await import('../../harness/terminal.ts');
  const home = new TemporaryHome();
  const options = { cols: 120, rows: 40, cwd: process.cwd(), env: home.env };
  const start: Start = (...args) => new TestTerminal(process.execPath, ['bin/cap-tutor.js', ...args], options);
  try {
    const metrics: Metric[] = [];
    for (const [name, measure] of Object.entries(PARTS))
      if (selected.length === 0 || selected.includes(name)) metrics.push(...(await measure(start, home.path)));
    return metrics;
  } finally {
    TestTerminal.killAll();
    home.remove();
  }
}

export const presentationBenchmark: Benchmark = {
  name: 'present',
  title: 'Presentations: wall time until the terminal shows the frame',
  parts: Object.keys(PARTS),
  run: measurePresentation,
};
