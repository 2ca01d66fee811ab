import { pushAll } from '../../core/arrays.ts';

/** An unchanged, removed or added line. */
interface Edit {
  readonly kind: ' ' | '-' | '+';
  readonly text: string;
}

const CONTEXT_LINES = 3;
/**
 * Memory use is quadratic in the number of edits. Beyond this many, the whole range is shown as
 * replaced.
 */
const MAX_EDITS = 1000;

/** A unified diff of two lists of lines, empty if they are the same. */
export function unifiedDiff(before: readonly string[], after: readonly string[], name: string): string[] {
  const edits = diffLines(before, after);
  if (edits.every(({ kind }) => kind === ' ')) return [];
  const out = [`--- ${name} (recorded)`, `+++ ${name} (now)`];
  for (const [from, to] of findHunks(edits)) {
    const head = edits.slice(0, from);
    const body = edits.slice(from, to);
    const oldRange = formatHunkRange(head, body, '+');
    const newRange = formatHunkRange(head, body, '-');
    out.push(`@@ -${oldRange} +${newRange} @@`);
    pushAll(
      out,
      body.map(({ kind, text }) => `${kind}${text}`),
    );
  }
  return out;
}

/**
 * Formats `line,count` for one side of a hunk, ignoring edits of kind `other`. An empty range names
 * the preceding line.
 */
function formatHunkRange(head: readonly Edit[], body: readonly Edit[], other: Edit['kind']): string {
  const start = head.filter(({ kind }) => kind !== other).length;
  const count = body.filter(({ kind }) => kind !== other).length;
  return `${count === 0 ? start : start + 1},${count}`;
}

/** Returns the index ranges of changes with their context, merging ranges that touch. */
function findHunks(edits: readonly Edit[]): [number, number][] {
  const out: [number, number][] = [];
  edits.forEach(({ kind }, i) => {
    if (kind === ' ') return;
    const from = Math.max(0, i - CONTEXT_LINES);
    const to = Math.min(edits.length, i + CONTEXT_LINES + 1);
    const last = out.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = to;
    else out.push([from, to]);
  });
  return out;
}

/** Strips the common prefix and suffix, then finds the shortest edit script for the rest. */
function diffLines(before: readonly string[], after: readonly string[]): Edit[] {
  let head = 0;
  while (head < before.length && head < after.length && before[head] === after[head]) head++;
  let tail = 0;
  while (tail < before.length - head && tail < after.length - head && before.at(-1 - tail) === after.at(-1 - tail))
    tail++;
  const same = (text: string): Edit => ({ kind: ' ', text });
  return [
    ...before.slice(0, head).map(same),
    ...shortestEditScript(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    ...before.slice(before.length - tail).map(same),
  ];
}

/**
 * E. W. Myers, "An O(ND) Difference Algorithm and Its Variations" (Algorithmica 1986), section 4.
 * Stores the furthest-reaching paths for each edit count d, then backtracks. Takes O(lines ×
 * differences) time; transcripts usually differ little.
 *
 * A path at (x, y) has consumed x lines of `a` and y lines of `b`, and is on diagonal k = x - y. A step right removes a
 * line, a step down adds one, and equal lines are passed diagonally for free. `furthest` maps each diagonal to the
 * largest x that d - 1 edits reach on it, and `trace[d]` keeps that map. Its first entry makes round 0 start at (0, 0).
 */
function shortestEditScript(a: readonly string[], b: readonly string[]): Edit[] {
  const maxEdits = Math.min(a.length + b.length, MAX_EDITS);
  let furthest = new Map<number, number>([[1, 0]]);
  const trace: Map<number, number>[] = [];
  for (let d = 0; d <= maxEdits; d++) {
    trace.push(furthest);
    const next = new Map<number, number>();
    for (let k = -d; k <= d; k += 2) {
      let x = goesDown(furthest, k, d) ? (furthest.get(k + 1) ?? 0) : (furthest.get(k - 1) ?? 0) + 1;
      while (x < a.length && x - k < b.length && a[x] === b[x - k]) x++;
      next.set(k, x);
      if (x >= a.length && x - k >= b.length) return backtrack(a, b, trace);
    }
    furthest = next;
  }
  return [...a.map((text): Edit => ({ kind: '-', text })), ...b.map((text): Edit => ({ kind: '+', text }))];
}

/** Whether the best path to diagonal k comes down from k + 1, as opposed to right from k - 1. */
function goesDown(furthest: ReadonlyMap<number, number>, k: number, d: number): boolean {
  return k === -d || (k !== d && (furthest.get(k - 1) ?? -1) < (furthest.get(k + 1) ?? -1));
}

/** Walks from the end to the start. Each round undoes a run of equal lines, and then the edit before that run. */
function backtrack(a: readonly string[], b: readonly string[], trace: readonly ReadonlyMap<number, number>[]): Edit[] {
  const out: Edit[] = [];
  let x = a.length;
  let y = b.length;
  for (let d = trace.length - 1; d >= 0; d--) {
    const furthest = trace[d] ?? new Map<number, number>();
    const k = x - y;
    const from = goesDown(furthest, k, d) ? k + 1 : k - 1;
    const startX = d === 0 ? 0 : (furthest.get(from) ?? 0);
    const startY = d === 0 ? 0 : startX - from;
    while (x > startX && y > startY) {
      out.push({ kind: ' ', text: a[--x] ?? '' });
      y--;
    }
    if (d === 0) break;
    if (x > startX) out.push({ kind: '-', text: a[--x] ?? '' });
    else if (y > startY) out.push({ kind: '+', text: b[--y] ?? '' });
  }
  return out.reverse();
}
