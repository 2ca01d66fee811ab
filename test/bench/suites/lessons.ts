import '../../harness/systems.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { setupOf, solutionOf } from '../../../src/book/command-lines.ts';
import { listChapters, parseBook } from '../../../src/book/contents.ts';
import { parseGeneratedCommand } from '../../../src/book/parse/fields.ts';
import { runBlocksOf } from '../../../src/book/run/section-setup.ts';
import { runLines } from '../../../src/book/run/statements.ts';
import type { Chapter, RunBlock } from '../../../src/book/types.ts';
import { openSession } from '../../../src/commands/index.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { HeadlessPresentation } from '../../../src/frontends/tui/headless-presentation.ts';
import { textWithAmpersand } from '../../../src/lang/format.ts';
import { buildPresentationScenes } from '../../../src/reader/presentation/steps.ts';
import { searchBook } from '../../../src/reader/reference/search.ts';
import { indexChapter } from '../../../src/reader/reference/search-passages.ts';
import type { PagePart } from '../../../src/reader/state/page-parts.ts';
import { LABELS } from '../../../src/reader/wording/labels.ts';
import type { Session } from '../../../src/session/session.ts';
import { timelinePathTo } from '../../../src/session/timeline.ts';
import {
  type Benchmark,
  compareTimes,
  formatNumber,
  type Metric,
  measureBlockingNs,
  median,
  runInterleaved,
} from '../measure.ts';
import { executeLine } from './undo.ts';

const ROUNDS = 5;

/**
 * Returns a chapter's commands, adding `why` after each block. Hunts are excluded, because they are
 * long-running and show progress.
 */
function commandsOf({ sections }: Chapter): readonly string[] {
  return sections
    .flatMap(({ blocks }) => blocks)
    .flatMap((block) =>
      block.kind === 'run'
        ? [...block.lines.flatMap(({ statements }) => statements.map(({ text }) => text)), 'why']
        : [],
    )
    .filter((text) => !/^(hunt|expect) /.test(text))
    .filter((text, i, all) => text !== 'why' || all[i - 1]?.startsWith('use ') !== true);
}

interface Timing {
  readonly text: string;
  readonly ms: number;
  /** For `why`, the time that the commands since `use` took in the same round. */
  readonly runMs?: number;
}

/** Times a chapter's commands, and `why` on a fork after every operation. */
function timeCommands(commands: readonly string[]): readonly Timing[] {
  const session = openSession();
  const msByNumber = new Map<number, number>();
  const time = (on: Session, text: string): number => measureBlockingNs(() => executeLine(on, text)) / 1e6;
  const runMs = (): number => {
    const { start, path } = timelinePathTo(session.head);
    return [start, ...path].reduce((sum, entry) => sum + (msByNumber.get(entry?.n ?? 0) ?? 0), 0);
  };
  return commands.flatMap((command) => {
    const ms = time(session, command);
    const n = session.commands;
    const text = `command ${n}, ${command}`;
    msByNumber.set(n, ms);
    if (/^why\b/.test(command)) return [{ text, ms, runMs: runMs() }];
    if (session.state.results.get(n) === undefined && !session.state.open.has(n)) return [{ text, ms }];
    return [
      { text, ms },
      { text: `why after ${text}`, ms: time(session.fork(), `why ${n}`), runMs: runMs() },
    ];
  });
}

/**
 * Measures the slowest command, and the `why` that uses most of its allowance: the budget of a
 * command, or three times the run that it explains if that is more.
 */
function measureChapter(chapter: Chapter): { readonly command: Metric; readonly why: Metric } {
  const commands = commandsOf(chapter);
  const budgetMs = commands.includes('use kubernetes') ? 100 : 50;
  const rounds = Array.from({ length: ROUNDS }, () => timeCommands(commands));
  const series = (rounds[0] ?? []).map((_, i) => rounds.flatMap((round) => round[i] ?? []));
  const findWorst = (score: (timing: Timing) => number): readonly Timing[] =>
    series.toSorted((x, y) => median(y.map(score)) - median(x.map(score)))[0] ?? [];
  const shareOfAllowance = ({ ms, runMs }: Timing): number =>
    runMs === undefined ? 0 : ms / Math.max(budgetMs, 3 * runMs);
  const slowest = findWorst(({ ms, runMs }) => (runMs === undefined ? ms : 0));
  const why = findWorst(shareOfAllowance);
  const whyMs = formatNumber(median(why.map(({ ms }) => ms)));
  const explainedMs = formatNumber(median(why.map(({ runMs = 0 }) => runMs)));
  return {
    command: {
      label: chapter.file,
      samples: slowest.map(({ ms }) => ms),
      unit: ' ms',
      target: { atMost: budgetMs },
      note: slowest[0]?.text ?? '',
    },
    why: {
      label: `  why / max(${budgetMs} ms, 3 x its run)`,
      samples: why.map(shareOfAllowance),
      unit: 'x',
      target: { atMost: 1 },
      note: `${whyMs} ms for a run of ${explainedMs} ms: ${why[0]?.text}`,
    },
  };
}

