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
const COMMENTS: Input = { name: 'comments', file: 'comments.md', size: 2000, generate: lessonWithComments };
const NOTES: Input = {
  name: 'notes',
  file: 'notes.cap',
  size: 2000,
  generate: (count) => `${'# Text <!-- note: Private. -->\n'.repeat(count)}use etcd\n`,
};

/** One section, with each form of comment in turn. */
function lessonWithComments(count: number): string {
  const forms = (i: number): readonly string[] => [
    `[comment ${i}]: # (Private.)`,
    'Text <!-- Private. --> and `code`.',
    '<!-- note: Private. -->',
    '<pre><!-- Private. --></pre>',
  ];
  return ['# Comments', ...Array.from({ length: count / 4 }, (_, i) => forms(i)).flat()].join('\n\n');
}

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
  title:
    'Exporting 1,000 scenes of one cluster against 100, 4,000 keys against 400, and 20,000 comments against 2,000: CPU time and peak memory',
  parts: [...FORMATS, 'comments'],
  run: (selected = []) => [
    ...[SCENES, KEYS].flatMap((input) =>
      measureFormats(input, selected.length === 0 ? FORMATS : selected.filter((part) => part !== 'comments')),
    ),
    // Every format removes comments in the same way.
    ...(selected.length === 0 || selected.includes('comments') ? [COMMENTS, NOTES] : []).flatMap((input) =>
      measureFormats(input, ['html']),
    ),
  ],
  headline: () => measureFormats(SCENES, FORMATS),
};
