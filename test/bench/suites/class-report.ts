import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { progressKeysOf } from '../../../src/book/exercises/progress-keys.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { loadBookFolder } from '../../../src/frontends/io/book-folder.ts';
import type { Benchmark, Metric } from '../measure.ts';
import { type Cost, compareCosts, measureProgram } from './script-length.ts';

/** An export in which every task of the book has a wrong answer. */
function completeExport(): object {
  const book = loadBookFolder('chapters');
  if (isProblem(book)) throw new Error(book.what);
  const file = JSON.parse(readFileSync('test/compat/0.5.0/exported-progress.json', 'utf8'));
  const missed = { state: 'missed', attempts: 1, hints: 0, sawSolution: false, choice: 1 };
  for (const { slug, sections } of book.chapters)
    file.progress.chapters[slug] = {
      exercises: Object.fromEntries(sections.flatMap(progressKeysOf).map((name) => [name, missed])),
    };
  return file;
}

function measureClasses(): readonly Metric[] {
  const folder = mkdtempSync(join(tmpdir(), 'cap-tutor-bench-'));
  const file = completeExport();
  const measure = (count: number): Cost => {
    for (let i = 0; i < count; i++)
      writeFileSync(join(folder, `${i}.json`), JSON.stringify({ ...file, name: `Person ${i}` }));
    return measureProgram(['progress', folder]);
  };
  try {
    return compareCosts('the whole book', measure(30), measure(300));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Writes ten lessons of ten quizzes, and a file for each lesson from each of 300 students. */
function writeTerm(lessons: string, results: string): void {
  const names = Array.from({ length: 10 }, (_, i) => `quiz${i}`);
  const quizzes = names.map(
    (name) =>
      `## ${name}\n\n~~~exercise\nkind: quiz\nslug: ${name}\ntitle: Quiz\nquestion: Which?\nchoices: [{ text: this, correct: true }, { text: that }]\n~~~\n`,
  );
  const missed = { state: 'missed', attempts: 1, hints: 0, sawSolution: false, answer: { text: 'that', expect: '' } };
  const exercises = Object.fromEntries(names.map((name) => [name, missed]));
  for (const folder of [lessons, results]) mkdirSync(folder);
  for (let week = 0; week < 10; week++) {
    const slug = `week${week}`;
    writeFileSync(join(lessons, `${slug}.md`), `---\ntitle: ${slug}\nslug: ${slug}\n---\n\n${quizzes.join('\n')}`);
    const book = { title: slug, chapters: { [slug]: slug } };
    const file = {
      format: 'cap-tutor progress',
      version: 1,
      book,
      progress: { version: 1, chapters: { [slug]: { exercises } } },
    };
    for (let i = 0; i < 300; i++)
      writeFileSync(join(results, `${slug}-${i}.json`), JSON.stringify({ ...file, name: `Person ${i}` }));
  }
}

function measureTerm(): readonly Metric[] {
  const folder = mkdtempSync(join(tmpdir(), 'cap-tutor-bench-'));
  const [lessons, results] = [join(folder, 'lessons'), join(folder, 'results')];
  const args = ['progress', results, '--book', lessons, '--csv'];
  try {
    writeTerm(lessons, results);
    const pairs = Array.from({ length: 5 }, () => [measureProgram(args), measureProgram([...args, '--by-name'])]);
    return Object.entries({ time: 'seconds', memory: 'megabytes' }).map(([label, field]) => ({
      label: `a term with --by-name, against without: ${label}`,
      samples: pairs.map(([plain, joined]) => joined[field] / plain[field]),
      unit: 'x',
      target: { atMost: 1.2 },
    }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const classReportBenchmark: Benchmark = {
  name: 'class',
  title: 'Reporting on 300 exports against 30, and on a term: CPU time and peak memory',
  run: () => [...measureClasses(), ...measureTerm()],
};
