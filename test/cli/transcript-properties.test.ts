import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseTranscript, rewriteTranscript } from '../../src/book/transcripts/transcript.ts';
import { LineSplitter } from '../../src/frontends/io/line-splitter.ts';
import { unifiedDiff } from '../../src/frontends/verify/diff.ts';

const line = fc.constantFrom(
  '> set x 1',
  '> ',
  '>',
  'output',
  '',
  '  ',
  '## A',
  '# B',
  '```cap transcript',
  '```cap',
  '```',
  '~~~',
  'prose\r',
  '> read x\r',
);
const file = fc.tuple(fc.array(line, { maxLength: 30 }), fc.constantFrom('a.md', 'a.txt'));

describe('a transcript', () => {
  it('is unchanged when re-recorded with its own output', () => {
    fc.assert(
      fc.property(file, ([lines, name]) => {
        const transcript = parseTranscript(lines.join('\n'), name);
        const outputs = transcript.scenarios
          .flat()
          .map(
            (step) =>
              [
                step,
                transcript.lines.slice(step.output?.from, step.output?.to).map((text) => text.replace(/\r$/, '')),
              ] as const,
          );
        // Ignore CR, because recorded output takes its line ending from the command.
        const withoutCr = (text: string): string => text.replaceAll('\r', '');
        expect(withoutCr(rewriteTranscript(transcript, new Map(outputs)))).toBe(withoutCr(lines.join('\n')));
      }),
    );
  });

  it('round-trips recorded output', () => {
    fc.assert(
      fc.property(
        file,
        fc.array(fc.constantFrom('one', 'two words', '> no'), { maxLength: 3 }),
        ([lines, name], output) => {
          const safe = output.filter((text) => !text.startsWith('>'));
          const transcript = parseTranscript(lines.join('\n'), name);
          const reparsed = parseTranscript(
            rewriteTranscript(transcript, new Map(transcript.scenarios.flat().map((step) => [step, safe]))),
            name,
          );
          expect(reparsed.scenarios.map((steps) => steps.map(({ source }) => source))).toEqual(
            transcript.scenarios.map((steps) => steps.map(({ source }) => source)),
          );
          for (const step of reparsed.scenarios.flat()) {
            if (step.output !== undefined)
              expect(
                reparsed.lines.slice(step.output.from, step.output.to).map((text) => text.replace(/\r$/, '')),
              ).toEqual(safe);
          }
        },
      ),
    );
  });
});

/** Applies a unified diff, as `patch` does. */
function applyPatch(before: readonly string[], diff: readonly string[]): string[] {
  const out: string[] = [];
  let at = 0;
  for (const text of diff.slice(2)) {
    const head = /^@@ -(\d+),(\d+) \+(\d+),(\d+) @@$/.exec(text);
    if (head !== null) {
      const start = Number(head[1]) - (head[2] === '0' ? 0 : 1);
      out.push(...before.slice(at, start));
      at = start;
      expect(out.length + (head[4] === '0' ? 0 : 1)).toBe(Number(head[3]));
    } else {
      if (text[0] !== '+') expect(before[at++]).toBe(text.slice(1));
      if (text[0] !== '-') out.push(text.slice(1));
    }
  }
  return [...out, ...before.slice(at)];
}

describe('a unified diff', () => {
  const text = fc.array(fc.constantFrom('a', 'b', 'c', 'd', ''), { maxLength: 25 });

  it('transforms the old text into the new', () => {
    fc.assert(
      fc.property(text, text, (before, after) => {
        expect(applyPatch(before, unifiedDiff(before, after, 'x'))).toEqual(after);
      }),
      { numRuns: 500 },
    );
  });

  it('is minimal', () => {
    fc.assert(
      fc.property(text, text, (before, after) => {
        const changes = unifiedDiff(before, after, 'x')
          .slice(2)
          .filter((entry) => entry[0] === '+' || entry[0] === '-');
        expect(changes).toHaveLength(before.length + after.length - 2 * lcsLength(before, after));
      }),
      { numRuns: 500 },
    );
  });
});

/** The length of the longest common subsequence, by textbook dynamic programming. */
function lcsLength(a: readonly string[], b: readonly string[]): number {
  let row = new Array<number>(b.length + 1).fill(0);
  for (const entry of a) {
    const next = [0];
    for (let j = 0; j < b.length; j++)
      next.push(entry === b[j] ? (row[j] ?? 0) + 1 : Math.max(row[j + 1] ?? 0, next[j] ?? 0));
    row = next;
  }
  return row.at(-1) ?? 0;
}

describe('lines from a stream', () => {
  it('do not depend on chunk boundaries', () => {
    fc.assert(
      fc.property(
        fc.array(fc.constantFrom('set x 1\n', 'é', '\r\n', '\n', '世界 ✓', ' # c'), { maxLength: 12 }),
        fc.array(fc.nat(40)),
        (parts, cuts) => {
          const bytes = Buffer.from(parts.join(''));
          const splitter = new LineSplitter();
          const actual: unknown[] = [];
          let at = 0;
          for (const cut of cuts) {
            actual.push(...splitter.push(bytes.subarray(at, at + cut)));
            at = Math.min(bytes.length, at + cut);
          }
          actual.push(...splitter.push(bytes.subarray(at)), ...splitter.end());
          const expected = parts.join('').split('\n');
          if (expected.at(-1) === '') expected.pop();
          expect(actual).toEqual(expected.map((entry) => entry.replace(/\r$/, '')));
        },
      ),
    );
  });
});
