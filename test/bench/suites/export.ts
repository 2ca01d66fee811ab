import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { continuingLesson, scriptWithKeys } from '../../harness/long-lesson.ts';
import type { Benchmark, Metric } from '../measure.ts';
import { type Cost, compareCosts, measureProgram } from './script-length.ts';

const FORMATS = ['html', 'md', 'cast', 'svg'];

interface Input {
  readonly name: string;
  readonly file: string;
  /** The smaller of the two sizes. The larger is ten times as much. */
  readonly size: number;
  readonly generate: (size: number) => string;
}

const SCENES: Input = { name: 'scenes', file: 'lesson.md', size: 100, generate: continuingLesson };
const KEYS: Input = { name: 'keys', file: 'keys.cap', size: 400, generate: scriptWithKeys };

function measureFormats({ name, file, size, generate }: Input, formats: readonly string[]): readonly Metric[] {
  const folder = mkdtempSync(join(tmpdir(), 'cap-tutor-bench-'));
  const measure = (format: string, count: number): Cost => {
    const lesson = join(folder, file);
    writeFileSync(lesson, generate(count));
    return measureProgram(['export', lesson, '-o', join(folder, `${count}.${format}`)]);
  };
  try {
    return formats.flatMap((format) =>
      compareCosts(`${name} to .${format}`, measure(format, size), measure(format, 10 * size)),
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const exportBenchmark: Benchmark = {
  name: 'export',
  title: 'Exporting 1,000 scenes of one cluster against 100, and 4,000 keys against 400: CPU time and peak memory',
  parts: FORMATS,
  run: (selected = []) =>
    [SCENES, KEYS].flatMap((input) => measureFormats(input, selected.length === 0 ? FORMATS : selected)),
  headline: () => measureFormats(SCENES, FORMATS),
};
