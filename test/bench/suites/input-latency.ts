import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { TestTerminal } from '../../harness/terminal.ts';
import { type Benchmark, formatNumber, type Metric } from '../measure.ts';

const KEYSTROKES = 400;
const WARMUP_KEYSTROKES = 40;
/**
 * The two programs get keys alternately, so each stays below Ink's limit of 30 frames per second.
 * Throttling Ink would bias the comparison in our favour.
 */
const PAUSE_MS = 25;
const LINE = 'zqxjkvwzqxjkvwzqxjkv';

/**
 * Sends the nth keystroke of repeatedly typing and erasing a line. Returns the milliseconds until
 * the terminal shows it.
 */
export async function timeKeystroke(term: TestTerminal, n: number): Promise<number> {
  const at = n % (2 * LINE.length);
  const isTyping = at < LINE.length;
  const text = `#${LINE.slice(0, isTyping ? at + 1 : 2 * LINE.length - at)}`;
  await sleep(PAUSE_MS);
  const start = performance.now();
  term.send(isTyping ? LINE.charAt(at) : '\u007f');
  await (isTyping ? term.waitForText(text) : term.waitForTextGone(text));
  return performance.now() - start;
}

/** The escape sequence that ends each frame (end of synchronised output). */
const FRAME_END = '\u001b[?2026l';
/** Shorter than any real reader's pause between keys. */
const NAVIGATION_PAUSE_MS = 100;

/**
 * Simulates a reader who makes predictions, waits for each run and scrolls back after each scene.
 * Each call presses one key and returns its latency, or undefined at the end of the chapter.
 */
function createNavigator(term: TestTerminal): () => Promise<number | undefined> {
  const statusLine = (): string => term.rows().at(-1)?.trimEnd() ?? '';
  const planned: string[] = [];
  let lookedBack = '';
  return async () => {
    await term.waitUntil(() => !statusLine().endsWith('…'));
    await sleep(NAVIGATION_PAUSE_MS);
    if (term.screen().includes('Your results in chapter')) return undefined;
    if (
      planned.length === 0 &&
      statusLine() !== lookedBack &&
      /→ \d/.test(statusLine()) &&
      term.screen().includes('▌')
    ) {
      lookedBack = statusLine();
      planned.push('\u001b[A', '\u001b[B');
    }
    const key = planned.shift() ?? (statusLine().includes('your guess') ? '1' : '\r');
    term.raw = '';
    const start = performance.now();
    term.send(key);
    await term.waitUntil(() => term.raw.includes(FRAME_END));
    return performance.now() - start;
  };
}

const quantile = (times: readonly number[], fraction: number): number =>
  times.toSorted((a, b) => a - b)[Math.ceil(times.length * fraction) - 1] ?? 0;

function compareLatencies(label: string, ours: readonly number[], theirs: readonly number[]): Metric {
  const summarize = (all: readonly number[]): string =>
    `${formatNumber(quantile(all, 0.99))} ms, median ${formatNumber(quantile(all, 0.5))}`;
  return {
    label: `${label}: 99th percentile / one-line Ink input`,
    samples: [quantile(ours, 0.99) / quantile(theirs, 0.99)],
    unit: 'x',
    note: `${ours.length} keys, ${summarize(ours)}; Ink ${summarize(theirs)}`,
  };
}

/**
 * Measures chapter 2: first typing while a run and sandbox output are on screen, then
 * navigating to the end.
 */
async function measureAtSize(cols: number, rows: number, { typingOnly = false } = {}): Promise<readonly Metric[]> {
  const { TestTerminal, TemporaryHome } = await import('../../harness/terminal.ts');
  const home = new TemporaryHome();
  const options = { cols, rows, cwd: process.cwd(), env: home.env };
  const ink = new TestTerminal(
    process.execPath,
    [fileURLToPath(new URL('./programs/one-line-input.js', import.meta.url))],
    options,
  );
  const book = new TestTerminal(process.execPath, ['bin/cap-tutor.js', 'learn', '2.1'], options);
  try {
    await book.waitForText('your guess');
    book.send('1\r');
    await book.waitForText('Correct');
    book.send('history\r#');
    await book.waitForText('> #');
    await ink.waitForText('one line');
    ink.send('#');
    const times = { ink: [] as number[], book: [] as number[] };
    for (let n = 0; n < WARMUP_KEYSTROKES + KEYSTROKES; n++) {
      times.ink.push(await timeKeystroke(ink, n));
      times.book.push(await timeKeystroke(book, n));
    }
    const typing = {
      ...compareLatencies(
        `${cols}x${rows}, typing`,
        times.book.slice(WARMUP_KEYSTROKES),
        times.ink.slice(WARMUP_KEYSTROKES),
      ),
      target: { atMost: 2 },
    };
    if (typingOnly) return [typing];
    book.send('\u0015\r');
    const navigation = { ink: [] as number[], book: [] as number[] };
    const navigate = createNavigator(book);
    for (let ms = await navigate(); ms !== undefined; ms = await navigate()) {
      navigation.book.push(ms);
      await sleep(NAVIGATION_PAUSE_MS - PAUSE_MS);
      navigation.ink.push(await timeKeystroke(ink, WARMUP_KEYSTROKES + KEYSTROKES + navigation.ink.length));
    }
    // Navigation has no target, because it draws a page and the baseline draws one line.
    return [typing, compareLatencies(`${cols}x${rows}, navigation`, navigation.book, navigation.ink)];
  } finally {
    ink.kill();
    book.kill();
    home.remove();
  }
}

export const inputLatencyBenchmark: Benchmark = {
  name: 'keys',
  title: 'Latency from a key press to the rendered frame',
  run: async () => [...(await measureAtSize(80, 24)), ...(await measureAtSize(140, 44))],
  headline: () => measureAtSize(80, 24, { typingOnly: true }),
};