/**
 * The slowest of several queries, relative to the slowest lesson command. The book builds its index
 * while idle, so that is timed separately.
 */
function measureLookups(chapters: readonly Chapter[], slowestMs: number): readonly Metric[] {
  const queries = ['node', 'eventual consistency', 'R + W > N', 'leader crashes twice', 'qourum', ''];
  const session = openSession();
  const measure = (label: string, work: (query: string) => unknown): Metric => ({
    label: `${label} / slowest lesson command`,
    samples: Array.from(
      { length: ROUNDS },
      () => Math.max(...queries.map((query) => measureBlockingNs(() => work(query)))) / 1e6 / slowestMs,
    ),
    unit: 'x',
    target: { atMost: 1 },
  });
  return [
    measure('indexing the book', () => chapters.map((chapter) => indexChapter({ ...chapter }))),
    measure('find', (query) => searchBook(chapters, query)),
    measure('glossary', (query) => runToCompletion(runLines(session, [parseGeneratedCommand(`glossary ${query}`)]))),
  ];
}

/** Presents the chapter up to the solution of `task`. There, typed commands always run in a sandbox. */
function presentUpTo(chapter: Chapter, task: RunBlock): HeadlessPresentation {
  const scenes = buildPresentationScenes(chapter);
  const isTask = (part: PagePart | undefined): boolean => part?.kind === 'run' && part.lines === task.lines;
  const scene = scenes.findIndex(({ parts }) => parts.some(isTask));
  const { parts = [], steps = [] } = scenes[scene] ?? {};
  const step = steps.findIndex(
    ({ pending }) => pending && isTask(parts[pending.part]) && pending.line >= setupOf(task.lines).length,
  );
  return new HeadlessPresentation(chapter, { position: { scene, step } });
}

/** Types a task's solution, and adds up the times from Enter to the rendered screen. */
function timeSolution(show: HeadlessPresentation, task: RunBlock, expectsTick: boolean): number {
  const enter = (text: string): number => {
    show.dispatch({ type: 'input', event: { type: 'text', text } });
    return measureBlockingNs(() => {
      show.press('return');
      void show.screen;
    });
  };
  enter('reset');
  const ns = solutionOf(task.lines).reduce((sum, command) => sum + enter(textWithAmpersand(command)), 0);
  const isTicked = show.state.panel.log.some(({ remark }) => remark === LABELS.taskMet);
  if (isTicked !== expectsTick) throw new Error(`the wrong verdict on a task:\n${show.screen}`);
  return ns / 1e6;
}

/** The time of all tasks' solutions, relative to the same commands where the blocks are ordinary examples. */
function measureTasks(chapters: readonly Chapter[]): Metric {
  const cases = chapters.flatMap((chapter) => {
    const sections = chapter.sections.map((section) => ({
      ...section,
      blocks: section.blocks.map((block) => ({ ...block, isTry: undefined })),
    }));
    // A hunt would outweigh all the other tasks.
    const tasks = chapter.sections
      .flatMap(runBlocksOf)
      .filter(({ isTry, lines }) => isTry && solutionOf(lines).at(-1)?.verb !== 'hunt');
    return tasks.map((task) => ({
      task,
      judged: presentUpTo(chapter, task),
      plain: presentUpTo({ ...chapter, sections }, task),
    }));
  });
  const times = runInterleaved(ROUNDS, {
    judged: () => cases.reduce((sum, { task, judged }) => sum + timeSolution(judged, task, true), 0),
    plain: () => cases.reduce((sum, { task, plain }) => sum + timeSolution(plain, task, false), 0),
  });
  return compareTimes(
    `a command in a task / in a plain sandbox, ${cases.length} tasks`,
    times.judged,
    times.plain,
    1.5,
  );
}

function loadChapters(): readonly Chapter[] {
  const files = listChapters(readdirSync('chapters')).map(({ file }) => ({
    file,
    text: readFileSync(`chapters/${file}`, 'utf8'),
  }));
  return parseBook(files).chapters;
}

export const lessonsBenchmark: Benchmark = {
  name: 'lessons',
  title: 'The slowest command of each chapter, `why` after every operation, search time and tasks',
  headline: () => [measureTasks(loadChapters())],
  parts: ['tasks'],
  run(selected = []) {
    const chapters = loadChapters();
    if (selected.includes('tasks')) return [measureTasks(chapters)];
    const measured = chapters.map(measureChapter);
    const slowestMs = Math.max(...measured.map(({ command }) => median(command.samples)));
    return [
      ...measured.flatMap(({ command, why }) => [command, why]),
      ...measureLookups(chapters, slowestMs),
      measureTasks(chapters),
    ];
  },
};
