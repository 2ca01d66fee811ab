import '../../harness/systems.ts';
import { readdirSync, readFileSync } from 'node:fs';
import { listChapters, parseBook } from '../../../src/book/contents.ts';
import { EMPTY_PROGRESS, parseProgress, serializeProgress } from '../../../src/book/progress.ts';
import { openSession } from '../../../src/commands/index.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { recordRun } from '../../../src/reader/playback/record-run.ts';
import { createRound } from '../../../src/reader/practice/round.ts';
import { recordAnswer } from '../../../src/reader/practice/schedule.ts';
import { listSkills } from '../../../src/reader/practice/skills.ts';
import { describeDueSkills } from '../../../src/reader/progress/overview.ts';
import { exercisePart } from '../../../src/reader/state/page-parts.ts';
import { type Benchmark, type Metric, measureBlockingNs, median, ratios, runInterleaved } from '../measure.ts';

const QUESTIONS = 9;
const DAY_MS = 86_400_000;

/** Simulates what the reader needs before it can show a question that it has drawn. */
function prepareQuestion({ exercise }): void {
  const part = exercisePart(exercise);
  if (part.kind === 'run') runToCompletion(recordRun(openSession(), part));
  else if (part.interaction.cluster !== undefined) {
    const untried = { state: 'open', attempts: 0, hints: 0, sawSolution: false } as const;
    const keepsSetup = true;
    runToCompletion(part.interaction.cluster.open(exercise, openSession, untried, keepsSetup).start());
  }
}

/**
 * A question is drawn while the one before it is on the screen, so only preparing it delays Enter.
 * The first question of a round has to wait for both.
 */
function measureQuestions(skills): readonly Metric[] {
  const results = skills.map(({ id, generator }) => {
    const questions = [];
    const draw = Array.from(
      { length: QUESTIONS },
      (_, seed) => measureBlockingNs(() => questions.push(runToCompletion(generator.draw(seed, openSession)))) / 1e6,
    );
    const show = questions.map((question) => measureBlockingNs(() => prepareQuestion(question)) / 1e6);
    return {
      id,
      draw,
      show,
      isKubernetes: /use kubernetes/.test(runToCompletion(questions[0].describe(openSession)).question),
    };
  });
  const slowest = (label: string, group, field: 'draw' | 'show', atMost: number): Metric => {
    const [worst] = group.toSorted((a, b) => median(b[field]) - median(a[field]));
    return { label, samples: worst[field], unit: ' ms', target: { atMost }, note: worst.id };
  };
  const kubernetes = results.filter(({ isKubernetes }) => isKubernetes);
  const others = results.filter(({ isKubernetes }) => !isKubernetes);
  return [
    slowest('drawing a question, slowest skill', others, 'draw', 50),
    slowest('showing a question, slowest skill', others, 'show', 50),
    slowest('drawing a question, slowest Kubernetes skill', kubernetes, 'draw', 100),
    slowest('showing a question, slowest Kubernetes skill', kubernetes, 'show', 100),
  ];
}

/** The progress file after a round on each of `days` days, with every fifth answer wrong. */
function fileAfter(chapters, days: number): string {
  let progress = EMPTY_PROGRESS;
  let answers = 0;
  for (let day = 20_000; day < 20_000 + days; day++) {
    const now = { day, ms: day * DAY_MS };
    for (const { skill } of createRound({ chapters, progress, now }, { topic: '' }).plan)
      progress = recordAnswer(progress, skill, ++answers % 5 > 0, now);
  }
  return serializeProgress(progress);
}

function measureTenYears(chapters): readonly Metric[] {
  const [early, late] = [fileAfter(chapters, 90), fileAfter(chapters, 3650)];
  const now = { day: 30_000, ms: 0 };
  const open = (text: string) => () =>
    measureBlockingNs(() => {
      for (let i = 0; i < 100; i++) describeDueSkills({ chapters, progress: parseProgress(text).progress, now });
    });
  const ns = runInterleaved(9, { early: open(early), late: open(late) });
  return [
    {
      label: 'progress file, ten years / three months',
      samples: [late.length / early.length],
      unit: 'x',
      target: { atMost: 1.2 },
      note: `${late.length} bytes`,
    },
    {
      label: 'reading it and finding what is due, the same',
      samples: ratios(ns.late, ns.early),
      unit: 'x',
      target: { atMost: 1.2 },
    },
  ];
}

export const practiceBenchmark: Benchmark = {
  name: 'practice',
  title: 'The wait for a practice question, and the cost of ten years of daily rounds',
  run() {
    const files = listChapters(readdirSync('chapters')).map(({ file }) => ({
      file,
      text: readFileSync(`chapters/${file}`, 'utf8'),
    }));
    const { chapters } = parseBook(files);
    return [...measureQuestions(listSkills(chapters)), ...measureTenYears(chapters)];
  },
};
