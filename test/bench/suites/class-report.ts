import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

export const classReportBenchmark: Benchmark = {
  name: 'class',
  title: 'Reporting on 300 exports against 30: CPU time and peak memory',
  run: measureClasses,
};
