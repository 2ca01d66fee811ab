import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TemporaryHome } from '../../harness/terminal.ts';
import {
  type Benchmark,
  formatNumber,
  type Metric,
  measureWallNs,
  median,
  ratios,
  runInterleaved,
} from '../measure.ts';

/** A typical short script: writes, reads, a partition, an expectation and a heal. */
export const TEN_LINE_SCRIPT = `use etcd a b c
set x apple
read x@b
partition c
set x pear
read x@c level=serializable
expect ok
heal
wait 3s
read x@c
`;

/** Four clients write and read one key. Their operations overlap, and values repeat. */
const FORTY_OPERATIONS = [1, 2, 3, 4]
  .map((client) => {
    const rounds = [0, 1, 2, 3, 4].map(
      (i) => `W(x)${(i % 3) + 1}[${20 * i},${20 * i + 5}] R(x)${(i % 3) + 1}[${20 * i + 10},${20 * i + 15}]`,
    );
    return `P${client}: ${rounds.join(' ')}`;
  })
  .join('\n');

// Benchmarks run from the repository root, regardless of where the bundle is.
const bin = join(process.cwd(), 'bin/cap-tutor.js');

export function timeNodeProcess(args: readonly string[], env: NodeJS.ProcessEnv = process.env): number {
  let status: number | null = null;
  const ns = measureWallNs(() => {
    ({ status } = spawnSync(process.execPath, args, { stdio: 'ignore', env }));
  });
  if (status !== 0) throw new Error(`node ${args.join(' ')} exited with ${String(status)}`);
  return ns;
}

/** These read the book's prepared outline and an empty progress file, whereas a look-up in the glossary needs neither. */
function measureListings(): readonly Metric[] {
  const home = new TemporaryHome();
  const env = { ...process.env, ...home.env };
  const ns = runInterleaved(9, {
    glossary: () => timeNodeProcess([bin, 'glossary', 'quorum'], env),
    progress: () => timeNodeProcess([bin, 'progress'], env),
    chapters: () => timeNodeProcess([bin, 'chapters'], env),
  });
  home.remove();
  return (['progress', 'chapters'] as const).map((command) => ({
    label: `cap-tutor ${command} / glossary quorum`,
    samples: ratios(ns[command], ns.glossary),
    unit: 'x',
    target: { atMost: 2 },
    note: `${formatNumber(median(ns[command]) / 1e6)} ms`,
  }));
}

function measureCommands(folder: string): readonly Metric[] {
  const script = join(folder, 'ten.cap');
  writeFileSync(script, TEN_LINE_SCRIPT);
  const [json, sheet] = [join(folder, 'one.jsonl'), join(folder, 'sheet.txt')];
  writeFileSync(json, '{"process":0,"f":"write","key":"x","value":1,"call":1,"return":2}\n');
  writeFileSync(sheet, FORTY_OPERATIONS);
  const ns = runInterleaved(15, {
    json: () => timeNodeProcess([bin, 'check', json]),
    sheet: () => timeNodeProcess([bin, 'check', sheet]),
    node: () => timeNodeProcess(['-e', '0']),
    version: () => timeNodeProcess([bin, '--version']),
    script: () => timeNodeProcess([bin, 'run', script]),
  });
  const ms = (times: readonly number[]): string =>
    `${formatNumber(median(times) / 1e6)} ms; node -e 0 takes ${formatNumber(median(ns.node) / 1e6)} ms`;
  return [
    {
      label: 'cap-tutor --version / node -e 0',
      samples: ratios(ns.version, ns.node),
      unit: 'x',
      target: { atMost: 1.5 },
      note: ms(ns.version),
    },
    {
      label: 'cap-tutor run, ten lines / node -e 0',
      samples: ratios(ns.script, ns.node),
      unit: 'x',
      note: ms(ns.script),
    },
    {
      label: 'check, a sheet of 40 operations / one in JSON',
      samples: ratios(ns.sheet, ns.json),
      unit: 'x',
      target: { atMost: 2 },
      note: ms(ns.sheet),
    },
  ];
}

/**
 * The first frame is complete when it shows the chapter title, the opening text, the prompt and the
 * key hint.
 */
function isFirstFrameComplete(screen: string): boolean {
  return /Network partitions/.test(screen) && /You are on call/.test(screen) && /^ *> .*Enter →/m.test(screen);
}

async function measureFirstFrame(folder: string): Promise<readonly Metric[]> {
  const { TestTerminal } = await import('../../harness/terminal.ts');
  const env = {
    HOME: folder,
    XDG_STATE_HOME: undefined,
    XDG_DATA_HOME: undefined,
    XDG_CONFIG_HOME: undefined,
    XDG_CACHE_HOME: undefined,
  };
  const timeFirstFrame = async (args: readonly string[], isReady: (screen: string) => boolean): Promise<number> => {
    const start = process.hrtime.bigint();
    const term = new TestTerminal(process.execPath, args, { cols: 120, rows: 40, cwd: process.cwd(), env });
    try {
      await term.waitUntil(isReady, 'a complete frame', 8_000);
      return Number(process.hrtime.bigint() - start);
    } finally {
      term.kill();
    }
  };
  const ink = fileURLToPath(new URL('./programs/one-line-ink.js', import.meta.url));
  const baseline: number[] = [];
  const book: number[] = [];
  for (let round = 0; round <= 12; round++) {
    const a = await timeFirstFrame([ink], (screen) => screen.includes('one line'));
    const b = await timeFirstFrame([bin], isFirstFrameComplete);
    if (round === 0) continue;
    baseline.push(a);
    book.push(b);
  }
  const note = `${formatNumber(median(book) / 1e6)} ms; Ink takes ${formatNumber(median(baseline) / 1e6)} ms`;
  return [
    {
      label: 'first frame of the textbook / one-line Ink program',
      samples: ratios(book, baseline),
      unit: 'x',
      note,
    },
  ];
}

async function measureStartup(): Promise<readonly Metric[]> {
  const folder = mkdtempSync(join(tmpdir(), 'cap-tutor-bench-'));
  try {
    return [...measureCommands(folder), ...measureListings(), ...(await measureFirstFrame(folder))];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const startupBenchmark: Benchmark = {
  name: 'start',
  title: 'Start-up: wall time of a new process',
  run: measureStartup,
  headline: measureStartup,
};
