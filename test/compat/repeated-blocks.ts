import { type CodeFence, MarkdownDocument } from '../../src/book/markdown/document.ts';
import { parseLesson } from '../../src/book/parse/lesson.ts';
import type { Chapter } from '../../src/book/types.ts';

/** Lines that run without the rest of their lesson. */
interface Unit {
  readonly fences: readonly CodeFence[];
  /** The first and last line of each range that has to go if the unit is left out. */
  readonly ranges: readonly (readonly [number, number])[];
}

/** A marker such as `<!-- =wan 3 took -->` may refer to a block that is left out. */
const NUMBER_MARKER = /<!-- =.*?-->/g;

const rangeOf = ({ line, body }: CodeFence): [number, number] => [line, line + body.length + 1];

/** Each exercise is a unit, and so are the examples that share a cluster. A level cannot lose its exercise, so it is one. */
function listUnits({ sections, layout }: Chapter, lines: readonly string[]): Unit[] {
  const fences = new MarkdownDocument(lines).segments.filter((segment) => segment.kind === 'fence');
  const isLevels = layout === 'levels';
  const starts = sections.filter(({ continues }, i) => i === 0 || isLevels || !continues).map(({ at }) => at.line);

  return starts.flatMap((first, i): Unit[] => {
    const last = (starts[i + 1] ?? lines.length + 1) - 1;
    const own = fences.filter(({ line }) => line >= first && line <= last);
    if (isLevels) return [{ fences: own, ranges: [[first, last]] }];

    const exercises = own.filter(({ info }) => info.startsWith('exercise'));
    const examples = own.filter((fence) => !exercises.includes(fence));
    return [examples, ...exercises.map((fence) => [fence])].map((group) => ({
      fences: group,
      ranges: group.map(rangeOf),
    }));
  });
}

/** Most exercises and examples are the same in several releases, and need to run only once. */
export class RepeatedBlocks {
  private readonly seen = new Set<string>();

  /**
   * Blanks the blocks that an earlier call has seen, which keeps all line numbers. A block with one of
   * `failingLines` is neither blanked nor remembered, because each release lists its own failures.
   */
  remove(file: string, text: string, failingLines: readonly number[] = []): string {
    if (!file.endsWith('.md')) return text;
    const lines = text.split('\n');
    const { chapter } = parseLesson(text, file);

    for (const { fences, ranges } of listUnits(chapter, [...lines])) {
      const fails = ranges.some(([first, last]) => failingLines.some((line) => line >= first && line <= last));
      if (fences.length === 0 || fails) continue;

      const labels = chapter.trackedWrites;
      const key = JSON.stringify([chapter.layout, labels, fences.map(({ info, body }) => [info, body])]);
      if (this.seen.has(key)) for (const [first, last] of ranges) lines.fill('', first - 1, last);
      this.seen.add(key);
    }
    return lines.join('\n').replace(NUMBER_MARKER, '');
  }
}
